package inspect

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
)

func TestNormalImage(t *testing.T) {
	t.Parallel()
	const digest = "sha256:0123456789012345678901234567890123456789012345678901234567890123"
	cases := map[string]struct {
		image core.Image
		host  string
	}{
		"nginx":                             {"docker.io/library/nginx:latest", "docker.io"},
		"acme/api:2":                        {"docker.io/acme/api:2", "docker.io"},
		"index.docker.io/acme/api:2":        {"docker.io/acme/api:2", "docker.io"},
		"registry-1.docker.io/acme/api":     {"docker.io/acme/api:latest", "docker.io"},
		"ghcr.io/a/b@" + digest:             {"ghcr.io/a/b@" + digest, "ghcr.io"},
		"ghcr.io/a/b:1@" + digest:           {"ghcr.io/a/b@" + digest, "ghcr.io"},
		"localhost:5000/a:1":                {"localhost:5000/a:1", "localhost:5000"},
		"":                                  {},
		"acme/UPPER":                        {},
		"sha256:abc$":                       {},
		"docker-pullable://nginx@" + digest: {"docker.io/library/nginx@" + digest, "docker.io"},
	}
	for ref, want := range cases {
		t.Run(ref, func(t *testing.T) {
			t.Parallel()
			image, host, ok := NormalImage(ref)
			if image != want.image || host != want.host || ok != (want.image != "") {
				t.Errorf("NormalImage(%q) = %q, %q, %v; want %q, %q", ref, image, host, ok, want.image, want.host)
			}
		})
	}
}

// FuzzNormalImage: a pod may have any text as an image. A name that is accepted has a host, is in
// the form that nodes list, and does not change if it is normalized again.
func FuzzNormalImage(f *testing.F) {
	for _, ref := range []string{
		"nginx", "nginx:1.27", "library/nginx", "docker.io/library/nginx", "index.docker.io/bitnami/kubectl:latest",
		"registry-1.docker.io/library/busybox@sha256:50aa4698fa6262977cff89181b2664b99d8a56dbca847bf62f2ef04854597cf8",
		"index.docker.io/jaegertracing/all-in-one:1@sha256:50aa4698fa6262977cff89181b2664b99d8a56dbca847bf62f2ef04854597cf8",
		"public.ecr.aws/docker/library/alpine", "a.b.c/image-0.1", "127.0.0.1:6443/x", "[::1]:5000/x:y", "kong:3.9",
		"docker.io/openshift/hello-openshift:v3.6.0", "UPPER/case", "a//b", "a:b:c", "@sha256:", " ", "\x00", "\x1b[31mred", "localhost/x",
	} {
		f.Add(ref)
	}
	f.Fuzz(func(t *testing.T, ref string) {
		image, host, ok := NormalImage(ref)
		if !ok {
			return
		}
		if host == "" || !strings.HasPrefix(string(image), host+"/") {
			t.Errorf("%q: image %q of host %q", ref, image, host)
		}
		again, sameHost, ok := NormalImage(string(image))
		if !ok || again != image || sameHost != host {
			t.Errorf("%q is %q, and that is %q of %q", ref, image, again, sameHost)
		}
	})
}

func TestEachContainerThatAlwaysPullsAsks(t *testing.T) {
	t.Parallel()
	spec := &corev1.PodSpec{
		InitContainers: []corev1.Container{
			{Image: "acme/web:1", ImagePullPolicy: corev1.PullAlways},
			{Image: "acme/web:1", ImagePullPolicy: corev1.PullIfNotPresent},
			{Image: "acme/proxy:1", ImagePullPolicy: corev1.PullIfNotPresent},
		},
		Containers: []corev1.Container{
			{Image: "docker.io/acme/web:1", ImagePullPolicy: corev1.PullAlways},
			{Image: "acme/proxy:1", ImagePullPolicy: corev1.PullAlways},
		},
	}
	want := []Pull{
		{Image: "docker.io/acme/web:1", Host: "docker.io", Always: true, Repeats: 1},
		{Image: "docker.io/acme/proxy:1", Host: "docker.io", Always: true},
	}
	if got := Pulls(spec); !slices.Equal(got, want) {
		t.Errorf("the pulls are %+v, want %+v", got, want)
	}
}

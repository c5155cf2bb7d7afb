package inspect

import (
	"testing"
)

// TestFailedPull reads the image from what kubelets report of failed pulls.
func TestFailedPull(t *testing.T) {
	t.Parallel()
	for message, want := range map[string]struct {
		reason, image string
		ok            bool
	}{
		`Failed to pull image "nginx:1": not found`:                                  {"Failed", "nginx:1", true},
		`Failed to inspect image "": short name mode is enforcing`:                   {"InspectFailed", "", true},
		`Failed to apply default image tag "a:b:c": couldn't parse image name`:       {"Failed", "a:b:c", true},
		`Failed to create pod sandbox: failed to get sandbox image "pause:3": reset`: {"FailedCreatePodSandBox", "pause:3", true},
		`Failed to create pod sandbox: no network`:                                   {"FailedCreatePodSandBox", "", false},
		`Error: ErrImagePull`:                          {"Failed", "", false},
		`Failed to pull image "nginx:1" said somebody`: {"Other", "", false},
	} {
		if image, ok := FailedPull(want.reason, message); image != want.image || ok != want.ok {
			t.Errorf("%s: %s: %q %t, want %q %t", want.reason, message, image, ok, want.image, want.ok)
		}
	}
	for path, want := range map[string]string{"spec.containers{api}": "api", "spec.initContainers{migrate}": "migrate", "": ""} {
		if got := ContainerIn(path); got != want {
			t.Errorf("%q is about %q, want %q", path, got, want)
		}
	}
}

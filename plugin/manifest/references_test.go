package manifest

import (
	"slices"
	"strings"
	"testing"
)

func (o outcome) unpriced() (images []string) {
	all := o.result.Unpriced
	for _, w := range o.result.Workloads {
		all = append(all, w.Unpriced...)
	}
	for _, u := range all {
		images = append(images, strings.TrimPrefix(strings.TrimPrefix(u.Image, "docker.io/"), "library/"))
	}
	slices.Sort(images)
	return images
}

func TestImagesOutsideOfTemplatesAreNamed(t *testing.T) {
	t.Parallel()
	container := func(fields string) string {
		return "kind: Pod\nspec: {containers: [{name: c, image: api, " + fields + "}]}"
	}
	configMap := func(text string) string {
		return "kind: ConfigMap\ndata:\n  file: |\n    " + strings.ReplaceAll(text, "\n", "\n    ")
	}
	digest := "@sha256:" + strings.Repeat("a", 64)
	for text, want := range map[string]string{
		container(`command: [run, --engine-image, "acme/engine:head", --helper-image, busybox, debug]`):                                   "acme/engine:head busybox",
		container(`args: ["--reloader=quay.io/acme/reloader:v1", "--shell=busybox:1.36"]`):                                                "busybox:1.36 quay.io/acme/reloader:v1",
		container(`env: [{name: RELATED_IMAGE_A, value: acme/a}, {name: B, value: "acme/b:2.0"}]`):                                        "acme/a acme/b:2.0",
		container(`env: [{name: IMAGES, value: "a:x,r.test:5000/b"}, {name: C, value: c` + digest + `}]`):                                 "REDACTED c" + digest + " r.test:5000/b",
		container(`args: [sh, -c, "docker pull redis:7.2 && crane ls ghcr.io/acme/b:${TAG}"]`):                                            "ghcr.io/acme/b redis:7.2",
		configMap("helper:\n  image: \"acme/helper\"\n  other: registry.k8s.io/pause:3.10"):                                               "acme/helper registry.k8s.io/pause:3.10",
		configMap(`{"sidecarImage": "envoy:edge", "image": {"pullPolicy": "x"}}`):                                                         "envoy:edge",
		"kind: ConfigMap\ndata: {image: \"acme/runner:1\"}":                                                                               "acme/runner:1",
		"kind: HelmRelease\nspec: {values: {image: {registry: r.test, repository: db, tag: \"7\"}}}":                                      "r.test/db:7",
		"kind: Any\nspec: {proxy: {enabled: false, image: \"acme/proxy:2\"}}":                                                             "acme/proxy:2",
		"kind: CustomResourceDefinition\nspec: {properties: {image: {default: \"acme/a:1\", description: \"such as quay.io/acme/b:1\"}}}": "acme/a:1",
		configMap("a:\n  image:\n    registry: r.test\n    repository: acme/a\nb:\n  image: busybox\nc: {\"image\":\"nginx\"}"):           "busybox nginx r.test/acme/a",
		container(`env: [{name: IMAGE_WORKER, value: "worker:abc"}, {name: W, value: "acme/w:prod"}, {name: S, value: "shop/api:http"}]`): "REDACTED acme/w:prod",
		container(`env: [{name: HELPER, value: "redis:7"}], args: [--runner, "node:22", "docker run --rm postgres:16 psql"]`):             "node:22 postgres:16 redis:7",

		// None of these is an image.
		configMap("url: ghcr.io/acme/charts\nchartRepo: quay.io/acme/charts"):                                                                                                    "",
		container(`env: [{name: REGISTRY, value: ghcr.io/acme/team}]`):                                                                                                           "",
		container(`args: [knex, "migrate:latest", "npm run build:v2", "--target=deploy:1.0"]`):                                                                                   "",
		configMap("scopes: [read:image, read:tap]\nsidecarImage: disabled"):                                                                                                      "",
		container(`args: ["redis:6379", "nginx:80", "bastion:22", "retries:3"]`):                                                                                                 "",
		container(`args: ["--db=db:5432", "--svc=shop/api:8080", "--url=https://a.test/b:1", "--taint=nvidia.com/gpu:NoSchedule", "--net=10.0.0.0/8", "/a/b:1.0"]`):              "",
		container(`env: [{name: IMAGE_PULL_POLICY, value: Always}, {name: SCAN_IMAGES, value: "true"}, {name: LOGO_IMAGE, value: img/a.png}, {name: IMAGE_API, value: "i:80"}]`): "",
		configMap("rate(a{image!=\"\"}[5m:1m]) / node:cpu:sum\nthe image is large, see main.go:12 or a/b.go:12\nopacity:0.5; type: image/png"):                                   "",
		"Pulled: ghcr.io/acme/chart:1.0\nDigest: sha256:abc":                                                                                                                     "",
		"kind: Secret\nstringData: {image: \"acme/private:1\"}":                                                                                                                  "",
		"kind: Any\nmetadata: {annotations: {kubectl.kubernetes.io/last-applied-configuration: \"acme/old:1.0\"}}\nstatus: {image: \"acme/old:1.0\"}":                            "",
	} {
		got := read(text+"\n---\n"+deployment("web", 1), "", Strict)
		if images := strings.Join(got.unpriced(), " "); images != want || got.result.More != (want != "") || got.errors != "" {
			t.Errorf("%s\ngave %q, More %t and errors %q, want %q", text, images, got.result.More, got.errors, want)
		}
	}
}

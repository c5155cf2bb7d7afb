package spegel

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

func TestCoverageOfDockerHub(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		spec string
		want Coverage
	}{
		"no list":                    {`containers: [{IMAGE, args: [registry, --mirror-resolve-retries=3]}]`, Mirrored},
		"listed":                     {`containers: [{IMAGE, args: [--mirrored-registries, "https://ghcr.io", "https://docker.io"]}]`, Mirrored},
		"not listed":                 {`containers: [{IMAGE, args: [--mirrored-registries, "https://ghcr.io"]}]`, Unlisted},
		"a value of the next flag":   {`containers: [{IMAGE, args: [--mirrored-registries, "https://ghcr.io", --mirror-targets, "https://docker.io"]}]`, Unlisted},
		"with an equals sign":        {`containers: [{IMAGE, command: [spegel, "--mirrored-registries=https://ghcr.io"]}]`, Unlisted},
		"an early version":           {`containers: [{IMAGE, args: [--registries, "https://ghcr.io"]}]`, Unlisted},
		"only an alias":              {`containers: [{IMAGE, args: [--mirrored-registries, "https://registry-1.docker.io"]}]`, Unlisted},
		"a wildcard":                 {`containers: [{IMAGE, args: [--mirrored-registries, "https://ghcr.io", "*"]}]`, Mirrored},
		"the other wildcard":         {`containers: [{IMAGE, args: [--mirrored-registries, "https://ghcr.io", _default]}]`, Mirrored},
		"the runtime is not told":    {`{initContainers: [{IMAGE, args: [--mirrored-registries, "https://ghcr.io"]}], containers: [{IMAGE}]}`, Unlisted},
		"a flag of a sidecar":        {`containers: [{IMAGE}, {image: exporter, args: [--registries, "https://ghcr.io"]}]`, Mirrored},
		"listed in a variable":       {`containers: [{IMAGE, env: [{name: MIRRORED_REGISTRIES, value: "https://ghcr.io,https://docker.io"}]}]`, Mirrored},
		"not listed in a variable":   {`containers: [{IMAGE, env: [{name: MIRRORED_REGISTRIES, value: "https://ghcr.io"}]}]`, Unlisted},
		"a variable of a ConfigMap":  {`containers: [{IMAGE, env: [{name: MIRRORED_REGISTRIES, valueFrom: {configMapKeyRef: {key: list}}}]}]`, Unknown},
		"a whole ConfigMap":          {`containers: [{IMAGE, envFrom: [{configMapRef: {name: settings}}]}]`, Unknown},
		"a flag beside a ConfigMap":  {`containers: [{IMAGE, args: [--mirrored-registries, "https://docker.io"], envFrom: [{configMapRef: {name: settings}}]}]`, Mirrored},
		"a reference to a variable":  {`containers: [{IMAGE, args: [--mirrored-registries, "$(REGISTRY)"]}]`, Unknown},
		"a filter for the registry":  {`containers: [{IMAGE, args: [--registry-filters, ':latest$', '^docker\.io/']}]`, Filtered},
		"a filter for a part of it":  {`containers: [{IMAGE, args: [--registry-filters, ':latest$', '^docker\.io/library/']}]`, Mirrored},
		"a filter that is no regexp": {`containers: [{IMAGE, args: [--registry-filters, '(']}]`, Mirrored},
	} {
		var spec corev1.PodSpec
		if err := yaml.UnmarshalStrict([]byte(strings.ReplaceAll(tc.spec, "IMAGE", `image: "ghcr.io/spegel-org/spegel:v0.8.1"`)), &spec); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if got := CoverageOf(&spec, "docker.io"); got != tc.want {
			t.Errorf("%s: coverage %d, want %d", name, got, tc.want)
		}
	}
}

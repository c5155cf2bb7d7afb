package repository

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/kustomize/kyaml/filesys"

	"github.com/pullpace/pace/pacer/text/input"
	"github.com/pullpace/pace/plugin/manifest"
)

const webWorkload = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {template: {spec: {containers: [{name: a, image: 'acme/a:1'}]}}}}"

// setupsAmong reads some files beside a workload, and describes their setups.
func setupsAmong(t *testing.T, more map[string]string) (described string, result manifest.Result) {
	t.Helper()
	dir, files := t.TempDir(), map[string]string{"apps/web.yaml": webWorkload}
	maps.Copy(files, more)
	for name, text := range files {
		if err := os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	machine := Machine{
		ReadText: func(name string, _ input.Size) ([]byte, error) { return os.ReadFile(name) },
		ReadDir:  func(name string) ([]fs.DirEntry, error) { return os.ReadDir(name) },
		Disk:     filesys.MakeFsOnDisk(),
	}
	reader := manifest.NewReader(manifest.Options{
		Scenario: true, Partial: true, ReadText: machine.ReadText, ReadDir: machine.ReadDir, Notef: func(string, ...any) {},
		Owned: func(manifest.OwnerKey) (int64, []string) { return 0, nil },
	})
	options := Options{Machine: machine, Paths: []string{dir}}
	if err := Read(t.Context(), reader, options); err != nil {
		t.Fatal(err)
	}
	if err := reader.Finish(options.Paths); err != nil {
		t.Fatal(err)
	}
	result = reader.Result("")
	var all []string
	for _, s := range result.Surroundings.Setups {
		kind := map[manifest.SetupKind]string{manifest.Mirror: "mirror", manifest.Login: "login"}[s.Kind]
		all = append(all, fmt.Sprintf("%s(%s) in %s", kind, s.Registry, filepath.ToSlash(strings.TrimPrefix(s.Source, dir+string(filepath.Separator)))))
	}
	return strings.Join(all, ", "), result
}

const hubMirror = "server = \"https://registry-1.docker.io\"\n\n[host.\"https://robot:hunter2@cache.example.com\"]\n  capabilities = [\"pull\", \"resolve\"]\n"

func TestAMirrorIsNamedAndIsNoObstacle(t *testing.T) {
	t.Parallel()
	const path = "nodes/etc/containerd/certs.d/docker.io/hosts.toml"
	got, result := setupsAmong(t, map[string]string{path: hubMirror})
	if want := "mirror(docker.io) in " + path; got != want || len(result.Omissions) > 0 {
		t.Errorf("got %q with the omissions %v, want %q alone", got, result.Omissions, want)
	}
}

func TestSetupsAreFoundInAnyFormat(t *testing.T) {
	t.Parallel()
	object := func(version, kind, name, rest string) string {
		return fmt.Sprintf("apiVersion: %s\nkind: %s\nmetadata: {name: %s}\n%s\n", version, kind, name, rest)
	}
	pullSecret := func(name, config string) string {
		return object("v1", "Secret", name, "type: kubernetes.io/dockerconfigjson\nstringData: {.dockerconfigjson: '"+config+"'}")
	}
	const template = "spec: {template: {type: kubernetes.io/dockerconfigjson}}"
	const hub, login = "mirror(docker.io)", "login(docker.io)"
	for name, tc := range map[string]struct{ path, text, want string }{
		"every registry":       {"certs.d/_default/hosts.toml", "[host.\"https://cache.test\"]", "mirror()"},
		"a template":           {"roles/a/templates/hosts.toml.j2", "server = \"https://quay.io\"\n[host.\"{{ cache }}\"]", "mirror(quay.io)"},
		"the registry itself":  {"certs.d/docker.io/hosts.toml", "server = \"https://docker.io\"\n[host.\"https://registry-1.docker.io\"]", ""},
		"config.toml":          {"config.toml", "[plugins.cri.registry.mirrors.\"docker.io\"]\r\n endpoint = [\"https://cache.test\"]", hub},
		"its default":          {"config.toml", "[plugins.cri.registry.mirrors.\"docker.io\"]\n endpoint = [\"https://registry-1.docker.io\"]\n[plugins.a]\n url = \"https://a.test\"", ""},
		"its credentials":      {"config.toml", "[plugins.cri.registry.configs.\"registry-1.docker.io\".auth]\n password = \"hunter2\"", login},
		"dockerd":              {"daemon.json", `{"registry-mirrors": ["https://cache.test"]}`, hub},
		"dockerd without any":  {"daemon.json", `{"registry-mirrors": []}`, ""},
		"CRI-O":                {"registries.conf", "[[registry]]\nlocation = \"quay.io\"\n[[registry]]\nprefix = \"docker.io\"\n[[registry.mirror]]\nlocation = \"cache.test\"", hub},
		"k3s":                  {"registries.yaml", "mirrors:\n  docker.io:\n    endpoint: [https://cache.test]\n  \"*\":\nconfigs:\n  cache.test:\n    auth: {password: hunter2}", "mirror() " + hub},
		"its login":            {"registries.yaml", "configs:\n  docker.io:\n    auth:\n      password: hunter2", login},
		"Talos":                {"talos/patch.yaml", "machine:\n  registries:\n    mirrors:\n      ghcr.io:\n        endpoints:\n        - http://10.0.0.1:5000", "mirror(ghcr.io)"},
		"Kubespray":            {"group_vars/all.yml", "containerd_registries_mirrors:\n- prefix: docker.io\n  mirrors:\n  - host: https://cache.test", hub},
		"kops":                 {"kops.yaml", object("kops.k8s.io/v1alpha2", "Cluster", "a", "spec: {containerd: {registryMirrors: {docker.io: ['https://cache.test']}}}"), hub},
		"OpenShift":            {"a.yaml", object("config.openshift.io/v1", "ImageTagMirrorSet", "a", "spec: {imageTagMirrors: [{source: docker.io/library, mirrors: [cache.test/hub]}]}"), hub},
		"user data":            {"main.tf", `user_data = "cat > /etc/containerd/certs.d/docker.io/hosts.toml <<E\n[host.\"https://cache.test\"]\nE"`, hub},
		"a ConfigMap":          {"a.yaml", object("v1", "ConfigMap", "a", fmt.Sprintf("data: {hosts.toml: %q}", hubMirror)), hub},
		"Spegel":               {"a.yaml", object("helm.toolkit.fluxcd.io/v2", "HelmRelease", "a", "spec: {chart: {spec: {chart: spegel}}}"), "mirror()"},
		"a Secret":             {"a.yaml", pullSecret("a", `{"auths": {"https://index.docker.io/v1/": {}}}`), login},
		"a misleading name":    {"a.yaml", pullSecret("dockerhub", `{"auths": {"ghcr.io": {}}}`), ""},
		"an encrypted one":     {"a.yaml", pullSecret("dockerhub", "ENC[a]"), login},
		"a SealedSecret":       {"a.yaml", object("bitnami.com/v1alpha1", "SealedSecret", "docker-hub", template), login},
		"of any registry":      {"a.yaml", object("bitnami.com/v1alpha1", "SealedSecret", "regcred", template), ""},
		"kubectl":              {"main.tf", "kubectl create secret docker-registry a \\\n --docker-username=a --docker-password=hunter2", login},
		"for another registry": {"main.tf", "kubectl create secret docker-registry dockerhub --docker-server=ghcr.io --docker-username=a", ""},
		"a policy":             {"a.yaml", object("kyverno.io/v1", "ClusterPolicy", "a", "spec: {rules: [{mutate: {patchStrategicMerge: {spec: {imagePullSecrets: [{name: dockerhub}]}}}}]}"), login},
		"a comment":            {"config.toml", "# [plugins.cri.registry.mirrors.\"docker.io\"]\n#  endpoint = [\"https://cache.test\"]", ""},
		"prose":                {"README", hubMirror, ""},
		"builds":               {"a.yaml", object("v1", "ConfigMap", "dind", `data: {daemon.json: '{"registry-mirrors": ["https://cache.test"]}'}`), ""},
		"a push":               {".github/workflows/ci.yaml", "jobs: {a: {steps: [{run: docker login docker.io}, {run: dockerd --registry-mirror=https://cache.test}]}}", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var want []string
			for setup := range strings.FieldsSeq(tc.want) {
				want = append(want, setup+" in "+tc.path)
			}
			if got, _ := setupsAmong(t, map[string]string{tc.path: tc.text}); got != strings.Join(want, ", ") {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}

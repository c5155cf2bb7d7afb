//go:build unix

package artifacts_test

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/cmd/release/artifacts"
	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/plugin"
	"github.com/pullpace/pace/test/cluster/binaries"
)

// keep is an annotation: Helm does not delete such objects. Only the chart has it.
const keep = "helm.sh/resource-policy"

// keeping returns all annotations of an object that the chart keeps. Argo CD reads the other two in pruneObject
// (gitops-engine/pkg/sync/sync_context.go) and in CompareAppState (controller/state.go).
func keeping() map[string]string {
	return map[string]string{
		keep:                                 "keep",
		"argocd.argoproj.io/sync-options":    "Prune=false",
		"argocd.argoproj.io/compare-options": "IgnoreExtraneous",
	}
}

// authority stands for a certificate. Nothing reads it here.
const authority = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"

var digest = "sha256:" + strings.Repeat("ab", 32)

// choice is one choice of a user, as each route expresses it.
type choice struct {
	flags, values []string
	// components are those of kustomize. With none, the choice needs a patch of the user's own.
	components []string
}

// choices returns a choice for each flag of install that changes an object. bundle is a file with authority.
func choices(bundle string) map[string]choice {
	return map[string]choice{
		"shadow":         {[]string{"--shadow"}, nil, []string{"shadow"}},
		"enforce":        {[]string{"--enforce"}, []string{"policy.mode=Enforce"}, []string{"enforce"}},
		"image":          {[]string{"--image=r.example:5000/a/pacer:v2"}, []string{"image=r.example:5000/a/pacer:v2"}, nil},
		"image-registry": {[]string{"--image-registry=r.example:5000/mirror/"}, []string{"imageRegistry=r.example:5000/mirror/"}, nil},
		"https-proxy":    {[]string{"--https-proxy=http://proxy.example:3128"}, []string{"egress.httpsProxy=http://proxy.example:3128"}, nil},
		"no-proxy": {[]string{"--https-proxy=http://proxy.example:3128", "--no-proxy=.a.example"},
			[]string{"egress.httpsProxy=http://proxy.example:3128", "egress.noProxy=.a.example"}, nil},
		"ca-bundle":         {[]string{"--ca-bundle=" + bundle}, []string{"egress.authorities=" + authority}, nil},
		"trace":             {[]string{"--trace=64Mi"}, []string{"trace=64Mi"}, nil},
		"node-waves":        {[]string{"--node-waves", "--enforce"}, []string{"nodeWaves=true", "policy.mode=Enforce"}, []string{"enforce", "node-waves"}},
		"pause-disruption":  {[]string{"--pause-disruption"}, []string{"pauseDisruption=true"}, nil},
		"without-evictions": {[]string{"--without-evictions"}, []string{"evictions=false"}, []string{"shadow", "without-evictions"}},
		"without-prepulls":  {[]string{"--without-prepulls"}, []string{"prePulls=false"}, []string{"shadow", "without-prepulls"}},
		"without-selectors": {[]string{"--without-selectors"}, []string{"selectors=false"}, []string{"shadow", "without-selectors"}},
		"without-pacing":    {[]string{"--without-pacing"}, []string{"pacing=false"}, []string{"shadow", "without-pacing"}},
		"without-pacing and more": {[]string{"--without-pacing", "--without-prepulls", "--pull-first-kube-system"},
			[]string{"pacing=false", "prePulls=false", "pullFirstKubeSystem=true"}, []string{"shadow", "without-prepulls", "pull-first-kube-system", "without-pacing"}},
		"pull-first-only":        {[]string{"--pull-first-only"}, []string{"policy.pullFirst.only=true"}, []string{"shadow", "pull-first-only"}},
		"pull-first-kube-system": {[]string{"--pull-first-kube-system"}, []string{"pullFirstKubeSystem=true"}, []string{"shadow", "pull-first-kube-system"}},
		"budgets":                {[]string{"--budgets=none"}, []string{"registries=false"}, []string{"shadow", "without-registries"}},
	}
}

// The plugin, both versions of Helm and kustomize give the same objects for the same choices, the PacePolicy included.
func TestEveryRouteGivesTheSameObjects(t *testing.T) {
	t.Parallel()
	const version = "v0.3.0+corp.1"
	helms, dir := helms(t), t.TempDir()
	packed, err := artifacts.Chart(artifacts.Commit{Version: version, At: time.Unix(0, 0)}, digest)
	if err != nil {
		t.Fatal(err)
	}
	chart, bundle := filepath.Join(dir, "pace.tgz"), filepath.Join(dir, "corp.pem")
	for name, text := range map[string][]byte{chart: packed, bundle: []byte(authority)} {
		if err := os.WriteFile(name, text, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	cases := choices(bundle)
	// These flags change no object.
	others := []string{"allow-missing-template-keys", "dry-run", "explain-rbac", "load", "output", "program", "push", "show-managed-fields", "template", "timeout", "wait"}
	install, _, err := plugin.New(plugin.System()).Find([]string{"install"})
	if err != nil {
		t.Fatal(err)
	}
	install.LocalNonPersistentFlags().VisitAll(func(f *pflag.Flag) {
		if _, ok := cases[f.Name]; !ok && !slices.Contains(others, f.Name) {
			t.Errorf("`install` has --%s: give the chart a value for it", f.Name)
		}
	})
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			// Some builds of Helm 3 take the cluster for version 1.20.
			args := []string{"template", "pace", chart, "--namespace", "pullpace-system", "--kube-version", "1.37", "--set", "policy.mode=Shadow"}
			for _, value := range tc.values {
				args = append(args, "--set", value)
			}
			want := printed(t, version, digest, tc.flags...)
			for major, helm := range helms {
				if diff := cmp.Diff(want, objects(t, run(t, helm, args...))); diff != "" {
					t.Errorf("what Helm %s would apply (-install +helm):\n%s", major, diff)
				}
			}
			if tc.components == nil {
				return
			}
			if diff := cmp.Diff(printed(t, "", "", tc.flags...), objects(t, kustomized(t, tc.components))); diff != "" {
				t.Errorf("what kustomize would apply (-install +kustomize):\n%s", diff)
			}
		})
	}
	t.Run("without a policy", func(t *testing.T) {
		t.Parallel()
		if diff := cmp.Diff(objects(t, kustomized(t, nil)), objects(t, rendered(t))); diff != "" {
			t.Errorf("what Helm would apply (-kustomize +helm):\n%s", diff)
		}
	})
	t.Run("install.yaml of a release", func(t *testing.T) {
		t.Parallel()
		var text bytes.Buffer
		if err := plugin.WriteManifests(&text, version, digest); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(printed(t, version, digest), objects(t, text.Bytes())); diff != "" {
			t.Errorf("objects (-install +file):\n%s", diff)
		}
	})
}

// printed returns the objects of `install --dry-run=client`.
func printed(t *testing.T, version, digest string, flags ...string) map[string]any {
	t.Helper()
	var out, failed bytes.Buffer
	env := plugin.System()
	env.Version, env.ImageDigest = version, digest
	env.Args, env.Out, env.Err = append([]string{"kubectl-pace", "install", "--dry-run=client", "-o", "yaml"}, flags...), &out, &failed
	if code := plugin.Main(t.Context(), env); code != 0 {
		t.Fatalf("install exited with %d: %s", code, failed.String())
	}
	return objects(t, out.Bytes())
}

// kustomized builds an overlay of the base with these components.
func kustomized(t *testing.T, components []string) []byte {
	t.Helper()
	dir := t.TempDir()
	overlay := "resources: [pace]\ncomponents:\n"
	for _, name := range components {
		overlay += "- pace/components/" + name + "\n"
	}
	err := errors.Join(os.CopyFS(filepath.Join(dir, "pace"), os.DirFS("../../../manifests")), os.WriteFile(filepath.Join(dir, "kustomization.yaml"), []byte(overlay), 0o644))
	if err != nil {
		t.Fatal(err)
	}
	return kustomize(t, dir)
}

func kustomize(t *testing.T, dir string) []byte {
	t.Helper()
	built, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(filesys.MakeFsOnDisk(), dir)
	if err != nil {
		t.Fatal(err)
	}
	text, err := built.AsYaml()
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// rendered returns what Helm 4 makes of the chart in the repository.
func rendered(t *testing.T, flags ...string) []byte {
	t.Helper()
	return run(t, helms(t)["v4"], append([]string{"template", "pace", "../../../manifests"}, flags...)...)
}

// What depends on the cluster makes `helm install` differ from what `helm template` shows to Argo CD. It stays in one
// file, and the case chart-values of the main suite compares the two on a real cluster.
func TestOneTemplateReadsTheCluster(t *testing.T) {
	t.Parallel()
	files, err := fs.Glob(manifests.Files(), "templates/*")
	if err != nil {
		t.Fatal(err)
	}
	var reading []string
	for _, file := range files {
		text, err := manifests.Files().ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if regexp.MustCompile(`\blookup\b|\.Capabilities`).Match(text) {
			reading = append(reading, file)
		}
	}
	if diff := cmp.Diff([]string{"templates/_cluster.tpl"}, reading); diff != "" {
		t.Errorf("templates that read the cluster (-want +got):\n%s", diff)
	}
}

// An upgrade leaves the namespace alone, because the release may not own it.
func TestWhichValuesGiveAPolicyAndTheNamespace(t *testing.T) {
	t.Parallel()
	for flags, want := range map[string]struct {
		mode      string
		namespace bool
	}{
		"--set policy.mode=Shadow":               {"Shadow", true},
		"--set policy.mode=Enforce --is-upgrade": {"Enforce", false},
		"--set mode= --is-upgrade":               {"", false}, // the default of the released chart, which --reuse-values passes
		"--set namespace.create=false":           {"", false},
	} {
		all := objects(t, rendered(t, strings.Fields(flags)...))
		policy, _ := all["PacePolicy default"].(map[string]any)
		mode, _, _ := unstructured.NestedString(policy, "spec", "mode")
		if _, namespace := all["Namespace pullpace-system"]; mode != want.mode || namespace != want.namespace {
			t.Errorf("%s: mode %q and namespace %t, want %+v", flags, mode, namespace, want)
		}
	}
}

// `helm upgrade --reuse-values` has only the values that the earlier chart had.
func TestChartWorksWithoutNewerValues(t *testing.T) {
	t.Parallel()
	const absent = "policy=null,webhook=null,metrics=null,rbac=null,monitoring=null,networkPolicy=null,namespace=null,registries=null"
	if diff := cmp.Diff(objects(t, rendered(t)), objects(t, rendered(t, "--set", absent))); diff != "" {
		t.Errorf("objects (-with defaults +without):\n%s", diff)
	}
}

// The failsafe still frees what is held after Helm has deleted the rest. So its roles must stay.
func TestChartKeepsWhatIsNeededAfterIt(t *testing.T) {
	t.Parallel()
	helm := helms(t)["v4"]
	for flag, want := range map[string][]string{
		"crds.keep=true": {"ClusterRole pacer-failsafe", "ClusterRoleBinding pacer-failsafe", "CustomResourceDefinition pacepolicies.pullpace.dev", "CustomResourceDefinition prepulls.pullpace.dev",
			"CustomResourceDefinition pullbudgets.pullpace.dev", "Namespace pullpace-system", "ServiceAccount pacer-failsafe"},
		"crds.keep=false":                       {"ClusterRole pacer-failsafe", "ClusterRoleBinding pacer-failsafe", "Namespace pullpace-system", "ServiceAccount pacer-failsafe"},
		"crds.install=false,policy.mode=Shadow": {"ClusterRole pacer-failsafe", "ClusterRoleBinding pacer-failsafe", "Namespace pullpace-system", "PacePolicy default", "ServiceAccount pacer-failsafe"},
	} {
		var kept []string
		for _, obj := range documents(t, run(t, helm, "template", "pace", "../../../manifests", "--set", flag)) {
			if obj.GetAnnotations()[keep] != "keep" {
				continue
			}
			name := obj.GetKind() + " " + obj.GetName()
			kept = append(kept, name)
			for key, want := range keeping() {
				if got := obj.GetAnnotations()[key]; got != want {
					t.Errorf("%s: %s has %s=%q, want %q, or Argo CD would not keep it", flag, name, key, got, want)
				}
			}
		}
		slices.Sort(kept)
		if diff := cmp.Diff(want, kept); diff != "" {
			t.Errorf("%s: kept (-want +got):\n%s", flag, diff)
		}
	}
}

func TestChartSetsTheLogLevelOfEachDeployment(t *testing.T) {
	t.Parallel()
	got := map[string]any{}
	for _, obj := range documents(t, run(t, helms(t)["v4"], "template", "pace", "../../../manifests", "--set", "controller.verbosity=2,failsafe.verbosity=1")) {
		if obj.GetKind() == "Deployment" {
			containers, _, _ := unstructured.NestedSlice(obj.Object, "spec", "template", "spec", "containers")
			got[obj.GetName()] = containers[0].(map[string]any)["args"]
		}
	}
	want := map[string]any{"pacer": []any{"controller", "--verbosity=2"}, "pacer-failsafe": []any{"failsafe", "--verbosity=1"}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("arguments (-want +got):\n%s", diff)
	}
}

// Helm refuses a wrong value before it applies anything.
func TestChartRefusesMistakes(t *testing.T) {
	t.Parallel()
	helm := helms(t)["v4"]
	for value, want := range map[string]string{
		"replicas=3":                                    "additional properties 'replicas' not allowed",
		"mode=Enforce":                                  "set policy.mode",
		"trace=lots":                                    "/trace",
		"policy.mode=shadow":                            "/policy/mode",
		"policy.pullFirst.rollouts=true":                "/policy/pullFirst/rollouts",
		"webhook.hostNetwork=true":                      "the kubelet listens on 10250",
		"egress.httpsProxy=http://kim:secret@proxy":     "/egress/httpsProxy",
		"egress.authorities=-----BEGIN PRIVATE KEY----": "/egress/authorities",
	} {
		out, err := exec.CommandContext(t.Context(), helm, "template", "pace", "../../../manifests", "--set", value).CombinedOutput()
		if err == nil || !strings.Contains(string(out), want) {
			t.Errorf("%s: helm said %.300s (%v), want %q", value, out, err, want)
		}
	}
}

// helms returns the programs of Helm 3 and Helm 4.
func helms(t *testing.T) map[string]string {
	t.Helper()
	if testing.Short() {
		t.Skip("builds Helm; make test runs it")
	}
	builder, err := binaries.New(t.Context(), t.Output())
	if err != nil {
		t.Fatal(err)
	}
	out := map[string]string{}
	for _, major := range []string{"v3", "v4"} {
		dir, err := builder.HelmOf(t.Context(), major)
		if err != nil {
			t.Fatal(err)
		}
		out[major] = filepath.Join(dir, "helm")
	}
	return out
}

func run(t *testing.T, name string, args ...string) []byte {
	t.Helper()
	var failed bytes.Buffer
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Stderr = &failed
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s %v: %v\n%s", name, args, err, failed.String())
	}
	return out
}

func documents(t *testing.T, text []byte) []unstructured.Unstructured {
	t.Helper()
	var out []unstructured.Unstructured
	for document := range strings.SplitSeq("\n"+string(text), "\n---\n") {
		var obj unstructured.Unstructured
		if err := yaml.Unmarshal([]byte(document), &obj.Object); err != nil {
			t.Fatalf("%v in\n%s", err, document)
		}
		if obj.Object != nil {
			out = append(out, obj)
		}
	}
	return out
}

// objects returns the objects of a stream by kind and name, without what only Helm and Argo CD read.
func objects(t *testing.T, text []byte) map[string]any {
	t.Helper()
	out := map[string]any{}
	for _, obj := range documents(t, text) {
		annotations := obj.GetAnnotations()
		for key := range keeping() {
			delete(annotations, key)
		}
		obj.SetAnnotations(annotations)
		if len(annotations) == 0 {
			unstructured.RemoveNestedField(obj.Object, "metadata", "annotations")
		}
		out[obj.GetKind()+" "+obj.GetName()] = obj.Object
	}
	if len(out) < 20 {
		t.Fatalf("%d objects: the test proves nothing", len(out))
	}
	return out
}

//go:build unix

package release_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin"
	"github.com/pullpace/pace/release"
	"github.com/pullpace/pace/test/cluster/binaries"
)

// keep is an annotation: Helm does not delete such objects. Only the chart has it.
const keep = "helm.sh/resource-policy"

// authority stands for a certificate. Nothing reads it here.
const authority = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"

var digest = "sha256:" + strings.Repeat("ab", 32)

// Helm, kustomize and the plugin install the same manifests, with the same changes.
func TestChartIsWhatInstallApplies(t *testing.T) {
	t.Parallel()
	helms, dir := helms(t), t.TempDir()
	packed, err := release.Chart(release.Commit{Version: "v0.3.0+corp.1", At: time.Unix(0, 0)}, digest)
	if err != nil {
		t.Fatal(err)
	}
	chart, bundle := filepath.Join(dir, "pace.tgz"), filepath.Join(dir, "corp.pem")
	for name, text := range map[string][]byte{chart: packed, bundle: []byte(authority)} {
		if err := os.WriteFile(name, text, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	// For each flag of install, the values of the chart that do the same.
	cases := map[string]struct{ flags, values []string }{
		"as it is":       {},
		"image":          {[]string{"--image=r.example:5000/a/pacer:v2"}, []string{"image=r.example:5000/a/pacer:v2"}},
		"image-registry": {[]string{"--image-registry=r.example:5000/mirror/"}, []string{"imageRegistry=r.example:5000/mirror/"}},
		"https-proxy":    {[]string{"--https-proxy=http://proxy.example:3128"}, []string{"egress.httpsProxy=http://proxy.example:3128"}},
		"no-proxy": {[]string{"--https-proxy=http://proxy.example:3128", "--no-proxy=.a.example"},
			[]string{"egress.httpsProxy=http://proxy.example:3128", "egress.noProxy=.a.example"}},
		"ca-bundle":         {[]string{"--ca-bundle=" + bundle}, []string{"egress.authorities=" + authority}},
		"trace":             {[]string{"--trace=64Mi"}, []string{"trace=64Mi"}},
		"node-waves":        {[]string{"--node-waves"}, []string{"nodeWaves=true"}},
		"without-evictions": {[]string{"--without-evictions"}, []string{"evictions=false"}},
		"budgets":           {[]string{"--budgets=none"}, []string{"registries=false"}},
	}
	// These flags change no object that the chart has. The PacePolicy has a test of its own.
	others := []string{"allow-missing-template-keys", "budgets", "dry-run", "enforce", "explain-rbac", "load", "output", "program", "push", "shadow", "show-managed-fields", "template", "timeout", "wait"}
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
			args := []string{"template", "pace", chart, "--namespace", "pullpace-system", "--kube-version", "1.37"}
			for _, value := range tc.values {
				args = append(args, "--set", value)
			}
			var installed, failed bytes.Buffer
			env := plugin.System().Stamped("v0.3.0+corp.1", digest)
			env.Args, env.Out, env.Err = append([]string{"kubectl-pace", "install", "--dry-run=client", "-o", "yaml"}, tc.flags...), &installed, &failed
			if code := plugin.Main(t.Context(), env); code != 0 {
				t.Fatalf("install ended with %d: %s", code, failed.String())
			}
			want := objects(t, installed.Bytes())
			delete(want, "PacePolicy default")
			for major, helm := range helms {
				if diff := cmp.Diff(want, objects(t, run(t, helm, args...))); diff != "" {
					t.Errorf("what Helm %s would apply (-install +helm):\n%s", major, diff)
				}
			}
		})
	}
	t.Run("kustomize", func(t *testing.T) {
		t.Parallel()
		built, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(filesys.MakeFsOnDisk(), "../manifests")
		if err != nil {
			t.Fatal(err)
		}
		text, err := built.AsYaml()
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(objects(t, text), objects(t, run(t, helms["v4"], "template", "pace", "../manifests"))); diff != "" {
			t.Errorf("what Helm would apply (-kustomize +helm):\n%s", diff)
		}
	})
}

// The failsafe still frees what is held after Helm has deleted the rest. So its roles must stay.
func TestChartKeepsWhatIsNeededAfterIt(t *testing.T) {
	t.Parallel()
	helm := helms(t)["v4"]
	for flag, want := range map[string][]string{
		"crds.keep=true": {"ClusterRole pacer-failsafe", "ClusterRoleBinding pacer-failsafe", "CustomResourceDefinition pacepolicies.pullpace.dev", "CustomResourceDefinition prepulls.pullpace.dev",
			"CustomResourceDefinition pullbudgets.pullpace.dev", "Namespace pullpace-system", "ServiceAccount pacer-failsafe"},
		"crds.keep=false":    {"ClusterRole pacer-failsafe", "ClusterRoleBinding pacer-failsafe", "Namespace pullpace-system", "ServiceAccount pacer-failsafe"},
		"crds.install=false": {"ClusterRole pacer-failsafe", "ClusterRoleBinding pacer-failsafe", "Namespace pullpace-system", "ServiceAccount pacer-failsafe"},
	} {
		var kept []string
		for _, obj := range documents(t, run(t, helm, "template", "pace", "../manifests", "--set", flag)) {
			if obj.GetAnnotations()[keep] == "keep" {
				kept = append(kept, obj.GetKind()+" "+obj.GetName())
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
	for _, obj := range documents(t, run(t, helms(t)["v4"], "template", "pace", "../manifests", "--set", "controller.verbosity=2,failsafe.verbosity=1")) {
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
		"replicas=3": "additional properties 'replicas' not allowed",
		"trace=lots": "/trace",
		"egress.httpsProxy=http://kim:secret@proxy":     "/egress/httpsProxy",
		"egress.authorities=-----BEGIN PRIVATE KEY----": "/egress/authorities",
	} {
		out, err := exec.CommandContext(t.Context(), helm, "template", "pace", "../manifests", "--set", value).CombinedOutput()
		if err == nil || !strings.Contains(string(out), want) {
			t.Errorf("%s: helm said %.300s (%v), want %q", value, out, err, want)
		}
	}
}

// helms returns the programs of Helm 3 and Helm 4.
func helms(t *testing.T) map[string]string {
	t.Helper()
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

// objects returns the objects of a stream by kind and name, without what only Helm reads.
func objects(t *testing.T, text []byte) map[string]any {
	t.Helper()
	out := map[string]any{}
	for _, obj := range documents(t, text) {
		annotations := obj.GetAnnotations()
		delete(annotations, keep)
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

// With a mode the chart has the policy of a new installation. It is a hook, since its CRD must be there first.
func TestChartMakesThePolicyOfANewInstallation(t *testing.T) {
	t.Parallel()
	want := v1alpha1.PacePolicySpec{Mode: v1alpha1.Enforce, Placement: v1alpha1.InstalledPlacement(), Nodes: v1alpha1.InstalledNodes()}
	var got v1alpha1.PacePolicy
	all := objects(t, run(t, helms(t)["v4"], "template", "pace", "../manifests", "--set", "mode=Enforce,nodeWaves=true"))
	policy, _ := all["PacePolicy default"].(map[string]any)
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(policy, &got); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, got.Spec); diff != "" || !strings.Contains(got.Annotations["helm.sh/hook"], "post-install") {
		t.Errorf("annotations %v, policy (-want +got):\n%s", got.Annotations, diff)
	}
}

//go:build unix

package artifacts_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// clusterWith starts an API server that answers the chart's lookups, and returns its kubeconfig. It has the PacePolicy
// "default" with this spec, or none if spec is empty.
func clusterWith(t *testing.T, spec string) string {
	t.Helper()
	resources := func(version, name, kind string) string {
		return fmt.Sprintf(`{"kind": "APIResourceList", "groupVersion": %q, "resources": [{"name": %q, "kind": %q}]}`, version, name, kind)
	}
	const crds = "/apis/apiextensions.k8s.io/v1"
	answers := map[string]string{
		"/version":                           `{"major": "1", "minor": "37", "gitVersion": "v1.37.0"}`,
		"/api/v1":                            resources("v1", "namespaces", "Namespace"),
		"/apis/pullpace.dev/v1alpha1":        resources("pullpace.dev/v1alpha1", "pacepolicies", "PacePolicy"),
		"/apis/rbac.authorization.k8s.io/v1": resources("rbac.authorization.k8s.io/v1", "clusterrolebindings", "ClusterRoleBinding"),
		crds:                                 resources("apiextensions.k8s.io/v1", "customresourcedefinitions", "CustomResourceDefinition"),

		"/api/v1/namespaces/kube-system":                              `{"apiVersion": "v1", "kind": "Namespace"}`,
		crds + "/customresourcedefinitions/pacepolicies.pullpace.dev": `{"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition"}`,
	}
	if spec != "" {
		answers["/apis/pullpace.dev/v1alpha1/pacepolicies/default"] = `{"apiVersion": "pullpace.dev/v1alpha1", "kind": "PacePolicy", "spec": ` + spec + "}"
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer, found := answers[r.URL.Path]
		if !found {
			http.NotFound(w, r)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		io.WriteString(w, answer)
	}))
	t.Cleanup(server.Close)
	file := filepath.Join(t.TempDir(), "kubeconfig")
	config := "{current-context: c, contexts: [{name: c, context: {cluster: c}}], clusters: [{name: c, cluster: {server: '" + server.URL + "'}}]}"
	if err := os.WriteFile(file, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// The chart can tell who renders it, by the answers to its lookups and by the kinds that it is given. Neither may change the
// policy or the permissions of a new installation.
func TestEveryInstallerGivesTheSameDefaults(t *testing.T) {
	t.Parallel()
	const chart = "template pace ../../../manifests --namespace pullpace-system --kube-version 1.37 --set policy.mode=Shadow"
	// Argo CD passes each kind of the destination cluster like this (APIResourcesToStrings in its util/argo).
	const argoCD = " --api-versions apps/v1 --api-versions apps/v1/Deployment"
	helms := helms(t)
	want := printed(t, "", "")
	if got := decoded[v1alpha1.PacePolicy](t, want, "PacePolicy default").Spec.PullFirst; got == nil || got.Rollouts != v1alpha1.PullFirstAlways {
		t.Errorf("the plugin installs pullFirst %+v, want rollouts Always", got)
	}
	for installer, manifests := range map[string][]byte{
		"kustomize":           kustomized(t, []string{"shadow"}),
		"helm install":        run(t, helms["v3"], append(strings.Fields(chart), "--dry-run=server", "--kubeconfig", clusterWith(t, ""))...),
		"Argo CD with Helm 3": run(t, helms["v3"], strings.Fields(chart+argoCD)...),
		"Argo CD with Helm 4": run(t, helms["v4"], strings.Fields(chart+argoCD)...),
	} {
		if diff := cmp.Diff(want, objects(t, manifests)); diff != "" {
			t.Errorf("what %s applies (-plugin +%[1]s):\n%s", installer, diff)
		}
	}
}

func TestChartTurnsPullFirstOnOnlyInANewPolicy(t *testing.T) {
	t.Parallel()
	const (
		earlier    = `{"mode": "Enforce"}`
		whenAtRisk = `{"mode": "Enforce", "pullFirst": {"rollouts": "WhenAtRisk"}}`
	)
	helms := helms(t)
	for name, tc := range map[string]struct {
		connected bool
		spec      string // of the policy in the cluster
		flags     string
		want      v1alpha1.PullFirstWhen // empty: the policy has no such field
	}{
		"a new installation":                    {true, "", "", v1alpha1.PullFirstAlways},
		"an upgrade that adds the policy":       {true, "", "--is-upgrade", v1alpha1.PullFirstAlways},
		"an upgrade of an earlier release":      {true, earlier, "--is-upgrade", ""},
		"the same with --reuse-values":          {true, earlier, "--is-upgrade --set policy.pullFirst=null", ""},
		"an installation over a kept policy":    {true, earlier, "", ""},
		"an upgrade of a policy with the field": {true, whenAtRisk, "--is-upgrade", v1alpha1.PullFirstWhenAtRisk},
		"an upgrade with the value":             {true, whenAtRisk, "--is-upgrade --set policy.pullFirst.rollouts=Never", v1alpha1.PullFirstNever},
		"helm template":                         {false, "", "", v1alpha1.PullFirstAlways},
		"helm template of an upgrade":           {false, "", "--is-upgrade", v1alpha1.PullFirstAlways},
		"helm template with the value":          {false, "", "--set policy.pullFirst.rollouts=Never", v1alpha1.PullFirstNever},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			args := strings.Fields("template pace ../../../manifests --kube-version 1.37 --set policy.mode=Enforce " + tc.flags)
			if tc.connected {
				args = append(args, "--dry-run=server", "--kubeconfig", clusterWith(t, tc.spec))
			}
			for major, helm := range helms {
				if tc.connected && major != "v3" {
					continue // Helm 4 also validates every object with the server
				}
				got := decoded[v1alpha1.PacePolicy](t, objects(t, run(t, helm, args...)), "PacePolicy default").Spec.PullFirst
				if (got == nil) != (tc.want == "") || got != nil && got.Rollouts != tc.want {
					t.Errorf("Helm %s renders pullFirst %+v, want rollouts %q", major, got, tc.want)
				}
			}
		})
	}
}

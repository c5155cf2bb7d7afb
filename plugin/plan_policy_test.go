package plugin

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/simulate/report"
)

func policyFile(name, spec string) string {
	return fmt.Sprintf("apiVersion: pullpace.dev/v1alpha1\nkind: PacePolicy\nmetadata: {name: %s}\nspec: {%s}\n", name, spec)
}

// tenServices need 280 pulls from Docker Hub if 20 nodes grow to 160.
func tenServices() (manifests string) {
	for i := range 10 {
		manifests += fmt.Sprintf("---\n{apiVersion: apps/v1, kind: Deployment, metadata: {name: w%d}, spec: {replicas: 4, template: {spec: {containers: [{name: c, image: 'acme/w%[1]d:1'}]}}}}\n", i)
	}
	return manifests
}

func TestACandidateIsComparedWithThePolicyInForce(t *testing.T) {
	t.Parallel()
	const waves, spreads = "waves: {size: 5}", "placement: {follow: Never}"
	for _, tc := range []struct {
		inForce, candidate string
		want               report.PolicyEffect
	}{{spreads, waves, report.Better}, {waves, spreads, report.Worse}, {waves, waves, report.Same}} {
		h := repositoryHarness(t, map[string]string{"in.yaml": policyFile("shop", tc.inForce) + tenServices(), "my policy.yaml": policyFile("shop", tc.candidate)})
		h.run("plan", "-o", "json", "-f", "in.yaml", "--nodes", "20", "--grow-to", "160", "--policy", "my policy.yaml")
		var plan report.Plan
		if err := json.Unmarshal(h.out.Bytes(), &plan); err != nil || plan.Policy == nil {
			t.Fatalf("%v: %s", err, &h.err)
		}
		applies := plan.Policy.Command == "kubectl apply -f 'my policy.yaml'"
		if plan.Policy.Effect != tc.want || applies == (tc.want == report.Worse) || len(plan.Policy.Cautions) > 0 {
			t.Errorf("%s in place of %s: %+v, want %s", tc.candidate, tc.inForce, plan.Policy, tc.want)
		}
		for _, run := range []string{"no change", "Pace", "policy candidate"} {
			if !slices.ContainsFunc(plan.Remedies, func(r report.Remedy) bool { return r.Name == run }) {
				t.Errorf("the run %q is missing in %+v", run, plan.Remedies)
			}
		}
	}
}

func TestPlanSaysIfAnOlderPolicyWouldWin(t *testing.T) {
	t.Parallel()
	selects := func(key, value string) *metav1.LabelSelector {
		return &metav1.LabelSelector{MatchLabels: map[string]string{key: value}}
	}
	for name, tc := range map[string]struct {
		older     v1alpha1.PacePolicySpec
		candidate string
		caution   string
		applies   bool
	}{
		"for all pods":     {v1alpha1.PacePolicySpec{}, policyFile("new", ""), "It would apply to no pod, because the older PacePolicy old wins.", false},
		"in the namespace": {v1alpha1.PacePolicySpec{NamespaceSelector: selects("tier", "front")}, policyFile("new", ""), "It would apply to no pod", false},
		"for some pods":    {v1alpha1.PacePolicySpec{PodSelector: selects("app", "api")}, policyFile("new", ""), "The older PacePolicy old would win for some", true},
		"for other pods":   {v1alpha1.PacePolicySpec{PodSelector: selects("app", "mail")}, policyFile("new", ""), "", true},
		"it is replaced":   {v1alpha1.PacePolicySpec{}, policyFile("old", ""), "", true},
		"only watching":    {v1alpha1.PacePolicySpec{}, policyFile("old", "mode: Shadow"), "In the mode Shadow, it holds no pod.", true},
	} {
		h := twoPools(t, 100, &v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: "old"}, Spec: tc.older})
		h.env.ReadFile = func(string) ([]byte, error) { return []byte(tc.candidate), nil }
		plan, _ := planned(t, h, "nodepool/batch --grow-to 5 --policy p.yaml")
		cautions := strings.Join(plan.Policy.Cautions, " ")
		if !strings.Contains(cautions, tc.caution) || (cautions == "") != (tc.caution == "") || (plan.Policy.Command != "") != tc.applies {
			t.Errorf("%s: %+v", name, plan.Policy)
		}
	}
}

func TestAPolicyFileIsReadAsKubectlWould(t *testing.T) {
	t.Parallel()
	sound := policyFile("p", "waves: {size: 5}")
	for text, want := range map[string]string{
		"\uFEFF---\r\n" + strings.ReplaceAll(sound, "\n", "\r\n") + "---\r\n# the end\r\n":                                                                      "",
		`{"apiVersion": "v1", "kind": "List", "items": [{"apiVersion": "pullpace.dev/v1alpha1", "kind": "PacePolicy", "metadata": {"name": "p"}, "spec": {}}]}`: "",
		policyFile("p", "wave: {size: 5}"):   `unknown field "spec.wave"`,
		policyFile("p", "waves: {size: -1}"): "waves.size",
		policyFile("My_Policy", ""):          "metadata.name",
		sound + "---\n" + sound:              "want one PacePolicy",
		"waves: {size: 5}":                   "want a whole PacePolicy",
		"":                                   "want one PacePolicy",
	} {
		h := repositoryHarness(t, map[string]string{"in.yaml": tenServices(), "p.yaml": text})
		code := h.run(strings.Fields("simulate import -f in.yaml --nodes 20 --policy p.yaml")...)
		if want == "" && code != ExitOK || want != "" && (code != cli.ExitUsage || !strings.Contains(h.err.String(), want)) {
			t.Errorf("%q: exit code %d, want %q in: %s", text, code, want, &h.err)
		}
	}
}

package tracking

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/kubetest"
	"github.com/pullpace/pace/pacer/kube/ruleset"
)

func found(b *v1alpha1.PullBudget) {
	b.Labels = map[string]string{v1alpha1.LabelManagedBy: v1alpha1.ManagedByPace}
	b.Generation = 1
}

func from(image string) func(*corev1.Pod) {
	return func(p *corev1.Pod) { p.Spec.Containers[0].Image = image }
}

// Whoever may make pods may name any address in them. Only a public registry is found before it has answered a node.
func TestRegistriesAreFoundOnceTheyAnsweredANode(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		pod  *corev1.Pod
		want []string
	}{
		"a pull succeeded":        {kubetest.Pod("v1", 1, kubetest.Running("n1"), from("hub.corp/web:1")), []string{"hub.corp"}},
		"a pull was refused":      {kubetest.Pod("v1", 1, kubetest.Bound("n1"), from("hub.corp/web:1"), kubetest.Waiting("ErrImagePull", refused)), []string{"hub.corp"}},
		"nothing answered":        {kubetest.Pod("v1", 1, kubetest.Bound("n1"), from("10.0.0.1:8080/web:1"), kubetest.Waiting("ErrImagePull", "dial tcp 10.0.0.1:8080: connect: connection refused")), nil},
		"something else answered": {kubetest.Pod("v1", 1, kubetest.Bound("n1"), from("10.0.0.1:8080/web:1"), kubetest.Waiting("ErrImagePull", missing)), nil},
		"it was deleted first":    {kubetest.Pod("v1", 1, kubetest.Bound("n1"), from("10.0.0.1:8080/web:1"), kubetest.Ended("ContainerStatusUnknown")), nil},
		"it pulls":                {kubetest.Pod("v1", 1, kubetest.Bound("n1"), from("hub.corp/web:1")), nil},
		"it waits":                {kubetest.Pod("v1", 1, from("hub.corp/web:1")), nil},
		"Docker Hub, and no node": {kubetest.Pod("v1", 1, from("nginx")), []string{"docker.io"}},
		"another public one":      {kubetest.Pod("v1", 1, from("ghcr.io/acme/web:1")), []string{"ghcr.io"}},
		"a public one's port":     {kubetest.Pod("v1", 1, from("ghcr.io:8080/acme/web:1")), nil},
		"a public one's name":     {kubetest.Pod("v1", 1, from("ghcr.io.hub.corp/acme/web:1")), nil},
		"a customer's name":       {kubetest.Pod("v1", 1, from("acme.azurecr.io/web:1")), nil},
		"of Pace itself": {kubetest.Pod("v1", 1, kubetest.Running("n1"), from("hub.corp/pacer:1"), func(p *corev1.Pod) {
			p.Namespace = v1alpha1.Namespace
		}), nil},
	} {
		tr := makeTracker(t)
		tr.Pod(kubetest.Start, tc.pod)
		if diff := cmp.Diff(tc.want, slices.Sorted(maps.Keys(tr.Registries()))); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
		tr.Namespace(kubetest.Namespace("shop", func(n *corev1.Namespace) { n.Labels = nil }))
		if got := tr.Registries(); len(got) > 0 {
			t.Errorf("%s: %v are found though no namespace is opted in", name, got)
		}
	}
}

func TestAPublicRegistryIsNotFoundOnTheWordOfAPodThatIsNotPaced(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	tr.Namespace(kubetest.Namespace("other", func(n *corev1.Namespace) { n.Labels = nil }))
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, from("ghcr.io/acme/web:1"), func(p *corev1.Pod) { p.Namespace = "other" }))
	if got := tr.Registries(); len(got) > 0 {
		t.Errorf("%v are found", got)
	}
}

// Many clusters have one registry for everything, so Pace's image comes from there too.
func TestTheRegistryOfPaceItselfIsFound(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, kubetest.Running("n1"), from("hub.corp/web:1")))
	tr.Pod(kubetest.Start, kubetest.Pod("v2", 2, kubetest.Running("n1"), from("hub.corp/pacer:1"), func(p *corev1.Pod) { p.Namespace = v1alpha1.Namespace }))
	proposals, _ := ruleset.Propose(tr.Registries(), ruleset.Known{})
	if len(proposals) != 1 || proposals[0].Budget.Spec.Registry != "hub.corp" || proposals[0].Pods != 1 {
		t.Errorf("the proposals are %+v, want one for the workload's pod on hub.corp", proposals)
	}
}

// What people write wins over what Pace made, and then replaces it. What they changed is theirs.
func TestPeopleReplaceWhatPaceFound(t *testing.T) {
	t.Parallel()
	known := func(b *v1alpha1.PullBudget) {
		b.Status.Accounts = []v1alpha1.AccountStatus{{Account: "hub.corp/anonymous"}}
	}
	matched := func(b *v1alpha1.PullBudget) { b.Spec.Match = &v1alpha1.BudgetMatch{PullSecretNames: []string{"hub"}} }
	for name, tc := range map[string]struct {
		theirs v1alpha1.PullBudget
		want   int
	}{
		"the same registry":            {kubetest.Budget("z", "hub.corp", known), 1},
		"nothing is known of it yet":   {kubetest.Budget("z", "hub.corp"), 0},
		"another registry":             {kubetest.Budget("z", "quay.io", known), 0},
		"some pods":                    {kubetest.Budget("z", "hub.corp", known, matched), 0},
		"Pace made this one too":       {kubetest.Budget("z", "hub.corp", known, found), 0},
		"somebody changed what it has": {kubetest.Budget("z", "hub.corp", known, found, func(b *v1alpha1.PullBudget) { b.Generation = 2 }), 1},
	} {
		budgets := []v1alpha1.PullBudget{kubetest.Budget("a", "hub.corp", found), tc.theirs}
		if got := ruleset.Replaced(budgets); len(got) != tc.want || tc.want == 1 && got[0].Name != "a" {
			t.Errorf("%s: %d PullBudgets are replaced, want %d", name, len(got), tc.want)
		}
		pod := kubetest.Pod("v1", 1, from("hub.corp/web:1"))
		if got := mustRules(t, budgets).Budgeted(&pod.Spec, nil)[0].Budget; (got == "z") != (tc.theirs.Spec.Registry == "hub.corp" && tc.theirs.Spec.Match == nil && !tc.theirs.Found()) {
			t.Errorf("%s: %q paces the pod", name, got)
		}
	}
}

// A refused pull that nothing paces is told, with a command that has it paced.
func TestRefusedPullsThatNothingPacesAreCounted(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, kubetest.Bound("n1"), from("hub.corp:5000/web:1"), kubetest.Waiting("ErrImagePull", refused)))
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 2, kubetest.Bound("n1"), kubetest.Waiting("ErrImagePull", refused))) // Docker Hub is paced
	if diff := cmp.Diff(map[string]int{"hub.corp:5000": 1}, tr.Unpaced()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if command := ruleset.PaceIt("hub.corp:5000"); !strings.Contains(command, `"name":"hub.corp-5000"`) || !strings.Contains(command, `"registry":"hub.corp:5000"`) {
		t.Error(command)
	}
}

package tracking

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/kubetest"
)

func TestChooseTakesTheOldestThatOnlyWeHold(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	var group core.GroupID
	for _, i := range []int{3, 1, 2, 4} {
		edit := func(*corev1.Pod) {}
		if i == 1 {
			edit = func(p *corev1.Pod) { p.Spec.SchedulingGates = append(p.Spec.SchedulingGates, foreign()...) }
		}
		group = podsOf(tr.Pod(kubetest.Start, kubetest.Pod("v1", i, edit)))[0].Group
	}
	names := func(r engine.Release) []string {
		var out []string
		for _, p := range tr.Choose(r) {
			out = append(out, p.Name)
		}
		return out
	}
	if diff := cmp.Diff([]string{"web-v1-2", "web-v1-3"}, names(engine.Release{Group: group, Count: 2})); diff != "" {
		t.Errorf("oldest two (-want +got):\n%s", diff)
	}
	tr.MarkReleasing(inspect.PodID(kubetest.Pod("v1", 2)), true)
	if diff := cmp.Diff([]string{"web-v1-3"}, names(engine.Release{Group: group, Count: 1})); diff != "" {
		t.Errorf("after one left (-want +got):\n%s", diff)
	}
	named := engine.Release{Group: group, Count: 1, Pods: []core.PodID{inspect.PodID(kubetest.Pod("v1", 4))}}
	if diff := cmp.Diff([]string{"web-v1-4"}, names(named)); diff != "" {
		t.Errorf("named (-want +got):\n%s", diff)
	}
}

// TestNoPodGoesForTwoReleasesOfADecision: a group has one release for each node that its pods go
// to. Each release gets other pods.
func TestNoPodGoesForTwoReleasesOfADecision(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	var group core.GroupID
	for i := range 6 {
		group = podsOf(tr.Pod(kubetest.Start, kubetest.Pod("v1", i)))[0].Group
	}
	named := inspect.PodID(kubetest.Pod("v1", 1))
	d := engine.Decision{Releases: []engine.Release{{Group: group, Count: 2, Node: "n1"}, {Group: group, Count: 1, Pods: []core.PodID{named}}, {Group: group, Count: 4, Node: "n2"}}}
	choose := tr.PodChooser(d, map[core.PodID]bool{inspect.PodID(kubetest.Pod("v1", 0)): true})
	var got [][]string
	for _, r := range d.Releases {
		var names []string
		for _, p := range choose(r) {
			names = append(names, p.Name)
		}
		got = append(got, names)
	}
	if diff := cmp.Diff([][]string{{"web-v1-2", "web-v1-3"}, {"web-v1-1"}, {"web-v1-4", "web-v1-5"}}, got); diff != "" {
		t.Errorf("pods of the releases (-want +got):\n%s", diff)
	}
}

func TestFreedWhenTheGroundForHoldingIsGone(t *testing.T) {
	t.Parallel()
	off := func(n *corev1.Namespace) {
		n.Annotations = map[string]string{v1alpha1.AnnotationPace: v1alpha1.AnnotationPaceOff}
	}
	budgets := []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io")}
	cases := map[string]struct {
		change func(t *testing.T, tr *Tracker)
		want   core.Reason
	}{
		"nothing":      {func(*testing.T, *Tracker) {}, ""},
		"switched off": {func(_ *testing.T, tr *Tracker) { tr.Namespace(kubetest.Namespace("shop", off)) }, core.NotOptedIn},
		"label gone": {func(_ *testing.T, tr *Tracker) {
			tr.Namespace(kubetest.Namespace("shop", func(n *corev1.Namespace) { n.Labels = nil }))
		}, core.NotOptedIn},
		"policy gone": {func(t *testing.T, tr *Tracker) { tr.Rules(mustRules(t, budgets)) }, core.NotOptedIn},
		"policy only shadow": {func(t *testing.T, tr *Tracker) {
			tr.Rules(mustRules(t, budgets, kubetest.Policy("p", func(p *v1alpha1.PacePolicy) { p.Spec.Mode = v1alpha1.Shadow })))
		}, core.Shadow},
		"turns out to be recreated": {func(_ *testing.T, tr *Tracker) { tr.Deployment(kubetest.Deployment(1, false, recreated)) }, core.Recreate},
		"recreated of late": {func(_ *testing.T, tr *Tracker) {
			tr.Deployment(kubetest.Deployment(1, false))
			tr.Deployment(kubetest.Deployment(1, false, recreated))
		}, core.Recreate},
		"recreated no more": {func(_ *testing.T, tr *Tracker) {
			tr.Deployment(kubetest.Deployment(1, false, recreated))
			tr.Deployment(kubetest.Deployment(1, false))
		}, ""},
		"turns out to delete first": {func(t *testing.T, tr *Tracker) {
			tr.Rules(mustRules(t, budgets, kubetest.Policy("p", func(p *v1alpha1.PacePolicy) { p.Spec.DeleteFirst = v1alpha1.NeverHold })))
			tr.Deployment(kubetest.Deployment(1, false, func(d *appsv1.Deployment) {
				d.Spec.Strategy.RollingUpdate = &appsv1.RollingUpdateDeployment{MaxUnavailable: new(intstr.FromInt32(1))}
			}))
		}, core.Excluded},
		"turns out to surge": {func(_ *testing.T, tr *Tracker) { tr.Deployment(kubetest.Deployment(1, false)) }, ""},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tr := makeTracker(t)
			tr.Pod(kubetest.Start, kubetest.Pod("v1", 1))
			tc.change(t, tr)
			got := tr.Freed()
			if tc.want == "" {
				if len(got) != 0 {
					t.Errorf("freed %v, want none", got)
				}
				return
			}
			if len(got) != 1 || got[0].Reason != tc.want {
				t.Errorf("freed %v, want one by %s", got, tc.want)
			}
		})
	}
}

// recreated makes a Deployment delete all its pods before it makes new ones.
func recreated(d *appsv1.Deployment) { d.Spec.Strategy.Type = appsv1.RecreateDeploymentStrategyType }

func TestPodsOfAnUnseenNamespaceStayHeld(t *testing.T) {
	t.Parallel()
	tr := NewTracker()
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 1))
	if got := tr.Freed(); len(got) != 0 {
		t.Errorf("freed %v before the namespace was seen, want none", got)
	}
}

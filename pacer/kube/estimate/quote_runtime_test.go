package estimate

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/kubetest"
)

func pullsAlways(t *corev1.PodTemplateSpec) { t.Spec.Containers[0].ImagePullPolicy = corev1.PullAlways }

// Five pods with an image of one manifest, on two nodes.
func TestQuoteKnowsWhatNodesAskFor(t *testing.T) {
	t.Parallel()
	warm, cold := kubetest.Listing("docker.io/acme/web:1"), kubetest.Listing()
	heads := func(answer string) func(*v1alpha1.AccountStatus) {
		return func(a *v1alpha1.AccountStatus) { a.HeadWhenEmpty = answer }
	}
	for name, tc := range map[string]struct {
		budget       v1alpha1.PullBudget
		template     *corev1.PodTemplateSpec
		node         func(*corev1.Node)
		exempt       bool
		verdict, why string
		most         int64
	}{
		"Always, HEAD throttled":       {readBudget(0, heads("Deny")), makeTemplate(pullsAlways), warm, false, "hold", WhyWarm, 0},
		"Always, HEAD answered":        {readBudget(0, heads("Allow")), makeTemplate(pullsAlways), warm, false, "allow", WhyWarm, 0},
		"Always, a unit remains":       {readBudget(1, heads("Deny")), makeTemplate(pullsAlways), warm, false, "allow", WhyWarm, 0},
		"IfNotPresent, HEAD throttled": {readBudget(0, heads("Deny")), makeTemplate(), warm, false, "allow", WhyWarm, 0},
		"containerd pulls once a node": {readBudget(100), makeTemplate(), cold, false, "allow", WhyPlacement, 2},
		"CRI-O pulls once a pod":       {readBudget(100), makeTemplate(), kubetest.WithCRIO, false, "allow", WhyEachPod, 5},
		"exempt":                       {readBudget(0, heads("Deny")), makeTemplate(pullsAlways), cold, true, "allow", WhyExempt, 0},
	} {
		budgets := []v1alpha1.PullBudget{tc.budget}
		fleet := FleetOf([]corev1.Node{*kubetest.Node("a", tc.node), *kubetest.Node("b", tc.node)}, nil)
		q := Quote(ToQuote{
			ToPrice:        ToPrice{Namespace: kubetest.Namespace("shop"), Template: tc.template, Replicas: 5, Rules: mustRules(t, budgets), Fleet: fleet},
			Budgets:        budgets,
			Manifests:      func(core.Image) int { return 1 },
			Exempt:         func(core.Image) bool { return tc.exempt },
			Class:          core.ClassRollout,
			Now:            kubetest.Start,
			ControllerRuns: true,
		})
		if q.Verdict != tc.verdict || q.Needs.Max != tc.most || q.Images[0].Why != tc.why {
			t.Errorf("%s: %s for %d units at most (%s), want %s for %d (%s)", name, q.Verdict, q.Needs.Max, q.Images[0].Why, tc.verdict, tc.most, tc.why)
		}
	}
}

func TestAlwaysDoesNotPassAsWarm(t *testing.T) {
	t.Parallel()
	node := kubetest.Node("a", kubetest.Listing("docker.io/acme/web:1"))
	node.Status.Allocatable = corev1.ResourceList{corev1.ResourcePods: resource.MustParse("10")}
	node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
	fleet := FleetOf([]corev1.Node{*node}, nil)
	if got := fleet.WarmCapacity(&corev1.Pod{Spec: makeTemplate().Spec}); got != 10 {
		t.Errorf("IfNotPresent: %d pods pass, want 10", got)
	}
	if got := fleet.WarmCapacity(&corev1.Pod{Spec: makeTemplate(pullsAlways).Spec}); got != 0 {
		t.Errorf("Always: %d pods pass, want 0", got)
	}
}

func TestAPodThatMayNeedACordonedNodeDoesNotPassAsWarm(t *testing.T) {
	t.Parallel()
	warm, cordoned := kubetest.Node("a", kubetest.Listing("docker.io/acme/web:1")), kubetest.Node("b")
	warm.Status.Allocatable = corev1.ResourceList{corev1.ResourcePods: resource.MustParse("10")}
	warm.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
	cordoned.Spec.Unschedulable = true
	fleet := FleetOf([]corev1.Node{*warm, *cordoned}, nil)
	for action, want := range map[corev1.UnsatisfiableConstraintAction]int{corev1.DoNotSchedule: 0, corev1.ScheduleAnyway: 10} {
		pod := &corev1.Pod{Spec: makeTemplate().Spec}
		pod.Spec.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{
			{MaxSkew: 1, TopologyKey: corev1.LabelHostname, WhenUnsatisfiable: action, LabelSelector: &metav1.LabelSelector{}},
		}
		if got := fleet.WarmCapacity(pod); got != want {
			t.Errorf("%s: %d pods pass, want %d", action, got, want)
		}
	}
}

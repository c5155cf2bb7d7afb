package estimate

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/kubetest"
)

// TestQuoteOfPodsThatFollowTheirImage: twelve pods of one CPU start on 20 nodes of 16 CPUs. All
// nodes lack the image. The registry allows 1000 pulls, so a shortage is forecast when less than 500
// would be left. That pays for a wide spread, which has the pods in pairs. Up to three on a node are
// a sound spread, which needs no restart.
func TestQuoteOfPodsThatFollowTheirImage(t *testing.T) {
	t.Parallel()
	type answer struct {
		Needs     v1alpha1.Range
		Placement string
		Packing   string
		Verdict   string
	}
	pullsOf := func(pulls int64, packing, verdict string) answer {
		placement := fmt.Sprintf("%d pulls instead of 12: %d pods join nodes that have the image", pulls, 12-pulls)
		return answer{v1alpha1.Range{Min: pulls, Max: pulls}, placement, packing, verdict}
	}
	sound := pullsOf(4, "", "allow") // a quarter of the pods on each node
	packed := func(pods int) string {
		return fmt.Sprintf("packed until the next rollout: up to %d pods share a node", pods)
	}
	spreadOut := func(verdict string) answer { return answer{v1alpha1.Range{Min: 1, Max: 12}, "", "", verdict} }
	cases := map[string]struct {
		free int64
		edit func(*ToQuote)
		node func(i int, n *corev1.Node)
		want answer
	}{
		"past half":             {free: 50, want: sound},
		"of a Deployment":       {free: 50, edit: func(q *ToQuote) { q.Follow.Nominate = true }, want: sound},
		"half would be left":    {free: 512, want: spreadOut("allow")},
		"just less":             {free: 510, want: pullsOf(10, "", "allow")}, // 500 are left then
		"others wait already":   {free: 512, edit: func(q *ToQuote) { q.Budgets[0].Status.Accounts[0].Demand = 2 }, want: pullsOf(10, "", "allow")},
		"too few for a spread":  {free: 3, want: pullsOf(3, packed(4), "allow")},
		"too few for three":     {free: 2, want: pullsOf(2, packed(6), "allow")},
		"too few for two":       {free: 1, want: pullsOf(2, packed(6), "hold")},
		"the policy says never": {free: 50, edit: func(q *ToQuote) { q.Follow = nil }, want: spreadOut("allow")},
		"nobody takes turns":    {free: 50, edit: func(q *ToQuote) { q.ControllerRuns = false }, want: spreadOut("unknown")},
		"one may not join another": {free: 50, edit: func(q *ToQuote) { spread(q.Template); q.Follow.PerNode = 1 },
			want: answer{v1alpha1.Range{Min: 12, Max: 12}, "", "", "allow"}},
		"room for two on each node": {free: 50, node: func(_ int, n *corev1.Node) { n.Status.Allocatable[corev1.ResourceCPU] = resource.MustParse("2500m") },
			want: answer{v1alpha1.Range{Min: 6, Max: 6}, "6 pulls instead of 12: 6 pods join nodes that have the image", "", "allow"}},
		"room for ten alone": {free: 50, node: func(i int, n *corev1.Node) {
			if i > 0 {
				n.Status.Allocatable[corev1.ResourceCPU] = resource.MustParse("500m")
			} else {
				n.Status.Allocatable[corev1.ResourceCPU] = resource.MustParse("10")
			}
		}, want: answer{v1alpha1.Range{Min: 1, Max: 3}, "at most 3 pulls instead of 12: 9 pods join nodes that have the image", "", "allow"}},
		"four nodes have it": {free: 0, node: func(i int, n *corev1.Node) {
			if i < 4 {
				kubetest.Listing("docker.io/acme/web:1")(n)
			}
		}, want: answer{v1alpha1.Range{}, "no pull instead of 12: 12 pods join nodes that have the image", "", "allow"}},
		"a rule asks for each of five zones": {free: 5, edit: func(q *ToQuote) { q.Follow.EachZone = true },
			node: func(i int, n *corev1.Node) { n.Labels[corev1.LabelTopologyZone] = fmt.Sprint(i % 5) },
			want: answer{v1alpha1.Range{Min: 5, Max: 5}, "5 pulls instead of 12: 7 pods join nodes that have the image", "", "allow"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fleet := NewFleet()
			for i := range 20 {
				fleet.Node(kubetest.Node(fmt.Sprintf("n%02d", i), func(n *corev1.Node) {
					n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
					n.Status.Allocatable = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("16"), corev1.ResourceMemory: resource.MustParse("64Gi"), corev1.ResourcePods: resource.MustParse("110")}
					if tc.node != nil {
						tc.node(i, n)
					}
				}))
			}
			budgets := []v1alpha1.PullBudget{readBudget(tc.free, func(a *v1alpha1.AccountStatus) { a.Limit = 1000 })}
			template := makeTemplate(func(p *corev1.PodTemplateSpec) {
				p.Spec.Containers[0].Resources.Requests = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("1")}
			})
			in := ToQuote{
				ToPrice: ToPrice{Namespace: kubetest.Namespace("shop"), Template: template, Replicas: 12, Rules: mustRules(t, budgets), Fleet: fleet, Follow: &engine.Follow{MinNodes: 3}},
				Budgets: budgets, Manifests: func(core.Image) int { return 1 }, Class: core.ClassRollout, Now: kubetest.Start, ControllerRuns: true,
			}
			if tc.edit != nil {
				tc.edit(&in)
			}
			q := Quote(in)
			if got := (answer{q.Needs, q.Placement, q.Packing, q.Verdict}); got != tc.want {
				t.Errorf("got %+v\nwant %+v", got, tc.want)
			}
		})
	}
}

// TestFleetKnowsWhatIsTaken: what the pods of a node request is not free for others until they are
// gone.
func TestFleetKnowsWhatIsTaken(t *testing.T) {
	t.Parallel()
	fleet := NewFleet()
	fleet.Node(kubetest.Node("a", func(n *corev1.Node) {
		n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
		n.Status.Allocatable = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("4"), corev1.ResourceMemory: resource.MustParse("8Gi"), corev1.ResourcePods: resource.MustParse("110")}
	}))
	size := engine.Size{MilliCPU: 1000}
	p := kubetest.Pod("1", 0, func(p *corev1.Pod) {
		p.Spec.NodeName = "a"
		p.Spec.Containers[0].Resources.Requests = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("1500m")}
	})
	for _, step := range []struct {
		do   func()
		want int
	}{
		{func() {}, 4}, {func() { fleet.Pod(p) }, 2}, {func() { fleet.Pod(p) }, 2}, {func() { fleet.PodGone(inspect.PodID(p)) }, 4},
	} {
		step.do()
		if got := inspect.AmountOf(fleet.nodes["a"].object.Status.Allocatable).Plus(fleet.nodes["a"].podsTake, -1).Takes(size); got != step.want {
			t.Errorf("room for %d pods, want %d", got, step.want)
		}
	}
}

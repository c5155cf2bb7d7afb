package controller

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/status"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/test/shop"
)

// webGroup returns the group of the pods of Deployment web.
func webGroup(b *bench) (id core.GroupID) {
	for _, ev := range b.cycle.objects.tracker.World().Events {
		if ev.Group != nil && ev.Group.Workload == "Deployment/shop/web" {
			id = ev.Group.ID
		}
	}
	return id
}

// A group has a release for each node. People get one Event about all its pods.
func TestPodsGoWhereAPlaceIsKeptForThem(t *testing.T) {
	t.Parallel()
	objects := []client.Object{shop.Budget(0), shop.Policy(), shop.Namespace(nil), readyNode("n1"), readyNode("n2"), readyNode("n3"),
		&appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web", UID: "web"}}}
	for i := range 8 {
		objects = append(objects, shop.Pod(i))
	}
	b := makeBench(t, interceptor.Funcs{}, objects...)
	id := webGroup(b)
	d := engine.Decision{ID: "d", At: shop.Start, Releases: []engine.Release{
		{Group: id, Count: 3, Reason: core.Budget, Node: "n1", Nodes: []core.NodeID{"n2", "n1"}},
		{Group: id, Count: 3, Reason: core.Budget, Node: "n2", Nodes: []core.NodeID{"n2"}, Nominate: true},
		{Group: id, Count: 1, Reason: core.Budget, Nodes: []core.NodeID{"n3"}},
	}}
	if went, err := b.cycle.release(t.Context(), d); err != nil || went != 7 {
		t.Fatalf("%d pods went, %v; want 7", went, err)
	}
	got := map[string]int{}
	for i := range 8 {
		p := b.pod(i)
		if gate.Gated(p) {
			got["held"]++
			continue
		}
		nodes := p.Spec.Affinity.NodeAffinity
		var terms []string
		for _, term := range nodes.PreferredDuringSchedulingIgnoredDuringExecution[1:] { // the first names no host
			terms = append(terms, fmt.Sprint(term.Preference.MatchExpressions[0].Values))
		}
		got[strings.Join(append(terms, p.Status.NominatedNodeName), "")]++
	}
	if diff := cmp.Diff(map[string]int{"[n1 n2][n1]": 3, "[n2]n2": 3, "[n3]": 1, "held": 1}, got); diff != "" {
		t.Errorf("where pods go (-want +got):\n%s", diff)
	}
	if said := b.newEvents(); len(said) != 1 || !strings.Contains(said[0], "released 7 pods") {
		t.Errorf("said %q, want one Event for all", said)
	}
}

// readyNode returns a node that takes pods.
func readyNode(name string) *corev1.Node {
	n := shop.Node(name)
	n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
	n.Status.Allocatable = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("16"), corev1.ResourceMemory: resource.MustParse("64Gi"), corev1.ResourcePods: resource.MustParse("110")}
	return n
}

// hourlyBudget allows that many pulls in an hour. That wait is above every price of packing.
func hourlyBudget(pulls int64) *v1alpha1.PullBudget {
	b := shop.Budget(pulls)
	b.Spec.Limit.Window.Duration = time.Hour
	return b
}

// Seven pods get two pulls. Their Deployment is warned once, and a scale-down will take turns between the two nodes.
func TestPackingBeyondASoundSpreadIsAnnouncedAndSurvivesAScaleDown(t *testing.T) {
	t.Parallel()
	objects := []client.Object{hourlyBudget(2), shop.Policy(), shop.Namespace(nil), shop.Deployment()}
	for i := range 7 {
		objects = append(objects, readyNode(fmt.Sprint("n", i)), shop.Pod(i))
	}
	b := makeBench(t, interceptor.Funcs{}, objects...)
	for range 4 {
		b.mustTake(settled)
	}
	if said := strings.Join(b.newEvents(), "\n"); strings.Count(said, "Warning PackedUntilRollout ") != 1 {
		t.Errorf("said %q, want one warning", said)
	}
	costs := map[string][]string{}
	for i := range 7 {
		pod := b.pod(i)
		costs[pod.Status.NominatedNodeName] = append(costs[pod.Status.NominatedNodeName], pod.Annotations[corev1.PodDeletionCost])
	}
	var got []string
	for _, onNode := range costs {
		got = append(got, strings.Join(slices.Sorted(slices.Values(onNode)), ","))
	}
	if slices.Sort(got); !slices.Equal(got, []string{",-1,-2", ",-1,-2,-3"}) {
		t.Errorf("the deletion costs by node are %v, want none for the first pod of each, and then -1, -2 and -3", costs)
	}
}

// Eight pods start on three pulls. With a rule that spreads them they need eight.
func TestPodsFollowTheirImageWhenQuotaIsShort(t *testing.T) {
	t.Parallel()
	like := &metav1.LabelSelector{MatchLabels: map[string]string{appsv1.DefaultDeploymentUniqueLabelKey: "v1"}}
	for name, tc := range map[string]struct {
		edit      func(*corev1.Pod)
		nodes     int
		nominated bool
	}{
		"nothing said":   {func(*corev1.Pod) {}, 3, true},
		"never preempts": {func(p *corev1.Pod) { p.Spec.PreemptionPolicy = new(corev1.PreemptNever) }, 3, false},
		"rather apart": {func(p *corev1.Pod) {
			p.Spec.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{PreferredDuringSchedulingIgnoredDuringExecution: []corev1.WeightedPodAffinityTerm{
				{Weight: 100, PodAffinityTerm: corev1.PodAffinityTerm{TopologyKey: corev1.LabelHostname, LabelSelector: like}}}}}
		}, 3, true},
		"even over nodes": {func(p *corev1.Pod) {
			p.Spec.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{{TopologyKey: corev1.LabelHostname, MaxSkew: 1, WhenUnsatisfiable: corev1.DoNotSchedule, LabelSelector: like}}
		}, 8, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			objects := []client.Object{hourlyBudget(int64(tc.nodes)), shop.Policy(), shop.Namespace(nil)}
			var hosts []string
			for i := range 8 {
				hosts = append(hosts, fmt.Sprint("n", i))
				objects = append(objects, readyNode(hosts[i]), shop.Pod(i, tc.edit))
			}
			b := makeBench(t, interceptor.Funcs{}, objects...)
			for range 4 {
				if err := b.take(settled); err != nil {
					t.Fatal(err)
				}
			}
			nodes := map[string]bool{}
			for i := range 8 {
				p := b.pod(i)
				if gate.Gated(p) {
					t.Fatalf("pod %d is held still", i)
				}
				if nominated := p.Status.NominatedNodeName != ""; nominated != tc.nominated {
					t.Errorf("pod %d is nominated for a node: %v, want %v", i, nominated, tc.nominated)
				}
				for _, host := range preferredHosts(p, hosts) {
					nodes[host] = true
				}
			}
			if len(nodes) != tc.nodes {
				t.Errorf("pods go to %v, want %d nodes", nodes, tc.nodes)
			}
		})
	}
}

// A database lost its node, and no pulls are left. Its pod starts with the next cycle, and prefers the node that has
// its image.
func TestAPodOfAStatefulSetGoesWhereItsImageIs(t *testing.T) {
	t.Parallel()
	has := readyNode("n2")
	other := func(p *corev1.Pod) { p.Spec.Containers[0].Image = "acme/other:1" }
	db := shop.Pod(1, func(p *corev1.Pod) {
		p.OwnerReferences[0].Kind, p.OwnerReferences[0].Name = "StatefulSet", "db"
	})
	has.Status.Images = []corev1.ContainerImage{{Names: []string{db.Spec.Containers[0].Image}}}
	budget := shop.Budget(0)
	budget.Spec.Limit = nil
	b := makeBench(t, interceptor.Funcs{}, budget, shop.Policy(), shop.Namespace(nil), readyNode("n1"), has, readyNode("n3"), shop.Pod(2, other))
	b.registry.answer = quota.Observation{Status: 200, Header: quota.Header{Limit: 10, HasLimit: true, HasRemaining: true, Window: time.Hour}}
	for range 4 {
		b.registry.answer.SentAt = b.clock.Now()
		if err := b.take(settled); err != nil {
			t.Fatal(err)
		}
	}
	if err := b.client.Create(t.Context(), db); err != nil {
		t.Fatal(err)
	}
	b.see()
	if err := b.take(time.Second); err != nil {
		t.Fatal(err)
	}
	if !gate.Gated(b.pod(2)) {
		t.Error("another pod goes too: the test shows nothing")
	}
	p := b.pod(1)
	if gate.Gated(p) || !slices.Equal(preferredHosts(p, []string{"n1", "n2", "n3"}), []string{"n2"}) || p.Spec.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution != nil {
		t.Errorf("gated: %v, affinity %+v; want it to prefer n2", gate.Gated(p), p.Spec.Affinity)
	}
}

// preferredHosts returns the hosts where the scheduler would put a pod: of those that it may use, the ones with the
// highest weight.
func preferredHosts(p *corev1.Pod, hosts []string) []string {
	if p.Spec.Affinity == nil || p.Spec.Affinity.NodeAffinity == nil {
		return hosts
	}
	affinity := p.Spec.Affinity.NodeAffinity
	if required := affinity.RequiredDuringSchedulingIgnoredDuringExecution; required != nil {
		excluded := required.NodeSelectorTerms[0].MatchExpressions[0].Values
		hosts = slices.DeleteFunc(slices.Clone(hosts), func(host string) bool { return slices.Contains(excluded, host) })
	}
	worth, highest := map[string]int32{}, int32(0)
	for _, term := range affinity.PreferredDuringSchedulingIgnoredDuringExecution {
		if len(term.Preference.MatchFields) > 0 {
			continue // it matches no node
		}
		for _, host := range term.Preference.MatchExpressions[0].Values {
			worth[host] += term.Weight
			highest = max(highest, worth[host])
		}
	}
	return slices.DeleteFunc(slices.Clone(hosts), func(host string) bool { return worth[host] < highest })
}

// The API server refuses the release of some pods, and the whole group rests. Another pod of the group comes. Nobody
// tried to release it, but it shows the same reason.
func TestEveryPodThatRestsSaysWhatTheApiServerSaid(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		err  error
		want string
		// events is how many pods get an Event of their own.
		events int
	}{
		"a policy refuses": {apierrors.NewForbidden(schema.GroupResource{Resource: "pods"}, "web", errors.New("nobody touches this")),
			"the API server rejected Pace's update to release the pod or node: ", status.EachAtOnce},
		"no answer": {errors.New("nobody touches this, it times out"), "the release could not be written: ", 0},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			refuse := interceptor.Funcs{Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
				if _, isPod := o.(*corev1.Pod); isPod {
					return tc.err
				}
				return c.Patch(ctx, o, p, opts...)
			}}
			objects := []client.Object{shop.Namespace(nil), shop.Policy(), shop.Budget(100), shop.Node("a")}
			const tried = status.EachAtOnce + 2
			for i := range tried {
				objects = append(objects, shop.Pod(i))
			}
			b := makeBench(t, refuse, objects...)
			b.runCycles(2)
			if err := b.client.Create(t.Context(), shop.Pod(tried)); err != nil {
				t.Fatal(err)
			}
			b.see()
			b.mustTake(time.Second)

			told := 0
			for _, e := range b.newEvents() {
				if strings.HasPrefix(e, "Warning ReleaseRefused "+tc.want) && strings.Contains(e, "nobody touches this") {
					told++
				}
			}
			if told != tc.events {
				t.Errorf("%d Events tell of it, want %d", told, tc.events)
			}
			said := b.heldConditions()
			for i := range tried + 1 {
				if c := said[shop.Pod(i).Name]; c.Reason != string(core.ReleaseRefused) || !strings.HasPrefix(c.Message, tc.want) || !strings.Contains(c.Message, "nobody touches this") {
					t.Errorf("pod %d says %q, %q; want the words of the refusal", i, c.Reason, c.Message)
				}
			}
		})
	}
}

// A step is held because its release could not be written into the books. The answer says why.
func TestAStepSaysWhyItCouldNotBeBooked(t *testing.T) {
	t.Parallel()
	down := false
	b := makeBench(t, interceptor.Funcs{SubResourcePatch: func(ctx context.Context, c client.Client, sub string, o client.Object, p client.Patch, opts ...client.SubResourcePatchOption) error {
		if _, books := o.(*v1alpha1.PullBudget); books && down {
			return errors.New("etcd has no leader")
		}
		return c.SubResource(sub).Patch(ctx, o, p, opts...)
	}}, onSixNodes(shop.Budget(4))...)
	b.mustTake(0)
	down = true
	b.argo(shop.Rollout(0), shop.Run("0", "", ""))
	for range 2 {
		if err := b.take(time.Second); err == nil {
			t.Fatal("a turn that could not book ended without an error")
		}
	}
	a := b.ask("0")
	if a.Decision != workload.Wait || a.Reason != core.ReleaseRefused || !strings.Contains(a.Message, "etcd has no leader") {
		t.Errorf("answer %+v, want to wait for ReleaseRefused with what was answered", a)
	}
}

// heldConditions returns the condition of each pod that says why it is held.
func (b *bench) heldConditions() map[string]corev1.PodCondition {
	b.t.Helper()
	b.cycle.explainer.Flush(b.t.Context())
	said := map[string]corev1.PodCondition{}
	for _, o := range b.list(&corev1.Pod{}) {
		for _, c := range o.(*corev1.Pod).Status.Conditions {
			if c.Type == v1alpha1.ConditionHeld {
				said[o.GetName()] = c
			}
		}
	}
	return said
}

// The API server takes 10 s for each release. A cycle begins no more after the first ones, the next cycle follows at once, and in the
// end all pods start.
func TestWhatACycleDoesNotWriteIsForTheNext(t *testing.T) {
	t.Parallel()
	var clk *clocktesting.FakeClock
	slow := interceptor.Funcs{Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
		if _, ok := o.(*corev1.Pod); ok {
			clk.Step(10 * time.Second)
		}
		return c.Patch(ctx, o, p, opts...)
	}}
	objects := []client.Object{shop.Namespace(nil), shop.Policy(), shop.Budget(1000), shop.Node("a")}
	var all []int
	for i := range 40 {
		objects, all = append(objects, shop.Pod(i)), append(all, i)
	}
	b := makeBench(t, slow, objects...)
	clk = b.clock
	for held := len(all); held > 0; {
		if err := b.take(time.Second); err != nil {
			t.Fatal(err)
		}
		now := len(b.held(all...))
		if went := held - now; went < 1 || went > patchesInFlight {
			t.Fatalf("%d of %d pods went in a turn, want 1 to %d", went, held, patchesInFlight)
		}
		if b.cycle.behind != (now > 0) {
			t.Fatalf("with %d pods left that may start, the next turn starts at once: %t", now, b.cycle.behind)
		}
		held = now
	}
	if got := b.cycle.releaser.writes.Bound(len(all)); got != 16 {
		t.Errorf("%d writes at most, want as few as ever", got)
	}
}

// While the holds stay the same, turns skip the held pods. A pod that replaces one of them still gets its condition.
func TestAReplacedHeldPodIsExplained(t *testing.T) {
	t.Parallel()
	b := fiveOfEight(t)
	b.mustTake(settled)
	b.mustTake(time.Second)
	b.cycle.explainer.Flush(t.Context())
	gone := b.pod(7)
	if err := b.client.Delete(t.Context(), gone); err != nil {
		t.Fatal(err)
	}
	b.cycle.feed.put(gone, true)
	b.createPods(shop.Pod(8))
	b.mustTake(engine.CycleIdle)
	if got := b.heldConditions()[shop.Pod(8).Name].Reason; got != string(core.WaitingForBudget) {
		t.Errorf("the new pod has the Reason %q, want WaitingForBudget", got)
	}
}

package controller

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/test/shop"
)

// nodeHoldingPolicy returns a policy that holds new nodes.
func nodeHoldingPolicy() *v1alpha1.PacePolicy {
	p := shop.Policy()
	p.Spec.Nodes = &v1alpha1.Nodes{Hold: true}
	return p
}

// agentDaemonSet returns a DaemonSet that runs one image on every node.
func agentDaemonSet() *appsv1.DaemonSet {
	d := &appsv1.DaemonSet{ObjectMeta: metav1.ObjectMeta{Namespace: "kube-system", Name: "agent", UID: "agent"}}
	d.Spec.Template.Spec.Containers = []corev1.Container{{Name: "agent", Image: "acme/agent:1"}}
	return d
}

func notReadyTaint() corev1.Taint {
	return corev1.Taint{Key: corev1.TaintNodeNotReady, Effect: corev1.TaintEffectNoSchedule}
}

func heldTaint() corev1.Taint {
	return corev1.Taint{Key: v1alpha1.Taint, Effect: corev1.TaintEffectNoSchedule}
}

func readiness(ready corev1.ConditionStatus) []corev1.NodeCondition {
	return []corev1.NodeCondition{{Type: corev1.NodeReady, Status: ready}}
}

// oldNode returns a node that has been ready for days and has the image of the agent.
func oldNode(name string) *corev1.Node {
	n := shop.Node(name)
	n.UID, n.CreationTimestamp = types.UID(name), metav1.NewTime(shop.Start.Add(-100*time.Hour))
	n.Status.Conditions = readiness(corev1.ConditionTrue)
	n.Status.NodeInfo.BootID = "boot-" + name
	n.Status.Images = []corev1.ContainerImage{{Names: []string{"docker.io/acme/agent:1"}}}
	return n
}

// newNode returns a node that registers as the test begins and is not ready yet.
func newNode(name string, edit ...func(*corev1.Node)) *corev1.Node {
	n := shop.Node(name)
	n.UID, n.CreationTimestamp = types.UID(name), metav1.NewTime(shop.Start)
	n.Spec.Taints = []corev1.Taint{notReadyTaint()}
	n.Status.Conditions = readiness(corev1.ConditionFalse)
	n.Status.NodeInfo.BootID = "boot-" + name
	for _, e := range edit {
		e(n)
	}
	return n
}

func registersHeld(n *corev1.Node) { n.Spec.Taints = append(n.Spec.Taints, heldTaint()) }

func inPool(name string) func(*corev1.Node) {
	return func(n *corev1.Node) { n.Labels[inspect.LabelNodePool] = name }
}

// scaleUp returns a cluster with four old nodes, some more objects, and a limit in pulls a minute.
func scaleUp(pulls int64, more ...client.Object) []client.Object {
	objects := []client.Object{shop.Namespace(nil), nodeHoldingPolicy(), shop.Budget(pulls), agentDaemonSet()}
	for i := range 4 {
		objects = append(objects, oldNode(fmt.Sprintf("old-%d", i)))
	}
	return append(objects, more...)
}

func fourNewNodes(edit ...func(*corev1.Node)) []client.Object {
	var out []client.Object
	for i := range 4 {
		out = append(out, newNode(fmt.Sprintf("new-%d", i), edit...))
	}
	return out
}

func (b *bench) node(name string) *corev1.Node {
	b.t.Helper()
	var n corev1.Node
	if err := b.client.Get(b.t.Context(), client.ObjectKey{Name: name}, &n); err != nil {
		b.t.Fatalf("reading node %s: %v", name, err)
	}
	return &n
}

// editNode changes a node as somebody else would, and shows it to the cycle.
func (b *bench) editNode(name string, change func(*corev1.Node)) {
	b.t.Helper()
	n := b.node(name)
	status := n.DeepCopy()
	change(status)
	if err := b.client.Status().Update(b.t.Context(), status); err != nil {
		b.t.Fatal(err)
	}
	n = b.node(name)
	change(n)
	if err := b.client.Update(b.t.Context(), n); err != nil {
		b.t.Fatal(err)
	}
	b.see()
}

// heldNodes returns the names of the nodes with our taint.
func (b *bench) heldNodes() []string {
	b.t.Helper()
	var out []string
	for _, o := range b.list(&corev1.Node{}) {
		if gate.NodeHeld(o.(*corev1.Node)) {
			out = append(out, o.GetName())
		}
	}
	slices.Sort(out)
	return out
}

func (b *bench) wantHeldNodes(when string, want ...string) {
	b.t.Helper()
	if diff := cmp.Diff(want, b.heldNodes()); diff != "" {
		b.t.Errorf("%s: nodes that wear the taint (-want +got):\n%s", when, diff)
	}
}

// runCycles takes n turns, a second apart.
func (b *bench) runCycles(n int) {
	b.t.Helper()
	for range n {
		if err := b.take(time.Second); err != nil {
			b.t.Fatal(err)
		}
	}
}

// pullAgent makes nodes ready and lets them list the image of the agent.
func (b *bench) pullAgent(names ...string) {
	b.t.Helper()
	for _, name := range names {
		b.editNode(name, func(n *corev1.Node) {
			n.Spec.Taints = slices.DeleteFunc(n.Spec.Taints, func(t corev1.Taint) bool { return t.Key == corev1.TaintNodeNotReady })
			n.Status.Conditions = readiness(corev1.ConditionTrue)
			n.Status.Images = []corev1.ContainerImage{{Names: []string{"docker.io/acme/agent:1"}}}
		})
	}
}

// releaseReason returns why a node was released. It is empty if it was not.
func releaseReason(n *corev1.Node) core.Reason {
	mark, err := v1alpha1.ParseReleaseMark(n.Annotations[v1alpha1.AnnotationRelease])
	if err != nil {
		return ""
	}
	return core.Reason(mark.Reason)
}

// Four new nodes need one pull each, and the limit is 2 a minute. Two start without ever being held, and two are held
// for a minute.
func TestNewNodesWaitForTheBudget(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{}, scaleUp(2, fourNewNodes()...)...)
	b.runCycles(1)
	b.wantHeldNodes("first turn", "new-2", "new-3")
	for _, name := range []string{"new-0", "new-1"} {
		if n := b.node(name); releaseReason(n) != core.Budget || n.Labels[v1alpha1.LabelHeld] != "" {
			t.Errorf("node %s: let go for %q, label %q: want Budget and none", name, releaseReason(n), n.Labels[v1alpha1.LabelHeld])
		}
	}
	held := b.node("new-2")
	if diff := cmp.Diff([]corev1.Taint{notReadyTaint(), heldTaint()}, held.Spec.Taints); diff != "" {
		t.Errorf("taints (-want +got):\n%s", diff)
	}
	if got, want := gate.HoldUntil(held), shop.Start.Add(v1alpha1.DefaultNodeHold); !got.Equal(want) || held.Labels[v1alpha1.LabelHeld] != "true" {
		t.Errorf("hold until %v, label %q; want %v and true", got, held.Labels[v1alpha1.LabelHeld], want)
	}
	if why := held.Annotations[v1alpha1.AnnotationHoldReason]; !strings.HasPrefix(why, "WaitingForBudget: ") {
		t.Errorf("hold reason %q, want WaitingForBudget with numbers", why)
	}
	if said := strings.Join(b.newEvents(), "\n"); strings.Count(said, "Normal NodeHeld waits: ") != 2 {
		t.Errorf("Events:\n%s\nwant NodeHeld on two nodes", said)
	}
	b.pullAgent("new-0", "new-1")
	b.runCycles(30)
	b.wantHeldNodes("half a minute later", "new-2", "new-3")
	b.runCycles(90)
	b.wantHeldNodes("two minutes later")
	if n := b.node("new-3"); releaseReason(n) != core.Budget || n.Annotations[v1alpha1.AnnotationHoldUntil] != "" || n.Annotations[v1alpha1.AnnotationHoldReason] != "" {
		t.Errorf("node new-3: let go for %q, annotations %v", releaseReason(n), n.Annotations)
	}
}

// The cycle decides before it holds nodes, so a node that may start never gets the taint.
func TestNodesGoUntaintedWhileThereIsBudget(t *testing.T) {
	t.Parallel()
	var tainted atomic.Bool // nodes are written side by side
	watch := interceptor.Funcs{Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
		if n, ok := o.(*corev1.Node); ok && gate.NodeHeld(n) {
			tainted.Store(true)
		}
		return c.Patch(ctx, o, p, opts...)
	}}
	b := makeBench(t, watch, scaleUp(100, fourNewNodes()...)...)
	b.runCycles(3)
	if tainted.Load() {
		t.Error("a node was tainted although the budget had its units")
	}
	for i := range 4 {
		if n := b.node(fmt.Sprintf("new-%d", i)); releaseReason(n) != core.Budget {
			t.Errorf("node %s: let go for %q, want Budget", n.Name, releaseReason(n))
		}
	}
}

func TestWhichNodesAreHeld(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		objects []client.Object
		want    []string
	}{
		"half of the cluster's":        {scaleUp(1, append(fourNewNodes(), newNode("new-4"), newNode("new-5"))...), []string{"new-1", "new-2", "new-3", "new-4", "new-5"}},
		"never more than half":         {append(scaleUp(1, fourNewNodes()...), newNode("new-4"), newNode("new-5"), newNode("new-6"), newNode("new-7")), []string{"new-2", "new-3", "new-4", "new-5", "new-6", "new-7"}},
		"none while all are new":       {append([]client.Object{shop.Namespace(nil), nodeHoldingPolicy(), shop.Budget(1), agentDaemonSet()}, fourNewNodes()...), nil},
		"none of the last two":         {append([]client.Object{shop.Namespace(nil), nodeHoldingPolicy(), shop.Budget(1), agentDaemonSet(), oldNode("old-0")}, fourNewNodes()...), nil},
		"none while the policy is off": {append([]client.Object{shop.Namespace(nil), shop.Policy(), shop.Budget(1), agentDaemonSet()}, append(fourNewNodes(), oldNode("a"), oldNode("b"), oldNode("c"))...), nil},
		"none that pulls nothing":      {append([]client.Object{shop.Namespace(nil), nodeHoldingPolicy(), shop.Budget(1)}, append(fourNewNodes(), oldNode("a"), oldNode("b"), oldNode("c"))...), nil},
		"none that is ready":           {scaleUp(1, fourNewNodes(func(n *corev1.Node) { n.Spec.Taints, n.Status.Conditions = nil, readiness(corev1.ConditionTrue) })...), nil},
		"one that is ready and not told so": {scaleUp(1, fourNewNodes(func(n *corev1.Node) { n.Status.Conditions = readiness(corev1.ConditionTrue) })...),
			[]string{"new-1", "new-2", "new-3"}},
		"none that boots again":                {scaleUp(1, fourNewNodes(func(n *corev1.Node) { n.CreationTimestamp = metav1.NewTime(shop.Start.Add(-time.Hour)) })...), nil},
		"none that Karpenter would make again": {scaleUp(1, fourNewNodes(inPool("general"))...), nil},
		"one that registers with the taint":    {scaleUp(1, fourNewNodes(registersHeld)...), []string{"new-1", "new-2", "new-3"}},
		"one of Karpenter's that does":         {scaleUp(1, append(fourNewNodes(inPool("general"), registersHeld), oldNode("old-4"))...), []string{"new-2", "new-3"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := makeBench(t, interceptor.Funcs{}, tc.objects...)
			b.runCycles(2)
			b.wantHeldNodes("after two turns", tc.want...)
		})
	}
}

// A node registers with our taint and without our marks. It gets them, so that people can find it without Pace.
func TestAdoptsANodeThatRegistersHeld(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{}, scaleUp(1, fourNewNodes(registersHeld)...)...)
	b.runCycles(1)
	n := b.node("new-3")
	if n.Labels[v1alpha1.LabelHeld] != "true" || !gate.HoldUntil(n).Equal(shop.Start.Add(v1alpha1.DefaultNodeHold)) || len(n.Spec.Taints) != 2 {
		t.Errorf("labels %v, hold until %v, taints %v", n.Labels, gate.HoldUntil(n), n.Spec.Taints)
	}
}

// The node boots again minutes after it joined.
func TestAKnownNodeThatBootsAgainIsNotNew(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{}, scaleUp(1, newNode("new-0"))...)
	b.runCycles(1)
	b.editNode("new-0", func(n *corev1.Node) { n.Spec.Taints, n.Status.Conditions = nil, readiness(corev1.ConditionTrue) })
	b.runCycles(1)
	b.editNode("new-0", func(n *corev1.Node) {
		n.Spec.Taints, n.Status.Conditions = []corev1.Taint{notReadyTaint()}, readiness(corev1.ConditionFalse)
		n.Status.NodeInfo.BootID = "second"
		delete(n.Annotations, v1alpha1.AnnotationRelease)
	})
	if err := b.client.Create(t.Context(), newNode("new-1")); err != nil {
		t.Fatal(err)
	}
	b.see()
	b.runCycles(1)
	b.wantHeldNodes("after the boot", "new-1")
}

// Another controller taints the node after we read it and before we write.
func TestAHoldKeepsTheTaintsOfOthers(t *testing.T) {
	t.Parallel()
	other := corev1.Taint{Key: "other.dev/starting", Effect: corev1.TaintEffectNoExecute}
	var raced sync.Map // by name; nodes are written side by side
	race := interceptor.Funcs{Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
		n, isNode := o.(*corev1.Node)
		if _, before := raced.LoadOrStore(o.GetName(), true); isNode && !before {
			var now corev1.Node
			if err := c.Get(ctx, client.ObjectKeyFromObject(n), &now); err != nil {
				return err
			}
			now.Spec.Taints = append(now.Spec.Taints, other)
			if err := c.Update(ctx, &now); err != nil {
				return err
			}
		}
		return c.Patch(ctx, o, p, opts...)
	}}
	b := makeBench(t, race, scaleUp(1, fourNewNodes()...)...)
	b.runCycles(1)
	if diff := cmp.Diff([]corev1.Taint{notReadyTaint(), other, heldTaint()}, b.node("new-3").Spec.Taints); diff != "" {
		t.Errorf("taints of a held node (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff([]corev1.Taint{notReadyTaint(), other}, b.node("new-0").Spec.Taints); diff != "" {
		t.Errorf("taints of a node that went (-want +got):\n%s", diff)
	}
	b.runCycles(240)
	if diff := cmp.Diff([]corev1.Taint{notReadyTaint(), other}, b.node("new-3").Spec.Taints); diff != "" {
		t.Errorf("taints after the hold (-want +got):\n%s", diff)
	}
}

// The node becomes ready before our write arrives.
func TestANodeThatIsReadyMeanwhileIsNotTainted(t *testing.T) {
	t.Parallel()
	race := interceptor.Funcs{Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
		if n, ok := o.(*corev1.Node); ok && gate.NodeHeld(n) {
			var now corev1.Node
			if err := c.Get(ctx, client.ObjectKeyFromObject(n), &now); err != nil {
				return err
			}
			now.Spec.Taints = nil
			if err := c.Update(ctx, &now); err != nil {
				return err
			}
			now.Status.Conditions = readiness(corev1.ConditionTrue)
			if err := c.Status().Update(ctx, &now); err != nil {
				return err
			}
		}
		return c.Patch(ctx, o, p, opts...)
	}}
	b := makeBench(t, race, scaleUp(1, fourNewNodes()...)...)
	b.runCycles(3)
	b.wantHeldNodes("nodes took pods before they could be held")
}

package controller

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/shop"
)

// Somebody takes the taint off by hand, in one of the ways that people and programs do.
func TestWhatAPersonLetsGoStaysFree(t *testing.T) {
	t.Parallel()
	untaint := func(n *corev1.Node) {
		n.Spec.Taints = slices.DeleteFunc(n.Spec.Taints, func(t corev1.Taint) bool { return t.Key == v1alpha1.Taint })
	}
	cases := map[string]func(*corev1.Node){
		"the taint alone": untaint,
		"all of it":       func(n *corev1.Node) { gate.Clean(n) },
		"all of it, with an order": func(n *corev1.Node) {
			gate.Clean(n)
			n.Annotations = map[string]string{v1alpha1.AnnotationOverride: v1alpha1.Order{By: "ann", Reason: "now", At: shop.Start}.String()}
		},
	}
	for name, change := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := makeBench(t, interceptor.Funcs{}, scaleUp(1, fourNewNodes()...)...)
			b.runCycles(2)
			b.editNode("new-3", change)
			b.runCycles(2)
			b.wantHeldNodes("after the edit", "new-1", "new-2")
			n := b.node("new-3")
			if releaseReason(n) != core.Override || n.Labels[v1alpha1.LabelHeld] != "" || n.Annotations[v1alpha1.AnnotationHoldUntil] != "" {
				t.Errorf("let go for %q, labels %v, annotations %v; want Override and no mark of a hold", releaseReason(n), n.Labels, n.Annotations)
			}
			b.restart().runCycles(2)
			b.wantHeldNodes("after a restart", "new-1", "new-2")
		})
	}
}

// This is what `kubectl pace expedite node/NAME` does.
func TestAnOrderLetsANodeGo(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{}, scaleUp(1, fourNewNodes()...)...)
	b.runCycles(1)
	b.editNode("new-2", func(n *corev1.Node) {
		n.Annotations[v1alpha1.AnnotationOverride] = v1alpha1.Order{By: "ann", Reason: "now", At: b.clock.Now(), Now: true}.String()
	})
	b.runCycles(1)
	b.wantHeldNodes("after the order", "new-1", "new-3")
	if got := releaseReason(b.node("new-2")); got != core.Override {
		t.Errorf("let go for %q, want Override", got)
	}
}

// Karpenter may register a node after we released it, and then adds the startup taints of its NodePool.
func TestATaintThatComesBackIsTakenOff(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{}, scaleUp(100, fourNewNodes()...)...)
	b.runCycles(1)
	released := gate.NodeReleasedAt(b.node("new-0"))
	b.editNode("new-0", func(n *corev1.Node) { n.Spec.Taints = append(n.Spec.Taints, heldTaint()) })
	b.runCycles(1)
	b.wantHeldNodes("after it came back")
	if n := b.node("new-0"); releaseReason(n) != core.Budget || !gate.NodeReleasedAt(n).Equal(released) {
		t.Errorf("let go for %q at %v, want as before: Budget at %v", releaseReason(n), gate.NodeReleasedAt(n), released)
	}
}

// The controller ends while nodes are held, and another one starts.
func TestHeldNodesAreFoundAgain(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{}, scaleUp(1, fourNewNodes()...)...)
	b.runCycles(1)
	b.wantHeldNodes("before", "new-1", "new-2", "new-3")
	// Meanwhile a node registers with the taint, and no controller sees it.
	if err := b.client.Create(t.Context(), newNode("late", registersHeld)); err != nil {
		t.Fatal(err)
	}
	b.clock.Step(30 * time.Second)
	next := b.restart()
	next.runCycles(1)
	next.wantHeldNodes("right after", "late", "new-1", "new-2", "new-3")
	for range 5 * 60 {
		next.runCycles(1)
		for _, o := range next.list(&corev1.Node{}) {
			if n := o.(*corev1.Node); releaseReason(n) != "" && len(n.Status.Images) == 0 {
				next.pullAgent(n.Name)
			}
		}
	}
	next.wantHeldNodes("five minutes later")
	if got := releaseReason(b.node("late")); got != core.Budget {
		t.Errorf("late was let go for %q, want Budget", got)
	}
}

// The account is paused for longer than a node may be held.
func TestTheBoundOfANodeEnds(t *testing.T) {
	t.Parallel()
	budget := shop.Budget(1)
	budget.Annotations = map[string]string{v1alpha1.AnnotationPaused: v1alpha1.Order{By: "ann"}.String()}
	b := makeBench(t, interceptor.Funcs{}, append([]client.Object{shop.Namespace(nil), nodeHoldingPolicy(), budget, agentDaemonSet(), oldNode("a"), oldNode("b"), oldNode("c")}, newNode("new-0"))...)
	b.runCycles(2)
	b.wantHeldNodes("at first", "new-0")
	b.clock.Step(v1alpha1.DefaultNodeHold)
	b.runCycles(2)
	b.wantHeldNodes("after its bound")
	if got := releaseReason(b.node("new-0")); got != core.HoldExpired {
		t.Errorf("let go for %q, want HoldExpired", got)
	}
}

// The policy stops holding nodes while some are held.
func TestNoPolicyNoHold(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{}, scaleUp(1, fourNewNodes()...)...)
	b.runCycles(1)
	policy := shop.Policy()
	if err := b.client.Get(t.Context(), client.ObjectKeyFromObject(policy), policy); err != nil {
		t.Fatal(err)
	}
	policy.Spec.Nodes.Hold, policy.Generation = false, 2
	if err := b.client.Update(t.Context(), policy); err != nil {
		t.Fatal(err)
	}
	b.see()
	b.runCycles(1)
	b.wantHeldNodes("after the policy changed")
}

// Pace was installed without --node-waves.
func TestWithoutTheRoleNoNodeIsHeld(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{}, scaleUp(1, append(fourNewNodes(), oldNode("old-4"))...)...)
	*b.cycle.permissions = permissions{client: denying{b.client}}
	b.runCycles(2)
	b.wantHeldNodes("without the role")
	var policy v1alpha1.PacePolicy
	if err := b.client.Get(t.Context(), client.ObjectKey{Name: "default"}, &policy); err != nil {
		t.Fatal(err)
	}
	c := meta.FindStatusCondition(policy.Status.Conditions, v1alpha1.ConditionNodesHeld)
	if c == nil || c.Status != metav1.ConditionFalse || c.Reason != "Forbidden" || !strings.Contains(c.Message, "--node-waves") {
		t.Errorf("condition %+v, want False with what to do", c)
	}
	// Now we get the role. Nodes that join later are held.
	b.cycle.permissions.client = allowing{b.client}
	b.clock.Step(rightsEvery)
	b.runCycles(2)
	if err := b.client.Create(t.Context(), newNode("new-4")); err != nil {
		t.Fatal(err)
	}
	b.see()
	b.runCycles(1)
	if !slices.Contains(b.heldNodes(), "new-4") {
		t.Errorf("held are %v, want new-4 among them: the role is there", b.heldNodes())
	}
}

// denying is a cluster that allows us nothing.
type denying struct{ client.Client }

func (denying) Create(context.Context, client.Object, ...client.CreateOption) error { return nil }

// A policy engine denies the patch.
func TestAHoldThatIsRefusedIsGivenUp(t *testing.T) {
	t.Parallel()
	deny := interceptor.Funcs{Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
		if n, ok := o.(*corev1.Node); ok && gate.NodeHeld(n) {
			return apierrors.NewForbidden(schema.GroupResource{Resource: "nodes"}, n.Name, fmt.Errorf("denied"))
		}
		return c.Patch(ctx, o, p, opts...)
	}}
	b := makeBench(t, deny, scaleUp(1, fourNewNodes()...)...)
	b.runCycles(2)
	b.wantHeldNodes("refused")
	for i := 1; i < 4; i++ {
		if reason, granted := b.cycle.objects.tracker.Granted(fmt.Sprintf("new-%d", i)); !granted || reason != core.ReleaseRefused {
			t.Errorf("node new-%d granted %v for %q, want as refused", i, granted, reason)
		}
	}
}

// Readiness rules wait for this condition.
func TestNodesSayThatTheyWereLetGo(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{}, scaleUp(2, append(fourNewNodes(), newNode("general", inPool("general")))...)...)
	b.runCycles(2)
	b.cycle.explainer.Flush(t.Context())
	got := map[string]string{}
	for _, o := range b.list(&corev1.Node{}) {
		for _, c := range o.(*corev1.Node).Status.Conditions {
			if c.Type == v1alpha1.ConditionPullBudgetGranted {
				got[o.GetName()] = string(c.Status) + " " + c.Reason
				if strings.HasPrefix(c.Message, "not held: ") {
					got[o.GetName()] += ", " + c.Message
				}
			}
		}
	}
	const late = "True Excluded, not held: pods were scheduled on it before it could be held"
	want := map[string]string{"old-0": late, "old-1": late, "old-2": late, "old-3": late,
		"general": "True Excluded, not held: startupTaints of NodePool general do not name the taint pullpace.dev/held",
		"new-0":   "True Budget", "new-1": "False WaitingForBudget", "new-2": "False WaitingForBudget", "new-3": "False WaitingForBudget"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("conditions (-want +got):\n%s", diff)
	}
}

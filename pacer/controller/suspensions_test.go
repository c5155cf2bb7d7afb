package controller

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/refusal"
	"github.com/pullpace/pace/test/shop"
)

// policyEngine rejects the patches of some objects, and counts the rejections.
type policyEngine struct {
	rejects    func(client.Object) bool
	rejections chan struct{}
}

func newPolicyEngine(rejects func(client.Object) bool) *policyEngine {
	return &policyEngine{rejects: rejects, rejections: make(chan struct{}, 10_000)}
}

func (e *policyEngine) funcs() interceptor.Funcs {
	return interceptor.Funcs{Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
		if e.rejects(o) {
			e.rejections <- struct{}{}
			return apierrors.NewForbidden(podResource(), o.GetName(), errors.New("a policy denies it"))
		}
		return c.Patch(ctx, o, p, opts...)
	}}
}

func anyPod(o client.Object) bool {
	_, is := o.(*corev1.Pod)
	return is
}

func nothing(client.Object) bool { return false }

// suspended returns what the heartbeat says of a namespace.
func (b *bench) suspended(namespace string) (refusal.Suspension, bool) {
	b.t.Helper()
	var lease coordinationv1.Lease
	if err := b.client.Get(b.t.Context(), heartbeatKey(v1alpha1.Namespace), &lease); err != nil {
		b.t.Fatal(err)
	}
	suspension, found := refusal.Parse(lease.Annotations[refusal.Annotation]).Suspended[namespace]
	return suspension, found
}

// shortOfQuota has three held pods on three nodes, and quota for one of them.
func shortOfQuota(t *testing.T, policy *policyEngine) *bench {
	t.Helper()
	noPlacement := shop.Policy()
	noPlacement.Spec.Placement = &v1alpha1.Placement{Follow: v1alpha1.FollowNever}
	b := makeBench(t, policy.funcs(), shop.Budget(1), noPlacement, shop.Namespace(nil),
		shop.Node("n1"), shop.Node("n2"), shop.Node("n3"), shop.Pod(1), shop.Pod(2), shop.Pod(3))
	b.mustTake(settled)
	if len(policy.rejections) != 1 {
		t.Fatalf("%d releases were rejected, want 1", len(policy.rejections))
	}
	return b
}

func (b *bench) passSeconds(seconds int) {
	b.t.Helper()
	for range seconds {
		b.mustTake(time.Second)
	}
}

func TestARejectedReleaseSuspendsHoldsAndSurvivesARestart(t *testing.T) {
	t.Parallel()
	b := shortOfQuota(t, newPolicyEngine(anyPod))
	suspension, found := b.suspended("shop")
	if !found || suspension.TrialAt.Sub(suspension.LastRefusal) != trialAfter {
		t.Errorf("the heartbeat has %+v, want a suspension with a trial", suspension)
	}
	if !slices.ContainsFunc(b.newEvents(), func(e string) bool {
		return strings.HasPrefix(e, "Warning HoldsSuspended") && strings.Contains(e, "a policy denies it")
	}) {
		t.Error("no Event gives the cause of the suspension")
	}
	if got := shop.Scrape(b.metrics)["pullpace_hold_suspensions{}"]; got != 1 {
		t.Errorf("the metric is %v, want 1", got)
	}
	next := b.restart()
	next.mustTake(time.Second)
	if after, _ := next.suspended("shop"); !after.Since.Equal(suspension.Since) {
		t.Errorf("the next leader reports %+v, want it to continue %+v", after, suspension)
	}
}

func TestAPassingRejectionEndsNoOtherHold(t *testing.T) {
	t.Parallel()
	policy := newPolicyEngine(anyPod)
	b := shortOfQuota(t, policy)
	policy.rejects = nothing
	b.passSeconds(20)
	if _, found := b.suspended("shop"); found || len(b.held(1, 2, 3)) != 2 {
		t.Errorf("suspended %v and held %v, want only the pod released that has quota", found, b.held(1, 2, 3))
	}
}

func TestALastingRejectionEndsTheOtherHoldsAndBacksOff(t *testing.T) {
	t.Parallel()
	policy := newPolicyEngine(func(o client.Object) bool { return o.GetName() == shop.Pod(1).Name })
	b := shortOfQuota(t, policy)
	b.passSeconds(59)
	if held := b.held(1, 2, 3); !slices.Equal(held, []int{1}) {
		t.Errorf("%v are held, want only the pod that is rejected", held)
	}
	if _, found := b.suspended("shop"); !found {
		t.Error("the release of other pods ended the suspension")
	}
	if got, most := len(policy.rejections), int(time.Minute/retryRefusedAfter); got > most {
		t.Errorf("%d attempts in a minute, want at most %d", got, most)
	}
}

func TestASuspensionEndsAfterItsPodsWereReplaced(t *testing.T) {
	t.Parallel()
	for name, then := range map[string]func(*bench){
		"by a trial": func(b *bench) {
			if err := b.client.Create(b.t.Context(), shop.Pod(4)); err != nil {
				b.t.Fatal(err)
			}
			b.passSeconds(5)
			if len(b.held(4)) > 0 {
				b.t.Error("the trial pod waits")
			}
		},
		"after an hour": func(b *bench) { b.mustTake(suspendFor - trialAfter) },
		"with its namespace": func(b *bench) {
			if err := b.client.Delete(b.t.Context(), shop.Namespace(nil)); err != nil {
				b.t.Fatal(err)
			}
			b.passSeconds(5)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			policy := newPolicyEngine(anyPod)
			b := shortOfQuota(t, policy)
			for _, pod := range b.list(&corev1.Pod{}) {
				if err := b.client.Delete(t.Context(), pod); err != nil {
					t.Fatal(err)
				}
				b.cycle.feed.put(pod, true)
			}
			policy.rejects = nothing
			b.mustTake(trialAfter)
			if _, found := b.suspended("shop"); !found {
				t.Fatal("the suspension ended without a reason")
			}
			then(b)
			if _, found := b.suspended("shop"); found {
				t.Error("holds are still suspended")
			}
		})
	}
}

func TestNoFurtherNodeIsHeldAfterARejectedRelease(t *testing.T) {
	t.Parallel()
	policy := newPolicyEngine(nothing)
	b := makeBench(t, policy.funcs(), scaleUp(1, fourNewNodes()...)...)
	b.runCycles(1)
	b.editNode("new-2", func(n *corev1.Node) {
		n.Annotations[v1alpha1.AnnotationOverride] = v1alpha1.Order{By: "ann", Reason: "now", At: b.clock.Now(), Now: true}.String()
	})
	policy.rejects = func(o client.Object) bool { return o.GetName() == "new-2" }
	b.runCycles(1)
	if err := b.client.Create(t.Context(), newNode("late")); err != nil {
		t.Fatal(err)
	}
	b.passSeconds(3)
	if gate.NodeHeld(b.node("late")) {
		t.Error("a further node is held")
	}
	b.passSeconds(20)
	b.wantHeldNodes("once the suspension has lasted", "new-2")
	if got := releaseReason(b.node("new-3")); got != core.HoldsSuspended {
		t.Errorf("the last node was released for %q", got)
	}
}

func TestARejectedPatchIsRepeatedOnceUnderTheRetryManager(t *testing.T) {
	t.Parallel()
	var managers []string
	c := retryingClient{Client: shop.Cluster(shop.Pod(1)).WithInterceptorFuncs(interceptor.Funcs{
		Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
			manager := (&client.PatchOptions{}).ApplyOptions(opts).FieldManager
			managers = append(managers, manager)
			if manager != refusal.RetryManager {
				return apierrors.NewForbidden(podResource(), o.GetName(), errors.New("mutated"))
			}
			return c.Patch(ctx, o, p, opts...)
		}}).Build()}
	var pod corev1.Pod
	if err := c.Get(t.Context(), client.ObjectKeyFromObject(shop.Pod(1)), &pod); err != nil {
		t.Fatal(err)
	}
	err := (&writer{client: c, live: c}).releasePod(t.Context(), &pod, gate.ReleaseOptions{})
	if err != nil || !slices.Equal(managers, []string{v1alpha1.FieldManager, refusal.RetryManager}) {
		t.Errorf("error %v after patches by %v", err, managers)
	}
}

func TestARejectedRestoreEndsHoldsOnlyIfItLasts(t *testing.T) {
	t.Parallel()
	for _, lasts := range []bool{false, true} {
		policy := newPolicyEngine(isDeployment)
		b := makeBench(t, policy.funcs(), shop.Budget(1), shop.Policy(), shop.Namespace(nil), shop.HeldDeployment(rolledOut))
		b.passSeconds(3)
		if len(policy.rejections) != 1 {
			t.Fatalf("%d writes were rejected, want 1", len(policy.rejections))
		}
		if !lasts {
			policy.rejects = nothing
		}
		b.passSeconds(int(endHoldsAfter.Seconds()) - 3)
		if _, found := b.suspended("shop"); found != lasts {
			t.Errorf("the rejection lasts: %t, but holds are suspended: %t", lasts, found)
		}
	}
}

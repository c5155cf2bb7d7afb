package controller

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/test/shop"
)

// The quota is exhausted, and a pod has Pace's gate.
func TestAnInstallationWithoutPacingHoldsNoPodForQuota(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		withoutPacing, onlyPullsFirst bool
		wantHeld, wantCondition       bool
	}{
		"the default":                    {wantHeld: true},
		"a policy that asks for pacing":  {withoutPacing: true, wantCondition: true},
		"a policy that only pulls first": {withoutPacing: true, onlyPullsFirst: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			budget := shop.Budget(0)
			budget.Spec.Limit = nil
			policy := shop.Policy()
			policy.Spec.PullFirst = &v1alpha1.PullFirst{Only: c.onlyPullsFirst}
			b := makeBench(t, interceptor.Funcs{}, budget, policy, shop.Namespace(nil), shop.Node("n1"), shop.Pod(1))
			b = startBenchWith(t, b.client, b.clock, Options{WithoutPacing: c.withoutPacing})
			b.registry.answer = quota.Observation{Status: 200, Header: quota.Header{Limit: 100, HasLimit: true, HasRemaining: true, Window: time.Hour}}
			for range 4 {
				if err := b.take(10 * time.Second); err != nil {
					t.Fatalf("turn: %v", err)
				}
			}

			if held := len(b.held(1)) > 0; held != c.wantHeld {
				t.Errorf("the pod is held: %t, want %t", held, c.wantHeld)
			}
			conditions := b.list(policy)[0].(*v1alpha1.PacePolicy).Status.Conditions
			condition := meta.FindStatusCondition(conditions, v1alpha1.ConditionPacingWithheld)
			if (condition != nil) != c.wantCondition {
				t.Fatalf("the condition is %+v, want one: %t", condition, c.wantCondition)
			}
			if condition != nil && !strings.Contains(condition.Message, "--without-pacing=false") {
				t.Errorf("the message %q does not name the missing choice", condition.Message)
			}
		})
	}
}

// The controller reads from a cache, which would wait for ever for a kind that it may not list.
func TestAnInstallationWithoutPacingReadsNoJob(t *testing.T) {
	t.Parallel()
	for _, withoutPacing := range []bool{false, true} {
		var reads atomic.Int32
		countReads := func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, options ...client.GetOption) error {
			if _, isJob := o.(*batchv1.Job); isJob {
				reads.Add(1)
			}
			return c.Get(ctx, key, o, options...)
		}
		b := makeBench(t, interceptor.Funcs{Get: countReads}, shop.Namespace(nil), shop.Policy(), shop.Budget(5))
		b = startBenchWith(t, b.client, b.clock, Options{WithoutPacing: withoutPacing})
		for i := range 6 {
			node := shop.Node(fmt.Sprint("n", i))
			pod := shop.Pod(i, failedPull("ErrImagePull", "no match for platform in manifest: not found"))
			pod.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(shop.Job(1), batchv1.SchemeGroupVersion.WithKind("Job"))}
			pod.Spec.NodeName = node.Name
			b.cycle.feed.put(b.cached(node), false)
			b.cycle.feed.put(b.cached(pod), false)
		}
		for range 4 {
			if err := b.take(10 * time.Second); err != nil {
				t.Fatalf("turn: %v", err)
			}
		}
		if read := reads.Load() > 0; read == withoutPacing {
			t.Errorf("without pacing: %t, but the Job of the failing pods was read: %t", withoutPacing, read)
		}
	}
}

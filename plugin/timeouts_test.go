package plugin

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

// failLists makes every list of one type return the error of fail.
func failLists[L client.ObjectList](h *harness, fail func(context.Context) error) {
	h.client = interceptor.NewClient(h.client, interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			if _, fails := list.(L); fails {
				return fail(ctx)
			}
			return c.List(ctx, list, opts...)
		},
	})
}

func TestDrainTimesOutWhileEveryStepFails(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, machine("old-1", now.Add(-time.Hour)), serving("api-old-1", "old-1"))
		began := time.Now()
		w.env.Now = func() time.Time { return now.Add(time.Since(began)) }
		failLists[*policyv1.PodDisruptionBudgetList](w.harness, func(context.Context) error {
			return apierrors.NewInternalError(errors.New("etcd is down"))
		})
		w.expect(w.run("drain", "nodepool/general", "--timeout", "10ms"), ExitPaused, "etcd is down", "not done after --timeout 10ms")
		if took := time.Since(began); took > upgradeInterval {
			t.Errorf("the drain ended after %s, want it to end with the first step past the timeout", took)
		}
		w.expectNone("left=0")
	})
}

func TestRolloutTimesOutWhilePodsCannotBeListed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		h := followedRollout(t)
		h.env.Terminal = false
		failLists[*corev1.PodList](h, func(ctx context.Context) error {
			<-ctx.Done()
			return ctx.Err()
		})
		h.expect(h.run("rollout", "deploy/api", "--follow", "--max-wait", "20s"), ExitPaused, "could not be listed within --max-wait 20s")
	})
}

package failsafe

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/shop"
)

// kept makes a pod a running one whose deletion is held.
func kept(state v1alpha1.DeletionState) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		ofReplicaSet(p)
		p.Spec.SchedulingGates = nil
		p.Spec.NodeName = "a"
		gate.Keep(p, v1alpha1.DeletionMark{Revision: "r", Since: p.CreationTimestamp.AddDate(1, 0, 0), State: state}, gate.HoldUntil(p), "")
	}
}

func TestADeletionWithoutADeadlineIsWokenOnlyOnceTheControllerIsGone(t *testing.T) {
	t.Parallel()
	b := makeBench(t, pod(0, time.Second, kept(v1alpha1.DeletionFailing)))
	b.pass(time.Minute, true)
	b.pass(time.Minute, false)
	if _, marked := gate.DeletionOf(b.onlyPod()); !marked {
		t.Fatal("the mark is removed while the controller may come back")
	}
	b.pass(v1alpha1.FailsafeWithin-time.Minute, false)
	after := b.onlyPod()
	if _, marked := gate.DeletionOf(after); marked || gate.Kept(after) {
		t.Errorf("the pod is still marked: %v", after.ObjectMeta)
	}
}

func (b *bench) onlyPod() *corev1.Pod {
	b.t.Helper()
	var pods corev1.PodList
	if err := b.client.List(b.t.Context(), &pods); err != nil || len(pods.Items) != 1 {
		b.t.Fatalf("%d pods: %v", len(pods.Items), err)
	}
	return &pods.Items[0]
}

func TestARunningPodIsNeverReplacedIfItsMarkCannotBeRemoved(t *testing.T) {
	t.Parallel()
	running := pod(0, aDay, kept(v1alpha1.DeletionQueued))
	b := refusingBench(t, running)
	b.pass(10*time.Minute, false)
	if !slices.Equal(b.podNames(), []string{running.Name}) {
		t.Error("the pod was deleted")
	}
	if len(b.reportedStuck()) != 1 {
		t.Error("its hold is not reported as stuck")
	}
}

func keptByPolicy(p *corev1.Pod) {
	kept(v1alpha1.DeletionQueued)(p)
	gate.KeepByPolicy(p)
}

func TestAPodThatTheAPIServerKeepsIsFreedLastButInTimeForACorrectedRelease(t *testing.T) {
	t.Parallel()
	b := makeBench(t, pod(0, time.Second, keptByPolicy))
	b.pass(time.Minute, true)
	b.pass(v1alpha1.FailsafeAfter+failingGrace-10*time.Second, false)
	if !gate.KeptByPolicy(b.onlyPod()) {
		t.Fatal("the pod is freed while the controller may come back")
	}
	b.pass(20*time.Second, false)
	if after := b.onlyPod(); after.Labels[v1alpha1.LabelFailing]+after.Labels[v1alpha1.LabelHeld] != "" {
		t.Errorf("the pod still has the labels %v", after.Labels)
	}
}

var rejected = apierrors.NewBadRequest(`admission webhook "policy" denied the request`)

// rejectUpdatesOf fails each update of a pod, but not that of its status. With [context.DeadlineExceeded], the update hangs.
func (b *bench) rejectUpdatesOf(name string, cause error) {
	stored := b.client
	b.client = interceptor.NewClient(stored, interceptor.Funcs{
		Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
			if o.GetName() != name {
				return c.Patch(ctx, o, p, opts...)
			}
			if errors.Is(cause, context.DeadlineExceeded) {
				<-ctx.Done()
			}
			return cause
		},
		SubResourcePatch: shop.StatusTakesMetadata,
	})
	b.f.client = b.client
}

func TestAKeptPodIsFreedInTimeAlthoughAWebhookStopsItsUpdates(t *testing.T) {
	t.Parallel()
	for name, cause := range map[string]error{
		"rejected": rejected,
		"down":     apierrors.NewInternalError(errors.New("failed calling webhook")),
		"hangs":    context.DeadlineExceeded,
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				running := pod(0, time.Second, keptByPolicy)
				b := makeBench(t, running)
				b.rejectUpdatesOf(running.Name, cause)
				b.pass(time.Minute, true)
				b.pass(v1alpha1.FailsafeAfter+failingGrace+10*time.Second, false)
				if after := b.onlyPod(); gate.Kept(after) || gate.KeptByPolicy(after) {
					t.Errorf("the pod still has the labels %v", after.Labels)
				}
			})
		})
	}
}

func TestASuspensionEndsNoHeldDeletion(t *testing.T) {
	t.Parallel()
	running := pod(0, aDay, kept(v1alpha1.DeletionQueued))
	b := makeBench(t, running)
	b.suspend(running.Namespace)
	if b.pass(10*time.Minute, true); !gate.Kept(b.onlyPod()) {
		t.Error("the pod is no longer kept")
	}
}

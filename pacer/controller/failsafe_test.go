package controller

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/failsafe"
	"github.com/pullpace/pace/pacer/kube/heartbeat"
	"github.com/pullpace/pace/test/shop"
)

// makeWatchdog returns the watchdog of a replica that takes no cycles.
func (b *bench) makeWatchdog() *watchdog {
	return &watchdog{client: b.client, clock: b.clock, namespace: v1alpha1.Namespace, failsafe: failsafe.Beside(b.client, b.events, b.clock), metrics: b.cycle.metrics}
}

func TestEveryReplicaHonoursTheBoundOfAHold(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{}, shop.Namespace(nil), shop.Pod(1), shop.Pod(2), shop.Pod(3, foreignGate))
	follower := b.makeWatchdog()
	look := func(want ...int) {
		t.Helper()
		if err := follower.look(t.Context()); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, b.held(1, 2, 3)); diff != "" {
			t.Errorf("held (-want +got):\n%s", diff)
		}
	}
	look(1, 2, 3) // no hold is overdue
	b.clock.Step(2 * time.Hour)
	if err := b.cycle.lease.Beat(t.Context(), b.clock.Now()); err != nil {
		t.Fatal(err)
	}
	look(1, 2, 3) // turns complete: the engine lets them go in its order
	b.clock.Step(time.Minute)
	look(2, 3) // nobody takes turns: one at a time
	look(3)
	look(3) // another owner holds it too
	mark, err := v1alpha1.ParseReleaseMark(b.pod(1).Annotations[v1alpha1.AnnotationRelease])
	if err != nil || mark.Reason != string(core.HoldExpired) {
		t.Errorf("mark %+v, %v: want HoldExpired", mark, err)
	}
}

// No cycle is completed, so the watchdog of any replica ends the holds.
func TestEveryReplicaHonoursTheBoundOfANode(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{}, scaleUp(1, fourNewNodes()...)...)
	b.runCycles(1)
	b.clock.Step(heartbeat.Fresh)
	follower := b.makeWatchdog()
	look := func(want ...string) {
		t.Helper()
		if err := follower.look(t.Context()); err != nil {
			t.Fatal(err)
		}
		b.wantHeldNodes("after a look", want...)
	}
	look("new-1", "new-2", "new-3")
	b.clock.Step(v1alpha1.DefaultNodeHold)
	look("new-2", "new-3") // one at a time
	look("new-3")
	if got := releaseReason(b.node("new-1")); got != core.HoldExpired {
		t.Errorf("let go for %q, want HoldExpired", got)
	}
}

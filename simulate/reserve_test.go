package simulate_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/policy"
)

// undo has 250 cold pulls of class batch against 100 in six hours, and a rollback of another workload. The 15 nodes of
// that workload have lost the earlier image.
const undo = `
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: undo}
spec:
  horizon: 30h
  cluster: {createQPS: 0, bindQPS: 0}
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 100, window: 6h}]}]
  egress: [{name: nat}]
  nodePools:
  - {name: wide, nodes: 250, egress: nat, podsPerNode: 1}
  - {name: narrow, nodes: 15, egress: nat, podsPerNode: 2, warm: [new]}
  images:
  - {name: app, registry: hub, layers: [{digest: app, size: 1Mi}]}
  - {name: old, registry: hub, layers: [{digest: old, size: 1Mi}]}
  - {name: new, registry: hub, layers: [{digest: new, size: 1Mi}]}
  workloads:
  - {name: web, image: app, replicas: 250, class: batch, cold: true, nodePools: [wide]}
  - {name: api, image: old, replicas: 15, nodePools: [narrow], startup: {constant: 0s}, strategy: {maxSurge: 100%%, maxUnavailable: 0}}
  timeline:
  - {at: 0s, setImage: {workload: api, image: new}}
%s
  faults: [%s]
  policies:
  - {name: pace, pace: {budgets: {hub: {reserve: {percent: %d, rollback: None}}}}}
`

// watch is a pacer that also records when pods of a workload were ready.
type watch struct {
	model.Pacer
	world    *model.World
	workload model.WorkloadID
	since    time.Duration
	ready    []time.Duration
}

func (w *watch) Begin(world *model.World) {
	w.world = world
	w.Pacer.Begin(world)
}

func (w *watch) Observe(e model.Event) {
	if e.Kind == model.PodReady && e.Pod != model.None && w.world.Pod(e.Pod).Workload == w.workload && w.world.Now() >= w.since {
		w.ready = append(w.ready, w.world.Now())
	}
	w.Pacer.Observe(e)
}

// undone runs the scenario with a rollback at a time, or without one if that is 0. It returns when the last pull started
// and how long the rollback took.
func undone(t *testing.T, rollbackAt time.Duration, percent int) (rollout, rollback time.Duration, out *model.Outcome) {
	t.Helper()
	timeline, faults := "", ""
	if rollbackAt > 0 {
		timeline = fmt.Sprintf("  - {at: %v, rollback: {workload: api}}", rollbackAt)
		faults = fmt.Sprintf("{at: %v, cachePurge: {pool: narrow, fraction: 1}}", rollbackAt-10*time.Minute)
	}
	s := decoded(t, fmt.Sprintf(undo, timeline, faults, percent))
	pacer, err := policy.New(&s.Spec, s.Spec.Policies[0])
	if err != nil {
		t.Fatal(err)
	}
	w := &watch{Pacer: pacer, workload: 1, since: rollbackAt}
	out, err = model.RunChecked(&s.Spec, 0, w)
	if err != nil {
		t.Fatal(err)
	}
	if rollbackAt > 0 {
		if len(w.ready) != 15 {
			t.Fatalf("%d pods of the rollback were ready, want 15", len(w.ready))
		}
		rollback = w.ready[14] - rollbackAt
	}
	return out.LastPullStart, rollback, out
}

// TestReserveMakesRollbacksWaitForNothing: 250 pulls at 100 in six hours take two windows, and still do if 15 units
// always stay unused: 85, 85 and 80. A rollback of 15 pulls then starts at once at any time in the first window. Without
// a reserve it has to wait for the end of that window, half a window on average.
func TestReserveMakesRollbacksWaitForNothing(t *testing.T) {
	if testing.Short() {
		t.Skip("takes long; make test runs it")
	}
	t.Parallel()
	const window = 6 * time.Hour
	if rollout, _, out := undone(t, 0, 5); !twoWindows(rollout) || out.Throttled != 0 || out.Unfinished != 0 {
		t.Errorf("without a rollback the last pull starts at %v with %d answers of 429, want 12h and none", rollout, out.Throttled)
	}
	total := time.Duration(0)
	for i := range 4 {
		rollbackAt := window * time.Duration(2*i+1) / 8
		rollout, rollback, out := undone(t, rollbackAt, 5)
		if rollback > time.Second || !twoWindows(rollout) || out.Throttled != 0 || out.Unfinished != 0 || out.UnitsCharged != 265 {
			t.Errorf("with a reserve of 15 a rollback at %v takes %v, the rollout %v, with %d answers of 429, want no wait, 12h and none", rollbackAt, rollback, rollout, out.Throttled)
		}
		_, rollback, out = undone(t, rollbackAt, 0)
		if wait := window - rollbackAt; rollback < wait || rollback > wait+30*time.Second || out.Throttled != 0 {
			t.Errorf("without a reserve a rollback at %v takes %v with %d answers of 429, want what is left of the window, %v, and none", rollbackAt, rollback, out.Throttled, wait)
		}
		total += rollback
	}
	if mean := total / 4; mean < window/2 || mean > window/2+30*time.Second {
		t.Errorf("without a reserve a rollback waits %v on the mean, want half a window", mean)
	}
}

// twoWindows allows half a percent more, which readings cost.
func twoWindows(rollout time.Duration) bool {
	return rollout >= 12*time.Hour && rollout <= 12*time.Hour*1005/1000
}

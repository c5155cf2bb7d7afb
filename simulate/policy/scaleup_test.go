package policy

import (
	"fmt"
	"testing"
	"time"

	"github.com/pullpace/pace/simulate/model"
)

// surge grows 20 services from 3 to 18 pods in five steps, on 4 full nodes that take 15 pods each.
func surge(limit int, autoscaler, more string) string {
	text := fmt.Sprintf(`
  horizon: 8h
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: %d, window: 1h}]}]
  nodePools: [{name: general, nodes: 4, podsPerNode: 15, daemonSets: [logs], autoscaler: {type: Karpenter, max: 60%s}}]
  workloads: [{name: web, count: 20, replicas: 3}]
  %s
  timeline:`, limit, autoscaler, more)
	for step := range 5 {
		text += fmt.Sprintf("\n  - {at: %ds, scale: {workload: web, replicas: %d}}", 600+15*step, 6+3*step)
	}
	return text
}

// Mixed by the scheduler, 20 new nodes pull about 7 images each, and one for the DaemonSet. So a quarter of the pods wait for the
// next hour. The bound is that of the case surge on a real cluster.
func TestAScaleUpOnAShortQuotaWaitsHalfAsLong(t *testing.T) {
	t.Parallel()
	for _, fault := range []string{"", "faults: [{at: 640s, for: 15s, controllerRestart: {}}]"} {
		none, pace := bothOf(t, &decode(t, surge(120, "", fault)).Spec)
		if last(none) < 50*time.Minute || 2*waitOfAll(pace) > waitOfAll(none) || pace.Unfinished > 0 {
			t.Errorf("%q: pods wait for %v in all, and %v without Pace; %d never start", fault, waitOfAll(pace), waitOfAll(none), pace.Unfinished)
		}
	}
}

func TestAScaleUpWithAmpleQuotaIsNotHeld(t *testing.T) {
	t.Parallel()
	if none, pace := bothOf(t, &decode(t, surge(100_000, "", "")).Spec); pace.LongestHold > 0 || last(pace) != last(none) {
		t.Errorf("pods are held for %v, and ready after %v instead of %v", pace.LongestHold, last(pace), last(none))
	}
}

// The quota of 300 covers the surge, and is short enough for Pace to act. A node boots in 110 s at most, and marked pods wait 25 s.
func TestPodsRunIfTheAutoscalerIgnoresTheMark(t *testing.T) {
	t.Parallel()
	none, pace := bothOf(t, &decode(t, surge(300, ", ignoresGatedPods: true", "")).Spec)
	if pace.LongestHold < 25*time.Second || len(pace.ReadyAfter) < len(none.ReadyAfter) || last(pace) > last(none)+135*time.Second {
		t.Errorf("after a hold of %v, the last of %d pods is ready after %v, and %v without Pace", pace.LongestHold, len(pace.ReadyAfter), last(pace), last(none))
	}
}

// The real figures were measured once each with kube-scheduler 1.34; see docs/fidelity.md.
func TestNewNodesPullAboutAsManyImagesAsWithTheRealScheduler(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		steps int
		boot  string
		real  int
	}{{1, "", 190}, {5, "", 273}, {1, ", boot: {uniform: {min: 40s, max: 50s}}", 331}} {
		text := `
  registries: [{name: own, host: registry.example}]
  nodePools: [{name: general, nodes: 0, podsPerNode: 15, autoscaler: {type: Karpenter, max: 40` + tc.boot + `}}]
  workloads: [{name: web, count: 20, replicas: 0}]
  timeline:`
		for step := range tc.steps {
			text += fmt.Sprintf("\n  - {at: %ds, scale: {workload: web, replicas: %d}}", 600+15*step, 30*(step+1)/tc.steps)
		}
		if pulls := model.Run(&decode(t, text).Spec, 0, nil).Pulls; 3*max(pulls-tc.real, tc.real-pulls) > tc.real {
			t.Errorf("%d steps%s: %d pulls, want %d within a third", tc.steps, tc.boot, pulls, tc.real)
		}
	}
}

// The cluster of the case guard-slow-nodes needed 96 pulls. Mixing five services on each node, as in large steps, gives 131.
func TestSmallStepsKeepThePodsOfAServiceTogether(t *testing.T) {
	t.Parallel()
	text := `
  registries: [{name: own, host: registry.example}]
  nodePools:
  - {name: general, nodes: 3, podsPerNode: 15, daemonSets: [agent], autoscaler: {type: ClusterAutoscaler, max: 100, boot: {uniform: {min: 205s, max: 225s}}}}
  workloads: [{name: web, count: 16, replicas: 2}]
  timeline:`
	for step := range 5 {
		text += fmt.Sprintf("\n  - {at: %ds, scale: {workload: web, replicas: %d}}", 15*step, 4+2*step)
	}
	const measured = 96
	if pulls := model.Run(&decode(t, text).Spec, 0, nil).Pulls; 5*max(pulls-measured, measured-pulls) > measured {
		t.Errorf("%d pulls, want %d within a fifth", pulls, measured)
	}
}

func waitOfAll(o *model.Outcome) (sum time.Duration) {
	for _, wait := range o.ReadyAfter {
		sum += wait
	}
	return sum
}

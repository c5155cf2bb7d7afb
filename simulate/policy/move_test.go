package policy

import (
	"testing"
	"time"

	"github.com/pullpace/pace/simulate/scenario"
)

// Both nodes of a service are replaced while the registry gives one pull an hour. Both new nodes pull, and one is
// refused. Its pods start on the other node at once, not an hour later.
func TestARefusedPodStartsWhereItsImageIs(t *testing.T) {
	t.Parallel()
	s, err := scenario.Decode([]byte(`apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: test}
spec:
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 1, window: 1h, headers: false}]}]
  nodePools: [{name: general, nodes: 2, podsPerNode: 4}]
  workloads: [{name: web, replicas: 4}]
  timeline: [{at: 1m, addNodes: {pool: general, count: 2}}, {at: 3m, removeNodes: {pool: general, count: 2}}]
`))
	if err != nil {
		t.Fatal(err)
	}
	none, pace := bothOf(t, &s.Spec)
	if last(none) < 50*time.Minute {
		t.Errorf("left alone the last pod is ready after %v: the test shows nothing", last(none))
	}
	if pace.Throttled == 0 || last(pace) > 2*time.Minute {
		t.Errorf("after %d answers of 429 the last pod is ready after %v, want one that was refused within 2m", pace.Throttled, last(pace))
	}
}

// A release of 20 pods meets a limit that is lowered to 4 pulls, so its pods share nodes. The marks on them outlast the controller, and the
// next one spreads them as the first would have.
func TestARestartForgetsNoCrowdedWorkload(t *testing.T) {
	t.Parallel()
	nodesAfter := func(faults string) int {
		s := decode(t, `
  horizon: 24h
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 12, window: 1h}]}]
  nodePools: [{name: general, nodes: 20, podsPerNode: 30}]
  workloads: [{name: web, replicas: 20, cold: true}]
  faults: [{at: 0s, for: 30m, quota: {registry: hub, limit: 4}}`+faults+`]`)
		_, pace := bothOf(t, &s.Spec)
		return pace.Nodes["web"]
	}
	if without, with := nodesAfter(""), nodesAfter(", {at: 5m, for: 40s, controllerRestart: {}}"); without < 5 || with != without {
		t.Errorf("the pods end on %d nodes, and on %d after a restart; want the same, with at most 4 on a node", without, with)
	}
}

package policy

import (
	"testing"
	"time"

	"github.com/pullpace/pace/simulate/scenario"
)

// Two of a service's four nodes are replaced while the registry gives one pull an hour. Both new nodes pull, and one is
// refused. Its pod starts beside a sibling once the refusals have lasted, not an hour later. Two of four pods on a node are worth a
// wait of five minutes, so the pod must have moved by then.
func TestARefusedPodStartsWhereItsImageIs(t *testing.T) {
	t.Parallel()
	s, err := scenario.Decode([]byte(`apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: test}
spec:
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 1, window: 1h, headers: false}]}]
  nodePools: [{name: general, nodes: 4, podsPerNode: 4}]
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
	if pace.Throttled == 0 || last(pace) > 5*time.Minute {
		t.Errorf("after %d answers of 429 the last pod is ready after %v, want one that was refused within 5m", pace.Throttled, last(pace))
	}
}

// A rollout with four pulls puts eight pods in pairs. Later the registry fails, unnoticed, just as one of their nodes goes. Without Pace each
// node has the image by then. So the pods that fail on the unused nodes must not wait until the outage has lasted long enough for packing.
func TestALostPodDoesNotWaitForThePullThatPaceSaved(t *testing.T) {
	t.Parallel()
	s := decode(t, `
  horizon: 6h
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 4, window: 1h}]}]
  nodePools: [{name: unused, nodes: 2}, {name: general, nodes: 4}]
  workloads: [{name: web, replicas: 8}]
  faults: [{at: 4h, for: 30m, outage: {registry: hub, mode: "503"}}]
  timeline: [{at: 1m, setImage: {workload: web}}, {at: 4h1s, removeNodes: {pool: general, count: 1}}]`)
	_, pace := bothOf(t, &s.Spec)
	if pace.Workloads[0].Evictions == 0 {
		t.Fatal("no pod failed on a node without the image: the test shows nothing")
	}
	// A kubelet shows a failure within 15 s, and the replacement starts within as much again.
	if last(pace) > 30*time.Second {
		t.Errorf("the last pod is ready after %v, want at most 30s", last(pace))
	}
}

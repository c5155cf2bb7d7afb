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

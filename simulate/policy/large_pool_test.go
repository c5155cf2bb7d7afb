package policy

import (
	"fmt"
	"testing"
)

// 2,500 nodes have the image. The pods come at once, and are released over several cycles, each of which describes only a sample of the nodes
// that have one already. They must still spread evenly, and ten pulls add at most ten nodes.
func TestPodsFindTheirImageBeyondTheSampleOfALargePool(t *testing.T) {
	t.Parallel()
	for _, pods := range []int{2400, 7000} {
		s := decode(t, fmt.Sprintf(`
  horizon: 30m
  cluster: {createQPS: 0, bindQPS: 0}
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 10, window: 1h}]}]
  nodePools: [{name: warm, nodes: 2500, warm: [app]}, {name: cold, nodes: 2500}]
  workloads: [{name: app, replicas: 0}]
  timeline: [{at: 0s, scale: {workload: app, replicas: %d}}]`, pods))
		_, pace := bothOf(t, &s.Spec)
		if want := min(pods, 2500); pace.Unfinished != 0 || pace.Nodes["app"] < want || pace.Nodes["app"] > want+10 {
			t.Errorf("of %d pods, %d wait, and the others run on %d nodes, want 0 and %d", pods, pace.Unfinished, pace.Nodes["app"], want)
		}
	}
}

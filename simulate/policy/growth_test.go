package policy

import (
	"fmt"
	"runtime"
	"testing"
)

// A cycle that looks at all holds copies or sorts them, so the allocated bytes count that work. The test is not parallel, because they
// are those of the process.
func TestTheWorkOfAHeldRolloutGrowsAsItsNodes(t *testing.T) {
	for name, tc := range map[string]struct {
		workload func(nodes int) string
		nodes    int
	}{
		"DaemonSet": {func(int) string { return "kind: DaemonSet" }, 50},
		"Recreate":  {func(nodes int) string { return fmt.Sprintf("replicas: %d, strategy: {type: Recreate}", nodes) }, 200},
	} {
		allocated := func(nodes int) float64 {
			s := decode(t, fmt.Sprintf(`
  horizon: 24h
  registries: [{name: own, host: registry.example.com, rtt: {constant: 100ms}, limiters: []}]
  nodePools: [{name: general, nodes: %d, zones: [a, b, c]}]
  workloads: [{name: app, %s}]
  timeline: [{at: 0s, setImage: {workload: app}}]
  policies: [{name: pace, pace: {}}]
`, nodes, tc.workload(nodes)))
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			out := play(t, &s.Spec, "pace")
			runtime.ReadMemStats(&after)
			if out.Unfinished > 0 {
				t.Fatalf("%s: %d of %d pods are unfinished", name, out.Unfinished, nodes)
			}
			return float64(after.TotalAlloc - before.TotalAlloc)
		}
		if factor := allocated(10*tc.nodes) / allocated(tc.nodes); factor > 15 {
			t.Errorf("%s: ten times the nodes allocate %.1f times the bytes, want at most 15", name, factor)
		}
	}
}

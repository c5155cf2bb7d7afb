package simulate_test

import (
	"fmt"
	"testing"

	"github.com/pullpace/pace/simulate"
)

// TestARolloutTakesNoMoreStepsPaced rolls out 100 pods that take a minute to be ready. Unpaced, half of them are
// replaced at a time: a quarter more than wanted, and a quarter less. If the limit allows the pulls, paced pods are
// ready as soon.
func TestARolloutTakesNoMoreStepsPaced(t *testing.T) {
	t.Parallel()
	for name, limit := range map[string]int{"far from the limit": 100, "near the limit": 12} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			result := run(t, decoded(t, fmt.Sprintf(`
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: slow-start}
spec:
  horizon: 6h
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: %d, window: 1h}]}]
  egress: [{name: nat}]
  nodePools: [{name: p, nodes: 10, podsPerNode: 30, egress: nat}]
  images: [{name: v1, registry: hub}, {name: v2, registry: hub}]
  workloads: [{name: web, image: v1, replicas: 100, startup: {constant: 60s}}]
  timeline: [{at: 1m, setImage: {workload: web, image: v2}}]
  policies: [{name: none, unpaced: {}}, {name: pace, pace: {}}]
`, limit)), simulate.Options{})
			alone, paced := result.Policies[0], result.Policies[1]
			if alone.MakespanSeconds == nil || paced.MakespanSeconds == nil {
				t.Fatal("pods are not ready after 6 hours")
			}
			// The second half goes three seconds later, and each half waits for a cycle.
			if *paced.MakespanSeconds > *alone.MakespanSeconds+4 {
				t.Errorf("the last pod is ready after %.1f s, left alone after %.1f s", *paced.MakespanSeconds, *alone.MakespanSeconds)
			}
		})
	}
}

// TestARolloutThatCannotSurgeFinishes: Pace sets maxUnavailable to 0 while it holds pods, and restores it when the new pod
// fits on no node.
func TestARolloutThatCannotSurgeFinishes(t *testing.T) {
	t.Parallel()
	for _, cluster := range []string{
		"nodePools: [{name: general, nodes: 4, podsPerNode: 1}]\n  workloads: [{name: web, replicas: 4}]",
		"nodePools: [{name: general, nodes: 4}]\n  workloads: [{name: web, replicas: 4, podAntiAffinity: [{topologyKey: kubernetes.io/hostname}]}]",
	} {
		r := run(t, decoded(t, scenarioHead+`
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 3, window: 5m}]}]
  timeline: [{at: 90s, setImage: {workload: web}}]
  `+cluster), simulate.Options{})
		for _, p := range r.Policies {
			if p.UnfinishedPods != 0 {
				t.Errorf("%s: %d pods are unfinished with %s", p.Name, p.UnfinishedPods, cluster)
			}
		}
	}
}

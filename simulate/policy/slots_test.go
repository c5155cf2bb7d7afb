package policy

import (
	"testing"
	"time"
)

// Each pod has its own node, which needs at least 257 s for 3 GiB at 100 Mbit/s. Pods that are ready within that time of each other
// have therefore pulled at once.
func TestADeclaredConcurrencyLimitHoldsForPullsThatPaceDoesNotSee(t *testing.T) {
	t.Parallel()
	const (
		pullTakes   = 257 * time.Second
		slowSandbox = ", runtime: {sandbox: {constant: 60s}}"
		oneWorkload = "{name: web, replicas: 6, cold: true}"
	)
	for name, tc := range map[string]struct {
		pool, workloads, faults string
		atOnce                  int
	}{
		"a slow sandbox":     {pool: slowSandbox, workloads: oneWorkload, atOnce: 2},
		"a change of leader": {workloads: oneWorkload, faults: "{at: 30s, for: 2s, controllerRestart: {}}", atOnce: 2},
		// docs/reference/measured-limits.md allows a namespace twice the limit.
		"slow sandboxes of several workloads": {pool: slowSandbox, workloads: "{name: web, count: 6, image: web, replicas: 1, cold: true}", atOnce: 4},
	} {
		s := decode(t, `
  registries: [{name: harbor, host: harbor.example.com}]
  horizon: 3h
  nodePools: [{name: general, nodes: 6, nic: 100Mbps, podsPerNode: 1`+tc.pool+`}]
  images: [{name: web, layers: [{digest: w, size: 3Gi}]}]
  workloads: [`+tc.workloads+`]
  faults: [`+tc.faults+`]
  policies: [{name: none, unpaced: {}}, {name: pace, pace: {budgets: {harbor: {limit: {maxInFlight: 2}}}}}]`)
		_, pace := bothOf(t, &s.Spec)
		ready := pace.ReadyAfter
		if len(ready) != 6 {
			t.Fatalf("%s: %d pods became ready, want 6", name, len(ready))
		}
		for i := tc.atOnce; i < len(ready); i++ {
			if ready[i]-ready[i-tc.atOnce] < pullTakes {
				t.Errorf("%s: pods are ready after %v, so more than %d pulled at once", name, ready, tc.atOnce)
			}
		}
	}
}

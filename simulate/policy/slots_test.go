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
		pullTakes    = 257 * time.Second
		restart      = "{at: 30s, for: 2s, controllerRestart: {}}"
		slowSandbox  = ", runtime: {sandbox: {constant: 60s}}"
		oneWorkload  = "{name: web, replicas: 6, cold: true}"
		sixWorkloads = "{name: web, count: 6, image: web, replicas: 1, cold: true}"
	)
	for name, tc := range map[string]struct {
		pool, workloads, faults string
		atOnce                  int
	}{
		"a slow sandbox":     {pool: slowSandbox, workloads: oneWorkload, atOnce: 2},
		"a change of leader": {workloads: oneWorkload, faults: restart, atOnce: 2},
		// docs/reference/measured-limits.md allows a namespace twice the limit.
		"slow sandboxes of several workloads":       {pool: slowSandbox, workloads: sixWorkloads, atOnce: 4},
		"a change of leader with several workloads": {workloads: sixWorkloads, faults: restart, atOnce: 4},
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

// A node needs at least 515 s for 6 GiB at 100 Mbit/s, which is longer than a pull normally counts as delayed.
func TestANewLeaderWaitsForTheLongPullsOfARevision(t *testing.T) {
	t.Parallel()
	s := decode(t, `
  registries: [{name: harbor, host: harbor.example.com}]
  horizon: 3h
  nodePools: [{name: general, nodes: 2, nic: 100Mbps, podsPerNode: 1}]
  images: [{name: web, layers: [{digest: w, size: 6Gi}]}]
  workloads: [{name: web, replicas: 2, cold: true}]
  faults: [{at: 30s, for: 2s, controllerRestart: {}}]
  policies: [{name: none, unpaced: {}}, {name: pace, pace: {budgets: {harbor: {limit: {maxInFlight: 1}}}}}]`)
	_, pace := bothOf(t, &s.Spec)
	if ready := pace.ReadyAfter; len(ready) != 2 || ready[1]-ready[0] < 515*time.Second {
		t.Errorf("pods are ready after %v, want two that pull in turn", ready)
	}
}

package simulate_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pullpace/pace/simulate"
)

// TestNodesPerWorkload: web has six pods on eight nodes, and each gets its own. Api has five pods for a pool of two
// nodes, and uses both. Job may pull nothing, so it runs nowhere. DaemonSets run everywhere and are left out.
func TestNodesPerWorkload(t *testing.T) {
	t.Parallel()
	r := run(t, decoded(t, `
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: spread}
spec:
  horizon: 1h
  registries:
  - {name: hub, host: docker.io}
  - {name: shut, host: quay.io, limiters: [{type: RollingLog, limit: 0, window: 1h}]}
  egress: [{name: nat}]
  nodePools: [{name: general, nodes: 6, egress: nat}, {name: small, nodes: 2, egress: nat}]
  images: [{name: app, registry: hub}, {name: batch, registry: shut}]
  workloads:
  - {name: web, image: app, replicas: 6}
  - {name: api, image: app, replicas: 5, nodePools: [small]}
  - {name: job, image: batch, replicas: 2, cold: true}
  - {name: agent, kind: DaemonSet, image: app}
  policies: [{name: none, unpaced: {}}]
`), simulate.Options{})
	if diff := cmp.Diff(map[string]int{"web": 6, "api": 2, "job": 0}, r.Policies[0].NodesPerWorkload); diff != "" {
		t.Errorf("nodes of each workload (-want +got):\n%s", diff)
	}
}

// One rollout of 20 pods spends a fifth of the quota, and nothing is short: each pod gets a node of its own. The workloads that
// ran before the start are no earlier rollouts, however soon it begins.
func TestPodsFromBeforeTheStartAreNoSeriesOfRollouts(t *testing.T) {
	t.Parallel()
	for _, at := range []string{"1m", "1h"} {
		p := run(t, decoded(t, scenarioHead+`
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 100, window: 1h}]}]
  nodePools: [{name: general, nodes: 40}]
  workloads: [{name: web, replicas: 20}, {name: api, replicas: 2}, {name: shop, replicas: 2}]
  timeline: [{at: `+at+`, setImage: {workload: web}}]
  policies: [{name: pace, pace: {}}]
`), simulate.Options{}).Policies[0]
		if got := p.NodesPerWorkload["web"]; got != 20 {
			t.Errorf("a rollout after %s ends on %d nodes, want 20", at, got)
		}
	}
}

// TestPaceKnowsSpreadRules: 12 pods get a new image on 24 nodes in three zones, and 10 pulls an hour are allowed. Pace chooses
// only nodes that the scheduler accepts, or else pods would pull where it did not expect them to.
func TestPaceKnowsSpreadRules(t *testing.T) {
	t.Parallel()
	for rule, want := range map[string]struct {
		leastNodes int
		waits      bool // for the next window
	}{
		"topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}]":   {3, false},
		"podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}]": {2, false},
		"podAntiAffinity: [{topologyKey: kubernetes.io/hostname}]":                  {12, true},
		"topologySpreadConstraints: [{topologyKey: kubernetes.io/hostname}]":        {12, true},
	} {
		p := run(t, decoded(t, scenarioHead+`
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 10, window: 1h}]}]
  nodePools: [{name: general, nodes: 24, zones: [a, b, c]}]
  workloads: [{name: web, replicas: 12, `+rule+`}]
  timeline: [{at: 0s, setImage: {workload: web}}]
  policies: [{name: pace, pace: {}}]
`), simulate.Options{}).Policies[0]
		if p.Throttled > 0 || p.UnfinishedPods > 0 {
			t.Fatalf("%s: %d answers of 429 and %d unfinished pods, want none", rule, p.Throttled, p.UnfinishedPods)
		}
		if nodes := p.NodesPerWorkload["web"]; nodes < want.leastNodes || *p.MakespanSeconds > 3600 != want.waits {
			t.Errorf("%s: on %d nodes after %v s, want %+v", rule, nodes, *p.MakespanSeconds, want)
		}
	}
}

package simulate_test

import (
	"testing"

	"github.com/pullpace/pace/simulate"
)

func TestGoalsNameWhatPacingCosts(t *testing.T) {
	t.Parallel()
	tests := map[string]string{
		// Each of 3 kubelets gets 200 pods at once and allows a burst of 10 pulls, so 570 pods are refused, most of them often.
		"pods that their kubelet refuses": `
  cluster: {createQPS: 0, bindQPS: 0}
  registries: [{name: r, host: registry.example.com}]
  nodePools: [{name: ci, nodes: 3, podsPerNode: 250, kubelet: {serializeImagePulls: false}}]
  workloads: [{name: task, kind: Job, replicas: 600, cold: true, imagePullPolicy: Always}]
  policies: [{name: none, unpaced: {}}]
  goals: [{policy: none, metric: kubeletRefusedPods, op: "==", value: 570}]`,
		// At 1h one of two nodes is lost. Two pods of web restart, and all four share the other node for the second hour.
		"a lost node": `
  horizon: 2h
  nodePools: [{name: general, nodes: 2}]
  workloads: [{name: web, replicas: 4}]
  timeline: [{at: 1h, removeNodes: {pool: general, count: 1}}]
  goals:
  - {policy: none, metric: restarts, op: "==", value: 2}
  - {policy: none, metric: evictions, op: "==", value: 0}
  - {policy: none, metric: concentration, op: "==", value: 1}
  - {policy: none, metric: crowdedSeconds, op: "==", value: 1h}`,
		// 20 pods start in fives on 4 pulls, so at least 4 must move to end in fours. A single replica is not concentrated.
		"rebalancing": `
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 12, window: 1h}]}]
  nodePools: [{name: general, nodes: 20}]
  workloads: [{name: web, replicas: 20, cold: true}, {name: single, replicas: 1}]
  faults: [{at: 0s, for: 30m, quota: {registry: hub, limit: 4}}]
  goals:
  - {policy: pace, metric: evictions, op: ">=", value: 4}
  - {policy: pace, metric: restarts, op: ">=", value: 4}
  - {policy: pace, metric: concentration, op: "==", value: 0.2}`,
	}
	for name, spec := range tests {
		r := run(t, decoded(t, "apiVersion: pullpace.dev/v1alpha1\nkind: Scenario\nmetadata: {name: test}\nspec:"+spec), simulate.Options{})
		for _, g := range r.Goals {
			if !g.Met {
				t.Errorf("%s: %s: %s", name, g.Sentence(), g.Outcome(1))
			}
		}
	}
}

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
		// 20 pods get 2 pulls, and would wait half an hour for more. They stay in tens. A single replica is not concentrated.
		"packing": `
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 2, window: 1h}]}]
  nodePools: [{name: general, nodes: 20}]
  workloads: [{name: web, replicas: 20, cold: true}, {name: single, replicas: 1}]
  goals:
  - {policy: pace, metric: evictions, op: "==", value: 0}
  - {policy: pace, metric: restarts, op: "==", value: 0}
  - {policy: pace, metric: concentration, op: "==", value: 0.5}`,
		// The quota pays for two nodes, which get 4 and 3 pods.
		"a scale-down": `
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 2, window: 1h}]}]
  nodePools: [{name: general, nodes: 20}]
  workloads: [{name: web, replicas: 7, cold: true}]
  timeline: [{at: 10m, scale: {workload: web, replicas: 3}}]
  goals: [{policy: pace, metric: concentration, op: "<", value: 1}]`,
		// The scheduler puts 4 and 3 pods on the two nodes. The ReplicaSet ranks them once, and deletes all of the fuller node.
		"a scale-down without deletion costs": `
  nodePools: [{name: general, nodes: 2}]
  workloads: [{name: web, replicas: 7}]
  timeline: [{at: 10m, scale: {workload: web, replicas: 3}}]
  goals: [{policy: none, metric: concentration, op: "==", value: 1}]`,
		// The quota is spent, and the set grows from 1 to 3.
		"a StatefulSet": `
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 1, window: 1h}]}]
  nodePools: [{name: general, nodes: 6}]
  workloads: [{name: db, kind: StatefulSet, replicas: 1, cold: true}, {name: files, replicas: 1, persistentStorage: true}]
  timeline: [{at: 10m, scale: {workload: db, replicas: 3}}, {at: 10m, scale: {workload: files, replicas: 3}}]
  goals: [{policy: pace, metric: concentration, op: "==", value: 0}]`,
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

package policy

import (
	"fmt"
	"testing"
	"time"
)

// The service app runs on two nodes when its image is lost. Four empty nodes join, and it grows to 6 pods.
func TestAServiceGrowsOnTheNodesThatRanItsLostImage(t *testing.T) {
	t.Parallel()
	const lost = "{at: 0s, imageFailure: {image: app, mode: Missing}}"
	const denied = "{at: 0s, imageFailure: {image: app, mode: Denied}}"
	const app = "{name: app, replicas: 2}"
	for name, tc := range map[string]struct {
		workloads, faults string
		waiting, nodes    int // at the end, with Pace
	}{
		"deleted":                 {workloads: app, faults: lost, nodes: 2},
		"denied":                  {workloads: app, faults: denied, nodes: 2},
		"the controller restarts": {workloads: app, faults: lost + ", {at: 5m, for: 3m, controllerRestart: {}}", nodes: 2},
		"the image returns":       {workloads: app, faults: "{at: 0s, for: 40m, imageFailure: {image: app, mode: Denied}}", nodes: 2},
		"imagePullPolicy Always":  {workloads: "{name: app, replicas: 2, imagePullPolicy: Always}", faults: lost, waiting: 4, nodes: 2},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := decode(t, fmt.Sprintf(`
  horizon: 3h
  registries: [{name: r, host: registry.example.com}]
  images: [{name: app, registry: r}]
  nodePools: [{name: general, nodes: 2}]
  workloads: [%s]
  faults: [%s]
  timeline: [{at: 1s, addNodes: {pool: general, count: 4}}, {at: 10m, scale: {workload: app, replicas: 6}}]`, tc.workloads, tc.faults))
			none, pace := bothOf(t, &s.Spec)
			if none.Unfinished == 0 && last(none) < 30*time.Minute {
				t.Fatalf("without Pace, the last pod is ready after %v, so the test shows nothing", last(none))
			}
			if pace.Unfinished != tc.waiting || pace.Nodes["app"] != tc.nodes {
				t.Fatalf("%d pods wait, and the others run on %d nodes, want %d and %d", pace.Unfinished, pace.Nodes["app"], tc.waiting, tc.nodes)
			}
			if tc.waiting == 0 && last(pace) > 3*time.Minute {
				t.Errorf("the last pod is ready after %v, want at most 3m", last(pace))
			}
		})
	}
}

// The node with another tenant's copy has capacity only after the pod was bound elsewhere. In an outage, the pod is moved there.
func TestNoPodIsMovedToAnotherTenantsImage(t *testing.T) {
	t.Parallel()
	for failure, wantWaiting := range map[string]int{"outage: {registry: r, mode: '503'}": 0, "imageFailure: {image: app, mode: Denied}": 1} {
		s := decode(t, `
  horizon: 2h
  registries: [{name: r, host: registry.example.com}]
  images: [{name: app, registry: r}]
  nodePools: [{name: private, nodes: 1, podsPerNode: 2}, {name: general, nodes: 1}]
  workloads: [{name: owner, namespace: bank, image: app, replicas: 2, nodePools: [private]}, {name: app, replicas: 1, cold: true}]
  faults: [{at: 0s, `+failure+`}]
  timeline: [{at: 5m, scale: {workload: owner, replicas: 1}}]`)
		if _, pace := bothOf(t, &s.Spec); pace.Unfinished != wantWaiting {
			t.Errorf("%s: %d pods wait, want %d", failure, pace.Unfinished, wantWaiting)
		}
	}
}

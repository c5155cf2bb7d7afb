package model

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// TestCrowdingByHand: four pods stand on two nodes of two places each. At 1 h one node leaves: its two pods are lost, and
// start on a third node, which has joined just before. At 2 h the workload shrinks to three pods, which are no losses, at
// 3 h it grows again. The horizon is at 4 h.
func TestCrowdingByHand(t *testing.T) {
	t.Parallel()
	o := play(t, spec(func(s *scenario.Spec) {
		s.Horizon = 4 * time.Hour
		s.NodePools[0].Nodes, s.NodePools[0].PodsPerNode = 2, 2
		s.Workloads[0].Replicas, s.Workloads[0].Cold = 4, false
		s.Timeline = []scenario.Entry{
			{At: time.Hour, AddNodes: &scenario.AddNodes{Pool: s.NodePools[0].Name, Count: 1}},
			{At: time.Hour, RemoveNodes: &scenario.RemoveNodes{Pool: s.NodePools[0].Name, Count: 1}},
			{At: 2 * time.Hour, Scale: &scenario.Scale{Workload: s.Workloads[0].Name, Replicas: 3}},
			{At: 3 * time.Hour, Scale: &scenario.Scale{Workload: s.Workloads[0].Name, Replicas: 4}},
		}
	}), nil)
	// two of four pods on the fullest node for three hours, two of three for one hour
	want := report.Workload{Name: "web", Class: "rollout", Urgency: 3, Restarts: 2, MeanFullestNode: (3*0.5 + 2.0/3) / 4, CrowdedSeconds: 3600,
		LowestAvailability: 0.5, LowestReadyPods: 2, LowestReadyOf: 4}
	got := o.Workloads[0]
	if got.ReadySeconds == nil || *got.ReadySeconds < 3*3600 || *got.ReadySeconds > 3*3600+60 {
		t.Errorf("the last missing pod was ready at %s, want soon after 3h", report.Span(got.ReadySeconds))
	}
	got.ReadySeconds = nil
	if diff := cmp.Diff(want, got, cmp.Comparer(func(a, b float64) bool { return a-b < 1e-3 && b-a < 1e-3 })); diff != "" {
		t.Errorf("the figures of the workload (-want +got):\n%s", diff)
	}
}

// TestAnEvictedPodIsNoDemand: a pod that is evicted from a node which stays counts as a restart. The pod that takes its
// place changes no figure about how long pods were waited for.
func TestAnEvictedPodIsNoDemand(t *testing.T) {
	t.Parallel()
	w := newWorld(spec(func(s *scenario.Spec) { s.Workloads[0].Replicas, s.Workloads[0].Cold = 3, false }), 0, nil)
	w.begin()
	PodID(0).deletePod(w)
	w.run()
	if o := w.outcome(); o.Workloads[0].Restarts != 1 || len(o.ReadyAt)+len(o.ReadyAfter)+o.Unfinished != 0 || len(w.pods) != 4 {
		t.Errorf("%d restarts, %d pods that were waited for, %d unfinished, %d pods in all; want 1, 0, 0 and 4",
			o.Workloads[0].Restarts, len(o.ReadyAt), o.Unfinished, len(w.pods))
	}
}

// The corpus relies on this count to see that Pace evicts no pod which has run.
func TestTheEvictionOfARunningPodIsCounted(t *testing.T) {
	t.Parallel()
	w := newWorld(spec(func(s *scenario.Spec) { s.Workloads[0].Replicas, s.Workloads[0].Cold = 3, false }), 0, nil)
	w.begin()
	PodID(0).evict(w, true)
	w.run()
	if got := w.outcome().Workloads[0]; got.Evictions != 1 || got.EvictedAfterStart != 1 {
		t.Errorf("%d evictions, %d of them after the start; want 1 and 1", got.Evictions, got.EvictedAfterStart)
	}
}

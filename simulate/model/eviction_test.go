package model

import (
	"testing"
	"time"

	"github.com/pullpace/pace/simulate/scenario"
)

// evictor evicts the first pods of a world after one second, and counts the refusals.
type evictor struct {
	watcher
	pods    PodID
	refused int
}

func (e *evictor) Begin(w *World) {
	e.world = w
	w.queueAction(w.after(time.Second), func() {
		for id := range e.pods {
			w.Evict(id)
		}
	})
}

func (e *evictor) Observe(event Event) {
	if event.Kind == EvictionRefused {
		e.refused++
	}
}

// All of 5 pods are evicted at once, and their successors need a minute.
func TestAPodDisruptionBudgetRefusesEvictions(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		budget  scenario.PodDisruptionBudget
		pending bool
		evicted int
	}{
		"no budget":                       {evicted: 5},
		"minAvailable 3":                  {budget: scenario.PodDisruptionBudget{MinAvailable: &scenario.Portion{Number: 3}}, evicted: 2},
		"minAvailable 70 % is 4":          {budget: scenario.PodDisruptionBudget{MinAvailable: new(percent(70))}, evicted: 1},
		"maxUnavailable 30 % is 2":        {budget: scenario.PodDisruptionBudget{MaxUnavailable: new(percent(30))}, evicted: 2},
		"maxUnavailable 0":                {budget: scenario.PodDisruptionBudget{MaxUnavailable: &scenario.Portion{}}},
		"a budget ignores pods that wait": {budget: scenario.PodDisruptionBudget{MaxUnavailable: &scenario.Portion{}}, pending: true, evicted: 5},
	}
	for name, tc := range tests {
		e := &evictor{pods: 5}
		o := play(t, spec(func(s *scenario.Spec) {
			denied(s)
			l := &s.Workloads[0]
			l.Replicas, l.Cold, l.Startup, l.PodDisruptionBudget = 5, tc.pending, constant(time.Minute), tc.budget
		}), e)
		if got := int(o.Workloads[0].Evictions); got != tc.evicted || e.refused != 5-tc.evicted {
			t.Errorf("%s: %d pods were evicted and %d were not, want %d of 5", name, got, e.refused, tc.evicted)
		}
	}
}

// One pod is replaced at 1:00 by a pod that starts in no time. The old pod takes 30 s to exit.
func TestATerminatingPodKeepsItsPlace(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		edit func(s *scenario.Spec, l *scenario.Workload)
		want time.Duration
	}{
		"on a node with capacity": {func(*scenario.Spec, *scenario.Workload) {}, 0},
		"on a full node":          {func(s *scenario.Spec, _ *scenario.Workload) { s.NodePools[0].PodsPerNode = 1 }, 30 * time.Second},
		"for anti-affinity": {func(_ *scenario.Spec, l *scenario.Workload) {
			l.PodAntiAffinity = []scenario.AntiAffinityTerm{{TopologyKey: scenario.HostnameKey}}
		}, 30 * time.Second},
		"in a DaemonSet": {func(_ *scenario.Spec, l *scenario.Workload) { l.Kind = scenario.DaemonSet }, 30 * time.Second},
		"not if it never ran": {func(s *scenario.Spec, l *scenario.Workload) {
			denied(s)
			s.NodePools[0].PodsPerNode, s.NodePools[0].Warm, l.Cold = 1, []string{"next"}, true
		}, 0},
		"not if its node is lost": {func(s *scenario.Spec, _ *scenario.Workload) {
			s.NodePools[0].PodsPerNode = 1
			s.Timeline = append(s.Timeline,
				scenario.Entry{At: 65 * time.Second, RemoveNodes: &scenario.RemoveNodes{Pool: "general", Count: 1}},
				scenario.Entry{At: 65 * time.Second, AddNodes: &scenario.AddNodes{Pool: "general", Count: 1}})
		}, 5 * time.Second},
	}
	for name, tc := range tests {
		o := play(t, spec(func(s *scenario.Spec) {
			s.Images = append(s.Images, scenario.Image{Name: "next", Registry: "hub"})
			s.Timeline = []scenario.Entry{{At: time.Minute, SetImage: &scenario.SetImage{Workload: "web", Image: "next"}}}
			l := &s.Workloads[0]
			l.Cold, l.TerminationGracePeriod, l.Strategy.MaxUnavailable = false, 30*time.Second, percent(100)
			tc.edit(s, l)
		}), nil)
		if len(o.ReadyAt) != 1 || o.ReadyAt[0] != time.Minute+tc.want {
			t.Errorf("%s: ready at %v, want %v", name, o.ReadyAt, time.Minute+tc.want)
		}
	}
}

// The eviction reaches a pod of a new node after its pull, while it starts.
func TestAnEvictedDaemonSetPodHasASuccessor(t *testing.T) {
	t.Parallel()
	o := play(t, spec(func(s *scenario.Spec) {
		l := &s.Workloads[0]
		l.Kind, l.Replicas, l.Cold, l.Startup = scenario.DaemonSet, 0, false, constant(time.Minute)
		s.NodePools[0].Nodes = 0
		s.Timeline = []scenario.Entry{{AddNodes: &scenario.AddNodes{Pool: "general", Count: 1}}}
	}), &evictor{pods: 1})
	if o.Workloads[0].Evictions != 1 || o.NodesReady < time.Minute || len(o.ReadyAt) != 1 {
		t.Errorf("after %d evictions, the node is ready after %v with %d pods; want 1 eviction, a minute and 1 pod", o.Workloads[0].Evictions, o.NodesReady, len(o.ReadyAt))
	}
}

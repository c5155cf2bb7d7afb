package model

import (
	"maps"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/pullpace/pace/simulate/scenario"
)

// anyRules gives a workload random spread constraints and anti-affinity, and often none.
func anyRules(t *rapid.T, l *scenario.Workload) {
	for _, key := range []scenario.TopologyKey{scenario.HostnameKey, scenario.ZoneKey} {
		switch rapid.IntRange(0, 7).Draw(t, "rule") {
		case 1, 2:
			l.TopologySpreadConstraints = append(l.TopologySpreadConstraints,
				scenario.SpreadConstraint{TopologyKey: key, MaxSkew: rapid.IntRange(1, 2).Draw(t, "skew"), WhenUnsatisfiable: scenario.DoNotSchedule})
		case 3:
			l.PodAntiAffinity = append(l.PodAntiAffinity, scenario.AntiAffinityTerm{TopologyKey: key, Preferred: rapid.Bool().Draw(t, "preferred")})
		}
	}
}

// keepsRules reports whether one more pod of a workload on a node keeps its required rules, as the Kubernetes documentation
// defines them. It counts all pods but one anew. Only anti-affinity counts terminating pods.
func keepsRules(w *World, l *workload, n *node, except PodID) bool {
	keeps := func(key scenario.TopologyKey, countsTerminating bool, allowed func(here, fewest int) bool) bool {
		domain := func(n *node) int32 {
			if key == scenario.ZoneKey {
				return n.group.zone
			}
			return int32(n.id)
		}
		pods := map[int32]int{}
		for _, other := range w.nodes {
			if other.gone || !l.allows(other.pool) {
				continue
			}
			pods[domain(other)] += len(slices.DeleteFunc(slices.Clone(other.pods), func(id PodID) bool {
				return id == except || w.Pod(id).Workload != l.id || w.Pod(id).Terminating && !countsTerminating
			}))
		}
		return allowed(pods[domain(n)], slices.Min(slices.Collect(maps.Values(pods))))
	}
	for _, c := range l.spec.TopologySpreadConstraints {
		if !keeps(c.TopologyKey, false, func(here, fewest int) bool { return here+1-fewest <= c.MaxSkew }) {
			return false
		}
	}
	for _, term := range l.spec.PodAntiAffinity {
		if !term.Preferred && !keeps(term.TopologyKey, true, func(here, _ int) bool { return here == 0 }) {
			return false
		}
	}
	return true
}

// inspector checks each pod that is bound. It sends some pods to nodes of its own choice.
type inspector struct {
	restless
	t *rapid.T
}

func (p *inspector) Observe(e Event) {
	w := p.world
	if e.Kind == PodBound && !keepsRules(w, w.workloads[w.Pod(e.Pod).Workload], w.nodes[e.Node], e.Pod) {
		p.t.Fatalf("pod %d breaks a rule on node %d", e.Pod, e.Node)
	}
	if len(p.held) > 0 && w.Nodes() > 0 && p.next(4) == 0 {
		w.ReleaseTo(p.held[0], NodeID(p.next(uint64(w.Nodes()))))
	}
	p.restless.Observe(e)
}

// TestTheSchedulerKeepsRequiredRules: in any world no pod is bound against its rules, wherever a pacer sends it, and no pod
// is left waiting while a node would take it.
func TestTheSchedulerKeepsRequiredRules(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		s := anySpec(t)
		w := newWorld(s, 0, &inspector{restless: restless{state: s.Seed}, t: t})
		w.begin()
		w.run()
		for id := range w.pods {
			p := &w.pods[id]
			if p.phase != PodPending || p.plane(w).hasPodsToBind() {
				continue
			}
			l := w.sets[p.set].workload
			for _, n := range w.nodes {
				if n.free > 0 && l.allows(n.pool) && keepsRules(w, l, n, None) {
					t.Fatalf("pod %d waits although node %d would take it", id, n.id)
				}
			}
		}
	})
}

// TestAutoscalersAddNodesForRules starts with one node of 30 places in the first of three zones, and 6 pods.
func TestAutoscalersAddNodesForRules(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		edit              func(l *scenario.Workload, p *scenario.NodePool)
		nodes, unfinished int
	}{
		"no rule": {func(*scenario.Workload, *scenario.NodePool) {}, 1, 0},
		"one pod on each node": {func(l *scenario.Workload, _ *scenario.NodePool) {
			l.PodAntiAffinity = []scenario.AntiAffinityTerm{{TopologyKey: scenario.HostnameKey}}
		}, 6, 0},
		"one pod in each zone": {func(l *scenario.Workload, _ *scenario.NodePool) {
			l.PodAntiAffinity = []scenario.AntiAffinityTerm{{TopologyKey: scenario.ZoneKey}}
		}, 3, 3},
		// Two zones have a node of two places, so the other two pods need one more node, in the third zone.
		"even zones": {func(l *scenario.Workload, p *scenario.NodePool) {
			p.Nodes, p.PodsPerNode = 2, 2
			l.TopologySpreadConstraints = []scenario.SpreadConstraint{{TopologyKey: scenario.ZoneKey, MaxSkew: 1}}
		}, 3, 0},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			added := 0
			s := spec(func(s *scenario.Spec) {
				p := &s.NodePools[0]
				p.Zones = []string{"a", "b", "c"}
				p.Autoscaler = &scenario.Autoscaler{Type: scenario.Karpenter, Max: 20, BatchIdle: time.Second, BatchMax: time.Second, Boot: scenario.Distribution{Constant: new(time.Minute)}}
				s.Workloads[0].Replicas = 6
				tc.edit(&s.Workloads[0], p)
			})
			o := play(t, s, &watcher{observe: func(_ *World, e Event) {
				if e.Kind == NodeAdded {
					added++
				}
			}})
			if nodes := s.NodePools[0].Nodes + added; nodes != tc.nodes || o.Unfinished != tc.unfinished {
				t.Errorf("%d nodes and %d pods without one, want %d and %d", nodes, o.Unfinished, tc.nodes, tc.unfinished)
			}
		})
	}
}

// Four pods run on three nodes, so the youngest shares its node with the oldest.
func TestADeploymentOverZonesDeletesOnItsFullestNodeFirst(t *testing.T) {
	t.Parallel()
	s := spec(func(s *scenario.Spec) {
		s.NodePools[0].Nodes = 3
		s.NodePools[0].Zones = []string{"a", "b", "c"}
		s.Workloads[0].Replicas = 4
		s.Workloads[0].TopologySpreadConstraints = []scenario.SpreadConstraint{{TopologyKey: scenario.ZoneKey, MaxSkew: 1}}
	})
	w := newWorld(s, 0, nil)
	w.begin()
	w.run()
	set := w.workloads[0].current
	order := set.nextToDelete(w, 4, func(PodID) bool { return true })
	if len(order) != 4 || w.pods[order[0]].node != w.pods[order[1]].node || order[0] < order[1] || order[2] < order[3] {
		t.Errorf("pods are deleted in the order %v, want the two on one node first, and else the youngest first", order)
	}
}

package model

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pullpace/pace/simulate/scenario"
)

// marker holds all pods for ever, and marks them as unschedulable.
type marker struct{ watcher }

func (p *marker) Gate(id PodID) bool {
	p.world.RequestNode(id, true)
	return true
}

func spreadOver(key scenario.TopologyKey, skew int) []scenario.SpreadConstraint {
	return []scenario.SpreadConstraint{{TopologyKey: key, MaxSkew: skew}}
}

// Six pods are marked in a pool of three zones. Its first node is in zone a.
func TestAutoscalersFollowTheRulesOfMarkedPods(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		nodes, places int
		rule          []scenario.SpreadConstraint
		want          string // the zones of the new nodes, sorted
	}{
		"without a rule they fit on the node":           {nodes: 1, places: 30, want: ""},
		"an empty pool gets one node":                   {nodes: 0, places: 30, want: "a"},
		"an empty pool gets a node in each zone":        {nodes: 0, places: 30, rule: spreadOver(scenario.ZoneKey, 1), want: "abc"},
		"room in one zone does not serve the others":    {nodes: 1, places: 30, rule: spreadOver(scenario.ZoneKey, 1), want: "bc"},
		"a wide skew needs two zones, for 4 and 2 pods": {nodes: 1, places: 30, rule: spreadOver(scenario.ZoneKey, 4), want: "b"},
		"each zone needs two places":                    {nodes: 1, places: 1, rule: spreadOver(scenario.ZoneKey, 1), want: "abbcc"},
		"two pods share a node":                         {nodes: 1, places: 30, rule: spreadOver(scenario.HostnameKey, 2), want: "bc"},
	}
	for name, tc := range tests {
		for _, kind := range []scenario.AutoscalerType{scenario.Karpenter, scenario.ClusterAutoscaler} {
			t.Run(name+"/"+string(kind), func(t *testing.T) {
				t.Parallel()
				var announced, joined []string
				play(t, spec(func(s *scenario.Spec) {
					s.Horizon = 10 * time.Minute
					p := &s.NodePools[0]
					p.Nodes, p.PodsPerNode, p.Zones, p.Autoscaler = tc.nodes, tc.places, []string{"a", "b", "c"}, autoscaler(kind)
					s.Workloads[0].Replicas, s.Workloads[0].TopologySpreadConstraints = 6, tc.rule
				}), &marker{watcher{observe: func(w *World, e Event) {
					switch e.Kind {
					case NodeComing:
						announced = append(announced, w.ZoneOfComing(e.Pool, w.Pool(e.Pool).Coming-1))
					case NodeAdded:
						joined = append(joined, w.Node(e.Node).ZoneName)
					}
				}}})
				if got := strings.Join(slices.Sorted(slices.Values(joined)), ""); got != tc.want || !slices.Equal(announced, joined) {
					t.Errorf("nodes were announced in %v and joined in %v, want %q", announced, joined, tc.want)
				}
			})
		}
	}
}

// Each of two pools needs a node at the same time, for pods that select its label.
func TestANodeOnItsWayCountsOnlyForPodsThatMayUseIt(t *testing.T) {
	t.Parallel()
	s := spec(func(s *scenario.Spec) {
		pool, workload := s.NodePools[0], s.Workloads[0]
		s.NodePools, s.Workloads = nil, nil
		for _, name := range []string{"spot", "on-demand"} {
			pool.Name, pool.Nodes, pool.Labels, pool.Autoscaler = name, 0, map[string]scenario.Names{"type": {name}}, autoscaler(scenario.Karpenter)
			workload.Name, workload.NodeSelector = name, map[string]string{"type": name}
			s.NodePools, s.Workloads = append(s.NodePools, pool), append(s.Workloads, workload)
		}
	})
	o := play(t, s, &watcher{observe: func(w *World, e Event) {
		if e.Kind == PodBound && w.pods[e.Pod].name(w) != w.nodes[e.Node].pool.spec.Name {
			t.Errorf("a pod that selects %s runs in another pool", w.pods[e.Pod].name(w))
		}
	}})
	if o.NewNodes != 2 || o.Unfinished != 0 {
		t.Errorf("%d new nodes and %d pods without one, want 2 and 0", o.NewNodes, o.Unfinished)
	}
}

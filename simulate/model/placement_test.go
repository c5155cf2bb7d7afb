package model

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/pullpace/pace/simulate/scenario"
)

// TestPlacementIsTheRule creates and deletes pods at random and compares each placement with the rule: among nodes with
// capacity the preferred ones, then fewest pods of the workload in the zone, then on the node, then most capacity, then the
// lowest number.
func TestPlacementIsTheRule(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		pools := rapid.IntRange(1, 3).Draw(t, "pools")
		w := newWorld(spec(func(s *scenario.Spec) {
			template := s.NodePools[0]
			s.NodePools = nil
			for i := range pools {
				p := template
				p.Name = string(rune('p' + i))
				p.Nodes = rapid.IntRange(0, 6).Draw(t, "nodes")
				p.PodsPerNode = rapid.IntRange(1, 3).Draw(t, "room")
				p.Zones = []string{"a", "b", "c"}[rapid.IntRange(0, 2).Draw(t, "first zone"):]
				s.NodePools = append(s.NodePools, p)
			}
			s.Workloads = append(s.Workloads, s.Workloads[0], s.Workloads[0])
			s.Workloads[0].Replicas, s.Workloads[1].Replicas, s.Workloads[2].Replicas = 0, 0, 0
			s.Workloads[1].Name, s.Workloads[2].Name = "api", "db"
			s.Workloads[2].NodePools = []string{"p"}
		}), 0, nil)
		w.begin()
		for range rapid.IntRange(1, 80).Draw(t, "steps") {
			switch rapid.IntRange(0, 9).Draw(t, "step") {
			case 0:
				w.pools[rapid.IntRange(0, pools-1).Draw(t, "pool")].join(w, nil)
			case 1, 2, 3:
				if len(w.pods) > 0 {
					PodID(rapid.IntRange(0, len(w.pods)-1).Draw(t, "pod")).deletePod(w)
				}
			case 4:
				if len(w.nodes) > 0 {
					if n := w.nodes[rapid.IntRange(0, len(w.nodes)-1).Draw(t, "node")]; !n.gone {
						n.leave(w)
					}
				}
			default:
				l := w.workloads[rapid.IntRange(0, 2).Draw(t, "workload")]
				var prefer []NodeID
				if rapid.IntRange(0, 2).Draw(t, "prefers") == 0 && len(w.nodes) > 0 {
					list := rapid.SliceOfN(rapid.IntRange(0, len(w.nodes)-1), 1, 4).Draw(t, "preferred")
					for _, n := range list {
						prefer = append(prefer, NodeID(n))
					}
				}
				got, want := l.place(w, prefer, sample{}), byTheRule(w, l, prefer)
				if got != want {
					t.Fatalf("a pod of workload %d goes to node %+v, the rule says %+v", l.id, got, want)
				}
				if got == nil {
					l.full = true
					continue
				}
				l.add(w, got, 1)
				got.addFree(-1)
				newPod(w, l.current, noWait).placeOn(w, got)
			}
		}
	})
}

// byTheRule applies the rule by looking at all nodes and pods.
func byTheRule(w *World, l *workload, prefer []NodeID) *node {
	onNode, inZone := map[*node]int{}, map[int32]int{}
	for i := range w.pods {
		p := &w.pods[i]
		if p.phase != PodDeleted && w.sets[p.set].workload == l {
			onNode[w.nodes[p.node]]++
			inZone[w.nodes[p.node].group.zone]++
		}
	}
	preferred := map[*node]bool{}
	for _, id := range prefer {
		preferred[w.nodes[id]] = true
	}
	var best *node
	for _, n := range w.nodes {
		if n.gone || n.free <= 0 || !l.allows(n.pool) {
			continue
		}
		if best == nil {
			best = n
			continue
		}
		zone, bestZone := inZone[n.group.zone], inZone[best.group.zone]
		switch {
		case preferred[n] != preferred[best]:
			if preferred[n] {
				best = n
			}
		case zone != bestZone:
			if zone < bestZone {
				best = n
			}
		case onNode[n] != onNode[best]:
			if onNode[n] < onNode[best] {
				best = n
			}
		case n.free > best.free:
			best = n
		}
	}
	return best
}

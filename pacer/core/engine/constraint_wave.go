package engine

import (
	"maps"
	"slices"

	"github.com/pullpace/pace/pacer/core"
)

// waveConstraint applies the canary and the wave size of a policy.
type waveConstraint struct{}

func (waveConstraint) Allow(r Request) Verdict {
	c := r.candidate
	if left := c.wave.places - c.granted; left > 0 {
		return Verdict{Pods: left}
	}
	return Verdict{Reason: c.wave.reason}
}

func (waveConstraint) Reserve(Request) {} // the candidate counts its released pods

func (waveConstraint) Headroom(Usage) core.Units { return Unbounded }

func (waveConstraint) Gates(g *Group) bool { return g.Waves.Size+g.Waves.Canary > 0 }

// waveOf returns how many pods of a group may be released in a turn.
//
// Example: waves of 10 nodes, 4 pods pull: 6 more may start.
func (t *turn) waveOf(g *group) wave {
	w := wave{places: Unbounded}
	if g.Whole || g.Lane == LaneRollback || (g.Waves.Size <= 0 && g.Waves.Canary <= 0) {
		return w
	}
	released, ungated := t.cluster.unbound(g, t.now)
	pulling := released + ungated + len(g.bound.pods)
	if g.Pinned {
		pulling = len(g.bound.matching((*pod).nodeExists))
	}
	switch size := g.Waves.Size; {
	case size <= 0:
	case g.Waves.By == "Node" || g.Waves.By == "":
		w = wave{places: max(0, size-pulling), reason: core.WaveFull}
	default:
		if cold := t.coldByDomain(g); len(cold) > 0 {
			nodes := slices.Concat(cold[:min(size, len(cold))]...)
			w = wave{places: max(0, len(nodes)-pulling), reason: core.WaveFull, nodes: nodes[:min(len(nodes), maxPreferred)]}
		}
	}
	if canaries := g.Waves.Canary - g.pastPulls; canaries > 0 && canaries-pulling < w.places {
		w.places = max(0, canaries-pulling)
		w.reason = core.Canary
	}
	return w
}

// coldByDomain lists, for each zone or egress group, the nodes that lack an image.
func (t *turn) coldByDomain(g *group) [][]core.NodeID {
	byName := map[string][]core.NodeID{}
	uses := t.cluster.uses(g)
	for n := range t.cluster.nodes.each(t.cluster.poolNodes(g.Pool)) {
		if n.Coming || !missingOn(n, uses) {
			continue
		}
		name := n.Zone
		if g.Waves.By == "Egress" {
			name = n.Egress
		}
		byName[name] = append(byName[name], n.ID)
	}
	var out [][]core.NodeID
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		slices.Sort(byName[name])
		out = append(out, byName[name])
	}
	return out
}

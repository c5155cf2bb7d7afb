package engine

import (
	"maps"
	"slices"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
)

// waveConstraint applies the canaries and the wave sizes of a policy and of a workload.
type waveConstraint struct{}

func (waveConstraint) Allow(r Request) Verdict {
	c := r.candidate
	switch left := c.wave.places - c.granted; {
	case left <= 0:
		return Verdict{Reason: c.wave.reason}
	case r.pods > 0 && c.wave.pulls <= 0:
		return Verdict{Reason: core.WaveFull}
	default:
		return Verdict{Pods: left}
	}
}

func (waveConstraint) Reserve(r Request) {
	if w := &r.candidate.wave; w.pulls != Unbounded {
		w.pulls -= r.pods
	}
}

func (waveConstraint) Headroom(Usage) core.Units { return Unbounded }

func (waveConstraint) Gates(g *Group) bool { return g.hasWaves() }

// waveOf returns how many pods of a candidate may be released in a cycle. Call it when it is known whether they follow their
// image.
//
// Example: waves of 10 nodes, and 4 pods pull on 2 nodes. If the scheduler chooses the nodes, 6 more pods may start. If the
// pods follow their image, 8 more nodes may pull.
func (cy *cycle) waveOf(c *candidate) wave {
	g := c.group
	w := wave{places: Unbounded, pulls: Unbounded}
	if g.AtOnce > 0 && g.Waves.Size <= 0 {
		w.places = max(0, g.AtOnce-g.prePullPods())
		w.reason = core.WaveFull
	}
	if g.Whole || g.Lane == LaneRollback || !g.hasWaves() {
		return w
	}
	released, ungated := cy.cluster.unbound(g, cy.now)
	pulling := released + ungated + len(g.bound.pods)
	switch {
	case g.Together: // a stand-in that got no pod stays until the last one is released, so it must not keep that one waiting
		pulling = g.prePullPods()
	case g.Pinned:
		pulling = g.bound.count((*pod).nodeExists)
	}
	size := g.Waves.Size
	if size > 0 && g.Waves.By != "Node" && g.Waves.By != "" {
		cold := cy.coldByDomain(g)
		nodes := slices.Concat(cold[:min(size, len(cold))]...)
		size = len(nodes)
		w.nodes = nodes[:min(len(nodes), maxPreferred)]
		if c.targets != nil && size > 0 {
			c.targets.listed.AddAll(cy.cluster.nodes.alive.Without(cy.cluster.nodes.setOf(nodes)))
		}
	}
	size = core.SmallerLimit(size, g.ownWaves().Size)
	switch {
	case size <= 0:
	case c.targets != nil:
		w.pulls = max(0, size-c.unboundPods-cy.nodesPulling(g))
	default:
		w.places = min(w.places, max(0, size-pulling))
		w.reason = core.WaveFull
	}
	for _, canary := range []int{g.Waves.Canary, g.ownWaves().Canary} {
		if missing := canary - g.pastPulls; missing > 0 && missing-pulling < w.places {
			w.places = max(0, missing-pulling)
			w.reason = core.Canary
		}
	}
	return w
}

// nodesPulling counts the nodes that pull for a group, or will when its released pods arrive.
func (cy *cycle) nodesPulling(g *group) int {
	var nodes bitset.Set
	for _, p := range g.bound.pods {
		if len(p.pulls) > 0 {
			nodes.Add(p.pulls[0].key.node.index)
		}
	}
	for n := range g.inbound {
		if missingOn(n, cy.cluster.uses(g)) {
			nodes.Add(n.index)
		}
	}
	return nodes.Count(nodes)
}

// coldByDomain lists, for each zone or egress group, the nodes that lack an image.
func (cy *cycle) coldByDomain(g *group) [][]core.NodeID {
	byName := map[string][]core.NodeID{}
	uses := cy.cluster.uses(g)
	for n := range cy.cluster.nodes.each(cy.cluster.poolNodes(g.Pool)) {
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

package model

import (
	"math"
	"slices"

	"github.com/pullpace/pace/simulate/scenario"
)

// spreadRules is the topology spread constraints and the anti-affinity of a workload. They count its pods in all revisions.
// The scheduler spreads pods anyway, so ScheduleAnyway adds nothing.
type spreadRules struct {
	nodeSkew, zoneSkew       int32 // 0: any
	oncePerNode, oncePerZone bool
	avoidsNode               bool // a node without such a pod comes before a zone with fewer
	hasPreference            bool // it outweighs the nodes that a release prefers, but not a nomination
}

// spreadRulesOf returns nil for a workload without rules.
func spreadRulesOf(s *scenario.Workload) *spreadRules {
	r := spreadRules{}
	for _, c := range s.TopologySpreadConstraints {
		switch {
		case c.WhenUnsatisfiable == scenario.ScheduleAnyway:
		case c.TopologyKey == scenario.HostnameKey:
			r.nodeSkew = int32(c.MaxSkew)
		default:
			r.zoneSkew = int32(c.MaxSkew)
		}
	}
	for _, term := range s.PodAntiAffinity {
		switch byNode := term.TopologyKey == scenario.HostnameKey; {
		case term.Preferred:
			r.hasPreference = true
			r.avoidsNode = r.avoidsNode || byNode
		case byNode:
			r.oncePerNode = true
		default:
			r.oncePerZone = true
		}
	}
	if r == (spreadRules{}) {
		return nil
	}
	return &r
}

// isZonal reports whether the scheduler enforces a rule about zones. r may be nil.
func (r *spreadRules) isZonal() bool { return r != nil && (r.zoneSkew > 0 || r.oncePerZone) }

// uncount takes a deleted pod out of the counts for its node and zone. It is called at the deletion, and again when the pod has
// exited: required anti-affinity counts a terminating pod, and topology spread does not.
func (l *workload) uncount(w *World, n *node, exited bool) {
	l.noteCrowding(w.now)
	if oncePerNode := l.rules != nil && l.rules.oncePerNode; oncePerNode == exited {
		l.addOnNode(n, -1)
	}
	if oncePerZone := l.rules != nil && l.rules.oncePerZone; oncePerZone == exited {
		l.byZone[n.group.zone]--
	}
	l.reconsider()
}

// ceiling is how many pods of a workload a node and its zone may have, and still take one more.
type ceiling struct{ onNode, inZone int32 }

const anyNumber = math.MaxInt32

// ceiling applies the rules of a workload. Every node that it may use counts for the skew, even a full or held one, because
// Kubernetes ignores taints there by default.
//
// Example: zones with 2, 2 and 3 pods and a maxSkew of 1 have a ceiling of 2.
func (l *workload) ceiling(w *World) ceiling {
	c, r := ceiling{anyNumber, anyNumber}, l.rules
	if r == nil {
		return c
	}
	for i, g := range w.groups {
		if !l.allows(g.pool) || int(g.gone) == len(g.nodes) {
			continue
		}
		if r.nodeSkew > 0 {
			c.onNode = min(c.onNode, l.byGroup[i].fewest(g)+r.nodeSkew-1)
		}
		if r.zoneSkew > 0 {
			c.inZone = min(c.inZone, l.byZone[g.zone]+r.zoneSkew-1)
		}
	}
	if r.oncePerNode {
		c.onNode = 0
	}
	if r.oncePerZone {
		c.inZone = 0
	}
	return c
}

// fewest returns how many pods the emptiest node of a group has. The group has a node that is not gone.
func (s *podCounts) fewest(g *group) int32 {
	s.addNewNodes(g)
	if s.nodesWith[0].count > g.gone {
		return 0
	}
	return 1 + int32(slices.IndexFunc(s.nodesWith[1:], func(nodes nodeSet) bool { return nodes.count > 0 }))
}

// fits reports whether the scheduler may put a pod of the workload on a node.
func (l *workload) fits(n *node, c ceiling) bool { return n.free > 0 && l.mayRunOn(n, c) }

// mayRunOn is fits for a node that has capacity.
func (l *workload) mayRunOn(n *node, c ceiling) bool {
	if !l.allows(n.pool) || n.cordoned {
		return false
	}
	return l.rules == nil || l.byZone[n.group.zone] <= c.inZone && l.byGroup[n.group.id].pods(n.place) <= c.onNode
}

// placeApart returns the best node of a sample below a ceiling, or nil. Unlike place, it also looks beyond the zones with the
// fewest pods, whose nodes may all be above the ceiling.
func (l *workload) placeApart(w *World, scored sample, c ceiling) *node {
	if l.rules.avoidsNode && c.onNode > 0 {
		if n := l.placeApart(w, scored, ceiling{0, c.inZone}); n != nil {
			return n
		}
	}
	best := candidate{}
	for i, g := range w.groups {
		if g.count == 0 || !l.allows(g.pool) || l.byZone[g.zone] > c.inZone {
			continue
		}
		s := l.byGroup[i].bestNode(g, scored)
		s.zone = l.byZone[g.zone]
		if s.node != nil && s.pods <= c.onNode && s.betterThan(best) {
			best = s
		}
	}
	return best.node
}

// reconsider has the scheduler try the waiting pods of a workload with rules again, because one of its pods or nodes is gone.
func (l *workload) reconsider() {
	if l.rules != nil && l.full {
		l.full = false
		l.plane.capacityGained = true
	}
}

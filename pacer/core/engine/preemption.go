package engine

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
)

// A gated pod cannot preempt. So the capacity that pods of lower priority take is capacity for it too: it is released, and the scheduler
// preempts them. The scheduler chooses the victims by its own ranking, and overwrites a nomination.

// victimsGoneWithin is how long a node keeps a place for a pod that preempts. It is twice the default grace period.
const victimsGoneWithin = time.Minute

// expendableBelow is the priority below which cluster-autoscaler takes a pod's place for free: the default of its
// --expendable-pods-priority-cutoff.
const expendableBelow = -10

// victimsOf returns, for the nodes on which preemption frees capacity for a pod of a group, what the pods of lower priority request.
func (s *snapshot) victimsOf(g *group) map[*node]Spare {
	var victims map[*node]Spare
	pool := s.cluster.poolNodes(g.Pool)
	for _, other := range s.cluster.sortedGroups() {
		if other.Priority >= g.Priority || other.Pinned {
			continue
		}
		for n := range s.cluster.nodes.eachOf(other.occupiedNodes(), pool, nil) {
			if victims == nil {
				victims = map[*node]Spare{}
			}
			victims[n] = victims[n].Plus(Spare{Pods: 1, Size: other.Size}, int(other.podCounts.perNode[n.index]))
		}
	}
	for n, freed := range victims {
		// The scheduler does not preempt while it sees capacity elsewhere. Otherwise one pod after the other would go there and pull.
		if s.spareOn(n).Plus(freed, 1).Takes(g.Size) == 0 || s.now.Sub(n.notPreemptedAt) < victimsGoneWithin {
			delete(victims, n)
		}
	}
	return victims
}

// preemptsPredictably reports whether the scheduler's choice of victims changes nothing for the pulls of a group: they are all on one
// node, or on nodes that have its images.
func (s *snapshot) preemptsPredictably(g *group, victims map[*node]Spare) bool {
	if len(victims) == 1 {
		return true
	}
	warm := s.nodesWithImages(nil, g, false)
	for n := range victims {
		if !warm.Has(n.index) {
			return false
		}
	}
	return true
}

// placesOfVictims returns how many more pods of a group can preempt, after those that have lost their gate.
func (s *snapshot) placesOfVictims(g *group, victims map[*node]Spare) (places int) {
	for n, freed := range victims {
		places += s.withinRules(g, n, g.revision.podsOn(n), s.spareOn(n).Plus(freed, 1).Takes(g.Size))
	}
	for _, other := range s.cluster.groupsThatAre(withoutNodes) {
		if other.Pool == g.Pool && other.Priority >= g.Priority {
			places -= len(other.unbound.pods) - other.inboundPods()
		}
	}
	return places
}

// mustPreempt reports whether new nodes are no alternative for the pods of a group. Pods of lower priority that wait without a gate
// would fill them, and cluster-autoscaler adds none while it sees expendable pods.
func (s *snapshot) mustPreempt(g *group) bool {
	pool := s.cluster.poolNodes(g.Pool)
	isKarpenter := s.cluster.pools[g.Pool].Growth.Announced
	waiting := 0
	for _, other := range s.cluster.sortedGroups() {
		if other.Priority >= g.Priority || other.Pinned {
			continue
		}
		if other.Priority < expendableBelow && !isKarpenter && other.occupiedNodes().CountUpTo(1, pool) > 0 {
			return true
		}
		if s.cluster.poolNodes(other.Pool).CountUpTo(1, pool) > 0 {
			waiting += len(other.unschedulable) * g.Size.placesTakenBy(other.Size)
		}
	}
	return waiting > g.podsPerNewNode()
}

// endPreemptions frees the places of pods whose victims have not gone in time.
func (c *cluster) endPreemptions(now time.Time) {
	for _, g := range c.groupsThatAre(withoutNodes) {
		if len(g.inbound) == 0 {
			continue
		}
		for _, p := range slices.Clone(g.unschedulable) {
			if p.promisedNode != nil && stamp.Of(now).Sub(p.unschedulableSince) >= victimsGoneWithin {
				p.promisedNode.notPreemptedAt = now
				g.count(p, -1)
				p.promisedNode = nil
				g.count(p, 1)
			}
		}
	}
}

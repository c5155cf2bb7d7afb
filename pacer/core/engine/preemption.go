package engine

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
)

// A gated pod cannot preempt. So the room that pods of lower priority take is room for it too: it is nominated for that node and
// released, and the scheduler preempts them.

// victimsGoneWithin is how long a node keeps a place for a pod that preempts. It is twice the default grace period.
const victimsGoneWithin = time.Minute

// victimsOf returns, for the nodes on which preemption makes room for a pod of a group, what the pods of lower priority request.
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
		// The scheduler does not preempt while it sees room elsewhere. Otherwise one pod after the other would go there and pull.
		if s.spareOn(n).Plus(freed, 1).Takes(g.Size) == 0 || s.now.Sub(n.notPreemptedAt) < victimsGoneWithin {
			delete(victims, n)
		}
	}
	return victims
}

// endPreemptions frees the places of pods whose victims have not gone in time.
func (c *cluster) endPreemptions(now time.Time) {
	for _, g := range c.sortedGroups() {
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

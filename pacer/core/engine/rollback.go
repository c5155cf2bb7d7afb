package engine

import (
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/plan"
)

// rollbackNeed returns what it would cost now to roll back every rollout that is under way, by account index.
func (s *snapshot) rollbackNeed() []core.Units {
	need := make([]core.Units, len(s.accounts))
	var charges []charge
	for _, g := range s.cluster.groupsThatAre(expecting) {
		if len(g.Back) == 0 || g.Lane != LaneNormal {
			continue
		}
		uses := s.cluster.resolveUses(g.Back)
		pods := g.startingPods() + len(g.pulled.pods) + g.podsToCome()
		if g.Follow != nil && !g.Follow.Unsure {
			pods = s.rollbackNodes(g, uses, pods)
		}
		charges = s.prices.appendImageCharges(charges[:0], uses, s.cluster.poolNodes(g.Pool), pods)
		for _, c := range charges {
			need[c.account.index] += c.ask.UpTo(pods)
		}
	}
	return need
}

// rollbackNodes returns how many nodes would pull if that many pods of a group went back to some images. Nodes with these
// images come first, and the new pods leave their capacity there to the old ones.
func (s *snapshot) rollbackNodes(g *group, back []use, pods int) int {
	warm := s.cluster.nodesHavingImages(nil, g, back, true)
	following := plan.Following{Pods: pods, MinNodes: g.Follow.MinNodes}
	for n := range s.cluster.nodes.each(warm) {
		if capacity := s.takes(n, g.Size) + g.revision.podsOn(n); capacity > 0 {
			following.Capacity += capacity
			following.Fresh++
		}
	}
	return following.Seeds(func(yield func(int) bool) {
		for n := range s.cluster.nodes.emptiest(s.cluster.nodesWithCapacity(g.Pool, g.Size), warm) {
			if !yield(s.takes(n, g.Size)) {
				return
			}
		}
	})
}

package engine

import (
	"slices"

	"github.com/pullpace/pace/pacer/core/plan"
)

// wastesPrePull reports whether the held deletion of a stand-in had better pass on its quota alone. CRI-O charges a replacement with
// imagePullPolicy Always even for an image that its node has. If the registry has that image and nothing fails, a pre-pull proves
// little. It is worth a second unit only far from a known limit, because a registry that reports no limit may still have one.
//
// Example: a StatefulSet has 16 pods left to replace, and 20 of 50 pulls are left. With pre-pulls, the quota would cover 10 pods.
func (s *snapshot) wastesPrePull(standIn *pod) bool {
	g := standIn.group.Get()
	n := standIn.node.Get()
	if n == nil || !n.AlwaysCosts {
		return false
	}
	paysAgain := func(pull Pull) bool {
		a := s.named(pull.Account)
		return g.use(pull.Image).Always && pull.Units > 0 && (a.unlimited || plan.Headroom(s.free(a, g.Class), a.ledger.Limit()) < pull.Units)
	}
	mayFail := func(pull Pull) bool {
		a := s.named(pull.Account)
		_, wasPulled := s.cluster.nodes.firstSeen[pull.Image]
		return !(wasPulled || s.cluster.images.exists(pull.Image)) || !a.breaker.Closed() || !a.supply.Serves()
	}
	fails := func(r *revision) bool {
		return slices.ContainsFunc(r.groups, func(member *group) bool { return member.failing > 0 })
	}
	pulls := s.prices.newPulls(g, n)
	return slices.ContainsFunc(pulls, paysAgain) && !slices.ContainsFunc(pulls, mayFail) && !slices.ContainsFunc(g.revision.owner.revisions, fails)
}

package engine

import (
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
	"github.com/pullpace/pace/pacer/core/quota"
)

// A pod with imagePullPolicy Always sends a HEAD request even on a node that has its image. On a quota of pulls that costs
// nothing, but some registries throttle it while the account is empty. Such a pod waits while its HEAD would be throttled, or goes to
// a node whose account has quota left. See also lastunit.go, and starts.go for limits on requests.

// headOutlook looks at every claim, so it is computed only on demand.
func (s *snapshot) headOutlook(a *accountState) quota.HeadOutlook {
	if !a.headsKnown {
		a.heads = a.ledger.HeadOutlook(s.now)
		a.headsKnown = true
	}
	return a.heads
}

// headNeedsQuota reports whether a HEAD for an image succeeds only while the account has quota left. It does not if a
// mirror or another node answers, or if the image is exempt. On a contested account no probe shows the moments in which a
// HEAD succeeds, so pods have to try.
func (s *snapshot) headNeedsQuota(image core.Image, a *accountState) bool {
	if a.account.Settings.Mirrored || a.contested {
		return false
	}
	return s.headOutlook(a).NeedsQuota && s.prices.price(image, a.account) > 0
}

// throttlesHead reports whether a HEAD for an image would be throttled now.
func (s *snapshot) throttlesHead(image core.Image, a *accountState) bool {
	return s.headNeedsQuota(image, a) && s.headOutlook(a).Soon <= a.used
}

// throttledNodes returns the nodes of the group's pool where the HEAD of one of its pods would be throttled, and the
// accounts of those nodes.
func (s *snapshot) throttledNodes(g *group) (nodes bitset.Set, accounts []*accountState) {
	uses := s.cluster.uses(g)
	for i := range uses {
		u := &uses[i]
		if !u.always {
			continue
		}
		left := s.cluster.poolNodes(g.Pool)
		for _, a := range u.accounts {
			charged := s.cluster.nodes.behind(a.Egress)
			if s.throttlesHead(u.image, s.of(a)) && left.CountUpTo(1, charged) > 0 {
				nodes.AddAll(left.And(charged))
				accounts = append(accounts, s.of(a))
			}
			if len(u.accounts) > 1 {
				left = left.Without(charged)
			}
		}
	}
	return nodes, accounts
}

// nodesWithImages returns the nodes where a pod of the group can start now without a pull: those of nodesHavingImages where
// its HEAD would not be throttled. It reuses the memory of buffer.
func (s *snapshot) nodesWithImages(buffer bitset.Set, g *group, pulling bool) bitset.Set {
	nodes := s.cluster.nodesHavingImages(buffer[:0], g, s.cluster.uses(g), pulling)
	if throttled, _ := s.throttledNodes(g); len(throttled) > 0 {
		return nodes.Without(throttled)
	}
	return nodes
}

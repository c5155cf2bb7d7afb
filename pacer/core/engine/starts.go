package engine

import (
	"slices"

	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
)

// A runtime asks the registry for a tag even if it then downloads nothing: with imagePullPolicy Always, or if its node is still
// pulling the image for another pod. The engine calls that a start. It is free on a quota of pulls, and counts against a limit on
// requests. If the ledger knows such a limit, a start costs units like a pull. Otherwise its rate may be measured; see
// [startRateConstraint].
//
// Example: the limit is 5 requests a second, and each start sends 2. 200 pods with Always take 80 s on nodes that have their image.
// With two init containers of that image they take 240 s, because the kubelet asks for each container.

// addStarts completes the charges for the images of a group.
func (p prices) addStarts(charges []charge, g *group) {
	uses := p.cluster.uses(g)
	for i := range charges {
		c := &charges[i]
		u := &uses[slices.IndexFunc(uses, func(u use) bool { return u.image == c.ask.Image })]
		// On CRI-O, the first request of each pod is charged as a pull. Only its repeats are starts.
		start := p.startChargeOf(g, u, c.account, c.ask.EachPod && u.repeats > 0)
		if !start.counts() {
			continue
		}
		var ready bitset.Set // where a pod does not ask
		if !u.always {
			ready = p.cluster.nodes.having(u)
		}
		if p.cluster.poolNodes(g.Pool).CountUpTo(1, p.cluster.nodes.behind(c.account.Egress), ready) > 0 {
			c.start = start
		}
	}
}

// startChargeOf returns how a start of a group from an image counts on an account. For byGet, see [prices.askPrice].
func (p prices) startChargeOf(g *group, u *use, a *account, byGet bool) startCharge {
	start := startCharge{use: u, price: p.askPrice(u.image, a, byGet), measured: u.always && a.startRateApplies(p.now.Time(), g)}
	if start.price == 0 && !start.measured {
		return startCharge{}
	}
	return start
}

// counts reports whether pods may cause starts that count against a limit.
func (s startCharge) counts() bool { return s.use != nil }

// repeatsOf returns how many starts that many pods cause after their first request for the image, wherever they run.
func (s startCharge) repeatsOf(pods int) int { return pods * s.use.repeats }

package engine

import (
	"slices"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
)

// A runtime asks the registry for a tag even if it then downloads nothing: with imagePullPolicy Always, or if its node is still
// pulling the image for another pod. The engine calls that a start. It is free on a quota of pulls, and counts against a limit on
// requests. If the ledger knows such a limit, a start costs units like a pull. Otherwise its rate may be measured; see
// [startRateConstraint].
//
// Example: the limit is 5 requests a second, and each start sends 2. 200 pods with Always take 80 s on nodes that have their image.

// startPrice returns what a start from an image costs an account. Behind a mirror, nobody knows whether it reaches the registry.
func (p prices) startPrice(image core.Image, a *account) core.Units {
	units := a.ledger.PerStart()
	if units == 0 || a.ledger.Shares() || p.cluster.images.isExempt(image, a) {
		return 0
	}
	return units
}

// addStarts completes the charges for the images of a group.
func (p prices) addStarts(charges []charge, g *group) {
	uses := p.cluster.uses(g)
	for i := range charges {
		c := &charges[i]
		u := &uses[slices.IndexFunc(uses, func(u use) bool { return u.image == c.ask.Image })]
		start := p.startChargeOf(g, u, c.account)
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

// startChargeOf returns how a start of a group from an image counts on an account.
func (p prices) startChargeOf(g *group, u *use, a *account) startCharge {
	start := startCharge{use: u, price: p.startPrice(u.image, a), measured: u.always && a.startRateApplies(p.now.Time(), g)}
	if start.price == 0 && !start.measured {
		return startCharge{}
	}
	return start
}

// counts reports whether pods may cause starts that count against a limit.
func (s startCharge) counts() bool { return s.use != nil }

// startsFor returns how many of that many pods may ask the registry without a pull of their own, after some earlier pods.
func (c *charge) startsFor(earlier, pods int) int {
	if !c.start.counts() {
		return 0
	}
	return pods - c.pullsFor(earlier, pods)
}

// startsOf returns how many starts n more pods of a candidate may cause for one image.
func (c *candidate) startsOf(charge *charge, n int) int {
	if !charge.start.counts() || c.next == nil {
		return charge.startsFor(c.podsAnywhere(), n)
	}
	u := charge.start.use
	node := c.targets.node(c.next)
	pulls := slices.ContainsFunc(c.nextPulls, func(pull Pull) bool { return pull.Image == u.image })
	if pulls || u.accountOn(node) != charge.account || (!u.always && u.presentOn(node)) {
		return 0
	}
	return n
}

// hasStarts reports whether n more pods of a candidate may cause a start that counts against a limit.
func (c *candidate) hasStarts(n int) bool {
	for i := range c.charges {
		if c.startsOf(&c.charges[i], n) > 0 {
			return true
		}
	}
	return false
}

// plannedStarts returns how many starts that many more pods of a candidate will cause for one image. Pods that follow their image
// wait for the end of a pull rather than join it.
func (c *candidate) plannedStarts(charge *charge, pods int) int {
	switch {
	case c.targets == nil || c.noTargets:
		return charge.startsFor(c.podsAnywhere(), pods)
	case charge.start.counts() && charge.start.use.always:
		return max(0, pods-c.targets.plan.Pulls)
	}
	return 0
}

// joiningIsStart reports whether a pod of the group would be charged for a start on a node only because it pulls its images.
func (p prices) joiningIsStart(g *group, n *node) bool {
	return slices.ContainsFunc(p.cluster.uses(g), func(u use) bool {
		a := u.accountOn(n)
		return a != nil && !u.always && !u.presentOn(n) && p.startPrice(u.image, a) > 0
	})
}

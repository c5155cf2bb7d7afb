package engine

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

// A pod with imagePullPolicy Always sends a HEAD request even on a node that has its image. That costs nothing, but some
// registries throttle it while the account is empty. Two rules follow:
//
//   - Such a pod waits while its HEAD would be throttled, or goes to a node whose account has quota left.
//   - The last unit of an account is spent last: after the pods that only need the account not to be empty.
//
// Example: 55 workloads of 8 pods roll out on 100 pulls. 99 pulls start all 392 pods of 49 workloads, and half of the
// next. If the 100th went at once, only the 100 pods that pull would start.

// headOutlook returns the outlook as of the last turn. It looks at every claim, so it is computed only on demand.
func (p *prices) headOutlook(a *account) quota.HeadOutlook {
	if !a.tally.headsKnown {
		ledger := a.currentLedger()
		a.tally.heads = ledger.HeadOutlook(p.pricedAt)
		a.tally.headsKnown = true
	}
	return a.tally.heads
}

// headNeedsQuota reports whether a HEAD for an image succeeds only while the account has quota left. It does not if a
// mirror or another node answers, or if the image is exempt. On a contested account no probe shows the moments in which a
// HEAD succeeds, so pods have to try.
func (p *prices) headNeedsQuota(image core.Image, a *account) bool {
	if a.Settings.Mirrored || a.tally.contested {
		return false
	}
	return p.headOutlook(a).NeedsQuota && p.price(image, a) > 0
}

// throttlesHead reports whether a HEAD for an image would be throttled now. a may be nil.
func (p *prices) throttlesHead(image core.Image, a *account) bool {
	return a != nil && p.headNeedsQuota(image, a) && p.headOutlook(a).Soon <= a.tally.used
}

// throttledNodes returns the nodes of the group's pool where the HEAD of one of its pods would be throttled, and the
// accounts of those nodes.
func (p *prices) throttledNodes(g *group, uses []use) (nodes bitset, accounts []*account) {
	for i := range uses {
		use := &uses[i]
		if !use.always {
			continue
		}
		left := p.poolNodes(g.Pool)
		for _, a := range use.accounts {
			charged := *p.nodes.egressSet(a.Egress)
			if p.throttlesHead(use.image, a) && left.countUpTo(1, charged) > 0 {
				nodes.addAll(left.and(charged))
				accounts = append(accounts, a)
			}
			if len(use.accounts) > 1 {
				left = left.without(charged)
			}
		}
	}
	return nodes, accounts
}

// coversPool reports whether a set has every node of the group's pool.
func (p *prices) coversPool(g *group, nodes bitset) bool {
	return p.poolNodes(g.Pool).countUpTo(1, p.nodes.alive, nodes) == 0
}

// waitsForHeadOn reports whether a pod must not go to a seat now, because its HEAD would be throttled there.
//
// A pod with imagePullPolicy IfNotPresent sends a HEAD too if it joins a running pull. It waits only for the end of that
// pull, and only if the registry is proven to throttle.
func (t *payments) waitsForHeadOn(c *candidate, seat *seat) bool {
	for i := range c.uses {
		use := &c.uses[i]
		if !use.always && seat.pullingSince == noTime {
			continue
		}
		a := use.accountOn(seat.node)
		if !t.engine.throttlesHead(use.image, a) || c.paysTo(a) {
			continue
		}
		if use.always || t.engine.headOutlook(a).Proven && !use.presentOn(seat.node) {
			t.holdForHead(c, a)
			return true
		}
	}
	return false
}

// paysTo reports whether the pod on nextSeat needs a unit of the account. If it gets one, the account is not empty.
func (c *candidate) paysTo(a *account) bool {
	return c.nextSeat != nil && slices.ContainsFunc(c.nextCost, func(cost Cost) bool { return cost.Account == a.ID })
}

// waitsForHead reports whether n pods must wait although they may have their units, because their HEAD would be
// throttled. If it would be on some nodes only, the pods prefer the others.
func (t *payments) waitsForHead(c *candidate, n int) bool {
	if c.Pinned {
		return false // a node runs other pods too
	}
	if c.nextSeat != nil {
		return t.waitsForHeadOn(c, c.nextSeat)
	}
	throttled, accounts := t.engine.throttledNodes(c.group, c.uses)
	for _, a := range accounts {
		if slices.ContainsFunc(c.costOf(n), func(cost Cost) bool { return cost.Account == a.ID }) {
			continue // the pods wait for a unit of it anyway
		}
		if len(c.wave.nodes) == 0 && t.preferOthers(c, throttled) {
			return false
		}
		if len(c.wave.nodes) == 0 || slices.ContainsFunc(c.wave.nodes, t.engine.isIn(throttled)) {
			t.holdForHead(c, a)
			return true
		}
	}
	return false
}

// preferOthers lets the pods of a candidate prefer nodes with capacity that are not in a set. It returns false if there
// are none.
func (t *payments) preferOthers(c *candidate, avoided bitset) bool {
	for n := range t.engine.nodes.eachBut(t.engine.poolNodes(c.Pool), avoided) {
		if n.usable() && n.takes(c.Size) > 0 && len(c.wave.nodes) < maxPreferred {
			c.wave.nodes = append(c.wave.nodes, n.ID)
		}
	}
	return len(c.wave.nodes) > 0
}

// isIn returns a function that reports whether a node is in a set.
func (c *cluster) isIn(nodes bitset) func(core.NodeID) bool {
	return func(id core.NodeID) bool { return nodes.has(c.nodes.find(id).index) }
}

// holdForHead notes that a candidate waits until an account is no longer empty. That has the account probed often.
func (t *payments) holdForHead(c *candidate, a *account) {
	c.blockedOn = a.ID
	c.reason = t.whyShort(c, a, 1)
	if c.reason == core.Reserve {
		c.reason = core.WaitingForBudget
	}
	if !slices.Contains(c.accounts, a) {
		c.accounts = append(c.accounts, a)
	}
}

// keepsLastUnit reports whether spending that many units would empty an account while pods still have to send a HEAD.
func (t *payments) keepsLastUnit(a *account, units core.Units) bool {
	if units >= a.tally.ceiling {
		return false // no wait would leave a unit beside these
	}
	outlook := t.engine.headOutlook(a)
	if !outlook.NeedsQuota || outlook.Finally-a.tally.used > units {
		return false
	}
	return slices.ContainsFunc(t.engine.sortedGroups(), func(g *group) bool { return t.awaitsHeads(g, a) })
}

// awaitsHeads reports whether pods of a group are about to send a HEAD to an account without a pull of their own.
func (t *payments) awaitsHeads(g *group, a *account) bool {
	if g.Pinned || len(g.held.pods)+len(g.unbound.pods)+len(g.bound.pods)+max(g.More, 0) == 0 {
		return false
	}
	always, joins := false, false
	for _, use := range t.engine.uses(g) {
		if slices.Contains(use.accounts, a) && t.engine.headNeedsQuota(use.image, a) {
			always = always || use.always
			joins = t.engine.headOutlook(a).Proven
		}
	}
	switch {
	case (always || joins) && g.joinsPulls():
		return true
	case !always:
		return false
	case len(g.held.pods) > 0 && t.goesWithoutPull(&g.candidate):
		return true
	}
	return t.startsOnWarmNodes(g)
}

// joinsPulls reports whether a pod of the group waits for the pull of another, or is on its way to do so. A kubelet that
// pulls one image at a time sends its HEAD only after that pull.
func (g *group) joinsPulls() bool {
	for n, pods := range g.inbound {
		if pods > 1 || n.pullingSince(g) != notYet {
			return true
		}
	}
	return slices.ContainsFunc(g.bound.pods, func(p *pod) bool {
		return len(p.failures) == 0 && slices.ContainsFunc(p.pulls, func(running *pull) bool { return running.pods[0] != p })
	})
}

// goesWithoutPull reports whether this turn has released pods of a candidate that cause no pull, or can still do so.
func (t *payments) goesWithoutPull(c *candidate) bool {
	if c.granted > c.paid {
		return true
	}
	s := c.seats
	if s == nil || c.Paused || t.mayGo(c) <= 0 || s.toPlace <= s.minNodes-s.nodesUsed {
		return false
	}
	if reason, _ := t.stoppedBy(c); reason == core.ImageFailing {
		return false
	}
	return slices.ContainsFunc(s.warm, func(warm seat) bool { return s.room(&warm) > 0 })
}

// nextPodsWithin is how long the last unit is kept for the next pods of a rollout or of the scheduler. A rollout that is
// stuck must not keep it for ever.
const nextPodsWithin = 5 * time.Minute

// startsOnWarmNodes reports whether pods of a group are starting on nodes that have its images, or soon will: they are on
// their way, or the rollout creates them as soon as earlier ones are ready.
func (t *payments) startsOnWarmNodes(g *group) bool {
	until := g.heldSince.Add(nextPodsWithin)
	if !t.now.Before(until) {
		return false
	}
	starts := slices.ContainsFunc(g.bound.pods, func(p *pod) bool { return len(p.pulls) == 0 && len(p.failures) == 0 })
	unplaced := len(g.unbound.pods) > len(g.unschedulable)+g.inboundPods()
	more := g.More > 0 && len(g.held.pods) == 0
	for n := range t.engine.nodes.each(t.engine.nodesHavingImages(nil, g, t.engine.uses(g), true)) {
		if starts {
			break
		}
		starts = g.inbound[n] > 0 || (unplaced || more) && g.roomOn(n, g.revision.podsOn(n)) > 0
	}
	if starts {
		t.wakeAt(until)
	}
	return starts
}

// sentOnlyHead reports whether a pod's attempt at an image needed nothing but a HEAD request.
func (c *cluster) sentOnlyHead(p *pod, image core.Image) bool {
	g, n := p.group.get(), p.node.get()
	if g == nil || n == nil {
		return false
	}
	return slices.ContainsFunc(c.uses(g), func(u use) bool { return u.image == image && u.always && u.presentOn(n) })
}

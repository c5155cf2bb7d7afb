package engine

import (
	"slices"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
)

// The pods of a pinned group stand for held nodes, held deletions or pre-pulls. Each has its node, so only their order is chosen.

// grantNode releases the next held node that the constraints allow. A node that waits for one egress group does not
// stop those of another.
func (p *placer) grantNode(c *candidate) (core.Units, bool) {
	nodes := c.firstInLine[:min(len(c.firstInLine), 1)]
	if len(nodes) == 0 {
		if c.group.prePulls() && !p.mayPrePull(c) {
			return 0, false
		}
		nodes = c.heldNodes.firstOfEachZone()
	}
	for i := range nodes {
		reason := c.reason
		account := c.blockedOn
		p.cycle.chooseNodes(c, nodes[i:i+1])
		if units, ok := p.constraints.release(p.cycle, c, 1); ok {
			return units, true
		}
		if i > 0 { // people see what the first one waits for
			c.hold(reason, account)
		}
	}
	c.heldNodes.next = nil
	return 0, false
}

// mayPrePull reports whether images may go to nodes before pods need them. Each workload first gets one such node,
// since a release needs that.
func (p *placer) mayPrePull(c *candidate) bool {
	if p.cycle.firstNodesOnly && p.onSomeNode(c) {
		return false
	}
	return p.leavesEnough(c)
}

// onSomeNode reports whether a node has the images of a candidate or gets them.
func (p *placer) onSomeNode(c *candidate) bool {
	cluster := p.cycle.cluster
	return c.granted > 0 || !cluster.nodesHavingImages(nil, c.group, cluster.uses(c.group), true).IsEmpty()
}

// leavesEnough reports whether the accounts keep enough for rollouts and scale-ups under way, whose pods are still to
// be created.
func (p *placer) leavesEnough(c *candidate) bool {
	for _, a := range c.accounts {
		if !a.unlimited && p.cycle.snapshot.free(a, c.group.Class) <= p.unitsToCome(a) {
			c.hold(core.WaitingForBudget, a.account.ID)
			return false
		}
	}
	return true
}

// unitsToCome returns what these pods may need of an account. It is counted once a cycle, when all others had their
// units.
func (p *placer) unitsToCome(a *accountState) core.Units {
	if a.toComeKnown {
		return a.unitsToCome
	}
	a.toComeKnown = true
	cy := p.cycle
	for _, c := range cy.candidates {
		if c.group.More <= 0 || c.group.Pinned {
			continue
		}
		for i := range c.charges {
			if charge := &c.charges[i]; charge.account == a.account && charge.ask.Pulls() {
				a.unitsToCome += c.need(charge, c.podsWanted())
			}
		}
	}
	var charges []charge
	for _, g := range cy.cluster.groupsThatAre(expecting) {
		if g.More <= 0 || g.Pinned || len(g.held.pods) > 0 {
			continue
		}
		charges = cy.snapshot.prices.appendCharges(charges[:0], g, &cy.unbound.pending)
		for _, charge := range charges {
			if charge.account == a.account && charge.ask.Pulls() {
				a.unitsToCome += charge.ask.UpTo(g.More)
			}
		}
	}
	return a.unitsToCome
}

// releaseWarmNodes releases the held nodes that need no pull.
func (p *placer) releaseWarmNodes(c *candidate) {
	cy := p.cycle
	mayBeWarm := cy.cluster.withoutColdNodes(c.heldNodes.queue.nodes, c.group)
	if mayBeWarm.IsEmpty() {
		return
	}
	warm := c.heldNodes.matching(func(held *pod) bool { return mayBeWarm.Has(held.node.Get().index) && len(p.pullsOf(c, held)) == 0 })
	if cy.releasable(c) >= len(warm) {
		cy.releaseThese(c, warm, c.freeReason())
	}
}

// pullsOf lists the pulls that a held node will begin.
func (p *placer) pullsOf(c *candidate, held *pod) []Pull {
	return p.cycle.snapshot.prices.newPulls(c.group, held.node.Get())
}

// releaseHopelessNodes releases a held node whose units will not come before its hold ends: waiting would only cost
// time. Such nodes start one at each refill from the beginning, and not all at once when their holds end.
func (p *placer) releaseHopelessNodes(c *candidate) {
	cy := p.cycle
	if !c.group.Pinned || c.group.PullsFirst || c.group.Paused {
		return
	}
	if cy.releasable(c) <= 0 || cy.outOfReach(c) {
		return
	}
	if needed := p.neededAtOnce(c); len(needed) > 0 {
		cy.releaseThese(c, needed, core.Hopeless)
		return
	}
	if mirrored := p.neededBehindMirror(c); len(mirrored) > 0 {
		cy.releaseThese(c, mirrored, core.Budget)
		return
	}
	need := map[core.AccountID]core.Units{}
	for held := range c.heldNodes.oldestFirst() {
		if held.holdUntil == stamp.None {
			continue
		}
		pulls := p.pullsOf(c, held)
		for _, pull := range pulls {
			need[pull.Account] += pull.Units
			a := cy.snapshot.named(pull.Account)
			short := need[pull.Account] - max(0, cy.snapshot.free(a, c.group.Class))
			if short <= 0 || !a.usable || a.account.Paused {
				continue
			}
			if paidAt := a.ledger.Expected(cy.now, short).From; stamp.Of(paidAt) > held.holdUntil {
				if cy.forceRelease(pulls) {
					cy.releaseThese(c, []*pod{held}, core.Hopeless)
				}
				return
			}
		}
	}
}

// neededBehindMirror returns the held nodes that pods wait for, and whose images a mirror has. While a cache fills, pulls are booked at
// their full price, so the reservations of those pods would keep their own nodes tainted.
func (p *placer) neededBehindMirror(c *candidate) []*pod {
	cy := p.cycle
	mayBeThrottled := func(charge charge) bool {
		a := cy.snapshot.of(charge.account)
		served := a.ledger.Shares() && cy.snapshot.prices.othersServe(charge.ask.Image, a.account)
		return a.account.Paused || !a.supply.Serves() || (!a.unlimited && !served)
	}
	if c.reason != core.WaitingForBudget || slices.ContainsFunc(c.charges, mayBeThrottled) {
		return nil
	}
	needed := c.heldNodes.matching(cy.onNeededNode)
	return needed[:min(len(needed), max(cy.mayStart(c), 0))]
}

// neededAtOnce returns the held nodes that pods wait for, and that lack an image which nobody pulls yet and the registry
// will not give soon. They should start: the pods there get their own images mostly from other nodes, and would wait with them.
func (p *placer) neededAtOnce(c *candidate) []*pod {
	if !slices.ContainsFunc(c.charges, func(charge charge) bool { return charge.account.ledger.Shares() }) {
		return nil
	}
	return c.heldNodes.matching(func(held *pod) bool {
		return p.cycle.onNeededNode(held) && slices.ContainsFunc(p.pullsOf(c, held), func(pull Pull) bool { return p.pullsInVain(c, pull) })
	})
}

// pullsInVain reports whether no node pulls an image yet that others would serve, and the account cannot soon pay for it.
func (p *placer) pullsInVain(c *candidate, pull Pull) bool {
	cy := p.cycle
	a := cy.snapshot.named(pull.Account)
	if !a.ledger.Shares() || a.account.Paused || a.unlimited {
		return false
	}
	short := pull.Units - cy.snapshot.free(a, c.group.Class)
	if short <= 0 || cy.firstPullsOf(pull.Image).nodes > 0 {
		return false
	}
	return a.ledger.Refused(cy.now) || (a.usable && !cy.snapshot.comeWithin(a, short, soonEnough))
}

package engine

import (
	"cmp"
	"slices"

	"github.com/pullpace/pace/pacer/core"
)

// These pods start although a constraint would hold them, because waiting would leave them worse off than without Pace.

// releaseExpired releases what is held for too long: all such nodes, and as many such pods as may start without quota. A
// node may run other things than what the limit keeps from it.
func (cy *cycle) releaseExpired(c *candidate) {
	g := c.group
	if !g.holdsEnded(cy.now) || cy.releasable(c) <= 0 {
		return
	}
	if g.PullsFirst && g.revision.failingPods > 0 {
		return // one node shows that the replacements could not start, so the others need not try
	}
	ended := g.held.matching(func(p *pod) bool { return p.holdEnded(cy.now) && !p.foreignGate && !p.releaseNow })
	slices.SortStableFunc(ended, func(p, q *pod) int {
		return cmp.Or(cmp.Compare(p.holdUntil, q.holdUntil), cmp.Compare(p.created, q.created))
	})
	if g.Pinned { // an autoscaler gives up on a node that has not started after 15 min
		cy.releaseThese(c, ended, core.HoldExpired)
		return
	}
	var pulls []Pull
	for _, charge := range c.charges {
		if charge.ask.Pulls() {
			pulls = append(pulls, Pull{Account: charge.ask.Account, Units: charge.ask.Price})
		}
	}
	n := 0
	for n < min(len(ended), cy.releasable(c)) && cy.forceRelease(pulls) {
		n++
	}
	cy.releaseThese(c, g.together(ended[:n]), core.HoldExpired)
}

// releaseHopeless releases pods that wait for hopeless accounts, which never catch up with demand. They start one by
// one, as units refill.
func (cy *cycle) releaseHopeless(c *candidate) {
	if !cy.waitsInVain(c) {
		return
	}
	for _, a := range c.accounts {
		if cy.now.Before(a.account.nextForcedAt) {
			cy.wakeAt(a.account.nextForcedAt)
			return
		}
	}
	n := 1
	if c.group.Whole {
		n = cy.releasable(c)
	}
	for _, a := range c.accounts {
		a.forced = true
	}
	cy.release(c, n, core.Hopeless)
}

// waitsInVain reports whether all accounts of a candidate are hopeless, and each may let one more pod start.
func (cy *cycle) waitsInVain(c *candidate) bool {
	if c.group.Paused || c.group.Pinned || len(c.accounts) == 0 {
		return false
	}
	mayWait := func(a *accountState) bool { return !a.ledger.Hopeless() || a.account.Paused || a.forced }
	return !slices.ContainsFunc(c.accounts, mayWait) && cy.releasable(c) > 0 && !cy.outOfReach(c)
}

package engine

import (
	"slices"

	"github.com/pullpace/pace/pacer/core"
)

// Without Pace, a service that needs few pulls often gets them before a large scale-up has used the quota. It must not lose that by
// waiting in line.

// smallShare divides a limit: a small scale-up needs at most a tenth of it.
const smallShare = 10

// isSmall reports whether a candidate adds few pods: even a pull for each of them is a tenth of each limit at most.
func (cy *cycle) isSmall(c *candidate) bool {
	return !slices.ContainsFunc(c.accounts, func(a *accountState) bool {
		return cy.leastCostIfSpread(c, a)*smallShare > a.ledger.Limit()
	})
}

// leastCostIfSpread returns what the pods of a candidate cost an account at least, if each of them pulls.
func (cy *cycle) leastCostIfSpread(c *candidate, a *accountState) (units core.Units) {
	for _, u := range cy.cluster.uses(c.group) {
		if slices.Contains(u.accounts, a.account) {
			units += core.Units(c.podsWanted()) * cy.snapshot.prices.leastPrice(u.image, a.account)
		}
	}
	return units
}

// releaseBeforeUngated releases a small candidate that would lose its pulls by waiting.
func (cy *cycle) releaseBeforeUngated(c *candidate) {
	if c.group.Paused || c.group.Pinned || !cy.losesByWaiting(c) {
		return
	}
	if reason, _ := cy.stoppedBy(c); reason == "" {
		cy.release(c, min(cy.mayStart(c), c.wave.pulls), core.Budget)
	}
}

// losesByWaiting reports whether the registry still has the quota for a small candidate, and the nodes of pods that Pace does not
// hold are about to take it.
//
// Example: 100 pulls remain, and the DaemonSets of 60 nodes that boot for other pods will ask for 120. A service that needs 6 gets them
// now, or in the next window.
func (cy *cycle) losesByWaiting(c *candidate) bool {
	if !cy.unbound.pending.bringNodes || !cy.isSmall(c) {
		return false
	}
	loses := false
	for _, a := range c.accounts {
		if !a.usable || a.unlimited || a.account.Paused || !a.breaker.Closed() {
			return false
		}
		cost := cy.leastCostIfSpread(c, a)
		free := cy.snapshot.free(a, c.group.Class)
		if free+a.ledger.Ungated() < cost {
			return false
		}
		loses = loses || free < cost
	}
	return loses
}

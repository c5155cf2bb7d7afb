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
func (t *turn) isSmall(c *candidate) bool {
	return !slices.ContainsFunc(c.accounts, func(a *accountState) bool {
		return t.leastCostIfSpread(c, a)*smallShare > a.ledger.Limit()
	})
}

// leastCostIfSpread returns what the pods of a candidate cost an account at least, if each of them pulls.
func (t *turn) leastCostIfSpread(c *candidate, a *accountState) (units core.Units) {
	for _, u := range t.cluster.uses(c.group) {
		if slices.Contains(u.accounts, a.account) {
			units += core.Units(c.podsWanted()) * t.snapshot.prices.leastPrice(u.image, a.account)
		}
	}
	return units
}

// releaseBeforeUngated releases a small candidate that would lose its pulls by waiting.
func (t *turn) releaseBeforeUngated(c *candidate) {
	if c.group.Paused || c.group.Pinned || !t.losesByWaiting(c) {
		return
	}
	if reason, _ := t.stoppedBy(c); reason == "" {
		t.release(c, min(t.mayGo(c), c.wave.pulls), core.Budget)
	}
}

// losesByWaiting reports whether the registry still has the quota for a small candidate, and the nodes of pods that Pace does not
// hold are about to take it.
//
// Example: 100 pulls remain, and the DaemonSets of 60 nodes that boot for other pods will ask for 120. A service that needs 6 gets them
// now, or in the next window.
func (t *turn) losesByWaiting(c *candidate) bool {
	if !t.unbound.pending.bringNodes || !t.isSmall(c) {
		return false
	}
	loses := false
	for _, a := range c.accounts {
		if !a.usable || a.unlimited || a.account.Paused || !a.breaker.Closed() {
			return false
		}
		cost := t.leastCostIfSpread(c, a)
		free := t.snapshot.free(a, c.group.Class)
		if free+a.ledger.Ungated() < cost {
			return false
		}
		loses = loses || free < cost
	}
	return loses
}

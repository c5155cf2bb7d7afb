package engine

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// A forced release starts a pod although its account has no quota for it, because it cannot wait any longer or only trying
// tells. Each account allows one at a time, as its units refill.

// mayForceRelease reports whether a pod may start without quota. If the registry throttled the last one that did, the next waits
// until there are units, or for a whole window. On a contested account it does not wait for that.
func (cy *cycle) mayForceRelease(a *accountState, units core.Units) bool {
	if a.forced || cy.now.Before(a.account.nextForcedAt) {
		return false
	}
	throttledAt := a.ledger.ThrottledAt()
	if a.contested || a.account.lastForcedAt.IsZero() || throttledAt.Before(a.account.lastForcedAt) {
		return true
	}
	window := a.ledger.Refill() * time.Duration(max(a.ledger.Limit(), 1))
	return cy.snapshot.free(a, core.ClassNodeCritical) >= units || cy.now.Sub(throttledAt) >= window
}

// forceRelease uses up the forced release of the accounts of some pulls. It returns false if one of them cannot let a pod or node start without
// quota now.
func (cy *cycle) forceRelease(pulls []Pull) bool {
	for _, pull := range pulls {
		if a := cy.snapshot.named(pull.Account); !a.unlimited && !cy.mayForceRelease(a, pull.Units) {
			return false
		}
	}
	for _, pull := range pulls {
		cy.snapshot.named(pull.Account).forced = true
	}
	return true
}

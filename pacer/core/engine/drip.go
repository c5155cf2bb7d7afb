package engine

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// A drip is a pod that starts although its account has no quota for it, because it cannot wait any longer or only trying
// tells. Each account allows one at a time, as its units refill.

// mayDrip reports whether a pod may start without quota. If the registry throttled the last one that did, the next waits
// until there are units, or for a whole window. On a contested account it does not wait for that.
func (t *turn) mayDrip(a *accountState, units core.Units) bool {
	if a.dripped || t.now.Before(a.account.nextDrip) {
		return false
	}
	throttledAt := a.ledger.ThrottledAt()
	if a.contested || a.account.lastDrip.IsZero() || throttledAt.Before(a.account.lastDrip) {
		return true
	}
	window := a.ledger.Refill() * time.Duration(max(a.ledger.Limit(), 1))
	return t.snapshot.free(a, core.ClassNodeCritical) >= units || t.now.Sub(throttledAt) >= window
}

// drip marks the accounts of some pulls as dripped. It returns false if one of them cannot let a pod or node start without
// quota now.
func (t *turn) drip(pulls []Pull) bool {
	for _, pull := range pulls {
		if a := t.snapshot.named(pull.Account); !a.unlimited && !t.mayDrip(a, pull.Units) {
			return false
		}
	}
	for _, pull := range pulls {
		t.snapshot.named(pull.Account).dripped = true
	}
	return true
}

package engine

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core/quota"
)

// Brief repeats the last decision with the accounts as they are now, if Decide would release and evict no pod either. Its cost does
// not depend on how many pods wait. If it returns false, call Decide.
func (e *Engine) Brief(now time.Time) (Decision, bool) {
	now = quota.Later(now, e.now)
	t := &e.last.turn
	acted := len(t.decision.Releases)+len(t.decision.Evictions)+len(t.decision.Copies) > 0
	if !e.last.repeats || acted || !now.Before(t.moreAt) || e.mayRebalance(now) {
		return Decision{}, false
	}
	mayChange := len(e.breakers.openRevisions)+len(e.breakers.failingNodes) > 0
	for i := range t.snapshot.accounts {
		a := &t.snapshot.accounts[i]
		mayChange = mayChange || a.givesMore(now) || a.breakerMoves(now)
	}
	e.last.current = false
	if mayChange {
		e.last.repeats = false
		return Decision{}, false
	}
	for i := range t.snapshot.accounts {
		a := &t.snapshot.accounts[i]
		a.account.ledger.Asked(now, a.awaited)
		a.account.ledger.Watch(now, a.demand.Held)
	}
	t.now = now
	t.snapshot.now = now
	explainer{turn: t, constraints: e.constraints}.tellAccounts()
	d := t.decision
	d.Wake = t.moreAt
	return d, true
}

// mayRebalance reports whether a look at how workloads are spread is due, and may find something to do.
func (e *Engine) mayRebalance(now time.Time) bool {
	isIdle := func(a *account) bool { return !isBusy(a) }
	return e.abilities != nil && !now.Before(e.spread.Next) && slices.ContainsFunc(e.cluster.accountList, isIdle)
}

package engine

import (
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

// startRateConstraint spaces out pods with imagePullPolicy Always, once their registry has throttled such starts and no stated limit
// accounts for them.
type startRateConstraint struct{}

func (startRateConstraint) Allow(r Request) Verdict {
	cy := r.cycle
	c := r.candidate
	allowed := Unbounded
	for i := range c.charges {
		charge := &c.charges[i]
		if !charge.start.measured {
			continue
		}
		allowed = 1
		if c.startsOf(charge, r.pods) == 0 {
			continue
		}
		a := cy.snapshot.of(charge.account)
		a.awaited = true
		if due := a.account.startRate.Due(cy.now, a.startsToCome+1); due.After(cy.now) {
			c.awaitsStartRate = true
			return Verdict{Reason: core.RegistryBusy, Account: a.account.ID, RetryAt: due}
		}
	}
	return Verdict{Pods: allowed}
}

func (startRateConstraint) Reserve(Request) {} // the cycle counts the starts of released pods

// Headroom lets half of the starts pass that the registry serves at once, because admission does not see those of the last seconds.
func (startRateConstraint) Headroom(u Usage) core.Units {
	a := u.state
	if a.account.measuredStartRate(u.cycle.now) == nil {
		return Unbounded
	}
	return core.Units(max(0, a.account.startRate.Free(u.cycle.now)-a.startsToCome)/2) * quota.MaxPerPull
}

func (startRateConstraint) Gates(*Group) bool { return false }

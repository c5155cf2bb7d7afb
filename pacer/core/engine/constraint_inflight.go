package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

// inFlightConstraint bounds the pulls in flight on an account, across workloads and pre-pulls. The bound is
// declared, or measured where the registry states no rate limit.
type inFlightConstraint struct{}

func (inFlightConstraint) Allow(r Request) Verdict {
	cy := r.cycle
	if !cy.snapshot.boundsPulls {
		return Verdict{Pods: Unbounded}
	}
	for _, next := range r.Pulls() {
		a := next.Usage.state
		bound := a.supply.MaxInFlight
		// A held node keeps all its pods from starting, which a limit that is only measured does not justify.
		g := r.candidate.group
		learned := limitApplies(a.learned, g) && !g.standsForNodes()
		if bound == 0 || (a.account.MaxInFlight == 0 && !learned) {
			continue
		}
		hold := Verdict{Reason: core.RegistryBusy, Account: a.account.ID}
		if learned && cy.now.Before(a.account.learner.NotBefore()) {
			hold.RetryAt = a.account.learner.NotBefore()
			return hold
		}
		// Pods that need more pulls than the bound start when nothing else is in flight.
		if inFlight := cy.snapshot.pullsInFlight(a) + cy.snapshot.delayedPullsOf(a, r.candidate.group); inFlight > 0 && inFlight+next.Pulls > bound {
			hold.RetryAt = cy.now.Add(CycleIdle) // stuck pulls stop counting without an event
			cy.expireAt(cy.now)
			return hold
		}
	}
	return Verdict{Pods: 1}
}

func (inFlightConstraint) Reserve(Request) {} // the cycle counts the pulls of released pods

// Headroom lets as many pods pass as may pull at once. None pass while the registry is strained or fails: the successors of pods
// that were moved need the gate to reach their node.
func (inFlightConstraint) Headroom(u Usage) core.Units {
	a := u.state
	pulls := cmp.Or(a.supply.MaxInFlight, Unbounded)
	if a.learned != nil && a.learned.InFlight > 0 && a.account.MaxInFlight == 0 {
		pulls /= 2 // a measured bound may stand for a rate, and ungated pods begin their pulls all at once
	}
	isDelayed := func(p *pull) bool { return p.isDelayed(u.cycle.snapshot.prices.now) }
	switch {
	case a.account.MaxInFlight > 0 && slices.ContainsFunc(a.account.pulls, isDelayed):
		return 0 // admission cannot tell whom these pulls count against
	case !a.supply.Serves(), a.account.Learn && !a.supply.QuietFor(time.Minute):
		return 0
	case pulls == Unbounded && a.learned != nil:
		pulls = u.cycle.cluster.manyPulls()
	case pulls == Unbounded:
		return Unbounded
	}
	return core.Units(max(0, pulls-u.InFlight())) * quota.MaxPerPull
}

func (inFlightConstraint) Gates(*Group) bool { return false }

package engine

import (
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
)

// breakerConstraint holds pods while the circuit breaker of their revision or of an account is open. A half-open breaker
// lets one pod try.
type breakerConstraint struct{}

func (breakerConstraint) Allow(r Request) Verdict {
	cy := r.cycle
	c := r.candidate
	if !cy.snapshot.breakerOpen && cy.snapshot.openBreakerOf(c.group.revision) == nil {
		return Verdict{Pods: Unbounded}
	}
	if reason, account := cy.stoppedBy(c); reason != "" && !ignoresBreaker(c, reason) {
		return Verdict{Reason: reason, Account: account}
	}
	return Verdict{Pods: 1}
}

// Reserve notes that the released pod is the one that half-open breakers try.
func (breakerConstraint) Reserve(r Request) {
	cy := r.cycle
	g := r.candidate.group
	if cy.snapshot.openBreakerOf(g.revision) != nil {
		if cy.triedRevisions == nil {
			cy.triedRevisions = map[*revision]bool{}
		}
		cy.triedRevisions[g.revision] = true
	}
	if !cy.snapshot.breakerOpen {
		return
	}
	for a := range cy.snapshot.prices.payers(g, func(a *account) bool { return !cy.snapshot.of(a).breaker.Closed() }) {
		cy.snapshot.of(a).trialGoes = true
	}
}

func (breakerConstraint) Headroom(u Usage) core.Units {
	if u.state.breaker.Closed() {
		return Unbounded
	}
	return 0
}

func (breakerConstraint) Gates(*Group) bool { return false }

// ignoresBreaker reports whether a candidate starts although a breaker stops others. A rollback does. So does a pod that
// a person put first, if only its own revision is paused.
func ignoresBreaker(c *candidate, reason core.Reason) bool {
	return c.group.Lane == LaneRollback || (len(c.firstInLine) > 0 && reason == core.ImageFailing)
}

// stoppedBy returns why a circuit breaker stops a candidate, and the account that the breaker belongs to. An empty Reason
// means that none does.
func (cy *cycle) stoppedBy(c *candidate) (core.Reason, core.AccountID) {
	if cy.revisionStops(c.group.revision) {
		return core.ImageFailing, ""
	}
	if !cy.snapshot.breakerOpen {
		return "", ""
	}
	for a := range cy.snapshot.prices.payers(c.group, cy.accountStops) {
		return core.BreakerOpen, a.ID
	}
	return "", ""
}

// isPaused reports whether the circuit breaker of an account keeps its pods from pulling as usual. On a contested account throttling
// is normal, and stops nobody.
func (a *accountState) isPaused() bool {
	switch {
	case a.breaker.Closed():
		return false
	case a.breaker.Cause.Class != feedback.Throttled:
		return true
	case a.unlimited && a.account.ledger.Shares(): // the first attempt that gets through serves all nodes
		return false
	case a.learned != nil && a.learned.InFlight > 0: // the learned limit paces the pods
		return false
	}
	return !a.contested
}

// accountStops reports whether the breaker of an account lets no pod start now.
func (cy *cycle) accountStops(a *account) bool {
	state := cy.snapshot.of(a)
	breaker := &state.breaker
	if !state.isPaused() {
		return false
	}
	if state.trialGoes || breaker.State == feedback.Paused || !breaker.MayTry(cy.now, a.headTells(cy.now)) {
		return true
	}
	return !state.trialServed && cy.cluster.trialRuns(cy.now, a.trial)
}

// outOfReach reports whether a breaker stops a candidate for another reason than the rate limit. Then even pods that
// cannot wait for quota must wait.
func (cy *cycle) outOfReach(c *candidate) bool {
	switch reason, account := cy.stoppedBy(c); reason {
	case "":
		return false
	case core.ImageFailing:
		return true
	default:
		return cy.snapshot.named(account).breaker.Cause.Class != feedback.Throttled
	}
}

// revisionStops reports whether the pause of a revision lets no pod of it start now. If none of its pods fails any more, as after a
// person has deleted them, one may try at once.
func (cy *cycle) revisionStops(r *revision) bool {
	breaker := cy.snapshot.openBreakerOf(r)
	switch {
	case breaker == nil:
		return false
	case cy.triedRevisions[r] || cy.cluster.trialRuns(cy.now, r.trial):
		return true
	case r.failingPodCount() == 0:
		return false
	case !r.unproven:
		return true
	case cy.now.Before(breaker.Until):
		cy.wakeAt(breaker.Until)
		return true
	}
	return false
}

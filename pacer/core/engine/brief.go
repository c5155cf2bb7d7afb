package engine

import (
	"time"

	"github.com/pullpace/pace/pacer/core/quota"
)

// Brief is Decide while the last decision stands, without a look at the pods that are held. It describes the accounts as they are
// now, and repeats the holds as they were explained. If it returns false, call Decide.
//
// It is for callers that take many cycles and show no holds to people, such as a simulation.
func (e *Engine) Brief(now time.Time) (Decision, bool) {
	until := e.standing.until
	if !quota.Later(now, e.now).Before(until) {
		return Decision{}, false
	}
	cy := &e.last.cycle
	if !e.repeat(cy, e.advance(now)) {
		return Decision{}, false
	}
	e.standing.until = quota.Earlier(until, cy.firstDeadline())
	e.commitAccounts(cy)
	return cy.decision, true
}

// repeat brings the cycle of the standing decision up to now. It returns false if a new decision may differ.
func (e *Engine) repeat(cy *cycle, now time.Time) bool {
	cy.now = now
	cy.rules = e.evictionRules(now)
	cy.snapshot.take(e.cluster, e.breakers, now, &cy.unbound)
	if !e.standing.resume(cy, e.breakers) {
		return false
	}
	cy.decision.At = now
	explainer{cycle: cy, constraints: e.constraints}.explainAgain()
	if e.abilities != nil {
		evictionPlanner{cycle: cy, retries: &e.bookings.retries}.replaceWaitingAgain()
	}
	return !cy.decision.acts()
}

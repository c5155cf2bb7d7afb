package engine

import (
	"time"

	"github.com/pullpace/pace/pacer/core/quota"
)

// Brief is Decide while the last decision stands, without a look at the pods that are held. It describes the accounts as they are
// now, and repeats the holds as they were explained. If it returns false, call Decide.
//
// It is for callers that take many turns and show no holds to people, such as a simulation.
func (e *Engine) Brief(now time.Time) (Decision, bool) {
	until := e.standing.until
	if !quota.Later(now, e.now).Before(until) {
		return Decision{}, false
	}
	t := &e.last.turn
	if !e.repeat(t, e.advance(now)) {
		return Decision{}, false
	}
	e.standing.until = quota.Earlier(until, t.firstDeadline())
	e.commitAccounts(t)
	return t.decision, true
}

// repeat brings the turn of the standing decision up to now. It returns false if a new decision may differ.
func (e *Engine) repeat(t *turn, now time.Time) bool {
	t.now = now
	t.rules = e.evictionRules(now)
	t.snapshot.take(e.cluster, e.breakers, now, &t.unbound)
	if !e.standing.resume(t, e.breakers) {
		return false
	}
	t.decision.At = now
	explainer{turn: t, constraints: e.constraints}.explainAgain()
	if e.abilities != nil {
		evictionPlanner{turn: t, retries: &e.bookings.retries}.replaceWaitingAgain()
	}
	return !t.decision.acts()
}

package engine

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

func newAccount(now time.Time, a Account) *account {
	return &account{Account: a, ledger: quota.New(now, a.Settings, a.Credentials)}
}

// ledgerWith returns a copy of the ledger that holds an estimate for the pods without a node.
func (a *account) ledgerWith(estimated unboundUnits) quota.Ledger {
	return a.ledger.With(estimated.released-a.booked.released, estimated.ungated-a.booked.ungated)
}

// book puts an estimate for the pods without a node into the ledger.
func (a *account) book(now time.Time, estimated unboundUnits) {
	a.ledger.Set(now, "unbound/ours", quota.Claim{Units: estimated.released})
	a.ledger.Set(now, "unbound/ungated", quota.Claim{Units: estimated.ungated, Ungated: true})
	a.booked = estimated
}

func (a *account) threshold() feedback.Threshold {
	return feedback.Threshold{FailurePercent: a.Breaker.WithDefaults().FailurePercent, ResumeBelow: feedback.DefaultResumeBelow}
}

// toleratesErrors reports whether 5xx errors and timeouts leave the circuit breaker closed, because they come at random. An
// administrator who wants it to open anyway lowers the threshold.
func (a *account) toleratesErrors() bool {
	return a.Learn && a.threshold().FailurePercent >= feedback.DefaultFailurePercent && a.history.FailsAtRandom(a.pullingNodes)
}

// headTells reports whether a HEAD request can tell how the account is.
func (a *account) headTells(now time.Time) bool {
	return a.Settings.Fixed == nil && !a.ledger.HeadsCharged() && a.ledger.Grade(now) != quota.GradeStale
}

// hearHead tells the history and the circuit breaker the answer to a HEAD request.
func (a *account) hearHead(answer quota.Observation) {
	good := answer.Status != 0 && answer.Status != 429 && answer.Status < 500
	a.history.Probed(answer.SentAt, !good || answer.Header.Empty())
	a.breaker.Heard(answer.SentAt, good, answer.Header.Empty())
	if a.breaker.Closed() {
		a.trial = trial{}
	}
}

// hearStart tells the circuit breaker that the registry has served a start which counts against its limit. If all nodes have their
// images, no pull would show that the throttling is over.
func (a *account) hearStart(now, boundAt time.Time) {
	if a.breaker.Closed() || a.breaker.Cause.Class != feedback.Throttled || !a.breaker.Before(boundAt) {
		return
	}
	a.breaker.Succeed(now)
	if a.breaker.Closed() {
		a.trial = trial{}
	}
}

// unproven reports whether an account is not paused, and too few of its pulls succeeded lately to show that it works.
func (a *account) unproven(now time.Time) bool {
	return a.breaker.Closed() && !a.failureRate.Works(now, a.threshold())
}

// failsToo reports whether a pull of the account failed, or its last HEAD got no answer.
func (a *account) failsToo(now time.Time) bool {
	return a.failureRate.Fails(now, a.threshold()) || a.ledger.Unanswered()
}

// excuses reports whether a failure of a pod began before a person resumed the account.
func (a *account) excuses(now time.Time, id core.PodID) bool {
	return a.excused[id] && now.Before(a.excusedUntil)
}

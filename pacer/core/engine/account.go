package engine

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

func newAccount(now time.Time, a Account) *account {
	return &account{Account: a, ledger: quota.New(now, a.Settings, a.Credentials), workloadPulledAt: now}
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

// failsAtRandom reports whether the registry still serves pulls between its 5xx errors and timeouts. Holding pods then only delays
// them, because a later pull is as likely to fail. An administrator who wants that anyway lowers the threshold.
//
// Example: a tenth of all pulls fail. Of 7 pods, 2 often do, but 5 in a row almost never. If 50 pulls begin at once, the first 5
// that end have all failed, but 45 still run.
func (a *account) failsAtRandom() bool {
	if !a.Learn || a.threshold().FailurePercent < feedback.DefaultFailurePercent {
		return false
	}
	return a.failedInARow < feedback.DefaultMinPods || a.failedInARow <= a.pullingNodes
}

// headTells reports whether a HEAD request can tell how the account is.
func (a *account) headTells(now time.Time) bool {
	return a.Settings.Fixed == nil && !a.ledger.HeadsCharged() && a.ledger.Grade(now) != quota.GradeStale
}

// hearHead tells an open circuit breaker the answer to a HEAD request.
func (a *account) hearHead(answer quota.Observation) {
	good := answer.Status != 0 && answer.Status != 429 && answer.Status < 500
	a.breaker.Heard(answer.SentAt, good, answer.Header.Empty())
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

// openForThrottling reports whether a circuit breaker is open or half-open because the registry answered 429.
func openForThrottling(b *feedback.Breaker) bool {
	return !b.Closed() && b.Cause.Class == feedback.Throttled
}

// sendsToImages reports whether the circuit breaker of an account is open for a reason that does not stop pods on nodes that
// have their image.
func sendsToImages(a *account, b *feedback.Breaker) bool {
	return openForThrottling(b) || (a.Learn && !b.Closed() && b.Cause.Class.OfRoute())
}

package supply

import (
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/learner"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// account feeds the sources of an estimate as the engine does.
type account struct {
	now     time.Time
	history History
	ledger  *quota.Ledger
	breaker feedback.Breaker
	learner learner.Learner
	limit   core.Units // 0: no headers
}

func newAccount(limit core.Units) *account {
	a := &account{now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), limit: limit}
	a.ledger = quota.New(a.now, quota.Settings{}, false)
	for range 3 {
		a.probe(200, limit)
	}
	return a
}

func (a *account) probe(status int, left core.Units) {
	a.now = a.now.Add(time.Second)
	answer := quota.Observation{SentAt: a.now, Status: status}
	if a.limit > 0 && status == 200 {
		answer.Header = quota.Header{Limit: a.limit, HasLimit: true, Remaining: left, HasRemaining: true, Window: 6 * time.Hour}
	}
	a.ledger.Read(a.now, answer)
	a.history.Probed(a.now, status != 200)
}

func (a *account) fail(after time.Duration, class feedback.Class) {
	a.now = a.now.Add(after)
	if class == feedback.Throttled {
		a.history.Throttled(a.now)
		a.ledger.Throttled(a.now, 0)
	} else {
		a.history.Unanswered(a.now)
	}
	a.breaker.Open(a.now, feedback.Cause{Class: class}, feedback.Wait{})
	if a.limit == 0 {
		a.learner.Failed(learner.Failure{Node: core.NodeID(a.now.String()), BeganAt: a.now, FailedAt: a.now, Throttled: class == feedback.Throttled})
	}
}

func (a *account) estimate() *Estimate {
	ev := Evidence{Now: a.now, History: &a.history, Ledger: a.ledger, Breaker: &a.breaker, Learner: &a.learner, DetectsOutages: true}
	if limit, known := a.learner.Limit(a.now); known {
		ev.Learned = &limit
	}
	return new(New(ev))
}

func (a *account) wait() time.Duration { return a.estimate().Wait(Demand{Units: 8, Pulls: 8}) }

// With a known limit, the wait is the time until the quota covers the pulls. After a failure, it is four times as long as pulls have failed
// so far, from 3 minutes to an hour.
func TestStateAndWait(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		limit core.Units
		then  func(*account)
		state State
		wait  time.Duration
	}{
		"no limit":                      {0, func(*account) {}, Healthy, 0},
		"the quota covers it":           {100, func(*account) {}, Limited, 0},
		"a new leader awaits its probe": {100, func(a *account) { a.ledger.Distrust(a.now) }, Limited, 0},
		"others have spent the quota":   {100, func(a *account) { a.probe(200, 0) }, Limited, 6 * time.Hour},
		"a 429 although units are left": {100, func(a *account) { a.fail(time.Second, feedback.Throttled) }, Throttled, 3 * time.Minute},
		"only Pace cannot reach it":     {0, func(a *account) { a.probe(0, 0) }, Healthy, 0},
		"a probe confirms one timeout": {0, func(a *account) {
			a.history.Unanswered(a.now)
			a.probe(0, 0)
		}, Down, 3 * time.Minute},
		"down for five minutes": {0, func(a *account) {
			a.fail(0, feedback.Timeout)
			a.fail(5*time.Minute, feedback.Timeout)
		}, Down, 20 * time.Minute},
		"down again, after probes showed it back": {0, func(a *account) {
			a.fail(0, feedback.Timeout)
			a.probe(0, 0)
			a.probe(200, 0)
			a.fail(5*time.Minute, feedback.Timeout)
		}, Down, 3 * time.Minute},
		"it serves between 429s, 4 pulls in a second": {0, func(a *account) {
			a.fail(0, feedback.Throttled)
			a.fail(time.Second, feedback.Throttled)
			a.history.Served(a.now.Add(1), 0)
		}, Congested, 2 * time.Second},
	} {
		a := newAccount(tc.limit)
		tc.then(a)
		if state := a.estimate().State; state != tc.state || a.wait() != tc.wait {
			t.Errorf("%s: state %d and a wait of %v, want %d and %v", name, state, a.wait(), tc.state, tc.wait)
		}
	}
}

// Kubelets retry at least every 5 minutes. A spent quota is no part of this: its end is known, and comes closer.
func TestTheWaitNeverFallsWhileNoPullIsServed(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		a := newAccount(rapid.SampledFrom([]core.Units{0, 100}).Draw(t, "limit"))
		probes := rapid.SampledFrom([]int{0, 200, 429, 503}).Draw(t, "status of probes")
		var last time.Duration
		check := func() {
			if a.wait() < last {
				t.Fatalf("the wait fell from %v to %v", last, a.wait())
			}
			last = a.wait()
		}
		for end := a.now.Add(30 * time.Minute); a.now.Before(end); {
			a.fail(time.Second, rapid.SampledFrom([]feedback.Class{feedback.Throttled, feedback.Timeout, feedback.Reset}).Draw(t, "class"))
			check()
			a.now = a.now.Add(time.Duration(rapid.IntRange(0, 300).Draw(t, "pause")) * time.Second)
			check()
			a.probe(probes, a.limit)
			check()
		}
		if last != time.Hour {
			t.Fatalf("the wait is %v after half an hour, want an hour", last)
		}
	})
}

func TestErrorsAreRandomUnlessTheyOutnumberServedPulls(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		outcomes string // x: an error, .: a served pull
		inFlight int
		want     bool
	}{
		{strings.Repeat("x.........", 10), 0, true},
		{strings.Repeat("x.", 50), 0, true},
		{strings.Repeat(".xx", 30), 0, false},
		{strings.Repeat(".", 500) + "xxxxx", 0, false},
		{"xxxxx", 45, true},
		{strings.Repeat("x", 500) + ".", 0, true},
	} {
		a := newAccount(0)
		for _, outcome := range tc.outcomes {
			if outcome == 'x' {
				a.history.Unanswered(a.now)
			} else {
				a.history.Served(a.now, tc.inFlight)
			}
		}
		if got := a.history.FailsAtRandom(tc.inFlight); got != tc.want {
			t.Errorf("%s beside %d: at random: %t, want %t", tc.outcomes, tc.inFlight, got, tc.want)
		}
	}
}

// Package supply estimates what an account of a registry will serve, and how long pods would wait for it.
//
// Placement and evictions know an account's health only from its [Estimate]. The package reserves nothing: the
// engine's constraints do that in the ledger.
package supply

import (
	"cmp"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/learner"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/plan"
	"github.com/pullpace/pace/pacer/core/quota"
)

// State is what limits an account.
type State int

const (
	// Healthy means that nothing shows a limit. That includes an account that was not probed yet.
	Healthy State = iota
	// Limited means that rate-limit headers or the PullBudget state a quota, however much of it is left.
	Limited
	// Congested means that pulls have failed or stalled under load, and Pace has measured a limit.
	Congested
	// Throttled means that the registry answers 429, and has served no pull since.
	Throttled
	// Down means that the registry does not answer, and has served no pull since.
	Down
)

// Evidence is what is known of an account. An [Estimate] reads it, and changes none of it.
type Evidence struct {
	Now     time.Time
	History *History
	Ledger  *quota.Ledger
	Breaker *feedback.Breaker
	Learner *learner.Learner
	Learned *feedback.LearnedLimit // nil: nothing is measured

	Stalled        bool // many nodes get few bytes right now
	DetectsOutages bool // the PullBudget lets Pace react to more than 429s
	MaxInFlight    int  // as declared; 0: not declared
	Queued         int  // the pulls that run or are about to begin
	PullingNodes   int
	ManyPulls      int // see [learner.Many]
}

// Demand is what pods ask of an account.
type Demand struct {
	Units core.Units
	Pulls int
}

// Estimate is the supply of an account at one moment.
type Estimate struct {
	State State
	// MaxInFlight is how many pulls may run at once, as declared or measured; 0: any number.
	MaxInFlight int
	// TroubledAt is when a pull last failed or stalled, or a probe was throttled.
	TroubledAt time.Time

	evidence Evidence
	hasQuota bool
	// These are computed on demand, because most decisions ask for neither.
	left, owed                         core.Units
	returns                            quota.Outlook
	leftKnown, owedKnown, returnsKnown bool
}

// New weighs the evidence.
func New(ev Evidence) Estimate {
	e := Estimate{MaxInFlight: ev.MaxInFlight, evidence: ev}
	unlimited := ev.Ledger.Unlimited(ev.Now)
	e.hasQuota = !unlimited && ev.Ledger.Limit() > 0
	if ev.Learned != nil {
		e.MaxInFlight = cmp.Or(ev.MaxInFlight, ev.Learned.InFlight)
	}
	e.TroubledAt = quota.Later(ev.History.failedAt, quota.Later(ev.Ledger.ThrottledAt(), ev.Learner.StrainedAt()))
	if ev.Stalled {
		e.TroubledAt = ev.Now
	}

	open := !ev.Breaker.Closed() && !ev.History.servedAt.After(ev.History.failedAt)
	// With few pods, too few pulls fail to open the circuit breaker. A probe then confirms the outage.
	confirmed := ev.History.isFailing(ev.Now) && ev.History.excessErrors > 0 && ev.Ledger.Unanswered() && ev.Now.Sub(ev.History.servedAt) > time.Minute
	switch {
	case ev.DetectsOutages && (confirmed || (open && ev.Breaker.Cause.Class.OfRoute())):
		e.State = Down
	case open && ev.Breaker.Cause.Class == feedback.Throttled, !unlimited && ev.Ledger.Refused(ev.Now):
		e.State = Throttled
	case e.hasQuota:
		e.State = Limited
	case e.isMeasured():
		e.State = Congested
	}
	return e
}

func (e *Estimate) isMeasured() bool {
	return e.evidence.Learned != nil && e.evidence.Learned.Strain != feedback.StrainRecovering
}

// Serves reports whether a pull that begins now has a chance.
func (e *Estimate) Serves() bool { return e.State != Throttled && e.State != Down }

// QuietFor reports whether no pull has failed or stalled for that long.
func (e *Estimate) QuietFor(d time.Duration) bool { return e.evidence.Now.Sub(e.TroubledAt) >= d }

// Wait returns how long the last pod would wait if all of a demand were pulled.
func (e *Estimate) Wait(d Demand) (wait time.Duration) {
	switch {
	case e.hasQuota:
		wait = e.waitForUnits(d.Units)
	case e.isMeasured():
		wait = e.waitForSlots(d.Pulls)
	}
	// A spent quota explains the 429s, and tells when they end.
	if explained := e.State == Throttled && e.hasQuota && wait > 0; e.Serves() || explained {
		return wait
	}
	return max(wait, e.evidence.History.unknownWait())
}

// Covers reports whether the quota gives that many units within some time, after the pulls that are due already. Without a stated
// quota, nothing says that it does not.
func (e *Estimate) Covers(units core.Units, within time.Duration) bool {
	if !e.hasQuota {
		return true
	}
	if !e.owedKnown && e.evidence.Ledger.Usable(e.evidence.Now) {
		// The ledger lets held pods that starve go ahead of ungated pulls, which still need their units.
		books := e.evidence.Ledger.Books(e.evidence.Now, quota.Demand{})
		e.owed = max(0, min(e.unitsLeft(), quota.MaxPerPull)-(books.Remaining-books.Ungated))
		e.owedKnown = true
	}
	return units+e.owed <= e.unitsLeft() || (within > 0 && e.waitForUnits(units+e.owed) <= within)
}

// LacksNow reports whether a stated quota has fewer than that many units left.
func (e *Estimate) LacksNow(units core.Units) bool {
	return e.hasQuota && units > 0 && units > e.unitsLeft()
}

// WaitAfter429 returns the least wait of a pod that was throttled at some time. Whatever probes say, only a served pull shows that
// its next attempt can succeed.
func (e *Estimate) WaitAfter429(at time.Time) time.Duration {
	if e.evidence.History.servedAt.After(at) {
		return 0
	}
	return shortestUnknownWait
}

// unitsLeft returns what remains of the quota. While a probe is due, the last result tells.
func (e *Estimate) unitsLeft() core.Units {
	switch ledger, now := e.evidence.Ledger, e.evidence.Now; {
	case e.leftKnown:
	case ledger.Usable(now):
		e.left = ledger.Available(now, core.ClassNodeCritical, quota.Demand{})
	case ledger.TooOld(now):
		e.left = ledger.Limit()
	default:
		e.left = ledger.LeftByLastProbe()
	}
	e.leftKnown = true
	return e.left
}

func (e *Estimate) waitForUnits(units core.Units) time.Duration {
	missing := units - e.unitsLeft()
	if missing <= 0 {
		return 0
	}
	if !e.returnsKnown {
		e.returns = e.evidence.Ledger.Outlook(e.evidence.Now)
		e.returnsKnown = true
	}
	if until := e.returns.Expected(missing).To; !until.IsZero() {
		return until.Sub(e.evidence.Now)
	}
	return longestUnknownWait // the registry states no window
}

// waitForSlots returns when a measured limit will have served that many pulls, after those under way.
func (e *Estimate) waitForSlots(pulls int) time.Duration {
	ev := &e.evidence
	bound := cmp.Or(e.MaxInFlight, ev.ManyPulls)
	queue := pulls + ev.Queued
	switch {
	case queue <= bound && e.QuietFor(time.Minute) && e.Serves():
		return 0
	case ev.Learned.Strain == feedback.StrainSlow && ev.Learned.Calm == 0:
		// Only this is known: the pulls that share the link now take at least that long.
		return ev.Learned.Busy * time.Duration(queue) / time.Duration(max(bound, ev.PullingNodes))
	}
	return time.Duration(queue) * ev.Learner.PerPull()
}

// A shortage that is only forecast may not come, so it counts for little, and justifies no more than a sound spread.
const (
	// forecastPastHalf does not justify that pods which prefer to be apart share a node.
	forecastPastHalf = 30 * time.Second
	// forecastInSeries does.
	forecastInSeries = 90 * time.Second
	// LongestForecast applies to a series past half of the quota.
	LongestForecast = shortestUnknownWait
)

// seriesAsksAgain is how many times as much as was spent in a window a series of rollouts or scale-ups is expected to ask for.
const seriesAsksAgain = 2

// Forecast returns what a later shortage counts for, if that many units are spent now. As much as was spent in this window may be
// asked for again before units return, and more during a series. Nothing is forecast if the rest of the quota covers that.
//
// Example: the limit is 100 pulls in 6 hours, and a pipeline deploys 40 services in 10 minutes. If the first 15 took all the
// quota, the others would wait for hours. So that wait counts for 90 s once a third is gone, and for 3 minutes once half is
// gone.
func (e *Estimate) Forecast(units core.Units, inSeries bool) time.Duration {
	if !e.hasQuota {
		return 0
	}
	limit := e.evidence.Ledger.Limit()
	left := e.unitsLeft() - units
	var wait time.Duration
	switch pastHalf := plan.PastHalf(e.unitsLeft(), units, limit); {
	case inSeries && pastHalf:
		wait = LongestForecast
	case inSeries && limit-left > left/seriesAsksAgain:
		wait = forecastInSeries
	case pastHalf:
		wait = forecastPastHalf
	}
	return min(wait, longestForecastIn(e.evidence.Ledger.Window()))
}

// longestForecastIn bounds a forecast by the window of the limit. A tenth of a short window would never outweigh even a sound spread,
// although a release that comes a second too late waits for all of it.
//
// Example: a forecast counts for up to 20 s in a window of a minute, 30 s in one of 5 minutes, and 90 s in one of 15 minutes.
func longestForecastIn(window time.Duration) time.Duration {
	return max(window/10, min(window/3, forecastPastHalf))
}

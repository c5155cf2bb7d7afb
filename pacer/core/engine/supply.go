package engine

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/plan"
	"github.com/pullpace/pace/pacer/core/quota"
)

// This file is the model of what an account supplies. Headers and declared limits reach it through the ledger, 429s and
// outages through the circuit breaker, and pull times through the learner. It answers three questions:
//
//   - How many pulls may start now? See [snapshot.free] for units, and [accountState.inFlightBound] for slots.
//   - How long would pods wait for their pulls? See [snapshot.expectedWait].
//   - Is there supply that nobody waits for? See [isBusy].

// evidence is what the model of an account rests on.
type evidence int

const (
	// keepsUp means that nothing shows a limit. An account that was not probed yet keeps up too.
	keepsUp evidence = iota
	// statedLimit comes from rate-limit headers or the PullBudget. It lasts while probes confirm it.
	statedLimit
	// measuredLimit comes from pulls that failed or stalled under load. It lasts until the learner forgets it.
	measuredLimit
	// refusal means that pulls are throttled or a stated limit cannot be read, and nothing tells when that ends.
	refusal
	// outage means that the registry does not answer. It lasts until the circuit breaker closes.
	outage
)

// unknownWait stands for a wait whose end nobody knows. Outages and exhausted quotas commonly last that long.
const unknownWait = time.Hour

// soonEnough is how long pods wait at most for units in place of another way to start.
const soonEnough = time.Minute

// A shortage that is only forecast may not come, so it counts for little, and justifies no packing that is lasting.
const (
	// forecastPastHalf justifies only packing that need not be undone.
	forecastPastHalf = 30 * time.Second
	// forecastInSeries does not justify that most of a rollout shares one node, or that pods which prefer to be apart share any.
	forecastInSeries = 90 * time.Second
	// forecastInSeriesPastHalf justifies either of the two, but not both.
	forecastInSeriesPastHalf = 3 * time.Minute
)

// evidenceOf returns what is known of the supply of an account.
func (s *snapshot) evidenceOf(a *accountState) evidence {
	grade := a.ledger.Grade(s.now)
	switch {
	case a.isDown() && !a.account.learner.StillServes(s.now):
		return outage
	case a.unlimited && a.learned != nil && a.learned.Strain != feedback.StrainRecovering:
		return measuredLimit
	case a.unlimited && openForThrottling(&a.breaker):
		return refusal
	case a.unlimited:
		return keepsUp
	case a.ledger.Limit() > 0 && (a.usable || (grade != quota.GradeLost && grade != quota.GradeStale)):
		return statedLimit
	case a.ledger.Limit() > 0 || a.ledger.Refused(s.now):
		return refusal
	}
	return keepsUp
}

// expectedWait returns how long the last pod would wait if all that is asked of an account were pulled. g is a group that
// asks, because a measured limit may apply to one namespace only.
func (s *snapshot) expectedWait(a *accountState, g *group, asked need) time.Duration {
	switch s.evidenceOf(a) {
	case outage:
		return unknownWait
	case refusal:
		if a.unlimited {
			return s.waitAfterRefusals(a)
		}
		return unknownWait
	case statedLimit:
		wait := s.waitForUnits(a, asked.units)
		if wait == 0 && openForThrottling(&a.breaker) { // the limit that throttles is not the stated one
			return s.waitAfterRefusals(a)
		}
		return wait
	case measuredLimit:
		if limitApplies(a.learned, g) {
			return s.waitForSlots(a, asked.pulls)
		}
	}
	return 0
}

// waitForUnits returns when a stated limit will have given that many units.
func (s *snapshot) waitForUnits(a *accountState, units core.Units) time.Duration {
	missing := units - s.unitsLeft(a)
	if missing <= 0 {
		return 0
	}
	if !a.returnsKnown {
		a.returns = a.ledger.Outlook(s.now)
		a.returnsKnown = true
	}
	if until := a.returns.Expected(missing).To; !until.IsZero() {
		return until.Sub(s.now)
	}
	return unknownWait
}

// unitsLeft returns what a stated limit had left when the turn began. While a probe is due, the last one tells.
func (s *snapshot) unitsLeft(a *accountState) core.Units {
	switch {
	case a.usable:
		return s.allowed(a, core.ClassNodeCritical).units
	case a.ledger.Refused(s.now):
		return 0
	case a.ledger.TooOld(s.now):
		return a.ledger.Limit()
	}
	return a.ledger.Books(s.now, a.demand).Remaining
}

// forecastWait returns what a later shortage counts for, if pods of a group spend that many units now. As much as was spent in
// this window may be asked for again before units return. During a series of rollouts or scale-ups it is often many times as much.
//
// Example: the limit is 100 pulls in 6 hours, and a pipeline deploys 40 services in 10 minutes. If the first 15 took all the
// quota, the others would wait for hours. So that wait counts for 90 s once a tenth is gone, and for 3 minutes once half is
// gone. With a window of one minute it counts for 6 s.
func (s *snapshot) forecastWait(a *accountState, g *group, units core.Units) time.Duration {
	if s.evidenceOf(a) != statedLimit {
		return 0
	}
	left := s.unitsLeft(a)
	limit := a.ledger.Limit()
	if plan.Headroom(left, limit) >= units {
		return 0
	}
	var wait time.Duration
	switch inSeries, pastHalf := s.continuesSeries(a, g.revision), plan.PastHalf(left, units, limit); {
	case inSeries && pastHalf:
		wait = forecastInSeriesPastHalf
	case inSeries:
		wait = forecastInSeries
	case pastHalf:
		wait = forecastPastHalf
	}
	return min(a.ledger.Window()/10, wait)
}

// continuesSeries reports whether at least two bursts of pods have drawn on an account shortly before the last one of a revision.
// Scale-ups that begin together are a series too: they show rising load, and autoscalers follow it in steps.
func (s *snapshot) continuesSeries(a *accountState, r *revision) bool {
	if a.seriesSince == 0 {
		first := stamp.Never
		second := stamp.Never
		for _, other := range s.cluster.sortedRevisions() {
			for _, began := range []stamp.Time{other.earlierBurstAt, other.burstAt} {
				if began != 0 && began > s.prices.now.Add(-seriesWithin) && began < second && s.drawsOn(other, a.account) {
					second = max(first, began)
					first = min(first, began)
				}
			}
		}
		a.seriesSince = second
	}
	return a.seriesSince != stamp.Never && (r.scalesUp || r.burstAt >= a.seriesSince.Add(sameEventWithin))
}

// drawsOn reports whether an account pays for an image of a workload's revision.
func (s *snapshot) drawsOn(r *revision, a *account) bool {
	pays := func(u use) bool { return slices.Contains(u.accounts, a) }
	return slices.ContainsFunc(r.groups, func(g *group) bool { return !g.Pinned && slices.ContainsFunc(s.cluster.uses(g), pays) })
}

// waitForSlots returns when a registry with a measured limit will have served that many pulls, after those under way.
func (s *snapshot) waitForSlots(a *accountState, pulls int) time.Duration {
	bound := a.inFlightBound()
	if bound == Unbounded {
		bound = s.cluster.manyPulls()
	}
	strained := a.isStrained(s.now)
	queue := pulls + a.pullsUngated + len(a.account.pulls)
	if !strained && queue <= bound {
		return 0
	}
	if strained && a.account.learner.RefusesFor(s.now) > time.Minute {
		return s.waitAfterRefusals(a)
	}
	if a.learned.Strain == feedback.StrainSlow && a.learned.Calm == 0 {
		// Only this is known: the pulls that share the link now take at least that long.
		return a.learned.Busy * time.Duration(queue) / time.Duration(max(bound, a.account.pullingNodes))
	}
	return time.Duration(queue) * a.account.learner.PerPull()
}

// waitAfterRefusals guesses how long a registry that states no limit goes on refusing all pulls. Most such limits count by the
// second or minute, and some by the hour, so the guess grows with the time that the refusals have lasted.
//
// Example: at first it is 3 minutes, which justifies any packing that can be undone. After 5 minutes it is 20.
func (s *snapshot) waitAfterRefusals(a *accountState) time.Duration {
	return min(max(4*a.account.learner.RefusesFor(s.now), 3*time.Minute), unknownWait)
}

// comeWithin reports whether an account gets that many more units within some time.
func (s *snapshot) comeWithin(a *accountState, units core.Units, wait time.Duration) bool {
	return !a.ledger.Expected(s.now, units).To.After(s.now.Add(wait))
}

// isShort reports whether an account with a stated limit will not soon have that many units.
func (s *snapshot) isShort(a *accountState, units core.Units) bool {
	return !a.unlimited && (!a.usable || s.waitForUnits(a, units) > soonEnough)
}

// inFlightBound returns how many pulls may be in flight, or [Unbounded].
func (a *accountState) inFlightBound() int {
	switch {
	case a.account.MaxInFlight > 0:
		return a.account.MaxInFlight
	case a.learned != nil && a.learned.InFlight > 0:
		return a.learned.InFlight
	}
	return Unbounded
}

// isStrained reports whether pulls of an account failed or stalled within the last minute.
func (a *accountState) isStrained(now time.Time) bool {
	return a.stalled || (a.learned != nil && now.Sub(a.learned.Last) < time.Minute)
}

// isDown reports whether the circuit breaker of an account is open because its registry does not answer.
func (a *accountState) isDown() bool {
	return sendsToImages(a.account, &a.breaker) && !openForThrottling(&a.breaker)
}

// isBusy reports whether something waits for an account, or its pulls fail. After a refusal a copy may be the pull that the
// breaker tries, since nobody else may want one.
func isBusy(a *account) bool {
	triesAgain := a.breaker.State == feedback.Trying && a.breaker.Cause.Class == feedback.Throttled
	fails := !a.breaker.Closed() && !triesAgain
	return a.Paused || a.awaited || fails
}

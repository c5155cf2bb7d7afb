package learner

import (
	"math"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

const (
	// startsSeenWithin is how long after its request the status of a pod shows a start. A 429 may be seen before the starts that the
	// registry served first.
	startsSeenWithin = 2 * time.Second
	// fastGrowth is how much each served start raises the rate while pods wait. The rate so grows by that share each second.
	// carefulGrowth applies for carefulFor after the rate was too high.
	fastGrowth    = 0.03
	carefulGrowth = 0.005
	// backOffShare is what remains of a rate that was too high.
	backOffShare = 0.8
	// measuredOver is the span in which served starts are counted. It is the first back-off of a kubelet.
	measuredOver = 10 * time.Second
	// leastRate is the fewest starts a second that show a rate.
	leastRate = 0.5
	// trialEvery is the time between two starts while all are throttled.
	trialEvery = 5 * time.Second
	// burstSpan is for how long the rate adds up at least, so that no start is lost between two decisions.
	burstSpan = 2 * time.Second
)

// StartRate measures how many starts a registry serves that download nothing. Such a start is over in a fraction of a second, so a
// bound on pulls in flight cannot pace it. A token bucket does: its size is what the registry served before the first 429, and its rate
// rises until a start is throttled. The zero value has learned nothing.
type StartRate struct {
	perSecond float64
	burst     int
	onlyFor   string

	tokens   float64
	filledAt time.Time
	takenAt  time.Time

	suspect   ThrottledStart // the last one, while nothing is learned
	since     time.Time      // when starts were first throttled on two nodes; zero: never
	last      time.Time      // when one was last throttled
	loweredAt time.Time

	served  []time.Time // when starts were served within the last minute, the oldest first
	unpaced float64     // the best rate that pods got without pacing
}

// ThrottledStart is a start that the registry answered with 429.
type ThrottledStart struct {
	Node       core.NodeID
	Tenant     string // see [Failure.Tenant]
	ReleasedAt time.Time
	FailedAt   time.Time
	Paced      bool // it was the first attempt of a pod that the rate had allowed
}

// Limit returns what is learned, and false if that is nothing or too old.
func (s *StartRate) Limit(now time.Time) (feedback.StartRate, bool) {
	if !s.showsRate() || !s.hasEvidence(now) || now.Sub(s.since) < measuredOver {
		return feedback.StartRate{}, false
	}
	return feedback.StartRate{PerMinute: int(math.Round(s.perSecond * 60)), Burst: s.burst, OnlyFor: s.onlyFor, Last: s.last}, true
}

// showsRate reports whether the registry served some starts, and throttled the rest. Otherwise its quota may be exhausted, or it may
// throttle everybody for a while.
func (s *StartRate) showsRate() bool { return s.burst > 0 && s.unpaced >= leastRate }

func (s *StartRate) hasEvidence(now time.Time) bool {
	keptFor := evidenceWithin
	if s.showsRate() {
		keptFor = KeptFor
	}
	return !s.since.IsZero() && now.Sub(s.last) < keptFor && s.perSecond <= forgetAbove
}

// Throttled takes in a 429. Those of one node teach nothing, because the node may be at fault.
func (s *StartRate) Throttled(start ThrottledStart) {
	now := start.FailedAt
	if !s.hasEvidence(now) {
		first := s.suspect
		s.suspect = start
		if first.Node == start.Node || now.Sub(first.FailedAt) >= evidenceWithin {
			return
		}
		*s = StartRate{onlyFor: first.Tenant, since: now, served: s.served}
	}
	if start.Tenant != s.onlyFor {
		s.onlyFor = ""
	}
	s.last = quota.Later(s.last, now)
	s.refill(now)
	switch {
	case s.throttlesAll(): // no rate would help, and throttled pods will take the first part of the next window
		s.tokens = min(s.tokens, 0)
	case start.Paced && start.ReleasedAt.After(s.loweredAt):
		s.loweredAt = now
		s.tokens = min(s.tokens, 0)
		s.perSecond = max(backOffShare*s.perSecond, leastRate)
	}
	s.reviewServed(now)
}

// Served takes in a start that the registry has answered. awaited says that pods wait for the account.
func (s *StartRate) Served(now time.Time, tenant string, awaited bool) {
	if s.hasEvidence(now) && s.onlyFor != "" && s.onlyFor != tenant {
		return
	}
	s.served = append(within(s.served, now, time.Minute), now)
	if !s.hasEvidence(now) {
		return
	}
	s.refill(now)
	s.reviewServed(now)
	switch {
	case !awaited:
	case now.Sub(s.loweredAt) < carefulFor:
		s.perSecond += carefulGrowth
	default:
		s.perSecond += fastGrowth
	}
}

// reviewServed learns from the starts that were served while others were throttled, and none was too fast for the measured rate yet.
func (s *StartRate) reviewServed(now time.Time) {
	if now.Sub(s.last) > measuredOver || !s.loweredAt.IsZero() {
		return
	}
	if now.Sub(s.since) <= startsSeenWithin {
		s.burst = max(s.burst, len(within(s.served, now, time.Minute)))
	}
	s.unpaced = max(s.unpaced, float64(len(within(s.served, now, measuredOver)))/measuredOver.Seconds())
	s.perSecond = max(s.perSecond, s.unpaced)
}

// Take counts a start that is about to be sent, whether the rate allowed it or not.
func (s *StartRate) Take(now time.Time) {
	s.refill(now)
	s.takenAt = now
	// Pods that were never held do not put the others into a long debt: the registry throttles them, and does not count that.
	s.tokens = max(s.tokens-1, -s.perSecond*burstSpan.Seconds())
}

// Free returns how many starts may be sent now.
func (s *StartRate) Free(now time.Time) int { return int(s.level(now)) }

// Due returns when that many starts may be sent, if none is taken until then.
func (s *StartRate) Due(now time.Time, starts int) time.Time {
	if s.throttlesAll() {
		return quota.Later(now, s.takenAt.Add(trialEvery)).Add(time.Duration(starts-1) * trialEvery)
	}
	missing := float64(starts) - s.level(now)
	if missing <= 0 {
		return now
	}
	return now.Add(time.Duration(math.Ceil(missing / s.perSecond * float64(time.Second))))
}

// throttlesAll reports whether the registry has served no start for a while, and still throttles them, as at the end of a window.
// Single starts then try whether the next window has begun.
func (s *StartRate) throttlesAll() bool {
	return len(s.served) > 0 && s.last.Sub(s.served[len(s.served)-1]) > startsSeenWithin
}

func (s *StartRate) level(now time.Time) float64 {
	size := max(float64(s.burst), s.perSecond*burstSpan.Seconds(), 1)
	return min(size, s.tokens+s.perSecond*max(0, now.Sub(s.filledAt).Seconds()))
}

func (s *StartRate) refill(now time.Time) {
	s.tokens = s.level(now)
	s.filledAt = quota.Later(s.filledAt, now)
}

// Clone returns a copy that shares nothing with s.
func (s *StartRate) Clone() StartRate {
	clone := *s
	clone.served = slices.Clone(s.served)
	return clone
}

// Restore takes back a rate that an earlier leader had measured. It may be forged, so it cannot stop starts.
func (s *StartRate) Restore(now time.Time, rate feedback.StartRate) {
	last := quota.NoLaterThan(rate.Last, now)
	*s = StartRate{
		perSecond: max(float64(rate.PerMinute)/60, leastRate),
		burst:     max(rate.Burst, 1),
		onlyFor:   rate.OnlyFor,
		filledAt:  last,
		since:     last,
		last:      last,
		unpaced:   leastRate,
	}
}

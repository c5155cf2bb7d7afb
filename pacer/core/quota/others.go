package quota

import (
	"math"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// marginRisk is the chance that others take more than the margin before something that was granted on a probe result
// reaches the registry.
const marginRisk = 1e-4

const fastMemory = 10 * time.Minute // how soon we notice that others changed their rate

// otherUsers estimates how fast other users of the account spend its quota. There are two estimates, and the higher
// rate counts.
//
// The first comes from falls of `remaining` that our own claims do not explain. They are remembered twice: for a
// window, so that an occasional user is not forgotten at once, and for a short time, so that a new user counts at once.
//
// The second comes from quota that stays used. A steady user of a rolling window causes no falls after the first
// window, because each unit that it uses replaces one that is returned. But if 20 units stay used that are not ours,
// others use 20 in each window.
//
// If the registry uses a sliding counter, it remembers our own units for longer than our log does. That costs a few
// units of caution after a burst.
type otherUsers struct {
	slow, fast float64   // units seen in falls, decaying over a window and over fastMemory
	decayedAt  time.Time // the time for which slow and fast hold
	// taken is what was gone at the last probe result and not ours. surelyTaken is the part of it that others must have
	// taken within a window, by the last probe result or one before.
	taken, surelyTaken core.Units
	// burstAt is when a probe result showed that they had taken more than half of the limit since the last one.
	burstAt time.Time
	// falls are kept for two windows, each with the time of the probe result that showed it: what was taken at once is
	// returned at once.
	falls []Spent
	// stillGone is what others took and has not been returned yet, hourly what they took hour by hour.
	stillGone, hourly buckets
}

func (o otherUsers) clone() otherUsers {
	o.falls = slices.Clone(o.falls)
	o.stillGone = slices.Clone(o.stillGone)
	o.hourly = slices.Clone(o.hourly)
	return o
}

func memories(window time.Duration) (slow, fast time.Duration) {
	slow = max(window, time.Second)
	return slow, min(slow, fastMemory)
}

// noteFall records a fall that nothing of ours explains.
func (o *otherUsers) noteFall(readAt time.Time, window time.Duration, units core.Units) {
	o.decay(readAt, window)
	o.slow += float64(units)
	o.fast += float64(units)
	if units <= 0 {
		return
	}
	o.falls = slices.DeleteFunc(o.falls, func(s Spent) bool { return s.End.Before(readAt.Add(-2 * window)) })
	if n := len(o.falls); n > 0 && readAt.Sub(o.falls[n-1].End) < window/logBuckets {
		o.falls[n-1].Units += units
		return
	}
	o.falls = append(o.falls, Spent{End: readAt, Units: units})
}

// takeBack corrects the newest falls by units that turned out to be ours: pulls that we booked only when they ended,
// after their fall was read.
func (o *otherUsers) takeBack(units core.Units, window time.Duration) {
	slow, fast := memories(window)
	for i := len(o.falls) - 1; i >= 0 && units > 0; i-- {
		ours := min(units, o.falls[i].Units)
		age := max(0, o.decayedAt.Sub(o.falls[i].End)).Seconds()
		o.slow = max(0, o.slow-float64(ours)*math.Exp(-age/slow.Seconds()))
		o.fast = max(0, o.fast-float64(ours)*math.Exp(-age/fast.Seconds()))
		o.falls[i].Units -= ours
		units -= ours
	}
	o.falls = slices.DeleteFunc(o.falls, func(s Spent) bool { return s.Units == 0 })
}

// countHours counts by the hour what others took. A probe result shows how many units of theirs are gone, at least and
// at most. Each stays gone for a window, so only what exceeds the last count is new. Example: 5 were gone, now it is 7
// at least, so they took 2 in this hour.
func (o *otherUsers) countHours(readAt, end time.Time, window time.Duration, atLeast, atMost core.Units) {
	o.stillGone = o.stillGone.after(readAt.Add(-window))
	known := o.stillGone.sum()
	if atLeast > known {
		o.stillGone.add(end, atLeast-known)
		o.hourly = o.hourly.after(dayBefore(readAt))
		o.hourly.add(hourEnd(readAt), atLeast-known)
		return
	}
	// Units may also be returned sooner than after a window, as at the end of a fixed one.
	for returned := known - max(atMost, 0); returned > 0; {
		if first := &o.stillGone[0]; first.Units > returned {
			first.Units -= returned
			return
		}
		returned -= o.stillGone[0].Units
		o.stillGone = o.stillGone[1:]
	}
}

// mayHaveReturned returns how many units of others a rolling window may have given back between two times. They were
// taken within a bucket of the time when we saw it.
func (o *otherUsers) mayHaveReturned(from, to time.Time, window time.Duration) core.Units {
	var units core.Units
	for _, s := range o.falls {
		latest := s.End.Add(window + window/logBuckets)
		if latest.After(from) && latest.Add(-2*window/logBuckets).Before(to) {
			units += s.Units
		}
	}
	return units
}

func (o *otherUsers) decay(now time.Time, window time.Duration) {
	if now.After(o.decayedAt) {
		slow, fast := memories(window)
		elapsed := now.Sub(o.decayedAt).Seconds()
		o.slow *= math.Exp(-elapsed / slow.Seconds())
		o.fast *= math.Exp(-elapsed / fast.Seconds())
		o.decayedAt = now
	}
}

// perSecond returns how many units others take in a second.
func (o *otherUsers) perSecond(window time.Duration) float64 {
	return max(o.rateOfFalls(window), o.steadyRate(window))
}

func (o *otherUsers) rateOfFalls(window time.Duration) float64 {
	slow, fast := memories(window)
	return max(o.slow/slow.Seconds(), o.fast/fast.Seconds())
}

// steadyRate returns the rate that keeps as much gone as is gone.
func (o *otherUsers) steadyRate(window time.Duration) float64 {
	slow, _ := memories(window)
	return float64(o.surelyTaken) / slow.Seconds()
}

// margin returns what others may take if the last probe result has this age and a grant takes lag to reach the
// registry. Falls come at random, so their rate counts with its rare bursts. A steady rate counts with its mean.
func (o *otherUsers) margin(age, lag, window time.Duration) core.Units {
	span := (max(age, 0) + lag).Seconds()
	steady := core.Units(math.Ceil(o.steadyRate(window) * span))
	rate := o.rateOfFalls(window)
	// Less than one unit in ten windows is a remainder of old falls and not a rate.
	if window > 0 && rate*window.Seconds() < 0.1 {
		return steady
	}
	return max(steady, poissonQuantile(rate*span, marginRisk))
}

// exactMean is the largest mean for which probabilities are summed one by one. There e^-mean is far from underflow,
// and the sum has a few hundred terms.
const exactMean = 500

const leastTail = 1e-12 // the smallest tail that sums of float64 can tell from zero

// poissonQuantile returns how many arrivals are exceeded only with the chance tail: the smallest k with P(X > k) <=
// tail, for X of a Poisson distribution. It is exact up to a mean of 500, and above that at most two too large. A
// mean that is not a positive number gives 0, and so does a tail of 1 or more.
func poissonQuantile(mean, tail float64) core.Units {
	if !(mean > 0) || math.IsInf(mean, 0) || !(tail < 1) {
		return 0
	}
	tail = max(tail, leastTail)
	if mean > exactMean {
		return poissonBound(mean, tail)
	}
	p := math.Exp(-mean)
	k := 0
	sum := p
	for 1-sum > tail {
		k++
		p *= mean / float64(k)
		sum += p
	}
	return core.Units(k)
}

// poissonBound is the normal quantile, corrected for skewness by the first term of Cornish and Fisher. At these means
// the other terms are below 0.1, and one is added for them.
func poissonBound(mean, tail float64) core.Units {
	z := math.Sqrt2 * math.Erfcinv(2*tail)
	k := math.Ceil(mean+z*math.Sqrt(mean)+(z*z-1)/6) + 1
	return core.Units(min(max(k, 0), maxUnits))
}

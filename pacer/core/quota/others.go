package quota

import (
	"math"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// marginRisk is the chance that others take more than the margin before something that was granted on a reading
// reaches the registry.
const marginRisk = 1e-4

const fastMemory = 10 * time.Minute // how soon we notice that others changed their pace

// others estimates how fast others on the account spend. It has two sources, and the faster pace counts.
//
// The first is falls of `remaining` that our own claims do not explain. They are remembered twice: for a window, so
// that a rare visitor is not forgotten at once, and for a short time, so that a newcomer counts at once.
//
// The second is what stays gone. A steady visitor of a rolling window causes no falls after the first window: each
// unit that it takes replaces one that comes back. But if 20 units stay gone that are not ours, others take 20 in
// each window.
//
// If the registry uses a sliding counter, it remembers our own units for longer than our log does. That costs a few
// units of caution after a burst.
type others struct {
	slow, fast float64   // units seen in falls, decaying over a window and over fastMemory
	decayedAt  time.Time // the time for which slow and fast hold
	// taken is what was gone at the last reading and not ours. surelyTaken is the part of it that others must have
	// taken within a window, by the last reading or one before.
	taken, surelyTaken core.Units
	// leaptAt is when a reading showed that they had taken more than half of the limit since the last one.
	leaptAt time.Time
	// falls are kept for two windows, each with the time of the reading that showed it: what was taken at once comes
	// back at once.
	falls []Spent
	// stillGone is what others took and has not come back yet, hourly what they took hour by hour.
	stillGone, hourly buckets
}

func (o others) clone() others {
	o.falls, o.stillGone, o.hourly = slices.Clone(o.falls), slices.Clone(o.stillGone), slices.Clone(o.hourly)
	return o
}

func memories(window time.Duration) (slow, fast time.Duration) {
	slow = max(window, time.Second)
	return slow, min(slow, fastMemory)
}

// noteFall takes in a fall that nothing of ours explains.
func (o *others) noteFall(readAt time.Time, window time.Duration, units core.Units) {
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
func (o *others) takeBack(units core.Units, window time.Duration) {
	slow, fast := memories(window)
	for i := len(o.falls) - 1; i >= 0 && units > 0; i-- {
		ours, age := min(units, o.falls[i].Units), max(0, o.decayedAt.Sub(o.falls[i].End)).Seconds()
		o.slow = max(0, o.slow-float64(ours)*math.Exp(-age/slow.Seconds()))
		o.fast = max(0, o.fast-float64(ours)*math.Exp(-age/fast.Seconds()))
		o.falls[i].Units -= ours
		units -= ours
	}
	o.falls = slices.DeleteFunc(o.falls, func(s Spent) bool { return s.Units == 0 })
}

// countHours counts by the hour what others took. A reading shows how many units of theirs are gone, at least and at
// most. Each stays gone for a window, so only what exceeds the last count is new. An example: 5 were gone, now it is
// 7 at least, so they took 2 in this hour.
func (o *others) countHours(readAt, bucketEnd time.Time, window time.Duration, atLeast, atMost core.Units) {
	o.stillGone = o.stillGone.after(readAt.Add(-window))
	known := o.stillGone.sum()
	if atLeast > known {
		o.stillGone.add(bucketEnd, atLeast-known)
		o.hourly = o.hourly.after(dayBefore(readAt))
		o.hourly.add(hourEnd(readAt), atLeast-known)
		return
	}
	// Units may also come back sooner than after a window, as at the end of a fixed one.
	for returned := known - max(atMost, 0); returned > 0; o.stillGone = o.stillGone[1:] {
		if first := &o.stillGone[0]; first.Units > returned {
			first.Units -= returned
			return
		}
		returned -= o.stillGone[0].Units
	}
}

// mayHaveReturned returns how many units of others a rolling window may have given back between two times. They were
// taken within a bucket of the time when we saw it.
func (o *others) mayHaveReturned(from, to time.Time, window time.Duration) core.Units {
	var units core.Units
	for _, s := range o.falls {
		latest := s.End.Add(window + window/logBuckets)
		if latest.After(from) && latest.Add(-2*window/logBuckets).Before(to) {
			units += s.Units
		}
	}
	return units
}

func (o *others) decay(now time.Time, window time.Duration) {
	if now.After(o.decayedAt) {
		slow, fast := memories(window)
		elapsed := now.Sub(o.decayedAt).Seconds()
		o.slow *= math.Exp(-elapsed / slow.Seconds())
		o.fast *= math.Exp(-elapsed / fast.Seconds())
		o.decayedAt = now
	}
}

// perSecond returns how many units others take in a second.
func (o *others) perSecond(window time.Duration) float64 {
	return max(o.paceOfFalls(window), o.steadyPace(window))
}

func (o *others) paceOfFalls(window time.Duration) float64 {
	slow, fast := memories(window)
	return max(o.slow/slow.Seconds(), o.fast/fast.Seconds())
}

// steadyPace returns the pace that keeps as much gone as is gone.
func (o *others) steadyPace(window time.Duration) float64 {
	slow, _ := memories(window)
	return float64(o.surelyTaken) / slow.Seconds()
}

// margin returns what others may take if the last reading has this age and a grant takes lag to reach the registry.
// Falls come at random, so their pace counts with its rare bursts. A steady pace counts with its mean.
func (o *others) margin(age, lag, window time.Duration) core.Units {
	span := (max(age, 0) + lag).Seconds()
	steady := core.Units(math.Ceil(o.steadyPace(window) * span))
	pace := o.paceOfFalls(window)
	// Less than one unit in ten windows is a remainder of old falls and not a pace.
	if window > 0 && pace*window.Seconds() < 0.1 {
		return steady
	}
	return max(steady, poissonQuantile(pace*span, marginRisk))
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
	k, sum := 0, p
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

package quota

import (
	"math"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// logBuckets bounds the log of what was spent. Each bucket is a 64th of the window, so units leave the log late by at
// most 1.6 % of the window, and never early.
const logBuckets = 64

// spending is the second layer of a Ledger: what was spent on the account, by us and by others.
type spending struct {
	readings
	spent      buckets
	lastSpent  []time.Time // when the last unit of each bucket of spent was spent, to the moment
	used       record      // which workload spent how much
	repeated   record      // the part of used for images that the node already had
	spentTotal core.Units  // since this ledger began
	tokens     tokenBucket // of a declared rate
	others     others
}

// buckets are units by the span of time in which they were spent, oldest first.
type buckets []Spent

func (b *buckets) add(end time.Time, units core.Units) {
	if n := len(*b); n > 0 && !(*b)[n-1].End.Before(end) {
		(*b)[n-1].Units += units
		return
	}
	*b = append(*b, Spent{End: end, Units: units})
}

// merged returns the units of both.
func (b buckets) merged(other buckets) (all buckets) {
	for _, s := range slices.SortedFunc(slices.Values(slices.Concat(b, other)), func(x, y Spent) int { return x.End.Compare(y.End) }) {
		all.add(s.End, s.Units)
	}
	return all
}

func (b buckets) sum() (units core.Units) {
	for _, s := range b {
		units += s.Units
	}
	return units
}

// after returns the buckets that end after a time.
func (b buckets) after(edge time.Time) buckets {
	for len(b) > 0 && !b[0].End.After(edge) {
		b = b[1:]
	}
	return b
}

// spend notes units in the bucket of now, for the workload that spent them.
func (s *spending) spend(now time.Time, workload string, units core.Units) {
	if units <= 0 {
		return
	}
	s.spentTotal += units
	if s.settings.hasRate() {
		s.tokens = s.refilled(now)
		s.tokens.level -= float64(units)
	}
	end, edge := s.bucketEnd(now), now.Add(-s.logWindow())
	s.used.add(now, end, edge, workload, units)
	s.noteMoment(now, end)
	s.spent = s.spent.after(edge)
	s.spent.add(end, units)
	if over := len(s.spent) - logBuckets; over > 0 {
		// Merging old buckets into a newer one keeps the sum and can only delay when units leave the log.
		s.spent[over].Units += s.spent[:over].sum()
		s.spent = slices.Delete(s.spent, 0, over)
	}
}

// bucketEnd returns when the bucket ends that contains now.
func (s *spending) bucketEnd(now time.Time) time.Time {
	width := max(s.logWindow()/logBuckets, time.Nanosecond)
	return now.Truncate(width).Add(width)
}

// noteMoment notes that the last unit of the bucket with this end was spent now.
func (s *spending) noteMoment(now, end time.Time) {
	last := len(s.lastSpent) - 1
	if last >= 0 && !s.bucketEnd(s.lastSpent[last]).Before(end) {
		s.lastSpent[last] = Later(s.lastSpent[last], now)
		return
	}
	s.lastSpent = append(s.lastSpent, now)
	s.lastSpent = s.lastSpent[max(0, len(s.lastSpent)-logBuckets):]
}

// unspend takes units back that were spent when a pull began and were not charged. That happens only with a declared
// rate.
func (s *spending) unspend(now time.Time, workload string, units core.Units) {
	if units <= 0 || !s.settings.hasRate() {
		return
	}
	s.spentTotal -= units
	s.used.takeBack(workload, units)
	s.tokens = s.refilled(now)
	s.tokens.level = min(float64(s.settings.Fixed.Burst), s.tokens.level+float64(units))
}

// spentWithin returns what our log holds for the window that ends now.
func (s *spending) spentWithin(now time.Time) core.Units {
	return s.spent.after(now.Add(-s.logWindow())).sum()
}

func (s Settings) hasRate() bool { return s.Fixed != nil && s.Fixed.Rate > 0 }

// tokenBucket counts what a declared rate still allows.
type tokenBucket struct {
	level    float64
	filledAt time.Time
}

// refilled returns the token bucket as it is now. It starts full, less what is known to be spent: if nobody pulled
// before, nobody has to wait for it to fill.
func (s *spending) refilled(now time.Time) tokenBucket {
	f, b := s.settings.Fixed, s.tokens
	if b.filledAt.IsZero() {
		b = tokenBucket{float64(f.Burst - s.spentWithin(s.since)), s.since}
	}
	if now.After(b.filledAt) {
		b = tokenBucket{min(float64(f.Burst), b.level+f.Rate*now.Sub(b.filledAt).Seconds()), now}
	}
	return b
}

// NextUnit returns when one unit more comes back than now, if the limit is counted here. Zero: none is missing, or
// readings tell.
func (s *spending) NextUnit(now time.Time) time.Time {
	f := s.settings.Fixed
	switch {
	case s.settings.hasRate():
		level := s.refilled(now).level
		missing := 1 - (level - math.Floor(level))
		return now.Add(time.Duration(math.Ceil(missing / f.Rate * float64(time.Second))))
	case f == nil && !s.readingLost(now):
		return time.Time{}
	}
	window := s.logWindow()
	if inWindow := s.spent.after(now.Add(-window)); len(inWindow) > 0 {
		return inWindow[0].End.Add(window)
	}
	return time.Time{}
}

// margin returns what others may take before something that is granted now reaches the registry.
func (s *spending) margin(now time.Time) core.Units {
	if s.last == nil {
		return 0
	}
	return s.others.margin(now.Sub(s.last.SentAt), s.Lag(), s.Window())
}

// othersMayTake returns what others may have taken between a time and a reading, at their usual pace.
func (s *spending) othersMayTake(since time.Time, obs Observation) core.Units {
	return s.others.margin(obs.SentAt.Sub(since), 0, obs.Header.Window)
}

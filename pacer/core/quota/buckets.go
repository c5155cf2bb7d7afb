package quota

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// logBuckets bounds the log of what was spent. Each bucket is a 64th of the window, so units leave the log late by at
// most 1.6 % of the window, and never early.
const logBuckets = 64

// Spent is units spent in the span of time that ends at End.
type Spent struct {
	End   time.Time  `json:"end"`
	Units core.Units `json:"units"`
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
	byEnd := func(x, y Spent) int { return x.End.Compare(y.End) }
	for _, s := range slices.SortedFunc(slices.Values(slices.Concat(b, other)), byEnd) {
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

// bucketEnd returns when the bucket ends that contains now.
func bucketEnd(now time.Time, window time.Duration) time.Time {
	width := max(window/logBuckets, time.Nanosecond)
	return now.Truncate(width).Add(width)
}

// dayHours is how many hours a Day has, with the hour that has not ended yet.
const dayHours = 24

func hourEnd(t time.Time) time.Time { return t.Truncate(time.Hour).Add(time.Hour) }

func dayBefore(t time.Time) time.Time { return hourEnd(t).Add(-dayHours * time.Hour) }

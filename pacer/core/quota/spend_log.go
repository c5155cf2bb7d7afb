package quota

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// spendLog is what this cluster spent on the account. Its methods take the window as an argument, because the window
// changes with probe results and settings.
type spendLog struct {
	spent     buckets
	lastSpent []time.Time // the exact time at which the last unit of each bucket was spent
	used      record      // which workload spent how much
	repeated  record      // the part of used for images that the node already had
	total     core.Units  // since this ledger began
}

func newSpendLog() spendLog { return spendLog{used: newRecord(), repeated: newRecord()} }

// fork returns an independent copy of the log, without the records of which workload spent the units.
func (s *spendLog) fork() spendLog {
	forked := newSpendLog()
	forked.spent = slices.Clone(s.spent)
	forked.lastSpent = slices.Clone(s.lastSpent)
	forked.total = s.total
	return forked
}

// add records units in the bucket that contains now, for the workload that spent them.
func (s *spendLog) add(now time.Time, window time.Duration, workload string, units core.Units) {
	end := bucketEnd(now, window)
	edge := now.Add(-window)
	s.total += units
	s.used.add(now, end, edge, workload, units)
	s.noteLastSpent(now, end, window)
	s.spent = s.spent.after(edge)
	s.spent.add(end, units)
	if over := len(s.spent) - logBuckets; over > 0 {
		// Merging old buckets into a newer one keeps the sum and can only delay when units leave the log.
		s.spent[over].Units += s.spent[:over].sum()
		s.spent = slices.Delete(s.spent, 0, over)
	}
}

// markRepeated records that units which were just added were for an image that the node already had.
func (s *spendLog) markRepeated(now time.Time, window time.Duration, workload string, units core.Units) {
	s.repeated.add(now, bucketEnd(now, window), now.Add(-window), workload, units)
}

// noteLastSpent records that the last unit of the bucket with this end was spent now.
func (s *spendLog) noteLastSpent(now, end time.Time, window time.Duration) {
	last := len(s.lastSpent) - 1
	if last >= 0 && !bucketEnd(s.lastSpent[last], window).Before(end) {
		s.lastSpent[last] = Later(s.lastSpent[last], now)
		return
	}
	s.lastSpent = append(s.lastSpent, now)
	s.lastSpent = s.lastSpent[max(0, len(s.lastSpent)-logBuckets):]
}

// takeBack removes units that were not charged after all from the total and from the record of the workload.
func (s *spendLog) takeBack(workload string, units core.Units) {
	s.total -= units
	s.used.takeBack(workload, units)
}

// tokenBucket is the remaining quota of a declared rate.
type tokenBucket struct {
	level    float64
	filledAt time.Time
}

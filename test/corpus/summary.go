package main

import (
	"cmp"
	"fmt"
	"math"
	"slices"
)

// Pace promises these ratios for the last pod: its time with Pace divided by that without.
const (
	maxRatio = 1.05 // on every day

	// Means are promised to two digits and for at least minDaysForMeans days. Fewer could all be of one kind.
	maxMeanRatio    = 0.47 // mean of all days
	maxLimitedRatio = 0.10 // mean of the days on which pulls are throttled without Pace
	minDaysForMeans = 100
)

// summary has the figures for all days together. Means are geometric. limitedDays are those on which pulls are throttled
// without Pace.
type summary struct {
	days, failed             int
	worst                    float64
	last, mean               float64
	limitedDays              int
	limitedLast, limitedMean float64
	// foreign counts days on which pulls are throttled with Pace because others use the account too.
	foreign int
	// These are the seeds of days that break a promise. slower: the last pod is ready later. refused: a pull gets a 429,
	// although nobody else uses the account. tooFewNodes: workloads end on too few nodes.
	slower, refused, tooFewNodes []int
	peersAlone                   bool
}

func summarize(days []comparison, failed int) summary {
	s := summary{days: len(days), failed: failed}
	var limited []comparison
	for _, c := range days {
		s.worst, s.peersAlone = max(s.worst, c.last), c.peersAlone
		if slices.Contains(c.harms, laterHarm) {
			s.slower = append(s.slower, c.seed)
		}
		if c.meetsLimit() {
			limited = append(limited, c)
		}
		if slices.Contains(c.harms, narrowHarm) {
			s.tooFewNodes = append(s.tooFewNodes, c.seed)
		}
		if c.paced.Throttled > 0 && c.foreign {
			s.foreign++
		}
		if slices.Contains(c.harms, refusedHarm) {
			s.refused = append(s.refused, c.seed)
		}
	}
	last := func(c comparison) float64 { return c.last }
	mean := func(c comparison) float64 { return c.mean }
	s.last, s.mean = geometric(days, last), geometric(days, mean)
	s.limitedDays, s.limitedLast, s.limitedMean = len(limited), geometric(limited, last), geometric(limited, mean)
	return s
}

// geometric returns the geometric mean of a value of each day.
func geometric[Day any](days []Day, value func(Day) float64) float64 {
	logs := 0.0
	for _, c := range days {
		logs += math.Log(value(c))
	}
	return math.Exp(logs / float64(max(len(days), 1)))
}

// twoDigits rounds to two digits, as in the output.
func twoDigits(x float64) float64 { return math.Round(x*100) / 100 }

func (s summary) String() string {
	return fmt.Sprintf("corpus days=%d failed=%d slower=%d worst=%.2f last_ratio=%.2f mean_ratio=%.2f short_days=%d short_last=%.2f short_mean=%.2f days_with_429=%d foreign_429=%d narrow_days=%d",
		s.days, s.failed, len(s.slower), s.worst, s.last, s.mean, s.limitedDays, s.limitedLast, s.limitedMean, len(s.refused)+s.foreign, s.foreign, len(s.tooFewNodes))
}

// brokenPromises returns a sentence for each promise that was broken.
func (s summary) brokenPromises() []string {
	var out []string
	check := func(broken bool, format string, args ...any) {
		if broken {
			out = append(out, fmt.Sprintf(format, args...))
		}
	}
	check(s.failed > 0, "%d days could not be simulated", s.failed)
	check(len(s.slower) > 0, "the last pod is ready later than without Pace, at worst after %.2f times as long, on days %v", s.worst, s.slower)
	check(len(s.refused) > 0, "pulls are throttled although nobody else uses the account, on days %v", s.refused)
	check(len(s.tooFewNodes) > 0, "workloads end on fewer than %d nodes and fewer nodes than replicas, although quota was left, on days %v", minNodes, s.tooFewNodes)
	if s.days >= minDaysForMeans && !s.peersAlone {
		check(twoDigits(s.last) > maxMeanRatio, "the last pod takes %.2f of its time without Pace, at most %.2f is promised", s.last, maxMeanRatio)
		check(s.limitedDays > 0 && twoDigits(s.limitedLast) > maxLimitedRatio, "on days with throttling the last pod takes %.2f of its time without Pace, at most %.2f is promised", s.limitedLast, maxLimitedRatio)
	}
	return out
}

// table lists the worst days, the worst first.
func table(days []comparison, rows uint) string {
	out := "seed  last pod: alone -> paced     ratio   mean ratio   429s alone -> paced\n"
	days = slices.SortedFunc(slices.Values(days), func(a, b comparison) int { return cmp.Or(cmp.Compare(b.last, a.last), a.seed-b.seed) })
	for _, c := range days[:min(rows, uint(len(days)))] {
		out += c.String() + "\n"
	}
	return out
}

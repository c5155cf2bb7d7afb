package main

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/pullpace/pace/simulate/report"
)

// Pace promises these ratios for days of outages: the sum over the days of a hardship with Pace, divided by that without.
const (
	maxQuotaDown       = 0.05
	maxQuotaMissing    = 0.15
	maxOutageDown      = 0.1
	maxOutageMissing   = 0.2
	maxLargeDownAlways = 0.3 // with pullFirst.rollouts Always
	maxLargeTookAlways = 0.7
	maxDrainDown       = 0.3 // with pullFirst.drains Always and a long maxDrainHold
	minOutageDays      = 20  // of a hardship, since one long outage decides the sum of a few
)

// longOutage is the downtime in seconds from which a workload counts as an outage.
const longOutage = 300

// outageFigures is what one policy did on a day, or on several together.
type outageFigures struct {
	down    float64 // seconds in which a StatefulSet or Recreate Deployment had no Ready pod
	missing float64 // pod-seconds that DaemonSets lacked
	done    float64 // seconds until all rollouts had ended
	took    float64 // seconds from each release until its rollout had ended, summed over the workloads
	outages int
	refused int64 // throttled pull attempts
}

func (f *outageFigures) add(other outageFigures) {
	f.down += other.down
	f.missing += other.missing
	f.done += other.done
	f.took += other.took
	f.outages += other.outages
	f.refused += other.refused
}

func (d outageDay) figures(p report.Policy) outageFigures {
	f := outageFigures{refused: p.ThrottledAttempts}
	if d.drains {
		f.done = *cmp.Or(p.Downtime.ReplacedSeconds, new(float64(outageHorizon-outageStart)))
	}
	for i, w := range d.workloads {
		result := p.Workloads[i]
		if w.isDaemonSet() {
			f.missing += result.MissingPodSeconds
		}
		if w.changesAt == 0 {
			continue
		}
		ready := *cmp.Or(result.ReadySeconds, new(float64(outageHorizon)))
		f.done = max(f.done, ready-outageStart)
		f.took += max(0, ready-float64(w.changesAt))
		counts := w.stopsFirst() || d.drains && !w.isDaemonSet()
		if counts {
			f.down += result.DownSeconds
		}
		if counts && result.DownSeconds > longOutage {
			f.outages++
		}
	}
	return f
}

// outageResult is a day with Pace beside the same day without it.
type outageResult struct {
	seed         int
	hardship     hardship
	always       bool // the policy pulls first even if nothing is short
	alone, paced outageFigures
	harms        []harm // those that showed in every draw
}

func (r outageResult) shownHarms() []harm {
	return harmIf(r.paced.done > harmfulRatio*r.alone.done+forgivenWait, laterHarm)
}

func (r outageResult) String() string {
	return fmt.Sprintf("%4d  %-7s  %8.0f s -> %6.0f s   %8.0f s -> %6.0f s   %8d -> %d", r.seed, r.hardship,
		r.alone.down, r.paced.down, r.alone.done, r.paced.done, r.alone.refused, r.paced.refused)
}

// outageTable lists the days with the most downtime with Pace.
func outageTable(days []outageResult, rows uint) string {
	out := "seed  day          down: alone -> paced    done: alone -> paced   429s alone -> paced\n"
	days = slices.SortedStableFunc(slices.Values(days), func(a, b outageResult) int { return cmp.Compare(b.paced.down, a.paced.down) })
	for _, day := range days[:min(rows, uint(len(days)))] {
		out += day.String() + "\n"
	}
	return out
}

// outageSum is the days of one hardship together.
type outageSum struct {
	hardship     hardship
	always       bool
	days         int
	alone, paced outageFigures
	later        []int // the days on which rollouts end later than without Pace
}

func sumOutages(days []outageResult) (sums []outageSum) {
	for _, h := range []hardship{shortQuota, registryDown, missingImages, deniedPulls, largeImages, noHardship} {
		sum := outageSum{hardship: h}
		for _, day := range days {
			if day.hardship == h {
				sum.add(day)
			}
		}
		if sum.days > 0 {
			sums = append(sums, sum)
		}
	}
	return sums
}

func (s *outageSum) add(day outageResult) {
	s.days++
	s.always = day.always
	s.alone.add(day.alone)
	s.paced.add(day.paced)
	if len(day.harms) > 0 {
		s.later = append(s.later, day.seed)
	}
}

// share divides a figure with Pace by that without. Nothing in both is the same.
func share(paced, alone float64) float64 {
	if paced == alone {
		return 1
	}
	return paced / alone
}

func (s outageSum) String() string {
	return fmt.Sprintf("outages %-7s days=%d down=%.3f missing=%.3f done=%.2f took=%.2f refused=%.2f later=%d outages_alone=%d outages=%d", s.hardship, s.days,
		share(s.paced.down, s.alone.down), share(s.paced.missing, s.alone.missing), share(s.paced.done, s.alone.done), share(s.paced.took, s.alone.took),
		share(float64(s.paced.refused), float64(s.alone.refused)), len(s.later), s.alone.outages, s.paced.outages)
}

// brokenPromises returns a sentence for each promise that was broken.
func (s outageSum) brokenPromises() (broken []string) {
	if len(s.later) > 0 {
		broken = append(broken, fmt.Sprintf("rollouts end later than without Pace on days %v", s.later))
	}
	check := func(what string, paced, alone, bound float64) {
		if ratio := share(paced, alone); s.days >= minOutageDays && twoDigits(ratio) > bound {
			broken = append(broken, fmt.Sprintf("on %s days %s is %.2f of that without Pace, want at most %.2f", s.hardship, what, ratio, bound))
		}
	}
	switch {
	case s.hardship == shortQuota:
		check("the downtime", s.paced.down, s.alone.down, maxQuotaDown)
		check("what DaemonSets lack", s.paced.missing, s.alone.missing, maxQuotaMissing)
	case s.hardship == registryDown, s.hardship == missingImages, s.hardship == deniedPulls && s.always:
		check("the downtime", s.paced.down, s.alone.down, maxOutageDown)
		check("what DaemonSets lack", s.paced.missing, s.alone.missing, maxOutageMissing)
	case s.hardship == largeImages && s.always:
		check("the downtime", s.paced.down, s.alone.down, maxLargeDownAlways)
		check("the duration of the rollouts", s.paced.took, s.alone.took, maxLargeTookAlways)
	case s.hardship == noHardship:
		check("the downtime", s.paced.down, s.alone.down, 1)
		check("what DaemonSets lack", s.paced.missing, s.alone.missing, 1)
		check("the time until rollouts end", s.paced.done, s.alone.done, 1)
	}
	return broken
}

// brokenDrainPromises is brokenPromises for days of drains. They may end later, since that is what holding a drain costs.
func (s outageSum) brokenDrainPromises() []string {
	if ratio := share(s.paced.down, s.alone.down); s.always && s.hardship != noHardship && twoDigits(ratio) > maxDrainDown {
		return []string{fmt.Sprintf("on %s days the downtime is %.2f of that without Pace, want at most %.2f", s.hardship, ratio, maxDrainDown)}
	}
	return nil
}

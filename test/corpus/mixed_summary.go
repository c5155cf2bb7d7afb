package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/pullpace/pace/pacer/text/shell"
)

// daysPerHarm is in how many mixed days one may be later or refused. No day may show meddling.
const daysPerHarm = 200

func (s settings) runMixed(ctx context.Context, seeds []int, out io.Writer) error {
	days, failed := simulateAll(ctx, seeds, s.verbose, s.mixedDay)
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return s.reportMixed(ctx, days, failed, out)
}

func (s settings) mixedDay(ctx context.Context, seed int) (mixedResult, error) {
	day, err := compareMixed(ctx, newMixedDay(seed), s.policy, minDemand)
	if err != nil || day.skipped {
		return day, err
	}
	return day, s.keepScenario(seed, day.scenario)
}

// reportMixed prints the harmful days and the figures, and returns an error if a promise is broken.
func (s settings) reportMixed(ctx context.Context, days []mixedResult, failed int, out io.Writer) error {
	played := only(days, func(day mixedResult) bool { return !day.skipped })
	harmful := only(played, func(day mixedResult) bool { return len(day.harms) > 0 })
	slices.SortStableFunc(harmful, func(a, b mixedResult) int { return cmp.Compare(b.worst(), a.worst()) })
	if len(harmful) > 0 && s.worst > 0 {
		if err := s.reportHarmful(ctx, harmful[:min(s.worst, uint(len(harmful)))], out); err != nil {
			return fmt.Errorf("shrinking the harmful days: %w", err)
		}
	}
	for _, supply := range supplies {
		if own := only(played, func(day mixedResult) bool { return day.supply == supply }); len(own) > 0 {
			fmt.Fprintln(out, supply.name, mixedFigures(own))
		}
	}
	fmt.Fprintf(out, "mixed %s skipped=%d failed=%d\n", mixedFigures(played), len(days)-len(played), failed)
	return errorOf(brokenMixedPromises(days, failed))
}

// reportHarmful lists some days, makes each small, and writes that to a file. Without -keep, the files are in a new temporary folder.
func (s settings) reportHarmful(ctx context.Context, days []mixedResult, out io.Writer) (err error) {
	fmt.Fprintln(out, "seed  supply headers    mean wait, s     longest wait, s        throttled  evictions  harm")
	for _, day := range days {
		fmt.Fprintln(out, day)
	}
	if s.keep == "" {
		if s.keep, err = os.MkdirTemp("", "pace-mixed-"); err != nil {
			return err
		}
	}
	fmt.Fprintln(out, "The same days, as small as their harm allows:")
	for _, day := range days {
		small, err := shrinkHarmful(ctx, day, s.policy)
		if err != nil {
			return err
		}
		file := filepath.Join(s.keep, fmt.Sprintf("small-%d.yaml", day.seed))
		if err := os.WriteFile(file, []byte(small.result.scenario), 0o644); err != nil {
			return err
		}
		fmt.Fprintln(out, small.result)
		fmt.Fprintf(out, "      workloads: %d, events: %d, the harm ends without: %s\n", small.workloads, small.events, cmp.Or(strings.Join(small.needs, "; "), "no single feature"))
		fmt.Fprintln(out, "     ", shell.Command("kubectl pace simulate %s", file))
	}
	return nil
}

// mixedFigures counts the harms. wait is the geometric mean of the mean waits with Pace, divided by those without.
func mixedFigures(days []mixedResult) string {
	return fmt.Sprintf("days=%d harmed=%d later=%d refused=%d meddles=%d wait=%.2f", len(days),
		len(seedsWith(days, laterHarm, refusedHarm, meddlingHarm)),
		len(seedsWith(days, laterHarm)), len(seedsWith(days, refusedHarm)), len(seedsWith(days, meddlingHarm)),
		geometric(days, mixedResult.meanRatio))
}

// brokenMixedPromises returns a sentence for each promise that was broken. The allowance is rounded up, so that a part of
// some days passes if all of them do.
func brokenMixedPromises(days []mixedResult, failed int) []string {
	var broken []string
	if failed > 0 {
		broken = append(broken, fmt.Sprintf("%d days could not be simulated", failed))
	}
	if seeds := seedsWith(days, meddlingHarm); len(seeds) > 0 {
		broken = append(broken, fmt.Sprintf("pods are evicted although the quota is ample, on days %v", seeds))
	}
	allowed := divideUp(len(days), daysPerHarm)
	if seeds := seedsWith(days, laterHarm, refusedHarm); len(seeds) > allowed {
		broken = append(broken, fmt.Sprintf("pods wait longer or more pulls are throttled than without Pace on days %v, want at most %d of %d days", seeds, allowed, len(days)))
	}
	return broken
}

// seedsWith returns the seeds of the days that show any of the harms.
func seedsWith(days []mixedResult, harms ...harm) []int {
	var seeds []int
	for _, day := range days {
		if slices.ContainsFunc(day.harms, func(h harm) bool { return slices.Contains(harms, h) }) {
			seeds = append(seeds, day.seed)
		}
	}
	return seeds
}

func (r mixedResult) meanRatio() float64 {
	return (r.paced.meanWait + graceSeconds) / (r.alone.meanWait + graceSeconds)
}

func (r mixedResult) worst() float64 {
	return max(r.meanRatio(), (r.paced.longestWait+graceSeconds)/(r.alone.longestWait+graceSeconds))
}

func (r mixedResult) String() string {
	if r.skipped {
		return fmt.Sprintf("%4d  skipped", r.seed)
	}
	return fmt.Sprintf("%4d  %-6s %-7t %6.0f -> %-6.0f   %6.0f -> %-6.0f   %6d -> %-6d %8d  %s", r.seed, r.supply.name, r.headers,
		r.alone.meanWait, r.paced.meanWait, r.alone.longestWait, r.paced.longestWait, r.alone.throttled, r.paced.throttled, r.paced.evictions, r.harms)
}

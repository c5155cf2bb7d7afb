package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// timeLimit is how long the simulation of a day may take.
const timeLimit = 5 * time.Minute

// graceSeconds is added to both times before they are compared. So a few seconds more, for a probe or a node that came a
// moment later, hardly count on short days: (5+30) / (2+30) is 1.09, not 2.5.
const graceSeconds = 30

// comparison is a day with Pace beside the same day without it.
type comparison struct {
	seed int
	// last and mean are ratios: how long pods took until they were ready, with Pace divided by without. last is for the
	// last pod, mean for the mean of all.
	last, mean   float64
	alone, paced report.Policy
	horizon      float64
	// foreign: others use the account too.
	foreign bool
	// peersAlone: nodes serve each other without Pace too, so Pace can hardly make it faster.
	peersAlone bool
	// tooFewNodes has workloads that end on too few nodes.
	tooFewNodes []string
	// harms showed in every draw.
	harms []harm
}

func (c comparison) shownHarms() []harm {
	return slices.Concat(
		harmIf(c.last > maxRatio, laterHarm),
		harmIf(c.paced.Throttled > 0 && !c.foreign, refusedHarm),
		harmIf(len(c.tooFewNodes) > 0, narrowHarm),
	)
}

// compare simulates a day without and with Pace. The two scenarios may differ, for example in mirrors.
func compare(ctx context.Context, seed int, alone, paced string) (comparison, error) {
	day, harms, err := findHarms(func(draw int) (comparison, error) { return compareDraw(ctx, seed, draw, alone, paced) })
	day.harms = harms
	return day, err
}

func compareDraw(ctx context.Context, seed, draw int, alone, paced string) (comparison, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, timeLimit, fmt.Errorf("it takes longer than %s", timeLimit))
	defer cancel()
	s, r, err := simulated(ctx, paced, draw)
	if err != nil {
		return comparison{}, err
	}
	c := comparison{seed: seed, alone: r.Policies[0], paced: r.Policies[1], horizon: r.HorizonSeconds, foreign: s.Spec.Egress[0].Foreign.PerWindow > 0}
	if alone != paced {
		if _, r, err = simulated(ctx, alone, draw); err != nil {
			return comparison{}, err
		}
		c.alone = r.Policies[0]
	}
	c.peersAlone = alone == paced && len(s.Spec.Mirrors) > 0
	aloneReady, pacedReady := c.alone.PodReadySeconds, c.paced.PodReadySeconds
	c.last = (c.waited(pacedReady.Max) + graceSeconds) / (c.waited(aloneReady.Max) + graceSeconds)
	c.mean = (c.waited(pacedReady.Mean) + graceSeconds) / (c.waited(aloneReady.Mean) + graceSeconds)
	c.tooFewNodes = tooFewNodes(&s.Spec, c.alone, c.paced)
	return c, nil
}

// simulated runs a scenario. Each draw has another seed, which changes what the simulator leaves to chance and not the day.
func simulated(ctx context.Context, text string, draw int, edits ...scenario.Edit) (*scenario.Scenario, report.Result, error) {
	s, err := scenario.With([]byte(text), edits...)
	if err != nil {
		return nil, report.Result{}, err
	}
	s.Spec.Seed += uint64(draw)
	r, err := simulate.Run(ctx, s, simulate.Options{Workers: 1})
	if err != nil {
		return nil, report.Result{}, err
	}
	return s, r, checkWhatRanKeptRunning(r)
}

// checkWhatRanKeptRunning returns an error if Pace evicted a pod whose main container had started. No day may show that, in any draw.
func checkWhatRanKeptRunning(r report.Result) error {
	for _, p := range r.Policies {
		for _, w := range p.Workloads {
			if w.EvictedAfterStart > 0 {
				return fmt.Errorf("policy %s evicts %d pods of %s whose main container had started", p.Name, w.EvictedAfterStart, w.Name)
			}
		}
	}
	return nil
}

// waited returns the seconds, or the length of the whole run if a pod was never ready.
func (c comparison) waited(seconds *float64) float64 {
	if seconds == nil {
		return c.horizon
	}
	return *seconds
}

// meetsLimit reports whether pulls are refused without Pace.
func (c comparison) meetsLimit() bool { return c.alone.Throttled > 0 }

func (c comparison) String() string {
	line := fmt.Sprintf("%4d  %10.0f s -> %8.0f s  %7.2f  %9.2f   %9d -> %d", c.seed,
		c.waited(c.alone.PodReadySeconds.Max), c.waited(c.paced.PodReadySeconds.Max), c.last, c.mean, c.alone.Throttled, c.paced.Throttled)
	if more := c.paced.UnfinishedPods - c.alone.UnfinishedPods; more != 0 {
		line += fmt.Sprintf("   %+d unfinished", more)
	}
	if len(c.tooFewNodes) > 0 {
		line += "   on too few nodes: " + strings.Join(c.tooFewNodes, ", ")
	}
	return line
}

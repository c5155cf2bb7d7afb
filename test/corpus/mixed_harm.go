package main

import (
	"context"
	"fmt"
	"slices"

	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

const (
	// A figure is harmful if it exceeds harmfulRatio times that without Pace, plus what is forgiven. A wait of 100 s may
	// become 185 s.
	harmfulRatio      = 1.25
	forgivenWait      = 60 // seconds
	forgivenThrottled = 20

	// minDemand is the fewest pulls of a day that says something about pacing.
	minDemand = 15
)

// outcome is what counts of one run. The waits are in seconds.
type outcome struct {
	meanWait    float64
	longestWait float64
	throttled   int64 // the kubelets' attempts, each of which gets several 429s
	evictions   int64
	pulls       int64
}

func outcomeOf(p report.Policy) outcome {
	wait := func(seconds *float64) float64 {
		switch {
		case seconds != nil:
			return *seconds
		case p.UnfinishedPods > 0:
			return ordinaryHorizon
		}
		return 0 // no pod was created
	}
	return outcome{
		meanWait:    wait(p.PodReadySeconds.Mean),
		longestWait: wait(p.PodReadySeconds.Max),
		throttled:   p.ThrottledAttempts,
		evictions:   p.Evictions,
		pulls:       p.Pulls,
	}
}

// mixedResult is a mixed day with Pace beside the same day without it.
type mixedResult struct {
	seed int
	// skipped says that the day has hardly any pulls, or lacks capacity even without a rate limit.
	skipped  bool
	supply   supply
	headers  bool
	scenario string
	alone    outcome
	paced    outcome
	// harms showed in every draw.
	harms []harm
}

func (r mixedResult) shownHarms() []harm { return harmsOf(r.alone, r.paced, r.supply == ampleSupply) }

// harmsOf compares a run with Pace to one without. ample says that the quota is several times the demand.
func harmsOf(alone, paced outcome, ample bool) []harm {
	isLater := func(alone, paced float64) bool { return paced > harmfulRatio*alone+forgivenWait }
	return slices.Concat(
		harmIf(isLater(alone.meanWait, paced.meanWait) || isLater(alone.longestWait, paced.longestWait), laterHarm),
		harmIf(float64(paced.throttled) > harmfulRatio*float64(alone.throttled)+forgivenThrottled, refusedHarm),
		harmIf(ample && alone.throttled == 0 && paced.evictions > 0, meddlingHarm),
	)
}

// compareMixed measures the demand of a day, and then simulates it with its quota. It skips a day with fewer pulls than leastDemand.
func compareMixed(ctx context.Context, d *mixedDay, policy string, leastDemand int64) (mixedResult, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, timeLimit, fmt.Errorf("it takes longer than %s", timeLimit))
	defer cancel()
	if len(d.timeline) == 0 {
		return mixedResult{seed: d.seed, skipped: true}, nil
	}
	_, unlimited, err := simulated(ctx, d.unlimitedScenario(), 0)
	if err != nil {
		return mixedResult{}, err
	}
	demand := unlimited.Policies[0].Pulls
	if unlimited.Policies[0].UnfinishedPods > 0 || demand < leastDemand {
		return mixedResult{seed: d.seed, skipped: true}, nil
	}
	day := mixedResult{seed: d.seed, supply: d.supply, headers: d.headers, scenario: d.scenario(demand, policy)}
	day, harms, err := findHarms(day.player(ctx))
	day.harms = harms
	return day, err
}

// player returns a function that simulates the day in a draw.
func (r mixedResult) player(ctx context.Context, edits ...scenario.Edit) func(draw int) (mixedResult, error) {
	return func(draw int) (mixedResult, error) {
		_, result, err := simulated(ctx, r.scenario, draw, edits...)
		if err != nil {
			return mixedResult{}, err
		}
		played := r
		played.alone = outcomeOf(result.Policies[0])
		played.paced = outcomeOf(result.Policies[1])
		return played, nil
	}
}

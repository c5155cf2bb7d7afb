package main

import (
	"context"
	"fmt"
	"slices"

	"github.com/pullpace/pace/simulate/report"
)

// harm is a way in which a day is worse with Pace than without.
type harm string

const (
	laterHarm    harm = "later"   // the mean or the longest wait is longer
	refusedHarm  harm = "refused" // more pull attempts are throttled
	meddlingHarm harm = "meddles" // Pace evicts a pod although nothing is short
)

const (
	// A figure is harmful if it exceeds harmfulRatio times that without Pace, plus what is forgiven. A wait of 100 s may
	// become 185 s.
	harmfulRatio      = 1.25
	forgivenWait      = 60 // seconds
	forgivenThrottled = 20

	// harmDraws is with how many seeds of the simulator a harm must show. With fewer it may be chance.
	harmDraws = 3
	// minDemand is the fewest pulls of a day that says something about pacing.
	minDemand = 15
)

// outcome is what counts of one run. The waits are in seconds.
type outcome struct {
	meanWait    float64
	longestWait float64
	throttled   int64 // the kubelets' attempts, each of which gets several 429s
	evictions   int64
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
	}
}

func harmsOf(alone, paced outcome, s supply) []harm {
	var harms []harm
	if paced.meanWait > harmfulRatio*alone.meanWait+forgivenWait || paced.longestWait > harmfulRatio*alone.longestWait+forgivenWait {
		harms = append(harms, laterHarm)
	}
	if float64(paced.throttled) > harmfulRatio*float64(alone.throttled)+forgivenThrottled {
		harms = append(harms, refusedHarm)
	}
	if s == ampleSupply && alone.throttled == 0 && paced.evictions > 0 {
		harms = append(harms, meddlingHarm)
	}
	return harms
}

// mixedResult is a mixed day with Pace beside the same day without it.
type mixedResult struct {
	seed int
	// skipped says that the day has hardly any pulls, or lacks capacity even without a rate limit.
	skipped bool
	supply  supply
	headers bool
	// scenario is the day with the first draw, and alone and paced are its outcomes.
	scenario string
	alone    outcome
	paced    outcome
	// harms showed in every draw.
	harms []harm
}

// compareMixed measures the demand of a day, and then simulates it with its quota.
func compareMixed(ctx context.Context, d *mixedDay, policy string) (mixedResult, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, timeLimit, fmt.Errorf("it takes longer than %s", timeLimit))
	defer cancel()
	if len(d.timeline) == 0 {
		return mixedResult{seed: d.seed, skipped: true}, nil
	}
	_, unlimited, err := simulated(ctx, d.unlimitedScenario())
	if err != nil {
		return mixedResult{}, err
	}
	demand := unlimited.Policies[0].Pulls
	if unlimited.Policies[0].UnfinishedPods > 0 || demand < minDemand {
		return mixedResult{seed: d.seed, skipped: true}, nil
	}
	r := mixedResult{seed: d.seed, supply: d.supply, headers: d.headers, scenario: d.scenario(demand, 1, policy)}
	err = r.findHarms(func(draw int) (alone, paced outcome, err error) {
		_, result, err := simulated(ctx, d.scenario(demand, draw, policy))
		if err != nil {
			return outcome{}, outcome{}, err
		}
		return outcomeOf(result.Policies[0]), outcomeOf(result.Policies[1]), nil
	})
	return r, err
}

// findHarms plays the day with one draw after the other, for as long as a harm has shown in all of them.
func (r *mixedResult) findHarms(play func(draw int) (alone, paced outcome, err error)) (err error) {
	if r.alone, r.paced, err = play(1); err != nil {
		return err
	}
	r.harms = harmsOf(r.alone, r.paced, r.supply)
	for draw := 2; draw <= harmDraws && len(r.harms) > 0; draw++ {
		alone, paced, err := play(draw)
		if err != nil {
			return err
		}
		again := harmsOf(alone, paced, r.supply)
		r.harms = slices.DeleteFunc(r.harms, func(h harm) bool { return !slices.Contains(again, h) })
	}
	return nil
}

//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	corelisters "k8s.io/client-go/listers/core/v1"
	"k8s.io/client-go/util/workqueue"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/twins/history"
)

// firstHostPort lies below the ports of Services and of outgoing connections.
const firstHostPort = 20000

// A campaign plays histories on one cluster.
type campaign struct {
	settings settings
	lab      *stage.Lab
	pods     corelisters.PodLister

	pairs    atomic.Int32
	clearing sync.WaitGroup
}

// A trial is a history and how it ended.
type trial struct {
	name    string
	history history.History
	result  result
	err     error
}

func (t *trial) String() string {
	verdict := "ok"
	switch {
	case t.err != nil:
		return fmt.Sprintf("ERROR    %s  %s\n  %v", t.name, t.history, t.err)
	case t.result.failure() != "":
		verdict = "FAIL"
	case t.result.stalledAlike():
		verdict = "stalled"
	}
	return fmt.Sprintf("%-8s %s  pace: %s  twin: %s  %s", verdict, t.name, t.result.paced, t.result.twin, t.history)
}

// run plays each history once, and then shrinks those that failed.
func (c *campaign) run(ctx context.Context, trials []*trial) error {
	began := time.Now()
	workqueue.ParallelizeUntil(ctx, c.settings.parallel, len(trials), func(i int) { c.try(ctx, trials[i]) })
	if ctx.Err() != nil {
		return ctx.Err()
	}
	var failed []*trial
	var unplayed, stalled int
	for _, t := range trials {
		switch {
		case t.err != nil:
			unplayed++
		case t.result.failure() != "":
			failed = append(failed, t)
		case t.result.stalledAlike():
			stalled++
		}
	}
	workqueue.ParallelizeUntil(ctx, c.settings.parallel, len(failed), func(i int) { c.report(ctx, failed[i]) })
	fmt.Printf("twins histories=%d failures=%d errors=%d stalled_without_pace_too=%d seconds=%.0f\n",
		len(trials), len(failed), unplayed, stalled, time.Since(began).Seconds())
	if len(failed)+unplayed > 0 {
		c.lab.Cluster.KeepLogs()
		return fmt.Errorf("%d of %d histories did not pass; the evidence is in %s", len(failed)+unplayed, len(trials), c.lab.Cluster.LogsDir())
	}
	return nil
}

// report prints how a history failed, and the command that replays it.
func (c *campaign) report(ctx context.Context, failed *trial) {
	smallest := failed.history
	if c.settings.shrink {
		smallest = history.Shrink(smallest, func(h history.History) bool {
			t := &trial{name: failed.name + "-shrunk", history: h}
			c.try(ctx, t)
			return t.err == nil && t.result.failure() != ""
		})
	}
	fmt.Printf("In %s, Pace %s. To replay it, run:\n  %s\n", failed.name, failed.result.failure(), c.settings.replayCommand(smallest))
}

// try plays a history, and prints its result.
func (c *campaign) try(ctx context.Context, t *trial) {
	number := c.pairs.Add(1)
	lab := c.lab.ForCase(fmt.Sprintf("%s-%d", t.name, number))
	t.result, t.err = c.play(ctx, lab, t.history, firstHostPort+2*number)
	if ctx.Err() != nil {
		return
	}
	fmt.Println(t)
	if t.err != nil || t.result.failure() != "" {
		lab.KeepEvidence(ctx)
	}
	c.clearing.Go(func() { // slow shutdowns need not delay the next history
		if err := lab.ClearCase(ctx); err != nil && ctx.Err() == nil {
			fmt.Printf("%s was not cleared: %v\n", lab.Case, err)
		}
	})
}

// play uses two host ports, beginning with the given one.
func (c *campaign) play(ctx context.Context, lab *stage.Lab, h history.History, hostPort int32) (result, error) {
	opening, cancel := context.WithTimeout(ctx, endsWithin)
	defer cancel()
	paced, pacedErr := lab.New(opening, lab.Case+"-pace", stageOptions(h, !c.settings.noise))
	twin, twinErr := lab.New(opening, lab.Case+"-twin", stageOptions(h, false))
	if err := errors.Join(pacedErr, twinErr); err != nil {
		return result{}, err
	}
	p := pair{
		paced:    &side{stage: paced, history: h, cache: c.pods.Pods(paced.Name), hostPort: hostPort},
		twin:     &side{stage: twin, history: h, cache: c.pods.Pods(twin.Name), hostPort: hostPort + 1},
		history:  h,
		settings: c.settings,
	}
	return p.play(ctx)
}

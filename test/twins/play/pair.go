//go:build linux

package play

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/twins/history"
)

const (
	measureEvery = 100 * time.Millisecond
	// settlesWithin lets the last step show its effect before a workload counts as rolled out.
	settlesWithin = 3 * time.Second
	// startsWithin is ample for a busy machine.
	startsWithin = 6 * time.Minute
	// cleanedWithin is ample for one scheduling cycle.
	cleanedWithin = 30 * time.Second
)

// Options say how a history is played.
type Options struct {
	// Name begins the names of both namespaces.
	Name string
	// HostPort is the first of two ports that no other history on the cluster uses.
	HostPort int32
	Mode     Mode
	// EndsWithin is how long the workloads have to be rolled out once all trouble has ended.
	EndsWithin time.Duration
	// Trace gets the steps, and what happens to the pods.
	Trace *Trace
}

// Mode says what is compared.
type Mode struct {
	// Noise opts in neither namespace, and leaves Pace alone, which need not be installed.
	Noise bool
	// Benchmark counts the missed pod-seconds from the last step on, and allows a smaller margin.
	Benchmark bool
}

// A pair plays one history on both sides at once.
type pair struct {
	cluster     Cluster
	paced, twin *side
	history     history.History
	options     Options

	began, measuredAt time.Time
}

// Play plays a history. It leaves its objects, and Pace as the steps have left it.
func Play(ctx context.Context, c Cluster, h history.History, o Options) (Result, error) {
	nodes := c.Nodes()[:NodesFor(h)]
	p := &pair{cluster: c, history: h, options: o}
	p.paced = newSide(c, h, nodes[:history.Nodes], o.HostPort, o.Trace.of("pace"))
	p.twin = newSide(c, h, nodes[len(nodes)-history.Nodes:], o.HostPort+1, o.Trace.of("twin"))
	watching, stopWatching := context.WithCancel(ctx)
	defer stopWatching()
	if err := errors.Join(p.paced.watch(watching, o.Name+"-pace"), p.twin.watch(watching, o.Name+"-twin")); err != nil {
		return Result{}, err
	}
	if err := p.start(ctx); err != nil {
		return Result{}, err
	}
	return p.play(ctx)
}

func (p *pair) play(ctx context.Context) (Result, error) {
	for _, step := range p.history.Steps {
		if p.options.Mode.Benchmark { // what Pace has saved before must not make up for a slow recovery
			p.paced.outcome.Missed = 0
			p.twin.outcome.Missed = 0
		}
		if err := errors.Join(p.take(ctx, step), p.measureFor(ctx, step.Wait)); err != nil {
			return Result{}, fmt.Errorf("step %s: %w", step.Verb, err)
		}
	}
	p.options.Trace.Add("step", "all trouble ends")
	if err := errors.Join(p.paced.endTrouble(ctx), p.twin.endTrouble(ctx), p.measureFor(ctx, settlesWithin)); err != nil {
		return Result{}, err
	}
	for deadline := time.Now().Add(p.patience()); !p.isOver() && time.Now().Before(deadline); {
		if err := p.measureFor(ctx, measureEvery); err != nil {
			return Result{}, err
		}
	}
	if p.paced.outcome.Ended {
		if err := p.awaitClean(ctx); err != nil {
			return Result{}, err
		}
	}
	p.paced.checkEvictions()
	p.paced.outcome.Throttled = p.paced.throttled()
	p.twin.outcome.Throttled = p.twin.throttled()
	return p.result(), nil
}

// patience is how long both sides have to end after the last step. Under a rate limit, pods can fail in one window after another.
func (p *pair) patience() time.Duration {
	return p.options.EndsWithin + failsafeDelay(p.history) + 5*p.history.Limit.Window
}

// take takes a step on both sides.
func (p *pair) take(ctx context.Context, step history.Step) error {
	p.options.Trace.Add("step", step.Action())
	if step.Verb.ActsOnPace() {
		if p.options.Mode.Noise {
			return nil
		}
		p.paced.guard.notePace(step.Verb)
		return actOnPace(ctx, p.cluster, step.Verb)
	}
	elapsed := time.Since(p.began)
	var errs []error
	for _, s := range []*side{p.paced, p.twin} {
		errs = append(errs, s.take(ctx, step))
		// A scale-down can end between two samples. Without this, a rollout that ends at 1 s and a scale-down at 90 s would give
		// 90 s on the side where a sample catches the surplus pod, and 1 s on the other.
		if step.Verb == history.Scale || step.Verb == history.ScaleOthers {
			s.outcome.Took = elapsed
		}
	}
	return errors.Join(errs...)
}

func (p *pair) start(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, startsWithin)
	defer cancel()
	if err := errors.Join(p.paced.create(ctx, !p.options.Mode.Noise), p.twin.create(ctx, false)); err != nil {
		return err
	}
	err := stage.Poll(ctx, "both workloads to start", func(ctx context.Context) (bool, string, error) {
		err := errors.Join(p.paced.look(ctx), p.twin.look(ctx))
		state := fmt.Sprintf("%d pods are missing with Pace, and %d without", p.paced.state.missing, p.twin.state.missing)
		return p.paced.state.isRolledOut && p.twin.state.isRolledOut, state, err
	})
	if err == nil { // until the pods are available, and their controllers know so
		err = stage.Pass(ctx, settlesWithin+time.Duration(p.paced.minReady())*time.Second)
	}
	p.began = time.Now()
	p.measuredAt = p.began
	p.options.Trace.begin()
	return err
}

func (p *pair) measureFor(ctx context.Context, d time.Duration) error {
	for until := time.Now().Add(d); time.Now().Before(until); {
		if err := errors.Join(stage.Pass(ctx, measureEvery), p.paced.look(ctx), p.twin.look(ctx)); err != nil {
			return err
		}
		now := time.Now()
		for _, s := range []*side{p.paced, p.twin} {
			s.keepQuotaSpent()
			s.measure(now.Sub(p.began), now.Sub(p.measuredAt))
		}
		p.measuredAt = now
	}
	return nil
}

func (p *pair) result() Result {
	return Result{History: p.history, Mode: p.options.Mode, Paced: p.paced.outcome, Twin: p.twin.outcome, Violations: p.paced.guard.violations}
}

func (p *pair) isOver() bool {
	if p.options.Mode != (Mode{}) { // lower bounds would not do
		return p.paced.outcome.Ended && p.twin.outcome.Ended
	}
	return p.result().isDecided()
}

// awaitClean reports what is still left of holds after cleanedWithin.
func (p *pair) awaitClean(ctx context.Context) error {
	deadline := time.Now().Add(cleanedWithin + failsafeDelay(p.history))
	var names []string
	var err error
	interrupted := stage.Poll(ctx, "all marks to be gone", func(ctx context.Context) (bool, string, error) {
		names, err = p.paced.leftovers(ctx)
		return len(names) == 0 || time.Now().After(deadline), fmt.Sprint(names), nil
	})
	if len(names) > 0 {
		p.paced.guard.report(LeavesMarks, fmt.Sprint(names))
	}
	return errors.Join(err, interrupted)
}

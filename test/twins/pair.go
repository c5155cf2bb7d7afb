//go:build linux

package main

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
	// endsWithin exceeds a kubelet's longest back-off of 5 minutes.
	endsWithin = 6 * time.Minute
	// cleanedWithin is ample for one scheduling cycle.
	cleanedWithin = 30 * time.Second
)

// A pair plays one history on both sides at once.
type pair struct {
	paced, twin *side
	history     history.History
	settings    settings

	began, measuredAt time.Time
}

func (p *pair) play(ctx context.Context) (result, error) {
	if err := p.start(ctx); err != nil {
		return result{}, err
	}
	for _, step := range p.history.Steps {
		if p.settings.benchmark { // what Pace has saved before must not make up for a slow recovery
			p.paced.outcome.missed = 0
			p.twin.outcome.missed = 0
		}
		if err := errors.Join(p.take(ctx, step), p.measureFor(ctx, step.Wait)); err != nil {
			return result{}, fmt.Errorf("step %s: %w", step.Verb, err)
		}
	}
	if err := errors.Join(p.paced.endTrouble(ctx), p.twin.endTrouble(ctx), p.measureFor(ctx, settlesWithin)); err != nil {
		return result{}, err
	}
	for deadline := time.Now().Add(endsWithin); !p.isOver() && time.Now().Before(deadline); {
		if err := p.measureFor(ctx, measureEvery); err != nil {
			return result{}, err
		}
	}
	r := p.result()
	var err error
	if r.paced.ended {
		r.leftovers, err = p.awaitClean(ctx)
	}
	return r, err
}

// take takes a step on both sides.
func (p *pair) take(ctx context.Context, step history.Step) error {
	elapsed := time.Since(p.began)
	var errs []error
	for _, s := range []*side{p.paced, p.twin} {
		before := s.wanted.replicas
		errs = append(errs, s.take(ctx, step))
		// A scale-down can end between two samples. Without this, a rollout that ends at 1 s and a scale-down at 90 s would give
		// 90 s on the side where a sample catches the surplus pod, and 1 s on the other.
		if s.wanted.replicas != before {
			s.outcome.took = elapsed
		}
	}
	return errors.Join(errs...)
}

func (p *pair) start(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, endsWithin)
	defer cancel()
	if err := errors.Join(p.paced.create(ctx), p.twin.create(ctx)); err != nil {
		return err
	}
	err := stage.Poll(ctx, "both workloads to start", func(context.Context) (bool, string, error) {
		state := fmt.Sprintf("%d pods are Ready with Pace, and %d without", len(p.paced.pods(serves)), len(p.twin.pods(serves)))
		return p.paced.isRolledOut() && p.twin.isRolledOut(), state, nil
	})
	p.began = time.Now()
	p.measuredAt = p.began
	return err
}

func (p *pair) measureFor(ctx context.Context, d time.Duration) error {
	for until := time.Now().Add(d); time.Now().Before(until); {
		if err := errors.Join(stage.Pass(ctx, measureEvery), p.paced.tend(ctx), p.twin.tend(ctx)); err != nil {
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

func (p *pair) result() result {
	return result{history: p.history, benchmark: p.settings.benchmark, paced: p.paced.outcome, twin: p.twin.outcome}
}

func (p *pair) isOver() bool {
	if p.settings.noise || p.settings.benchmark { // lower bounds would not do
		return p.paced.outcome.ended && p.twin.outcome.ended
	}
	return p.result().isDecided()
}

// awaitClean returns what is still left of holds after cleanedWithin.
func (p *pair) awaitClean(ctx context.Context) (names []string, err error) {
	deadline := time.Now().Add(cleanedWithin)
	interrupted := stage.Poll(ctx, "all marks to be gone", func(ctx context.Context) (bool, string, error) {
		names, err = p.paced.leftovers(ctx)
		return len(names) == 0 || time.Now().After(deadline), fmt.Sprint(names), nil
	})
	return names, errors.Join(err, interrupted)
}

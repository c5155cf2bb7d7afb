//go:build linux

package argo

import (
	"context"
	"fmt"
	"time"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// The gate stays down for longer than Argo's limit of four errors in a row allows. The whole wait
// is longer than the deadline of the Rollout.
const (
	downFor       = 75 * time.Second
	argoSurvives  = 5
	shortDeadline = 20
)

// gateDown makes the gate unreachable while a step waits.
func gateDown(ctx context.Context, a argoStage, r *suite.Report) error {
	images, err := a.pushImages(ctx)
	if err != nil {
		return err
	}
	if err := inOrder(ctx, a.creates(options{steps: gated, deadline: shortDeadline}, len(images)), a.Pause, a.updates(images...), a.awaitsAnswer(`"hold"`, `"Paused"`)); err != nil {
		return err
	}
	before, err := a.measurements(ctx)
	if err != nil {
		return err
	}
	held, err := a.readState(ctx)
	if err != nil {
		return err
	}
	a.cutOff(held.uid)
	defer a.reconnect(held.uid)
	for until := time.Now().Add(downFor); time.Now().Before(until) || a.unanswered(held.uid) <= argoSurvives; {
		s, err := a.readState(ctx)
		if err != nil {
			return err
		}
		if !s.waitsAtFirstStep() {
			return fmt.Errorf("while the gate is down the rollout is %s", s)
		}
		if err := stage.Pass(ctx, time.Second); err != nil {
			return err
		}
	}
	if err := a.reads(0, []string{"cannot reach Pace's gate"}, "explain", rolloutArg)(ctx); err != nil {
		return err
	}
	r.Note("refused", a.reconnect(held.uid))
	// The step must wait on, now by answers of the gate, and never look unhealthy.
	if err := a.awaitAnswerAfter(ctx, lastOf(before).finishedAt.Add(downFor), `"hold"`, `"Paused"`); err != nil {
		return err
	}
	if s, err := a.readState(ctx); err != nil || !s.waitsAtFirstStep() {
		return fmt.Errorf("after the gate was down the rollout is %s: %w", s, err)
	}
	if n := a.Charges(""); n != 0 {
		return fmt.Errorf("%d pulls of a step that is held", n)
	}
	if err := a.Resume(ctx); err != nil {
		return err
	}
	return a.await(ctx, "the second revision to serve", func(s state) bool { return healthy(s) && s.step == 5 })
}

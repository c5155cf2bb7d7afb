//go:build linux

package argo

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// canaryWindow is a window long enough for all steps of a canary that does not wait. The canary
// needs one and a half times the limit.
const canaryWindow = 40 * time.Second

// pushImages pushes the three images of the second revision. With a pod on each of 4 nodes that is
// 12 pulls, and 8 are allowed in a window. The steps create one pod, one more and two more: 3, 3
// and 6 pulls.
func (a argoStage) pushImages(ctx context.Context) ([]string, error) {
	all := []string{a.Image("front"), a.Image("back"), a.Image("log")}
	for _, image := range all {
		if err := a.Push(ctx, image); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// canaryWaits rolls out the same revision with gates and without. With gates the last step waits
// for the refill and no pull is refused.
func canaryWaits(ctx context.Context, a argoStage, r *suite.Report) error {
	unpacedStage, err := a.Stage.New(ctx, a.Name+"-unpaced", stage.Options{Window: canaryWindow, NotPaced: true, NoBudget: true})
	if err != nil {
		return err
	}
	unpacedAct := argoStage{unpacedStage, a.gateProxy}
	unpaced := make(chan error, 1)
	go func() { unpaced <- unpacedAct.rollOut(ctx, notGated, unpacedAct.updates) }()
	if err := errors.Join(a.rollOut(ctx, gated, a.rollsByPlugin), <-unpaced); err != nil {
		return err
	}
	all, err := a.measurements(ctx)
	if err != nil {
		return err
	}
	held, allowed := 0, 0
	for _, m := range all {
		switch m.phase {
		case "Inconclusive":
			held++
		case "Successful":
			allowed++
		case "Error": // nobody answered in time, so the step waits on
		default:
			err = errors.Join(err, fmt.Errorf("a measurement is %+v", m))
		}
	}
	r.Note("held_polls", held)
	r.Note("ungated_429", unpacedAct.Throttled(time.Time{}))
	r.Note("spread", a.Spread().Round(time.Second))
	if held == 0 || allowed != 3 {
		err = errors.Join(err, fmt.Errorf("%d answers of hold and %d of allow, want some and one for each gate", held, allowed))
	}
	if n := a.Throttled(time.Time{}); n != 0 {
		err = errors.Join(err, fmt.Errorf("%d pulls were refused", n))
	}
	if n := a.Charges(""); n != 12 {
		err = errors.Join(err, fmt.Errorf("%d units were charged, want 12", n))
	}
	// 8 pulls fit in a window and 12 are needed, so the last comes after the first has expired.
	if a.Spread() < canaryWindow {
		err = errors.Join(err, fmt.Errorf("all pulls within %s, want the last after the refill", a.Spread()))
	}
	if n := unpacedAct.Throttled(time.Time{}); n == 0 {
		err = errors.Join(err, errors.New("without gates no pull was refused: nothing is proved"))
	}
	return err
}

// rollsByPlugin lets the plugin start the next revision and follow it to its end.
func (a argoStage) rollsByPlugin(images ...string) action {
	args := []string{"rollout", rolloutArg}
	for i, image := range images {
		args = append(args, "--image", fmt.Sprintf("c%d=%s", i, image))
	}
	return a.says(0, []string{"state=starting", "state=held", "step=5/5 reason=WaitingForBudget", "state=done new=4/4"}, args...)
}

// rollOut creates a Rollout with those steps and rolls out its second revision.
func (a argoStage) rollOut(ctx context.Context, steps string, roll func(images ...string) action) error {
	images, err := a.pushImages(ctx)
	if err != nil {
		return err
	}
	if err := a.createRollout(ctx, options{steps: steps}, len(images)); err != nil {
		return err
	}
	before, err := a.readState(ctx)
	if err != nil {
		return err
	}
	return inOrder(ctx, roll(images...),
		a.awaits("the second revision to serve", func(s state) bool { return healthy(s) && s.hash != before.hash }))
}

//go:build linux

package ordinary

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// Five services on three nodes each need 15 pulls. The quota is 12, so three pods have to wait for the next window.
const (
	smallServices = 5
	smallReplicas = 3
)

func smallQuota() stage.Options { return stage.Options{Limit: 12, Window: 90 * time.Second} }

// rollOutSmallServices rolls out services whose sound spread is a node for each pod, so Pace must not pack them. The same rollout
// runs without Pace at the same time, on its own registry.
func rollOutSmallServices(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	unpaced := smallQuota()
	unpaced.NotPaced = true
	unpaced.NoBudget = true
	control, err := s.New(ctx, s.Name+"-alone", unpaced)
	if err != nil {
		return err
	}
	apps := serviceNames("app", smallServices)
	for _, side := range []*stage.Stage{control, s} {
		for _, app := range apps {
			if err := deploy(ctx, side, app, smallReplicas, withImage(stage.Unmetered)); err != nil {
				return err
			}
		}
	}
	if err := errors.Join(control.Await(ctx, apps...), s.Await(ctx, apps...)); err != nil {
		return err
	}
	var took, tookAlone time.Duration
	var both errgroup.Group
	both.Go(func() (err error) {
		took, err = rollOut(ctx, s, apps)
		return err
	})
	both.Go(func() (err error) {
		tookAlone, err = rollOut(ctx, control, apps)
		return err
	})
	if err := both.Wait(); err != nil {
		return err
	}
	r.Note("took", took)
	r.Note("took_without_pace", tookAlone)
	r.Note("429_without_pace", control.Throttled(time.Time{}))
	if control.Throttled(time.Time{}) == 0 {
		return errors.New("the registry throttled no pull without Pace, so there is nothing to compare")
	}
	spread, err := nodesOf(ctx, s, apps)
	if err != nil {
		return err
	}
	r.Note("nodes", spread)
	if slices.Min(spread) < smallReplicas {
		err = fmt.Errorf("the services run on %v nodes, want %d each", spread, smallReplicas)
	}
	if took > tookAlone {
		r.Miss(fmt.Errorf("the rollout took %s, and %s without Pace", took, tookAlone))
	}
	return errors.Join(err, s.CheckNoneRefused())
}

// rollOut gives each app its own image from the stage's registry, and returns how long it took until all were rolled out.
func rollOut(ctx context.Context, s *stage.Stage, apps []string) (time.Duration, error) {
	began := time.Now()
	for _, app := range apps {
		if err := s.Kubectl(ctx, "set", "image", "deploy/"+app, "app="+s.Image(app), "-n", s.Name).Tells(0); err != nil {
			return 0, err
		}
	}
	err := s.Await(ctx, apps...)
	return since(began), err
}

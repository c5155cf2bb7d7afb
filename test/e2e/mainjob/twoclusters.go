//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/registry"
)

// sharedAccount is the stage of twoClusters: one user's account for two clusters. Each may use half
// of the limit in a window, and after a reading half of what is left less one.
var sharedAccount = stage.Options{
	Login: true, Limit: 2 * stage.Limit, Window: 2 * stage.Window,
	Share: &v1alpha1.Share{FractionOfRemaining: new(resource.MustParse("0.5")), Guard: 1, MaxPerWindow: stage.Limit},
}

// twoClusters rolls out in two clusters at once. Their controllers know nothing of each other and
// share one account. Together they need one and a half times the limit, so both would be refused if
// each used all that it reads.
func twoClusters(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	began := time.Now()
	other, err := s.Second(ctx)
	if err != nil {
		return err
	}
	r.Note("second_up_s", int(time.Since(began).Seconds()))
	twin, err := s.Beside(ctx, other)
	if err != nil {
		return err
	}
	if err := rollOutInBoth(ctx, s, twin, r); err != nil {
		return fmt.Errorf("%w\nthe second cluster:\n%s", err, other.Evidence(context.WithoutCancel(ctx), s.Name))
	}
	return nil
}

// rollOutInBoth rolls out one half on each of two stages that share an account.
func rollOutInBoth(ctx context.Context, s, twin *stage.Stage, r *suite.Report) error {
	rollouts, running := errgroup.WithContext(ctx)
	rollouts.Go(func() error { return rollOutHalf(running, s, "near", stage.Nodes) })
	rollouts.Go(func() error { return rollOutHalf(running, twin, "far", stage.SecondNodes) })
	err := rollouts.Wait()
	if err != nil {
		return err
	}
	busiest, since := registry.Busiest(s.Registry.Log().Entries(s.Own()), s.Options.Window)
	r.Note("spread", s.Spread().Round(100*time.Millisecond))
	r.Note("most_in_a_window", busiest)
	if busiest > s.Options.Limit {
		err = fmt.Errorf("%d units were charged within %s at %s, the limit is %d", busiest, s.Options.Window, clock(since), s.Options.Limit)
	}
	return errors.Join(err, s.CheckNoneRefused(), s.CheckCharged(pulls))
}

// rollOutHalf makes half of the pulls of a rollout, on a cluster with so many nodes.
func rollOutHalf(ctx context.Context, s *stage.Stage, app string, nodes int) error {
	var names []string
	for i := range pulls / 2 / nodes {
		names = append(names, fmt.Sprintf("%s-%d", app, i+1))
		if err := s.Deploy(ctx, names[i], int32(nodes)); err != nil {
			return err
		}
	}
	return s.Await(ctx, names...)
}

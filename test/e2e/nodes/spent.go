//go:build linux

package nodes

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pullpace/pace/test/cluster"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// Six services of five pods need eight nodes, each of which runs a DaemonSet.
const (
	spentServices = 6
	spentReplicas = 5
	spentNodes    = 8
)

// nearlySpent has three pulls left of a quota that returns within minutes.
func nearlySpent() stage.Options { return stage.Options{Limit: 40, Taken: 37, Window: 5 * time.Minute} }

// scaledUpOnSpentQuota grows a pool with Pace's default settings, beside a twin without Pace. The autoscaler must add only the nodes that
// the quota covers, and `check scaleup` must say the same.
func scaledUpOnSpentQuota(ctx context.Context, s *scene, r *suite.Report) error {
	const mostThrottled = 10
	options := nearlySpent()
	options.NotPaced, options.NoBudget = true, true
	other, err := s.New(ctx, s.Name+"-alone", options)
	if err != nil {
		return err
	}
	twin := &scene{Stage: other}
	if err := twin.addPool(ctx, nil); err != nil {
		return err
	}
	var paced, alone time.Duration
	group, groupCtx := errgroup.WithContext(ctx)
	group.Go(func() (err error) { paced, err = s.growServices(groupCtx); return err })
	group.Go(func() (err error) { alone, err = twin.growServices(groupCtx); return err })
	group.Go(func() error { return s.checkNodesWithheld(groupCtx, r) })
	if err := group.Wait(); err != nil {
		return err
	}
	throttled := s.Throttled(time.Time{})
	r.Note("paced", fmt.Sprintf("[last=%s 429=%d]", paced.Round(time.Second), throttled))
	r.Note("twin", fmt.Sprintf("[last=%s 429=%d]", alone.Round(time.Second), twin.Throttled(time.Time{})))
	if paced > alone+alone/10 {
		r.Miss(fmt.Errorf("the last pod was ready after %s with Pace, and after %s without", paced, alone))
	}
	if throttled > mostThrottled {
		return fmt.Errorf("%d requests were throttled, want %d at most", throttled, mostThrottled)
	}
	return nil
}

// growServices starts the services, and returns how long it takes until their last pod is ready.
func (s *scene) growServices(ctx context.Context) (time.Duration, error) {
	boot := fmt.Sprintf(`{"template":{"metadata":{"annotations":{%q:"30s",%q:"50s"}}}}`, cluster.AnnotationReadyAfter, cluster.AnnotationReadyBy)
	if err := errors.Join(s.patchPool(ctx, boot), s.RunAgent(ctx, labelPool)); err != nil {
		return 0, err
	}
	began := time.Now()
	for i := range spentServices {
		if err := s.deploy(ctx, fmt.Sprint("service-", i), spentReplicas, "900m"); err != nil {
			return 0, err
		}
	}
	_, err := s.awaitServices(ctx, spentServices*spentReplicas, "ready", stage.Ready)
	return time.Since(began), err
}

// checkNodesWithheld looks at the pool halfway to the quota's return. A node and its first pod take two of the three pulls.
func (s *scene) checkNodesWithheld(ctx context.Context, r *suite.Report) error {
	if err := stage.Pass(ctx, s.Options.Window/2); err != nil {
		return err
	}
	claims, err := s.claimsMadeAt(ctx)
	r.Note("nodes_meanwhile", len(claims))
	if len(claims) > 1 {
		err = errors.Join(err, fmt.Errorf("%d nodes were added, although the quota covers one", len(claims)))
	}
	return errors.Join(err,
		s.Says(ctx, 3, []string{`"decision": "hold"`, `"now": 0`, `"scaleUp"`}, "pace", "check", "scaleup", s.Name, "--nodes", fmt.Sprint(spentNodes)),
		s.Says(ctx, 0, []string{"pool " + s.Name, "WaitingForQuota"}, "pace", "status"))
}

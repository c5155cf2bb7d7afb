//go:build linux

package nodes

import (
	"context"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/test/e2e/frames"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// treeOfASurge watches a pool that grows from nothing, until the command ends by itself.
func treeOfASurge(ctx context.Context, s *scene, r *suite.Report) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	history, err := frames.Watch(ctx, s.Stage, func(*corev1.Pod) bool { return true })
	if err != nil {
		return err
	}
	var recorded []frames.Frame
	group, growing := errgroup.WithContext(ctx)
	group.Go(func() error { return s.startSurge(growing, fewServices) })
	group.Go(func() (err error) {
		// An empty pool is ready, so the command would end at once.
		if _, err := s.awaitServices(growing, 1, "held", stage.Held); err != nil {
			return err
		}
		recorded, err = frames.Record(growing, s.Stage, s.Name, "status", "nodepool/"+s.Name, "-w")
		return err
	})
	if err := group.Wait(); err != nil {
		return err
	}
	r.Note("frames", len(recorded))
	if err := history.Check(ctx, recorded, `(?m)^quota `, `(?m)^scale-up `, `no node yet +held .*WaitingForNode`, `─ \S+ +not ready`, `(?m)^state +done`); err != nil {
		return err
	}
	o, err := s.finishSurge(ctx, fewPods)
	r.Note("paced", o)
	return err
}

//go:build linux

package nodes

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// whileDown stops the controller while nodes are held, adds more nodes, and starts it again. All
// held nodes must join when there are pulls, and no mark may stay.
func whileDown(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	f, err := heldFleet(ctx, s, 4)
	if err != nil {
		return err
	}
	names := f.namesOf("new", 6)
	back, err := removeController(ctx, s)
	if err != nil {
		return err
	}
	// Nobody holds nodes that register now. They join as without Pace.
	if err := errors.Join(f.addNodes(ctx, names[4:], 0), f.awaitJoined(ctx, names[4:])); err != nil {
		return errors.Join(err, back())
	}
	if held := f.record.names(f.record.held); len(held) != 4 {
		return errors.Join(fmt.Errorf("%v are held while the controller is down, want the 4 from before", held), back())
	}
	if err := errors.Join(back(), s.Resume(ctx)); err != nil {
		return err
	}
	began := time.Now()
	if err := f.awaitJoined(ctx, names); err != nil {
		return err
	}
	r.Note("freed_after", time.Since(began).Round(time.Second))
	return s.CheckNoneRefused()
}

// leftHeld stops the controller while nodes are held, and adds a node that has the taint from the
// start. The failsafe must free the first at the end of their hold, and the last when it finds the
// controller gone.
func leftHeld(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	f, err := heldFleet(ctx, s, 4)
	if err != nil {
		return err
	}
	back, err := removeController(ctx, s)
	if err != nil {
		return err
	}
	began := time.Now()
	tainted := f.namesOf("tainted", 1)
	err = errors.Join(f.addTainted(ctx, tainted[0]), f.awaitJoined(ctx, f.namesOf("new", 4)))
	r.Note("freed_after", time.Since(began).Round(time.Second))
	err = errors.Join(err, f.awaitJoined(ctx, tainted))
	r.Note("all_after", time.Since(began).Round(time.Second))
	return errors.Join(err, back(), s.Resume(ctx), s.CheckNoneRefused(), s.CheckCharged(5))
}

// removeController stops the controller and waits until it is gone. back starts it again.
func removeController(ctx context.Context, s *stage.Stage) (back func() error, err error) {
	scale := func(ctx context.Context, n string) error {
		if out := s.Kubectl(ctx, "scale", "deployment", "pacer", "-n", v1alpha1.Namespace, "--replicas="+n); out.Code != 0 {
			return fmt.Errorf("scaling the controller: %s", out)
		}
		return nil
	}
	if err := scale(ctx, "0"); err != nil {
		return nil, err
	}
	err = s.ControllerGone(ctx)
	return func() error {
		return errors.Join(scale(ctx, "2"), s.AwaitRollout(ctx, v1alpha1.Namespace, "pacer"))
	}, err
}

//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/registry"
)

const (
	deletedApp  = "deleted"
	deletedPods = 2
	// chargedAfter is how long the registry takes to charge a pull. That is several times the 5 s after which Pace trusts a
	// probe to show a pull, and less than the 30 s that containerd waits for an answer.
	chargedAfter = 25 * time.Second
)

// deletedMidPull deletes pods whose pulls the registry has not charged yet, while other pods wait for the rest of the quota.
//
// A pod with a grace period exists until its kubelet has stopped it, so its quota stays reserved. Without one, Pace cannot know
// that the kubelet still pulls, and gives the quota to other pods. Each such pull may then cost one pod a 429, and no more.
func deletedMidPull(gracePeriod int64, mayOverspend int) stage.Play {
	return func(ctx context.Context, s *stage.Stage, r *suite.Report) error {
		w, err := s.Witness(ctx)
		if err != nil {
			return err
		}
		// All pulls are late by the same time, so the registry charges them in the order in which they began.
		lift := s.Host.Inject(registry.Fault{Kinds: []registry.Kind{registry.ManifestGET}, Delay: chargedAfter})
		defer lift()
		began := time.Now()
		if err := startDeletedPods(ctx, s, gracePeriod); err != nil {
			return err
		}
		// 12 pods need a pull, and 6 of the 8 pulls are left.
		others, err := s.Fleet(ctx, 3)
		if err != nil {
			return err
		}
		if err := s.Kubectl(ctx, "scale", "deploy/"+deletedApp, "--replicas=0", "-n", s.Name).Tells(0); err != nil {
			return err
		}
		if s.Charges(deletedApp) > 0 {
			return errors.New("the pulls were charged before their pods were deleted, so the case proves nothing")
		}
		if _, err := s.AwaitCharged(ctx, 1); err != nil {
			return err
		}
		lift()
		if err := s.Await(ctx, others...); err != nil {
			return err
		}
		return checkOverspent(s, w, r, began, mayOverspend)
	}
}

// checkOverspent returns an error if over so many pods started beyond the first window's quota, or were throttled.
func checkOverspent(s *stage.Stage, w *stage.Witness, r *suite.Report, began time.Time, allowed int) error {
	if got := s.Charges(deletedApp); got != deletedPods {
		return fmt.Errorf("the deleted pods were charged %d pulls instead of %d, so the case proves nothing", got, deletedPods)
	}
	throttled, err := w.FailedPods()
	if err != nil {
		return err
	}
	started, err := w.Sights(func(seen stage.Sight) bool { return seen.Bound && seen.At.Sub(began) < s.Options.Window })
	r.Note("started_in_window", len(started))
	r.Note("throttled_pods", len(throttled))
	if len(started) > stage.Limit+allowed || len(throttled) > allowed {
		return fmt.Errorf("%d pods started with a quota of %d, and %v were throttled; want at most %d pods too many",
			len(started), stage.Limit, throttled, allowed)
	}
	return err
}

// startDeletedPods returns when their kubelets have begun to pull.
func startDeletedPods(ctx context.Context, s *stage.Stage, gracePeriod int64) error {
	d, err := s.Deployment(ctx, deletedApp, deletedPods)
	if err != nil {
		return err
	}
	d.Spec.Template.Spec.TerminationGracePeriodSeconds = &gracePeriod
	if err := s.Create(ctx, d); err != nil {
		return err
	}
	// containerd resolves the tag with a HEAD request, which is free, before it asks for the manifest.
	resolved := s.Own()
	resolved.Kind = registry.ManifestHEAD
	_, err = s.Registry.Log().Wait(ctx, deletedPods, resolved)
	return err
}

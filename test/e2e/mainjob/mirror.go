//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/registry"
)

// mirror runs 24 pulls that a mirror answers, although the registry allows only 8 an hour. From
// that Pace learns that they cost nothing. Then somebody else uses up the account, and another
// Deployment must start all the same.
func mirror(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	names, err := s.Fleet(ctx, pulls/stage.Nodes)
	if err != nil {
		return err
	}
	if err := s.Await(ctx, names...); err != nil {
		return err
	}
	// Pace needs several batches to be sure, and how many a fleet makes is chance. So two more
	// Deployments follow.
	for _, name := range []string{"more-1", "more-2"} {
		if err := s.Deploy(ctx, name, stage.Nodes); err != nil {
			return err
		}
		if err := s.Await(ctx, name); err != nil {
			return err
		}
		// Once the price is known, the next probe is minutes away.
		covered := func(a v1alpha1.AccountStatus) bool { return a.Reserved+a.Open == 0 || learnedFree(a) }
		if err := s.AwaitAccount(ctx, "its pulls to be covered", covered); err != nil {
			return err
		}
	}
	if err := s.AwaitAccount(ctx, "a charge of nothing", learnedFree); err != nil {
		return err
	}
	// While a pod waits Pace reads the limit every 20 s and sees what others use.
	paused, err := s.Deployment(ctx, "paused", 1)
	if err != nil {
		return err
	}
	paused.Annotations = map[string]string{v1alpha1.AnnotationPaused: v1alpha1.Order{Reason: "until the account is empty"}.String()}
	if err := s.Create(ctx, paused); err != nil {
		return err
	}
	// If the limit falls while free pulls are under way, Pace must assume that they cost something
	// again. So the account must be quiet first: a reading sent 5 s after the last pull covers it.
	ended := time.Now()
	if err := s.AwaitAccount(ctx, "the account to be quiet", func(a v1alpha1.AccountStatus) bool {
		return a.Held == 1 && a.SentAt != nil && a.SentAt.After(ended.Add(5*time.Second))
	}); err != nil {
		return err
	}
	s.Host.Spend(s.Identity(), s.Options.Limit)
	if err := s.AwaitAccount(ctx, "an empty account", func(a v1alpha1.AccountStatus) bool { return a.Remaining == 0 }); err != nil {
		return err
	}
	if err := s.Deploy(ctx, "after", stage.Nodes); err != nil {
		return err
	}
	if err := s.Await(ctx, "after"); err != nil {
		return fmt.Errorf("held although a mirror answers: %w", err)
	}
	resume := []byte(`{"metadata":{"annotations":{"` + v1alpha1.AnnotationPaused + `":null}}}`)
	if err := s.Client.Patch(ctx, paused, client.RawPatch(types.MergePatchType, resume)); err != nil {
		return fmt.Errorf("resuming: %w", err)
	}
	r.Note("mirrored", s.Registry.Log().Count(registry.Filter{Host: s.Mirror(), Kind: registry.ManifestGET}))
	return errors.Join(s.Await(ctx, "paused"), s.CheckNoneRefused(), s.CheckCharged(0))
}

// mirrorDeclared declares one pull an hour, and no reading ever shows that a mirror answers. One
// node pulls, and the others get the image without waiting for the next hour.
func mirrorDeclared(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	if err := s.Deploy(ctx, "app", stage.Nodes); err != nil {
		return err
	}
	if err := s.Await(ctx, "app"); err != nil {
		return fmt.Errorf("held although a mirror answers: %w", err)
	}
	r.Note("mirrored", s.Registry.Log().Count(registry.Filter{Host: s.Mirror(), Kind: registry.ManifestGET}))
	return errors.Join(s.CheckNoneRefused(), s.CheckCharged(0))
}

// learnedFree reports whether Pace is sure that pulls cost nothing.
func learnedFree(a v1alpha1.AccountStatus) bool {
	for _, c := range a.ChargePerPull {
		if c.Most == 0 && quota.Certain(int(c.Batches), int(c.Samples)) {
			return true
		}
	}
	return false
}

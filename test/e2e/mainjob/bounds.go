//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/registry"
)

// setMaxHold sets maxHold in the default policy until restore is called. Both return when the
// controller uses the policy.
func setMaxHold(ctx context.Context, s *stage.Stage, bound time.Duration) (restore func() error, err error) {
	patch := func(value string) error {
		out := s.Kubectl(ctx, "patch", "pacepolicy", "default", "--type=merge", "-p", `{"spec":{"maxHold":`+value+`}}`)
		if out.Code != 0 {
			return fmt.Errorf("changing the policy: %s", out)
		}
		return s.Ruled(ctx, "default")
	}
	return func() error { return patch("null") }, patch(fmt.Sprintf("%q", bound))
}

// emptyAtFirst is the stage of boundsPassed. Nothing is left when it begins, and all 8 pulls come
// back a window later. At an even refill that is one pull every 5 s.
var emptyAtFirst = stage.Options{Window: 40 * time.Second, Taken: stage.Limit}

// boundsPassed lets waits end on an account that is used up. Pods that reach their bound are tried
// as fast as the limit would refill, and none is tried after a kubelet has reported a 429. Pods
// released with `release --all` start as soon as there are pulls. At last a policy engine refuses
// the controller's release, and the failsafe ends the wait at its bound.
func boundsPassed(ctx context.Context, s *stage.Stage, r *suite.Report) (err error) {
	restore, err := setMaxHold(ctx, s, 12*time.Second)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, restore()) }()
	w, err := s.Witness(ctx)
	if err != nil {
		return err
	}
	began := time.Now()
	if err := s.Deploy(ctx, "bound", stage.Nodes); err != nil {
		return err
	}
	if err := s.Await(ctx, "bound"); err != nil {
		return err
	}
	tried, _, err := splitAtRefill(s, w, "bound", began)
	if err != nil {
		return err
	}
	r.Note("tried", len(tried))
	r.Note("429_of_those", s.Throttled(began))
	if len(tried) == 0 || tried[0].Reason != string(core.HoldExpired) || s.Throttled(began) == 0 {
		return fmt.Errorf("before units came back %+v were let go and met %d answers of 429, want some that did", tried, s.Throttled(began))
	}
	if err := errors.Join(checkTriesSpaced(w, "bound", tried), restore()); err != nil {
		return err
	}
	s.Host.Spend(s.Identity(), 2*stage.Limit)
	spent := time.Now()
	if err := releaseAllByOrder(ctx, s); err != nil {
		return err
	}
	if err := s.Await(ctx, "ordered"); err != nil {
		return err
	}
	tried, rest, err := splitAtRefill(s, w, "ordered", spent)
	if err != nil {
		return err
	}
	for _, rel := range append(tried, rest...) {
		if rel.Reason != string(core.Override) {
			err = errors.Join(err, fmt.Errorf("%s was released as %s, want Override", rel.Pod, rel.Reason))
		}
	}
	if refused := s.Throttled(spent); len(tried)+refused > 0 {
		err = errors.Join(err, fmt.Errorf("%d pods that were put first in line went before there were units, and %d answers were 429, want none", len(tried), refused))
	}
	if err != nil {
		return err
	}
	if _, err := setMaxHold(ctx, s, 20*time.Second); err != nil {
		return err
	}
	return refusedRelease(ctx, s)
}

// releaseAllByOrder pauses a workload until the controller knows that nothing is left. Then it
// releases everything that waits anywhere.
func releaseAllByOrder(ctx context.Context, s *stage.Stage) error {
	pace := func(args ...string) error {
		if out := s.Kubectl(ctx, append([]string{"pace"}, args...)...); out.Code != 0 {
			return errors.New(out.String())
		}
		return nil
	}
	if err := s.Pause(ctx); err != nil {
		return err
	}
	if err := s.Deploy(ctx, "ordered", stage.Nodes); err != nil {
		return err
	}
	if err := errors.Join(awaitHeld(ctx, s, "ordered", stage.Nodes), pace("pause", "deploy/ordered", "-n", s.Name, "--reason", "until it is ordered")); err != nil {
		return err
	}
	if err := s.AwaitAccount(ctx, "a reading of an account that is used up", func(a v1alpha1.AccountStatus) bool { return a.Remaining <= 0 }); err != nil {
		return err
	}
	return errors.Join(s.Resume(ctx), pace("expedite", "--all", "--reason", "we cannot wait"))
}

// splitAtRefill splits the releases of an app into those before the registry reported pulls again
// and the rest. Nothing must be left at the time from.
func splitAtRefill(s *stage.Stage, w *stage.Witness, app string, from time.Time) (tried, rest []stage.Release, err error) {
	releases, err := w.Releases() // a pod that met a 429 may be replaced by now
	if err != nil {
		return nil, nil, err
	}
	releases = slices.DeleteFunc(releases, func(rel stage.Release) bool { return rel.App != app })
	units := s.Registry.Log().Entries(registry.Filter{Host: s.Host.Name(), NotBefore: from, Where: func(e registry.Entry) bool {
		return e.Remaining > 0 || e.Charged > 0
	}})
	if len(units) == 0 || len(releases) < stage.Nodes {
		return nil, nil, fmt.Errorf("%d pods of %s were let go, want %d at least; %d answers from %s on told of units", len(releases), app, stage.Nodes, len(units), clock(from))
	}
	afterRefill := slices.IndexFunc(releases, func(rel stage.Release) bool { return !rel.At.Before(units[0].Time) })
	if afterRefill < 0 {
		return nil, nil, fmt.Errorf("all pods of %s were let go before %s, when there were units: %+v", app, clock(units[0].Time), releases)
	}
	return releases[:afterRefill], releases[afterRefill:], nil
}

// checkTriesSpaced returns an error if pods were tried faster than the refill, or after a kubelet
// had reported a 429.
func checkTriesSpaced(w *stage.Witness, app string, tried []stage.Release) error {
	told, err := w.Sights(func(s stage.Sight) bool { return s.App == app && strings.Contains(s.Message, "429") })
	for _, rel := range tried {
		if len(told) > 0 && rel.At.After(told[0].At.Add(reactionTime)) {
			err = errors.Join(err, fmt.Errorf("%s was let go at %s, though %s had told of a 429 at %s and no units came since", rel.Pod, clock(rel.At), told[0].Pod, clock(told[0].At)))
		}
	}
	return errors.Join(err, checkSpacing(tried))
}

// reactionTime is how long the controller may take from an event of the API server to a decision
// that considers it.
const reactionTime = time.Second

// checkSpacing returns an error if the releases, which are in order, came faster than the refill.
func checkSpacing(releases []stage.Release) error {
	if len(releases) < 2 {
		return nil
	}
	refill := emptyAtFirst.Window / stage.Limit
	first, last := releases[0].At, releases[len(releases)-1].At
	if last.Sub(first) < refill*time.Duration(len(releases)-1)-time.Second {
		return fmt.Errorf("%d were let go from %s to %s, want one per %s", len(releases), clock(first), clock(last), refill)
	}
	return nil
}

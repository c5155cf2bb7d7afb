//go:build linux

package ordinary

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/registry"
)

const (
	podsBefore = 2
	podsAfter  = 6
	// scaledWithin is enough for each new pod to start its init container or sidecar, fail to pull, and be replaced. Pace exceeds a
	// sound spread only once pulls have failed for 75 s, and learns that from the kubelet's next attempt, at about 95 s.
	scaledWithin = 2 * time.Minute
)

// scaledApps returns the Deployments that are scaled up. A container of each new pod has started when its pull fails.
func scaledApps() map[string]trait {
	return map[string]trait{"with-init": withInitContainer(time.Second), "with-sidecar": withSidecar}
}

// scaleUpInOutage scales two services while their registry answers 503. Only two nodes have the image of each.
func scaleUpInOutage(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	// With its own registry, the failures of the control tell Pace nothing.
	control, err := s.New(ctx, s.Name+"-alone", stage.Options{Unlimited: true, NotPaced: true, NoBudget: true})
	if err != nil {
		return err
	}
	apps := slices.Sorted(maps.Keys(scaledApps()))
	for _, side := range []*stage.Stage{control, s} {
		for app, helper := range scaledApps() {
			if err := deploy(ctx, side, app, podsBefore, helper); err != nil {
				return err
			}
		}
	}
	if err := errors.Join(control.Await(ctx, apps...), s.Await(ctx, apps...)); err != nil {
		return err
	}
	for _, side := range []*stage.Stage{control, s} {
		defer side.Host.Inject(registry.Failing(http.StatusServiceUnavailable))()
		if err := side.Kubectl(ctx, "scale", "deploy", "--all", "--replicas="+strconv.Itoa(podsAfter), "-n", side.Name).Tells(0); err != nil {
			return err
		}
	}
	began := time.Now()
	if err := s.Await(ctx, apps...); err != nil {
		return err
	}
	took := since(began)
	r.Note("took", took)
	if took > scaledWithin {
		r.Miss(fmt.Errorf("the scale-up took %s, want at most %s", took, scaledWithin))
	}
	return checkStuck(ctx, control, r, apps)
}

// checkStuck waits until a pod of each app has failed to pull. Otherwise the scale-up would need no help.
func checkStuck(ctx context.Context, control *stage.Stage, r *suite.Report, apps []string) error {
	for _, app := range apps {
		failed := control.Own()
		failed.Repo = app
		failed.Where = func(e registry.Entry) bool { return e.Status == http.StatusServiceUnavailable }
		if _, err := control.Registry.Log().Wait(ctx, 1, failed); err != nil {
			return fmt.Errorf("no pull of %s failed without Pace, so there is nothing to compare: %w", app, err)
		}
	}
	pods, err := control.Pods(ctx, "")
	r.Note("ready_without_pace", fmt.Sprintf("%d/%d", stage.Count(pods, stage.Ready), len(pods)))
	return err
}

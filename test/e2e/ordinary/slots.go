//go:build linux

package ordinary

import (
	"context"
	"fmt"
	"time"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

const (
	slots = 2
	// releasedPods need twice the slots, so Pace has to pace them.
	releasedPods = 2 * slots
)

func fewSlots() stage.Options { return stage.Options{Unlimited: true, MaxInFlight: slots} }

// releaseBesideWaitingPods fills all slots with pods that never begin their pull, once for each cause. Another namespace then
// releases a service, which must be complete while those pods still wait.
func releaseBesideWaitingPods(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	other, err := s.OtherNamespace(ctx, "other", true)
	if err != nil {
		return err
	}
	for app, cause := range waitingApps(time.Hour) {
		// Each needs its own pull, wherever it runs.
		for _, name := range serviceNames(app, slots) {
			if err := deploy(ctx, s, name, 1, cause); err != nil {
				return err
			}
			if _, err := awaitBound(ctx, s, name, 1); err != nil {
				return err
			}
		}
		if err := releaseService(ctx, other, r, "beside-"+app); err != nil {
			return err
		}
	}
	return nil
}

func releaseService(ctx context.Context, s *stage.Stage, r *suite.Report, app string) error {
	if err := deploy(ctx, s, app, releasedPods); err != nil {
		return err
	}
	began := time.Now()
	if err := s.Await(ctx, app); err != nil {
		return fmt.Errorf("the release is not complete: %w\n%s", err, s.Evidence(ctx, s.Name))
	}
	r.Note(app, since(began))
	releases, err := s.Releases(ctx, app)
	if err == nil && len(releases) == 0 {
		err = fmt.Errorf("no pod of %s passed the scheduling gate, so limit.maxInFlight is not in force", app)
	}
	return err
}

package margin

import (
	"context"
	"errors"
	"fmt"

	"github.com/pullpace/pace/plugin/capture"
	"github.com/pullpace/pace/plugin/plan/importer"
	"github.com/pullpace/pace/simulate/effort"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// maxDaemonSets is more than most clusters have. The search ends there.
const maxDaemonSets = 10

// AddMarginInDaemonSets completes the margin of a verdict that cannot tell. A DaemonSet from Docker Hub is the likeliest way in which
// the rest of the input could exceed a quota, so the margin is how many more of those the event could have.
func AddMarginInDaemonSets(ctx context.Context, v *report.Verdict, source *importer.Source, plan capture.Plan) error {
	if source.WithDaemonSets == nil {
		return nil
	}
	var spent effort.Meter
	holding := 0
	fit, err := lastThatHolds(0, maxDaemonSets, func(count int) (bool, error) {
		with, err := judge(ctx, &spent, func() (*scenario.Scenario, error) { return source.WithDaemonSets(count).Scenario(plan) })
		if err != nil || doesNotHold(with) {
			return false, err
		}
		holding = count
		return true, nil
	})
	switch {
	case errors.Is(err, effort.ErrSpent):
		v.Margin.DaemonSets = &holding
		v.Margin.AtLeast = true
	case err != nil:
		return fmt.Errorf("trying further DaemonSets for the margin: %w", err)
	default:
		v.Margin.DaemonSets = &fit
		v.Margin.AtLeast = fit == maxDaemonSets
	}
	return nil
}

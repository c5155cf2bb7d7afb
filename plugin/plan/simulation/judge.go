package simulation

import (
	"context"

	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// Judge returns a result that has only the verdict, with a number of seeds. It takes the other policies from the scenario.
func Judge(ctx context.Context, sc *scenario.Scenario, seeds int) (report.Result, error) {
	sc.Spec.Policies = lists.Filter(sc.Spec.Policies, func(p scenario.Policy) bool { return p.Unpaced != nil })
	sc.Spec.Goals = nil
	return simulate.Run(ctx, sc, simulate.Options{Verdict: true, Seeds: seeds})
}

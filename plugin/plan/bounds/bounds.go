// Package bounds judges the low and the high reading of what an input leaves open, and picks the scenario that `plan` shows.
package bounds

import (
	"context"
	"maps"
	"slices"

	"github.com/pullpace/pace/plugin/capture"
	"github.com/pullpace/pace/plugin/capture/draft"
	"github.com/pullpace/pace/plugin/capture/guess"
	"github.com/pullpace/pace/plugin/plan/importer"
	"github.com/pullpace/pace/plugin/plan/simulation"
	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/report"
)

// Reading is an input with a side taken of each guess.
type Reading struct {
	Source *importer.Source
	Plan   capture.Plan
	Draft  *draft.Scenario

	verdict *report.Verdict // once it is judged
}

func read(source *importer.Source, plan capture.Plan, side guess.Side) (*Reading, error) {
	plan.Reading.Side = side
	drafted, err := source.Draft(plan)
	return &Reading{Source: source, Plan: plan, Draft: drafted}, err
}

// farLoad is the load up to which no other seed makes the pulls fail, so that one run is enough.
const farLoad = 0.5

func judged(ctx context.Context, source *importer.Source, plan capture.Plan, side guess.Side) (*Reading, error) {
	r, err := read(source, plan, side)
	if err != nil {
		return nil, err
	}
	sc, err := r.Draft.Decode()
	if err != nil {
		return nil, err
	}
	result, err := simulation.Judge(ctx, sc, 1)
	if err == nil && result.Verdict.Result != report.DoNotHold && result.Verdict.Load() > farLoad {
		result, err = simulation.Judge(ctx, sc, simulate.PlanSeeds)
	}
	r.verdict = result.Verdict
	return r, err
}

func (r *Reading) fails() bool { return r.verdict.Result == report.DoNotHold }

func isOpen(g guess.Guess) bool { return g.SettledBy == "" }

// High returns the high reading of an input, and whether it has a low one that differs.
func High(source *importer.Source, plan capture.Plan) (high *Reading, hasLow bool, err error) {
	high, err = read(source, plan, guess.High)
	return high, err == nil && slices.ContainsFunc(high.Draft.Guesses, isOpen), err
}

// Compare judges both readings. It returns the one to show:
//
//   - If the pulls succeed in both or in neither, that is the high one, so that the margin and the remedies suffice in either case.
//   - Otherwise it is the low one, in which the rest is not counted. Its verdict is then CannotTell, also once it is saved.
func Compare(ctx context.Context, source *importer.Source, plan capture.Plan) (shown *Reading, both *report.Readings, err error) {
	low, err := judged(ctx, source, plan, guess.Low)
	if err != nil {
		return nil, nil, err
	}
	if low.fails() {
		plan = withSetups(plan)
	}
	high, err := judged(ctx, source, plan, guess.High)
	if err != nil {
		return nil, nil, err
	}
	if low.fails() && !high.fails() { // where pods land is partly chance, so the smaller event may be the one that fails
		low, high = high, low
	}
	both = compared(low, high)
	if low.fails() || !high.fails() {
		return high, both, nil
	}
	leaveUncounted(low.Draft, both.Guesses)
	return low, both, nil
}

// withSetups returns a plan that counts the mirrors and the logins of the files, so that no remedy advises them again.
func withSetups(plan capture.Plan) capture.Plan {
	settled := map[string]guess.Side{string(guess.RepositoryMirror): guess.Low, string(guess.RepositoryLogin): guess.Low}
	maps.Copy(settled, plan.Reading.Settled)
	plan.Reading.Settled = settled
	return plan
}

// Package bounds judges the low and the high reading of what an input leaves open, and picks the scenario that `plan` shows.
package bounds

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/pullpace/pace/plugin/capture"
	"github.com/pullpace/pace/plugin/internal/draft"
	"github.com/pullpace/pace/plugin/internal/guess"
	"github.com/pullpace/pace/plugin/internal/importer"
	"github.com/pullpace/pace/plugin/internal/simulation"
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

// byCost is positive if a is worse than b.
func byCost(a, b *Reading) int {
	switch {
	case a.fails() && !b.fails():
		return 1
	case b.fails() && !a.fails():
		return -1
	}
	return cmp.Or(cmp.Compare(a.verdict.QuotaShare(), b.verdict.QuotaShare()), cmp.Compare(a.verdict.Pulls, b.verdict.Pulls))
}

func isOpen(g guess.Guess) bool { return g.SettledBy == "" }

// High returns the high reading of an input, and whether it has a low one that differs.
func High(source *importer.Source, plan capture.Plan) (high *Reading, hasLow bool, err error) {
	high, err = read(source, plan, guess.High)
	return high, err == nil && (len(source.Alternatives) > 0 || slices.ContainsFunc(high.Draft.Guesses, isOpen)), err
}

// Compare judges both readings. It returns the one to show:
//
//   - If the pulls succeed in both or in neither, that is the high one, so that the margin and the remedies suffice in either case.
//   - Otherwise it is the low one, in which the rest is not counted. Its verdict is then CannotTell, also once it is saved.
func Compare(ctx context.Context, source *importer.Source, plan capture.Plan) (shown *Reading, both *report.Readings, err error) {
	shown, both, err = compare(ctx, source, plan)
	if err == nil || ctx.Err() != nil || len(source.Alternatives) == 0 {
		return shown, both, err
	}
	// An alternative that cannot be simulated must not keep the user from choosing another.
	common := *source
	common.Alternatives = nil
	common.Together = nil
	return compare(ctx, &common, plan)
}

func compare(ctx context.Context, source *importer.Source, plan capture.Plan) (shown *Reading, both *report.Readings, err error) {
	parts := source.Alternatives
	if len(parts) == 0 {
		parts = []*importer.Source{source}
	}
	var lows []*Reading
	for _, part := range parts {
		low, err := judged(ctx, part, plan, guess.Low)
		if err != nil {
			return nil, nil, err
		}
		lows = append(lows, low)
	}
	low := slices.MinFunc(lows, byCost)
	worst := slices.MaxFunc(lows, byCost)
	// Alternatives are only inferred from the files, so the pulls succeed only if they do with all together. If even the cheapest
	// fails, that sum would only overstate the count.
	largest := cmp.Or(source.Together, source)
	if low.fails() {
		largest = worst.Source
		plan = withSetups(plan)
	}
	high, err := judged(ctx, largest, plan, guess.High)
	if err != nil {
		return nil, nil, err
	}
	// Where pods land is partly chance, so a smaller event may be the one that fails.
	if worst.fails() && !high.fails() {
		if low.fails() {
			low = high
		}
		high = worst
	}
	both = compared(source, low, high)
	switch {
	case low.fails(), high.verdict.Result == report.Hold:
		shown = high
	case high.fails():
		if shown, err = read(source, plan, low.Plan.Reading.Side); err == nil {
			leaveUncounted(shown.Draft, both.Guesses)
		}
	default: // something is not counted, and the user has yet to choose among any alternatives
		shown, err = read(source, plan, guess.High)
	}
	return shown, both, err
}

// withSetups returns a plan that counts the mirrors and the logins of the files, so that no remedy advises them again.
func withSetups(plan capture.Plan) capture.Plan {
	settled := map[string]guess.Side{string(guess.RepositoryMirror): guess.Low, string(guess.RepositoryLogin): guess.Low}
	maps.Copy(settled, plan.Reading.Settled)
	plan.Reading.Settled = settled
	return plan
}

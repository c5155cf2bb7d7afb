package simulate

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/pullpace/pace/simulate/internal/edit"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// PlanSeeds is the number of seeds with which the pulls of a plan have to succeed.
const PlanSeeds = 3

// withWorstSeed judges a scenario with its own seed and the following ones, and returns the simulation whose verdict is worst.
// The first seed with which pods would wait settles that, and throttled runs are slow, so no further seed is tried.
func withWorstSeed(ctx context.Context, s *scenario.Scenario, o Options) (*simulation, error) {
	worst := newSimulation(s, o)
	if err := worst.judge(ctx); err != nil || worst.result.Verdict == nil || o.Seeds <= 1 {
		return worst, err
	}
	first := worst.result.Verdict
	seeds := 1
	varies := false
	for ; seeds < o.Seeds && worst.result.Verdict.Result != report.DoNotHold; seeds++ {
		next := newSimulation(withSeed(*s, s.Spec.Seed+uint64(seeds)), o)
		if err := next.judge(ctx); err != nil {
			return nil, err
		}
		order := compareVerdicts(next.result.Verdict, worst.result.Verdict)
		varies = varies || order != 0
		if order > 0 {
			worst = next
		}
	}
	r := &worst.result
	r.Verdict.Seeds = seeds
	r.Verdict.Varies = varies
	if r.Verdict != first {
		r.Assumptions = append(r.Assumptions, report.Assumption{
			Code:    "WorstSeed",
			Weight:  report.Assumed,
			Message: fmt.Sprintf("The pulls depend on chance, so the figures are those of the worst of %d runs.", seeds),
			Action:  fmt.Sprintf("To repeat that run, write the scenario with --save, and run `simulate --seed %d`.", r.Seed),
		})
	}
	return worst, nil
}

func withSeed(s scenario.Scenario, seed uint64) *scenario.Scenario {
	s.Spec.Seed = seed
	edit.Each(&s.Spec.Options, func(o *scenario.Option) { o.Spec.Seed = seed })
	return &s
}

// compareVerdicts is positive if a is worse than b.
func compareVerdicts(a, b *report.Verdict) int {
	order := []report.Finding{report.Hold, report.CannotTell, report.DoNotHold}
	return cmp.Or(
		cmp.Compare(slices.Index(order, a.Result), slices.Index(order, b.Result)),
		cmp.Compare(a.QuotaShare(), b.QuotaShare()),
		cmp.Compare(a.Pulls, b.Pulls),
	)
}

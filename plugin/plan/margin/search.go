// Package margin finds the number of nodes, or of further DaemonSets, up to which the pulls succeed.
package margin

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/pullpace/pace/plugin/capture"
	"github.com/pullpace/pace/plugin/plan/importer"
	"github.com/pullpace/pace/plugin/plan/simulation"
	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/effort"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// The search for the margin ends at the first of these sizes, or when it has spent its effort.
const (
	maxMarginFactor = 10   // times the size that was asked about; --nodes also begins at a tenth of it
	maxMarginNodes  = 5000 // the largest cluster that Kubernetes supports
)

// importCost is how many simulated events take as long as the import of one workload.
const importCost = 500

// Search finds the number of nodes up to which the pulls succeed. It imports and simulates each size as `plan` would if
// the user gave that size in the flag.
type Search struct {
	flag string
	// least is the largest size that the flag does not accept, and asked the size of the user's event.
	least, asked int
	scenarioOf   func(nodes int) (*scenario.Scenario, error)
	verdicts     map[int]*report.Verdict
	effort       effort.Meter
}

// NewSearch varies the size after a scale-up. Without one, it varies the size that manifests leave to the user. A live
// cluster has a given size, so it grows.
func NewSearch(source *importer.Source, plan capture.Plan) *Search {
	added := max(0, plan.NodesAfter(source.Nodes)-source.Nodes)
	if added == 0 && source.Resized != nil {
		scenarioOf := func(nodes int) (*scenario.Scenario, error) { return source.Resized(nodes).Scenario(plan) }
		return &Search{flag: "--nodes", asked: source.Nodes, scenarioOf: scenarioOf}
	}
	scenarioOf := func(nodes int) (*scenario.Scenario, error) {
		grown := plan
		grown.GrowBy = 0
		grown.GrowTo = nodes
		return source.Scenario(grown)
	}
	return &Search{flag: "--grow-to", least: source.Nodes, asked: source.Nodes + added, scenarioOf: scenarioOf}
}

// AddMarginInNodes completes the margin of a verdict.
func (s *Search) AddMarginInNodes(ctx context.Context, v *report.Verdict, sc *scenario.Scenario) error {
	limited := slices.ContainsFunc(sc.Spec.Registries, func(r scenario.Registry) bool { return len(r.Limiters) > 0 })
	if v.Result == report.Hold && !limited {
		return nil
	}
	s.verdicts = map[int]*report.Verdict{s.asked: v}
	return s.addMargin(v, func(nodes int) (*report.Verdict, error) { return s.verdictAt(ctx, nodes) })
}

// addMargin searches with a function that keeps its results in s.verdicts.
func (s *Search) addMargin(v *report.Verdict, at verdicts) error {
	nodes, err := s.search(at)
	if errors.Is(err, effort.ErrSpent) {
		nodes = s.largestSoFar()
	} else if err != nil {
		return err
	}
	for size, verdict := range s.verdicts {
		if size < s.asked && doesNotHold(verdict) && !doesNotHold(v) {
			v.Margin.FailsAt = max(v.Margin.FailsAt, size)
		}
	}
	named, beyond := s.verdicts[nodes], s.verdicts[nodes+1]
	if named == nil || named.LongestWaitSeconds == nil || beyond == nil && nodes == s.asked {
		return nil // no size holds, the simulation ended before the pulls did, or no larger size was tried
	}
	v.Margin.Nodes = nodes
	v.Margin.Flag = s.flag
	v.Margin.AtLeast = beyond == nil
	if beyond != nil {
		v.Margin.Beyond = &beyond.Run
	}
	return nil
}

func doesNotHold(v *report.Verdict) bool { return v.Result == report.DoNotHold }

// largestSoFar returns the margin of a search that has ended early, or 0 if it is not known.
func (s *Search) largestSoFar() (nodes int) {
	for size, v := range s.verdicts {
		if doesNotHold(v) {
			return 0 // the margin is somewhere below that size
		}
		if size > s.asked && !isChancy(v) {
			nodes = max(nodes, size)
		}
	}
	return nodes
}

// search returns a size that holds, as does every smaller size that it has tried. If none holds, it returns an untried size.
func (s *Search) search(at verdicts) (int, error) {
	if doesNotHold(s.verdicts[s.asked]) {
		return holdsUpTo(s.least, s.asked-1, at)
	}
	nodes, err := holdsUpTo(max(s.least, (s.asked-1)/maxMarginFactor), s.asked-1, at)
	if err != nil || nodes < s.asked-1 {
		return nodes, err
	}
	return holdsUpTo(s.asked, max(s.asked, min(maxMarginFactor*s.asked, maxMarginNodes)), at)
}

// verdictAt returns the verdict with a number of nodes.
func (s *Search) verdictAt(ctx context.Context, nodes int) (*report.Verdict, error) {
	if s.verdicts[nodes] == nil {
		verdict, err := judge(ctx, &s.effort, func() (*scenario.Scenario, error) { return s.scenarioOf(nodes) })
		if err != nil {
			return nil, fmt.Errorf("trying %s %d for the margin: %w", s.flag, nodes, err)
		}
		s.verdicts[nodes] = verdict
	}
	return s.verdicts[nodes], nil
}

// judge imports a scenario and returns its verdict, unless a search has spent its effort.
func judge(ctx context.Context, spent *effort.Meter, imported func() (*scenario.Scenario, error)) (*report.Verdict, error) {
	if err := spent.Check(); err != nil {
		return nil, err
	}
	sc, err := imported()
	if err != nil {
		return nil, err
	}
	result, err := simulation.Judge(ctx, sc, simulate.PlanSeeds)
	if err != nil {
		return nil, err
	}
	spent.Add(result.Events*int64(result.Verdict.Seeds) + importCost*int64(len(sc.Spec.Workloads)))
	return result.Verdict, nil
}

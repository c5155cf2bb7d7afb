package simulate_test

import (
	"os"
	"testing"

	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// TestNobodyWaitsLongerThanLeftAlone plays every built-in scenario, and the file with most fields that the docs show.
// With Pace the last pod is ready as soon as without, to one part in a hundred. A cap that a person sets is kept, even
// if that takes longer.
func TestNobodyWaitsLongerThanLeftAlone(t *testing.T) {
	if testing.Short() {
		t.Skip("takes long; make test runs it")
	}
	t.Parallel()
	sample, err := os.ReadFile("scenario/testdata/black-friday.yaml")
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]*scenario.Scenario{"black-friday": decoded(t, string(sample))}
	all, err := scenario.BuiltIn()
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range all {
		files[s.Name] = decoded(t, string(s.YAML))
	}
	for name, s := range files {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			alone := map[string]report.Policy{} // by option
			for _, p := range run(t, s, simulate.Options{}).Policies {
				before, known := alone[p.Option]
				switch {
				case p.Alone && !known:
					alone[p.Option] = p
				case !p.Paced || !known || capped(s, p.Name):
				case p.UnfinishedPods > before.UnfinishedPods:
					t.Errorf("%s: %d pods are unfinished, and %d left alone", p.Name, p.UnfinishedPods, before.UnfinishedPods)
				case p.MakespanSeconds != nil && before.MakespanSeconds != nil && *p.MakespanSeconds > 1.01**before.MakespanSeconds+1:
					t.Errorf("%s: the last pod is ready at %s, and at %s left alone", p.Name, report.Span(p.MakespanSeconds), report.Span(before.MakespanSeconds))
				}
			}
		})
	}
}

// capped reports whether a budget of a policy caps what a cluster may take, whatever is left.
func capped(s *scenario.Scenario, policy string) bool {
	for _, p := range s.Spec.Policies {
		if p.Name != policy || p.Pace == nil {
			continue
		}
		for _, b := range p.Pace.Budgets {
			if b.Share != nil && b.Share.MaxPerWindow > 0 {
				return true
			}
		}
	}
	return false
}

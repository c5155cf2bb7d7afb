package simulate

import (
	"errors"
	"testing"

	"github.com/pullpace/pace/simulate/effort"
	"github.com/pullpace/pace/simulate/report"
)

// The figures are those of 300 workloads on 2,000 nodes that are all replaced.
func TestRetriesOfThrottledPullsDoNotRuleOutRemedies(t *testing.T) {
	t.Parallel()
	throttled := report.Policy{Events: 23_149_853, Throttled: 16_498_910, ThrottledAttempts: 3_299_228}
	if !CheapTrials.affords(leastCost(throttled)) {
		t.Error("a run with 52,000 events besides its retries gets no remedies")
	}
	if CheapTrials.affords(leastCost(report.Policy{Events: throttled.Events})) {
		t.Error("a run with 23 million events and no retry gets remedies")
	}
}

func TestTrialsEndWhenTheirEffortIsSpent(t *testing.T) {
	t.Parallel()
	s := trialSearch{options: Options{Trials: CheapTrials}}
	s.effort.Add(effort.Limit)
	if err := s.tryEach(t.Context(), ofNodes()); !errors.Is(err, effort.ErrSpent) {
		t.Errorf("error %v, want %v", err, effort.ErrSpent)
	}
}

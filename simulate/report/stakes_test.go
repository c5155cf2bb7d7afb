package report

import (
	"strings"
	"testing"
)

func TestOnlyAssumptionsThatCouldChangeTheVerdictComeFirst(t *testing.T) {
	t.Parallel()
	// Without the pulls for new replicas, 168 - 80 would fit into the quota, and 168 - 8 would not.
	throttled := func(replicas int64) *Verdict {
		return &Verdict{
			Quotas: []Quota{{Registry: "hub", Needed: 168, Allowed: 100}},
			Run:    Policy{ThrottledAttempts: 1, Sources: []Source{{Occasion: ByNewReplica, Registry: "hub", Pulls: replicas}}},
		}
	}
	slow := &Verdict{Run: Policy{LongestWait: &Wait{WaitedSeconds: 300}}}
	slow.Run.Waits[ForImages] = 300
	for name, tc := range map[string]struct {
		result Result
		want   string
	}{
		"the pulls succeed":            {Result{Verdict: &Verdict{}}, "Own NodeSelectors NoDaemonSets"},
		"in both readings":             {Result{Verdict: &Verdict{}, Readings: &Readings{}}, "Own NoDaemonSets"},
		"after long downloads":         {Result{Verdict: slow}, "Own NodeSelectors NoDaemonSets ImageSize"},
		"DaemonSets exceed the quota":  {Result{Verdict: throttled(8)}, "Own NodeSelectors EgressIP"},
		"the growth exceeds the quota": {Result{Verdict: throttled(80)}, "Own NodeSelectors Growth EgressIP"},
	} {
		all := strings.Fields("Startup ImageSize EgressIP Growth NoDaemonSets NodeSelectors Own")
		for _, code := range all {
			tc.result.Assumptions = append(tc.result.Assumptions, Assumption{Code: code, Weight: Assumed})
		}
		first, rest := tc.result.Guesses(len(all))
		var codes []string
		for _, a := range first {
			codes = append(codes, a.Code)
		}
		if got := strings.Join(codes, " "); got != tc.want || len(first)+len(rest) != len(all) {
			t.Errorf("%s: got %s and %d more, want %s", name, got, len(rest), tc.want)
		}
	}
}

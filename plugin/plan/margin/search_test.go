package margin

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/pullpace/pace/simulate/effort"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// Each new node needs one pull, so the pulls succeed up to 101 nodes. The effort lasts for the first size that is tried.
// That is above the asked size only if there is none below.
func TestMarginSearchEndsWhenItsEffortIsSpent(t *testing.T) {
	t.Parallel()
	scenarioOf := func(nodes int) (*scenario.Scenario, error) {
		return scenario.Decode(fmt.Appendf(nil, `{apiVersion: pullpace.dev/v1alpha1, kind: Scenario, metadata: {name: agents}, spec: {
			nodePools: [{name: p, nodes: 1, daemonSets: [agent]}], timeline: [{at: 0s, addNodes: {pool: p, count: %d}}]}}`, nodes-1))
	}
	for asked, want := range map[int]int{2: 3, 50: 0, 150: 0} {
		verdict, err := judge(t.Context(), &effort.Meter{}, func() (*scenario.Scenario, error) { return scenarioOf(asked) })
		if err != nil {
			t.Fatal(err)
		}
		sc, _ := scenarioOf(asked)
		search := Search{least: 1, asked: asked, scenarioOf: scenarioOf}
		search.effort.Add(effort.Limit - 1)
		if err := search.AddMarginInNodes(t.Context(), verdict, sc); err != nil {
			t.Fatal(err)
		}
		if m := verdict.Margin; m.Nodes != want || m.AtLeast != (want > 0) {
			t.Errorf("%d nodes have the margin %+v, want at least %d nodes", asked, m, want)
		}
	}
}

func TestLastThatHoldsFindsEveryBoundary(t *testing.T) {
	t.Parallel()
	const low, high = 7, 80
	for boundary := low; boundary <= high+1; boundary++ {
		var tried []int
		got, err := lastThatHolds(low, high, func(n int) (bool, error) {
			tried = append(tried, n)
			return n <= boundary, nil
		})
		if err != nil || got != min(boundary, high) || slices.Min(tried) <= low || slices.Max(tried) > high || got < high && !slices.Contains(tried, got+1) {
			t.Errorf("boundary %d: got %d, %v after trying %v", boundary, got, err, tried)
		}
	}
}

// tabled gives each size a verdict with a quota of 100. The failing sizes need 101 pulls.
func tabled(needed func(size int) int64, varies bool, failing ...int) verdicts {
	return func(size int) (*report.Verdict, error) {
		v := &report.Verdict{Result: report.Hold, Varies: varies, Quotas: []report.Quota{{Needed: needed(size), Allowed: 100}}, LongestWaitSeconds: new(1.0)}
		if slices.Contains(failing, size) {
			v.Quotas[0].Needed = 101
		}
		if v.Quotas[0].Needed > 100 {
			v.Result = report.DoNotHold
		}
		return v, nil
	}
}

func TestAMarginIsNotOwedToChance(t *testing.T) {
	t.Parallel()
	for want, failing := range map[int][]int{52: nil, 50: {51}, 44: {45, 46, 51}, 43: {44, 51}, 40: {41, 46, 51}} {
		got, err := belowChance(40, 52, tabled(func(int) int64 { return 100 }, false, failing...))
		if err != nil || got != want {
			t.Errorf("if %v fail, got %d, %v; want %d", failing, got, err, want)
		}
	}
	// Each size from 455 to 504 needs over 90 pulls, so any of them may fail if the seeds differ.
	got, err := belowChance(0, 504, tabled(func(size int) int64 { return int64(size / 5) }, true, 460))
	if err != nil || got != 459 {
		t.Errorf("got %d, %v; want 459", got, err)
	}
}

func TestASmallerSizeThatFailsLowersTheMargin(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		needed         func(size int) int64
		failing        []int
		nodes, failsAt int
		says           string
	}{
		"just below": {func(int) int64 { return 6 }, []int{149}, 148, 149, "Pods would wait with only 149 nodes, so rely on the pulls only up to 148 nodes"},
		"all below":  {func(size int) int64 { return int64(250 - size) }, nil, 0, 15, "Pods would wait with only 15 nodes, so do not rely"},
	} {
		at := tabled(tc.needed, false, tc.failing...)
		v, _ := at(150)
		s := Search{asked: 150, verdicts: map[int]*report.Verdict{150: v}}
		remembered := func(size int) (*report.Verdict, error) {
			s.verdicts[size], _ = at(size)
			return s.verdicts[size], nil
		}
		if err := s.addMargin(v, remembered); err != nil {
			t.Fatal(err)
		}
		_, detail := report.Result{Verdict: v}.Summary()
		if v.Margin.Nodes != tc.nodes || v.Margin.FailsAt != tc.failsAt || !strings.Contains(detail, tc.says) {
			t.Errorf("%s: the margin is %+v, and the answer %q", name, v.Margin, detail)
		}
	}
}

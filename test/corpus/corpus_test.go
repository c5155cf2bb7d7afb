package main

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
	"testing"

	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// The days of a seed must never change, because results are compared over years. The hash is that of the same days made
// with Python's random module.
func TestDaysAreThoseOfTheirSeeds(t *testing.T) {
	t.Parallel()
	h := sha256.New()
	for seed := 1; seed <= 100; seed++ {
		h.Write([]byte(day(seed, "")))
	}
	const want = "364ffa9fe70b4160324df8e60a9aee8af0c28e70fd5c2e410f9f46de466025a6"
	if got := hex.EncodeToString(h.Sum(nil)); got != want {
		t.Errorf("the days of seeds 1 to 100 have changed: sha256 %s, want %s", got, want)
	}
}

// Each promise is broken, by one day or by a hundred.
func TestABrokenPromiseIsSaid(t *testing.T) {
	t.Parallel()
	refused := report.Policy{Throttled: 1}
	hundred := func(c comparison) []comparison { return slices.Repeat([]comparison{c}, 100) }
	for name, c := range map[string]struct {
		days   []comparison
		failed int
		want   int
	}{
		"kept":                     {days: hundred(comparison{last: 0.10, alone: refused})},
		"as long as alone, once":   {days: []comparison{{last: 1.05}}},
		"slower":                   {days: []comparison{{last: 1.06}}, want: 1},
		"refused":                  {days: []comparison{{last: 1, paced: refused}}, want: 1},
		"refused for others":       {days: []comparison{{last: 1, paced: refused, foreign: true}}},
		"on one node":              {days: []comparison{{last: 1, tooFewNodes: []string{"web"}}}, want: 1},
		"not simulated":            {failed: 1, want: 1},
		"not sooner":               {days: hundred(comparison{last: 0.48}), want: 1},
		"not sooner where limited": {days: hundred(comparison{last: 0.11, alone: refused}), want: 1},
	} {
		for i := range c.days {
			c.days[i].harms = c.days[i].shownHarms()
		}
		if broken := summarize(c.days, c.failed).brokenPromises(); len(broken) != c.want {
			t.Errorf("%s: %d promises are broken, want %d: %q", name, len(broken), c.want, broken)
		}
	}
}

// Workload web is scaled to three replicas and api to two. Without Pace they run on three and two nodes.
func TestTooFewNodesAreNamedWhereUnitsWereLeft(t *testing.T) {
	t.Parallel()
	s := &scenario.Spec{
		Workloads: []scenario.Workload{{Name: "web", Replicas: 1}, {Name: "api", Replicas: 3}},
		Timeline: []scenario.Entry{
			{Scale: &scenario.Scale{Workload: "web", Replicas: 3}},
			{Scale: &scenario.Scale{Workload: "api", Replicas: 2}},
		},
	}
	alone := report.Policy{NodesPerWorkload: map[string]int{"web": 3, "api": 2}}
	for _, c := range []struct {
		web, api int
		left     float64
		want     []string
	}{
		{web: 3, api: 2, left: 100},
		{web: 1, api: 2, left: 2, want: []string{"web"}},
		{web: 1, api: 2, left: 1}, // two more nodes need two pulls, and one was left
		{web: 3, api: 1, left: 1, want: []string{"api"}},
	} {
		paced := report.Policy{NodesPerWorkload: map[string]int{"web": c.web, "api": c.api},
			Series: []report.Series{{Kind: report.Remaining, Points: []report.Point{{Value: 100}, {Value: c.left}, {Value: 100}}}}}
		if got := tooFewNodes(s, alone, paced); !slices.Equal(got, c.want) {
			t.Errorf("web on %d nodes, api on %d, %v units left: too few are %q, want %q", c.web, c.api, c.left, got, c.want)
		}
	}
}

// TestPromisesHoldOnAFewDays simulates a few days that are quick and together have everything that happens on a day. The
// command runs all.
func TestPromisesHoldOnAFewDays(t *testing.T) {
	if testing.Short() {
		t.Skip("takes long; make test runs it")
	}
	t.Parallel()
	seeds := []int{
		8, 64, 100, // without Pace the limit is just enough
		12, 13, 16, 24, 97, // without Pace it is not: rollouts, rollbacks, scale-ups, new nodes, a fixed window
		23, // a bucket without headers, and new nodes that nobody needs yet
		72, // others use the account too
		52, // nothing is short
	}
	for _, peers := range []string{"paced", "both"} {
		if days, failed := (settings{peers: peers}).compare(t.Context(), append(seeds, 36, 68, 80)); len(summarize(days, failed).brokenPromises()) > 0 {
			t.Errorf("with nodes that serve each other, %s: %q\n%s", peers, summarize(days, failed).brokenPromises(), table(days, uint(len(days))))
		}
	}
	days, failed := settings{}.compare(t.Context(), seeds)
	all := summarize(days, failed)
	broken := all.brokenPromises()
	// Two days weigh more among these seven limited days than among the 33 of a hundred. Day 23 is hardly limited. On day 12 the
	// first of 24 rollouts takes half of the quota before anything is short. The seven measure 0.04 together.
	if twoDigits(all.limitedLast) > 2*maxLimitedRatio {
		broken = append(broken, "where a limit is met the last pod is not ready that much sooner")
	}
	if len(broken) > 0 {
		t.Errorf("%s\n%s%s", strings.Join(broken, "\n"), table(days, uint(len(days))), all)
	}
}

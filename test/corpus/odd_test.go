package main

import (
	"strings"
	"testing"

	"github.com/pullpace/pace/simulate/scenario"
)

// Every odd day must be a valid scenario.
func TestOddDaysAreScenarios(t *testing.T) {
	if testing.Short() {
		t.Skip("takes long; make test runs it")
	}
	t.Parallel()
	for seed := 1; seed <= 900; seed++ {
		if _, err := scenario.Decode([]byte(oddDay(seed))); err != nil {
			t.Fatalf("day %d: %v\n%s", seed, err, oddDay(seed))
		}
	}
}

// On day 7 the last pod is later, on day 8 the mean.
func TestLaterDaysAreListedByEach(t *testing.T) {
	t.Parallel()
	days := []comparison{{seed: 7, last: 1.5, mean: 1}, {seed: 8, last: 1, mean: 1.1}, {seed: 9, last: 1.02, mean: 0.5}}
	for i := range days {
		days[i].harms = oddDraw{day: days[i]}.shownHarms()
	}
	got := oddTable(days, 0, 10)
	last, mean, _ := strings.Cut(got, "MEAN later: 1 days\n")
	if !strings.HasPrefix(last, "LAST later: 1 days\n   7 ") || !strings.HasPrefix(mean, "   8 ") || !strings.Contains(mean, "last_later=1 ") {
		t.Errorf("listed are\n%s", got)
	}
}

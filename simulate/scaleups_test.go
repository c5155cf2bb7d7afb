package simulate_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/scenario"
)

// Each scenario is a scale-up at an edge of the guard. Its story gives the reason for its goals.
func TestScaleUpsMeetTheirGoals(t *testing.T) {
	t.Parallel()
	meetTheirGoals(t, "testdata/scaleups/*.yaml")
}

// Each scenario is a day on which a wrong decision would make Pace worse than no Pace.
func TestPaceDoesNoHarm(t *testing.T) {
	t.Parallel()
	meetTheirGoals(t, "testdata/harm/*.yaml")
}

func meetTheirGoals(t *testing.T, pattern string) {
	t.Helper()
	files, err := filepath.Glob(pattern)
	if err != nil || len(files) == 0 {
		t.Fatalf("found %d scenarios: %v", len(files), err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			t.Parallel()
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			s, err := scenario.Decode(text)
			if err != nil {
				t.Fatal(err)
			}
			result, err := simulate.Run(t.Context(), s, simulate.Options{})
			if err != nil || len(result.Goals) == 0 {
				t.Fatalf("%d goals were checked: %v", len(result.Goals), err)
			}
			for _, goal := range result.Goals {
				if !goal.Met {
					t.Errorf("not met: %+v", goal)
				}
			}
		})
	}
}

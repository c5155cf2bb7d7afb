package simulate_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/scenario"
)

// In each scenario the scheduler would not take the node that looks best. Pace must foresee that, and not pay for it with a wait.
func TestPodsGoWherePaceCountsOnThem(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("testdata/scheduler/*.yaml")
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
			s, err := scenario.Decode(append(text, "  policies: [{name: alone, unpaced: {}}, {name: pace, pace: {}}]\n"...))
			if err != nil {
				t.Fatal(err)
			}
			result, err := simulate.Run(t.Context(), s, simulate.Options{})
			if err != nil {
				t.Fatal(err)
			}
			alone, paced := result.Policies[0], result.Policies[1]
			if paced.ThrottledAttempts > 0 || paced.UnfinishedPods > 0 {
				t.Fatalf("with Pace %d attempts are throttled and %d pods do not start, want none", paced.ThrottledAttempts, paced.UnfinishedPods)
			}
			const passingTheGate = 2 // seconds
			if without, with := alone.PodReadySeconds, paced.PodReadySeconds; *with.Mean > *without.Mean+passingTheGate || *with.Max > *without.Max+passingTheGate {
				t.Errorf("with Pace pods wait %.0f s on average and up to %.0f s, want at most %.0f s and %.0f s", *with.Mean, *with.Max, *without.Mean, *without.Max)
			}
		})
	}
}

//go:build linux

package fidelity

import (
	"testing"

	"github.com/pullpace/pace/test/e2e/stage"
)

// A case in which Pace evicts nothing, or in which no PodDisruptionBudget matters, would agree with any cluster.
func TestTheCaseOfEvictionsHasOneWorkloadThatMovesAndOneThatCannot(t *testing.T) {
	t.Parallel()
	predicted, err := simulateEvictions()
	if err != nil {
		t.Fatal(err)
	}
	t.Log(predicted)
	for app, moves := range map[string]bool{"movable": true, "fixed": false} {
		if len(predicted[app]) != 1 {
			t.Fatalf("%s has the results %s, want the same in all runs", app, predicted[app])
		}
		got := predicted[app][0]
		if (got.evictions > 0) != moves || (got.nodes == stage.Nodes) != moves {
			t.Errorf("%s has %s, want it evicted and on all nodes: %v", app, got, moves)
		}
	}
}

//go:build linux

package fidelity

import (
	"slices"
	"testing"

	"github.com/pullpace/pace/test/e2e/stage"
)

// A case in which Pace packs nothing, or whose runs differ, would agree with too many clusters.
func TestTheCaseOfPackingHasOneResultWithSharedNodes(t *testing.T) {
	t.Parallel()
	predicted, err := simulatePacking()
	if err != nil {
		t.Fatal(err)
	}
	if len(predicted) != 1 || slices.Min(predicted[0]) == stage.Nodes {
		t.Errorf("the workloads run on %v nodes, want fewer than %d, and the same in all runs", predicted, stage.Nodes)
	}
}

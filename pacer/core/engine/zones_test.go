package engine

import (
	"slices"
	"testing"
)

func TestPrePullsGoToZonesWithoutTheImages(t *testing.T) {
	t.Parallel()
	nodes := []PrePullNode{{Zone: "a", Capacity: 30}, {Zone: "b", Capacity: 9}, {Zone: "b", Capacity: 8}, {Zone: "c"}, {Zone: "c", Capacity: 1}, {Zone: "a", Runs: true}}
	if got, want := ChoosePrePullNodes(nodes, 9), []int{5, 1, 4, 0, 2, 3}; !slices.Equal(got, want) {
		t.Errorf("the order is %v, want %v", got, want)
	}
}

package engine

import (
	"slices"

	"github.com/pullpace/pace/pacer/core/engine/internal/placement"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
)

// PrePullNode is a node that may get the images of a workload before pods need them.
type PrePullNode struct {
	Zone     string
	Runs     bool // it runs pods of the workload
	Has      bool // it has the images, or is pulling them
	Capacity int  // how many more of the pods fit
}

// ChoosePrePullNodes returns the indexes of up to count nodes, the most needed first: those that run the workload, those that have
// its images, and then those to which its next pods would be released.
func ChoosePrePullNodes(nodes []PrePullNode, count int) []int {
	plan := placement.Plan{Share: 1, PodsInZone: make([]int, len(nodes))}
	zones := map[string]int{}
	var running, cached, full []int
	var cold []placement.Node
	for i, n := range nodes {
		if _, known := zones[n.Zone]; !known {
			zones[n.Zone] = len(zones)
		}
		switch {
		case n.Runs:
			running = append(running, i)
		case n.Has:
			cached = append(cached, i)
		case n.Capacity <= 0:
			full = append(full, i)
		default:
			cold = append(cold, placement.Node{Index: i, Zone: zones[n.Zone], Capacity: n.Capacity, PullingSince: stamp.Never})
		}
		if n.Runs || (n.Has && n.Capacity > 0) {
			plan.PodsInZone[zones[n.Zone]]++
		}
	}
	chosen := slices.Concat(running, cached)
	slices.SortStableFunc(cold, func(a, b placement.Node) int { return b.Capacity - a.Capacity })
	for range min(len(cold), count-len(chosen)) {
		next := plan.Choose(cold)
		chosen = append(chosen, next.Index)
		plan.Take(next, stamp.None)
	}
	return append(chosen, full...)[:min(count, len(nodes))]
}

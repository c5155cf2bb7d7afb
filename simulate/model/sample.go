package model

import (
	"slices"
	"time"

	"github.com/pullpace/pace/simulate/kernel"
)

// The scheduler stops looking when it has found enough feasible nodes, and scores only those. The next pod's search begins
// where this one ended. Source: numFeasibleNodesToFind and findNodesThatFitPod in pkg/scheduler/schedule_one.go of
// Kubernetes 1.37.
const (
	minSampleSize    = 100
	minSamplePercent = 5
)

// sampleSize returns how many feasible nodes the scheduler looks for in a cluster of that size: all of 100, 100 of 200, 420
// of 1,000 and 500 of 5,000.
func sampleSize(nodes int) int {
	percent := max(50-nodes/125, minSamplePercent)
	return min(nodes, max(nodes*percent/100, minSampleSize))
}

// sample is the part of a cluster that the scheduler scores for one pod: in each group of nodes, those in a range of places.
// The real scheduler's list of nodes takes turns between zones, so a part of the list has about that part of each zone. The
// zero value has all nodes.
type sample struct {
	// from and to are fractions of the list, from 0 to 1. If to is less than from, the sample wraps around.
	from, to float64
}

// search is where in its list of nodes the scheduler begins to search.
type search struct {
	from   float64
	lastAt kernel.Time
}

// searchPause is the time after which nobody knows where the next search begins.
const searchPause = time.Second

// resume draws a new start after a pause, because every pod of a real cluster moves it, also those that a scenario lacks.
//
// Without that, all searches on 200 nodes would begin at one of two nodes, and those on 199 or 201 nodes at each node in turn. The
// first of equal nodes wins, so a CronJob would pull on 6 nodes or on all.
func (s *search) resume(w *World, pod PodID) {
	if w.now.Sub(s.lastAt) >= searchPause {
		starts := w.streams.Stream(w.pods[pod].key(w), "search")
		s.from = starts.Float()
	}
	s.lastAt = w.now
}

// nextSample returns the nodes that the scheduler scores for the next pod of a workload.
//
// Example: 840 of 1,000 nodes have capacity, and 420 are to be found. The search goes through half of the list.
func (c *plane) nextSample(w *World, l *workload) sample {
	nodes, feasible := 0, 0
	for _, p := range w.pools {
		if p.plane == c {
			nodes += int(p.size)
		}
	}
	if nodes <= minSampleSize {
		return sample{}
	}
	for _, g := range w.groups {
		if l.allows(g.pool) {
			feasible += int(g.count)
		}
	}
	wanted := sampleSize(nodes)
	if feasible <= wanted {
		return sample{}
	}
	s := sample{from: c.search.from, to: c.search.from + float64(wanted)/float64(feasible)}
	if s.to >= 1 {
		s.to--
	}
	c.search.from = s.to
	return s
}

// placeRange is the nodes of a group from one place up to another, without that one.
type placeRange struct{ from, to int32 }

// ranges returns the places of a group that are in the sample, in the order of the search.
func (s sample) ranges(g *group) [2]placeRange {
	all := int32(len(g.nodes))
	from, to := int32(s.from*float64(all)), int32(s.to*float64(all))
	if s.from < s.to {
		return [2]placeRange{{from, to}}
	}
	return [2]placeRange{{from, all}, {0, to}}
}

func (s sample) has(n *node) bool {
	ranges := s.ranges(n.group)
	return slices.ContainsFunc(ranges[:], func(r placeRange) bool { return r.from <= n.place && n.place < r.to })
}

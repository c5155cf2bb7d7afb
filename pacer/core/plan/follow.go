// Package plan has the rules that price and share demand:
//
//   - what pods may cost on the nodes that they can use, or that may be added for them
//   - to how many nodes an image is pulled, so that the other pods can join them
//   - how many pods the step of a canary makes
//   - which namespace goes first
//   - how many nodes may be held
//
// What it does not do: it keeps no ledger (quota does), knows no single pod or node, and releases nothing (engine
// does).
package plan

import (
	"iter"

	"github.com/pullpace/pace/pacer/core"
)

// Headroom returns how many units pods may cost until their account is near its limit: nine tenths of the limit must be
// left. It is negative where the limit is near already.
func Headroom(free, limit core.Units) core.Units { return free - (limit - limit/10) }

// PastHalf reports whether less than half of a limit would be left after spread units.
func PastHalf(free, spread, limit core.Units) bool { return free-limit/2 < spread }

// Following describes pods of one kind that go to nodes which have their images, or are pulling them.
type Following struct {
	// Pods is how many pods still need a node. Standing is how many have one, and On how many nodes those stand on.
	Pods, Standing, On int
	MinNodes           int // on how many nodes the pods must stand at least, if there are so many pods
	// Capacity is how many more of the pods fit on nodes where they cause no pull. Fresh is how many of those nodes have
	// none of the pods yet.
	Capacity, Fresh int
}

// Seeds returns to how many cold nodes the images must be pulled: enough for the pods to stand on MinNodes, and
// enough to give all of them capacity. cold is how many of the pods each cold node has capacity for, the largest first.
func (f Following) Seeds(cold iter.Seq[int]) int {
	missingNodes := min(f.MinNodes, f.Standing+f.Pods) - f.On - f.Fresh
	podsWithoutCapacity, seeds := f.Pods-f.Capacity, 0
	for capacity := range cold {
		enough := seeds >= missingNodes && podsWithoutCapacity <= 0
		if capacity <= 0 || seeds >= f.Pods || enough {
			break
		}
		seeds++
		podsWithoutCapacity -= capacity
	}
	return seeds
}

// Standing describes a pool and its cluster when one more node might be held.
type Standing struct {
	// Pool is how many nodes the pool has, with the one in question. Held is how many of the others are held.
	Pool, Held int
	Others     int // how many other nodes of the cluster take pods
}

// leastOpen is how many nodes of a cluster always take pods. Whatever holds nodes, or makes them ready, needs a place
// to run.
const leastOpen = 2

// MayHold reports whether the node may be held: at most half of a pool is, and never the last nodes that take pods.
func (s Standing) MayHold() bool {
	return s.Others >= leastOpen && 2*(s.Held+1) <= s.Pool
}

package engine

import "github.com/pullpace/pace/pacer/core/engine/internal/bitset"

// A rollout on 10,000 nodes takes thousands of scheduling cycles, and each places a few pods. So, like kube-scheduler, a cycle describes
// only a sample of a large pool. It describes more nodes when the sample has none for a pod.

// mostDescribed is how many warm nodes, and how many cold ones, are described before any pod is placed.
const mostDescribed = 1000

// warmNodes are the nodes with capacity that have the images of a group, or pull them. They are listed in stripes: every nth node.
type warmNodes struct {
	all           bitset.Set
	discouraged   bitset.Set
	avoidsLeaving bool

	stripes, first, listed int
}

// newWarmNodes divides nodes into stripes. The first differs with the pods that were placed, so that all nodes get their turn.
func newWarmNodes(all bitset.Set, placed int) warmNodes {
	stripes := 1
	if nodes := all.Count(all); nodes > mostDescribed {
		stripes = 6*(1+nodes/(6*mostDescribed)) + 1 // no multiple of 2 or 3, because nodes often join zone by zone in turn
	}
	return warmNodes{all: all, stripes: stripes, first: placed % stripes}
}

package engine

import (
	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
	"github.com/pullpace/pace/pacer/core/engine/internal/hash"
	"github.com/pullpace/pace/pacer/core/engine/internal/placement"
)

// A rollout on 10,000 nodes takes thousands of scheduling cycles, and each places a few pods. So, like kube-scheduler, a cycle describes
// only a sample of a large pool. It describes more nodes when the sample has none for a pod.

// mostDescribed is about how many nodes with a pod of the revision, and how many cold ones, are described before any pod is placed.
const mostDescribed = 1000

// warmNodes are the nodes with capacity that have the images of a group, or pull them. Those without a pod of its revision are always
// listed, because their number decides whether any node must pull. The others are divided into random samples.
type warmNodes struct {
	all, used     bitset.Set
	discouraged   bitset.Set
	avoidsLeaving bool

	samples, listed int
	seed            uint64
}

// newWarmNodes divides the nodes anew with each pod that was placed. A sample that earlier cycles have filled would misjudge the rest.
func newWarmNodes(all, used bitset.Set, placed int) warmNodes {
	samples := max(1, placement.PerNode(all.Count(used), mostDescribed))
	return warmNodes{all: all, used: used, samples: samples, seed: hash.Word(hash.Start, uint64(placed))}
}

// sampleOf returns the number of the sample that has a node.
func (w *warmNodes) sampleOf(node int) int {
	if w.samples == 1 || !w.used.Has(node) {
		return 0
	}
	return int(hash.Fraction(hash.Word(w.seed, uint64(node))) * float64(w.samples))
}

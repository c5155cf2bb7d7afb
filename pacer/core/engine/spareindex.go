package engine

import (
	"iter"
	"slices"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
)

// podKind is pods for which the same nodes have the same capacity.
type podKind struct {
	pool core.PoolID
	size Size
}

// spareIndex finds nodes with capacity for pods of one kind, by what the nodes last said. Pods on their way there are not
// subtracted.
type spareIndex struct {
	byCapacity []capacityBucket // the nodes by how many pods they take
	all        bitset.Set       // the nodes that take any
	nodes      int              // how many these are
}

type capacityBucket struct {
	set   bitset.Set
	nodes int
}

const maxToldApart = 1 << 10 // spareIndex does not tell nodes apart that take more pods than this

// move notes that a node takes a different number of pods now.
func (x *spareIndex) move(n *node, from, to int) {
	if from = min(from, maxToldApart); from > 0 {
		x.byCapacity[from].set.Remove(n.index)
		x.byCapacity[from].nodes--
		x.all.Remove(n.index)
		x.nodes--
	}
	if to = min(to, maxToldApart); to > 0 {
		x.byCapacity = append(x.byCapacity, make([]capacityBucket, max(0, to+1-len(x.byCapacity)))...)
		x.byCapacity[to].set.Add(n.index)
		x.byCapacity[to].nodes++
		x.all.Add(n.index)
		x.nodes++
	}
	for len(x.byCapacity) > 0 && x.byCapacity[len(x.byCapacity)-1].nodes == 0 { // every search begins at this end
		x.byCapacity = x.byCapacity[:len(x.byCapacity)-1]
	}
}

// mostCapacity returns how many pods the roomiest node takes.
func (x *spareIndex) mostCapacity() int { return max(len(x.byCapacity)-1, 0) }

// emptiest yields the nodes of an index that are not in except, those with most capacity first.
func (t *nodeTable) emptiest(index *spareIndex, except bitset.Set) iter.Seq[*node] {
	return func(yield func(*node) bool) {
		for _, bucket := range slices.Backward(index.byCapacity) {
			if bucket.nodes == 0 {
				continue
			}
			for n := range t.eachOf(bucket.set, bucket.set, except) {
				if !yield(n) {
					return
				}
			}
		}
	}
}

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
	byRoom []roomBucket // the nodes by how many pods they take
	all    bitset.Set   // the nodes that take any
	nodes  int          // how many these are
}

type roomBucket struct {
	set   bitset.Set
	nodes int
}

const maxToldApart = 1 << 10 // spareIndex does not tell nodes apart that take more pods than this

// move notes that a node takes a different number of pods now.
func (x *spareIndex) move(n *node, from, to int) {
	if from = min(from, maxToldApart); from > 0 {
		x.byRoom[from].set.Remove(n.index)
		x.byRoom[from].nodes--
		x.all.Remove(n.index)
		x.nodes--
	}
	if to = min(to, maxToldApart); to > 0 {
		x.byRoom = append(x.byRoom, make([]roomBucket, max(0, to+1-len(x.byRoom)))...)
		x.byRoom[to].set.Add(n.index)
		x.byRoom[to].nodes++
		x.all.Add(n.index)
		x.nodes++
	}
	for len(x.byRoom) > 0 && x.byRoom[len(x.byRoom)-1].nodes == 0 { // every search begins at this end
		x.byRoom = x.byRoom[:len(x.byRoom)-1]
	}
}

// mostRoom returns how many pods the roomiest node takes.
func (x *spareIndex) mostRoom() int { return max(len(x.byRoom)-1, 0) }

// roomiest yields the nodes of an index that are not in except, those with most capacity first.
func (t *nodeTable) roomiest(index *spareIndex, except bitset.Set) iter.Seq[*node] {
	return func(yield func(*node) bool) {
		for _, bucket := range slices.Backward(index.byRoom) {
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

package engine

import (
	"iter"
	"math/bits"
	"slices"

	"github.com/pullpace/pace/pacer/core"
)

// podKind is pods that the same nodes have the same room for.
type podKind struct {
	pool core.PoolID
	size Size
}

// spareIndex finds nodes with room for pods of one kind, by what the nodes last said. Pods on their way there are not
// subtracted.
type spareIndex struct {
	byRoom []bitset // the nodes by how many pods they take
	all    bitset   // the nodes that take any
	nodes  int      // how many these are
}

const maxToldApart = 1 << 10 // spareIndex does not tell nodes apart that take more pods than this

// move notes that a node takes a different number of pods now.
func (r *spareIndex) move(n *node, from, to int) {
	from, to = min(from, maxToldApart), min(to, maxToldApart)
	if from > 0 {
		r.byRoom[from].remove(n.index)
		r.all.remove(n.index)
		r.nodes--
	}
	if to > 0 {
		r.byRoom = append(r.byRoom, make([]bitset, max(0, to+1-len(r.byRoom)))...)
		r.byRoom[to].add(n.index)
		r.all.add(n.index)
		r.nodes++
	}
}

// roomiest yields the nodes of an index that are not in except, those with most room first.
func (f *nodeTable) roomiest(index *spareIndex, except bitset) iter.Seq[*node] {
	return func(yield func(*node) bool) {
		for _, set := range slices.Backward(index.byRoom) {
			for n := range f.eachBut(set, except) {
				if !yield(n) {
					return
				}
			}
		}
	}
}

// nodesWithRoom returns the index for pods of a size in a pool.
func (c *cluster) nodesWithRoom(pool core.PoolID, size Size) *spareIndex {
	key := podKind{pool, size}
	known := c.spareIndexes[key]
	if known == nil {
		known = &spareIndex{}
		for n := range c.nodes.each(c.poolNodes(pool)) {
			known.move(n, 0, n.spare.Takes(size))
		}
		c.spareIndexes[key] = known
	}
	return known
}

// discouragedNodes returns the nodes that the scheduler avoids for pods of a group because of a PreferNoSchedule taint.
// It returns none if no other node has capacity: the taint then makes no difference.
func (c *cluster) discouragedNodes(g *group) bitset {
	nodes := c.poolNodes(g.Pool)
	if len(nodes) == 0 || c.pools[g.Pool].discouragedSet == nil {
		return nil
	}
	discouraged := c.pools[g.Pool].discouragedSet
	if nodes.countUpTo(1, c.nodesWithRoom(g.Pool, g.Size).all, discouraged) == 0 {
		return nil
	}
	return discouraged
}

func (c *cluster) observeSpare(s Spare) {
	n := c.nodes.find(s.Node)
	if n == nil {
		c.nodes.earlySpare[s.Node] = s
		return
	}
	for key, nodes := range c.spareIndexes {
		if c.poolNodes(key.pool).has(n.index) {
			nodes.move(n, n.spare.Takes(key.size), s.Takes(key.size))
		}
	}
	n.spare = s
}

// each yields the nodes of a set, sorted by index.
func (f *nodeTable) each(set bitset) iter.Seq[*node] { return f.eachBut(set, nil) }

// eachBut yields the nodes of a set that are not in except, sorted by index.
func (f *nodeTable) eachBut(set, except bitset) iter.Seq[*node] {
	return func(yield func(*node) bool) {
		for w, word := range set {
			for word &^= except.word(w); word != 0; word &= word - 1 {
				i := w*64 + bits.TrailingZeros64(word)
				if i < len(f.byIndex) && f.byIndex[i] != nil && !yield(f.byIndex[i]) {
					return
				}
			}
		}
	}
}

// takes returns how many more pods of a size fit on the node, after those on their way there.
func (n *node) takes(s Size) int {
	if n.spare.Pods <= n.inbound.Pods+n.promised.Pods { // most nodes are full
		return 0
	}
	return n.spareLeft().Takes(s)
}

// spareLeft returns the room on a node, after the pods on their way there. Turns ask it of all nodes, and Plus is slower.
func (n *node) spareLeft() Spare {
	return Spare{Pods: n.spare.Pods - n.inbound.Pods - n.promised.Pods, Size: Size{
		MilliCPU: n.spare.MilliCPU - n.inbound.MilliCPU - n.promised.MilliCPU, Memory: n.spare.Memory - n.inbound.Memory - n.promised.Memory,
	}}
}

// Takes returns how many pods of a size fit.
func (s Spare) Takes(size Size) int {
	pods := s.Pods
	if size.MilliCPU > 0 {
		pods = min(pods, int(s.MilliCPU/size.MilliCPU))
	}
	if size.Memory > 0 {
		pods = min(pods, int(s.Memory/size.Memory))
	}
	return max(0, pods)
}

// Plus returns s with another amount added so many times. A Spare without a node is an amount: what a node has, or what
// pods request.
func (s Spare) Plus(other Spare, times int) Spare {
	s.Pods += times * other.Pods
	s.MilliCPU += int64(times) * other.MilliCPU
	s.Memory += int64(times) * other.Memory
	return s
}

// withRoom yields those of a set of nodes that take more pods of the workload, and how many. Discouraged nodes are left out:
// they may be about to be removed.
func (w standing) withRoom(nodes bitset) iter.Seq2[int, int] {
	g, fleet := w.group, &w.engine.nodes
	open, known := w.nodesFor[g.Size]
	if !known {
		for n := range fleet.each(fleet.alive) {
			if n.takes(g.Size) > 0 && n.usable() {
				open.add(n.index)
			}
		}
		w.nodesFor[g.Size] = open
	}
	return func(yield func(int, int) bool) {
		for n := range fleet.eachBut(open.and(nodes), w.engine.discouragedNodes(g)) {
			room := g.roomOn(n, w.running[n.index])
			if room > 0 && !yield(n.index, room) {
				return
			}
		}
	}
}

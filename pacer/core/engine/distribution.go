package engine

import (
	"iter"
	"slices"

	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
	"github.com/pullpace/pace/pacer/core/engine/internal/placement"
)

// distribution is how the running pods of one revision are spread over nodes. One value is used for revision after revision.
type distribution struct {
	snapshot *snapshot
	group    *group // the one with most of the pods
	running  []int  // pods by node index
	used     []int  // the indexes where that is not zero, in no order
	pods     int
	fullest  int // the most on one node

	// capacityFor has the nodes with capacity for pods of each size. Most workloads request few sizes, so full nodes are looked at
	// once and not for each workload.
	capacityFor map[Size]bitset.Set
	have        bitset.Set // memory for nodesWithImages
}

// podsOnNode is a number of pods on the node with an index.
type podsOnNode struct{ node, pods int }

func newDistribution(s *snapshot) *distribution {
	return &distribution{snapshot: s, running: make([]int, len(s.cluster.nodes.byIndex)), capacityFor: map[Size]bitset.Set{}}
}

// reschedulingGroups yields the main group of each revision whose pods would come back on another node, sorted by revision.
func (c *cluster) reschedulingGroups() iter.Seq[*group] {
	return func(yield func(*group) bool) {
		for _, r := range c.sortedRevisions() {
			if g := mainGroup(r); g != nil && !yield(g) {
				return
			}
		}
	}
}

// mainGroup returns the group with most running pods of a revision. It returns nil if none is paced, or if its pods
// would not come back on another node.
func mainGroup(r *revision) *group {
	if !r.reschedules {
		return nil
	}
	var best *group
	for _, g := range r.groups {
		running := len(g.pulled.pods)
		if running == 0 || g.Pinned || !g.isPaced() {
			continue
		}
		if best == nil || running > len(best.pulled.pods) {
			best = g
		}
	}
	return best
}

// count makes d the distribution of a group's revision.
func (d *distribution) count(g *group) {
	if d.group == g {
		return
	}
	for _, i := range d.used {
		d.running[i] = 0
	}
	d.group = g
	d.used = slices.Grow(d.used[:0], len(g.revision.runningPods()))
	d.pods = 0
	d.fullest = 0
	for i, pods := range g.revision.runningPods() {
		d.running[i] = pods
		d.used = append(d.used, i)
		d.pods += pods
		d.fullest = max(d.fullest, pods)
	}
}

// nodesWithImages returns the nodes that have the images of the group. The next call overwrites the result.
func (d *distribution) nodesWithImages() bitset.Set {
	d.have = d.snapshot.nodesWithImages(d.have, d.group, false)
	return d.have
}

// withCapacity yields those of a set of nodes that take more pods of the workload, and how many. Discouraged nodes are left out:
// they may be about to be removed.
func (d *distribution) withCapacity(nodes bitset.Set) iter.Seq2[int, int] {
	return func(yield func(int, int) bool) {
		s := d.snapshot
		for n := range s.cluster.nodes.eachOf(nodes, d.nodesWithCapacity(), s.cluster.discouragedNodes(d.group)) {
			capacity := s.capacityOn(d.group, n, d.running[n.index])
			if capacity > 0 && !yield(n.index, capacity) {
				return
			}
		}
	}
}

// nodesWithCapacity returns the nodes that take a pod of the group's size.
func (d *distribution) nodesWithCapacity() bitset.Set {
	s := d.snapshot
	size := d.group.Size
	open, known := d.capacityFor[size]
	if !known {
		for n := range s.cluster.nodes.each(s.cluster.nodes.alive) {
			if s.takes(n, size) > 0 && s.usable(n) {
				open.Add(n.index)
			}
		}
		d.capacityFor[size] = open
	}
	return open
}

// worstLoss finds the node whose loss leaves most pods without a place on the other nodes that have their images, and
// counts these pods.
//
// Example: 5 pods run on a, 3 on b, and b has capacity for 1 more. The worst loss is a, and 4 pods would wait.
func (d *distribution) worstLoss(have bitset.Set) (lost *node, pods int) {
	places := 0
	largest := 0
	var capacities []podsOnNode // sorted by node
	for i, capacity := range d.withCapacity(have) {
		places += capacity
		largest = max(largest, capacity)
		if places-largest >= d.fullest {
			return nil, 0 // whichever node is lost, the others take its pods
		}
		capacities = append(capacities, podsOnNode{i, capacity})
	}
	for _, index := range d.used {
		left := d.running[index] - places
		if i, found := slices.BinarySearchFunc(capacities, index, func(r podsOnNode, node int) int { return r.node - node }); found {
			left += capacities[i].pods // its own capacity is lost with it
		}
		n := d.snapshot.cluster.nodes.byIndex[index]
		tie := left == pods && lost != nil
		if left > pods || (tie && n.ID < lost.ID) {
			lost = n
			pods = left
		}
	}
	return lost, pods
}

// elsewhere returns what the images cost on the roomiest node that lacks them, and how many such nodes the pods need. If
// no node has capacity, that is none, and the costs are those of a new node like the one that the pods leave.
func (d *distribution) elsewhere(have bitset.Set, from *node, pods int) (costs []Cost, nodes int) {
	s := d.snapshot
	g := d.group
	for n := range s.cluster.nodes.emptiest(s.cluster.nodesWithCapacity(g.Pool, g.Size), have) {
		if capacity := s.capacityOn(g, n, 0); capacity > 0 && n != from && s.usable(n) && !s.cluster.discouragedNodes(g).Has(n.index) {
			return addCosts(nil, s.prices.newPulls(g, n)), placement.PerNode(pods, capacity)
		}
	}
	return addCosts(nil, s.prices.newPulls(g, &node{Node: Node{Egress: from.Egress}, index: len(s.cluster.nodes.byIndex)})), 0
}

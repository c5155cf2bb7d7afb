package engine

import (
	"math"
	"slices"

	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
	"github.com/pullpace/pace/pacer/core/engine/internal/hash"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
)

const maxCompared = 200 // how many nodes coldList.best compares, those with most capacity first

// coldList finds nodes to pull images to. It keeps the first nodes that it compares for one group: a large group asks for
// thousands of seats in a row, and only the node that it takes changes in between.
type coldList struct {
	owner *seats // nil: the list is out of date
	nodes []coldNode
	seen  bitset.Set // the nodes that were looked at, and the warm and discouraged ones
}

// coldNode is a node with what it is ranked by.
type coldNode struct {
	node                     *node
	zone, room, leaves, busy int32
	lacks                    int32 // how many of the paced images it would pull
	hash                     uint64
}

// best returns the best node to pull the images of a group to, or nil if none has capacity. It ranks nodes by: those that
// stay, capacity for their share of the pods, fewest missing images (sidecars are often there), fewest pods in the zone, fewest pulls under way (a kubelet pulls one image after
// the other), most capacity. The hash comes last, so that not all workloads choose the same node.
func (l *coldList) best(s *seats) *seat {
	if l.owner != s {
		*l = coldList{owner: s, nodes: l.nodes[:0], seen: append(l.seen[:0], s.warmNodes...)}
		l.seen.AddAll(s.discouraged)
		l.seen.AddAll(s.outsideWave)
	}
	nodes := max(s.missingNodes(), 1)
	share := (s.toPlace + nodes - 1) / nodes
	limit := s.zoneLimit()
	best := coldNode{leaves: math.MaxInt32}
	bestZone := 0
	compared := 0
	for i := 0; compared < maxCompared && (i < len(l.nodes) || l.listMore(s)); i++ {
		n := &l.nodes[i]
		zone := s.podsInZone[n.zone]
		if zone > limit {
			continue
		}
		compared++
		order := either(int(n.leaves-best.leaves), min(int(best.room), share)-min(int(n.room), share))
		order = either(order, int(n.lacks-best.lacks))
		order = either(order, either(zone-bestZone, either(int(n.busy-best.busy), int(best.room-n.room))))
		if order < 0 || (order == 0 && n.hash < best.hash) {
			best = *n
			bestZone = zone
		}
	}
	if best.node == nil {
		return nil
	}
	return &seat{node: best.node, pods: s.group.revision.podsOn(best.node), release: -1, pullingSince: stamp.Never}
}

// listMore adds the next nodes with capacity. It returns false if there are none.
func (l *coldList) listMore(s *seats) bool {
	before := len(l.nodes)
	uses := s.snapshot.cluster.uses(s.group)
	for n := range s.snapshot.cluster.nodes.roomiest(s.nodesWithRoom, l.seen) {
		l.seen.Add(n.index)
		room := s.coldRoom(n)
		if room <= 0 || !s.snapshot.usable(n) {
			continue
		}
		next := coldNode{
			node: n,
			zone: int32(n.zoneNumber),
			room: int32(min(room, math.MaxInt32)),
			busy: int32(len(n.pulls) + s.snapshot.podsComingTo(n)),
			hash: hash.Word(s.group.nameHash, uint64(n.index)),
		}
		for i := range uses {
			if uses[i].paced && !uses[i].presentOn(n) {
				next.lacks++
			}
		}
		if s.snapshot.leaves(n) {
			next.leaves = 1
		}
		l.nodes = append(l.nodes, next)
		if len(l.nodes) == before+maxCompared {
			break
		}
	}
	return len(l.nodes) > before
}

// noteTaken notes that a pod goes to a node, before that counts as warm. A pod of another group changes its capacity.
func (l *coldList) noteTaken(s *seats, n *node) {
	if l.owner != s {
		l.owner = nil
	} else if !s.warmNodes.Has(n.index) {
		i := slices.IndexFunc(l.nodes, func(c coldNode) bool { return c.node == n })
		l.nodes = slices.Delete(l.nodes, i, i+1)
	}
}

// either is cmp.Or for two numbers, without a loop.
func either(a, b int) int {
	if a != 0 {
		return a
	}
	return b
}

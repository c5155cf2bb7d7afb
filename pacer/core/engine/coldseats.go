package engine

import (
	"math"
	"slices"
)

const maxCompared = 200 // how many nodes coldSeat compares, those with most room first

// coldSeat returns the best node to pull the images to, or nil if none has room. It ranks nodes by: those that stay,
// room for their share of the pods, fewest pods in the zone, fewest pulls under way (a kubelet pulls one image after
// the other), most room. The hash comes last, so that not all workloads choose the same node.
func (s *seats) coldSeat() *seat {
	nodes := max(s.minNodes-s.nodesUsed, 1)
	share, limit, compared := (s.toPlace+nodes-1)/nodes, s.zoneLimit(), 0
	best, bestZone := coldNode{leaves: math.MaxInt32}, 0
	for i, cold := 0, s.coldNodes(); compared < maxCompared && (i < len(cold.nodes) || cold.listMore(s)); i++ {
		n := &cold.nodes[i]
		zone := s.podsInZone[n.zone]
		if zone > limit {
			continue
		}
		compared++
		order := either(int(n.leaves-best.leaves), min(int(best.room), share)-min(int(n.room), share))
		order = either(order, either(zone-bestZone, either(int(n.busy-best.busy), int(best.room-n.room))))
		if order < 0 || order == 0 && n.hash < best.hash {
			best, bestZone = *n, zone
		}
	}
	if best.node == nil {
		return nil
	}
	return &seat{node: best.node, pods: s.group.revision.podsOn(best.node), release: -1, pullingSince: notYet}
}

// coldList has the first nodes that coldSeat compares for one group. A large group asks for thousands of seats in a row,
// and only the node that it takes changes in between.
type coldList struct {
	owner *seats // nil: the list is out of date
	nodes []coldNode
	seen  bitset // the nodes that were looked at, and the warm and discouraged ones
}

// coldNode is a node with what coldSeat ranks it by.
type coldNode struct {
	node                     *node
	zone, room, leaves, busy int32
	hash                     uint64
}

func (s *seats) coldNodes() *coldList {
	l := &s.nodes.cold
	if l.owner != s {
		*l = coldList{owner: s, nodes: l.nodes[:0], seen: append(l.seen[:0], s.warmNodes...)}
		l.seen.addAll(s.discouraged)
	}
	return l
}

// listMore adds the next nodes with room. It returns false if there are none.
func (l *coldList) listMore(s *seats) bool {
	before := len(l.nodes)
	for n := range s.nodes.roomiest(s.nodesWithRoom, l.seen) {
		l.seen.add(n.index)
		next := coldNode{node: n, zone: int32(n.zoneNumber), room: int32(min(s.coldRoom(n), math.MaxInt32)), busy: int32(len(n.pulls) + n.inbound.Pods + n.promised.Pods)}
		if next.room <= 0 || !n.usable() {
			continue
		}
		if next.hash = hashWord(s.group.nameHash, uint64(n.index)); s.nodes.leaves(n) {
			next.leaves = 1
		}
		if l.nodes = append(l.nodes, next); len(l.nodes) == before+maxCompared {
			break
		}
	}
	return len(l.nodes) > before
}

// noteTaken notes that a pod goes to a node, before that counts as warm. A pod of another group changes its room.
func (l *coldList) noteTaken(s *seats, n *node) {
	if l.owner != s {
		l.owner = nil
	} else if !s.warmNodes.has(n.index) {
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

package engine

import (
	"cmp"
	"container/heap"
	"math"
	"slices"
)

// seatLine has the warm seats of a group in the order of warmSeat, so that the next one is found without a look at all of
// them. Within a turn a seat only gets more pods and less room. So the first is looked at anew, and goes back if it has
// changed.
type seatLine struct {
	waiting    []waitingSeat // a heap
	known      int           // how many of the seats were put in line
	maxPerNode int           // as the seats were looked at
	opensAt    stamp         // when the first of the seats opens that take no pod yet
}

// waitingSeat is a seat as it was last looked at.
type waitingSeat struct{ index, pods, room int }

func (l *seatLine) Len() int { return len(l.waiting) }

func (l *seatLine) Less(i, j int) bool {
	a, b := l.waiting[i], l.waiting[j]
	return cmp.Or(cmp.Compare(a.pods, b.pods), cmp.Compare(b.room, a.room), cmp.Compare(a.index, b.index)) < 0
}

func (l *seatLine) Swap(i, j int) { l.waiting[i], l.waiting[j] = l.waiting[j], l.waiting[i] }

// Push implements heap.Interface.
func (l *seatLine) Push(x any) { l.waiting = append(l.waiting, x.(waitingSeat)) }

// Pop implements heap.Interface.
func (l *seatLine) Pop() any {
	last := l.waiting[len(l.waiting)-1]
	l.waiting = l.waiting[:len(l.waiting)-1]
	return last
}

// first returns what warmSeat does for groups that need no even zones.
func (l *seatLine) first(s *seats, fresh bool, now stamp) (best *seat, opensAt stamp) {
	if l.known == 0 || l.maxPerNode != s.maxPerNode {
		*l = seatLine{waiting: l.waiting[:0], maxPerNode: s.maxPerNode, opensAt: notYet}
	}
	for ; l.known < len(s.warm); l.known++ {
		if seen, open := l.look(s, l.known, now); open {
			heap.Push(l, seen)
		}
	}
	for len(l.waiting) > 0 {
		next := l.waiting[0]
		switch seen, open := l.look(s, next.index, now); {
		case !open:
			heap.Pop(l)
		case seen != next:
			l.waiting[0] = seen
			heap.Fix(l, 0)
		case fresh && next.pods > 0:
			return nil, l.opensAt
		default:
			return &s.warm[next.index], notYet
		}
	}
	return nil, l.opensAt
}

// look returns a seat as it is now, and false if it takes no pod in this turn.
func (l *seatLine) look(s *seats, index int, now stamp) (waitingSeat, bool) {
	seat := &s.warm[index]
	seen := waitingSeat{index, seat.pods, s.room(seat)}
	if seen.room <= 0 {
		return seen, false
	}
	if opensAt := seat.opensAt(now); opensAt > now {
		l.opensAt = min(l.opensAt, opensAt)
		return seen, false
	}
	return seen, true
}

// coldList has the first nodes that coldSeat compares for one group. A large group asks for thousands of seats in a row,
// and only the node that it takes changes in between.
type coldList struct {
	owner *seats // nil: the list is out of date
	nodes []coldNode
	seen  bitset // the nodes that were looked at, and the warm ones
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

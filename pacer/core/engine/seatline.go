package engine

import (
	"cmp"
	"container/heap"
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

// Package deadline has a priority queue of small integers by time. With it, a scheduling cycle looks only at the nodes or
// rollouts that are due.
package deadline

import (
	"iter"
	"math"
)

// Never is the time of an integer that is not in a queue.
const Never = math.MaxInt64

// Queue has at most one time for each non-negative integer. The zero value is empty.
type Queue[T ~int64] struct {
	heap  []entry[T]
	place []int32 // by integer: its index in heap plus 1, or 0
}

type entry[T ~int64] struct {
	at T
	id int
}

// Len returns how many integers have a time.
func (q *Queue[T]) Len() int { return len(q.heap) }

// First returns the integer with the earliest time. The time is [Never] if the queue is empty.
func (q *Queue[T]) First() (id int, at T) {
	if len(q.heap) == 0 {
		return 0, Never
	}
	return q.heap[0].id, q.heap[0].at
}

// All yields the integers, beginning with that of [Queue.First].
func (q *Queue[T]) All() iter.Seq[int] {
	return func(yield func(int) bool) {
		for _, e := range q.heap {
			if !yield(e.id) {
				return
			}
		}
	}
}

// Set gives an integer a time. [Never] removes it.
func (q *Queue[T]) Set(id int, at T) {
	q.place = append(q.place, make([]int32, max(0, id+1-len(q.place)))...)
	switch i := int(q.place[id]) - 1; {
	case i < 0 && at == Never:
	case i < 0:
		q.heap = append(q.heap, entry[T]{})
		q.settle(len(q.heap)-1, entry[T]{at, id})
	case at != Never:
		q.settle(i, entry[T]{at, id})
	default:
		last := q.heap[len(q.heap)-1]
		q.heap = q.heap[:len(q.heap)-1]
		q.place[id] = 0
		if i < len(q.heap) {
			q.settle(i, last)
		}
	}
}

// Lower is Set, unless the integer has an earlier time.
func (q *Queue[T]) Lower(id int, at T) {
	if id >= len(q.place) || q.place[id] == 0 || at < q.heap[q.place[id]-1].at {
		q.Set(id, at)
	}
}

// settle puts an entry where it belongs, starting from a free index.
func (q *Queue[T]) settle(i int, e entry[T]) {
	for ; i > 0 && e.at < q.heap[(i-1)/2].at; i = (i - 1) / 2 {
		q.put(i, q.heap[(i-1)/2])
	}
	for child := 2*i + 1; child < len(q.heap); i, child = child, 2*child+1 {
		if child+1 < len(q.heap) && q.heap[child+1].at < q.heap[child].at {
			child++
		}
		if e.at <= q.heap[child].at {
			break
		}
		q.put(i, q.heap[child])
	}
	q.put(i, e)
}

func (q *Queue[T]) put(i int, e entry[T]) {
	q.heap[i] = e
	q.place[e.id] = int32(i + 1)
}

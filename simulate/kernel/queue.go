package kernel

import (
	"math"
	"math/bits"
	"time"
)

// Time is nanoseconds since the start of a run.
type Time int64

// Never is later than any run lasts.
const Never Time = math.MaxInt64

// Add returns the time d later, or Never if that is too large.
func (t Time) Add(d time.Duration) Time {
	sum := t + Time(d)
	if d > 0 && sum < t {
		return Never
	}
	return sum
}

// Sub returns the duration from earlier to t.
func (t Time) Sub(earlier Time) time.Duration { return time.Duration(t - earlier) }

// Seconds returns t as a number of seconds.
func (t Time) Seconds() float64 { return time.Duration(t).Seconds() }

func (t Time) String() string {
	if t == Never {
		return "never"
	}
	return time.Duration(t).String()
}

// An event's reference has the sequence number of its push in the highest bits, then its kind, then the index of the
// entity that it is for. The sequence number comes first because it decides between events at the same time.
const (
	indexBits = 24
	kindBits  = 6

	// MaxIndex and MaxKind are the largest index and kind of an event.
	MaxIndex = 1<<indexBits - 1
	MaxKind  = 1<<kindBits - 1

	maxSequence = 1<<(64-indexBits-kindBits) - 1
)

// Event is due at a time. It takes 16 bytes and is copied by value.
type Event struct {
	At  Time
	ref uint64
}

// Kind returns the kind that was given to Push.
func (e Event) Kind() uint8 { return uint8(e.ref >> indexBits & MaxKind) }

// Index returns the index that was given to Push.
func (e Event) Index() int { return int(e.ref & MaxIndex) }

// Ticket returns what Push returned for this event.
func (e Event) Ticket() Ticket { return Ticket(e.ref >> (indexBits + kindBits)) }

// Ticket identifies one push. It is never zero, so that the zero value of an entity waits for nothing.
//
// Events are never removed from the queue. An entity keeps the ticket of the event that it waits for, and whoever pops
// an event compares:
//
//	node.timer = queue.Push(at, kindNode, i)     // replaces any earlier timer
//	node.timer = kernel.NoTicket                 // stops the timer
//	if nodes[e.Index()].timer != e.Ticket() {    // the event is out of date
//		continue
//	}
type Ticket uint64

// NoTicket belongs to no event.
const NoTicket Ticket = 0

// Queue returns events in order of time, and those at the same time in the order of their push. It is a binary heap,
// which is fastest up to some ten thousand events. The zero value is an empty queue.
type Queue struct {
	heap []Event
	last uint64 // sequence number of the last push
}

// NewQueue returns a queue with room for n events.
func NewQueue(n int) *Queue { return &Queue{heap: make([]Event, 0, n)} }

// Len returns the number of events in the queue.
func (q *Queue) Len() int { return len(q.heap) }

// Push adds an event. It panics if the time is negative, if the index or kind is too large, or after 17 billion pushes:
// these are mistakes in the program.
func (q *Queue) Push(due Time, kind uint8, index int) Ticket {
	fits := uint(index) <= MaxIndex && kind <= MaxKind
	if !fits || due < 0 || q.last == maxSequence {
		panic("kernel: event out of range")
	}
	q.last++
	e := Event{At: due, ref: q.last<<(indexBits+kindBits) | uint64(kind)<<indexBits | uint64(index)}
	i := len(q.heap)
	q.heap = append(q.heap, e)
	for ; i > 0 && before(&e, &q.heap[(i-1)/2]) == 1; i = (i - 1) / 2 {
		q.heap[i] = q.heap[(i-1)/2]
	}
	q.heap[i] = e
	return e.Ticket()
}

// PushInLine does the same as Push and ignores the number of the line.
func (q *Queue) PushInLine(_ int, due Time, kind uint8, index int) Ticket {
	return q.Push(due, kind, index)
}

// Peek returns the first event, or false if there is none.
func (q *Queue) Peek() (Event, bool) {
	if len(q.heap) == 0 {
		return Event{}, false
	}
	return q.heap[0], true
}

// Pop removes and returns the first event, or returns false if there is none.
func (q *Queue) Pop() (Event, bool) {
	first, ok := q.Peek()
	if !ok {
		return first, false
	}
	last := len(q.heap) - 1
	e, i := q.heap[last], 0
	for child := 1; child < last; child = 2*i + 1 {
		if child+1 < last {
			child += int(before(&q.heap[child+1], &q.heap[child]))
		}
		if before(&q.heap[child], &e) == 0 {
			break
		}
		q.heap[i] = q.heap[child]
		i = child
	}
	q.heap[i] = e
	q.heap = q.heap[:last]
	return first, true
}

// before returns 1 if a comes before b, else 0. It computes this without a branch, which processors would predict
// wrongly half of the time.
func before(a, b *Event) uint64 {
	_, borrow := bits.Sub64(a.ref, b.ref, 0)
	_, borrow = bits.Sub64(uint64(a.At), uint64(b.At), borrow)
	return borrow
}

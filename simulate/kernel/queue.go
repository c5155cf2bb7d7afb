package kernel

import (
	"math"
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

// Queue returns events in order of time, and those at the same time in the order of their push. Only the events of the
// next milliseconds are sorted. The zero value is an empty queue.
type Queue struct {
	soon  heap // until the end of the wheel's tick
	later wheel
	last  uint64 // sequence number of the last push
}

// NewQueue returns a queue with room for n events that are due at about the same time.
func NewQueue(n int) *Queue { return &Queue{soon: make(heap, 0, n)} }

// Len returns the number of events in the queue.
func (q *Queue) Len() int { return len(q.soon) + q.later.count }

// Push adds an event. It panics if the time is negative, if the index or kind is too large, or after 17 billion pushes:
// these are mistakes in the program.
func (q *Queue) Push(due Time, kind uint8, index int) Ticket {
	fits := uint(index) <= MaxIndex && kind <= MaxKind
	if !fits || due < 0 || q.last == maxSequence {
		panic("kernel: event out of range")
	}
	q.last++
	e := Event{At: due, ref: q.last<<(indexBits+kindBits) | uint64(kind)<<indexBits | uint64(index)}
	if tickOf(due) <= q.later.tick {
		q.soon.push(e)
	} else {
		q.later.add(e)
	}
	return e.Ticket()
}

// Peek returns the first event, or false if there is none.
func (q *Queue) Peek() (Event, bool) {
	if len(q.soon) == 0 {
		if q.later.count == 0 {
			return Event{}, false
		}
		q.later.turn(&q.soon)
		for len(q.soon) < batchSize && q.later.used[0] != 0 {
			q.later.turn(&q.soon)
		}
	}
	return q.soon[0], true
}

// batchSize is how many events a queue sorts at once, if it has that many in the next milliseconds.
const batchSize = 48

// NextBatch returns the next few events in any order, but only if Peek or Pop has not looked at any of them yet. The caller
// may load what they need into the processor's cache. It must not change or keep the slice.
func (q *Queue) NextBatch() []Event {
	if len(q.soon) > 0 {
		return nil
	}
	q.Peek()
	return q.soon[:min(len(q.soon), 4*batchSize)]
}

// Pop removes and returns the first event, or returns false if there is none.
func (q *Queue) Pop() (Event, bool) {
	first, ok := q.Peek()
	if ok {
		q.soon.removeFirst()
	}
	return first, ok
}

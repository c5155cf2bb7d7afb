package tracking

import "github.com/pullpace/pace/pacer/core/engine"

// eventQueue collects the events of one change, until the method of the Tracker returns them.
type eventQueue struct {
	pending []engine.Event
}

// emit adds an event to the queue.
func (q *eventQueue) emit(ev engine.Event) { q.pending = append(q.pending, ev) }

// take returns the events that were emitted since the last call.
func (q *eventQueue) take() []engine.Event {
	events := q.pending
	q.pending = nil
	return events
}

// Package effort limits the searches that simulate a scenario again and again. It counts simulated events and not time, so
// that every machine gives the same answer.
package effort

import "errors"

// Limit is how many events one search may simulate. Without Pace, they take about ten seconds.
const Limit = 20_000_000

// ErrSpent ends a search that has reached the Limit.
var ErrSpent = errors.New("the search is too large")

// Meter counts the events of one search.
type Meter struct {
	events int64
}

// Add counts the events of a run.
func (m *Meter) Add(events int64) { m.events += events }

// Check returns ErrSpent if no further run may start. The size of a run is only known at its end, so the last one may exceed
// the Limit.
func (m *Meter) Check() error {
	if m.events >= Limit {
		return ErrSpent
	}
	return nil
}

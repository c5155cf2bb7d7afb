package quota

import "time"

// Later returns the later of two times.
func Later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// NoLaterThan returns a time, or the limit if the time is after it. A zero time stays zero.
func NoLaterThan(t, limit time.Time) time.Time {
	if t.After(limit) {
		return limit
	}
	return t
}

// Earlier returns the earlier of two times. A zero time stands for none.
func Earlier(a, b time.Time) time.Time {
	if b.IsZero() || (!a.IsZero() && a.Before(b)) {
		return a
	}
	return b
}

// Range is a span of time within which something is expected.
type Range struct {
	From time.Time `json:"from,omitzero"`
	To   time.Time `json:"to,omitzero"`
}

// Minutes returns the range widened to whole minutes. People are told nothing finer, so that two messages about the
// same moment agree although they were written seconds apart.
func (r Range) Minutes() Range {
	return Range{From: r.From.Truncate(time.Minute), To: r.To.Add(time.Minute - 1).Truncate(time.Minute)}
}

// IsZero reports whether nothing is expected.
func (r Range) IsZero() bool { return r.From.IsZero() && r.To.IsZero() }

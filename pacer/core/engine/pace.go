package engine

import (
	"cmp"
	"time"

	"github.com/pullpace/pace/pacer/core/quota"
)

// Changes that come together are taken in together. A cycle is taken at least every CycleIdle, so that signs of life stay
// fresh.
const (
	CycleDebounce = 50 * time.Millisecond
	CycleIdle     = 5 * time.Second
)

// A cycle looks at every group that waits, which takes the controller tens of µs each. Every retry of a pod in back-off asks for
// a cycle too. A pause that grows with their number keeps a backlog of hours from occupying it.
const (
	debouncePerHold       = 250 * time.Microsecond
	debouncePerFailingPod = 100 * time.Microsecond
	longestDebounce       = 500 * time.Millisecond
)

// Debounce returns how long the next cycle collects changes.
//
// Example: while up to 200 groups wait it is 50 ms. While 1,000 wait it is 250 ms, and cycles take a twentieth of the time.
func (d *Decision) Debounce() time.Duration {
	pause := time.Duration(len(d.Holds))*debouncePerHold + time.Duration(d.FailingPods)*debouncePerFailingPod
	return min(max(pause, CycleDebounce), longestDebounce)
}

// SparedAfter is how long after its last pod went a rollout may go on at its user's pace; see [Release.Rest]. When
// many services are released together, the others ask for their share before that.
const SparedAfter = 3 * time.Second

// Requests to all registries together, for readings and for what images are made of. Every known limiter of requests
// allows far more.
const (
	ProbesPerSecond = 10
	ShapesPerSecond = 5
)

// A cycle writes a bounded number of objects. While it writes, nothing new is taken in or decided, and admission stops
// holding pods if no cycle completes. The next cycle decides anew on the rest.
const (
	MostWrites    = 400
	initialWrites = 100
	minWrites     = 16
	// WritesWithin is how long the writes of a cycle may take, unless its other work is slow; see [Writes.Within]. If they take
	// longer, the next cycle writes less.
	WritesWithin = 500 * time.Millisecond
	// longestWrites keeps a cycle well below CycleIdle.
	longestWrites = 2 * time.Second
	// writesPerOtherWork is how many times as long as the other work of a cycle its writes may take.
	writesPerOtherWork = 16
)

// Writes bounds what one cycle writes. The zero value starts with 100, as long as nothing is known of the API server.
type Writes struct {
	Most int

	wrote     time.Duration // in this cycle
	otherWork time.Duration // in the last one
}

// Within returns how long the writes of this cycle may take. Each cycle also decides and writes the books, and releases nothing meanwhile.
//
// Example: that takes 20 ms in a small cluster, and the writes get 0.5 s. If it takes 100 ms, 0.5 s would lose a sixth of the time, so
// they get 1.6 s.
func (w *Writes) Within() time.Duration {
	return min(max(WritesWithin, writesPerOtherWork*w.otherWork), longestWrites)
}

// CycleTook notes how long a whole cycle took, with its writes.
func (w *Writes) CycleTook(d time.Duration) {
	w.otherWork = d - w.wrote
	w.wrote = 0
}

// Bound returns how many of n writes the cycle may do.
func (w *Writes) Bound(n int) int {
	w.Most = cmp.Or(w.Most, initialWrites)
	return min(n, w.Most)
}

// Took notes how long n writes took, and sets the bound for the next cycle.
//
// Example: 100 writes took 1 s, and 0.5 s are allowed: the next cycle writes 50. Only when 50 take less than 0.25 s, the
// bound doubles.
func (w *Writes) Took(n int, d time.Duration) {
	w.wrote = d
	switch within := w.Within(); {
	case d > within:
		inTime := time.Duration(n) * within / d
		w.Most = max(minWrites, min(w.Most, int(inTime)))
	case n >= w.Bound(n+1) && d <= within/2:
		w.Most = min(MostWrites, 2*w.Most)
	}
}

// NextCycle returns when to run the next cycle if nothing changes before; zero: only the usual pace applies. asked
// reports whether the probe of an account is under way or has to wait: its time then does not count. released says
// that this cycle released something.
func (d *Decision) NextCycle(now time.Time, released bool, asked func(Probe) bool) time.Time {
	wake := d.Wake
	for _, p := range d.Probes {
		if !asked(p) {
			wake = quota.Earlier(wake, p.At)
		}
	}
	if released && len(d.Releases) > 0 {
		wake = quota.Earlier(wake, now)
	}
	if wake.IsZero() {
		return wake
	}
	return quota.Later(now.Add(d.Debounce()), wake) // a time in the past would repeat at once
}

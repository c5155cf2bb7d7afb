package engine

import (
	"testing"
	"time"
)

func TestACycleWritesLessOfASlowServer(t *testing.T) {
	t.Parallel()
	var w Writes
	steps := []struct {
		n    int
		took time.Duration
		want int
	}{
		{10, 100 * time.Millisecond, 100}, {100, 200 * time.Millisecond, 200}, {200, 250 * time.Millisecond, 400}, {400, 100 * time.Millisecond, 400},
		{400, time.Second, 200}, {200, 600 * time.Millisecond, 166}, {50, 400 * time.Millisecond, 166}, {166, 500 * time.Millisecond, 166},
		{166, 250 * time.Millisecond, 332}, {332, 100 * time.Millisecond, 400},
		{400, time.Minute, 16}, {16, time.Minute, 16}, {16, 100 * time.Millisecond, 32},
	}
	for i, s := range steps {
		w.Took(s.n, s.took)
		if got := w.Bound(1000); got != s.want {
			t.Errorf("step %d: %d writes at most after %d took %v, want %d", i, got, s.n, s.took, s.want)
		}
	}
}

func TestWritesGetMoreTimeIfTheRestOfACycleIsSlow(t *testing.T) {
	t.Parallel()
	const wrote = 400 * time.Millisecond
	for otherWork, want := range map[time.Duration]time.Duration{
		20 * time.Millisecond:  WritesWithin,
		100 * time.Millisecond: 1600 * time.Millisecond,
		time.Minute:            longestWrites,
	} {
		var w Writes
		w.Took(initialWrites, wrote)
		w.CycleTook(wrote + otherWork)
		if got := w.Within(); got != want {
			t.Errorf("after %v of other work, writes may take %v, want %v", otherWork, got, want)
		}
		if w.Took(initialWrites, want); w.Most != initialWrites {
			t.Errorf("after %v of other work, writes that were in time changed the bound to %d", otherWork, w.Most)
		}
	}
}

func TestCyclesAreRarerWhileManyGroupsWait(t *testing.T) {
	t.Parallel()
	for groups, want := range map[int]time.Duration{0: 50 * time.Millisecond, 200: 50 * time.Millisecond, 1000: 250 * time.Millisecond, 100_000: 500 * time.Millisecond} {
		d := Decision{Holds: make([]Hold, groups), Wake: epoch}
		if got := d.NextCycle(epoch, false, nil).Sub(epoch); got != want {
			t.Errorf("%d groups wait, and the next turn comes after %s, want %s", groups, got, want)
		}
	}
}

package quota

import (
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

func TestFixedLimitCountsHere(t *testing.T) {
	t.Parallel()
	l := New(epoch, Settings{Fixed: &Fixed{Pulls: 10, Window: time.Minute}}, false)
	if got := l.Available(epoch, core.ClassNodeCritical, endless); got != 10 {
		t.Fatalf("fresh: available %d, want 10", got)
	}
	l.Set(epoch, "a", Claim{Units: 4})
	l.Set(epoch, "b", Claim{Units: 3})
	l.Close(clock(5), "b", Pulled)
	for _, tc := range []struct {
		second float64
		want   core.Units
	}{
		{5, 3},  // 4 open, 3 spent
		{64, 3}, // still in the window of 60 s that began at 5 s
		{66, 6}, // b has left it, late by less than a 64th of the window
	} {
		if got := l.Available(clock(tc.second), core.ClassNodeCritical, endless); got != tc.want {
			t.Errorf("at %gs: available %d, want %d", tc.second, got, tc.want)
		}
	}
	if got := l.Books(clock(66), Demand{}).Reserved; got != 4 {
		t.Errorf("%d reserved, want the 4 that are open: what was spent waits for no reading", got)
	}
	if !l.NextProbe(true, 0).IsZero() {
		t.Error("a declared limit needs no probe")
	}
}

// After a 429 a declared limit has no probe result to wait for. It rests for the time that the registry asked for, and at
// least for the first back-off of the breaker.
func TestFixedLimitRestsAfterA429(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		window, retryAfter time.Duration
		want               float64 // seconds until units are granted again
	}{
		"nothing asked for":      {time.Hour, 0, 30},
		"a window that is short": {10 * time.Second, 0, 10},
		"a minute asked for":     {time.Hour, time.Minute, 60},
	}
	for name, tc := range tests {
		l := New(epoch, Settings{Fixed: &Fixed{Pulls: 10, Window: tc.window}}, false)
		l.Throttled(clock(1), tc.retryAfter)
		for now, want := range map[float64]core.Units{tc.want + 0.9: 0, tc.want + 1: 10} {
			if got := l.Available(clock(now), core.ClassNodeCritical, endless); got != want {
				t.Errorf("%s: at %gs available %d, want %d", name, now, got, want)
			}
			if got := l.Usable(clock(now)); got != (want > 0) {
				t.Errorf("%s: at %gs usable %v", name, now, got)
			}
		}
	}
}

func TestFixedRateFillsUpToItsBurst(t *testing.T) {
	t.Parallel()
	l := New(epoch, Settings{Fixed: &Fixed{Rate: 2, Burst: 5}}, false)
	if got := l.Available(epoch, core.ClassNodeCritical, endless); got != 5 {
		t.Errorf("at first: available %d, want the whole burst, which nobody is known to have spent", got)
	}
	l.Set(epoch, "first", Claim{Units: 5})
	l.Close(epoch, "first", Pulled)
	for _, tc := range []struct {
		second float64
		want   core.Units
	}{{0, 0}, {1, 2}, {2, 4}, {60, 5}} { // five were pulled at once
		if got := l.Available(clock(tc.second), core.ClassNodeCritical, endless); got != tc.want {
			t.Errorf("at %gs: available %d, want %d", tc.second, got, tc.want)
		}
	}
	l.Set(clock(60), "a", Claim{Units: 3})
	l.Close(clock(61), "a", Pulled)
	if got := l.Available(clock(61), core.ClassNodeCritical, endless); got != 2 {
		t.Errorf("after 3 of 5: available %d, want 2", got)
	}
}

// The rate is ten units, one every 100 s. What the previous controller spent is still missing. After a refusal
// nothing is left.
func TestFixedRateBeginsWithWhatIsKnown(t *testing.T) {
	t.Parallel()
	l := New(epoch, Settings{Fixed: &Fixed{Rate: 0.01, Burst: 10}}, false)
	l.Restore(epoch, State{Spent: []Spent{{End: clock(-50), Units: 7}}})
	if got := l.Available(epoch, core.ClassNodeCritical, endless); got != 3 {
		t.Errorf("after 7 of 10: available %d, want 3", got)
	}
	l.Throttled(clock(1), 0)
	if got := l.Available(clock(301), core.ClassNodeCritical, endless); got != 3 {
		t.Errorf("300 s after a refusal: available %d, want the 3 that came back", got)
	}
}

// The window of a declared limit is known only after Configure. What was spent before must not be forgotten until
// then.
func TestADeclaredLimitRemembersItsWholeWindow(t *testing.T) {
	t.Parallel()
	l := New(epoch, Settings{}, false)
	l.Restore(epoch, State{Spent: []Spent{{End: clock(-3000), Units: 7}}, Open: 2})
	l.Configure(Settings{Fixed: &Fixed{Pulls: 10, Window: time.Hour}}, false)
	l.Reopened(epoch)
	if got := l.Available(clock(1), core.ClassNodeCritical, endless); got != 1 {
		t.Errorf("available %d, want 10 less 7 of 50 minutes ago and 2 that ended while nobody looked", got)
	}
}

func TestSpentStaysWithin64Buckets(t *testing.T) {
	t.Parallel()
	l := New(epoch, Settings{Fixed: &Fixed{Pulls: 1000, Window: time.Hour}}, false)
	for i := range 500 {
		l.spend(clock(float64(i*7)), "", 1) // 3,500 s: all within the hour
	}
	if n := len(l.log.spent); n > logBuckets {
		t.Errorf("%d buckets, want %d at most", n, logBuckets)
	}
	if got := l.spentWithin(clock(3500)); got != 500 {
		t.Errorf("spent %d, want all 500", got)
	}
}

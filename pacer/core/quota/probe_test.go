package quota

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/pullpace/pace/pacer/core"
)

func TestNextProbe(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		do      func(*Ledger)
		waiting bool
		want    float64
	}{
		"first: at once":   {func(*Ledger) {}, true, 0},
		"idle":             {func(l *Ledger) { read(l, says(1, 50)) }, false, 301},
		"while work waits": {func(l *Ledger) { read(l, says(1, 50)) }, true, 21},
		"idle, and the first answer did not come": {func(l *Ledger) { read(l, Observation{SentAt: clock(1)}) }, false, 21},
		"idle, and none of three came": {func(l *Ledger) {
			for i := range 3 {
				read(l, Observation{SentAt: clock(1 + float64(i))})
			}
		}, false, 303},
		"a second answer without a limit": {func(l *Ledger) { read(l, silent(1)) }, false, 2},
		"when a closed claim will be covered": {func(l *Ledger) {
			read(l, says(1, 50))
			l.Set(clock(2), "a", Claim{Units: 1})
			l.Close(clock(4), "a", Pulled)
		}, true, 9},
		"idle, and a pull may teach its price": {func(l *Ledger) {
			read(l, says(1, 50))
			l.Set(clock(2), "a", Claim{Units: 2, Manifests: 2})
			l.Close(clock(4), "a", Pulled)
		}, false, 9},
		"when what was charged last leaves the window, not just before": {func(l *Ledger) { l.spend(clock(2), "", 5); read(l, says(3581.5, 50)) }, true, 3602},
		"not put off for longer than the floor":                         {func(l *Ledger) { l.spend(clock(2), "", 5); read(l, says(3580.5, 50)) }, true, 3600.5},
		"idle, and nothing to learn": {func(l *Ledger) {
			read(l, says(1, 50))
			l.Set(clock(2), "a", Claim{Units: 1})
			l.Close(clock(4), "a", Pulled)
		}, false, 301},
		// The window is a minute, so the units come back after 60 s, half a minute after the probe result.
		"idle, and what was charged last leaves the window": {func(l *Ledger) {
			l.spend(clock(2), "", 5)
			o := says(32, 50)
			o.Header.Window = time.Minute
			read(l, o)
		}, false, 62},
		"idle, and the last reading was refused": {func(l *Ledger) {
			l.spend(clock(2), "", 5)
			o := says(32, 50)
			o.Header.Window = time.Minute
			read(l, o)
			read(l, Observation{SentAt: clock(40), Status: 429})
		}, false, 340},
		"not before a refusal's Retry-After": {func(l *Ledger) {
			read(l, Observation{SentAt: clock(1), Status: 429, Header: Header{RetryAfter: 30 * time.Second}})
		}, true, 31},
		"when a reading counts again after 429": {func(l *Ledger) { read(l, says(1, 50)); l.Throttled(clock(2), 8*time.Second) }, true, 10},
	}
	for name, tc := range tests {
		l := New(epoch, Settings{}, false)
		tc.do(l)
		if got := l.NextProbe(tc.waiting, 0).Sub(epoch).Seconds(); got != tc.want {
			t.Errorf("%s: next probe at %gs, want %gs", name, got, tc.want)
		}
	}
}

// Ten units of a hundred an hour are missing. A steady refill brings them in 360 s. A rolling window brings them when
// our own pulls of second 100 leave it; their bucket ends at 112.5 s.
func TestExpectedIsARangeOverLimiters(t *testing.T) {
	t.Parallel()
	l := New(epoch, Settings{}, false)
	read(l, says(1, 100))
	l.Set(clock(90), "a", Claim{Units: 100})
	l.Close(clock(100), "a", Pulled)
	read(l, says(110, 0))
	want := Range{From: clock(110 + 360), To: clock(112.5 + 3600)}
	if diff := cmp.Diff(want, l.Expected(clock(110), 10)); diff != "" {
		t.Errorf("expected (-want +got):\n%s", diff)
	}
	if got := l.Expected(clock(110), 0); !got.IsZero() {
		t.Errorf("nothing missing: expected %v", got)
	}
}

// The answer does not depend on when somebody asks. It changes only with a new probe result or pull, or when the time has
// passed.
func TestExpectedStandsStill(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		l := New(epoch, Settings{}, false)
		read(l, says(1, 100))
		second := 2
		for i := range rapid.IntRange(0, 5).Draw(t, "pulls") {
			second += rapid.IntRange(0, 600).Draw(t, "pause")
			id := string(rune('a' + i))
			l.Set(clock(float64(second)), id, Claim{Units: core.Units(rapid.IntRange(1, 10).Draw(t, "units"))})
			l.Close(clock(float64(second)), id, Pulled)
		}
		second += 10
		read(l, says(float64(second), 0))
		need := core.Units(rapid.IntRange(1, 200).Draw(t, "need"))
		first := l.Expected(clock(float64(second)), need)
		for range 5 {
			second += rapid.IntRange(0, 150).Draw(t, "later") // before the probe result is stale
			now := clock(float64(second))
			got, want := l.Expected(now, need), Range{From: Later(first.From, now), To: Later(first.To, now)}
			if first.To.After(now) && got != want {
				t.Fatalf("%v at %v, want %v as before", got, now, want)
			}
			if got.From.Before(now) || got.To.Before(got.From) {
				t.Fatalf("%v at %v", got, now)
			}
		}
	})
}

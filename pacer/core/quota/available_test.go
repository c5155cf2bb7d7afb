package quota

import (
	"testing"

	"github.com/pullpace/pace/pacer/core"
)

func TestShareOfAnAccount(t *testing.T) {
	t.Parallel()
	l := New(epoch, Settings{Fraction: 0.1, Guard: 3}, false)
	read(l, says(1, 100))
	if got := l.Available(clock(1), core.ClassNodeCritical, endless); got != 9 {
		t.Errorf("a tenth of 100 less 3: available %d, want 9", got)
	}
	l.Configure(Settings{MaxPerWindow: 20}, false)
	l.Set(clock(2), "a", Claim{Units: 15})
	l.Close(clock(2), "a", Pulled)
	read(l, says(10, 85))
	if got := l.Available(clock(10), core.ClassNodeCritical, endless); got != 5 {
		t.Errorf("15 of 20 spent: available %d, want 5", got)
	}
}

// Our half is one of each probe result, and not again and again of the rest. What others leave of their half is there at
// the next probe result.
func TestFractionIsOfTheReading(t *testing.T) {
	t.Parallel()
	l := New(epoch, Settings{Fraction: 0.5}, false)
	read(l, says(1, 100))
	steps := []struct {
		name string
		do   func()
		want core.Units
	}{
		{"at a reading", func() {}, 50},
		{"20 of them set aside", func() { l.Set(clock(2), "a", Claim{Units: 20}) }, 30},
		{"all of them", func() { l.Set(clock(2), "b", Claim{Units: 30}) }, 0},
		{"seen as spent by a reading", func() {
			l.Close(clock(3), "a", Pulled)
			l.Close(clock(3), "b", Pulled)
			read(l, says(10, 50))
		}, 25},
		{"a window later", func() { read(l, says(3700, 100)) }, 50},
	}
	for _, s := range steps {
		s.do()
		if got := l.Available(l.probes.last.SentAt, core.ClassNodeCritical, endless); got != s.want {
			t.Errorf("%s: available %d, want %d", s.name, got, s.want)
		}
	}
}

// The reserve comes off first: a tenth of 100 less 35 is 6. A tenth of 100, less 35, would be nothing.
func TestAFractionIsTakenBesideTheReserve(t *testing.T) {
	t.Parallel()
	l := New(epoch, Settings{Fraction: 0.1, ReservePercent: 5, RollbackReserve: true}, false)
	read(l, says(1, 100))
	for class, want := range map[core.Class]core.Units{core.ClassNodeCritical: 10, core.ClassRollout: 10, core.ClassBatch: 6} {
		if got := l.Available(clock(1), class, Demand{Rollback: 20, Held: -1}); got != want {
			t.Errorf("class %v: %d, want %d of 100 less the reserve", class, got, want)
		}
	}
	if got := l.Most(core.ClassBatch, Demand{Rollback: 20}); got != 6 {
		t.Errorf("a job is given %d at most, want a tenth of 100 less 20 and 15", got)
	}
}

// If the limit cannot be read, pulls are counted here, and the fraction is one of the limit.
func TestAFractionOfWhatIsCountedIsOfTheLimit(t *testing.T) {
	t.Parallel()
	declared := New(epoch, Settings{Fraction: 0.25, Fixed: &Fixed{Pulls: 100, Window: 3600e9}}, false)
	lost := New(epoch, Settings{Fraction: 0.25}, false)
	read(lost, says(1, 100))
	read(lost, Observation{SentAt: clock(2), Status: 200})
	for name, l := range map[string]*Ledger{"a declared limit": declared, "a limit that went missing": lost} {
		if got := l.Available(clock(3), core.ClassNodeCritical, endless); got != 25 {
			t.Errorf("%s: available %d, want 25", name, got)
		}
		l.Set(clock(3), "a", Claim{Units: 20})
		l.Close(clock(4), "a", Pulled)
		if got := l.Available(clock(5), core.ClassNodeCritical, endless); got != 5 {
			t.Errorf("%s: available %d after 20, want 5", name, got)
		}
	}
}

func TestCeilingIsWhatIsGivenAtOnce(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		settings        Settings
		once, perWindow core.Units
	}{
		"alone":             {Settings{}, 100, 100},
		"a guard":           {Settings{Guard: 4}, 96, 100},
		"a fraction":        {Settings{Fraction: 0.29}, 29, 100},
		"beside a guard":    {Settings{Fraction: 0.1, Guard: 3}, 9, 100},
		"a cap":             {Settings{MaxPerWindow: 40}, 40, 40},
		"the less of both":  {Settings{Fraction: 0.5, MaxPerWindow: 60}, 50, 60},
		"a fraction of one": {Settings{Fraction: 1}, 100, 100},
		"all is guarded":    {Settings{Guard: 200}, 1, 100},
	} {
		l := New(epoch, tc.settings, false)
		read(l, says(1, 100))
		if once, perWindow := l.Ceiling(), l.perWindow(false); once != tc.once || perWindow != tc.perWindow {
			t.Errorf("%s: %d at once and %d in a window, want %d and %d", name, once, perWindow, tc.once, tc.perWindow)
		}
	}
}

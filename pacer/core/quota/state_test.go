package quota

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pullpace/pace/pacer/core"
)

// Two ledgers that were one do not share what they set aside.
func TestForkedBooksGoTheirOwnWay(t *testing.T) {
	t.Parallel()
	now := epoch
	l := New(now, Settings{}, false)
	l.Read(now.Add(time.Second), forkReading(now.Add(time.Second), 50))
	l.Set(now.Add(2*time.Second), "open", Claim{Units: 5})
	l.Set(now.Add(2*time.Second), "closed", Claim{Units: 3})
	l.Close(now.Add(3*time.Second), "closed", Pulled)
	f := l.Fork()
	now = now.Add(4 * time.Second)
	if got := f.Available(now, core.ClassNodeCritical, Demand{Held: -1}); got != 47 {
		t.Errorf("free after the fork %d, want 47: the closed pull weighs in both, the open one is set again", got)
	}
	f.Set(now, "mine", Claim{Units: 40})
	if got := l.Available(now, core.ClassNodeCritical, Demand{Held: -1}); got != 42 {
		t.Errorf("free in the first books %d, want 42: the other's claims are not theirs", got)
	}
	l.Throttled(now, 0)
	if !f.Usable(now) {
		t.Error("a 429 in one book made the other's reading worthless")
	}
}

// The followed ledger believes that others took 3 units. The follower has a late pull that would explain them, but
// that pull did not happen. So neither corrects what others took.
func TestAFollowerTakesBackNothingOfOthers(t *testing.T) {
	t.Parallel()
	from := New(epoch, Settings{}, false)
	read(from, says(1, 100))
	f := from.Fork()
	read(from, says(30, 97))
	f.CatchUp(from, 0)
	f.Set(clock(32), "late", Claim{Units: 3})
	f.Close(clock(32), "late", Pulled)
	read(from, says(40, 97))
	want := foreignPerHour(from, 40)
	f.CatchUp(from, 0)
	if got := foreignPerHour(from, 40); got != want {
		t.Errorf("foreign use in the first books is %v an hour, want %v as before", got, want)
	}
	if got := foreignPerHour(f, 40); got != want {
		t.Errorf("foreign use in the follower's is %v an hour, want %v as in the first", got, want)
	}
	from.Set(clock(41), "late", Claim{Units: 3})
	from.Close(clock(41), "late", Pulled)
	read(from, says(50, 97))
	if got := foreignPerHour(from, 50); got != 0 {
		t.Errorf("foreign use in the first books is %v an hour, want none: it was a pull of their own", got)
	}
}

func TestFollow(t *testing.T) {
	t.Parallel()
	readAt := epoch.Add(10 * time.Second)
	tests := map[string]struct {
		before func(from, l *Ledger)
		moved  core.Units
		want   core.Units
	}{
		"the reading is taken over":       {want: 50},
		"pulls were moved to later":       {moved: 7, want: 57},
		"pulls were moved to earlier":     {moved: -7, want: 43},
		"never more than the limit":       {moved: 80, want: 100},
		"what is set aside stays its own": {before: func(from, l *Ledger) { from.Set(readAt, "a", Claim{Units: 20}); l.Set(readAt, "b", Claim{Units: 4}) }, want: 46},
		"a reading covers what was closed": {before: func(_, l *Ledger) {
			l.Set(epoch, "b", Claim{Units: 4})
			l.Close(epoch.Add(time.Second), "b", Pulled)
		}, want: 50},
		"a 429 that the other met counts there only": {before: func(from, _ *Ledger) { from.Throttled(readAt.Add(time.Second), 0) }, want: 50},
		"a 429 of its own counts":                    {before: func(_, l *Ledger) { l.Throttled(readAt.Add(time.Second), 0) }, want: 0},
		"a lost limit stays what it was": {before: func(from, _ *Ledger) {
			from.Read(readAt.Add(time.Second), Observation{SentAt: readAt.Add(time.Second), Status: 200})
		}, want: 50},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			from := New(epoch, Settings{}, false)
			l := from.Fork()
			from.Read(readAt, forkReading(readAt, 50))
			if tc.before != nil {
				tc.before(from, l)
			}
			l.CatchUp(from, tc.moved)
			if got := l.Available(readAt.Add(2*time.Second), core.ClassNodeCritical, Demand{Held: -1}); got != tc.want {
				t.Errorf("free %d, want %d", got, tc.want)
			}
			if diff := cmp.Diff(from.Grade(readAt), l.Grade(readAt)); diff != "" {
				t.Errorf("grade (-from +follower):\n%s", diff)
			}
		})
	}
}

func forkReading(sentAt time.Time, remaining core.Units) Observation {
	return Observation{SentAt: sentAt, Status: 200, Header: Header{Limit: 100, HasLimit: true, Remaining: remaining, HasRemaining: true, Window: time.Hour}}
}

// The limit is 100 an hour, so a bucket of the log lasts 56.25 s. The probe shows the first pull, and not the second.
func TestPullsSinceTheLastProbeCountOnceBeforeAndAfterARestart(t *testing.T) {
	t.Parallel()
	pull := func(l *Ledger, seconds float64, id string, units core.Units) {
		l.Set(clock(seconds), id, Claim{Units: units})
		l.Close(clock(seconds), id, Pulled)
	}
	l := New(epoch, Settings{}, false)
	pull(l, 1, "shown", 30)
	read(l, says(10, 70))
	pull(l, 120, "since", 20)
	restored := New(clock(130), Settings{}, false)
	restored.Restore(clock(130), l.Export(clock(130)))

	for name, ledger := range map[string]*Ledger{"before": l, "after": restored} {
		ledger.Set(clock(130), "open", Claim{Units: 5})
		if got := ledger.LeftByLastProbe(); got != 45 {
			t.Errorf("%s the restart: %d units are left, want 70 - 20 - 5", name, got)
		}
		read(ledger, says(140, 50))
		if got := ledger.LeftByLastProbe(); got != 45 {
			t.Errorf("%s the restart: the next probe leaves %d units, want 50 - 5", name, got)
		}
	}
}

package quota

import (
	"math"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

var epoch = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// clock returns the time so many seconds after the epoch.
func clock(seconds float64) time.Time {
	return epoch.Add(time.Duration(seconds * float64(time.Second)))
}

// says returns an answer that states a limit of 100 an hour.
func says(seconds float64, remaining core.Units) Observation {
	return Observation{SentAt: clock(seconds), Status: 200, Header: Header{
		Limit: 100, HasLimit: true, Remaining: remaining, HasRemaining: true, Window: time.Hour,
	}}
}

// silent returns an answer without a limit.
func silent(seconds float64) Observation { return Observation{SentAt: clock(seconds), Status: 200} }

// read gives the ledger an answer, at the time when the probe was sent.
func read(l *Ledger, obs Observation) { l.Read(obs.SentAt, obs) }

// foreignPerHour returns what the ledger believes that others take in an hour.
func foreignPerHour(l *Ledger, seconds float64) float64 {
	return l.Books(clock(seconds), Demand{}).ForeignPerHour
}

// endless is a demand that no window can satisfy, so the reserve stays.
var endless = Demand{Held: 1 << 40}

// Where others may use the account, a fall of `remaining` may be theirs. Here the cluster may use only part of it.
func TestReservationIsCoveredByAReadingSentLagAfterItClosed(t *testing.T) {
	t.Parallel()
	alone := New(epoch, Settings{}, false)
	shared := New(epoch, Settings{Fraction: 0.5}, false)
	steps := []struct {
		name          string
		do            func(*Ledger)
		alone, shared core.Units
	}{
		{"nothing is set aside", func(l *Ledger) { read(l, says(1, 100)) }, 100, 50},
		{"open", func(l *Ledger) { l.Set(clock(2), "a", Claim{Units: 10}) }, 90, 40},
		{"open, and the reading has it already", func(l *Ledger) { read(l, says(3, 90)) }, 90, 35},
		{"closed", func(l *Ledger) { l.Close(clock(4), "a", Pulled) }, 90, 35},
		{"sent before lag has passed", func(l *Ledger) { read(l, says(8.9, 90)) }, 90, 35},
		{"sent lag after it closed", func(l *Ledger) { read(l, says(9, 90)) }, 90, 45},
	}
	for _, s := range steps {
		for l, want := range map[*Ledger]core.Units{alone: s.alone, shared: s.shared} {
			s.do(l)
			if got := l.Available(clock(10), core.ClassNodeCritical, endless); got != want {
				t.Errorf("%s, shared %t: available %d, want %d", s.name, l == shared, got, want)
			}
		}
	}
}

// Others took 20 units in the first minute. The next fall of 10 may be theirs too, so the 10 of our pull stay set aside.
func TestAFallIsNotTakenForOursWhereOthersPull(t *testing.T) {
	t.Parallel()
	l := New(epoch, Settings{}, false)
	read(l, says(1, 100))
	read(l, says(60, 80))
	l.Set(clock(61), "a", Claim{Units: 10})
	read(l, says(62, 70))
	if got := l.Available(clock(62), core.ClassNodeCritical, endless); got > 60 {
		t.Errorf("available %d, want at most 70 less the 10 that are set aside", got)
	}
}

// The limit is 100. Our pulls of the last 4 units are under way when others take these, so they are throttled, and their kubelets
// will try again. When the quota is back, their units are still set aside, whichever of the fall and the 429 was seen first.
func TestAFallIsNotTakenForPullsThatWereThrottled(t *testing.T) {
	t.Parallel()
	for _, fallFirst := range []bool{true, false} {
		l := New(epoch, Settings{}, false)
		read(l, says(1, 4))
		l.Set(clock(2), "a", Claim{Units: 4})
		if fallFirst {
			read(l, says(3, 0))
		}
		l.Throttled(clock(4), 0)
		read(l, says(5, 0))
		read(l, says(600, 100))
		l.wait = wait{since: clock(600).Add(-firstBackOff)} // after such a wait, the margin for others is gone
		if got := l.Available(clock(600), core.ClassNodeCritical, Demand{}); got != 96 {
			t.Errorf("the fall was seen first: %t: available %d, want 96", fallFirst, got)
		}
	}
}

func TestPresentFreesAtOnceAndOthersDoNot(t *testing.T) {
	t.Parallel()
	for outcome, want := range map[Outcome]core.Units{Present: 100, Pulled: 90, Failed: 90, Gone: 90} {
		l := New(epoch, Settings{}, false)
		read(l, says(1, 100))
		l.Set(clock(2), "a", Claim{Units: 10})
		l.Close(clock(3), "a", outcome)
		if got := l.Available(clock(3), core.ClassNodeCritical, endless); got != want {
			t.Errorf("%s: available %d, want %d", outcome, got, want)
		}
	}
}

// The limit is 100, the reserve 5 percent, and a rollback needs 7. Classes batch and ci leave 15 and 7. The others
// leave nothing.
func TestReserveByClass(t *testing.T) {
	t.Parallel()
	want := map[core.Class]core.Units{
		core.ClassNodeCritical: 40, core.ClassRollback: 40, core.ClassServing: 40,
		core.ClassRollout: 40, core.ClassBatch: 18, core.ClassCI: 18,
	}
	l := New(epoch, Settings{ReservePercent: 5, RollbackReserve: true}, false)
	read(l, says(1, 40))
	for class, units := range want {
		if got := l.Available(clock(1), class, Demand{Rollback: 7, Held: 1000}); got != units {
			t.Errorf("%v: available %d, want %d", class, got, units)
		}
	}
	if got := l.Available(clock(1), core.ClassBatch, Demand{Rollback: 7, Held: 33}); got != 33 {
		t.Errorf("last window of a finite demand: available %d, want 33", got)
	}
	if got := l.Available(clock(1), core.ClassBatch, Demand{Rollback: 7, Held: 34}); got != 18 {
		t.Errorf("one more than the last window takes: available %d, want 18", got)
	}
	if got := l.Available(clock(1), core.ClassBatch, Demand{Rollback: 1000, Held: 1000}); got != -25 {
		t.Errorf("a rollback reserve is at most half of the limit: available %d, want 40 less 50 and 15", got)
	}
}

// Others take 10 units an hour. The probe result is 30 s old and the lag is 5 s, so they take 10*35/3600 = 0.097 on
// average. More than 3 come with a chance of 3.4e-6, more than 2 with 1.4e-4. The accepted chance is 1e-4, so the
// margin is 3.
func TestForeignUseRaisesTheMargin(t *testing.T) {
	t.Parallel()
	l := New(epoch, Settings{}, false)
	remaining := core.Units(100)
	for hour := range 6 {
		for i := range 10 {
			read(l, says(float64(hour*3600+i*360), remaining))
			remaining--
		}
		remaining += 10 // they left the window; a rise says nothing about others
	}
	last := float64(5*3600 + 9*360)
	got := l.Books(clock(last+30), Demand{})
	if got.Foreign != 3 {
		t.Errorf("margin %d at %.2f an hour, want 3", got.Foreign, got.ForeignPerHour)
	}
}

// Others take 20 units an hour, so evenly that from the second hour on each replaces one that comes back. No probe result
// ever falls again, but 20 units stay gone. Less 3 that our log may blur, that is a pace of 17 an hour. In 35 s it
// makes 0.17 on average, so one may come.
func TestSteadyForeignUseIsSeenWithoutFalls(t *testing.T) {
	t.Parallel()
	l := New(epoch, Settings{}, false)
	read(l, says(1, 80))
	if got := l.Books(clock(31), Demand{}).Foreign; got != 0 {
		t.Errorf("margin %d for what was gone before anybody watched, want none", got)
	}
	for minute := 1; minute <= 24*60; minute++ {
		read(l, says(float64(minute*60), 80))
	}
	if got := l.Books(clock(24*3600+30), Demand{}); got.Foreign != 1 || got.ForeignPerHour != 17 {
		t.Errorf("margin %d at %.2f an hour, want 1 at 17", got.Foreign, got.ForeignPerHour)
	}
}

// The limit is 8 in 10 s. Others take 2, evenly, and we take 3. The kubelet reports ours 300 ms after they were
// charged, so when they come back our log still has them. Then our log seems to explain the 2 units of the others.
// The earlier proof must still count: in the lag of 10/12 s others take 0.17 on average, so one may come.
func TestSteadyForeignUseIsNotForgottenAsOurOwnComesBack(t *testing.T) {
	t.Parallel()
	l := New(epoch, Settings{}, false)
	tell := func(seconds float64, remaining core.Units) {
		obs := says(seconds, remaining)
		obs.Header.Limit, obs.Header.Window = 8, 10*time.Second
		read(l, obs)
	}
	margin := func(seconds float64) core.Units { return l.Books(clock(seconds), Demand{}).Foreign }
	tell(1, 6)
	tell(12, 6)
	l.Set(clock(12), "ours", Claim{Units: 3})
	l.Close(clock(12.6), "ours", Pulled)
	for _, seconds := range []float64{14, 21} {
		tell(seconds, 3)
		if got := margin(seconds); got != 1 {
			t.Errorf("after %v s the margin is %d, want 1", seconds, got)
		}
	}
	tell(22.4, 6)
	if got := margin(22.4); got != 1 {
		t.Errorf("as ours came back the margin is %d, want 1 still", got)
	}
	tell(24, 8)
	if got := margin(24); got != 0 {
		t.Errorf("when theirs came back too the margin is %d, want 0", got)
	}
}

// The window is 10 s. A probe result that is 11 s old is worth nothing.
func TestAReadingOlderThanItsWindowIsNotGrantedOn(t *testing.T) {
	t.Parallel()
	l := New(epoch, Settings{}, false)
	obs := says(1, 8)
	obs.Header.Limit, obs.Header.Window = 8, 10*time.Second
	read(l, obs)
	if got := l.Available(clock(11), core.ClassServing, endless); got != 8 {
		t.Errorf("available %d at the age of a window, want 8", got)
	}
	if got := l.Available(clock(11.1), core.ClassServing, endless); got != 0 || l.Usable(clock(11.1)) {
		t.Errorf("available %d after a window, want nothing before another reading", got)
	}
	if b := l.Books(clock(11.1), endless); b.Available[core.ClassServing] != 8 {
		t.Errorf("the books say %v, want the 8 of the last reading: somebody may look at any time", b.Available)
	}
	if next := l.NextProbe(true, 0); next.After(clock(11.1)) {
		t.Errorf("the next probe is due at %v: the work waits for it", next)
	}
}

func TestOwnPullsAreNotForeignUse(t *testing.T) {
	t.Parallel()
	l := New(epoch, Settings{}, false)
	read(l, says(1, 100))
	l.Set(clock(2), "a", Claim{Units: 8})
	l.Set(clock(2), "b", Claim{Units: 2, Ungated: true})
	read(l, says(3, 93)) // 7 of our 10
	l.Close(clock(3.5), "a", Pulled)
	l.Close(clock(3.5), "b", Pulled)
	read(l, says(4, 90)) // the other 3
	if got := foreignPerHour(l, 4); got != 0 {
		t.Errorf("foreign use %v an hour, want none", got)
	}
	read(l, says(5, 88))
	if got := foreignPerHour(l, 5); got == 0 {
		t.Error("2 units that nobody here took are not foreign use")
	}
}

// One pull keeps failing while other pulls come and end. Their falls are not its own. So when it succeeds at last,
// its unit is not taken for one of others. One unit more is.
func TestAPullThatWaitsIsNotSpentOnTheFallsOfOthers(t *testing.T) {
	t.Parallel()
	l := New(epoch, Settings{}, false)
	read(l, says(1, 100))
	l.Set(clock(2), "waits", Claim{Units: 1})
	for i := range 3 {
		begin, id := float64(10+20*i), string(rune('a'+i))
		l.Set(clock(begin), id, Claim{Units: 1})
		read(l, says(begin+1, core.Units(99-i)))
		l.Close(clock(begin+2), id, Pulled)
		read(l, says(begin+10, core.Units(99-i)))
	}
	read(l, says(71, 96))
	if got := foreignPerHour(l, 71); got != 0 {
		t.Errorf("foreign use %v an hour, want none: it was the pull that waited", got)
	}
	read(l, says(72, 95))
	if got := foreignPerHour(l, 72); got == 0 {
		t.Error("a unit that nobody here took is not foreign use")
	}
}

// A pull that was not charged so far has no units in the ledger. When it succeeds, the account falls first and the
// kubelet reports it later. Then the fall is ours after all.
func TestAPullThatIsBookedAsItEndsIsNotForeignUse(t *testing.T) {
	t.Parallel()
	l := New(epoch, Settings{}, false)
	read(l, says(1, 100))
	l.Set(clock(2), "held up", Claim{})
	read(l, says(30, 97))
	if got := foreignPerHour(l, 30); got == 0 {
		t.Fatal("3 units that nothing explains are not foreign use")
	}
	l.Set(clock(32), "held up", Claim{Units: 1})
	l.Close(clock(32), "held up", Pulled)
	read(l, says(40, 97))
	// Two of the three units were theirs. They have decayed for 10 s: 2 * exp(-10/600) in 10 minutes.
	if got, want := foreignPerHour(l, 40), 11.8; math.Abs(got-want) > 0.01 {
		t.Errorf("foreign use %v an hour, want %v: one of the three was ours", got, want)
	}
	l.Set(clock(50), "in time", Claim{Units: 1})
	read(l, says(51, 97))
	l.Close(clock(52), "in time", Pulled)
	read(l, says(60, 97)) // a unit that came back hid the fall, or the pull was not charged
	if got := foreignPerHour(l, 60); got < 11 {
		t.Errorf("foreign use %v an hour, want that of before: what was booked in time takes none back", got)
	}
}

func TestNothingIsGrantedOnWhatARestartBroughtBack(t *testing.T) {
	t.Parallel()
	before := New(epoch, Settings{}, false)
	read(before, says(1, 50))
	before.Set(clock(2), "a", Claim{Units: 4})
	before.Set(clock(2), "b", Claim{Units: 6})
	before.Close(clock(3), "b", Pulled)
	state := before.Export(clock(3))

	after := New(clock(10), Settings{}, false)
	after.Restore(clock(10), state)
	after.Set(clock(10), "a again", Claim{Units: 1}) // 3 of the 4 ended meanwhile
	after.Set(clock(10), "new", Claim{Units: 2, Ungated: true})
	after.Reopened(clock(10))
	read(after, says(14, 40))
	if after.Usable(clock(15)) {
		t.Error("a reading sent before the restart plus lag is usable")
	}
	read(after, says(15, 40))
	if !after.Usable(clock(15)) {
		t.Error("a reading sent lag after the restart is not usable")
	}
	if got := after.spentWithin(clock(15)); got != 9 {
		t.Errorf("spent %d, want 6 closed before and 3 closed while nobody looked", got)
	}
	read(after, silent(20))
	if got := after.Grade(clock(20)); got != GradeLost {
		t.Errorf("grade %q, want Lost: the limit was known before the restart", got)
	}
}

// A clock that ran ahead, or somebody who edits a status, must not make all later probe results worthless.
func TestRestoredTimesOfTheFutureCountAsNow(t *testing.T) {
	t.Parallel()
	l := New(epoch, Settings{}, false)
	ahead := says(86_400, 50)
	l.Restore(epoch, State{Last: &ahead, Spent: []Spent{{End: clock(86_400), Units: 7}}})
	read(l, says(20, 60))
	if got := l.Available(clock(21), core.ClassNodeCritical, endless); got != 60 {
		t.Errorf("available %d, want the 60 of a reading of now", got)
	}
	if got := l.spentWithin(clock(3700)); got != 0 {
		t.Errorf("%d units spent a day ahead still count an hour from now", got)
	}
}

package quota

import (
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// The limit is 100 an hour. Six windows in a row with more demand make it hopeless, once more waits than a window
// brings. Two windows with less end that.
func TestFlowByHand(t *testing.T) {
	t.Parallel()
	repeat := func(n, units int) []int {
		out := make([]int, n)
		for i := range out {
			out[i] = units
		}
		return out
	}
	tests := map[string]struct {
		asked []int // units an hour
		want  bool
	}{
		"five windows of too much":                      {repeat(5, 150), false},
		"six windows of too much":                       {repeat(6, 150), true},
		"one of them below":                             {append(append(repeat(3, 150), 50), repeat(3, 150)...), false},
		"a little too much, until a window of it waits": {repeat(9, 111), false},
		"and once more than that waits":                 {repeat(10, 111), true},
		"one calm window does not end it":               {append(repeat(6, 150), 50), true},
		"two calm windows end it":                       {append(repeat(6, 150), 50, 50), false},
		"a burst of thirty windows":                     {append([]int{3000}, repeat(9, 0)...), false},
		"exactly what it gives":                         {repeat(20, 100), false},
	}
	for name, tc := range tests {
		l := New(epoch, Settings{Fixed: &Fixed{Pulls: 100, Window: time.Hour}}, false)
		now, held := epoch, 0
		l.Watch(now, 0)
		for _, asked := range tc.asked {
			held += asked
			now = now.Add(time.Hour)
			went := min(held, 100)
			l.spend(now, "", core.Units(went))
			held -= went
			l.Watch(now, core.Units(held))
		}
		if got := l.Hopeless(); got != tc.want {
			t.Errorf("%s: hopeless %v, want %v; %+v", name, got, tc.want, l.flow)
		}
	}
}

// Others on the account, and a share of it, make the supply smaller. An unlimited account has no supply to compare
// with.
func TestFlowKnowsWhatIsOurs(t *testing.T) {
	t.Parallel()
	shared := New(epoch, Settings{Fraction: 0.5, MaxPerWindow: 60}, false)
	read(shared, says(1, 100))
	if got := shared.given(clock(1), time.Hour); got != 60 {
		t.Errorf("60 of 100 an hour at most, of what others leave: gives %v", got)
	}
	declared := New(epoch, Settings{Fraction: 0.5, Fixed: &Fixed{Pulls: 100, Window: time.Hour}}, false)
	if got := declared.given(clock(1), time.Hour); got != 50 {
		t.Errorf("half of a declared 100 an hour: gives %v", got)
	}
	taken := New(epoch, Settings{}, false)
	read(taken, says(0, 100))
	read(taken, says(1, 70))
	if got := taken.given(clock(1), time.Hour); got > 70 {
		t.Errorf("others take 30 of 100: gives %v", got)
	}
	silence := New(epoch, Settings{}, false)
	silence.Watch(clock(10), 1000)
	if !silence.flow.stepBegan.IsZero() {
		t.Errorf("a limit that is not known: %+v is compared with nothing", silence.flow)
	}
}

func TestHopelessSurvivesARestart(t *testing.T) {
	t.Parallel()
	for name, since := range map[string]time.Time{"it was": clock(5), "it was not": {}} {
		l := New(epoch, Settings{}, false)
		l.flow.hopelessSince = since
		after := New(clock(10), Settings{}, false)
		after.Restore(clock(10), l.Export(clock(9)))
		if got := after.Flow().Hopeless; !got.Equal(since) {
			t.Errorf("%s: hopeless since %v, want %v", name, got, since)
		}
	}
}

// Ten at once are allowed, one comes back every second, and others take it. From second 2 on a pod waits. If a
// reading shows a unit, it is kept for others until second 12, as long as a first refusal would cost. If none shows
// any for a window and a quarter, until second 14.5, the account is contested.
func TestWhoWaitsInVain(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		left            func(second int) core.Units
		free, contested int // the first second of either; 0: none
	}{
		"others leave nothing":             {func(int) core.Units { return 0 }, 0, 15},
		"a unit is seen each other second": {func(s int) core.Units { return core.Units(s % 2) }, 13, 15},
		"they stop": {func(s int) core.Units {
			if s < 8 {
				return 0
			}
			return 10
		}, 8, 0},
	}
	for name, tc := range tests {
		l := New(epoch, Settings{}, false)
		reads := func(second int, left core.Units) time.Time {
			read(l, Observation{SentAt: clock(float64(second)), Status: 200, Header: Header{
				Limit: 10, HasLimit: true, Remaining: left, HasRemaining: true, Window: 10 * time.Second,
			}})
			return clock(float64(second))
		}
		reads(0, 10)
		reads(1, 0)
		free, contested := 0, 0
		for s := 2; s < 30; s++ {
			now := reads(s, tc.left(s))
			l.Asked(now, true)
			if free == 0 && l.Available(now, core.ClassRollout, endless) > 0 {
				free = s
			}
			if contested == 0 && l.Contested(now) {
				contested = s
			}
		}
		if free != tc.free || contested != tc.contested {
			t.Errorf("%s: free at %d, contested at %d, want %d and %d", name, free, contested, tc.free, tc.contested)
		}
	}
}

// Units may have come back and gone again between two probe results that are far apart. That does not prove that others
// took them.
func TestWhatNobodyReadIsNotContested(t *testing.T) {
	t.Parallel()
	l := New(epoch, Settings{}, false)
	for _, second := range []float64{0, 10_000} { // windows of an hour
		read(l, says(second, 0))
		l.Asked(clock(second), true)
		if l.Contested(clock(second)) {
			t.Errorf("second %v: contested", second)
		}
	}
	l = New(epoch, Settings{}, false)
	for second := range 17 { // the window is ten seconds; after second 16 nothing is read
		obs := says(float64(second), 0)
		obs.Header.Window = 10 * time.Second
		read(l, obs)
		l.Asked(clock(float64(second)), true)
	}
	for second, want := range map[float64]bool{16: true, 21: true, 22: false} {
		if got := l.Contested(clock(second)); got != want {
			t.Errorf("second %v: contested %v, want %v", second, got, want)
		}
	}
}

// Three ungated pulls are in back-off, and one unit is left. A pod that waits gets it after as long as a kubelet
// would have waited.
func TestUnitsAreNotKeptForeverForPullsInBackOff(t *testing.T) {
	t.Parallel()
	l := New(epoch, Settings{}, false)
	l.Set(epoch, "agent", Claim{Units: 3, Ungated: true})
	for second := 0.0; second <= 400; second += 20 {
		read(l, says(second, 1))
		l.Asked(clock(second), true)
		if got, want := l.Available(clock(second), core.ClassRollout, endless) > 0, second >= 300; got != want {
			t.Errorf("second %v: it may go: %v, want %v", second, got, want)
		}
	}
}

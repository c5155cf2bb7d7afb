package quota

import (
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

func TestIdleProbesShowALimitOnRequests(t *testing.T) {
	t.Parallel()
	type probe struct {
		second    float64
		remaining core.Units
	}
	neverFull := []probe{{0, 99}, {61, 99}, {122, 99}}
	tests := map[string]struct {
		window       time.Duration
		source       string
		probes       []probe
		wantPerStart core.Units
		wantPerPull  core.Units
	}{
		"each probe counts itself":       {time.Minute, "", neverFull, 2, 6},
		"only manifests are counted":     {time.Minute, "192.0.2.1", neverFull, 1, 2},
		"the account is full once":       {time.Minute, "", []probe{{0, 99}, {61, 100}, {122, 99}, {183, 99}}, 0, 1},
		"others use the account":         {time.Minute, "", []probe{{0, 90}, {61, 99}, {122, 85}, {183, 99}}, 0, 1},
		"one pull is in all probes":      {time.Minute, "", []probe{{0, 99}, {20, 99}, {40, 99}}, 0, 1},
		"a pair shows that HEAD is free": {time.Minute, "", append([]probe{{0, 99}, {0.1, 99}}, probe{61, 99}, probe{122, 99}, probe{183, 99}), 0, 1},
		"a long quota":                   {time.Hour, "", []probe{{0, 99}, {4000, 99}, {8000, 99}}, 0, 1},
	}
	for name, tc := range tests {
		l := New(epoch, Settings{}, false)
		for _, p := range tc.probes {
			obs := says(p.second, p.remaining)
			obs.Header.Window = tc.window
			obs.Header.Source = tc.source
			read(l, obs)
		}
		now := l.LastSent()
		restarted := New(now, Settings{}, false)
		restarted.Restore(now, l.Export(now))
		for _, l := range []*Ledger{l, restarted} {
			if start, pull := l.PerStart(), l.PerPull("r", 1); start != tc.wantPerStart || pull != tc.wantPerPull {
				t.Errorf("%s: a start costs %d and a pull %d, want %d and %d", name, start, pull, tc.wantPerStart, tc.wantPerPull)
			}
		}
	}
}

// A limit that has gone missing is given up after a window. One that Pace has stopped probing is still there.
func TestAReportedLimitOnRequestsIsCountedWithoutProbes(t *testing.T) {
	t.Parallel()
	l := New(epoch, Settings{}, false)
	for _, second := range []float64{0, 61, 122} {
		obs := says(second, 99)
		obs.Header.Window = time.Minute
		read(l, obs)
	}
	later := clock(7200)
	l.Set(later, "start", Claim{Units: l.PerStart(), Start: true})
	if got := l.Available(later, core.ClassRollout, endless); got != 98 || l.Opened(later) || !l.Usable(later) {
		t.Errorf("%d are available, opened %t, usable %t; want 98 by the ledger's own count", got, l.Opened(later), l.Usable(later))
	}
	if next := l.NextProbe(true, 0); next.Before(clock(122).Add(retestHeads)) {
		t.Errorf("the next probe is due at %v, although it would use a request", next)
	}
}

func TestAStuckPodKeepsItsRequestsForOneWindow(t *testing.T) {
	t.Parallel()
	l := New(epoch, Settings{Fixed: &Fixed{Pulls: 100, Window: time.Minute, Requests: true}}, false)
	check := func(second float64, want core.Units) {
		t.Helper()
		if got := l.Available(clock(second), core.ClassRollout, endless); got != want {
			t.Errorf("second %v: %d are available, want %d", second, got, want)
		}
	}
	l.Set(clock(0), "start", Claim{Units: l.PerStart(), Start: true})
	check(60, 98)
	check(61, 100)
	l.Close(clock(600), "start", Pulled)
	check(601, 98)
}

// On a busy node, a pull may ask the registry many seconds after its pod was bound.
func TestABriefWindowOfPullsWaitsForTheirEnd(t *testing.T) {
	t.Parallel()
	l := New(epoch, Settings{Fixed: &Fixed{Pulls: 8, Window: 10 * time.Second}}, false)
	l.Set(clock(0), "pull", Claim{Units: 1, Manifests: 1})
	if got := l.Available(clock(12), core.ClassRollout, endless); got != 7 {
		t.Errorf("%d are available while a pull may still begin, want 7", got)
	}
}

func TestChargedHeadsStillCountOnceTheLimitIsDeclared(t *testing.T) {
	t.Parallel()
	l := New(epoch, Settings{}, false)
	l.Restore(epoch, State{HeadsCharged: epoch})
	l.Configure(Settings{Fixed: &Fixed{Pulls: 24, Window: 2 * time.Minute}}, false)
	if got := l.PerStart(); got != 1 {
		t.Errorf("a start costs %d, want 1", got)
	}
}

package quota

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pullpace/pace/pacer/core"
)

// spentBy returns who spent how much, by name.
func spentBy(all []Use) map[string]core.Units {
	out := map[string]core.Units{}
	for _, u := range all {
		out[u.Workload] += u.Units
	}
	return out
}

// The window is an hour, in 64 buckets of 56.25 s. Units leave it with their bucket.
func TestUseIsOfTheWindow(t *testing.T) {
	t.Parallel()
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	pull := func(l *Ledger, after time.Duration, id, workload string) {
		l.Set(start.Add(after), id, Claim{Units: 1, Manifests: 1, Host: "hub", By: workload})
		l.Close(start.Add(after), id, Pulled)
	}
	tests := map[string]struct {
		after time.Duration
		want  map[string]core.Units
	}{
		"all of it":            {40 * time.Minute, map[string]core.Units{"Deployment/shop/web": 2, "Job/ci/build": 1, "": 1}},
		"the first has left":   {61 * time.Minute, map[string]core.Units{"Deployment/shop/web": 1, "Job/ci/build": 1, "": 1}},
		"nothing is left":      {3 * time.Hour, map[string]core.Units{}},
		"nobody looks earlier": {-time.Minute, map[string]core.Units{"Deployment/shop/web": 2, "Job/ci/build": 1, "": 1}},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := New(start, Settings{Fixed: &Fixed{Pulls: 100, Window: time.Hour}}, false)
			pull(l, 0, "a", "Deployment/shop/web")
			pull(l, 20*time.Minute, "b", "Job/ci/build")
			pull(l, 20*time.Minute, "c", "")
			pull(l, 30*time.Minute, "d", "Deployment/shop/web")
			l.Set(start.Add(30*time.Minute), "e", Claim{Units: 1, Manifests: 1, Host: "hub", By: "Job/ci/other"})
			l.Close(start.Add(30*time.Minute), "e", Present) // it was there: nothing was spent
			if diff := cmp.Diff(tc.want, spentBy(l.Use(start.Add(tc.after)))); diff != "" {
				t.Errorf("use (-want +got)\n%s", diff)
			}
		})
	}
}

// With a declared rate a pull is spent when it begins, and taken back if it was free. If its price changes, it still
// belongs to the same workload.
func TestUseOfADeclaredRateComesBack(t *testing.T) {
	t.Parallel()
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	l := New(start, Settings{Fixed: &Fixed{Rate: 1, Burst: 100}}, false)
	for i := range 3 {
		l.Set(start, fmt.Sprint(i), Claim{Units: 2, Manifests: 2, Host: "hub", By: "Deployment/shop/web"})
	}
	l.Close(start.Add(time.Second), "0", Present)
	l.Set(start.Add(time.Second), "1", Claim{Units: 1, Manifests: 1, Host: "hub"})
	l.Close(start.Add(time.Second), "1", Pulled)
	want := map[string]core.Units{"Deployment/shop/web": 3} // 6, less 2 for the image that was there, less 1 for the cheaper pull
	if diff := cmp.Diff(want, spentBy(l.Use(start.Add(2*time.Second)))); diff != "" {
		t.Errorf("use (-want +got)\n%s", diff)
	}
}

// However many workloads pull, only so many are kept apart and only so many are named. No unit is missing from the
// sum, even after two restarts.
func TestUseIsBounded(t *testing.T) {
	t.Parallel()
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	settings := Settings{Fixed: &Fixed{Pulls: 100000, Window: time.Hour}}
	l := New(start, settings, false)
	for i := range 3 * maxWorkloads {
		l.spend(start, fmt.Sprint("Pod/ci/build-", i), 1)
	}
	l.spend(start, "Deployment/shop/web", 7)
	l.spend(start, "Pod/ci/build-0", 7)
	if len(l.log.used.window) > maxWorkloads+1 {
		t.Errorf("%d workloads are kept apart, want %d at most", len(l.log.used.window), maxWorkloads+1)
	}
	for range 3 {
		all, sum := l.Use(start), core.Units(0)
		for _, u := range all {
			sum += u.Units
		}
		if len(all) != maxNamed+1 || sum != 3*maxWorkloads+14 {
			t.Fatalf("%d workloads are listed with %d units, want %d and %d", len(all), sum, maxNamed+1, 3*maxWorkloads+14)
		}
		if first := all[0]; first.Workload != "Pod/ci/build-0" || first.Units != 8 {
			t.Fatalf("the first is %+v, want the one that spent most", first)
		}
		if last := all[maxNamed]; last.Workload != "" {
			t.Fatalf("the last is %+v, want the sum without a name", last)
		}
		next := New(start, settings, false)
		next.Restore(start, l.Export(start))
		l = next
	}
}

// Two ledgers of one account count who spent what each for itself.
func TestAForkCountsItsOwnUse(t *testing.T) {
	t.Parallel()
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	l := New(start, Settings{Fixed: &Fixed{Pulls: 100, Window: time.Hour}}, false)
	l.spend(start, "Deployment/shop/web", 1)
	f := l.Fork()
	f.spend(start, "Job/ci/build", 2)
	f.CatchUp(l, 0)
	if diff := cmp.Diff(map[string]core.Units{"Deployment/shop/web": 1}, spentBy(l.Use(start))); diff != "" {
		t.Errorf("the first (-want +got)\n%s", diff)
	}
	if diff := cmp.Diff(map[string]core.Units{"Job/ci/build": 2}, spentBy(f.Use(start))); diff != "" {
		t.Errorf("the fork (-want +got)\n%s", diff)
	}
}

// A workload takes one unit every half hour for 30 hours, and others take one every hour. Only the last 24 hours
// count. Halfway a new leader restores the ledger.
func TestTheDaySurvivesARestart(t *testing.T) {
	t.Parallel()
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	l := New(start, Settings{}, false)
	const limit = 100
	now := start
	for minute := range 30 * 60 {
		now = start.Add(time.Duration(minute) * time.Minute)
		half := minute / 30
		if minute%30 == 0 {
			l.Set(now, fmt.Sprint(half), Claim{Units: 1, Manifests: 1, Host: "hub", By: "Deployment/shop/web", Again: half%2 == 0})
			l.Close(now, fmt.Sprint(half), Pulled)
		}
		if minute == 15*60 {
			next := New(now, Settings{}, false)
			next.Restore(now, l.Export(now))
			l = next
		}
		// In the last hour we took two units and others took one.
		gone := core.Units(min(half+1, 2) + 1)
		now = now.Add(30 * time.Second)
		l.Read(now, Observation{SentAt: now, Status: 200, Header: Header{Limit: limit, HasLimit: true, Remaining: limit - gone, HasRemaining: true, Window: time.Hour}})
	}
	d := l.Day(now)
	if want := start.Add(30 * time.Hour); !d.End.Equal(want) {
		t.Errorf("the last hour ends at %s, want %s", d.End, want)
	}
	sum := func(hours []core.Units) (units core.Units) {
		for _, n := range hours {
			units += n
		}
		return units
	}
	if len(d.Users) != 1 || d.Users[0].Workload != "Deployment/shop/web" {
		t.Fatalf("used by %+v, want one Deployment", d.Users)
	}
	if units, again := sum(d.Users[0].Hours), sum(d.Users[0].Again); units != 48 || again != 24 {
		t.Errorf("the Deployment took %d units, %d of them again, want 48 and 24", units, again)
	}
	// A new leader does not know when others took the units that are gone, so it may miss a window of theirs.
	if others := sum(d.Others); others < 22 || others > 24 {
		t.Errorf("others took %d, want 24 and no more than a window less", others)
	}
}

// Others take units at random times, from a rolling or a fixed window that is read each minute. Each unit is counted
// once.
func TestOthersAreCountedOnce(t *testing.T) {
	t.Parallel()
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	for name, since := range map[string]func(now time.Time) time.Time{
		"rolling": func(now time.Time) time.Time { return now.Add(-time.Hour) },
		"fixed":   func(now time.Time) time.Time { return now.Truncate(time.Hour) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l, random := New(start, Settings{}, false), rand.New(rand.NewPCG(1, 2))
			var taken []time.Time
			now := start
			for range 20 * 60 {
				now = now.Add(time.Minute)
				for range random.IntN(3) * random.IntN(2) {
					taken = append(taken, now)
				}
				gone := core.Units(0)
				for _, takenAt := range taken {
					if takenAt.After(since(now)) {
						gone++
					}
				}
				l.Read(now, Observation{SentAt: now, Status: 200, Header: Header{Limit: 1000, HasLimit: true, Remaining: 1000 - gone, HasRemaining: true, Window: time.Hour}})
			}
			got := core.Units(0)
			for _, n := range l.Day(now).Others {
				got += n
			}
			if want := core.Units(len(taken)); got > want || got < want*95/100 {
				t.Errorf("%d units of others are counted, want %d", got, want)
			}
		})
	}
}

// A day names the same number of workloads whether a thousand pulled or eleven, and no unit is missing from the sum.
func TestTheDayIsBounded(t *testing.T) {
	t.Parallel()
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	l := New(start, Settings{}, false)
	for i := range 1000 {
		l.spend(start.Add(time.Duration(i)*time.Minute), fmt.Sprint("Pod/ci/build-", i), 1)
	}
	l.spend(start.Add(time.Hour), "Deployment/shop/web", 7)
	d := l.Day(start.Add(1000 * time.Minute))
	sum := core.Units(0)
	for _, u := range d.Users {
		if len(u.Hours) > dayHours {
			t.Errorf("%d hours of %s", len(u.Hours), u.Workload)
		}
		for _, n := range u.Hours {
			sum += n
		}
	}
	if len(d.Users) != maxNamedOfDay+1 || sum != 1007 {
		t.Errorf("%d users and %d units, want %d and 1007", len(d.Users), sum, maxNamedOfDay+1)
	}
	if first := d.Users[0].Workload; first != "Deployment/shop/web" {
		t.Errorf("%s spent most, want the Deployment that came last", first)
	}
}

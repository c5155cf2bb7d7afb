package engine

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

// TestAForcedReleaseIsNoStorm ends holds without units on an account that others have used up: because their time is over, or
// because the limit is no longer reported. However many pods wait, at most one goes at each refill, none goes between
// a 429 and the next units, and in the end all have gone. A pod that a person put first waits for units and is never
// refused.
func TestAForcedReleaseIsNoStorm(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		limit := core.Units(rapid.IntRange(4, 12).Draw(t, "limit"))
		window := 20 * time.Minute
		m := newMachine(limit, window, 30, quota.Settings{})
		for range limit {
			m.charged = append(m.charged, m.now)
		}
		how := rapid.SampledFrom([]string{"order", "bound", "lost"}).Draw(t, "how")
		for i := range rapid.IntRange(1, 4).Draw(t, "groups") {
			name := string(rune('a' + i))
			m.group(name, "shop", rapid.SampledFrom([]core.Class{core.ClassServing, core.ClassRollout, core.ClassBatch}).Draw(t, "class"))
			for range rapid.IntRange(1, 6).Draw(t, "pods") {
				id := m.create(name)
				if how == "bound" {
					m.pods[id].HoldUntil = m.now.Add(2 * time.Minute)
					m.see(m.pods[id])
				}
			}
			if how == "order" {
				m.observe(Event{Override: &Override{Group: core.GroupID(name)}})
			}
		}
		m.probe()
		d := forcedReleases{t: t, machine: m, refill: window / time.Duration(limit)}
		for range 160 {
			d.step(how == "lost")
		}
		if n := len(m.phase(PodGated, every)); n > 0 {
			t.Fatalf("%d pods are held still", n)
		}
		if how == "order" && m.denied > 0 {
			t.Fatalf("%d pulls were refused of pods that a person put first in line", m.denied)
		}
	})
}

// forcedReleases records which pods go without units.
type forcedReleases struct {
	t *rapid.T
	*machine
	refill time.Duration
	// last is when a pod went without units. dry says that the registry refused a pull since.
	last time.Time
	dry  bool
}

// step runs one cycle and lets a little time pass. lost says that the registry reports no limit.
func (d *forcedReleases) step(lost bool) {
	decision := d.decide()
	went := 0
	for _, r := range decision.Releases {
		if r.Reason == core.Budget || r.Reason == core.Override || len(r.Cost) == 0 {
			continue
		}
		went += r.Count
	}
	since := d.now.Sub(d.last)
	switch {
	case went > 1:
		d.t.Fatalf("%d pods went without units in one turn: %+v", went, decision.Releases)
	case went == 1 && !d.last.IsZero() && since < d.refill:
		d.t.Fatalf("a pod went without units %v after the last, want %v at least", since, d.refill)
	case went == 1 && d.dry && !lost && d.remaining() <= 0 && since < d.window:
		d.t.Fatalf("a pod went without units after a 429, and none came back")
	}
	if went == 1 {
		d.last, d.dry = d.now, false
	}
	d.carryOut(decision)
	denied := d.denied
	for i, id := range d.phase(PodUnbound, every) {
		d.bind(id, core.NodeID([]string{"n0", "n1", "n2", "n3", "n4"}[i%5]))
		d.finish(id)
	}
	if d.denied > denied {
		d.dry = true
		d.observe(Event{Failed: &PullFailed{Account: hub, At: d.now, Failure: throttled}})
	}
	d.now = d.now.Add(time.Minute)
	if lost {
		d.observe(Event{ProbeResult: &ProbeResult{Account: hub, Observation: quota.Observation{SentAt: d.now, Status: 200}}})
		return
	}
	d.probe()
}

// A person puts the second pod of a paused workload in the least urgent class first. It gets the only unit, before
// the first pod of that workload and before the most urgent one.
func TestWhoIsPutFirstGoesFirst(t *testing.T) {
	t.Parallel()
	m := newMachine(1, time.Hour, 3, quota.Settings{})
	m.group("urgent", "shop", core.ClassServing)
	m.create("urgent")
	events := m.groupEvents("later", "jobs", core.ClassCI)
	events[1].Group.Paused = true
	for _, ev := range events {
		m.observe(ev)
	}
	m.create("later")
	first := m.create("later")
	m.observe(Event{Override: &Override{Pod: first}})
	m.advance(time.Minute)
	m.probe()
	want := []Release{{Group: "later", Count: 1, Reason: core.Override, Pods: []core.PodID{first}, Cost: []Cost{{hub, 1}}}}
	if diff := cmp.Diff(want, m.decide().Releases); diff != "" {
		t.Errorf("releases (-want +got)\n%s", diff)
	}
}

package engine

import (
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

// The account gets one unit an hour. Of a rollout of four pods two were created: one went, one waits. The machine and
// engineworld check with each decision that a brief one releases the same pods as a full one.
func TestADecisionIsBriefWhileThereAreNoUnits(t *testing.T) {
	t.Parallel()
	m := newMachine(1, time.Hour, 4, quota.Settings{})
	m.group("app", "shop", core.ClassRollout)
	g := m.engine.cluster.groups["app"].Group
	more := func(n int) {
		next := g
		next.More = n
		m.observe(Event{Group: &next})
	}
	more(2)
	m.create("app")
	m.create("app")
	m.advance(10 * time.Second)
	m.probe()
	m.carryOut(m.decide())
	m.leap("p0001", "n0")
	m.advance(10 * time.Second)
	m.probe()
	m.decide()

	brief := func(want bool, when string) {
		t.Helper()
		d, brief := m.engine.Brief(m.now)
		if brief != want {
			t.Errorf("%s the decision is brief: %t, want %t", when, brief, want)
		}
		if brief && (len(d.Releases) > 0 || !d.Wake.After(m.now)) {
			t.Errorf("%s it has releases %v and wake %v at %v", when, d.Releases, d.Wake, m.now)
		}
	}
	brief(true, "at once")
	m.now = m.now.Add(fullTurnEvery - time.Second)
	brief(true, "after some time")
	more(1)
	m.create("app")
	brief(true, "with one more that was expected")
	m.now = m.now.Add(time.Second)
	brief(false, "after its time")
	m.decide()
	brief(true, "made anew")
	m.create("app")
	brief(false, "with one more that nobody expected")
	m.decide()
	m.probe()
	brief(true, "after a reading that says the same")
	m.observe(Event{Reading: &Reading{Account: hub, Observation: quota.Observation{SentAt: m.now, Status: 200,
		Header: quota.Header{Limit: 1, HasLimit: true, Remaining: 1, HasRemaining: true, Window: time.Hour}}}})
	brief(false, "after a reading with a unit")
}

// The account gets one unit in 20 s, and the first pod took it. A second after its image came, the node serves it to
// the others at no cost.
func TestADecisionIsBriefUntilNodesServeAnImage(t *testing.T) {
	t.Parallel()
	m := newMachine(1, 20*time.Second, 2, quota.Settings{Peers: true})
	m.group("app", "shop", core.ClassRollout)
	m.create("app")
	m.advance(10 * time.Second)
	m.probe()
	m.carryOut(m.decide())
	m.create("app")
	m.create("app")
	m.leap("p0001", "n0")
	if d := m.decide(); len(d.Releases) > 0 {
		t.Fatalf("the others go at once: %+v", d.Releases)
	}
	m.now = m.now.Add(ServedAfter)
	if _, brief := m.engine.Brief(m.now); brief {
		t.Error("the decision is brief when the image is served")
	}
	if d := m.decide(); len(d.Releases) != 1 {
		t.Errorf("releases %+v, want those that wait", d.Releases)
	}
}

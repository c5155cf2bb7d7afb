package engine

import (
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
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
	m.now = m.now.Add(standsFor - time.Second)
	brief(true, "after some time")
	m.now = m.now.Add(time.Second)
	brief(false, "after its time")
	m.decide()
	brief(true, "made anew")
	m.create("app")
	brief(false, "with one more pod")
	m.decide()
	m.probe()
	brief(true, "after a reading that says the same")
	m.observe(Event{ProbeResult: &ProbeResult{Account: hub, Observation: quota.Observation{SentAt: m.now, Status: 200,
		Header: quota.Header{Limit: 1, HasLimit: true, Remaining: 1, HasRemaining: true, Window: time.Hour}}}})
	brief(false, "after a reading with a unit")
}

// A pod that Pace never held is throttled, and another waits for the quota.
func TestADecisionStandsWhileAPodIsThrottledAgain(t *testing.T) {
	t.Parallel()
	m := newMachine(1, time.Hour, 4, quota.Settings{})
	m.group("app", "shop", core.ClassRollout)
	m.group("agent", "shop", core.ClassRollout)
	m.create("app")
	m.create("app")
	m.advance(10 * time.Second)
	m.probe()
	m.carryOut(m.decide())
	m.leap("p0001", "n0")
	m.observe(Event{Pod: &Pod{ID: "agent-1", Group: "agent", Node: "n1", Phase: PodBound, Created: m.now}})
	m.advance(10 * time.Second)
	m.probe()
	image := m.engine.cluster.groups["agent"].Images[0].Image
	standsAfter := func(class feedback.Class) bool {
		m.decide()
		m.now = m.now.Add(10 * time.Second)
		m.observe(Event{Pull: &PullSeen{Pod: "agent-1", Image: image}})
		m.observe(Event{Failed: &PullFailed{Pod: "agent-1", Image: image, Account: hub, At: m.now, Failure: feedback.Failure{Class: class}}})
		m.now = m.now.Add(time.Second)
		m.probe()
		_, stands := m.engine.Brief(m.now)
		return stands
	}
	if standsAfter(feedback.Throttled) {
		t.Error("the decision stands after the first 429, which may call for an eviction")
	}
	if !standsAfter(feedback.Throttled) {
		t.Error("the decision does not stand after a second 429")
	}
	if standsAfter(feedback.NotFound) {
		t.Error("the decision stands after another kind of failure")
	}
}

// Three pods pull on three nodes, and two of them are in back-off.
func TestAPullInBackOffIsInFlightOnlyWhileItsKubeletTriesAgain(t *testing.T) {
	t.Parallel()
	m := newMachine(100, time.Hour, 3, quota.Settings{})
	m.group("app", "shop", core.ClassRollout)
	image := m.engine.cluster.groups["app"].Images[0].Image
	fail := func(id core.PodID) {
		m.now = m.now.Add(time.Second)
		m.observe(Event{Failed: &PullFailed{Pod: id, Image: image, Account: hub, At: m.now, Failure: feedback.Failure{Class: feedback.Throttled}}})
	}
	expect := func(want int, when string) {
		t.Helper()
		if got := m.decide().Accounts[0].InFlight; got != want {
			t.Errorf("%s: %d pulls are in flight, want %d", when, got, want)
		}
	}
	for _, node := range []core.NodeID{"n0", "n1", "n2"} {
		m.observe(Event{Pod: &Pod{ID: core.PodID("on-" + node), Group: "app", Node: node, Phase: PodBound, Created: m.now}})
	}
	expect(3, "at first")
	fail("on-n2")
	fail("on-n0")
	expect(1, "after two 429s")
	m.observe(Event{Pull: &PullSeen{Pod: "on-n2", Image: image}})
	expect(2, "during a retry")
	fail("on-n2")
	expect(1, "after the retry")
	m.observe(Event{PodGone: "on-n2"})
	expect(1, "after a pod in back-off is gone")
	m.observe(Event{PodGone: "on-n1"})
	expect(0, "after the pod that pulled is gone")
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
	m.now = m.now.Add(servedAfter)
	if _, brief := m.engine.Brief(m.now); brief {
		t.Error("the decision is brief when the image is served")
	}
	if d := m.decide(); len(d.Releases) != 1 {
		t.Errorf("releases %+v, want those that wait", d.Releases)
	}
}

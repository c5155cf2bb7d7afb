package engine

import (
	"fmt"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

func TestAnotherRegistrysQuotaCausesNoLookAtThrottledPods(t *testing.T) {
	t.Parallel()
	const pods = 3
	m := newMachine(100, time.Hour, pods, quota.Settings{})
	m.observe(Event{Account: &Account{ID: "quay", Host: "quay.io"}})
	m.observe(Event{Abilities: &Abilities{Evict: true}})
	m.group("logs", "shop", core.ClassRollout)
	for i := range pods {
		id := m.create("logs")
		node := core.NodeID(fmt.Sprint("n", i))
		m.observe(Event{Pod: &Pod{ID: id, Group: "logs", Phase: PodBound, Node: node, Created: m.now}})
		m.observe(Event{Failed: &PullFailed{Pod: id, Image: m.pods[id].image, Account: hub, At: m.now, Failure: feedback.Failure{Class: feedback.Throttled}}})
	}
	for range 5 {
		m.advance(10 * time.Second)
		m.answer(hub, 429, 0)
		m.observe(Event{ProbeResult: &ProbeResult{Account: "quay", Observation: quota.Observation{SentAt: m.now, Status: 200}}})
	}
	d := m.engine.Decide(m.now)
	if free := m.engine.bookings.retries.freeUnits(m.now, d.Accounts); d.FailingPods != pods || len(free) != 1 || free["quay"] == 0 {
		t.Fatalf("%d pods fail and the free units are %v, want %d pods and units on quay alone", d.FailingPods, free, pods)
	}

	clear(m.engine.cluster.groups["logs"].bound.pods) // a look at any of them panics
	evictionPlanner{cycle: &m.engine.last.cycle, retries: &m.engine.bookings.retries}.retryPulls()
}

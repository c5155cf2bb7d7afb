package engine

import (
	"fmt"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

// 200 workloads of one pod each wait in one namespace, and a younger one in another. The account has 5 units.
func TestABacklogIsServedByAgeAndExplained(t *testing.T) {
	t.Parallel()
	const workloads = 200
	m := newMachine(5, time.Hour, 4, quota.Settings{})
	for i := range 4 {
		m.observe(Event{Spare: &Spare{Node: core.NodeID(fmt.Sprint("n", i)), Pods: 100}})
	}
	add := func(name, namespace string) {
		events := m.groupEvents(name, namespace, core.ClassRollout)
		events[1].Group.Workload = "Deployment/" + namespace + "/" + name
		events[1].Group.Follow = &Follow{MinNodes: 3, Nominate: true}
		m.observe(events[0])
		m.observe(events[1])
		m.create(name)
		m.advance(time.Second)
	}
	for i := workloads; i > 0; i-- { // the oldest has the last name
		add(fmt.Sprintf("g%03d", i), "shop")
	}
	add("mail", "mail")
	m.advance(11 * time.Minute)
	m.probe()
	d := m.decide()

	if got, want := len(m.engine.last.turn.backlog), workloads-5-plannedBeyondQuota; got != want {
		t.Errorf("%d groups are in the backlog, want %d", got, want)
	}
	released := map[core.GroupID]bool{}
	for _, r := range d.Releases {
		released[r.Group] = true
	}
	for _, id := range []core.GroupID{"mail", "g200", "g199", "g198", "g197"} {
		if !released[id] {
			t.Errorf("%s is not among the releases %v", id, released)
		}
	}
	if len(d.Holds) != workloads-4 || d.Accounts[0].Held != workloads-4 || d.Accounts[0].Demand != workloads+1 {
		t.Fatalf("%d holds and the account %+v, want %d held pods and a demand of all", len(d.Holds), d.Accounts[0], workloads-4)
	}
	for i, h := range d.Holds {
		want := core.GroupID(fmt.Sprintf("g%03d", workloads-4-i))
		if h.Group != want || h.Ahead != i || h.Need != 1 || h.Reason != core.WaitingForBudget || h.Expected.IsZero() {
			t.Fatalf("hold %d is %+v, want %s waiting for one unit behind %d pods", i, h, want, i)
		}
	}
}

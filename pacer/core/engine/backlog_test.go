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

	if got, want := len(m.engine.last.cycle.backlog), workloads-5-plannedBeyondQuota; got != want {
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

// 100 workloads each run on two full nodes, and grow by 12 pods. The other nodes take 4 pods each, so a workload needs 3 pulls. The
// quota is spent.
func TestScaleUpsWithoutAPlaceAreBacklog(t *testing.T) {
	t.Parallel()
	const workloads, pods, pulls = 100, 12, 3
	m := newMachine(1, time.Hour, 8, quota.Settings{})
	for i := 2; i < 8; i++ {
		m.observe(Event{Spare: &Spare{Node: core.NodeID(fmt.Sprint("n", i)), Pods: 4}})
	}
	for _, node := range []core.NodeID{"n0", "n1"} {
		m.observe(Event{Spare: &Spare{Node: node}})
	}
	for i := range workloads {
		name := fmt.Sprintf("g%03d", i)
		events := m.groupEvents(name, "shop", core.ClassRollout)
		events[1].Group.Workload = "Deployment/shop/" + name
		events[1].Group.Follow = &Follow{MinNodes: 3, Nominate: true}
		m.observe(events[0])
		m.observe(events[1])
		for _, node := range []core.NodeID{"n0", "n1"} {
			m.observe(Event{Pod: &Pod{ID: core.PodID(name + "-" + string(node)), Group: core.GroupID(name), Node: node, Phase: PodPulled}})
		}
		for range pods {
			m.create(name)
		}
		m.advance(time.Second)
	}
	m.advance(11 * time.Minute)
	m.observe(Event{ProbeResult: &ProbeResult{Account: hub, Observation: quota.Observation{SentAt: m.now, Status: 200,
		Header: quota.Header{Limit: 1, HasLimit: true, HasRemaining: true, Window: time.Hour}}}})
	d := m.decide()

	if got, want := len(m.engine.last.cycle.backlog), workloads-plannedBeyondQuota; got != want {
		t.Errorf("%d groups are in the backlog, want %d", got, want)
	}
	if len(d.Holds) != workloads {
		t.Fatalf("%d groups are held, want %d", len(d.Holds), workloads)
	}
	for _, h := range d.Holds {
		if h.Need != pulls {
			t.Fatalf("%s needs %d units, want %d whether it is planned or not", h.Group, h.Need, pulls)
		}
	}

	m.observe(Event{Spare: &Spare{Node: "n0", Pods: 1}})
	if m.decide(); len(m.engine.last.cycle.backlog) > 0 {
		t.Errorf("%d groups are in the backlog although a node with their images has room", len(m.engine.last.cycle.backlog))
	}
}

package engine

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

// Half of the pods run on n0, and the others are leaving n2. That counts for nothing if it is cordoned, or old while nodes are
// replaced. So the last unit that the registry has brings the image to a second node, and no node gets more than half.
func TestNodesThatGoAreNoSpread(t *testing.T) {
	t.Parallel()
	for name, going := range map[string]Event{
		"cordoned": {Pool: &Pool{ID: "all", Nodes: []core.NodeID{"n0", "n1"}}},
		"old":      {NodeGone: "n4"},
	} {
		m := followed(100, 1, 5, 30)
		m.observe(Event{Node: &Node{ID: "n0", Created: m.now, Images: []core.Image{"web"}}})
		m.observe(Event{Node: &Node{ID: "n1", Created: m.now}})
		m.observe(going)
		m.observe(Event{Group: &Group{ID: "other", Pool: "all", Images: []ImageUse{{Image: "other", Accounts: []core.AccountID{hub}}}}})
		m.observe(Event{Pod: &Pod{ID: "reserves-the-unit", Group: "other", Phase: PodBound, Node: "n3"}})
		m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassRollout, Lane: LaneRepair, Follow: &Follow{MinNodes: 3}}, 2)
		for i, node := range []core.NodeID{"n0", "n0", "n0", "n0", "n2", "n2"} {
			m.observe(Event{Pod: &Pod{ID: core.PodID(fmt.Sprint("runs-", i)), Group: "web", Phase: PodPulled, Node: node}})
		}
		if pods, _ := sentTo(m.decide(), "web"); pods["n1"] != 2 {
			t.Errorf("%s: they go to %v, want both to n1", name, pods)
		}
	}
}

// While old nodes are replaced by new ones, lost pods go to the new: on the others they would have to move again.
func TestLostPodsGoToNodesThatStay(t *testing.T) {
	t.Parallel()
	m := newMachine(100, time.Hour, 0, quota.Settings{})
	ids := []core.NodeID{"old0", "old1", "old2", "new0"}
	for _, id := range ids {
		n := &Node{ID: id, Images: []core.Image{"web"}}
		if id == "new0" {
			n.Images, n.Created = nil, m.now
		}
		m.observe(Event{Node: n})
		m.spare(id, 30)
	}
	m.observe(Event{Pool: &Pool{ID: "all", Nodes: ids}})
	for range 80 {
		m.charged = append(m.charged, m.now)
	}
	m.advance(10 * time.Second)
	m.probe()
	m.observe(Event{NodeGone: "old0"})
	m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassRollout, Lane: LaneRepair, Follow: &Follow{MinNodes: 3}}, 1)
	if pods, _ := sentTo(m.decide(), "web"); pods["new0"] != 1 {
		t.Errorf("it goes to %v, want new0", pods)
	}
}

// drained is a machine with eight pods of web, four on n0 and four that a drain takes from n1. Their successors are held.
func drained(left core.Units, evicted func(m *machine, p Pod)) *machine {
	m := followed(100, left+2, 4, 30)
	m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassRollout, Lane: LaneRepair, Follow: &Follow{MinNodes: 3}}, 0)
	for i := range 8 {
		p := Pod{ID: core.PodID(fmt.Sprint("runs-", i)), Group: "web", Phase: PodPulled, Node: core.NodeID(fmt.Sprint("n", i/4))}
		if m.observe(Event{Pod: &p}); i >= 4 {
			evicted(m, p)
			m.observe(Event{Pod: &Pod{ID: "next-" + p.ID, Group: "web", Phase: PodGated, Created: m.now}})
		}
	}
	m.observe(Event{Pool: &Pool{ID: "all", Nodes: []core.NodeID{"n0", "n2", "n3"}}})
	return m
}

// Evicted pods take their grace period to end. Half of the workload is 4 pods meanwhile, and not 6 of 12.
func TestPodsThatEndMakeNoHalfLarger(t *testing.T) {
	t.Parallel()
	m := drained(1, func(m *machine, p Pod) {
		p.Terminating = true
		m.observe(Event{Pod: &p})
	})
	if pods, _ := sentTo(m.decide(), "web"); pods["n0"] > 0 || pods["n2"]+pods["n3"] != 4 {
		t.Errorf("they go to %v, want none beside the four on n0", pods)
	}
}

// n1 pulled the image, was drained and takes pods again. Its kubelet does not list the image yet, and the leader changes.
func TestTheNextEngineKnowsImagesThatNodesDoNotListYet(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		after time.Duration
		anew  bool // another node has the name now
		warm  bool
	}{
		"at once":                     {5 * time.Second, false, true},
		"it would be listed by now":   {2 * time.Minute, false, false},
		"a new node of the same name": {5 * time.Second, true, false},
	} {
		m := drained(0, func(m *machine, p Pod) { m.observe(Event{PodGone: p.ID}) })
		now, n1 := m.now.Add(tc.after), &Node{ID: "n1"}
		if tc.anew {
			n1.Created = now
		}
		next := New(Config{})
		next.Restore(now, m.engine.Export())
		next.Replace(now, World{Events: []Event{m.world.Events[0], {Node: n1}, {Group: &m.engine.cluster.groups["web"].Group}}})
		if pulls := next.Pulls("web", "n1"); (len(pulls) == 0) != tc.warm {
			t.Errorf("%s: a pod on n1 needs the pulls %v, want none: %t", name, pulls, tc.warm)
		}
	}
}

// The last probe result is a minute old and shows units. The successors of drained pods wait for the next one, 2 s at most,
// and then go where they can start: builds may have taken all units meanwhile.
func TestRepairsGoByANewReading(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		then  func(m *machine)
		pulls bool
	}{
		"units are left": {(*machine).probe, true},
		"builds took them": {func(m *machine) {
			m.charged = append(m.charged, slices.Repeat([]time.Time{m.now}, int(m.remaining()))...)
			m.probe()
		}, false},
		"no answer comes": {func(m *machine) { m.now = m.now.Add(readingWithin) }, false},
		"a pull is refused": {func(m *machine) {
			m.observe(Event{Failed: &PullFailed{Image: "other", Account: hub, At: m.now, Failure: throttled}})
		}, false},
	} {
		m := drained(20, func(m *machine, p Pod) {
			m.observe(Event{PodGone: p.ID})
			if p.ID == "runs-4" {
				m.now = m.now.Add(time.Minute)
			}
		})
		m.runWebElsewhere(56) // 8 of 64 on a node are a sound spread
		d := m.decide()
		if len(d.Releases) > 0 || d.Holds[0].Reason != core.WaitingForReading || d.Probes[0].At.After(m.now) || d.Wake.After(m.now.Add(readingWithin)) {
			t.Fatalf("%s: %+v, want a probe now, and a look at the pods within 2 s", name, d)
		}
		tc.then(m)
		if pods, _ := sentTo(m.decide(), "web"); (pods["n0"] < 4) != tc.pulls || pods["n0"]+pods["n2"]+pods["n3"] != 4 {
			t.Errorf("%s: they go to %v, want all 4, and some to a node that pulls: %t", name, pods, tc.pulls)
		}
	}
}

// A repair that joins the pull of its sibling costs nothing, whatever the next probe result says. While it waited for that, the pods
// of other workloads could take the node's last places, and it would need a pull of its own.
func TestRepairsThatShareAPullWaitForNoReading(t *testing.T) {
	t.Parallel()
	m := followed(100, 1, 3, 0)
	m.spare("n0", 2)
	m.now = m.now.Add(time.Minute)
	m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassRollout, Lane: LaneRepair, Follow: &Follow{MinNodes: 3}}, 2)
	m.runWebElsewhere(2)
	if pods, units := sentTo(m.decide(), "web"); pods["n0"] != 2 || units != 1 {
		t.Errorf("they go to %v for %d units, want both to n0 for the price of one pull", pods, units)
	}
}

// Eight pods ran in pairs, and one node is lost. The next pull is at most 90 s away, which is below the price of a third pod on a node.
func TestAReplacementIsNotThrottledBecausePaceSavedPulls(t *testing.T) {
	t.Parallel()
	for packedByPace, wantUnits := range map[bool]core.Units{true: 0, false: 1} {
		m := followed(12, 0, 8, 30)
		m.window = 90 * time.Second
		m.runWeb(6, 2, packedByPace)
		m.likeWeb("repair", func(g *Group) { g.Lane = LaneRepair })
		m.create("repair")
		m.create("repair")
		m.probe()
		if pods, units := sentTo(m.decide(), "repair"); units != wantUnits || (packedByPace && len(pods) != 2) {
			t.Errorf("packed by Pace: %t: the pods go to %v for %d units, want %d units", packedByPace, pods, units, wantUnits)
		}
	}
}

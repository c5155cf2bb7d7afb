package engine

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// One pod runs on n0, the only node with the image, and the next pull is an hour away.
func TestAStatefulPodJoinsNoSibling(t *testing.T) {
	t.Parallel()
	for name, g := range map[string]Group{
		"a scale-up":                    {Follow: &Follow{MinNodes: 3, Nominate: true}},
		"a repair":                      {Follow: &Follow{MinNodes: 3, Nominate: true}, Lane: LaneRepair},
		"a rollback":                    {Follow: &Follow{MinNodes: 3, Nominate: true}, Lane: LaneRollback},
		"a rollout":                     {Follow: &Follow{MinNodes: 3, Nominate: true}, Revision: "2"},
		"one node is enough":            {Follow: &Follow{MinNodes: 1, Nominate: true}},
		"a repair that only prefers n0": {Lane: LaneRepair},
	} {
		m := followed(100, 0, 3, 9)
		m.haveWeb("n0")
		g.ID = "web"
		g.Workload = "StatefulSet/shop/db"
		g.Class = core.ClassRollout
		g.Stateful = true
		m.groupAs(g, 1)
		m.groupAs(Group{ID: "running", Workload: g.Workload, Stateful: true}, 0)
		m.leap(m.create("running"), "n0")
		m.now = m.now.Add(readingWithin)
		for _, r := range m.decide().Releases {
			if r.Node == "n0" || slices.Contains(r.Nodes, "n0") {
				t.Errorf("%s: a pod is sent to its sibling: %+v", name, r)
			}
		}
	}
}

// Three nodes have the image and no pod. If the scheduler rejected two choices, a common second choice would get both pods.
func TestStatefulPodsHaveNoSecondChoice(t *testing.T) {
	t.Parallel()
	m := followed(100, 0, 6, 9)
	m.haveWeb("n0", "n1", "n2")
	m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassRollout, Stateful: true, Follow: &Follow{MinNodes: 3, Nominate: true}}, 4)
	d := m.decide()
	if pods, _ := sentTo(d, "web"); !maps.Equal(pods, map[core.NodeID]int{"n0": 1, "n1": 1, "n2": 1}) {
		t.Errorf("the pods go to %v, want one to each node with the image", pods)
	}
	for _, r := range d.Releases {
		if !slices.Equal(r.Nodes, []core.NodeID{r.Node}) {
			t.Errorf("the pod for %s prefers %v", r.Node, r.Nodes)
		}
	}
}

func TestAStatefulReplacementReturnsToItsNodeUnlessASiblingRunsThere(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		siblingsOn []core.NodeID
		want       core.NodeID
	}{
		"its sibling runs elsewhere": {siblingsOn: []core.NodeID{"n1"}, want: "n0"},
		"its sibling runs there":     {siblingsOn: []core.NodeID{"n0"}, want: ""},
		"each node has a sibling":    {siblingsOn: []core.NodeID{"n0", "n1"}, want: "n0"},
	} {
		m := followed(100, 0, 2, 9)
		m.haveWeb("n0")
		m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassRollout, Stateful: true}, 0)
		for _, node := range tc.siblingsOn {
			m.leap(m.create("web"), node)
		}
		m.observe(Event{Pod: &Pod{ID: "next", Group: "web", Phase: PodGated, Created: m.now, Prepared: "n0"}})
		if pods, _ := sentTo(m.decide(), "web"); !maps.Equal(pods, map[core.NodeID]int{tc.want: 1}) {
			t.Errorf("%s: the replacement goes to %v, want %q", name, pods, tc.want)
		}
	}
}

// Two of three pods are lost, and the probe that their successors wait for never comes. Sharing a node for good would let the next
// step of an upgrade take most of the workload.
func TestARepairWithoutAProbeResultStillPaysThePriceOfPacking(t *testing.T) {
	t.Parallel()
	m := followed(100, 20, 4, 9)
	m.haveWeb("n0", "n1")
	m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassRollout, Lane: LaneRepair, Follow: &Follow{MinNodes: 3}}, 0)
	m.leap(m.create("web"), "n0")
	m.now = m.now.Add(time.Minute)
	m.create("web")
	m.create("web")
	m.now = m.now.Add(readingWithin)
	if pods, _ := sentTo(m.decide(), "web"); len(pods) != 2 || pods["n0"] > 0 {
		t.Errorf("the pods go to %v, want two nodes other than n0", pods)
	}
}

// A probe finds 2 pulls left, a rollout uses both, and a drain then evicts the leader and pods of the workload. The window is short, so
// a forecast counts for only 18 s, which is below the price of a third pod on a node.
func TestANewLeaderSendsNoRepairToPullWithUnitsThatWereSpent(t *testing.T) {
	t.Parallel()
	m := followed(10, 2, 6, 9)
	m.window = 3 * time.Minute
	m.probe()
	m.now = m.now.Add(4 * time.Second)
	m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassRollout, Lane: LaneRepair, Follow: &Follow{MinNodes: 3}}, 0)
	for _, node := range []core.NodeID{"n0", "n0", "n0", "n1", "n1", "n1"} {
		id := m.create("web")
		m.pods[id].Placed = true
		m.leap(id, node)
	}
	m.decide()
	m.haveWeb("n0", "n1")
	m.now = m.now.Add(10 * time.Second)

	written := m.engine.Export()
	world := World{Events: slices.Clone(m.world.Events)}
	for _, record := range m.trace {
		if ev := record.Event; ev != nil && ev.ProbeResult == nil && (ev.Pod == nil || ev.Pod.Phase == PodPulled) {
			world.Events = append(world.Events, *ev)
		}
	}
	m.engine = New(Config{})
	m.engine.Restore(m.now, written)
	m.replace(world)

	m.create("web")
	m.create("web")
	if pods, units := sentTo(m.decide(), "web"); pods["n0"] != 1 || pods["n1"] != 1 || units != 0 {
		t.Errorf("the pods go to %v for %d units, want one each to n0 and n1 for none", pods, units)
	}
}

// The quota has one pull for 12 pods, of which 3 on a node are a sound spread. The next pull comes after the window.
func TestHowManyPodsShareTheOnlyNodeWithTheirImage(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		window   time.Duration
		edit     func(*Group)
		rollsOut bool
		together int
	}{
		"a scale-up that would wait an hour":     {window: time.Hour, together: 6},
		"a scale-up that would wait two minutes": {window: 2 * time.Minute, together: 3},
		"a policy that asks for one node":        {window: time.Hour, edit: func(g *Group) { g.Follow.MinNodes = 1 }, together: 6},
		"a rollout":                              {window: time.Hour, rollsOut: true, together: 3},
		"the owner forbids it":                   {window: time.Hour, edit: func(g *Group) { g.Owner.NeverPack = true }, together: 1},
		"a Job":                                  {window: time.Hour, edit: func(g *Group) { g.Follow.Transient = true }, together: 12},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := followed(100, 1, 15, 30)
			m.window = tc.window
			m.probe()
			if tc.rollsOut {
				m.groupAs(Group{ID: "old", Workload: "web", Revision: "1"}, 0)
				m.observe(Event{Pod: &Pod{ID: "old-1", Group: "old", Phase: PodPulled, Node: "n14", Created: m.now}})
			}
			g := Group{ID: "web", Workload: "web", Revision: "2", Class: core.ClassRollout, Follow: &Follow{MinNodes: 3}}
			if tc.edit != nil {
				tc.edit(&g)
			}
			m.groupAs(g, 12)
			went := map[core.NodeID]int{}
			warned := false
			for range 9 {
				d := m.decide()
				warned = warned || slices.ContainsFunc(d.Releases, func(r Release) bool { return r.Concentrates })
				m.carryOut(d)
				for _, id := range m.phase(PodUnbound, every) {
					went[m.pods[id].to]++
					m.leap(id, m.pods[id].to)
				}
				m.advance(10 * time.Second)
				m.probe()
			}
			wantWarning := tc.together == 6
			if got := slices.Collect(maps.Values(went)); !slices.Equal(got, []int{tc.together}) || warned != wantWarning {
				t.Errorf("pods went to %v with a warning: %t, want %d on one node and %t", went, warned, tc.together, wantWarning)
			}
		})
	}
}

// Only n0 has the image, and the pulls on all other nodes are throttled, so the plan has no other node.
func TestNodesThatFailToPullAreNoReasonToPackFurther(t *testing.T) {
	t.Parallel()
	for _, lane := range []Lane{LaneNormal, LaneRepair, LaneRollback} {
		m := followed(100, 0, 4, 30)
		m.haveWeb("n0")
		m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassRollout, Lane: lane, Follow: &Follow{MinNodes: 3}}, 0)
		for _, node := range []core.NodeID{"n1", "n2", "n3"} {
			m.refusedOn(node, "web", 1)
		}
		for range 7 {
			m.create("web")
		}
		m.probe()
		if pods, _ := sentTo(m.decide(), "web"); pods["n0"] != 5 {
			t.Errorf("lane %q: the pods go to %v, want half of the 10 on n0", lane, pods)
		}
	}
}

func TestEachFurtherPodOnANodeHasALowerDeletionCost(t *testing.T) {
	t.Parallel()
	for transient, want := range map[bool][]int{false: {-3, -2, -2, -1, -1, 0}, true: make([]int, 6)} {
		m := followed(100, 0, 6, 30)
		m.haveWeb("n0", "n1")
		m.follower("web", Follow{MinNodes: 3, Transient: transient}, 0)
		m.leap(m.create("web"), "n0")
		for range 6 {
			m.create("web")
		}
		var costs []int
		for _, r := range m.decide().Releases {
			for i := range r.Count {
				costs = append(costs, r.DeletionCost(i))
			}
		}
		if slices.Sort(costs); !slices.Equal(costs, want) {
			t.Errorf("pods of a Job: %t: the costs are %v, want %v", transient, costs, want)
		}
	}
}

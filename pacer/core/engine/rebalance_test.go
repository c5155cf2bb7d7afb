package engine

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/learner"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// crowded is a machine with eight running pods of web. The first node has onFirst of them, the second has the others. Pace
// chose their nodes.
func crowded(limit, left core.Units, onFirst int, edit func(i int, p *Pod)) *machine {
	m := followed(limit, left, 6, 30)
	m.observe(Event{Node: &Node{ID: "n0", Zone: "a", Images: []core.Image{"web"}}})
	m.observe(Event{Node: &Node{ID: "n1", Zone: "b", Images: []core.Image{"web"}}})
	m.groupAs(Group{ID: "web", Workload: "Deployment/shop/web", Revision: "1", Class: core.ClassRollout, Follow: &Follow{MinNodes: 3, Rebalance: true}}, 0)
	for i := range 8 {
		p := &Pod{ID: core.PodID(fmt.Sprintf("web-%d", i)), Group: "web", Phase: PodPulled, Created: m.now, Node: "n0", Placed: true}
		if i >= onFirst {
			p.Node = "n1"
		}
		edit(i, p)
		m.observe(Event{Pod: p})
	}
	m.advance(QuietFor)
	m.probe()
	m.decide()
	return m
}

// Eight pods stand on two of six nodes, and pairs would be sound. Their images come to two more nodes first, from pulls that nobody needs. A pod moves as
// soon as a node has the images where it can stay, one at a time, and only if Pace chose its node.
func TestCrowdedWorkloadsSpreadAgain(t *testing.T) {
	t.Parallel()
	same := func(int, *Pod) {}
	for name, tc := range map[string]struct {
		left    core.Units
		onFirst int
		edit    func(i int, p *Pod)
		moves   bool
		copies  int // on how many nodes the images should be
		nodes   int // on how many it is said to stand; 0: it is not crowded
	}{
		"four on each: images first":            {100, 4, same, false, 4, 2},
		"units for one more node":               {51, 4, same, false, 3, 2},
		"half of the limit is used":             {50, 4, same, false, 0, 2},
		"six and two: one moves beside the two": {50, 6, same, true, 0, 2},
		"the scheduler chose":                   {100, 6, func(_ int, p *Pod) { p.Placed = false }, false, 0, 0},
		"one is still starting": {100, 6, func(i int, p *Pod) {
			if i == 7 {
				p.Phase = PodBound
			}
		}, false, 0, 2},
		"four, three and one: one moves beside the one": {100, 4, func(i int, p *Pod) {
			if i == 7 {
				p.Node = "n2"
			}
		}, true, 0, 3},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := crowded(100, tc.left, tc.onFirst, tc.edit)
			copies, got := m.engine.Rebalance(m.now)
			if want := []Copies{{"Deployment/shop/web", "1", tc.copies}}; !slices.Equal(copies, want[:min(tc.copies, 1)]) {
				t.Errorf("copies: %+v, want them on %d nodes", copies, tc.copies)
			}
			if len(got) != min(tc.nodes, 1) {
				t.Fatalf("crowded: %+v, want %d", got, min(tc.nodes, 1))
			}
			for _, c := range got {
				if (c.Move != "") != tc.moves || c.Nodes != tc.nodes || c.Spread < 4 {
					t.Errorf("crowded: %+v, want it on %d of at least 4 nodes, and a pod to move: %t", c, tc.nodes, tc.moves)
				}
			}
		})
	}
}

// Throttled pods were moved to two nodes, and the registry reports no limit. Their images go to two more nodes once it
// has throttled nothing for ten minutes.
func TestWorkloadsSpreadAgainOnARegistryThatReportsNoLimit(t *testing.T) {
	t.Parallel()
	m := crowded(100, 100, 4, func(int, *Pod) {})
	m.reportNoLimit()
	m.observe(Event{Failed: &PullFailed{Image: "web", Account: hub, At: m.now, Failure: throttled}})
	m.passWithoutLimit(QuietFor - time.Minute)
	if copies, _ := m.engine.Rebalance(m.now); len(copies) > 0 {
		t.Errorf("copies %+v right after a 429, want none", copies)
	}
	m.passWithoutLimit(time.Minute)
	if copies, _ := m.engine.Rebalance(m.now); len(copies) != 1 || copies[0].Nodes != 4 {
		t.Errorf("copies %+v, want them on 4 nodes", copies)
	}
}

func TestNothingIsPrePulledSoonAfterAStall(t *testing.T) {
	t.Parallel()
	m := crowded(100, 100, 4, func(int, *Pod) {})
	m.reportNoLimit()
	m.engine.cluster.accountList[0].learner.Stalled(m.now, learner.Stall{})
	m.passWithoutLimit(QuietFor - time.Minute)
	if copies, _ := m.engine.Rebalance(m.now); len(copies) > 0 {
		t.Errorf("copies %+v right after a stall, want none", copies)
	}
	m.passWithoutLimit(time.Minute)
	if copies, _ := m.engine.Rebalance(m.now); len(copies) != 1 {
		t.Errorf("copies %+v after %v without a stall, want those of one workload", copies, QuietFor)
	}
}

// Six of eight pods are on one node, and another node has their image.
func TestProtectedPodsAreNotMoved(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		unprotected int // the only pod that may be evicted; -1: none
		want        core.PodID
	}{
		"all are protected":       {unprotected: -1},
		"the youngest one is not": {unprotected: 5, want: "web-5"},
	} {
		m := crowded(100, 100, 6, func(i int, p *Pod) { p.Protected = i != tc.unprotected })
		copies, got := m.engine.Rebalance(m.now)
		stays := tc.want == ""
		if len(got) != 1 || got[0].Move != tc.want || got[0].Protected != stays || got[0].Stays != stays || len(copies) > 0 {
			t.Errorf("%s: crowded %+v and copies %+v, want %q to move and no copies", name, got, copies, tc.want)
		}
	}
}

// Forty workloads could move a pod, and every eviction is rejected. Each gets its turn while the others back off.
func TestCrowdedWorkloadsTakeTurns(t *testing.T) {
	t.Parallel()
	m := followed(100, 100, 2, 30)
	m.observe(Event{Node: &Node{ID: "n1", Images: []core.Image{"web"}}})
	m.observe(Event{Abilities: &Abilities{Evict: true, Gate: true}})
	for i := range 40 {
		g := m.engine.cluster.groups[m.rebalanced(fmt.Sprint("w", i))].Group
		g.Mode = Enforce
		g.Owner = Owner{Replaces: true, Gated: true, Settled: true}
		m.observe(Event{Group: &g})
		for k := range 2 {
			m.observe(Event{Pod: &Pod{ID: core.PodID(fmt.Sprint(g.ID, "-", k)), Group: g.ID, Phase: PodPulled, Node: "n0", Placed: true}})
		}
	}
	moved := map[core.PodID]bool{}
	for range 8 {
		m.advance(MovesEvery)
		evictions := m.decide().Evictions
		if len(evictions) > maxEvictions {
			t.Fatalf("%d pods move at once, want at most %d", len(evictions), maxEvictions)
		}
		for _, e := range evictions {
			moved[e.Pod] = true
			m.observe(Event{Evicting: &e})
			m.observe(Event{NotEvicted: &NotEvicted{Pod: e.Pod, Rejected: true}})
		}
	}
	if len(moved) != 40 {
		t.Errorf("only %v got a turn", moved)
	}
}

// A node may have a quarter of the pods, up to their square root: 2 of 8, 3 of 12, and 6 of 36.
func TestASoundSpreadIsNotRebalanced(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ pods, together, want int }{{6, 2, 1}, {8, 2, 0}, {9, 3, 1}, {12, 3, 0}, {30, 6, 1}, {36, 6, 0}} {
		m := followed(100, 100, c.pods, 30)
		m.reportNoLimit()
		m.engine.cluster.accountList[0].Learn = true
		g := m.rebalanced("web")
		for i := range c.pods {
			node := core.NodeID(fmt.Sprint("n", i/c.together))
			m.observe(Event{Pod: &Pod{ID: core.PodID(fmt.Sprint("p", i)), Group: g, Phase: PodPulled, Node: node, Placed: true}})
		}
		if _, got := m.engine.Rebalance(m.now); len(got) != c.want {
			t.Errorf("%d pods, %d on each node: %d workloads are concentrated, want %d", c.pods, c.together, len(got), c.want)
		}
	}
}

// rebalanced adds a Deployment of the image web whose pods may move.
func (m *machine) rebalanced(name string) core.GroupID {
	m.groupAs(Group{ID: "web", Workload: "Deployment/shop/" + name, Class: core.ClassRollout, Follow: &Follow{MinNodes: 3, Rebalance: true}}, 0)
	g := m.engine.cluster.groups["web"].Group
	g.ID = core.GroupID(name)
	m.observe(Event{Group: &g})
	return g.ID
}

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

// The pod that replaces a moved one goes where its images were brought, though the limit is far.
func TestAMovedPodGoesToItsImage(t *testing.T) {
	t.Parallel()
	m := followed(1000, 1000, 6, 30)
	m.observe(Event{Node: &Node{ID: "n4", Zone: "b", Images: []core.Image{"web"}}})
	m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassRollout, Lane: LaneRepair, Follow: &Follow{MinNodes: 3}}, 0)
	m.observe(Event{Pod: &Pod{ID: "web-1", Group: "web", Phase: PodGated, Created: m.now, Moved: true}})
	if pods, _ := sentTo(m.decide(), "web"); pods["n4"] != 1 {
		t.Errorf("it goes to %v, want n4", pods)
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

// Others took 40 pulls in a minute. The margin for them grows with the age of a reading, and nobody asks for a new one
// while nothing waits. Copies wait at their gate for as long as that margin lasts, so it must not keep them from coming.
func TestTheMarginForOthersKeepsNoWorkloadCrowded(t *testing.T) {
	t.Parallel()
	m := crowded(100, 100, 4, func(int, *Pod) {})
	m.charged = append(m.charged, slices.Repeat([]time.Time{m.now}, 40)...)
	m.advance(time.Minute)
	m.probe()
	m.decide()
	m.advance(5 * time.Minute)
	// 10 units are above half of the limit, and two more nodes need one each.
	if copies, _ := m.engine.Rebalance(m.now); len(copies) != 1 || copies[0].Nodes != 4 {
		t.Errorf("copies: %+v, want them on 4 nodes", copies)
	}
}

// A pull failed, and nobody wants another. After a refusal copies come as soon as a reading shows units. After a timeout a
// reading proves nothing.
func TestARefusalKeepsNoWorkloadCrowded(t *testing.T) {
	t.Parallel()
	for class, want := range map[feedback.Class]int{feedback.Throttled: 1, feedback.Timeout: 0} {
		m := crowded(100, 100, 4, func(int, *Pod) {})
		m.engine.breakers.openAccount(m.now, m.engine.cluster.accounts[hub], m.now, feedback.Cause{Class: class}, 0)
		m.advance(time.Minute)
		m.probe()
		if state := m.decide().Accounts[0].Breaker.State; state != feedback.Trying {
			t.Fatalf("%s: the breaker is %q", class, state)
		}
		if copies, _ := m.engine.Rebalance(m.now); len(copies) != want {
			t.Errorf("%s: copies are %+v, want %d", class, copies, want)
		}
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

// The last reading is a minute old and shows units. The successors of drained pods wait for the next one, 2 s at most,
// and then go where they can start: builds may have taken all units meanwhile.
func TestRepairsGoByANewReading(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		then   func(m *machine)
		onWarm int
	}{
		"units are left": {(*machine).probe, 0},
		"builds took them": {func(m *machine) {
			m.charged = append(m.charged, slices.Repeat([]time.Time{m.now}, int(m.remaining()))...)
			m.probe()
		}, 4},
		"no answer comes": {func(m *machine) { m.now = m.now.Add(readingWithin) }, 4},
		"a pull is refused": {func(m *machine) {
			m.observe(Event{Failed: &PullFailed{Image: "other", Account: hub, At: m.now, Failure: throttled}})
		}, 4},
	} {
		m := drained(20, func(m *machine, p Pod) {
			m.observe(Event{PodGone: p.ID})
			if p.ID == "runs-4" {
				m.now = m.now.Add(time.Minute)
			}
		})
		d := m.decide()
		if len(d.Releases) > 0 || d.Holds[0].Reason != core.WaitingForReading || d.Probes[0].At.After(m.now) || d.Wake.After(m.now.Add(readingWithin)) {
			t.Fatalf("%s: %+v, want a probe now, and a look at the pods within 2 s", name, d)
		}
		tc.then(m)
		if pods, _ := sentTo(m.decide(), "web"); pods["n0"] != tc.onWarm || pods["n0"]+pods["n2"]+pods["n3"] != 4 {
			t.Errorf("%s: they go to %v, want all 4, and %d of them to n0", name, pods, tc.onWarm)
		}
	}
}

// A repair that joins the pull of its sibling costs nothing, whatever the next reading says. While it waited for that, the pods
// of other workloads could take the node's last places, and it would need a pull of its own.
func TestRepairsThatShareAPullWaitForNoReading(t *testing.T) {
	t.Parallel()
	m := followed(100, 1, 3, 0)
	m.spare("n0", 2)
	m.now = m.now.Add(time.Minute)
	m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassRollout, Lane: LaneRepair, Follow: &Follow{MinNodes: 3}}, 2)
	if pods, units := sentTo(m.decide(), "web"); pods["n0"] != 2 || units != 1 {
		t.Errorf("they go to %v for %d units, want both to n0 for the price of one pull", pods, units)
	}
}

// All pods run on n0, which is full, and n1 has 4 places. That is enough for a cluster of 8 pods, and too little for one of 9.
func TestSpareCopiesNeedCapacityForHalfAsManyPodsAgain(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ others, copies int }{
		"4 places for 8 pods": {6, 1},
		"4 places for 9 pods": {7, 0},
	} {
		m := followed(100, 100, 2, 0)
		m.spare("n1", 4)
		m.observe(Event{Node: &Node{ID: "n0", Zone: "a", Images: []core.Image{"web", "other"}}})
		m.follower("web", Follow{MinNodes: 3, Spare: true}, 0)
		m.follower("other", Follow{MinNodes: 3}, 0)
		for group, pods := range map[core.GroupID]int{"web": 2, "other": tc.others} {
			for i := range pods {
				m.observe(Event{Pod: &Pod{ID: core.PodID(fmt.Sprint(group, "-", i)), Group: group, Phase: PodPulled, Created: m.now.Add(-time.Hour), Node: "n0"}})
			}
		}
		m.advance(spareAfterPulls)
		m.probe()
		if copies, _ := m.engine.Rebalance(m.now); len(copies) != tc.copies {
			t.Errorf("%s: copies %+v, want %d", name, copies, tc.copies)
		}
	}
}

// A rollout of everything costs a pull for web, and one for each node of agent. All 100 pulls are left, and a copy costs one.
func TestSpareCopiesLeaveHalfOfTheLimitAfterARolloutOfEverything(t *testing.T) {
	t.Parallel()
	for agents, want := range map[int]int{48: 1, 49: 0} {
		m := followed(100, 100, agents, 30)
		m.observe(Event{Node: &Node{ID: "n0", Zone: "a", Images: []core.Image{"web"}}})
		m.follower("web", Follow{MinNodes: 3, Spare: true}, 0)
		m.follower("agent", Follow{MinNodes: 3}, 0)
		created := m.now.Add(-time.Hour)
		m.observe(Event{Pod: &Pod{ID: "web-0", Group: "web", Phase: PodPulled, Created: created, Node: "n0"}})
		for i := range agents {
			m.observe(Event{Pod: &Pod{ID: core.PodID(fmt.Sprint("agent-", i)), Group: "agent", Phase: PodPulled, Created: created, Node: core.NodeID(fmt.Sprint("n", i))}})
		}
		m.advance(spareAfterPulls)
		m.probe()
		if copies, _ := m.engine.Rebalance(m.now); len(copies) != want {
			t.Errorf("with agent on %d nodes: copies %+v, want %d", agents, copies, want)
		}
	}
}

// A controller that has just started cannot know whether pulls went on a moment ago.
func TestSpareCopiesWaitAfterAStart(t *testing.T) {
	t.Parallel()
	m := followed(100, 100, 6, 30)
	m.observe(Event{Node: &Node{ID: "n0", Zone: "a", Images: []core.Image{"web"}}})
	m.follower("web", Follow{MinNodes: 3, Spare: true}, 0)
	m.observe(Event{Pod: &Pod{ID: "web-0", Group: "web", Phase: PodPulled, Created: m.now.Add(-time.Hour), Node: "n0"}})
	if copies, _ := m.engine.Rebalance(m.now); len(copies) > 0 {
		t.Errorf("copies at the start: %+v, want none", copies)
	}
	m.advance(spareAfterPulls)
	m.probe()
	if copies, _ := m.engine.Rebalance(m.now); len(copies) != 1 || copies[0].Nodes != 2 {
		t.Errorf("copies after two minutes: %+v, want the image on two nodes", copies)
	}
}

func TestCopiesLeaveTheQuotaOfTheNextRollout(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		limit, rollout                  core.Units
		minNodes, soundSpread, nodeLoss int
	}{
		{limit: 100, rollout: 20, minNodes: 50, soundSpread: 50, nodeLoss: 10},
		{limit: 100, rollout: 70, minNodes: 50, soundSpread: 30},
		{limit: 100, rollout: 400, minNodes: 50, soundSpread: 10},
		{limit: 10, rollout: 8, minNodes: 5}, // the other two pulls are too few to spare
	} {
		spare := spareUnits{hub: {free: tc.limit, limit: tc.limit, rollout: tc.rollout}}
		for purpose, want := range map[prePullPurpose]int{forMinNodes: tc.minNodes, forSoundSpread: tc.soundSpread, forNodeLoss: tc.nodeLoss} {
			if got := max(0, spare.pulls(Cost{Account: hub, Units: 1}, purpose)); got != want {
				t.Errorf("limit %d, rollout %d: purpose %d gets %d pulls, want %d", tc.limit, tc.rollout, purpose, got, want)
			}
		}
	}
}

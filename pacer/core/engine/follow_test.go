package engine

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/placement"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// followed is a machine with nodes in three zones that report their capacity, and an account with that many units left.
func followed(limit, left core.Units, nodes, capacity int) *machine {
	m := newMachine(limit, time.Hour, 0, quota.Settings{})
	var ids []core.NodeID
	for i := range nodes {
		id := core.NodeID(fmt.Sprintf("n%d", i))
		ids = append(ids, id)
		m.observe(Event{Node: &Node{ID: id, Zone: string(rune('a' + i%3))}})
		m.spare(id, capacity)
	}
	m.observe(Event{Pool: &Pool{ID: "all", Nodes: ids}})
	for range limit - left {
		m.charged = append(m.charged, m.now)
	}
	m.advance(10 * time.Second)
	m.probe()
	return m
}

func (m *machine) spare(node core.NodeID, pods int) {
	m.observe(Event{Spare: &Spare{Node: node, Pods: pods}})
}

// follower declares a group whose pods follow their image, and creates some.
func (m *machine) follower(name string, f Follow, pods int) {
	m.groupAs(Group{ID: core.GroupID(name), Workload: name, Class: core.ClassRollout, Follow: &f}, pods)
}

func (m *machine) groupAs(g Group, pods int) {
	image := core.Image(g.ID)
	g.Pool, g.Images = "all", []ImageUse{{Image: image, Accounts: []core.AccountID{hub}}}
	m.observe(Event{Shape: &ImageShape{Image: image, Manifests: 1}})
	m.observe(Event{Group: &g})
	for range pods {
		m.create(string(g.ID))
	}
}

// sentTo returns how many pods of a group a decision sends to each node, and what it pays.
func sentTo(d Decision, group core.GroupID) (pods map[core.NodeID]int, units core.Units) {
	pods = map[core.NodeID]int{}
	for _, r := range d.Releases {
		if r.Group != group {
			continue
		}
		pods[r.Node] += r.Count
		for _, c := range r.Cost {
			units += c.Units
		}
	}
	return pods, units
}

// The window is an hour. So a pull that the quota does not cover waits for an hour, which is above every price, and a
// shortage that is only forecast counts for 30 s, which pays for a sound spread: of 12 pods, 3 may share a node.
func TestPodsFollowTheirImageIfTheWaitIsWorthThePrice(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		limit, left    core.Units
		capacity, pods int
		follow         Follow
		nodes          int // with pods; 0: the scheduler chooses
		units          core.Units
	}{
		"plenty is left: the scheduler chooses":         {1000, 1000, 30, 12, Follow{MinNodes: 3}, 0, 12},
		"half would be left":                            {100, 62, 30, 12, Follow{MinNodes: 3}, 0, 12},
		"less would be left: as wide as leaves half":    {100, 58, 30, 12, Follow{MinNodes: 3}, 8, 8},
		"past half: a sound spread":                     {100, 50, 30, 12, Follow{MinNodes: 3}, 4, 4},
		"past half, but they prefer to be apart":        {100, 50, 30, 12, Follow{MinNodes: 3, PrefersApart: true}, 0, 12},
		"past half, and three pods":                     {100, 50, 30, 3, Follow{MinNodes: 3}, 0, 3},
		"past half, and the pods of a Job":              {100, 50, 30, 12, Follow{MinNodes: 3, Transient: true}, 3, 3},
		"as many nodes as they find room on":            {100, 6, 2, 12, Follow{MinNodes: 3}, 6, 6},
		"a node takes one by their own rule":            {100, 50, 30, 12, Follow{MinNodes: 3, PerNode: 1}, 12, 12},
		"units for five nodes, of which four are sound": {100, 5, 30, 12, Follow{MinNodes: 3}, 4, 4},
		"units for two nodes of three":                  {100, 2, 30, 12, Follow{MinNodes: 3}, 2, 2},
		"two nodes, and a unit for one":                 {100, 1, 30, 12, Follow{MinNodes: 3}, 1, 1},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := followed(tc.limit, tc.left, 15, tc.capacity)
			m.follower("web", tc.follow, tc.pods)
			d := m.decide()
			pods, units := sentTo(d, "web")
			scheduled := pods[""]
			delete(pods, "")
			if len(pods) != tc.nodes || units != tc.units || (tc.nodes == 0) != (scheduled == tc.pods) {
				t.Errorf("pods go to %v (%d by the scheduler) for %d units, want %d nodes and %d units; held: %+v",
					pods, scheduled, units, tc.nodes, tc.units, d.Holds)
			}
		})
	}
}

// Three units are left, and the image may have two manifests. Until that is known only one node can pull, but the pods must
// not all join it: the image has one manifest, and three nodes can pull.
func TestAGuessedPriceCostsNoNodes(t *testing.T) {
	t.Parallel()
	m := followed(100, 3, 15, 30)
	m.observe(Event{Group: &Group{
		ID: "web", Workload: "web", Class: core.ClassRollout, Pool: "all",
		Images: []ImageUse{{Image: "web", Accounts: []core.AccountID{hub}}},
		Follow: &Follow{MinNodes: 3},
	}})
	for range 8 {
		m.create("web")
	}
	first, _ := sentTo(m.decide(), "web")
	if counts := slices.Collect(maps.Values(first)); len(counts) != 1 || counts[0] > 4 {
		t.Fatalf("pods go to %v, want at most half of them on one node", first)
	}
	m.observe(Event{Shape: &ImageShape{Image: "web", Manifests: 1}})
	then, _ := sentTo(m.decide(), "web")
	maps.Copy(then, first)
	if len(then) < 2 {
		t.Errorf("pods go to %v once the price is known, want more nodes", then)
	}
}

// A pod that finds its images on a node goes there, even while pulls are refused.
func TestWhatNeedsNoPullGoesWhilePullsAreRefused(t *testing.T) {
	t.Parallel()
	m := followed(100, 50, 15, 30)
	m.observe(Event{Node: &Node{ID: "n3", Zone: "a", Images: []core.Image{"web"}}})
	m.follower("web", Follow{MinNodes: 1}, 3)
	m.runWebElsewhere(9) // 3 of 12 on a node are a sound spread
	m.observe(Event{Failed: &PullFailed{Image: "other", Account: hub, At: m.now, Failure: feedback.Failure{Class: feedback.Throttled}}})
	d := m.decide()
	if pods, units := sentTo(d, "web"); pods["n3"] != 3 || units != 0 {
		t.Errorf("pods go to %v for %d units, want all on n3 for none; held: %+v", pods, units, d.Holds)
	}
}

// If both nodes can be paid for, neither carries more than half.
func TestNoNodeCarriesMoreThanHalf(t *testing.T) {
	t.Parallel()
	m := followed(100, 2, 15, 30)
	m.follower("web", Follow{MinNodes: 3}, 8)
	if pods, units := sentTo(m.decide(), "web"); len(pods) != 2 || units != 2 || slices.Max(slices.Collect(maps.Values(pods))) != 4 {
		t.Errorf("pods go to %v for %d units, want 4 to each of two nodes", pods, units)
	}
}

// A pod that replaces a lost one is never held. It goes to the node with its image, until that carries half of the
// workload. A few nodes pull for the others.
func TestPodsThatReplaceLostOnesFollowTheirImage(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		capacity, onWarm, nodes int
		units                   core.Units
	}{
		"room for all":    {8, 4, 2, 1},
		"room for two":    {2, 2, 4, 3}, // the other 6 take 2 places on each of 3 nodes
		"no node has any": {0, 0, 1, 0}, // the scheduler may find one
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := followed(100, 0, 15, tc.capacity)
			m.observe(Event{Node: &Node{ID: "n3", Zone: "a", Images: []core.Image{"web"}}})
			m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassRollout, Lane: LaneRepair, Follow: &Follow{MinNodes: 3, Nominate: true}}, 8)
			d := m.decide()
			if told := slices.ContainsFunc(d.Releases, func(r Release) bool { return r.Nominate }); told != (tc.onWarm > 0) {
				t.Errorf("pods are told to go to n3: %t, with %d of them there", told, tc.onWarm)
			}
			pods, units := sentTo(d, "web")
			if len(d.Holds) != 0 || pods["n3"] != tc.onWarm || len(pods) != tc.nodes || tc.capacity > 0 && units != tc.units {
				t.Errorf("pods go to %v for %d units and %+v is held, want %d on n3, %d nodes and %d units", pods, units, d.Holds, tc.onWarm, tc.nodes, tc.units)
			}
		})
	}
}

// Four pods come one after the other, and each goes at once. They get two nodes, even if they come faster than readings.
func TestPodsThatComeOneByOneDoNotStandOnOneNode(t *testing.T) {
	t.Parallel()
	for _, every := range []time.Duration{10 * time.Second, time.Second} { // after a second, no probe result contains the first pull yet
		m := followed(100, 2, 15, 30)
		web := Group{ID: "web", Workload: "web", Class: core.ClassRollout, Lane: LaneRepair, Follow: &Follow{MinNodes: 3}}
		nodes := map[core.NodeID]int{}
		for i := range 4 {
			web.More = 3 - i
			m.groupAs(web, 0)
			m.observe(Event{Shape: &ImageShape{Image: "web", Manifests: 2}}) // it may be charged twice
			id := m.create("web")
			m.carryOut(m.decide())
			node := m.pods[id].to
			nodes[node]++
			m.bind(id, node)
			m.finish(id)
			if m.advance(every); every > time.Second {
				m.probe()
			}
		}
		if len(nodes) != 2 || m.denied > 0 {
			t.Errorf("a pod every %v: they go to %v and %d are refused, want 2 nodes and none", every, nodes, m.denied)
		}
	}
}

// Nothing holds a pod that may replace a lost one.
func TestRepairsWaitForNothing(t *testing.T) {
	t.Parallel()
	for name, edit := range map[string]func(*machine, *Group){
		"no units":          func(*machine, *Group) {},
		"a paused rollout":  func(_ *machine, g *Group) { g.Paused = true },
		"a wave and canary": func(_ *machine, g *Group) { g.Waves = Waves{By: "Node", Size: 1, Canary: 1} },
		"a paused account": func(m *machine, _ *Group) {
			m.observe(Event{Account: &Account{ID: hub, Host: "docker.io", Paused: true}})
		},
		"a breaker": func(m *machine, _ *Group) {
			m.observe(Event{Failed: &PullFailed{Image: "other", Account: hub, At: m.now, Failure: throttled}})
		},
		"a restart": func(m *machine, _ *Group) { m.replace(m.world) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := followed(100, 0, 3, 30)
			g := Group{ID: "db", Workload: "db", Class: core.ClassRollout, Lane: LaneRepair, Follow: &Follow{MinNodes: 3}}
			edit(m, &g)
			m.groupAs(g, 4)
			d, went := m.decide(), 0
			for _, r := range d.Releases {
				went += r.Count
			}
			if went != 4 || len(d.Holds) != 0 {
				t.Errorf("%d go and %+v is held, want all 4", went, d.Holds)
			}
		})
	}
}

// Every workload gets the nodes that it needs before any gets more.
func TestSeedsOfEverybodyGoFirst(t *testing.T) {
	t.Parallel()
	m := followed(100, 4*placement.FewestNodes, 40, 2)
	for i := range 4 {
		m.follower(fmt.Sprintf("w%d", i), Follow{MinNodes: 3}, 20) // needs ten nodes
	}
	d := m.decide()
	for i := range 4 {
		if pods, _ := sentTo(d, core.GroupID(fmt.Sprintf("w%d", i))); len(pods) != placement.FewestNodes {
			t.Errorf("w%d gets nodes %v of 8 for four, want two", i, pods)
		}
	}
}

// A rollback goes to nodes that have its image. If these are full and no unit is left, it waits, and is not refused.
func TestARollbackIsNotSentIntoARefusal(t *testing.T) {
	t.Parallel()
	m := followed(100, 0, 6, 5)
	for _, node := range []core.NodeID{"n1", "n2"} {
		m.observe(Event{Node: &Node{ID: node, Images: []core.Image{"old"}}})
		m.spare(node, 0)
	}
	m.groupAs(Group{ID: "old", Workload: "web", Class: core.ClassRollout, Lane: LaneRollback, Follow: &Follow{MinNodes: 3}}, 3)
	if d := m.decide(); len(d.Releases) != 0 || d.Holds[0].Reason != core.WaitingForBudget {
		t.Fatalf("released %+v, held %+v, want all held for units", d.Releases, d.Holds)
	}
	m.spare("n2", 1)
	d := m.decide()
	if len(d.Releases) != 1 || d.Releases[0].Node != "n2" || d.Releases[0].Count != 1 || d.Releases[0].Reason != core.Rollback {
		t.Errorf("released %+v, want one to n2, which has room", d.Releases)
	}
}

// New nodes that no pod needs yet leave the units to pods. They get units when a pod needs them.
func TestNodesThatNobodyNeedsComeLast(t *testing.T) {
	t.Parallel()
	for _, needed := range []bool{false, true} {
		m := followed(100, placement.FewestNodes, 10, 30)
		m.observe(Event{Node: &Node{ID: "new"}})
		m.observe(Event{Pool: &Pool{ID: "all", Nodes: []core.NodeID{"n0", "n1", "n2", "n3", "new"}}})
		m.groupAs(Group{ID: "agent", Workload: "NodePool/p", Class: core.ClassNodeCritical, Pinned: true}, 0)
		m.observe(Event{Pod: &Pod{ID: "node", Group: "agent", Phase: PodGated, Node: "new", Created: m.now, HoldUntil: m.now.Add(time.Hour)}})
		m.follower("web", Follow{MinNodes: 3}, 12)
		if needed {
			m.observe(Event{Group: &Group{ID: "big", Workload: "big", Pool: "all"}})
			m.observe(Event{Pod: &Pod{ID: "big", Group: "big", Phase: PodUnschedulable, Created: m.now}})
		}
		d := m.decide()
		if _, units := sentTo(d, "agent"); (units > 0) != needed {
			t.Errorf("needed %v: the node gets %d of 2 units", needed, units)
		}
	}
}

// The first pod in line for an account must not be held if the units that are left would pay for it.
func TestNoHoldIsNeedless(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		limit := core.Units(rapid.IntRange(1, 40).Draw(t, "limit"))
		m := followed(limit, core.Units(rapid.IntRange(0, int(limit)).Draw(t, "left")), rapid.IntRange(1, 12).Draw(t, "nodes"), rapid.IntRange(0, 6).Draw(t, "room"))
		for i := range rapid.IntRange(1, 5).Draw(t, "workloads") {
			follow := rapid.SampledFrom([]*Follow{nil, {MinNodes: 3}, {MinNodes: 1}, {MinNodes: 3, PerNode: 1}}).Draw(t, "follow")
			lane := LaneNormal
			if follow != nil && rapid.Bool().Draw(t, "rollback") { // without seats a rollback goes whatever is left
				lane = LaneRollback
			}
			m.groupAs(Group{
				ID: core.GroupID(fmt.Sprintf("w%d", i)), Workload: fmt.Sprint(i), Namespace: rapid.SampledFrom([]string{"a", "b"}).Draw(t, "namespace"),
				Class: rapid.SampledFrom(core.Classes()).Draw(t, "class"), Lane: lane, Follow: follow,
			}, rapid.IntRange(1, 20).Draw(t, "pods"))
		}
		for range 6 {
			d := m.decide()
			free := limit
			for _, r := range d.Releases {
				for _, c := range r.Cost {
					free -= c.Units
				}
			}
			free -= limit - m.remaining()
			free -= d.Accounts[0].Reserved + d.Accounts[0].Ungated
			if len(d.Holds) > 0 && free > 0 {
				t.Fatalf("%d units are left, each pod needs one at most, and held are %+v", free, d.Holds)
			}
			m.carryOut(d)
			for _, id := range m.phase(PodUnbound, every) {
				node := m.pods[id].to
				if node == "" {
					node = "n0"
				}
				m.bind(id, node)
				m.finish(id)
			}
			m.advance(time.Duration(rapid.IntRange(10, 4000).Draw(t, "seconds")) * time.Second)
			m.probe()
		}
		if m.denied > 0 {
			t.Fatalf("%d pulls were refused", m.denied)
		}
	})
}

// The reserve keeps what a rollback would really pull. That is nothing while nodes with capacity have the old image.
func TestGoingBackCostsWhatItPulls(t *testing.T) {
	t.Parallel()
	for old, want := range map[int]core.Units{3: 0, 1: 2, 0: 3} {
		m := followed(100, 50, 9, 30)
		for i := range old {
			m.observe(Event{Node: &Node{ID: core.NodeID(fmt.Sprintf("n%d", i)), Zone: string(rune('a' + i%3)), Images: []core.Image{"old"}}})
		}
		m.observe(Event{Shape: &ImageShape{Image: "old", Manifests: 1}})
		m.groupAs(Group{ID: "new", Workload: "web", Class: core.ClassRollout, Follow: &Follow{MinNodes: 3}, Back: []ImageUse{{Image: "old", Accounts: []core.AccountID{hub}}}}, 12)
		if got := m.engine.snapshotAt(m.now).rollbackNeed()[0]; got != want {
			t.Errorf("the old image on %d nodes: going back is priced %d units, want %d", old, got, want)
		}
	}
}

// A kubelet accepts ten pods at once for an image that is on its way, and five more a second. The others come a
// moment later, and do not go to nodes that would have to pull the image for them.
func TestNoMorePodsGoToANodeThanItsKubeletLooksFor(t *testing.T) {
	t.Parallel()
	m := followed(100, 1, 15, 30)
	m.follower("web", Follow{MinNodes: 1, Transient: true}, 18)
	pulls := core.NodeID("")
	for _, want := range []int{10, 5, 3} {
		d := m.decide()
		pulls = cmp.Or(pulls, d.Releases[0].Node)
		pods, _ := sentTo(d, "web")
		if went := pods[pulls]; len(pods) != 1 || went != want {
			t.Fatalf("pods go to %v, want %d to the node that pulls", pods, want)
		}
		m.carryOut(d)
		for _, id := range m.phase(PodUnbound, func(*machinePod) bool { return true }) {
			m.bind(id, pulls)
		}
		m.advance(time.Second)
	}
}

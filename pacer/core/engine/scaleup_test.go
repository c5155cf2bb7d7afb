package engine

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/scaleup"
)

// scalingUp has 40 held pods of web and two full nodes, in a pool whose new nodes take 10 pods and pull one image for themselves.
func scalingUp(limit, left core.Units, edit func(*Group)) *machine {
	m := followed(limit, left, 2, 0)
	m.observe(Event{Pool: &Pool{ID: "all", Nodes: []core.NodeID{"n0", "n1"}, Growth: &Growth{Announced: true, Bundle: []ImageUse{hubUse("logs")}}}})
	m.observe(Event{Group: &Group{ID: "other", Workload: "other", Pool: "all"}})
	m.observe(Event{Pod: &Pod{ID: "other", Group: "other", Phase: PodPulled, Node: "n0"}})
	g := Group{ID: "web", Workload: "web", Class: core.ClassRollout, Capacity: &Capacity{PerNode: 10}, Follow: &Follow{MinNodes: 3, Nominate: true, NewNodes: true}}
	if edit != nil {
		edit(&g)
	}
	m.groupAs(g, 40)
	return m
}

func TestWhichPodsAskForNodes(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		limit, left      core.Units
		edit             func(*Group)
		marked, released int
	}{
		"pulls are short":              {100, 20, nil, 40, 0},
		"the quota is ample":           {1000, 1000, nil, 0, 40},
		"the quota pays for two nodes": {100, 4, nil, 20, 0},
		"the quota is spent":           {100, 0, nil, 0, 0},
		"the policy says Never":        {100, 20, func(g *Group) { g.Follow.NewNodes = false }, 0, 40},
		"they replace lost pods":       {100, 20, func(g *Group) { g.Lane = LaneRepair }, 0, 40},
		"they are paused":              {100, 20, func(g *Group) { g.Paused = true }, 0, 0},
	} {
		d := scalingUp(tc.limit, tc.left, tc.edit).decide()
		if pods, _ := sentTo(d, "web"); d.NodeRequests()["web"] != tc.marked || pods[""] != tc.released {
			t.Errorf("%s: %v are marked and %v released, want %d and %d", name, d.NodeRequests(), pods, tc.marked, tc.released)
		}
	}
}

// A node costs one pull for its DaemonSet, however few pods it takes. Pods that keep three zones even need three nodes and three pulls.
func TestNodesAreRequestedOnlyIfTheirPodsCanPullToo(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		left   core.Units
		zones  bool
		marked bool
	}{
		"one unit":                   {left: 1},
		"two units":                  {left: 2, marked: true},
		"five units for three zones": {left: 5, zones: true},
		"six units for three zones":  {left: 6, zones: true, marked: true},
	} {
		m := scalingUp(100, tc.left, func(g *Group) {
			if tc.zones {
				g.Capacity.PerNode = 20
				g.Follow.EachZone = true
				g.Follow.ZoneSkew = 1
			}
		})
		m.spare(m.addNode("c"), 0)
		if d := m.decide(); (d.NodeRequests()["web"] > 0) != tc.marked {
			t.Errorf("%s: %v are marked, want some: %t", name, d.NodeRequests(), tc.marked)
		}
	}
}

func TestMarkedPodsAreReleasedUnlessANodeIsComing(t *testing.T) {
	t.Parallel()
	for coming, released := range map[int]int{0: 40, 40: 0} {
		m := scalingUp(100, 20, func(g *Group) { g.Capacity = &Capacity{Pods: coming, Coming: coming, PerNode: 10} })
		m.decide()
		m.observe(Event{Node: &Node{ID: "of-another-pool", Created: m.now}})
		m.advance(scaleup.ClaimWithin - time.Second)
		if d := m.decide(); len(d.Releases) > 0 || d.Holds[0].Reason != core.WaitingForNode {
			t.Fatalf("before the deadline: %+v, want all to wait for a node", d)
		}
		m.advance(time.Second)
		d := m.decide()
		if pods, _ := sentTo(d, "web"); pods[""] != released || (len(d.IgnoredRequests) > 0) != (released > 0) {
			t.Errorf("room for %d is coming: %v are released and %+v ignored, want %d", coming, pods, d.IgnoredRequests, released)
		}
	}
}

// A cycle may release only 16 pods if the API server is slow. These are booked at a pull each, which leaves no quota for the other marked
// pods. Of 40 pods, 20 units cover all, and 4 units cover the 20 that fill two nodes.
func TestUnansweredPodsAreAllReleasedHoweverFewACycleWrites(t *testing.T) {
	t.Parallel()
	for left, marked := range map[core.Units]int{20: 40, 4: 20} {
		for _, writes := range []int{1, minWrites, MostWrites} {
			m := scalingUp(100, left, nil)
			m.decide()
			m.advance(scaleup.ClaimWithin)
			for range marked + 1 {
				m.carryOutFirst(m.decide(), writes)
				m.advance(CycleDebounce)
			}
			if released := 40 - len(m.held("web")); released != marked {
				t.Errorf("%d units and %d writes a turn: %d pods are released, want the %d that were marked", left, writes, released, marked)
			}
		}
	}
}

func TestPodsThatFollowAnUnansweredRequestWaitForQuota(t *testing.T) {
	t.Parallel()
	m := scalingUp(100, 20, nil)
	m.decide()
	m.advance(scaleup.ClaimWithin)
	m.carryOut(m.decide())
	m.decide()
	m.create("web")
	if d := m.decide(); len(d.Releases) > 0 {
		t.Errorf("%+v are released, although 40 earlier pods have booked the 20 units", d.Releases)
	}
}

// An autoscaler removes an empty node that no pod asks for.
func TestMarksOutlastADipOfTheQuota(t *testing.T) {
	t.Parallel()
	m := scalingUp(100, 20, func(g *Group) { g.Capacity = &Capacity{Pods: 40, Coming: 40, PerNode: 10} })
	m.decide()
	m.observe(Event{Group: &Group{ID: "logs", Workload: "logs", Pool: "all", Images: []ImageUse{hubUse("logs")}}})
	for i := range 20 {
		id := core.NodeID(fmt.Sprint("new-", i))
		m.observe(Event{Node: &Node{ID: id}})
		m.observe(Event{Pod: &Pod{ID: core.PodID(id), Group: "logs", Phase: PodBound, Node: id}})
	}
	for _, want := range []int{40, 0} {
		if d := m.decide(); d.NodeRequests()["web"] != want {
			t.Errorf("%v are marked, want %d", d.NodeRequests(), want)
		}
		m.advance(longestBoot)
		m.probe()
	}
}

// The 5 pods of low priority on n0 free capacity for 5 of the 40. The others have no victim, and stay gated.
func TestOnlyPodsWithAVictimAreReleasedToPreempt(t *testing.T) {
	t.Parallel()
	m := scalingUp(100, 20, nil)
	m.observe(Event{Group: &Group{ID: "filler", Workload: "filler", Pool: "all", Priority: -1}})
	for i := range 5 {
		m.observe(Event{Pod: &Pod{ID: core.PodID(fmt.Sprint("filler-", i)), Group: "filler", Phase: PodPulled, Node: "n0"}})
	}
	d := m.decide()
	if pods, units := sentTo(d, "web"); pods["n0"] != 5 || len(pods) != 1 || units != 1 || d.NodeRequests()["web"] != 35 {
		t.Fatalf("%v are released for %d units and %v marked, want 5 to n0 for 1, and 35", pods, units, d.NodeRequests())
	}
	m.carryOut(d)
	for _, id := range m.phase(PodUnbound, every) { // as they are until the victims have gone
		m.pods[id].Phase = PodUnschedulable
		m.see(m.pods[id])
	}
	if d := m.decide(); len(d.Releases) > 0 || len(d.ScaleUps[0].Unguarded) > 0 {
		t.Errorf("%+v are released and %+v unguarded, want that the victims count once", d.Releases, d.ScaleUps[0].Unguarded)
	}
}

// With victims on both nodes the scheduler chooses the node, so each of the 10 pods that can preempt may cause a pull.
func TestPodsWithVictimsOnSeveralNodesPayForAPullEach(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		left     core.Units
		pending  int // pods of low priority that wait for a node
		released int
	}{
		"the quota covers all":                 {left: 40, released: 10},
		"new nodes need less quota":            {left: 9},
		"others would fill the new nodes":      {left: 9, pending: 11, released: 9},
		"others would fill only one such node": {left: 9, pending: 10},
	} {
		m := scalingUp(100, tc.left, nil)
		m.observe(Event{Group: &Group{ID: "filler", Workload: "filler", Pool: "all", Priority: -1}})
		for i := range 10 + tc.pending {
			p := Pod{ID: core.PodID(fmt.Sprint("filler-", i)), Group: "filler", Phase: PodUnschedulable}
			if i < 10 {
				p.Phase = PodPulled
				p.Node = core.NodeID(fmt.Sprint("n", i%2))
			}
			m.observe(Event{Pod: &p})
		}
		d := m.decide()
		if pods, units := sentTo(d, "web"); pods[""] != tc.released || pods["n0"]+pods["n1"] > 0 || int(units) != tc.released {
			t.Errorf("%s: %v are released for %d units, want %d to any node for a unit each", name, pods, units, tc.released)
		}
		m.carryOut(d)
		if again := m.decide(); len(again.Releases) > 0 {
			t.Errorf("%s: %+v are released next, want that the victims count once", name, again.Releases)
		}
	}
}

// The scheduler binds a pod elsewhere if it sees capacity that Pace does not. The victim then stays, and must not draw the next pod.
func TestAVictimThatWasSparedDrawsNoFurtherPods(t *testing.T) {
	t.Parallel()
	m := scalingUp(100, 20, nil)
	m.observe(Event{Group: &Group{ID: "filler", Workload: "filler", Pool: "all", Priority: -1}})
	m.observe(Event{Pod: &Pod{ID: "filler", Group: "filler", Phase: PodPulled, Node: "n0"}})
	m.carryOut(m.decide())
	m.bind(m.phase(PodUnbound, every)[0], "n1")
	if d := m.decide(); len(d.Releases) > 0 {
		t.Errorf("%+v are released, want none", d.Releases)
	}
}

// addNode adds an empty node for 10 pods, and lets it settle.
func (m *machine) addNode(zone string) core.NodeID {
	pool := m.engine.cluster.pools["all"].Pool
	id := core.NodeID(fmt.Sprint("n", len(pool.Nodes)))
	pool.Nodes = append(slices.Clone(pool.Nodes), id)
	m.observe(Event{Node: &Node{ID: id, Zone: zone, Created: m.now}})
	m.observe(Event{Pool: &pool})
	m.spare(id, 10)
	m.advance(settlesWithin)
	return id
}

// With a skew of 1, a node in one of two zones could start a single pod.
func TestPodsWithAZoneConstraintFillOneNodeOfEachZone(t *testing.T) {
	t.Parallel()
	m := scalingUp(100, 8, func(g *Group) {
		g.Follow.EachZone = true
		g.Follow.ZoneSkew = 1
		g.Capacity = &Capacity{Pods: 40, Coming: 40, PerNode: 10}
	})
	first := m.addNode("a")
	if d := m.decide(); len(d.Releases) > 0 || d.Holds[0].Reason != core.WaitingForNode {
		t.Fatalf("with room in one zone, %+v are released and %+v held, want all to wait for a node", d.Releases, d.Holds)
	}
	second := m.addNode("b")
	// The scheduler counts the pods that are nominated for a node against its zone, so it accepts only one in each zone at a time.
	var paid core.Units
	for round := range 10 {
		d := m.decide()
		pods, units := sentTo(d, "web")
		if paid += units; pods[first] != 1 || pods[second] != 1 || len(pods) != 2 || paid != 2 {
			t.Fatalf("round %d: %v are released for %d units so far, want one to each node for 2", round, pods, paid)
		}
		m.carryOut(d)
		if d := m.decide(); len(d.Releases) > 0 {
			t.Fatalf("round %d: %+v follow before their siblings are bound", round, d.Releases)
		}
		for _, id := range m.phase(PodUnbound, every) {
			m.bind(id, m.pods[id].to)
			m.spare(m.pods[id].to, 9-round)
		}
	}
}

// The 40 pods of web need 20 places in zone a, so the new node there is not for api, whose pods are as old.
func TestPodsThatWaitForAZoneKeepTheirCapacityInTheOthers(t *testing.T) {
	t.Parallel()
	capacity := &Capacity{Pods: 80, Coming: 70, PerNode: 10}
	m := scalingUp(100, 20, func(g *Group) {
		g.Follow.ZoneSkew = 1
		g.Capacity = capacity
	})
	m.groupAs(Group{ID: "api", Workload: "api", Class: core.ClassRollout, Capacity: capacity, Follow: &Follow{MinNodes: 3, Nominate: true, NewNodes: true}}, 40)
	m.addNode("a")
	if d := m.decide(); len(d.Releases) > 0 {
		t.Errorf("%+v are released, want none", d.Releases)
	}
}

// 10 pods that may each pull keep 10 units. Without a node on its way they lose them after ParkAfter.
func TestPodsKeepTheirQuotaWhileTheirNodeIsComing(t *testing.T) {
	t.Parallel()
	for requested, want := range map[int]core.Units{0: 0, 1: 10} {
		m := followed(100, 20, 0, 0)
		m.observe(Event{Pool: &Pool{ID: "all", Growth: &Growth{Counted: true, Requested: requested}}})
		m.groupAs(Group{ID: "gpu", Workload: "gpu", Capacity: &Capacity{}}, 10)
		m.carryOut(m.decide())
		for _, id := range m.phase(PodUnbound, every) {
			m.pods[id].Phase = PodUnschedulable
			m.see(m.pods[id])
		}
		m.advance(7 * time.Minute)
		if got := m.decide().Accounts[0].Reserved; got != want {
			t.Errorf("%d nodes are requested: %d units are reserved, want %d", requested, got, want)
		}
	}
}

// Until a node is seen it is taken to hold 10 pods. Each costs a pull of web and one of its DaemonSet, so 4 units pay for 2.
func TestTheDaemonSetsOfAnEmptyPoolAreNotFree(t *testing.T) {
	t.Parallel()
	m := scalingUp(100, 4, func(g *Group) { g.Capacity = &Capacity{} })
	d := m.decide()
	if marked := d.NodeRequests()["web"]; marked != 20 {
		t.Errorf("%d pods are marked, want 20", marked)
	}
}

func TestUnguardedPodsAreCountedOnceWithTheirReason(t *testing.T) {
	t.Parallel()
	for want, edit := range map[UnguardedReason]func(*Group){
		UnguardedTurnedOff:     func(g *Group) { g.Follow.NewNodes = false },
		UnguardedOnePodPerNode: func(g *Group) { g.Follow.PerNode = 1 },
		UnguardedUnpredictable: func(g *Group) { g.Follow.Unsure = true },
		UnguardedNotPlaced:     func(g *Group) { g.Follow.Nominate = false },
		UnguardedNeverHeld:     func(g *Group) { g.Lane = LaneRepair },
		UnguardedNoNodeCame:    nil,
	} {
		m := scalingUp(100, 20, edit)
		m.carryOut(m.decide())
		m.advance(scaleup.ClaimWithin)
		m.carryOut(m.decide())
		for _, id := range m.phase(PodUnbound, every) {
			m.pods[id].Phase = PodUnschedulable
			m.see(m.pods[id])
		}
		m.decide()
		d := m.decide()
		if len(d.ScaleUps) != 1 || d.ScaleUps[0].Account != hub || !slices.Equal(d.ScaleUps[0].Unguarded, []UnguardedPods{{Reason: want, Pods: 40, Workload: "web"}}) {
			t.Errorf("the scale-ups are %+v, want one with 40 pods that are %s", d.ScaleUps, want)
		}
	}
}

func TestNoScaleUpIsReportedWhereNothingIsShort(t *testing.T) {
	t.Parallel()
	m := scalingUp(1000, 1000, nil)
	m.carryOut(m.decide())
	for _, id := range m.phase(PodUnbound, every) {
		m.pods[id].Phase = PodUnschedulable
		m.see(m.pods[id])
	}
	if d := m.decide(); len(d.ScaleUps) > 0 {
		t.Errorf("the scale-ups are %+v, want none", d.ScaleUps)
	}
}

// The pods of web wait for a node in zone b. Zone a has capacity for all of api, which must share its one node.
func TestPodsWithCapacityDoNotWaitForTheNodeOfOthers(t *testing.T) {
	t.Parallel()
	capacity := &Capacity{Pods: 90, Nodes: 2, Coming: 40, PerNode: 10}
	m := scalingUp(100, 20, func(g *Group) {
		g.Follow.ZoneSkew = 1
		g.Capacity = capacity
	})
	m.spare("n0", 50)
	m.advance(settlesWithin)
	if d := m.decide(); len(d.ScaleUps) != 1 || d.ScaleUps[0].State != ScaleUpNodesComing {
		t.Fatalf("the scale-ups are %+v, want that nodes are coming", d.ScaleUps)
	}
	m.groupAs(Group{ID: "api", Workload: "api", Class: core.ClassRollout, Capacity: capacity, Follow: &Follow{MinNodes: 3, Nominate: true, NewNodes: true}}, 3)
	if pods, _ := sentTo(m.decide(), "api"); pods["n0"] != 3 {
		t.Errorf("the pods of api go to %v, want all three to n0", pods)
	}
}

// A new node takes 10 pods.
func TestOnlyManyReplacementsCycleTheGuardOff(t *testing.T) {
	t.Parallel()
	for replacements, isGuarded := range map[int]bool{1: true, 11: false} {
		m := scalingUp(100, 30, nil)
		m.groupAs(Group{ID: "lost", Workload: "lost", Lane: LaneRepair, Capacity: &Capacity{PerNode: 10}}, 0)
		for i := range replacements {
			m.observe(Event{Pod: &Pod{ID: core.PodID(fmt.Sprint("lost-", i)), Group: "lost", Phase: PodUnschedulable}})
		}
		if pods, _ := sentTo(m.decide(), "web"); (pods[""] == 0) != isGuarded {
			t.Errorf("beside %d replacements, %v are released", replacements, pods)
		}
	}
}

// Node n0 has two places and the image of web. If the single pod took one, web would pull on the next node too.
func TestTheLastPlacesGoToReplacementsWhoseImagesAreThere(t *testing.T) {
	t.Parallel()
	m := followed(100, 1, 2, 0)
	m.observe(Event{Node: &Node{ID: "n0", Zone: "a", Images: []core.Image{"web"}}})
	m.spare("n0", 2)
	m.observe(Event{Pool: &Pool{ID: "all", Nodes: []core.NodeID{"n0", "n1"}, Growth: &Growth{Announced: true}}})
	for name, pods := range map[string]int{"single": 1, "web": 2} {
		m.groupAs(Group{
			ID: core.GroupID(name), Workload: name, Class: core.ClassRollout, Lane: LaneRepair,
			Capacity: &Capacity{Pods: 2, Nodes: 1, PerNode: 10}, Follow: &Follow{MinNodes: 3, Nominate: true},
		}, pods)
	}
	m.probe()
	if pods, _ := sentTo(m.decide(), "web"); pods["n0"] != 2 {
		t.Errorf("the pods of web go to %v, want both to n0", pods)
	}
}

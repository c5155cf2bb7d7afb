package engine

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

// Two pulls are left for 8 pods. Above 100 nodes the scheduler may not see a preferred node, so pods that cannot be
// nominated are priced one by one.
func TestPodsAreOnlyPlacedWhereTheSchedulerFollows(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		nodes    int
		nominate bool
		released int
		placed   bool
	}{
		"nominated, small cluster": {nodes: 15, nominate: true, released: 8, placed: true},
		"nominated, large cluster": {nodes: 1000, nominate: true, released: 8, placed: true},
		"preferred, 100 nodes":     {nodes: 100, released: 8, placed: true},
		"preferred, 101 nodes":     {nodes: 101, released: 2},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := followed(100, 2, tc.nodes, 30)
			m.follower("web", Follow{MinNodes: 3, Nominate: tc.nominate}, 8)
			d := m.decide()
			released := 0
			for _, r := range d.Releases {
				released += r.Count
				if (r.Node != "") != tc.placed || r.Nominate != tc.nominate {
					t.Errorf("release %+v, want a node: %t, and a nomination: %t", r, tc.placed, tc.nominate)
				}
			}
			if _, units := sentTo(d, "web"); released != tc.released || units != 2 {
				t.Errorf("%d pods are released for %d pulls, want %d for 2", released, units, tc.released)
			}
			for _, h := range d.Holds {
				if !h.NotPlaced {
					t.Errorf("hold %+v does not say that the pods are not placed", h)
				}
			}
		})
	}
}

// n0 and n1 have the most capacity and a PreferNoSchedule taint, as nodes that cluster-autoscaler is about to remove.
func TestDiscouragedNodesAreALastResort(t *testing.T) {
	t.Parallel()
	all := []core.NodeID{"n0", "n1", "n2", "n3"}
	for name, tc := range map[string]struct {
		left        core.Units
		haveImage   bool // n0 and n1 do
		preferOnly  bool
		discouraged []core.NodeID
		want        []core.NodeID
	}{
		"they lack the image":                     {left: 2, discouraged: all[:2], want: all[2:]},
		"they have it, and others can pull":       {left: 2, haveImage: true, discouraged: all[:2], want: all[2:]},
		"they have it, and nobody can pull":       {haveImage: true, discouraged: all[:2], want: all[:2]},
		"a preference would not bring pods there": {haveImage: true, preferOnly: true, discouraged: all[:2]},
		"all nodes have the taint":                {left: 2, discouraged: all, want: all[:2]},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := followed(100, tc.left, len(all), 10)
			for _, id := range all[:2] {
				m.spare(id, 30)
				if tc.haveImage {
					m.observe(Event{Node: &Node{ID: id, Images: []core.Image{"web"}}})
				}
			}
			m.observe(Event{Pool: &Pool{ID: "all", Nodes: all, Discouraged: tc.discouraged}})
			m.follower("web", Follow{MinNodes: 2, Nominate: !tc.preferOnly}, 8)
			pods, _ := sentTo(m.decide(), "web")
			if got := slices.Sorted(maps.Keys(pods)); !slices.Equal(got, tc.want) {
				t.Errorf("pods go to %v, want %v", pods, tc.want)
			}
		})
	}
}

// Four of 16 pods are lost, and n1 has their image. The last probe result said that 52 of 100 pulls are left, but others may have taken
// them. All four must go to n1, which is a sound spread, unless a new probe result says that more nodes can pull.
func TestRepairsDoNotPullOnAnOutdatedReading(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		then  func(*machine)
		pulls core.Units
	}{
		"a new leader inherits the reading": {then: func(m *machine) {
			m.engine.cluster.accounts[hub].ledger.Distrust(m.now)
		}},
		"a pull was refused since": {then: func(m *machine) {
			m.observe(Event{Failed: &PullFailed{Image: "other", Account: hub, At: m.now, Failure: throttled}})
		}},
		"the next probe gets no answer in time": {then: func(m *machine) { m.advance(time.Minute) }},
		"a new reading confirms it":             {then: func(m *machine) { m.probe() }, pulls: 2}, // these leave half of the quota
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := followed(100, 52, 8, 30)
			m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassRollout, Lane: LaneRepair, Follow: &Follow{MinNodes: 2, Nominate: true}}, 0)
			m.haveWeb("n1")
			m.runWebElsewhere(12)
			m.advance(time.Second)
			tc.then(m)
			for range 4 {
				m.create("web")
			}
			d := m.decide()
			if len(d.Holds) > 0 {
				m.advance(readingWithin)
				d = m.decide()
			}
			if pods, pulls := sentTo(d, "web"); len(d.Holds) > 0 || pulls != tc.pulls || (pulls == 0 && pods["n1"] != 4) {
				t.Errorf("pods go to %v for %d pulls and %+v is held, want all released for %d", pods, pulls, d.Holds, tc.pulls)
			}
		})
	}
}

// The registry reports no limit, and has just throttled a pull. New pods go to the two nodes that have their image.
func TestPodsPassAnOpenCircuitBreakerToNodesWithTheirImage(t *testing.T) {
	t.Parallel()
	m := followed(100, 100, 6, 30)
	m.reportNoLimit()
	for _, id := range []core.NodeID{"n0", "n1"} {
		m.observe(Event{Node: &Node{ID: id, Images: []core.Image{"web"}}})
	}
	m.observe(Event{Failed: &PullFailed{Image: "other", Account: hub, At: m.now, Failure: throttled}})
	m.follower("web", Follow{MinNodes: 2, Nominate: true}, 8)
	m.runWebElsewhere(8) // 4 of 16 on a node are a sound spread
	if pods, pulls := sentTo(m.decide(), "web"); pods["n0"] != 4 || pods["n1"] != 4 || pulls != 0 {
		t.Errorf("pods go to %v for %d pulls, want 4 to each of n0 and n1 for none", pods, pulls)
	}
}

// reportNoLimit replaces the account by one whose registry has sent no rate limit headers for five minutes.
func (m *machine) reportNoLimit() {
	m.observe(Event{AccountGone: hub})
	m.observe(Event{Account: &Account{ID: hub, Host: "docker.io"}})
	m.passWithoutLimit(5 * time.Minute)
}

func (m *machine) passWithoutLimit(d time.Duration) {
	for range d / time.Minute {
		m.now = m.now.Add(time.Minute)
		m.observe(Event{ProbeResult: &ProbeResult{Account: hub, Observation: quota.Observation{SentAt: m.now, Status: 200}}})
		m.decide()
	}
}

// Four repairs go to the only node, which lacks the image. containerd pulls once for all of them, and CRI-O once for each.
func TestRepairsThatJoinAPullArePricedByTheRuntime(t *testing.T) {
	t.Parallel()
	for crio, want := range map[bool]core.Units{false: 1, true: 4} {
		m := followed(100, 0, 1, 30)
		m.observe(Event{Node: &Node{ID: "n0", AlwaysCosts: crio}})
		m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassRollout, Lane: LaneRepair, Follow: &Follow{MinNodes: 1, Nominate: true}}, 4)
		if pods, pulls := sentTo(m.decide(), "web"); pods["n0"] != 4 || pulls != want {
			t.Errorf("CRI-O %t: pods go to %v for %d pulls, want all to n0 for %d", crio, pods, pulls, want)
		}
	}
}

// A node with half of the pods is lost while no quota remains. One replacement misses the webhook and lands on n3, which lacks the
// image. Its 429 does not show yet.
func TestNoPodFollowsAPullThatBeganWithoutQuota(t *testing.T) {
	t.Parallel()
	for _, lane := range []Lane{LaneRepair, LaneNormal} {
		m := followed(12, 0, 7, 30)
		m.haveWeb("n0", "n1", "n2")
		m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassRollout, Lane: lane, Follow: &Follow{MinNodes: 3}}, 3)
		for id, node := range map[core.PodID]core.NodeID{"a": "n0", "b": "n0", "c": "n1", "d": "n2"} {
			m.observe(Event{Pod: &Pod{ID: id, Group: "web", Phase: PodPulled, Node: node}})
		}
		m.observe(Event{Pod: &Pod{ID: "ungated", Group: "web", Phase: PodBound, Node: "n3", Created: m.now}})
		if pods, _ := sentTo(m.decide(), "web"); pods["n0"]+pods["n1"]+pods["n2"] != 3 {
			t.Errorf("lane %q: they go to %v, want all 3 to nodes that have the image", lane, pods)
		}
	}
}

// 4 units pay for two nodes at the guessed price of 2, and for four nodes at the true price.
func TestAGuessedPriceConcentratesNoWorkloadAtOnce(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		rollout, corrected bool
		fullest            int
	}{
		"a rollout keeps a sound spread": {rollout: true, corrected: true, fullest: 2},
		"missing pods wait only at half": {corrected: true, fullest: 3},
		"the guess stays":                {fullest: 4},
	} {
		m := followed(100, 4, 8, 30)
		if tc.rollout {
			m.observe(Event{Group: &Group{ID: "old", Workload: "web", Revision: "old", Pool: "all"}})
			m.observe(Event{Pod: &Pod{ID: "serves", Group: "old", Phase: PodPulled, Node: "n0"}})
		}
		m.observe(Event{Group: &Group{
			ID: "web", Workload: "web", Class: core.ClassRollout, Pool: "all", Follow: &Follow{MinNodes: 3},
			Images: []ImageUse{{Image: "web", Accounts: []core.AccountID{hub}}},
		}})
		for range 8 {
			m.create("web")
		}
		m.carryOut(m.decide())
		if tc.corrected {
			m.observe(Event{Shape: &ImageShape{Image: "web", Manifests: 1}})
		} else {
			m.advance(15 * time.Second)
			m.probe()
		}
		m.carryOut(m.decide())
		onNode := map[core.NodeID]int{}
		fullest := 0
		for _, p := range m.pods {
			onNode[p.to]++
			fullest = max(fullest, onNode[p.to])
		}
		if onNode[""] > 0 || fullest != tc.fullest {
			t.Errorf("%s: the pods go to %v, want all placed, and %d on the fullest node", name, onNode, tc.fullest)
		}
	}
}

// n0 has the image, and the guessed price pays for one more node. Half of a scale-up can start on n0 at once.
func TestAMissingPodThatCanStartWaitsForNoPrice(t *testing.T) {
	t.Parallel()
	m := followed(100, 2, 8, 30)
	m.haveWeb("n0")
	m.observe(Event{Group: &Group{
		ID: "web", Workload: "web", Class: core.ClassRollout, Pool: "all", Follow: &Follow{MinNodes: 3},
		Images: []ImageUse{{Image: "web", Accounts: []core.AccountID{hub}}},
	}})
	for range 8 {
		m.create("web")
	}
	if pods, _ := sentTo(m.decide(), "web"); pods["n0"] != 4 {
		t.Errorf("the pods go to %v, want 4 to n0", pods)
	}
}

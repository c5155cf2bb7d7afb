package engine

import (
	"slices"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// Four pods that cannot be spread again run on n0. A fifth replaces a lost one, and the next pull is an hour away.
func TestOnlyAPodThatOthersWaitForJoinsAllItsSiblingsForGood(t *testing.T) {
	t.Parallel()
	for ordered, want := range map[bool]bool{false: false, true: true} {
		m := followed(100, 0, 3, 9)
		m.haveWeb("n0")
		m.groupAs(Group{
			ID: "web", Workload: "web", Class: core.ClassRollout, Lane: LaneRepair,
			Follow: &Follow{MinNodes: 3, Lasting: true}, Owner: Owner{Ordered: ordered},
		}, 0)
		for range 4 {
			m.leap(m.create("web"), "n0")
		}
		m.create("web")
		pods, _ := sentTo(m.decide(), "web")
		if joins := pods["n0"] == 1; joins != want {
			t.Errorf("ordered: %t: the pod goes to %v; want it on n0: %t", ordered, pods, want)
		}
	}
}

// Two of three pods are lost, and the probe that their successors wait for never comes. Sharing a node for good would let the next
// step of an upgrade take most of the workload.
func TestARepairWithoutAProbeResultStillPaysThePriceOfPacking(t *testing.T) {
	t.Parallel()
	m := followed(100, 20, 4, 9)
	m.haveWeb("n0", "n1")
	m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassRollout, Lane: LaneRepair, Follow: &Follow{MinNodes: 3, Lasting: true}}, 0)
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
		m.leap(m.create("web"), node)
	}
	m.decide()
	m.haveWeb("n0", "n1")
	m.now = m.now.Add(10 * time.Second)

	written := m.engine.Export()
	world := World{Events: slices.Clone(m.world.Events)}
	for _, record := range m.trace {
		if ev := record.Event; ev != nil && ev.Reading == nil && (ev.Pod == nil || ev.Pod.Phase == PodPulled) {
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

package engine

import (
	"testing"

	"github.com/pullpace/pace/pacer/core"
)

// The quota is spent, and the node with the image has 2 GPUs for 10 pods.
func TestOneWrongGuessEndsTheGuessing(t *testing.T) {
	t.Parallel()
	m := followed(100, 0, 3, 20)
	m.observe(Event{Node: &Node{ID: "n0", Images: []core.Image{hubUse("web").Image}}})
	m.follower("web", Follow{MinNodes: 3, Nominate: true, Transient: true, Unsure: true}, 10)
	for _, landsOn := range []core.NodeID{"n0", "n0", "n1"} {
		next := m.held("web")[0]
		d := m.decide()
		if pods, _ := sentTo(d, "web"); len(pods) != 1 || pods["n0"] != 1 {
			t.Fatalf("pods go to %v, want one to n0", pods)
		}
		m.carryOut(d)
		m.bind(next, landsOn)
	}
	if d := m.decide(); len(d.Releases) > 0 {
		t.Errorf("after a wrong guess: %+v, want no release", d.Releases)
	}
}

func TestACopyOfADatabaseAvoidsThoseOfOtherRevisions(t *testing.T) {
	t.Parallel()
	for taken, want := range map[core.NodeID]core.NodeID{"n0": "n1", "n1": "n0"} {
		m := followed(100, 0, 3, 20)
		for _, id := range []core.NodeID{"n0", "n1"} {
			m.observe(Event{Node: &Node{ID: id, Images: []core.Image{hubUse("db").Image}}})
		}
		m.observe(Event{Group: &Group{ID: "old", Workload: "db", Revision: "1", Pool: "all"}})
		m.observe(Event{Pod: &Pod{ID: "old", Group: "old", Phase: PodPulled, Node: taken}})
		m.groupAs(Group{ID: "db", Workload: "db", Revision: "2", Lane: LaneRepair, Follow: &Follow{MinNodes: 3, Nominate: true, PerNode: 1, KeepsApart: true}}, 1)
		if pods, _ := sentTo(m.decide(), "db"); pods[want] != 1 {
			t.Errorf("a copy runs on %s, and the next goes to %v, want %s", taken, pods, want)
		}
	}
}

package engine

import (
	"fmt"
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
	g := Group{ID: "web", Workload: "web", Class: core.ClassRollout, Room: &Room{PerNode: 10}, Follow: &Follow{MinNodes: 3, Nominate: true, NewNodes: true}}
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

func TestMarkedPodsAreReleasedUnlessANodeIsComing(t *testing.T) {
	t.Parallel()
	for coming, released := range map[int]int{0: 40, 40: 0} {
		m := scalingUp(100, 20, func(g *Group) { g.Room = &Room{Pods: coming, Coming: coming, PerNode: 10} })
		m.decide()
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

// An autoscaler removes an empty node that no pod asks for.
func TestMarksOutlastADipOfTheQuota(t *testing.T) {
	t.Parallel()
	m := scalingUp(100, 20, func(g *Group) { g.Room = &Room{Pods: 40, Coming: 40, PerNode: 10} })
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
		m.advance(nodesAhead)
		m.probe()
	}
}

package engine

import (
	"fmt"
	"maps"
	"testing"

	"github.com/pullpace/pace/pacer/core"
)

// warmOn has no quota, and three nodes in three zones that have the images of web and api. A fourth, in the zone of n0, does not.
func warmOn() *machine {
	m := followed(100, 0, 4, 10)
	for i := range 3 {
		m.observe(Event{Node: &Node{ID: core.NodeID(fmt.Sprint("n", i)), Zone: string(rune('a' + i)), Images: []core.Image{"web", "api"}}})
	}
	return m
}

func TestPodsGoOnlyWhereOtherPodsAllowThem(t *testing.T) {
	t.Parallel()
	onNodes := []Separation{{Pods: "x"}}
	inZones := []Separation{{Pods: "x", Zones: true}}
	x := []string{"x"}
	for name, tc := range map[string]struct {
		web, other  Group
		otherOn     []core.NodeID
		terminating bool
		want        map[core.NodeID]int
	}{
		"no rule": {otherOn: []core.NodeID{"n0"}, want: map[core.NodeID]int{"n0": 2, "n1": 2, "n2": 2}},
		"its own rule": {
			web: Group{Separations: onNodes}, other: Group{CountedAs: x}, otherOn: []core.NodeID{"n0"}, want: map[core.NodeID]int{"n1": 3, "n2": 3},
		},
		"the rule of the other pod": {
			web: Group{CountedAs: x}, other: Group{Separations: onNodes}, otherOn: []core.NodeID{"n0"}, want: map[core.NodeID]int{"n1": 3, "n2": 3},
		},
		"a rule about third pods": {
			web: Group{CountedAs: x}, other: Group{CountedAs: x}, otherOn: []core.NodeID{"n0"}, want: map[core.NodeID]int{"n0": 2, "n1": 2, "n2": 2},
		},
		"a terminating pod": {
			web: Group{Separations: onNodes}, other: Group{CountedAs: x}, otherOn: []core.NodeID{"n0"}, terminating: true, want: map[core.NodeID]int{"n1": 3, "n2": 3},
		},
		"a pod on another node of the zone": {
			web: Group{CountedAs: x}, other: Group{Separations: inZones}, otherOn: []core.NodeID{"n3"}, want: map[core.NodeID]int{"n1": 3, "n2": 3},
		},
		"a skew of 2, and an empty node": {
			web: Group{Separations: []Separation{{Pods: "x", MaxSkew: 2}}, CountedAs: x}, other: Group{CountedAs: x},
			otherOn: []core.NodeID{"n0", "n0", "n1"}, want: map[core.NodeID]int{"n1": 1, "n2": 2},
		},
		"a skew of 2, and a pod on each node": {
			web: Group{Separations: []Separation{{Pods: "x", MaxSkew: 2}}, CountedAs: x}, other: Group{CountedAs: x},
			otherOn: []core.NodeID{"n0", "n0", "n1", "n2", "n3"}, want: map[core.NodeID]int{"n0": 1, "n1": 2, "n2": 2},
		},
		"a skew, and terminating pods": {
			web: Group{Separations: []Separation{{Pods: "x", MaxSkew: 2}}, CountedAs: x}, other: Group{CountedAs: x},
			otherOn: []core.NodeID{"n0", "n0"}, terminating: true, want: map[core.NodeID]int{"n0": 2, "n1": 2, "n2": 2},
		},
		"a skew over zones": {
			web: Group{Separations: []Separation{{Pods: "x", Zones: true, MaxSkew: 1}}, CountedAs: x}, other: Group{CountedAs: x},
			otherOn: []core.NodeID{"n0", "n0", "n3"}, want: map[core.NodeID]int{"n1": 3, "n2": 3},
		},
	} {
		m := warmOn()
		other := Group{ID: "other", Workload: "other", Pool: "all", Separations: tc.other.Separations, CountedAs: tc.other.CountedAs}
		m.observe(Event{Group: &other})
		for i, n := range tc.otherOn {
			m.observe(Event{Pod: &Pod{ID: core.PodID(fmt.Sprint("other-", i)), Group: "other", Phase: PodPulled, Node: n, Terminating: tc.terminating}})
		}
		web := Group{ID: "web", Workload: "web", Class: core.ClassRollout, Separations: tc.web.Separations, CountedAs: tc.web.CountedAs}
		web.Follow = &Follow{MinNodes: 1, Nominate: true, EachZone: len(web.Separations) > 0 && web.Separations[0].Zones}
		m.groupAs(web, 6)
		if got, _ := sentTo(m.decide(), "web"); !maps.Equal(got, tc.want) {
			t.Errorf("%s: the pods go to %v, want %v", name, got, tc.want)
		}
	}
}

func TestPodsThatExcludeEachOtherGetDifferentNodesInOneDecision(t *testing.T) {
	t.Parallel()
	m := warmOn()
	for _, name := range []string{"api", "web"} {
		m.groupAs(Group{
			ID: core.GroupID(name), Workload: name, Class: core.ClassRollout, Follow: &Follow{MinNodes: 3, Nominate: true, PerNode: 1},
			Separations: []Separation{{Pods: "port"}}, CountedAs: []string{"port"},
		}, 2)
	}
	d := m.decide()
	got, _ := sentTo(d, "api")
	web, _ := sentTo(d, "web")
	for n, pods := range web {
		got[n] += pods
	}
	if want := map[core.NodeID]int{"n0": 1, "n1": 1, "n2": 1}; !maps.Equal(got, want) {
		t.Errorf("the pods go to %v, want %v", got, want)
	}
}

// The only cold node is cordoned, and alone in its zone. With a skew of 1, the fourth pod can start only there.
func TestAPodThatNeedsACordonedNodeIsNotReleasedAsWarm(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		rule   Separation
		follow *Follow
		want   int
	}{
		"over nodes":        {rule: Separation{Pods: "x", MaxSkew: 1}, follow: &Follow{MinNodes: 1, Nominate: true, PerNode: 1}, want: 3},
		"over zones":        {rule: Separation{Pods: "x", MaxSkew: 1, Zones: true}, follow: &Follow{MinNodes: 1, Nominate: true, EachZone: true}, want: 3},
		"without placement": {rule: Separation{Pods: "x", MaxSkew: 1}, want: 3},
		"a skew of 2":       {rule: Separation{Pods: "x", MaxSkew: 2}, want: 4},
		"it honors taints":  {rule: Separation{Pods: "x", MaxSkew: 1, HonorsTaints: true}, want: 4},
	} {
		m := warmOn()
		m.observe(Event{Node: &Node{ID: "n3", Zone: "d"}})
		m.observe(Event{Pool: &Pool{ID: "all", Nodes: []core.NodeID{"n0", "n1", "n2"}, Closed: []core.NodeID{"n3"}}})
		m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassRollout, Follow: tc.follow, Separations: []Separation{tc.rule}, CountedAs: []string{"x"}}, 4)
		released := 0
		for _, r := range m.decide().Releases {
			released += r.Count
		}
		if released != tc.want {
			t.Errorf("%s: %d pods are released without quota, want %d", name, released, tc.want)
		}
	}
}

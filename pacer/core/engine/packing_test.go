package engine

import (
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// The rows are those of the table "The price" in docs/reference/placement.md.
func TestThePriceOfPacking(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		follow         Follow
		neverPack      bool
		rollsOut       bool
		pods, together int
		want           time.Duration
	}{
		"a node of its own":              {neverPack: true, pods: 3, together: 1, want: 0},
		"the owner forbids it":           {neverPack: true, pods: 200, together: 2, want: neverWorthIt},
		"a Job":                          {follow: Follow{Transient: true, Lasting: true}, pods: 9, together: 9, want: 2 * time.Second},
		"all pods of a rollout":          {rollsOut: true, pods: 2, together: 2, want: neverWorthIt},
		"all pods for good":              {follow: Follow{Lasting: true}, pods: 3, together: 3, want: neverWorthIt},
		"a sound spread":                 {follow: Follow{Lasting: true}, pods: 200, together: 10, want: 15 * time.Second},
		"one more, for good":             {follow: Follow{Lasting: true}, pods: 200, together: 11, want: 10 * time.Minute},
		"one more, in a rollout":         {rollsOut: true, pods: 200, together: 11, want: time.Minute},
		"one more, in a scale-up":        {pods: 200, together: 11, want: 30 * time.Second},
		"two of three in a rollout":      {rollsOut: true, pods: 3, together: 2, want: 2 * time.Minute},
		"the same with an emptyDir":      {follow: Follow{Lasting: true}, rollsOut: true, pods: 3, together: 2, want: 20 * time.Minute},
		"the same with anti-affinity":    {follow: Follow{PrefersApart: true}, rollsOut: true, pods: 3, together: 2, want: 4 * time.Minute},
		"a lost pod joins its only twin": {pods: 2, together: 2, want: time.Minute},
	} {
		tc.follow.MinNodes = 3
		g := &group{Group: Group{Follow: &tc.follow, Owner: Owner{NeverPack: tc.neverPack}}}
		p := packing{group: g, pods: tc.pods, rollsOut: tc.rollsOut, lasting: tc.follow.Lasting}
		if got := p.price(tc.together); got != tc.want {
			t.Errorf("%s: the price is %v, want %v", name, got, tc.want)
		}
	}
}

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

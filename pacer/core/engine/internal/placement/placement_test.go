package placement

import (
	"slices"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
)

// The rows are those of the table "The price" in docs/reference/placement.md.
func TestThePriceOfPacking(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		packing  Packing
		together int
		want     time.Duration
	}{
		"a node of its own":              {Packing{Pods: 3, Forbidden: true}, 1, 0},
		"it is forbidden":                {Packing{Pods: 200, Forbidden: true}, 2, NeverWorthIt},
		"a Job":                          {Packing{Pods: 9, Transient: true}, 9, 2 * time.Second},
		"a sound spread":                 {Packing{Pods: 200, RollsOut: true}, 14, 15 * time.Second},
		"the same with anti-affinity":    {Packing{Pods: 200, PrefersApart: true}, 14, 30 * time.Second},
		"one more, in a rollout":         {Packing{Pods: 200, RollsOut: true}, 15, NeverWorthIt},
		"one more, in a scale-up":        {Packing{Pods: 200}, 15, 5 * time.Minute},
		"half, rounded up":               {Packing{Pods: 7}, 4, 5 * time.Minute},
		"more than that":                 {Packing{Pods: 7}, 5, NeverWorthIt},
		"a lost pod joins its only twin": {Packing{Pods: 2}, 2, NeverWorthIt},
	} {
		tc.packing.MinNodes = 3
		if got := tc.packing.Price(tc.together); got != tc.want {
			t.Errorf("%s: the price is %v, want %v", name, got, tc.want)
		}
	}
}

// In each row the better node is worse by a criterion further down, so the rows pin the order of the criteria too.
func TestChooseOrdersNodes(t *testing.T) {
	t.Parallel()
	const cold = stamp.Never
	for name, tc := range map[string]struct{ better, worse Node }{
		"its pull is served":   {Node{Capacity: 1, LastResort: true}, Node{Capacity: 1, Throttled: true}},
		"no last resort":       {Node{Capacity: 1, Leaving: true}, Node{Capacity: 1, LastResort: true}},
		"it stays":             {Node{Capacity: 1, Pods: 3}, Node{Capacity: 1, Leaving: true}},
		"below its share":      {Node{Capacity: 1, MissingImages: 1}, Node{Capacity: 1, Pods: 3}},
		"room for its share":   {Node{Capacity: 3, MissingImages: 2, PullingSince: cold}, Node{Capacity: 2, MissingImages: 1, PullingSince: cold}},
		"fewer missing images": {Node{Capacity: 1, Pods: 2}, Node{Capacity: 1, MissingImages: 1}},
		"fewer siblings":       {Node{Capacity: 1, Zone: 1}, Node{Capacity: 1, Pods: 1}},
		"an emptier zone":      {Node{Capacity: 1, Busy: 1}, Node{Capacity: 1, Zone: 1}},
		"fewer pulls":          {Node{Capacity: 1}, Node{Capacity: 2, Busy: 1}},
		"more room":            {Node{Capacity: 2, Tiebreak: 1}, Node{Capacity: 1}},
		"any room":             {Node{Capacity: 1, Throttled: true}, Node{}},
	} {
		for _, nodes := range [][]Node{{tc.better, tc.worse}, {tc.worse, tc.better}} {
			p := Plan{Share: 3, ToPlace: 9, PodsInZone: []int{0, 1}}
			if got := p.Choose(nodes); *got != tc.better {
				t.Errorf("%s: chose %+v, want %+v", name, *got, tc.better)
			}
		}
	}
}

func TestChooseFindsTheOnlyFeasibleNodeOfMany(t *testing.T) {
	t.Parallel()
	nodes := slices.Repeat([]Node{{Capacity: 1}}, 3*MaxCompared)
	p := Plan{PodsInZone: []int{1, 0}, EvenZones: []int{0, 1}}
	for i := range nodes {
		nodes[i].Zone = 1
		if got := p.Choose(nodes, p.KeepsZonesEven); got != &nodes[i] {
			t.Fatalf("chose %+v, want node %d", got, i)
		}
		nodes[i].Zone = 0
	}
}

func TestEachPullLowersTheShare(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		plan   Plan
		pulls  int
		shares []int // after Begin, and after each Widen
	}{
		"10 pods on 2 to 5 nodes":    {Plan{ToPlace: 10, ColdCapacity: []int{10, 10, 10, 10, 10}}, 2, []int{5, 4, 3, 2}},
		"one node has the image":     {Plan{ToPlace: 10, Warm: []Node{{Capacity: 10}}, ColdCapacity: []int{10, 10}}, 1, []int{5, 4}},
		"a small node takes 2 of 10": {Plan{ToPlace: 10, ColdCapacity: []int{10, 2, 2}}, 2, []int{8, 6}},
		"full nodes take no share":   {Plan{ToPlace: 6, Placed: 9, NodesUsed: 9, ColdCapacity: []int{10, 10}}, 1, []int{6, 3}},
		"no more pulls than pods":    {Plan{ToPlace: 2, ColdCapacity: []int{5, 5, 5}}, 2, []int{1}},
	} {
		p := tc.plan
		p.Begin(FewestNodes)
		pulls := p.Pulls
		shares := []int{p.Share}
		for p.CanWiden() {
			p.Widen()
			shares = append(shares, p.Share)
		}
		if pulls != tc.pulls || !slices.Equal(shares, tc.shares) {
			t.Errorf("%s: %d pulls at first and shares %v, want %d and %v", name, pulls, shares, tc.pulls, tc.shares)
		}
	}
}

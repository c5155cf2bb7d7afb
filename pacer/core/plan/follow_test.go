package plan

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/pullpace/pace/pacer/core"
)

func TestALimitIsNearWhenATenthOfItWouldBeGone(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		free, spread, limit core.Units
		want                bool
	}{
		{100, 10, 100, false}, // 90 left, which is nine tenths
		{100, 11, 100, true},
		{95, 5, 100, false},
		{95, 6, 100, true},
		{0, 0, 100, true},
		{5, 0, 5, false}, // nothing to pull
		{5, 1, 5, true},  // 4 left of 5, and nine tenths are 4.5
	} {
		if got := Headroom(tc.free, tc.limit) < tc.spread; got != tc.want {
			t.Errorf("%d free of %d and %d to be spent: near %t, want %t", tc.free, tc.limit, tc.spread, got, tc.want)
		}
	}
}

func TestSeedsAreAsFewAsThePodsNeed(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		f    Following
		cold []int // how many pods each node without the image has capacity for
		want int
	}{
		"12 pods, none has the image":                {Following{Pods: 12, MinNodes: 3}, []int{30, 30, 30, 30, 30}, 3},
		"2 pods take a node each":                    {Following{Pods: 2, MinNodes: 3}, []int{30, 30, 30}, 2},
		"nodes with room for 4 of 12, another for 2": {Following{Pods: 12, MinNodes: 3}, []int{2, 4, 4, 2, 2}, 4},
		"3 more beside 9 on 3 nodes":                 {Following{Pods: 3, Standing: 9, On: 3, MinNodes: 3, Capacity: 3}, []int{30}, 0},
		"3 more, and no room beside the 9":           {Following{Pods: 3, Standing: 9, On: 3, MinNodes: 3}, []int{30, 30}, 1},
		"a scale-up onto nodes that have the image":  {Following{Pods: 20, MinNodes: 3, Capacity: 20, Fresh: 2}, []int{30}, 1},
		"no node has room":                           {Following{Pods: 5, MinNodes: 3}, []int{0, 0}, 0},
	}
	for name, tc := range tests {
		if got := seeds(tc.f, tc.cold); got != tc.want {
			t.Errorf("%s: %d seeds, want %d", name, got, tc.want)
		}
	}
}

func seeds(f Following, cold []int) int {
	slices.Sort(cold)
	slices.Reverse(cold)
	return f.Seeds(slices.Values(cold))
}

// The test tries all sets of cold nodes: no smaller set would do.
func TestNoFewerSeedsWouldDo(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		capacity := rapid.IntRange(0, 4)
		f := Following{Pods: rapid.IntRange(1, 12).Draw(t, "pods"), MinNodes: rapid.IntRange(1, 4).Draw(t, "least")}
		for _, r := range rapid.SliceOfN(capacity, 0, 3).Draw(t, "warm") {
			f.Capacity += r
			f.Fresh += min(r, 1)
		}
		cold := rapid.SliceOfN(capacity, 0, 6).Draw(t, "cold")
		best := -1
		for set := range 1 << len(cold) {
			nodes, places := 0, f.Capacity
			usable := true
			for i, r := range cold {
				if set&(1<<i) != 0 {
					usable = usable && r > 0
					nodes, places = nodes+1, places+r
				}
			}
			enough := places >= f.Pods && nodes+f.Fresh >= min(f.MinNodes, f.Pods)
			if better := best < 0 || nodes < best; usable && enough && better {
				best = nodes
			}
		}
		if got := seeds(f, cold); best >= 0 && got != best {
			t.Fatalf("%+v, cold %v: %d seeds, %d would do", f, cold, got, best)
		}
	})
}

package engine

import (
	"fmt"
	"slices"
	"testing"

	"github.com/pullpace/pace/pacer/core"
)

// Three pods run on n0. Zone a has n0, n3 and n6, and n3 has most room.
func TestRebalancingSeeksAnotherZone(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		cached       []int
		prefersApart bool
		want         core.NodeID // empty: copies come first
	}{
		"another zone has the image":      {[]int{3, 6, 7}, false, "n7"},
		"only its own zone has":           {[]int{3, 6}, false, "n3"},
		"the same with a soft constraint": {[]int{3, 6}, true, ""},
	} {
		m := followed(100, 100, 9, 9)
		m.spare("n3", 30)
		for _, i := range append(tc.cached, 0) {
			m.observe(Event{Node: &Node{ID: core.NodeID(fmt.Sprint("n", i)), Zone: string(rune('a' + i%3)), Images: []core.Image{"web"}}})
		}
		m.groupAs(Group{ID: "web", Workload: "Deployment/shop/web", Follow: &Follow{MinNodes: 3, Rebalance: true, PrefersApart: tc.prefersApart}}, 0)
		for i := range 3 {
			m.observe(Event{Pod: &Pod{ID: core.PodID(fmt.Sprint(i)), Group: "web", Phase: PodPulled, Node: "n0", Placed: true}})
		}
		m.evictable(nil)
		d := m.decide()
		var got core.NodeID
		for _, e := range d.Evictions {
			got = e.Node
		}
		if got != tc.want || (len(d.Copies) > 0) != (tc.want == "") {
			t.Errorf("%s: the pod moves to %q with copies %+v, want %q", name, got, d.Copies, tc.want)
		}
	}
}

func TestPrePullsGoToZonesWithoutTheImages(t *testing.T) {
	t.Parallel()
	nodes := []PrePullNode{{Zone: "a", Room: 30}, {Zone: "b", Room: 9}, {Zone: "b", Room: 8}, {Zone: "c"}, {Zone: "c", Room: 1}, {Zone: "a", Runs: true}}
	if got, want := ChoosePrePullNodes(nodes, 9), []int{5, 1, 4, 0, 2, 3}; !slices.Equal(got, want) {
		t.Errorf("the order is %v, want %v", got, want)
	}
}

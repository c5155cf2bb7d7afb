package engine

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// runWeb adds running pods of the Deployment web, that many on each node from n0 on.
func (m *machine) runWeb(pods, together int, placed bool) {
	m.groupAs(Group{ID: "web", Workload: "Deployment/shop/web", Class: core.ClassRollout, Follow: &Follow{MinNodes: 3}}, 0)
	for i := range pods {
		node := core.NodeID(fmt.Sprint("n", i/together))
		m.observe(Event{Pod: &Pod{ID: core.PodID(fmt.Sprint("runs-", i)), Group: "web", Phase: PodPulled, Node: node, Ran: true, Placed: placed}})
	}
}

// A node may have a quarter of the pods, up to their square root: 2 of 8, 3 of 12, and 6 of 36.
func TestWhichWorkloadsAreReportedAsCrowded(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		pods, together, nodes int
		byScheduler           bool
		spread                int // 0: it is not crowded
	}{
		"2 of 6":                    {pods: 6, together: 2, nodes: 9, spread: 6},
		"2 of 8":                    {pods: 8, together: 2, nodes: 9},
		"3 of 9":                    {pods: 9, together: 3, nodes: 9, spread: 5},
		"3 of 12":                   {pods: 12, together: 3, nodes: 9},
		"6 of 30":                   {pods: 30, together: 6, nodes: 9, spread: 6},
		"6 of 36":                   {pods: 36, together: 6, nodes: 9},
		"there is one more node":    {pods: 8, together: 4, nodes: 3, spread: 3},
		"there is no other node":    {pods: 8, together: 4, nodes: 2},
		"the scheduler chose nodes": {pods: 8, together: 4, nodes: 9, byScheduler: true},
	} {
		m := followed(100, 100, tc.nodes, 30)
		m.runWeb(tc.pods, tc.together, !tc.byScheduler)
		var want []Crowded
		if tc.spread > 0 {
			want = []Crowded{{Workload: "Deployment/shop/web", Account: hub, Pods: tc.pods, Fullest: tc.together, Nodes: tc.pods / tc.together, Spread: tc.spread}}
		}
		if got := m.engine.Crowded(m.now); !slices.Equal(got, want) {
			t.Errorf("%s: %+v, want %+v", name, got, want)
		}
	}
}

func TestACrowdedWorkloadIsLeftAlone(t *testing.T) {
	t.Parallel()
	m := followed(100, 100, 6, 30)
	m.haveWeb("n1", "n2")
	m.runWeb(8, 8, true)
	m.evictable(nil)
	for range 120 {
		m.advance(time.Minute)
		if d := m.decide(); d.acts() {
			t.Fatalf("the decision is %+v, want nothing to do", d)
		}
	}
}

// runWebElsewhere adds running pods of web on a node outside its pool, so that half of the workload is that much larger.
func (m *machine) runWebElsewhere(pods int) {
	for i := range pods {
		m.observe(Event{Pod: &Pod{ID: core.PodID(fmt.Sprint("elsewhere-", i)), Group: "web", Phase: PodPulled, Node: "elsewhere", Ran: true}})
	}
}

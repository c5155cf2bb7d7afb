package engine

import (
	"fmt"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

// One pod of a rollout is there, and two more will be created when it is ready. Images that go ahead to three nodes
// get only the units that the rollout leaves.
func TestImagesAheadLeaveUnitsToPodsThatAreStillToCome(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ limit, ahead int }{{3, 0}, {5, 2}, {6, 3}} {
		m := newMachine(core.Units(c.limit), time.Hour, 6, quota.Settings{})
		m.group("web", "shop", core.ClassRollout)
		g := m.engine.cluster.groups["web"].Group
		g.More = 2
		m.observe(Event{Group: &g})
		m.create("web")
		m.group("api", "shop", core.ClassBatch)
		g = m.engine.cluster.groups["api"].Group
		g.Pinned = true
		m.observe(Event{Group: &g})
		for i := range 3 {
			m.observe(Event{Pod: &Pod{ID: core.PodID(fmt.Sprintf("ahead%d", i)), Group: "api", Phase: PodGated, Created: epoch, Node: core.NodeID(fmt.Sprintf("n%d", i))}})
		}
		m.advance(10 * time.Second)
		m.probe()
		went := map[core.GroupID]int{}
		for _, r := range m.decide().Releases {
			went[r.Group] += r.Count
		}
		if went["web"] != 1 || went["api"] != c.ahead {
			t.Errorf("of %d units %d pods of the rollout go and %d that only bring images, want 1 and %d", c.limit, went["web"], went["api"], c.ahead)
		}
	}
}

// The images of two services go ahead to three nodes each, and there are four units. Each service gets one node
// first, so that a release of both can begin.
func TestImagesOfEachServiceGoAheadBeforeMoreOfOne(t *testing.T) {
	t.Parallel()
	m := newMachine(4, time.Hour, 3, quota.Settings{})
	for _, name := range []string{"api", "web"} {
		m.group(name, "shop", core.ClassBatch)
		g := m.engine.cluster.groups[core.GroupID(name)].Group
		g.Pinned = true
		m.observe(Event{Group: &g})
		for i := range 3 {
			m.observe(Event{Pod: &Pod{ID: core.PodID(fmt.Sprint(name, i)), Group: g.ID, Phase: PodGated, Created: epoch, Node: core.NodeID(fmt.Sprintf("n%d", i))}})
		}
	}
	m.advance(10 * time.Second)
	m.probe()
	went := map[core.GroupID]int{}
	for _, r := range m.decide().Releases {
		went[r.Group] += r.Count
	}
	if went["api"] != 3 || went["web"] != 1 {
		t.Errorf("of four units %v are spent, want three for api, which comes first, and one for web", went)
	}
}

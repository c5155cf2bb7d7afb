package engine

import (
	"testing"
	"time"
)

func TestAnUnlistedImageCountsWhileItIsUsedAndForAnHour(t *testing.T) {
	t.Parallel()
	m := followed(100, 100, 1, 9)
	m.observe(Event{Node: &Node{ID: "n0", Truncated: true}})
	m.follower("web", Follow{MinNodes: 3}, 0)
	pod := m.create("web")
	m.leap(pod, "n0")
	m.advance(3 * time.Hour)
	m.observe(Event{PodGone: pod})
	m.advance(40 * time.Minute)
	if pulls := m.engine.Pulls("web", "n0"); len(pulls) != 0 {
		t.Errorf("40 minutes after its last use, a pod needs %+v, want no pull", pulls)
	}
	m.advance(40 * time.Minute)
	if pulls := m.engine.Pulls("web", "n0"); len(pulls) != 1 {
		t.Errorf("80 minutes after its last use, a pod needs %+v, want a pull", pulls)
	}
}

package engine

import (
	"fmt"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// The quota covers the five pods in each case. The gains are those of supply.Estimate.Forecast for a window of an hour. A series
// that has spent 20 with these pods may ask for 40 more, and 80 are left. One that has spent 35 may ask for 70, and 65 are left.
func TestASeriesThatHasSpentHalfOfTheQuotaCountsForMore(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		left    core.Units
		earlier int // scale-ups
		want    time.Duration
	}{
		"plenty is left":      {100, 0, 0},
		"past half":           {50, 0, 30 * time.Second},
		"a series that fits":  {85, 2, 0},
		"a series":            {70, 2, 90 * time.Second},
		"a series, past half": {50, 2, 3 * time.Minute},
	} {
		m := followed(100, tc.left, 15, 30)
		for i := range tc.earlier {
			app := fmt.Sprint("earlier", i)
			m.follower(app, Follow{MinNodes: 3}, 0)
			m.leap(m.create(app), "n0")
			m.advance(time.Minute)
		}
		m.probe()
		m.follower("web", Follow{MinNodes: 3}, 5)
		m.decide()
		if got := m.engine.last.cycle.candidates[0].gainIfSpread; got != tc.want {
			t.Errorf("%s: the gain is %s, want %s", name, got, tc.want)
		}
	}
}

// Three workloads get five new pods in the same second, and 75 of 100 units are left. A rising load adds more pods a minute later.
// Three first releases do not.
func TestScaleUpsThatBeginTogetherAreASeries(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		running int // pods of each workload, for an hour
		want    time.Duration
	}{
		"first releases": {0, 0},
		"scale-ups":      {1, 90 * time.Second},
	} {
		m := followed(100, 75, 15, 30)
		apps := []string{"a", "b", "c"}
		for _, app := range apps {
			m.follower(app, Follow{MinNodes: 3}, 0)
			for i := range tc.running {
				id := core.PodID(fmt.Sprint(app, i))
				m.observe(Event{Pod: &Pod{ID: id, Group: core.GroupID(app), Phase: PodPulled, Created: m.now.Add(-time.Hour), Node: "n0"}})
			}
			for range 5 {
				m.create(app)
			}
		}
		m.decide()
		if got := m.engine.last.cycle.candidates[0].gainIfSpread; got != tc.want {
			t.Errorf("%s: the gain is %s, want %s", name, got, tc.want)
		}
	}
}

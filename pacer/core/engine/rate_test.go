package engine

import (
	"fmt"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// Four pulls are served and two get a 429, before any limit is known. A pod's status shows a 429 seconds late, when the pulls that
// took all connections may have ended.
func TestPullsThatEndedDuringAThrottledOneCountAsBesideIt(t *testing.T) {
	t.Parallel()
	for _, overlap := range []bool{false, true} {
		m := newMachine(1000, time.Hour, 6, quota.Settings{})
		m.reportNoLimit()
		m.observe(Event{Account: &Account{ID: hub, Host: "docker.io", Learn: true}})
		var pulls []PullSeen
		for i := range 6 {
			app := fmt.Sprint("app", i)
			m.group(app, "shop", core.ClassRollout)
			id := m.create(app)
			m.bind(id, core.NodeID(fmt.Sprint("n", i)))
			pulls = append(pulls, PullSeen{Pod: id, Image: core.Image(app)})
		}
		served, throttled := pulls[:4], pulls[4:]
		report := func(pulls []PullSeen, ended bool) {
			for _, seen := range pulls {
				seen.Ended = ended
				m.observe(Event{Pull: &seen})
			}
			m.now = m.now.Add(time.Second)
		}
		report(served, false)
		if overlap {
			report(throttled, false)
			report(served, true)
		} else {
			report(served, true)
			report(throttled, false)
		}
		for _, p := range throttled {
			m.observe(Event{Failed: &PullFailed{Pod: p.Pod, Image: p.Image, Account: hub, At: m.now, Failure: feedback.Failure{Class: feedback.Throttled}}})
		}
		if learned := m.decide().Accounts[0].Learned; learned == nil || (learned.Interval > 0) == overlap {
			t.Errorf("the pulls overlap: %t. Learned %+v, want a rate only if they do not", overlap, learned)
		}
	}
}

//go:build linux

package evictions

import (
	"time"

	"github.com/pullpace/pace/test/e2e/stage"
)

const (
	nodes = 5
	app   = "web"
	limit = 100
	// window is long enough for Pace to put a whole service on one node. Rebalancing begins after a sixth of it.
	window = 4 * time.Minute
)

// Plans returns the suite. One case changes the leader, and the others are meant to see that too.
func Plans() []stage.Plan {
	newCase := func(name string, play stage.Play) stage.Case {
		// The longest takes five times minReadySeconds, and a look between each two.
		return stage.NewCase(name, stage.Options{Limit: limit, Window: window}, play).Within(15 * time.Minute)
	}
	return stage.Setup{Machines: nodes}.Shared("restarts",
		newCase("min-ready", rebalanceSlowStarters),
		newCase("blocked-rebalancing", rebalanceAgainstTheScheduler),
		newCase("ordered-members", startOrderedMembers),
	)
}

// exhaustQuota has somebody else use what is left.
func exhaustQuota(s *stage.Stage) { s.Host.Spend(s.Identity(), s.Host.Remaining(0, s.Identity())) }

func restoreQuota(s *stage.Stage) { s.Host.SetLimit(0, 10*limit) }

//go:build linux

package evictions

import (
	"context"
	"time"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

const (
	nodes = 5
	app   = "web"
	limit = 100
	// window is long enough for Pace to put a whole service on one node. Rebalancing begins after a sixth of it.
	window = 4 * time.Minute
)

// Plan returns the suite. Its cases mostly wait, so they run side by side, and the others see the changes of leader too.
func Plan(lab *stage.Lab) stage.Plan {
	newCase := func(name string, play stage.Play) suite.Case {
		c := stage.Case(name, stage.Options{Limit: limit, Window: window}, play, func(context.Context) (*stage.Lab, error) { return lab, nil })
		c.Patience = 15 * time.Minute // five times minReadySeconds, and a look between each two
		return c
	}
	return stage.Plan{Machines: nodes, Cases: []suite.Case{
		newCase("min-ready", rebalanceSlowStarters),
		newCase("blocked-rebalancing", rebalanceAgainstTheScheduler),
		newCase("ordered-members", startOrderedMembers),
	}}
}

// exhaustQuota has somebody else use what is left.
func exhaustQuota(s *stage.Stage) { s.Host.Spend(s.Identity(), s.Host.Remaining(0, s.Identity())) }

func restoreQuota(s *stage.Stage) { s.Host.SetLimit(0, 10*limit) }

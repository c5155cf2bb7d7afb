//go:build linux

package evictions

import (
	"time"

	"github.com/pullpace/pace/test/e2e/stage"
)

const (
	app    = "web"
	limit  = 100
	window = 4 * time.Minute
)

// Plans returns the suite.
func Plans() []stage.Plan {
	return stage.Setup{}.Shared("members",
		stage.NewCase("ordered-members", stage.Options{Limit: limit, Window: window}, startOrderedMembers).Within(15*time.Minute),
	)
}

// exhaustQuota has somebody else use what is left.
func exhaustQuota(s *stage.Stage) { s.Host.Spend(s.Identity(), s.Host.Remaining(0, s.Identity())) }

func restoreQuota(s *stage.Stage) { s.Host.SetLimit(0, 10*limit) }

package controller

import (
	"time"

	"github.com/pullpace/pace/pacer/core/engine"
)

// crowdedEvery is how often the concentrated workloads are listed, which takes a look at every pod.
const crowdedEvery = time.Minute

// concentration has the concentrated workloads, for the status and the metrics.
type concentration struct {
	checkedAt    time.Time
	concentrated []engine.Crowded
}

func (c *concentration) update(now time.Time, e *engine.Engine) {
	if now.Sub(c.checkedAt) >= crowdedEvery {
		c.checkedAt = now
		c.concentrated = e.Crowded(now)
	}
}

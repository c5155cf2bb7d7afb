package policy

import (
	"time"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/simulate/scenario"
)

// rebalancer plans the turns that a real controller takes anyway, so that the engine can look at how workloads are spread.
type rebalancer struct {
	*feed
	check     engine.SpreadCheck              // of the last decision
	asked     map[engine.Copies]time.Duration // until when the PrePull for some copies exists
	changedAt time.Duration                   // the last turn that took in a change
	narrowed  bool                            // a release has chosen nodes
}

// wants reports whether a rebalancing is under way, or whether pods were packed and the cluster has changed since the last check.
func (r *rebalancer) wants() bool {
	return r.check.Unsettled || (r.narrowed && r.policy.Placement.Rebalance && sinceStart(r.check.At) <= r.changedAt)
}

// nextLook returns when to take the next such turn. A simulation leaves out those that can find nothing new: last change at
// 10:00, quiet for 10 min, so a look after 10:11 is the last one, unless workloads wait for units or for time to pass.
func (r *rebalancer) nextLook() time.Duration {
	now := r.world.Now()
	switch placement := r.policy.Placement; {
	case !placement.SpareCopies && !placement.Rebalance:
	case now < r.changedAt+engine.QuietFor+engine.CopiesEvery:
		return sinceStart(r.check.Next)
	case r.check.Unsettled:
		return now + engine.QuietFor
	}
	return never
}

// prePull creates the PrePull for some copies, unless it exists.
func (c *controller) prePull(copies engine.Copies) {
	now := c.world.Now()
	if now < c.rebalancer.asked[copies] {
		return
	}
	for _, w := range c.workloads.all {
		if w != nil && w.name == copies.Workload {
			c.rebalancer.asked[copies] = now + engine.CopiesLast
			c.rebalancer.changedAt = now
			c.prePulls.add(&scenario.PrePull{Workload: w.spec.Name, Nodes: scenario.Portion{Number: copies.Nodes}}).copies = true
			c.signal()
		}
	}
}

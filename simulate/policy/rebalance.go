package policy

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// rebalancer brings images to more nodes, and moves pods of crowded workloads there.
type rebalancer struct {
	*feed
	pods      *pods
	prePulls  *prePulls
	asked     map[engine.Copies]time.Duration // until when the PrePull for some copies exists
	lookedAt  time.Duration
	changedAt time.Duration // the last turn that took in a change
	moving    bool          // the last look moved pods or asked for images
	unsettled bool          // it found crowded workloads that are to spread again
	narrowed  bool          // a release has chosen nodes
}

// wants reports whether a workload is to spread again, or may be and has not been looked at.
func (r *rebalancer) wants() bool {
	return r.unsettled || r.narrowed && r.policy.Placement.Rebalance && r.lookedAt <= r.changedAt
}

// nextLook returns when to look again. A simulation leaves out looks that can find nothing new: last change at 10:00,
// quiet for 10 min, so a look after 10:11 is the last one, unless workloads wait for units or for time to pass.
func (r *rebalancer) nextLook() time.Duration {
	switch placement := r.policy.Placement; {
	case !placement.SpareCopies && !placement.Rebalance:
	case r.moving:
		return r.lookedAt + engine.MovesEvery
	case r.lookedAt < r.changedAt+engine.QuietFor+engine.CopiesEvery:
		return r.lookedAt + engine.CopiesEvery
	case r.unsettled:
		return r.lookedAt + engine.QuietFor
	}
	return never
}

// look does what the engine says.
func (r *rebalancer) look() {
	now := r.world.Now()
	if now < r.nextLook() {
		return
	}
	copies, crowded := r.engine.RebalanceNext(clock(now))
	r.lookedAt, r.moving = now, false
	r.unsettled = slices.ContainsFunc(crowded, func(c engine.Crowded) bool { return !c.Stays })
	for _, c := range copies {
		if w := r.workload(c.Workload); w != nil && now >= r.asked[c] {
			r.asked[c], r.moving = now+engine.CopiesLast, true
			r.prePulls.add(&scenario.PrePull{Workload: w.spec.Name, Nodes: scenario.Portion{Number: c.Nodes}}).copies = true
			r.signal()
		}
	}
	for _, c := range crowded {
		if c.Move == "" {
			continue
		}
		r.moving = true
		if w := r.workload(c.Workload); w.Settled && r.world.Ready(w.id, r.world.Workload(w.id).Revision) == w.Replicas {
			w.moves++
			r.world.Evict(model.PodID(numberIn(string(c.Move), podPrefix)))
		}
	}
}

// workload returns the workload with that name in the engine, or nil.
func (r *rebalancer) workload(name string) *workload {
	for _, w := range r.pods.workloads.all {
		if w != nil && w.name == name {
			return w
		}
	}
	return nil
}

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
	moved     []model.PodID // by the last look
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
	r.lookedAt, r.moving, r.moved = now, false, nil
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
		if id := model.PodID(numberIn(string(c.Move), podPrefix)); r.rebalanceable(id) {
			r.pods.group(id).workload.moves++
			r.moved = append(r.moved, id)
			r.world.Evict(id)
		}
	}
}

// refused takes in that a pod was not evicted. The controller has marked it as moving by then, and does not tell the engine of
// the refusal, so the next look tries again.
func (r *rebalancer) refused(id model.PodID) {
	if !slices.Contains(r.moved, id) {
		return
	}
	w := r.pods.group(id).workload
	w.moves = max(0, w.moves-1)
	if state := &r.pods.states[id]; !state.moved {
		state.moved = true
		r.pods.markChanged(id)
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

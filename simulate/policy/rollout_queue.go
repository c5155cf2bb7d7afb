package policy

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core/deadline"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// rolloutQueue says which held rollouts a cycle looks at, like the work queue of a controller. Thousands may be under way, and most of
// them only wait for a download. It knows them by the number of their workload.
type rolloutQueue struct {
	due     deadline.Queue[time.Duration]
	holding deadline.Queue[time.Duration] // those with held deletions, by when they need a cycle
	touched []*heldRollout                // those whose place in holding may be out of date
	// awaitQuota are those for which the spare quota decides whether more nodes pull ahead.
	awaitQuota map[*heldRollout]struct{}
}

// noCycleDue is the time of a rollout that holds deletions, and needs no cycle at a particular time.
const noCycleDue = never - 1

// touch has the next cycle look at a rollout. r may be nil. Drains are few, and every cycle looks at them.
func (d *deletions) touch(r *heldRollout) {
	if r == nil || r.drain {
		return
	}
	d.work.due.Set(int(r.workload.id), 0)
	if !r.isTouched {
		r.isTouched = true
		d.work.touched = append(d.work.touched, r)
	}
}

func (d *deletions) touchAll() {
	for _, r := range d.rollouts {
		d.touch(r)
	}
}

// touchOwnerOf has the next cycle look at the rollout that replaces a pod.
func (d *deletions) touchOwnerOf(id model.PodID) {
	if len(d.rollouts) > 0 {
		d.touch(d.rollouts[d.world.Pod(id).Workload])
	}
}

// setAccounts takes in the accounts after a decision. How far rollouts pull ahead depends on their spare quota.
func (d *deletions) setAccounts(accounts []engine.View) {
	sameSpare := func(a, b engine.View) bool { return a.Account == b.Account && a.Unclaimed == b.Unclaimed }
	if !slices.EqualFunc(accounts, d.accounts, sameSpare) {
		for r := range d.work.awaitQuota {
			d.touch(r)
		}
		clear(d.work.awaitQuota)
	}
	d.accounts = append(d.accounts[:0], accounts...)
}

// takeDue returns the rollouts that this cycle looks at, sorted by workload, and then the drains.
func (d *deletions) takeDue() (due []*heldRollout) {
	for id, at := d.work.due.First(); at <= d.world.Now(); id, at = d.work.due.First() {
		if r := d.rollouts[model.WorkloadID(id)]; r != nil {
			d.touch(r)
			due = append(due, r)
		}
		d.work.due.Set(id, never)
	}
	slices.SortFunc(due, byWorkload)
	return append(due, d.drains...)
}

func byWorkload(a, b *heldRollout) int { return int(a.workload.id - b.workload.id) }

// requeue notes when a rollout needs another look if nothing touches it.
func (d *deletions) requeue(r *heldRollout) {
	// These follow pods and nodes that tell the rollout nothing.
	if !r.probeAt.IsZero() || len(r.unplaced) > 0 || r.workload.spec.Kind == scenario.DaemonSet && r.standIns > 0 {
		d.touch(r)
	}
	if !r.drain && d.quotaLimitsAhead(r) {
		d.work.awaitQuota[r] = struct{}{}
	}
	if !r.drain && !r.recheckAt.IsZero() {
		d.work.due.Lower(int(r.workload.id), sinceStart(r.recheckAt))
	}
}

// cycleDueAt returns when the held deletions of a rollout need a cycle: noCycleDue, or never if it has none. r may be nil.
func (r *heldRollout) cycleDueAt() time.Duration {
	switch {
	case r == nil || r.held == 0:
		return never
	case r.recheckAt.IsZero():
		return noCycleDue
	}
	return sinceStart(r.recheckAt)
}

// nextCycle returns when a cycle is due for held deletions.
func (d *deletions) nextCycle() time.Duration {
	for _, r := range d.work.touched {
		r.isTouched = false
		d.work.holding.Set(int(r.workload.id), d.rollouts[r.workload.id].cycleDueAt())
	}
	d.work.touched = d.work.touched[:0]
	_, next := d.work.holding.First()
	for _, r := range d.drains {
		next = min(next, r.cycleDueAt())
	}
	if next != never {
		next = min(next, d.world.Now()+engine.CycleIdle)
	}
	if len(d.reserving) > 0 {
		next = min(next, sinceStart(d.reserving[0].goneAt.Add(pullfirst.ReplacedWithin)))
	}
	return next
}

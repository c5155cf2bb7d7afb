package model

import (
	"time"

	"github.com/pullpace/pace/simulate/kernel"
)

// availability follows how many of its Ready pods a workload loses. A cold start or a scale-up is a wait and no outage,
// so Ready pods are compared with the most that the workload has had, and not with its replicas.
//
// Example: 4 pods are Ready, the workload is scaled to 10, and a node takes one pod with it. That is 3 of 4.
type availability struct {
	reached   int32 // the most pods that were Ready at once, but no more than are wanted now
	ready, of int32 // at the lowest point; of is 0 until the workload has lost a pod
	outage    outage
}

// outage adds up for how long a workload lacks Ready pods that it had.
type outage struct {
	until   kernel.Time // the sums count until then
	missing int32       // how many pods it lacks since then
	isDown  bool        // that is all of them

	down       time.Duration
	podSeconds float64
}

func (o *outage) countUntil(now kernel.Time) {
	lasted := max(now.Sub(o.until), 0)
	o.until = max(o.until, now)
	o.podSeconds += float64(float64(o.missing) * lasted.Seconds())
	if o.isDown {
		o.down += lasted
	}
}

// serving returns how many pods of a workload are Ready, and how many are wanted. A DaemonSet counts nodes.
func (l *workload) serving() (ready, wanted int32) {
	_, ready = l.existing()
	if d := l.daemon; d != nil {
		return ready - int32(len(d.relieved)), d.nodes
	}
	return ready, l.replicas
}

// noteAvailability comes after each change of a workload's Ready pods or replicas.
func (l *workload) noteAvailability(now kernel.Time) {
	ready, wanted := l.serving()
	a := &l.availability
	a.reached = min(max(a.reached, ready), wanted)
	a.note(ready, a.reached)
	a.outage.countUntil(now)
	a.outage.missing = max(a.reached-ready, 0)
	a.outage.isDown = ready == 0 && a.reached > 0
}

func (a *availability) note(ready, of int32) {
	isLowest := a.of == 0 || int64(ready)*int64(a.of) < int64(a.ready)*int64(of)
	if ready < of && isLowest {
		a.ready, a.of = ready, of
	}
}

// lowestAvailability returns the Ready pods at the lowest point of a run that has ended, and what they are compared with.
// Pods that are still missing at the end count as unavailable.
func (l *workload) lowestAvailability() (ready, of int32) {
	ready, wanted := l.serving()
	a := l.availability
	a.note(ready, wanted)
	if a.of == 0 {
		return wanted, wanted
	}
	return a.ready, a.of
}

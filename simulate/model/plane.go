package model

import (
	"cmp"
	"math"
	"slices"

	"github.com/pullpace/pace/simulate/kernel"
	"github.com/pullpace/pace/simulate/report"
)

// plane is the control plane of a cluster: controllers, scheduler, and the pacer's client. Clusters share nothing but
// the network.
//
// The scheduler binds pods by priority, then in the order in which they come, as fast as its client may. Pods without capacity wait by
// workload: if one pod finds no node, the others of its workload find none either.
type plane struct {
	index    int
	creator  pace
	creating []*workload // with pods to create
	creation kernel.Ticket
	releases pace          // rate of writes by the pacer's client
	probes   kernel.Stream // how long answers to the pacer take
	heads    kernel.Stream // the same for its webhook

	queue          []PodID     // pods to bind
	crowdedOut     []*workload // with pods that wait for capacity
	capacityGained bool        // some node has capacity again
	turns          int64       // how many pods were bound after a wait for capacity
	retryAt        kernel.Time // when waiting pods notice the next new node
	binder         pace
	binding        kernel.Ticket
	destinations   map[PodID]destination // where a release sent a pod, until it is bound
	search         search
	hasPriorities  bool            // a workload has a priority other than 0
	preemptors     map[PodID]PodID // by victim, until that has exited
	out            *ClusterOutcome
}

// act creates or binds pods if that is due. It returns false if nothing was to do.
func (c *plane) act(w *World) bool {
	switch {
	case len(c.creating) > 0 && c.creation == kernel.NoTicket:
		c.create(w)
	case c.hasPodsToBind() && c.binding == kernel.NoTicket:
		c.schedule(w)
	default:
		return false
	}
	return true
}

func (c *plane) hasPodsToBind() bool {
	return len(c.queue) > 0 || c.capacityGained && len(c.crowdedOut) > 0
}

func (c *plane) schedule(w *World) {
	for {
		id, queue := c.pick(w)
		if queue == nil {
			return
		}
		if due := c.binder.next(w.now); due > w.now {
			c.binding = w.queue.Push(due, dueSchedule, c.index)
			return
		}
		l := w.sets[w.pods[id].set].workload
		c.search.resume(w, id)
		n := l.schedule(w, c.destinations[id])
		if n == nil {
			l.hasNoVictim = l.hasNoVictim && l.full
			l.full = true
			if queue == &c.queue {
				c.queue = c.queue[1:]
				c.crowdOut(w, l, id)
			}
			c.preempt(w, l)
			l.askForNodes(w) // also if the pod has waited: the nodes that came may be too few, or in other zones
			continue
		}
		*queue = (*queue)[1:]
		if queue != &c.queue {
			c.turns++
			l.lastTurn = c.turns
		}
		delete(c.destinations, id)
		c.binder.take(w.now)
		cause := report.ForNode
		if queue == &c.queue && w.pods[id].flags&podNominated == 0 { // it found capacity at its first turn
			cause = report.ForControlPlane
		}
		w.pods[id].waited(w, cause, w.now.Sub(w.pods[id].created)-w.pods[id].heldFor)
		l.add(w, n, 1)
		n.addFree(-1)
		id.startOn(w, n)
	}
}

// crowdOut has a pod wait for capacity. The scheduler clears a nomination that fails, and the pod's preference stays.
func (c *plane) crowdOut(w *World, l *workload, id PodID) {
	if to := c.destinations[id]; to.nominated {
		c.destinations[id] = destination{prefer: to.prefer}
	}
	w.pods[id].flags &^= podNominated
	if len(l.waiting) == 0 {
		c.crowdedOut = append(c.crowdedOut, l)
	}
	l.waiting = append(l.waiting, id)
	id.tell(w, Event{Kind: PodUnschedulable})
}

// concurrentSyncs is for how many workloads the ReplicaSet controller creates pods at once (--concurrent-replicaset-syncs).
const concurrentSyncs = 5

// overlappingSyncs returns how many workloads had their pods created in turns with this pod's. Pods that wait for a node keep that
// order. Workloads are scaled one request after the other, so a sync that creates n pods overlaps with fewer than n others.
//
// Example: a new node takes 15 pods. If 20 services grow by 30 pods, it gets 3 pods each of 5 services. If they grow by 2 pods, the
// pairs stay close together, and it gets those of about 9 services.
func (id PodID) overlappingSyncs(w *World) int {
	pods := 1
	for _, step := range [...]PodID{-1, 1} {
		for other := id + step; pods < concurrentSyncs && other >= 0 && int(other) < len(w.pods) && w.pods[other].set == w.pods[id].set; other += step {
			pods++
		}
	}
	return pods
}

// pick returns the next pod to bind and its queue. Of the same priority, new pods come first, then those without capacity if there
// is capacity again. The queue is nil if there is no such pod.
func (c *plane) pick(w *World) (id PodID, queue *[]PodID) {
	for len(c.queue) > 0 && w.pods[c.queue[0]].phase != PodPending {
		c.queue = c.queue[1:]
	}
	if c.capacityGained && (len(c.queue) == 0 || c.hasPriorities) {
		if l := c.nextCrowdedOut(w); l != nil && (len(c.queue) == 0 || l.spec.Priority > w.pods[c.queue[0]].priority(w)) {
			return l.waiting[0], &l.waiting
		}
	}
	if len(c.queue) == 0 {
		return None, nil
	}
	return c.queue[0], &c.queue
}

// nextCrowdedOut returns the workload whose turn it is among those that wait and may find capacity, or nil.
func (c *plane) nextCrowdedOut(w *World) *workload {
	still := c.crowdedOut[:0]
	oldest := make([]*workload, 0, concurrentSyncs+1)
	for _, l := range c.crowdedOut {
		for len(l.waiting) > 0 && w.pods[l.waiting[0]].phase != PodPending {
			l.waiting = l.waiting[1:]
		}
		if len(l.waiting) == 0 {
			continue
		}
		still = append(still, l)
		if l.full || len(oldest) > 0 && l.spec.Priority < oldest[0].spec.Priority {
			continue
		}
		if len(oldest) > 0 && l.spec.Priority > oldest[0].spec.Priority {
			oldest = oldest[:0]
		}
		i, _ := slices.BinarySearchFunc(oldest, l, func(a, b *workload) int { return int(a.waiting[0] - b.waiting[0]) })
		oldest = slices.Insert(oldest, i, l)[:min(len(oldest)+1, concurrentSyncs)]
	}
	c.crowdedOut, c.capacityGained = still, len(oldest) > 0
	if !c.capacityGained {
		return nil
	}
	oldest = oldest[:min(len(oldest), oldest[0].waiting[0].overlappingSyncs(w))]
	return slices.MinFunc(oldest, func(a, b *workload) int { return cmp.Compare(a.lastTurn, b.lastTurn) })
}

// pace is the rate limit of a client: a burst at once, then one request every so often. Without an interval there is no
// limit. It is kept as the time at which the burst would be available again.
type pace struct {
	every, burstTime kernel.Time
	fullAt           kernel.Time
}

func newPace(qps float64, burst int) pace {
	if qps <= 0 {
		return pace{}
	}
	burst = max(burst, 1)
	every := kernel.Time(math.Round(min(1e9/qps, 1e18/float64(burst)))) // the cap keeps the time of a whole burst within what a clock can show
	return pace{every: every, burstTime: every * kernel.Time(burst-1)}
}

func (p *pace) next(now kernel.Time) kernel.Time { return max(now, p.fullAt-p.burstTime) }

// take counts a request, even if next says that it comes too early.
func (p *pace) take(now kernel.Time) { p.fullAt = max(p.fullAt, now) + p.every }

package model

import (
	"cmp"
	"slices"

	"github.com/pullpace/pace/simulate/kernel"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// workload has a set of pods for each list of images that it ever had.
type workload struct {
	id         WorkloadID
	spec       *scenario.Workload
	flags      podFlags
	startup    kernel.Delay
	volumeWait kernel.Delay
	evictions  int64
	// evictedAfterStart counts those of the evictions whose main container had started, unless that was within statusDelay.
	evictedAfterStart int64
	pools             []bool // by node pool: it may use that one
	plane             *plane
	surgeOnly         bool
	sets              []*set
	current           *set // the wanted one
	last              *set // the one that a rollback returns to
	replicas          int32
	made              int32       // pods so far
	changedAt         kernel.Time // by the timeline
	dirty             bool
	queued            bool // in plane.creating
	queuedAt          kernel.Time
	canary            *canary      // only for Argo Rollouts
	daemon            *daemonSet   // only for DaemonSets
	stateful          *statefulSet // only for StatefulSets
	cron              *cronJob     // only for CronJobs
	availability      availability
	kept              keptPods
	spread
	crowding
}

// set is a ReplicaSet.
type set struct {
	id             int32
	workload       *workload
	revision       int32
	containers     []container
	pullOnly       []container // of a pod that pulls first for it
	pending, ready podList     // pending pods are all that are not Ready
	// want is how many pods a Rollout wants here. Until keepUntil none are deleted.
	want            int32
	keepUntil       kernel.Time
	backlog         backlog
	lost, toRollOut int32  // how many of its next pods replace one of its own, and one of another revision
	outdatedSince   moment // of a DaemonSet: when another revision became the current one
	terminating     int32  // of a Recreate Deployment: deleted pods that have not exited
}

func (s *set) total() int32 { return s.pending.count + s.ready.count }

// remove takes a pod that is being deleted out of its set. If the pod is still wanted, its successor gets a clock.
func (s *set) remove(w *World, id PodID) {
	p, l := &w.pods[id], s.workload
	nodeGone := p.node != None && w.nodes[p.node].gone
	if l.daemon != nil && nodeGone {
		l.daemonLeaves(w, p)
	}
	if s.total() <= s.wants() {
		s.lost++
	}
	if l.stateful != nil {
		l.awaitExit(w, p, &l.stateful.terminating)
	}
	if l.recreates() {
		l.awaitExit(w, p, &s.terminating)
	}
	switch {
	case l.daemon != nil, p.flags&podCompleted != 0:
	case p.phase != PodRunning:
		s.backlog.add(p.wanted, 1)
	case s.total() <= s.wants(): // neither a rollout nor a scale-down takes it
		l.restarts++
		if _, preempted := l.plane.preemptors[id]; !nodeGone && !preempted && !w.nodes[p.node].cordoned {
			s.backlog.add(noWait, 1)
		}
	}
	if p.phase == PodRunning {
		s.ready.remove(w, id)
	} else {
		s.pending.remove(w, id)
	}
	s.updateBacklog(w)
	l.noteAvailability(w.now)
	l.markDirty(w)
}

// awaitExit counts a deleted pod until it has left its node. Its successor is not created before then.
func (l *workload) awaitExit(w *World, p *pod, terminating *int32) {
	grace := p.gracePeriod(w)
	if grace == 0 {
		return
	}
	*terminating++
	w.expect(w.after(grace)+1, func() {
		*terminating--
		l.markDirty(w)
	})
}

func (l *workload) allows(p *pool) bool { return l.pools[p.id] }

// markDirty has the workload's controller look at it again.
func (l *workload) markDirty(w *World) {
	if !l.dirty {
		l.dirty = true
		w.dirty = append(w.dirty, l)
	}
}

// addSet returns the set for a list of containers, and creates it if need be.
func (l *workload) addSet(w *World, containers []container) *set {
	sameImage := func(a, b container) bool { return a.image == b.image }
	if i := slices.IndexFunc(l.sets, func(s *set) bool { return slices.EqualFunc(s.containers, containers, sameImage) }); i >= 0 {
		return l.sets[i]
	}
	empty := podList{first: None, last: None}
	s := &set{id: int32(len(w.sets)), workload: l, revision: int32(len(l.sets)), containers: containers, pending: empty, ready: empty}
	s.pullOnly = pullOnly(containers)
	w.sets, l.sets = append(w.sets, s), append(l.sets, s)
	return s
}

func (l *workload) existing() (all, ready int32) {
	for _, s := range l.sets {
		all += s.total()
		ready += s.ready.count
	}
	return all, ready
}

// bounds returns how many pods there may be at most during a rollout, and how many must be Ready at least.
func (l *workload) bounds() (upper, lower int32) {
	surge, missing := int32(l.spec.Strategy.MaxSurge.OfUp(int(l.replicas))), int32(l.spec.Strategy.MaxUnavailable.Of(int(l.replicas)))
	if l.surgeOnly {
		return l.replicas + max(surge, 1), l.replicas
	}
	if surge == 0 && missing == 0 {
		missing = 1
	}
	return l.replicas + surge, l.replicas - missing
}

// missing returns the set that needs pods now, and how many may be created.
func (l *workload) missing() (*set, int32) {
	switch {
	case l.spec.Kind == scenario.DaemonSet:
		return l.current, 0
	case l.stateful != nil:
		return l.current, l.statefulPodsMissing()
	case l.recreates():
		return l.current, l.recreatedPodsMissing()
	case l.canary != nil:
		if stable := l.oldStable(); stable != nil && stable.want > stable.total() { // the stable set comes first
			return stable, stable.want - stable.total()
		}
		return l.current, l.current.want - l.current.total()
	}
	all, _ := l.existing()
	upper, _ := l.bounds()
	return l.current, min(l.replicas-l.current.total(), upper-all+l.kept.count) // the ReplicaSet of a kept pod is scaled down already
}

// sync does what the workload's controllers do: delete pods at once, and queue the workload if pods are to be created.
func (l *workload) sync(w *World) {
	switch {
	case l.spec.Kind == scenario.DaemonSet:
		l.syncDaemonSet(w)
	case l.stateful != nil:
		l.syncStatefulSet(w)
	case l.recreates():
		l.syncRecreate(w)
	case l.canary != nil:
		l.syncRollout(w)
		for _, s := range l.sets {
			s.updateBacklog(w) // the stable set may have grown or shrunk
		}
	default:
		l.current.trim(w, l.current.total()-l.replicas)
		l.retireOldSets(w)
	}
	if _, lack := l.missing(); !l.queued && lack > 0 {
		l.queued, l.queuedAt = true, w.now
		l.plane.creating = append(l.plane.creating, l)
	}
}

// retireOldSets deletes pods of older sets as the Deployment controller does. Pods that are not Ready go first, then
// Ready ones as long as enough others are Ready.
func (l *workload) retireOldSets(w *World) {
	l.deleteReleased(w)
	all, _ := l.existing()
	if all == l.current.total() {
		return
	}
	_, lower := l.bounds()
	down := all - l.kept.count - lower - l.current.pending.count
	for _, s := range l.sets {
		if s != l.current {
			down -= s.trim(w, min(down, s.pending.count))
		}
	}
	_, ready := l.existing()
	for _, s := range l.sets {
		if s != l.current {
			ready -= s.trim(w, ready-l.replicas) // nothing replaces these
		}
	}
	l.replaceReady(w, ready-l.kept.count-lower)
}

// trim deletes up to n pods of a set, those that are not Ready first. It returns how many it deleted.
func (s *set) trim(w *World, n int32) int32 {
	n = max(0, min(n, s.total()))
	left := n
	for ; left > 0 && s.pending.last != None; left-- {
		s.pending.last.deletePod(w)
	}
	for _, id := range s.nextToDelete(w, int(left), func(PodID) bool { return true }) {
		id.deletePod(w)
	}
	return n
}

// nextToDelete returns up to n matching Ready pods of a set, in the order in which they are deleted.
//
// A ReplicaSet ranks its pods once: first by their deletion cost, then by the pods of their workload on the same node, and then the
// youngest first. Source: ActivePodsWithRanks in Kubernetes. Ranking looks at every pod. A rollout deletes all of them in the end, so
// it is ranked only where the order decides which zones take the next new pod.
func (s *set) nextToDelete(w *World, n int, match func(PodID) bool) []PodID {
	if n == 0 {
		return nil
	}
	l := s.workload
	scalesDown := s == l.current && (l.spec.Kind == scenario.Deployment || l.canary != nil)
	ranked := scalesDown || (l.spec.Kind == scenario.Deployment && l.rules.isZonal())
	var pods []PodID
	for id := s.ready.last; id != None && (ranked || len(pods) < n); id = w.pods[id].neighbours.before {
		if match(id) {
			pods = append(pods, id)
		}
	}
	if ranked {
		slices.SortStableFunc(pods, func(a, b PodID) int {
			return cmp.Or(cmp.Compare(w.pods[a].deletionCost, w.pods[b].deletionCost), cmp.Compare(w.SiblingsOnNode(b), w.SiblingsOnNode(a)))
		})
	}
	return pods[:min(len(pods), n)]
}

// create creates missing pods, as fast as the controllers' client may.
func (c *plane) create(w *World) {
	for len(c.creating) > 0 {
		l := c.creating[0]
		s, lack := l.missing()
		if lack <= 0 {
			c.creating = c.creating[1:]
			l.queued = false
			continue
		}
		if due := c.creator.next(w.now); due > w.now {
			c.creation = w.queue.Push(due, dueCreate, c.index)
			return
		}
		c.creator.take(w.now)
		w.out.Waits[report.ForControlPlane] += w.now.Sub(l.queuedAt).Seconds()
		if l.canary != nil {
			l.markDirty(w) // a step may be done now
		}
		s.createPod(w)
	}
}

func (s *set) createPod(w *World) {
	id := newPod(w, s, s.backlog.takeOldest(w))
	w.pods[id].flags |= s.takeOccasion()
	w.record(recCreated, int32(id), int64(s.id))
	if w.pacer != nil && !w.controllerAway && w.pacer.Gate(id) {
		w.pods[id].phase = PodGated
		w.held++
		return
	}
	s.workload.plane.enqueue(w, id)
}

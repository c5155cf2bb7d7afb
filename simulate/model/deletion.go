package model

import (
	"slices"
	"time"

	"github.com/pullpace/pace/simulate/kernel"
)

// A controller that deletes a Ready pod before it starts the replacement may be denied that deletion. The pod is then kept: it runs
// on with a mark, until the pacer lets it be deleted, or until the controller tries again while nobody answers.

// DeletionGate is a Pacer that may hold the deletions of a rollout.
type DeletionGate interface {
	// Keep returns whether Ready pods stay that their workload deletes together in order to replace them. It is not asked about
	// a pod twice for one revision, nor about scale-downs, evictions and lost nodes. The caller may reuse the slice.
	Keep(pods []PodID) bool
}

// keptPod is the mark of a pod whose deletion was denied.
type keptPod struct {
	since    kernel.Time
	released bool
	puller   PodID // None: no pod pulls for its replacement
	evicted  bool  // a drain asks for the pod, and not its workload
}

// isKeptForRollout reports whether the deletion of a pod was denied to its workload.
func (id PodID) isKeptForRollout(w *World) bool { return w.kept[id] != nil && !w.kept[id].evicted }

// keptPods is the pods of a workload that have a mark. Its lists may have pods that have lost theirs.
type keptPods struct {
	count       int32
	all         []PodID
	released    []PodID
	deniedSince kernel.Time
}

func (l *workload) deletesFirst() bool {
	return l.spec.DeletesFirst(int(l.replicas)) && (!l.surgeOnly || l.stateful != nil)
}

// keeps asks the pacer about the deletion of Ready pods, and marks them if it is denied.
func (l *workload) keeps(w *World, pods ...PodID) bool {
	gate, asked := w.pacer.(DeletionGate)
	if !asked || w.controllerAway || !l.deletesFirst() || !gate.Keep(pods) {
		return false
	}
	for _, id := range pods {
		if evicted := w.kept[id]; evicted != nil { // the rollout's mark replaces that of a drain
			evicted.end(w)
		}
	}
	if l.kept.count == 0 {
		l.kept = keptPods{deniedSince: w.now}
	}
	for _, id := range pods {
		w.kept[id] = &keptPod{since: w.now, puller: None}
		w.record(recKept, int32(id), 0)
	}
	l.kept.count += int32(len(pods))
	l.kept.all = append(l.kept.all, pods...)
	return true
}

// nextDeletable returns a marked pod whose deletion passes now, or None. The caller must delete it.
func (l *workload) nextDeletable(w *World) PodID {
	list := &l.kept.released
	if w.controllerAway { // the webhook fails open
		list = &l.kept.all
	}
	for len(*list) > 0 {
		id := (*list)[0]
		*list = (*list)[1:]
		if id.isKeptForRollout(w) {
			return id
		}
	}
	return None
}

// deleteReleased deletes all marked pods whose deletion passes now.
func (l *workload) deleteReleased(w *World) {
	for id := l.nextDeletable(w); id != None; id = l.nextDeletable(w) {
		id.deletePod(w)
	}
}

// replaceReady deletes up to n Ready pods of other revisions that have no mark, unless the pacer keeps them.
func (l *workload) replaceReady(w *World, n int32) {
	var pods []PodID
	for _, s := range l.sets {
		if more := int(n) - len(pods); s != l.current && more > 0 {
			pods = append(pods, s.nextToDelete(w, more, func(id PodID) bool { return !id.isKeptForRollout(w) })...)
		}
	}
	if len(pods) == 0 || l.keeps(w, pods...) {
		return
	}
	for _, id := range pods {
		id.deletePod(w)
	}
}

// letDelete ends the hold of a pod. The change of its mark wakes its controller.
func (id PodID) letDelete(w *World) {
	mark := w.kept[id]
	if mark == nil || mark.released {
		return
	}
	mark.end(w)
	w.record(recKept, int32(id), 1)
	if mark.evicted { // the drain tries again by itself
		return
	}
	l := w.sets[w.pods[id].set].workload
	l.kept.released = append(l.kept.released, id)
	l.markDirty(w)
}

// end ends the hold, and the pull for it.
func (k *keptPod) end(w *World) {
	if k.released {
		return
	}
	k.released = true
	w.out.LongestHold = max(w.out.LongestHold, w.now.Sub(k.since))
	if k.puller != None {
		k.puller.deletePod(w)
		k.puller = None
	}
}

// unkeep removes the mark of a pod that is deleted, or whose rollout is no longer wanted.
func (id PodID) unkeep(w *World) {
	mark := w.kept[id]
	if mark == nil {
		return
	}
	mark.end(w)
	delete(w.kept, id)
	if !mark.evicted {
		w.sets[w.pods[id].set].workload.kept.count--
	}
	w.observe(Event{Kind: PodUnkept, Pod: id, Node: w.pods[id].node})
}

// unkeepAll removes the marks of a workload. They say nothing about a deletion for another revision.
func (l *workload) unkeepAll(w *World) {
	for _, id := range l.kept.all {
		id.unkeep(w)
	}
	l.kept = keptPods{}
}

// The back-off of a controller whose sync fails. Source: DefaultTypedControllerRateLimiter in client-go.
const (
	retryFirst = 5 * time.Millisecond
	retryMax   = 1000 * time.Second
)

// planRetry wakes a controller when its back-off next ends. That matters only while the pacer is away, since all other tries are denied.
func (l *workload) planRetry(w *World) {
	if l.kept.count == 0 {
		return
	}
	due := l.kept.deniedSince
	for wait := retryFirst; due <= w.now; wait = min(2*wait, retryMax) {
		due = due.Add(wait)
	}
	w.queueAction(due, func() { l.markDirty(w) })
}

// Kept reports whether a pod has the mark of a denied deletion, and whether its deletion passes by now.
func (w *parts) Kept(id PodID) (marked, released bool) {
	mark := w.kept[id]
	return mark != nil, mark != nil && mark.released
}

// AllowDeletion ends the hold of a kept pod, as one write, and returns when that is done.
func (w *World) AllowDeletion(id PodID) time.Duration {
	return w.writeFor(id, func(*keptPod) { id.letDelete(w) })
}

// PullFirstOn creates a pod that only pulls the images of a kept pod's replacement to a node, as one write, and returns when
// that is done. It takes no capacity, and is deleted when the hold ends.
func (w *World) PullFirstOn(id PodID, node NodeID) time.Duration {
	return w.writeFor(id, func(mark *keptPod) {
		n, next := w.nodes[node], w.sets[w.pods[id].set]
		if mark.released || mark.puller != None || n.gone {
			return
		}
		if mark.evicted {
			mark.puller = id.addPuller(w, next, podReplacement)
		} else {
			mark.puller = id.addPuller(w, next.workload.current, 0)
		}
		mark.puller.startOn(w, n)
	})
}

// addPuller creates a pod that belongs to this one, and only pulls the images of a set.
func (id PodID) addPuller(w *World, next *set, flags podFlags) PodID {
	puller := addPod(w, pod{created: w.now, wanted: noWait, set: None, ordinal: next.id, flags: flags | podDaemon | podAhead | podPullsFirst})
	w.pullsFor[puller] = id
	return puller
}

// DeletePrePull deletes the pod that pulls for the replacement of a kept pod, so that another can try without its back-off.
func (w *World) DeletePrePull(id PodID) {
	w.writeFor(id, func(mark *keptPod) {
		if mark.puller != None {
			mark.puller.deletePod(w)
			mark.puller = None
		}
	})
}

// SomeNodeLacks reports whether a workload may use a node that lacks an image of its current revision.
func (w *World) SomeNodeLacks(id WorkloadID) bool {
	l := w.workloads[id]
	return slices.ContainsFunc(w.nodes, func(n *node) bool {
		lacks := func(c container) bool { return !w.Holds(n.id, c.image.id) }
		return !n.gone && !n.cordoned && l.allows(n.pool) && slices.ContainsFunc(l.current.containers, lacks)
	})
}

// Blocks reports whether a pod must exit before its replacement fits on a node that will get some other pods first.
func (w *World) Blocks(id PodID, on NodeID, promised int) bool {
	own, n := w.nodes[w.pods[id].node], w.nodes[on]
	rules := w.sets[w.pods[id].set].workload.rules
	if rules != nil && (rules.oncePerNode && n == own || rules.oncePerZone && n.group.zone == own.group.zone) {
		return true
	}
	return n == own && int(n.free) <= promised
}

// writeFor queues a write that applies only if a pod still has the mark that it has now.
func (w *World) writeFor(id PodID, do func(*keptPod)) time.Duration {
	mark := w.kept[id]
	if mark == nil || w.controllerAway {
		return w.Now()
	}
	return w.pods[id].plane(w).write(w, func() {
		if w.kept[id] == mark {
			do(mark)
		}
	})
}

// Puller returns the pod that pulls for the replacement of a kept pod, or None.
func (w *parts) Puller(kept PodID) PodID {
	if mark := w.kept[kept]; mark != nil {
		return mark.puller
	}
	return None
}

// PullsFor returns the pod for which World.PullFirst or World.PullAhead created a pod, or None.
func (w *parts) PullsFor(puller PodID) PodID {
	if w.pods[puller].flags&podPullsFirst == 0 {
		return None
	}
	return w.pullsFor[puller]
}

// pullOnly returns the containers of a pod that pulls the images of a set and runs nothing. None of them waits for another.
func pullOnly(containers []container) []container {
	var out []container
	for _, c := range containers {
		if i := slices.IndexFunc(out, func(other container) bool { return other.image == c.image }); i >= 0 {
			out[i].always = out[i].always || c.always
		} else {
			out = append(out, container{image: c.image, always: c.always})
		}
	}
	return out
}

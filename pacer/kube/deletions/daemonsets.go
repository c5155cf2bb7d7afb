package deletions

import (
	"cmp"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
)

// The held rollouts of DaemonSets need further steps, mostly because their controller picks the pods to delete at random.

// wakeEvery is how often a DaemonSet's controller is woken while it could delete a released pod. It backs off when it picks one that is held.
const wakeEvery = 2 * time.Second

// updateAwaitedSince updates since when the new pods of a DaemonSet may be waiting for the kept ones.
func (t *Tracker) updateAwaitedSince(now time.Time, key heldKey) {
	set, isPerNode := workload.As[workload.PerNode](t.cluster.Workload(key.Owner).Object)
	if !isPerNode {
		return
	}
	marked := t.marked[key]
	count := pullfirst.Daemons{Old: countFunc(marked, func(p *markedPod) bool { return !p.terminating }), Ready: int(set.Counts().Ready)}
	if count.Old > 0 {
		for id := range t.runningPods(key.Owner) {
			if marked[id] == nil {
				count.New++
			}
		}
	}
	rollout := t.rollouts[key]
	rollout.awaitedSince = cmp.Or(rollout.awaitedSince, now)
	if !count.MayAwaitOldPods() {
		rollout.awaitedSince = time.Time{}
	}
}

// advanceDaemonSet follows the transition of the holds.
func (t *Tracker) advanceDaemonSet(now time.Time, key heldKey, out *Result) {
	object := t.cluster.Workload(key.Owner).Object
	set, isPerNode := workload.As[workload.PerNode](object)
	if !isPerNode {
		return
	}
	if workload.WakingOf(key.Kind) == workload.ByRepeatedMarks && set.MayDeleteAnother() { // otherwise its next Ready pod wakes it
		t.wakeDaemonSet(now, key, out)
	}
	for id, d := range inspect.InOrder(t.rollouts[key].deletions) {
		fails := d.needsPolicy() || d.fails() && !d.hold.Terms.NetworkAgent
		if kept := t.cluster.Pod(id); kept != nil && fails {
			t.markOutdatedDaemonPods(now, object, kept.Object(), d.needsPolicy(), out)
			return
		}
	}
}

// markOutdatedDaemonPods marks all outdated pods if the replacement of one fails. Only a marked pod is kept if it is not Ready, or while the
// webhook is down.
func (t *Tracker) markOutdatedDaemonPods(now time.Time, set client.Object, failing *corev1.Pod, byPolicy bool, out *Result) {
	next, _ := t.cluster.Rules().NextPod(set, t.cluster.Namespace(set.GetNamespace()), failing)
	mark := v1alpha1.DeletionMark{Revision: next.Revision, Since: now.UTC().Truncate(time.Second), State: v1alpha1.DeletionQueued, Risk: string(pullfirst.OthersHeld)}
	// After a rollback, IsUpdated is false for pods that have had the template all along.
	rollsBack := t.cluster.RollsBack(next.Owner)
	perNode, _ := workload.As[workload.PerNode](set)
	for id, p := range inspect.InOrder(t.runningPods(next.Owner)) {
		if _, hasMark := t.keyOf[id]; hasMark {
			continue
		}
		pod := p.Object()
		isOutdated := workload.RevisionOf(pod) == workload.RevisionOf(failing) || !rollsBack && !perNode.IsUpdated(pod)
		if node := t.cluster.Node(p.Announced().Node); node != nil && isOutdated && inspect.FitsNode(next.Spec, node.Object()) {
			out.Marks = append(out.Marks, MarkChange{Pod: pod, Mark: mark, Until: mark.Since.Add(next.MaxHold), ByPolicy: byPolicy})
		}
	}
}

// wakeDaemonSet touches a released pod.
func (t *Tracker) wakeDaemonSet(now time.Time, key heldKey, out *Result) {
	rollout := t.rollouts[key]
	for _, id := range slices.Sorted(maps.Keys(rollout.deletions)) {
		p := t.marked[key][id]
		if p == nil || p.terminating || p.mark.State != v1alpha1.DeletionReleased {
			continue
		}
		due := quota.Later(rollout.wokenAt, p.mark.WokenAt).Add(wakeEvery)
		if now.Before(due) {
			out.RecheckAt = quota.Earlier(out.RecheckAt, due)
			return
		}
		rollout.wokenAt = now
		next := p.mark
		next.WokenAt = now.UTC()
		out.Marks = append(out.Marks, MarkChange{Pod: p.ref.Unpack(), Mark: next})
		return
	}
}

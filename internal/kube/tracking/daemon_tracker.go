package tracking

import (
	"cmp"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/internal/pullfirst"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/quota"
)

// daemonTracker does what only the held rollouts of DaemonSets need, mostly because their controller picks the pods to delete at random.
type daemonTracker struct {
	nodes     *nodeState
	pods      *podState
	groups    *groupState
	workloads *workloadState
	policies  *policyState
	deletions *deletionState
}

// wakeEvery is how often a DaemonSet's controller is woken while it could delete a released pod. It backs off when it picks one that is held.
const wakeEvery = 2 * time.Second

// noteAwaited updates since when the new pods of a DaemonSet may be waiting for the kept ones.
func (t *daemonTracker) noteAwaited(now time.Time, key heldKey) {
	set, isPerNode := workload.As[workload.PerNode](t.workloads.knownWorkload(key.Owner).object())
	if !isPerNode {
		return
	}
	marked := t.deletions.marked[key]
	count := pullfirst.Daemons{Old: countFunc(marked, func(p *markedPod) bool { return !p.terminating }), Ready: int(set.Counts().Ready)}
	if count.Old > 0 {
		for id := range t.groups.runningPods(key.Owner) {
			if marked[id] == nil {
				count.New++
			}
		}
	}
	rollout := t.deletions.rollouts[key]
	rollout.awaitedSince = cmp.Or(rollout.awaitedSince, now)
	if !count.MayAwaitOldPods() {
		rollout.awaitedSince = time.Time{}
	}
}

// advance follows the transition of the holds.
func (t *daemonTracker) advance(now time.Time, key heldKey, out *Deletions) {
	object := t.workloads.knownWorkload(key.Owner).object()
	set, isPerNode := workload.As[workload.PerNode](object)
	if !isPerNode {
		return
	}
	if workload.WakingOf(key.Kind) == workload.ByRepeatedMarks && set.MayDeleteAnother() { // otherwise its next Ready pod wakes it
		t.wake(now, key, out)
	}
	for id, d := range inOrder(t.deletions.rollouts[key].deletions) {
		if kept := t.pods.byID[id]; kept != nil && d.needsPolicy() {
			t.markOutdated(now, object, kept.object(), out)
			return
		}
	}
}

// markOutdated marks all outdated pods if the replacement of one fails. Only a marked pod is kept if it is not Ready, or while the
// webhook is down.
func (t *daemonTracker) markOutdated(now time.Time, set client.Object, failing *corev1.Pod, out *Deletions) {
	next, _ := t.policies.rules.NextPod(set, t.pods.namespace(set.GetNamespace()).object, failing)
	mark := v1alpha1.DeletionMark{Revision: next.Revision, Since: now.UTC().Truncate(time.Second), State: v1alpha1.DeletionQueued, Risk: string(pullfirst.OthersHeld)}
	// After a rollback, IsUpdated is false for pods that have had the template all along.
	rollsBack := t.workloads.knownWorkload(next.Owner).rollsBack()
	perNode, _ := workload.As[workload.PerNode](set)
	for id, p := range inOrder(t.groups.runningPods(next.Owner)) {
		if _, hasMark := t.deletions.keyOf[id]; hasMark {
			continue
		}
		pod := p.object()
		isOutdated := workload.RevisionOf(pod) == workload.RevisionOf(failing) || !rollsBack && !perNode.IsUpdated(pod)
		if node := t.nodes.byID[p.announced.Node]; node != nil && isOutdated && inspect.FitsNode(next.Spec, node.object) {
			out.Marks = append(out.Marks, MarkChange{Pod: pod, Mark: mark, Until: mark.Since.Add(next.MaxHold), ByPolicy: true})
		}
	}
}

// wake touches a released pod.
func (t *daemonTracker) wake(now time.Time, key heldKey, out *Deletions) {
	rollout := t.deletions.rollouts[key]
	for _, id := range slices.Sorted(maps.Keys(rollout.deletions)) {
		p := t.deletions.marked[key][id]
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

package tracking

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/internal/kube/ruleset"
	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/internal/pullfirst"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// outdatedTracker marks the outdated pods of a held rollout whose deletion the webhook has not seen.
type outdatedTracker struct {
	pods      *podState
	groups    *groupState
	workloads *workloadState
	policies  *policyState
	deletions *deletionState
}

// unasked is [pullfirst.Rollout.Unasked].
func (t *outdatedTracker) unasked(key heldKey) int {
	w := t.workloads.knownWorkload(key.Owner)
	if w.deployment != nil {
		return w.surplusPods() - countFunc(t.deletions.marked[key], func(p *markedPod) bool { return !p.terminating && !p.isSpared() })
	}
	return len(t.unmarked(key))
}

// areEndangered reports whether the controller of a workload would delete any outdated pod that is not Ready. The webhook lets such a
// deletion pass unless the pod has a mark. For DaemonSets, see [daemonTracker.markOutdated].
func (t *outdatedTracker) areEndangered(key heldKey) bool {
	w := t.workloads.knownWorkload(key.Owner)
	if w.overlapsPods() { // in a scale-down, its ReplicaSet must be free to choose the surplus
		_, wanted := workload.TemplateOf(w.deployment)
		return len(t.groups.runningPods(key.Owner)) <= wanted
	}
	set, isOrdered := workload.As[workload.Ordered](w.set)
	return isOrdered && set.DeletesUnreadyPods()
}

// advance follows the transition of the holds.
func (t *outdatedTracker) advance(now time.Time, key heldKey, out *Deletions) {
	rollout := t.deletions.rollouts[key]
	w := t.workloads.knownWorkload(key.Owner)
	mark := v1alpha1.DeletionMark{Revision: rollout.revision, Since: now.UTC().Truncate(time.Second), State: v1alpha1.DeletionQueued}
	switch failing := rollout.firstFailing(); {
	case !workload.CountsOf(w.object()).Observed: // the status does not tell yet which pods are outdated
	case workload.DeletesAllFirst(w.set) && countFunc(rollout.deletions, (*heldDeletion).isHeld) > 0:
		// A StatefulSet asks for no further deletion after a denial, so the other nodes would pull only when the first pod is down.
		mark.Risk = string(pullfirst.OthersHeld)
		t.markAll(key, out, func(pod *corev1.Pod) MarkChange {
			next, _ := t.policies.rules.NextPod(w.set, t.pods.namespace(key.Namespace).object, pod)
			return MarkChange{Mark: mark, Until: mark.Since.Add(next.MaxHold)}
		})
	case failing != nil && rollout.endangersOthers:
		mark.Risk = string(pullfirst.RolloutFails)
		t.markAll(key, out, func(*corev1.Pod) MarkChange { return rollout.sparedFor(now, key, failing, mark) })
	}
}

// markAll gives each outdated pod its first mark. That of a drain stays, and that of an earlier revision is removed first.
func (t *outdatedTracker) markAll(key heldKey, out *Deletions, first func(*corev1.Pod) MarkChange) {
	for _, pod := range t.unmarked(key) {
		if pod.Annotations[v1alpha1.AnnotationDeletion] == "" {
			change := first(pod)
			change.Pod = pod
			out.Marks = append(out.Marks, change)
		}
	}
}

// unmarked returns the running pods that a rollout is to replace, and that have no mark for its revision.
func (t *outdatedTracker) unmarked(key heldKey) (pods []*corev1.Pod) {
	w := t.workloads.knownWorkload(key.Owner)
	for id, p := range inOrder(t.groups.runningPods(key.Owner)) {
		if marked := t.deletions.marked[key][id]; marked != nil && marked.mark.Revision == t.deletions.rollouts[key].revision {
			continue
		}
		if pod := p.object(); t.isOutdated(w, pod) && ruleset.MayBeKept(pod, w.object()) {
			pods = append(pods, pod)
		}
	}
	return pods
}

// isOutdated leaves out the pods of a ReplicaSet that deletes none of them, or that asks for the deletion of all.
func (t *outdatedTracker) isOutdated(w *trackedWorkload, pod *corev1.Pod) bool {
	if w.deployment != nil {
		set := t.workloads.sets[workload.ReplicaSetOf(pod)]
		deletesSome := set != nil && set.Wanted > 0 && set.Live > set.Wanted
		return deletesSome && set.Template != nil && !workload.SameTemplate(asRolledOut(w.deployment, w.Revisions), set.Template)
	}
	set, isOrdered := workload.As[workload.Ordered](w.set)
	return isOrdered && metav1.IsControlledBy(pod, w.set) && set.WillUpdate(pod)
}

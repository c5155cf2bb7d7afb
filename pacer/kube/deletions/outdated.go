package deletions

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
)

// countUnaskedDeletions is [pullfirst.Rollout.Unasked].
func (t *Tracker) countUnaskedDeletions(key heldKey) int {
	w := t.cluster.Workload(key.Owner)
	if replicated, is := workload.As[workload.Replicated](w.Object); is {
		return replicated.CountUnwantedPods(w.ReplicaSets) - countFunc(t.marked[key], func(p *markedPod) bool { return !p.terminating && !p.isSpared() })
	}
	return len(t.listUnmarkedPods(key))
}

// deletesUnreadyPods reports whether the controller of a workload would delete any outdated pod that is not Ready. The webhook lets such a
// deletion pass unless the pod has a mark. For DaemonSets, see [Tracker.markOutdatedDaemonPods].
func (t *Tracker) deletesUnreadyPods(key heldKey) bool {
	w := t.cluster.Workload(key.Owner)
	if workload.OverlapsPods(w.Object) { // in a scale-down, its ReplicaSet must be free to choose the surplus
		_, wanted := workload.TemplateOf(w.Object)
		return len(t.runningPods(key.Owner)) <= wanted
	}
	set, isOrdered := workload.As[workload.Ordered](w.Object)
	return isOrdered && set.DeletesUnreadyPods()
}

// markOutdatedPods marks the pods of a held rollout whose deletion the webhook has not seen. It follows the transition of the holds.
func (t *Tracker) markOutdatedPods(now time.Time, key heldKey, out *Result) {
	rollout := t.rollouts[key]
	w := t.cluster.Workload(key.Owner)
	mark := v1alpha1.DeletionMark{Revision: rollout.revision, Since: now.UTC().Truncate(time.Second), State: v1alpha1.DeletionQueued}
	switch failing := rollout.firstFailing(); {
	case !workload.CountsOf(w.Object).Observed: // the status does not tell yet which pods are outdated
	case workload.Is[workload.Set](key.Kind) && workload.DeletesAllFirst(w.Object) && countFunc(rollout.deletions, (*heldDeletion).isHeld) > 0:
		// A StatefulSet asks for no further deletion after a denial, so the other nodes would pull only when the first pod is down.
		mark.Risk = string(pullfirst.OthersHeld)
		t.addFirstMarks(key, out, func(pod *corev1.Pod) MarkChange {
			next, _ := t.cluster.Rules().NextPod(w.Object, t.cluster.Namespace(key.Namespace), pod)
			return MarkChange{Mark: mark, Until: mark.Since.Add(next.MaxHold)}
		})
	case failing != nil && rollout.endangersOthers:
		mark.Risk = string(pullfirst.RolloutFails)
		t.addFirstMarks(key, out, func(*corev1.Pod) MarkChange { return rollout.sparedFor(now, key, failing, mark) })
	}
}

// addFirstMarks gives each outdated pod its first mark. That of a drain stays, and that of an earlier revision is removed first.
func (t *Tracker) addFirstMarks(key heldKey, out *Result, first func(*corev1.Pod) MarkChange) {
	for _, pod := range t.listUnmarkedPods(key) {
		if _, hasMark := t.keyOf[inspect.PodID(pod)]; !hasMark {
			change := first(pod)
			change.Pod = pod
			out.Marks = append(out.Marks, change)
		}
	}
}

// listUnmarkedPods returns the running pods that a rollout is to replace, and that have no mark for its revision.
func (t *Tracker) listUnmarkedPods(key heldKey) (pods []*corev1.Pod) {
	w := t.cluster.Workload(key.Owner)
	for id, p := range inspect.InOrder(t.runningPods(key.Owner)) {
		if marked := t.marked[key][id]; marked != nil && marked.mark.Revision == t.rollouts[key].revision {
			continue
		}
		if pod := p.Object(); t.mayBeDeletedUnasked(w, pod) && ruleset.MayBeKept(pod, w.Object) {
			pods = append(pods, pod)
		}
	}
	return pods
}

// mayBeDeletedUnasked leaves out the outdated pods of a ReplicaSet that deletes none of them, or that asks for the deletion of all.
func (t *Tracker) mayBeDeletedUnasked(w Workload, pod *corev1.Pod) bool {
	if set := t.cluster.ReplicaSet(workload.ReplicaSetOf(pod)); set != nil && (set.Wanted == 0 || set.Live <= set.Wanted) {
		return false
	}
	return t.isOutdated(w, pod)
}

// isOutdated reports whether the rollout of a Deployment or a StatefulSet is to replace a pod.
func (t *Tracker) isOutdated(w Workload, pod *corev1.Pod) bool {
	if replicated, is := workload.As[workload.Replicated](workload.AsRolledOut(w.Object, w.ReplicaSets)); is {
		set := t.cluster.ReplicaSet(workload.ReplicaSetOf(pod))
		return set != nil && set.Template != nil && !replicated.HasTemplate(set.Template)
	}
	set, isOrdered := workload.As[workload.Ordered](w.Object)
	return isOrdered && metav1.IsControlledBy(pod, w.Object) && set.WillUpdate(pod)
}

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
		return w.surplusPods() - countFunc(t.deletions.marked[key], func(p *markedPod) bool { return !p.terminating })
	}
	return len(t.unmarked(key))
}

// advance follows the transition of the holds.
func (t *outdatedTracker) advance(now time.Time, key heldKey, out *Deletions) {
	rollout := t.deletions.rollouts[key]
	set, isOrdered := workload.As[workload.Ordered](t.workloads.knownWorkload(key.Owner).set)
	// A StatefulSet asks for no further deletion after a denial, so the other nodes would pull only when the first pod is down.
	if isOrdered && set.Recreates() && set.Counts().Observed && countFunc(rollout.deletions, (*heldDeletion).isHeld) > 0 {
		t.mark(now, key, MarkChange{Mark: v1alpha1.DeletionMark{State: v1alpha1.DeletionQueued, Risk: string(pullfirst.OthersHeld)}}, out)
	}
}

// mark begins a hold like this one for each outdated pod that has none.
func (t *outdatedTracker) mark(now time.Time, key heldKey, like MarkChange, out *Deletions) {
	object := t.workloads.knownWorkload(key.Owner).rolledOut()
	for _, pod := range t.unmarked(key) {
		next, _ := t.policies.rules.NextPod(object, t.pods.namespace(key.Namespace).object, pod)
		change := like
		change.Pod = pod
		change.Mark.Revision = next.Revision
		change.Mark.Since = now.UTC().Truncate(time.Second)
		change.Until = change.Mark.Since.Add(next.MaxHold)
		if pod.Annotations[v1alpha1.AnnotationDeletion] == "" { // the mark of a drain stays, and that of an earlier revision is removed first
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

func (t *outdatedTracker) isOutdated(w *trackedWorkload, pod *corev1.Pod) bool {
	set, isOrdered := workload.As[workload.Ordered](w.set)
	return isOrdered && metav1.IsControlledBy(pod, w.set) && set.WillUpdate(pod)
}

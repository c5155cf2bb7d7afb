package deletions

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/pullfirst"
)

// The pre-pulls of holds and those ahead of a rollout are booked, observed and withdrawn in the same way.

// bookCreatedPod returns the ID of the pod that was created for a stand-in. The engine knows a pod by its UID, so the booking moves to
// a stand-in that has the UID of the real pod, until the cache shows that. The pod also takes over as the trial of a circuit breaker.
func (t *Tracker) bookCreatedPod(now time.Time, standIn core.PodID, pod *corev1.Pod) core.PodID {
	next := t.cluster.Pod(standIn).Object().DeepCopy()
	next.UID = pod.UID
	t.queue.AddStandIn(now, next)
	t.withdrawIfStandIn(standIn)
	t.queue.BookStandIn(inspect.PodID(next))
	return inspect.PodID(next)
}

// progressOf returns how far a pre-pull pod is, and why it has failed if it has.
func (t *Tracker) progressOf(pod *corev1.Pod, before pullfirst.PrePull) (pullfirst.PrePull, *inspect.PullFailure) {
	tracked := t.cluster.Pod(inspect.PodID(pod))
	switch {
	case inspect.Started(pod):
		return pullfirst.Succeeded, nil
	case inspect.Finished(pod): // its kubelet rejected it, for example because the node has all the pods that it takes
		return pullfirst.Skipped, nil
	case tracked == nil:
		return before, nil
	}
	progress := pullfirst.Running
	if before == pullfirst.Created && len(tracked.Announced().Started) == 0 {
		progress = pullfirst.Created
	}
	for _, f := range t.cluster.PullFailures(tracked.ID()) {
		if progress = progress.After(f.Class); progress == pullfirst.Failed {
			return progress, &f
		}
	}
	return progress, nil
}

func (t *Tracker) withdrawIfStandIn(id core.PodID) {
	if p := t.cluster.Pod(id); p != nil && inspect.IsStandIn(p.Object()) {
		t.queue.WithdrawStandIn(id)
	}
}

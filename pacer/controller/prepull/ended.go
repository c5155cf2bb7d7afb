package prepull

import (
	"context"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
)

// A container that runs nothing cannot succeed, so every pre-pull pod ends in a status that alerts report. The Puller deletes
// such a pod at once, and counts its last state from memory: a node lists a new image only after half a minute, and never if it
// has 50 larger ones. A new leader lacks that memory, and creates another pod, which finds the image on the node.

// annotationKeepPods on a PrePull, with the value "true", keeps the pods that have their images for noticedAfter.
const annotationKeepPods = v1alpha1.Group + "/keep-pods"

// retryFailedAfter is when a deleted pod that could not pull one of its images is replaced. It is a kubelet's longest back-off.
const retryFailedAfter = 5 * time.Minute

// endedPod is the last state of a pod that was deleted because it had ended.
type endedPod struct {
	pod       *corev1.Pod
	deletedAt time.Time
}

// hasEnded reports whether kubectl shows a pod as failed, or is about to. A pod whose first image arrived and whose second
// cannot be pulled is still Pending, but shows the Error of its first container.
func hasEnded(pod *corev1.Pod) bool {
	if inspect.Finished(pod) || stageOf(pod) == arrived {
		return true
	}
	return stageOf(pod) == failing && slices.ContainsFunc(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool {
		return c.State.Terminated != nil
	})
}

// sweep deletes the pods of a PrePull that have ended. It returns all its pods, including those that are only remembered.
func (p *Puller) sweep(ctx context.Context, prePull *v1alpha1.PrePull, now time.Time) ([]*corev1.Pod, error) {
	existing, err := p.podsOf(ctx, prePull)
	if err != nil {
		return nil, err
	}
	if p.ended[prePull.UID] == nil {
		p.ended[prePull.UID] = map[string]endedPod{}
	}
	ended := p.ended[prePull.UID]
	var pods []*corev1.Pod
	for _, pod := range existing {
		delete(ended, pod.Name) // the cache may still have a pod that was deleted
		kept := prePull.Annotations[annotationKeepPods] == "true" && stageOf(pod) == arrived && !noticed(pod, now)
		if hasEnded(pod) && !kept && p.remove(ctx, pod) == nil {
			ended[pod.Name] = endedPod{pod: pod, deletedAt: now}
			continue
		}
		pods = append(pods, pod)
	}
	maps.DeleteFunc(ended, func(_ string, e endedPod) bool {
		return stageOf(e.pod) == failing && now.Sub(e.deletedAt) >= retryFailedAfter
	})
	for _, name := range slices.Sorted(maps.Keys(ended)) {
		pods = append(pods, ended[name].pod)
	}
	return pods, nil
}

// forget drops a pod from memory, and reports whether it was only remembered.
func (p *Puller) forget(pod *corev1.Pod) bool {
	ended := p.ended[pod.OwnerReferences[0].UID]
	_, remembered := ended[pod.Name]
	delete(ended, pod.Name)
	return remembered
}

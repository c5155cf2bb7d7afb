package prepull

import (
	"context"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/pullpod"
)

// imagesOf returns the images that pods pull, as the pods name them, each once.
func imagesOf(spec *corev1.PodSpec) (images []string) {
	for _, c := range inspect.ImageUsers(spec) {
		if c.Image != "" && c.ImagePullPolicy != corev1.PullNever && !slices.Contains(images, c.Image) {
			images = append(images, c.Image)
		}
	}
	return images
}

// pod returns the pod that brings the images of a plan to a node. It requests nothing, so a full node takes it. The
// strictest rules for pods allow it, and it waits at our gate like every other pod.
func (p *plan) pod(prePull *v1alpha1.PrePull, node string, now time.Time) *corev1.Pod {
	pod := pullpod.For(&p.pods, node, p.images)
	pod.Namespace = prePull.Namespace
	pod.Name = p.podName(prePull, node)
	pod.Labels[v1alpha1.LabelPrePull] = labelOf(prePull)
	pod.OwnerReferences = []metav1.OwnerReference{{APIVersion: v1alpha1.GroupVersion().String(), Kind: inspect.PrePullKind, Name: prePull.Name, UID: prePull.UID, Controller: new(true)}}
	gate.Hold(pod, now, v1alpha1.DefaultMaxHold)
	return pod
}

// create creates a pod. It is no error if the pod exists: the cache may not know it yet.
func (p *Puller) create(ctx context.Context, pod *corev1.Pod) error {
	_, err := pullpod.Create(ctx, client.WithFieldOwner(p.Client, v1alpha1.FieldManager), pod)
	return client.IgnoreAlreadyExists(err)
}

// podName returns the name of the pod that brings the images of a plan to a node. The images are in the name, so
// there is one pod for them at most, even if an admission webhook changes how the pod names them.
func (p *plan) podName(prePull *v1alpha1.PrePull, node string) string {
	name := strings.TrimRight(prePull.Name[:min(len(prePull.Name), 40)], "-.")
	return "pre-pull-" + name + "-" + inspect.Digest([]any{prePull.UID, node, p.images})
}

// labelOf returns a PrePull's name for a label. Labels are shorter than names may be: a longer name becomes a digest.
func labelOf(prePull *v1alpha1.PrePull) string {
	if len(prePull.Name) <= 63 {
		return prePull.Name
	}
	return inspect.Digest(prePull.Name)
}

// stage says how far a pod is with its images.
type stage int

const (
	waiting stage = iota // for the registry's limit
	pulling
	failing
	arrived
)

func stageOf(pod *corev1.Pod) stage {
	switch {
	case gate.Gated(pod):
		return waiting
	case inspect.Started(pod):
		return arrived
	case len(inspect.Failing(pod)) > 0:
		return failing
	}
	return pulling
}

// noticedAfter is how long a pod counts once it has its images, and how long it stays with annotationKeepPods.
//
// When a disk is full, a kubelet first deletes the images that no container has used. It looks for containers, including ended
// ones, every 5 minutes, and spares images that it sees for the first time (detectImages in Kubernetes'
// pkg/kubelet/images/image_gc_manager.go).
const noticedAfter = 11 * time.Minute

// noticed reports whether a kubelet has counted the containers of a pod as a use of their images.
func noticed(pod *corev1.Pod, now time.Time) bool {
	return !slices.ContainsFunc(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool {
		return now.Sub(existsSince(pod, c)) < noticedAfter
	})
}

// existsSince returns since when a container is known to exist, or zero if none was created. The container fails at once, but
// a busy kubelet may first report it as running, or as waiting with RunContainerError.
func existsSince(pod *corev1.Pod, c corev1.ContainerStatus) time.Time {
	switch {
	case c.State.Terminated != nil:
		return c.State.Terminated.FinishedAt.Time
	case c.State.Running != nil:
		return c.State.Running.StartedAt.Time
	case c.ContainerID != "" && pod.Status.StartTime != nil:
		return pod.Status.StartTime.Time
	}
	return time.Time{}
}

const (
	// renewBefore is how long before the end of its hold a pod is replaced. It must not start because its hold expired.
	renewBefore = time.Hour
	// giveUpAfter is how long a released pod may find no capacity on its node, or have ended without its images, before
	// it is replaced.
	giveUpAfter = time.Minute
)

// stale reports whether a pod must be deleted, and replaced if its node still lacks images: its images are not those of
// the plan any more, its hold ends soon, it found no capacity, or it ended without its images.
func (p *plan) stale(prePull *v1alpha1.PrePull, pod *corev1.Pod, now time.Time) bool {
	if pod.Name != p.podName(prePull, inspect.TargetOf(pod)) {
		return true
	}
	switch stageOf(pod) {
	case waiting:
		until := gate.HoldUntil(pod)
		return !until.IsZero() && until.Before(now.Add(renewBefore))
	case arrived:
		return false
	}
	return (inspect.Finished(pod) || pod.Spec.NodeName == "") && now.Sub(gate.ReleasedAt(pod)) > giveUpAfter
}

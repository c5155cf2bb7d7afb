package inspect

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/packed"
)

// PodID returns the ID of a pod in the engine.
func PodID(p *corev1.Pod) core.PodID {
	return core.PodID(packed.Whole(p).Key())
}

// PrePullKind is the kind of the owner of pods that only bring images to nodes.
const PrePullKind = "PrePull"

// OnlyPulls reports whether a pod only brings its images to a node, and runs nothing.
func OnlyPulls(p *corev1.Pod) bool {
	owner := metav1.GetControllerOfNoCopy(p)
	return owner != nil && owner.Kind == PrePullKind && owner.APIVersion == v1alpha1.GroupVersion().String() || PullsFirst(p)
}

// PullsFirst reports whether a pod pulls the images for the replacement of the pod that owns it.
func PullsFirst(p *corev1.Pod) bool {
	owner := metav1.GetControllerOfNoCopy(p)
	return owner != nil && owner.Kind == "Pod" && p.Labels[v1alpha1.LabelPullsFirst] != ""
}

// Finished reports whether a pod has ended.
func Finished(p *corev1.Pod) bool {
	return p.Status.Phase == corev1.PodSucceeded || p.Status.Phase == corev1.PodFailed
}

// PodPhase returns how far a pod is with its pulls.
func PodPhase(p *corev1.Pod) engine.PodPhase {
	switch {
	case gate.Gated(p):
		return engine.PodGated
	case p.Spec.NodeName != "" && Started(p):
		return engine.PodPulled
	case p.Spec.NodeName != "":
		return engine.PodBound
	case Unschedulable(p), len(p.Spec.SchedulingGates) > 0:
		// Somebody else may hold it, for as long as they like. Its pulls must not block others
		// meanwhile.
		return engine.PodUnschedulable
	}
	return engine.PodUnbound
}

// Unschedulable reports whether the scheduler has found no node for a pod.
func Unschedulable(p *corev1.Pod) bool {
	return !gate.RequestsNode(p) && slices.ContainsFunc(p.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse && c.Reason == corev1.PodReasonUnschedulable
	})
}

// AmountOf returns a list of resources as an amount.
func AmountOf(list corev1.ResourceList) engine.Spare {
	return engine.Spare{Pods: int(list.Pods().Value()), Size: engine.Size{MilliCPU: list.Cpu().MilliValue(), Memory: list.Memory().Value()}}
}

// StatusOf returns the status of a container, or nil.
func StatusOf(statuses []corev1.ContainerStatus, name string) *corev1.ContainerStatus {
	i := slices.IndexFunc(statuses, func(s corev1.ContainerStatus) bool { return s.Name == name })
	if i < 0 {
		return nil
	}
	return &statuses[i]
}

// afterPull are the reasons why a container waits although its image is there. startContainer pulls
// before all else. Source: pkg/kubelet/kuberuntime/kuberuntime_container.go of kubelet 1.37.
var afterPull = []string{"CreateContainerConfigError", "PreCreateHookError", "CreateContainerError", "PreStartHookError", "RunContainerError", "PostStartHookError"}

// neverFound is the reason that a kubelet gives to the waiting containers of a pod that ends, also in the middle of a
// refused pull. Source: TerminatePod in pkg/kubelet/status/status_manager.go of kubelet 1.37.
const neverFound = "ContainerStatusUnknown"

// hasStarted reports whether a container has its image: the runtime names the image, or the
// container ran, or failed to.
func hasStarted(s *corev1.ContainerStatus) bool {
	switch {
	case s == nil:
		return false
	case s.ImageID != "", s.State.Running != nil:
		return true
	case s.State.Terminated != nil:
		return s.State.Terminated.Reason != neverFound
	}
	return s.State.Waiting != nil && slices.Contains(afterPull, s.State.Waiting.Reason)
}

// Initializes reports whether an init container that is no sidecar has started and has not succeeded yet.
func Initializes(c *corev1.Container, s *corev1.ContainerStatus) bool {
	if (c.RestartPolicy != nil && *c.RestartPolicy == corev1.ContainerRestartPolicyAlways) || !hasStarted(s) {
		return false
	}
	return s.State.Terminated == nil || s.State.Terminated.ExitCode != 0
}

// EachContainer calls visit for every container, except ephemeral ones, with its status or nil.
func EachContainer(p *corev1.Pod, visit func(c *corev1.Container, s *corev1.ContainerStatus)) {
	for i := range p.Spec.InitContainers {
		c := &p.Spec.InitContainers[i]
		visit(c, StatusOf(p.Status.InitContainerStatuses, c.Name))
	}
	for i := range p.Spec.Containers {
		c := &p.Spec.Containers[i]
		visit(c, StatusOf(p.Status.ContainerStatuses, c.Name))
	}
}

// Started reports whether every container of a pod has its image.
func Started(p *corev1.Pod) bool {
	all := true
	EachContainer(p, func(_ *corev1.Container, s *corev1.ContainerStatus) { all = all && hasStarted(s) })
	return all
}

// LoginOf names the pull secrets of a pod, such as shop/hub. It is empty if there are none.
func LoginOf(p *corev1.Pod) string {
	var names []string
	for _, secret := range p.Spec.ImagePullSecrets {
		names = append(names, p.Namespace+"/"+secret.Name)
	}
	slices.Sort(names)
	return strings.Join(names, ", ")
}

// ReleaseOrder is what was announced of a person's orders to release a pod.
type ReleaseOrder struct{ given, AtOnce bool }

// Add adds an order, and reports whether it asks for more than the earlier ones.
func (o *ReleaseOrder) Add(atOnce bool) bool {
	more := !o.given || atOnce && !o.AtOnce
	o.given, o.AtOnce = true, o.AtOnce || atOnce
	return more
}

func RunsToCompletion(p *corev1.Pod) bool {
	return p.Spec.RestartPolicy == corev1.RestartPolicyNever || p.Spec.RestartPolicy == corev1.RestartPolicyOnFailure
}

// Serves reports whether a pod is Ready or was so when its hold began, and nobody has begun to remove it. It needs the whole status,
// which caches do not keep.
func Serves(pod *corev1.Pod) bool {
	isTrue := func(kind corev1.PodConditionType) bool {
		return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == kind && c.Status == corev1.ConditionTrue })
	}
	return pod.DeletionTimestamp == nil && !Finished(pod) && (isTrue(corev1.PodReady) || gate.Kept(pod)) && !isTrue(corev1.DisruptionTarget)
}

// UnreadySince returns since when a pod is not Ready, or zero.
func UnreadySince(pod *corev1.Pod) time.Time {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodReady && c.Status != corev1.ConditionTrue {
			return c.LastTransitionTime.Time
		}
	}
	return time.Time{}
}

// HasPullSecrets reports whether a pod names a pull secret. Like the kubelet, it ignores entries without a name.
func HasPullSecrets(spec *corev1.PodSpec) bool {
	return slices.ContainsFunc(spec.ImagePullSecrets, func(ref corev1.LocalObjectReference) bool { return ref.Name != "" })
}

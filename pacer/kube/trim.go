package kube

import (
	"reflect"
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// Trimmer makes pods small for an informer's cache. It keeps what we read: images, constraints,
// local volumes, requests, marks and state. Pods of one owner share what is equal. A trimmed pod may be patched
// with the difference between two versions of it, but never written as a whole. A Trimmer is safe
// for concurrent use.
type Trimmer struct {
	mu       sync.Mutex
	lastPods map[types.UID]*corev1.Pod // the newest pod of each owner, which the next one shares with
}

// maxShared is how many owners a Trimmer remembers.
const maxShared = 1 << 14

// NewTrimmer returns a Trimmer that has seen no pods.
func NewTrimmer() *Trimmer { return &Trimmer{lastPods: map[types.UID]*corev1.Pod{}} }

// Pod trims a pod that nobody else uses yet. It leaves other objects alone.
func (t *Trimmer) Pod(object any) (any, error) {
	p, ok := object.(*corev1.Pod)
	if !ok {
		return object, nil
	}
	p.ManagedFields = nil
	delete(p.Annotations, corev1.LastAppliedConfigAnnotation)
	trimSpec(&p.Spec)
	trimStatus(&p.Status, isResizing(p))
	t.share(p)
	return p, nil
}

func trimSpec(spec *corev1.PodSpec) {
	spec.InitContainers, spec.Containers = trimContainers(spec.InitContainers, spec.Volumes), trimContainers(spec.Containers, spec.Volumes)
	for i, c := range spec.EphemeralContainers {
		spec.EphemeralContainers[i] = corev1.EphemeralContainer{EphemeralContainerCommon: corev1.EphemeralContainerCommon{
			Name: c.Name, Image: c.Image, ImagePullPolicy: c.ImagePullPolicy}}
	}
	var volumes []corev1.Volume
	for _, v := range spec.Volumes {
		switch {
		case v.Image != nil, isLocal(v):
			volumes = append(volumes, v)
		case limitsNodes(v): // the name of the claim does not matter, and differs for each pod
			volumes = append(volumes, corev1.Volume{Name: v.Name, VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{}}})
		}
	}
	spec.Volumes = volumes
	spec.SecurityContext, spec.HostAliases, spec.DNSConfig = nil, nil, nil
}

func trimContainers(containers []corev1.Container, volumes []corev1.Volume) []corev1.Container {
	var out []corev1.Container
	for _, c := range containers {
		var ports []corev1.ContainerPort
		for _, p := range c.Ports {
			if usesHostPort(p) {
				ports = append(ports, p)
			}
		}
		var mounts []corev1.VolumeMount
		for _, m := range c.VolumeMounts {
			if slices.ContainsFunc(volumes, func(v corev1.Volume) bool { return v.Name == m.Name && v.HostPath != nil }) {
				mounts = append(mounts, corev1.VolumeMount{Name: m.Name, ReadOnly: m.ReadOnly})
			}
		}
		trimmed := corev1.Container{
			Name: c.Name, Image: c.Image, ImagePullPolicy: c.ImagePullPolicy, Resources: c.Resources, RestartPolicy: c.RestartPolicy, Ports: ports,
			VolumeMounts: mounts,
		}
		if isAutoscaler(c) { // its flags tell whether nodes may be held
			trimmed.Command = c.Command
			trimmed.Args = c.Args
		}
		out = append(out, trimmed)
	}
	return slices.Clip(out)
}

// trimStatus keeps the resources in the status only while the pod is resized in place. Otherwise they repeat the spec.
func trimStatus(status *corev1.PodStatus, resizing bool) {
	var conditions []corev1.PodCondition
	for _, c := range status.Conditions {
		lacksSandbox := c.Type == corev1.PodReadyToStartContainers && c.Status == corev1.ConditionFalse
		if lacksSandbox || c.Type == corev1.PodScheduled || c.Type == corev1.PodResizePending || c.Type == v1alpha1.ConditionHeld {
			conditions = append(conditions, c)
		}
	}
	status.Conditions, status.PodIPs, status.HostIPs = conditions, nil, nil
	for _, statuses := range [][]corev1.ContainerStatus{status.InitContainerStatuses, status.ContainerStatuses, status.EphemeralContainerStatuses} {
		for i := range statuses {
			s := &statuses[i]
			s.AllocatedResourcesStatus, s.VolumeMounts, s.User = nil, nil, nil
			if !resizing {
				s.AllocatedResources, s.Resources = nil, nil
			}
		}
	}
}

// share lets a pod use the memory of another pod of the same owner, where they are equal.
func (t *Trimmer) share(p *corev1.Pod) {
	owner := metav1.GetControllerOf(p)
	if owner == nil {
		return
	}
	t.mu.Lock()
	other := t.lastPods[owner.UID]
	if len(t.lastPods) >= maxShared {
		clear(t.lastPods)
	}
	t.lastPods[owner.UID] = p
	t.mu.Unlock()
	if other == nil {
		return
	}
	p.Namespace = other.Namespace
	shareEqual(&p.Labels, other.Labels)
	shareEqual(&p.OwnerReferences, other.OwnerReferences)
	shareEqual(&p.Spec.InitContainers, other.Spec.InitContainers)
	shareEqual(&p.Spec.Containers, other.Spec.Containers)
	shareEqual(&p.Spec.Volumes, other.Spec.Volumes)
	shareEqual(&p.Spec.NodeSelector, other.Spec.NodeSelector)
	shareEqual(&p.Spec.Affinity, other.Spec.Affinity)
	shareEqual(&p.Spec.TopologySpreadConstraints, other.Spec.TopologySpreadConstraints)
	shareEqual(&p.Spec.Tolerations, other.Spec.Tolerations)
	shareEqual(&p.Spec.ImagePullSecrets, other.Spec.ImagePullSecrets)
	shareEqual(&p.Spec.SchedulingGates, other.Spec.SchedulingGates)
}

// shareEqual replaces a value with an equal one, so that both use the same memory.
func shareEqual[T any](value *T, other T) {
	if reflect.DeepEqual(*value, other) {
		*value = other
	}
}

// TrimNamespace removes from a namespace what an informer need not keep: all managed fields but
// those that tell since when it is opted in. It leaves other objects alone.
func TrimNamespace(object any) (any, error) {
	if n, ok := object.(*corev1.Namespace); ok {
		n.ManagedFields = slices.DeleteFunc(n.ManagedFields, func(e metav1.ManagedFieldsEntry) bool { return !ownsOptIn(e.FieldsV1) })
	}
	return object, nil
}

// TrimArgo removes from Rollouts and AnalysisRuns what an informer need not keep. Managed fields
// stay only if somebody ended a run, to tell who did.
func TrimArgo(object any) (any, error) {
	u, ok := object.(*unstructured.Unstructured)
	if !ok {
		return object, nil
	}
	if ended, _, err := unstructured.NestedBool(u.Object, "spec", "terminate"); err != nil || !ended {
		u.SetManagedFields(nil)
	}
	return u, nil
}

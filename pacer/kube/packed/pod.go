// Package packed keeps many pods in little memory. A corev1.Pod takes 1.3 kB even if it is empty, and the pods of one owner
// differ in little more than their names, nodes and times. A packed pod stores those, and shares the rest.
//
// It does not decide which fields matter: unpacking returns the pod that was packed.
package packed

import (
	"slices"
	"sync"
	"unique"
	"weak"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Pod is a packed pod. An informer can store it in place of a corev1.Pod. Nobody may change it, and it is safe for
// concurrent use.
type Pod struct {
	metav1.ObjectMeta // without the annotations; see GetAnnotations
	parts

	mu       sync.Mutex
	unpacked weak.Pointer[corev1.Pod]
}

// parts are what a pod has besides its ObjectMeta.
type parts struct {
	// These lack the fields below, so that the pods of one owner can share them.
	spec   *corev1.PodSpec
	status *corev1.PodStatus

	key         string       // Name and UID are substrings of it
	annotations []annotation // sorted. Most pods have some of their own, and the smallest map takes 336 bytes
	nodeName    unique.Handle[string]
	affinity    *corev1.Affinity // it names the node of a DaemonSet pod
	conditions  []corev1.PodCondition
	runs        []containerRun // one for each container status, in the order of statusLists
}

type annotation struct{ key, value string }

// containerRun is what the status of a container does not share with the same container in other pods.
type containerRun struct {
	startedAt metav1.Time // zero unless it is running
	restarts  int32
}

func statusLists(status *corev1.PodStatus) [3]*[]corev1.ContainerStatus {
	return [...]*[]corev1.ContainerStatus{&status.InitContainerStatuses, &status.ContainerStatuses, &status.EphemeralContainerStatuses}
}

// Key implements [Ref].
func (p *Pod) Key() string { return p.key }

// GetAnnotations implements metav1.Object.
func (p *Pod) GetAnnotations() map[string]string {
	if len(p.annotations) == 0 {
		return nil
	}
	annotations := make(map[string]string, len(p.annotations))
	for _, a := range p.annotations {
		annotations[a.key] = a.value
	}
	return annotations
}

// Unpack implements [Ref]. Calls return the same object until the garbage collector has freed it, so reading a pod many
// times in a row costs one allocation.
func (p *Pod) Unpack() *corev1.Pod {
	p.mu.Lock()
	defer p.mu.Unlock()
	pod := p.unpacked.Value()
	if pod == nil {
		pod = p.assemble()
		p.unpacked = weak.Make(pod)
	}
	return pod
}

func (p *Pod) assemble() *corev1.Pod {
	pod := &corev1.Pod{ObjectMeta: p.ObjectMeta, Spec: *p.spec, Status: *p.status}
	pod.Annotations = p.GetAnnotations()
	pod.Spec.NodeName = p.nodeName.Value()
	pod.Spec.Affinity = p.affinity
	pod.Status.Conditions = p.conditions
	runs := p.runs
	for _, list := range statusLists(&pod.Status) {
		*list = slices.Clone(*list)
		for i := range *list {
			status := &(*list)[i]
			status.RestartCount = runs[i].restarts
			if status.State.Running != nil {
				status.State.Running = &corev1.ContainerStateRunning{StartedAt: runs[i].startedAt}
			}
		}
		runs = runs[len(*list):]
	}
	return pod
}

// GetObjectKind implements runtime.Object. Objects in an informer have no kind.
func (p *Pod) GetObjectKind() schema.ObjectKind { return schema.EmptyObjectKind }

// DeepCopyObject implements runtime.Object. Only the metadata has setters, so only it is copied.
func (p *Pod) DeepCopyObject() runtime.Object {
	return &Pod{ObjectMeta: *p.DeepCopy(), parts: p.parts}
}

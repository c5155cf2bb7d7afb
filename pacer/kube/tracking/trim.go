package tracking

import (
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/packed"
)

// Trimmer makes pods and nodes small for an informer's cache. It keeps what we read: of a pod its images, constraints,
// local volumes, requests, marks and state. Objects share what is equal. A trimmed object may be patched
// with the difference between two versions of it, but never written as a whole. A Trimmer is safe
// for concurrent use.
type Trimmer struct {
	packer packed.Packer

	mu         sync.Mutex
	lastNode   *corev1.Node        // the next node shares memory with it
	imageNames map[string][]string // the names of each image that nodes list, by the first of them
}

// NewTrimmer returns a Trimmer that has seen no objects.
func NewTrimmer() *Trimmer {
	return &Trimmer{lastNode: &corev1.Node{}, imageNames: map[string][]string{}}
}

// Pod trims a pod that nobody else uses yet. It leaves other objects alone.
func (t *Trimmer) Pod(object any) (any, error) {
	if p, ok := object.(*corev1.Pod); ok {
		return t.packer.Pack(trimPod(p)).Unpack(), nil
	}
	return object, nil
}

// PackedPod is [Trimmer.Pod] for the controller's cache, which stores pods packed.
func (t *Trimmer) PackedPod(object any) (any, error) {
	if p, ok := object.(*corev1.Pod); ok {
		return t.packer.Pack(trimPod(p)), nil
	}
	return object, nil
}

// trimPod changes no slice in place. Informers transform an object twice, and by then it shares
// its slices with pods that others read.
func trimPod(p *corev1.Pod) *corev1.Pod {
	p.ManagedFields = nil
	delete(p.Annotations, corev1.LastAppliedConfigAnnotation)
	trimSpec(&p.Spec)
	p.Status = trimmedStatus(p)
	return p
}

func trimSpec(spec *corev1.PodSpec) {
	spec.InitContainers, spec.Containers = trimContainers(spec.InitContainers, spec.Volumes), trimContainers(spec.Containers, spec.Volumes)
	spec.EphemeralContainers = slices.Clone(spec.EphemeralContainers)
	for i, c := range spec.EphemeralContainers {
		spec.EphemeralContainers[i] = corev1.EphemeralContainer{EphemeralContainerCommon: corev1.EphemeralContainerCommon{
			Name: c.Name, Image: c.Image, ImagePullPolicy: c.ImagePullPolicy}}
	}
	var volumes []corev1.Volume
	for _, v := range spec.Volumes {
		switch {
		case v.Image != nil, inspect.IsLocal(v):
			volumes = append(volumes, v)
		case inspect.LimitsNodes(v): // the name of the claim does not matter, and differs for each pod
			volumes = append(volumes, corev1.Volume{Name: v.Name, VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{}}})
		}
	}
	spec.Volumes = volumes
	spec.SecurityContext, spec.HostAliases, spec.DNSConfig = nil, nil, nil
	spec.Hostname = "" // it differs for each pod of a StatefulSet or an indexed Job
}

func trimContainers(containers []corev1.Container, volumes []corev1.Volume) []corev1.Container {
	var out []corev1.Container
	for _, c := range containers {
		var ports []corev1.ContainerPort
		for _, p := range c.Ports {
			if inspect.UsesHostPort(p) {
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
		if inspect.IsAutoscaler(c) { // its flags tell whether nodes may be held
			trimmed.Command = c.Command
			trimmed.Args = c.Args
		}
		out = append(out, trimmed)
	}
	return slices.Clip(out)
}

// trimmedStatus returns the status of a pod without the addresses, IDs and times that would keep its siblings from sharing it.
func trimmedStatus(p *corev1.Pod) corev1.PodStatus {
	status := corev1.PodStatus{
		Phase: p.Status.Phase, NominatedNodeName: p.Status.NominatedNodeName,
		InitContainerStatuses:      trimmedContainerStatuses(p, p.Status.InitContainerStatuses),
		ContainerStatuses:          trimmedContainerStatuses(p, p.Status.ContainerStatuses),
		EphemeralContainerStatuses: trimmedContainerStatuses(p, p.Status.EphemeralContainerStatuses),
	}
	if inspect.OnlyPulls(p) {
		status.StartTime = p.Status.StartTime
	}
	for _, c := range p.Status.Conditions {
		lacksSandbox := c.Type == corev1.PodReadyToStartContainers && c.Status == corev1.ConditionFalse
		lacksNode := c.Type == corev1.PodScheduled && c.Status != corev1.ConditionTrue
		isOurs := c.Type == v1alpha1.ConditionHeld || c.Type == v1alpha1.ConditionRolloutPaused
		if lacksSandbox || lacksNode || c.Type == corev1.PodResizePending || isOurs {
			status.Conditions = append(status.Conditions, c)
		}
	}
	return status
}

func trimmedContainerStatuses(p *corev1.Pod, statuses []corev1.ContainerStatus) []corev1.ContainerStatus {
	if len(statuses) == 0 {
		return nil
	}
	resizing := inspect.IsResizing(p)
	onlyPulls := inspect.OnlyPulls(p)
	out := make([]corev1.ContainerStatus, len(statuses))
	for i, s := range statuses {
		out[i] = corev1.ContainerStatus{Name: s.Name, Image: s.Image, ImageID: s.ImageID, State: s.State, RestartCount: s.RestartCount}
		if ended := s.State.Terminated; onlyPulls { // it counts for a while after its containers were created
			out[i].ContainerID = s.ContainerID
		} else if ended != nil {
			out[i].State.Terminated = &corev1.ContainerStateTerminated{ExitCode: ended.ExitCode, Reason: ended.Reason}
		}
		if s.RestartCount == 0 && s.LastTerminationState.Terminated != nil { // nothing else may tell that it ran
			out[i].LastTerminationState.Terminated = &corev1.ContainerStateTerminated{}
		}
		if resizing { // otherwise they repeat the spec
			out[i].AllocatedResources = s.AllocatedResources
			out[i].Resources = s.Resources
		}
	}
	return out
}

// Node trims a node that nobody else uses yet. It leaves other objects alone. Labels, annotations, taints and conditions stay
// whole, because patches are computed from them.
func (t *Trimmer) Node(object any) (any, error) {
	n, ok := object.(*corev1.Node)
	if !ok {
		return object, nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	info := n.Status.NodeInfo
	n.ManagedFields = nil
	n.Status = corev1.NodeStatus{
		Capacity: n.Status.Capacity, Allocatable: n.Status.Allocatable,
		Conditions: sharedConditions(n.Status.Conditions, t.lastNode.Status.Conditions), Images: t.sharedImages(n.Status.Images),
		NodeInfo: corev1.NodeSystemInfo{BootID: info.BootID, KubeletVersion: info.KubeletVersion, ContainerRuntimeVersion: info.ContainerRuntimeVersion},
	}
	packed.ShareEntries(&n.Labels, t.lastNode.Labels)
	packed.ShareEntries(&n.Annotations, t.lastNode.Annotations)
	packed.ShareEqual(&n.Status.Capacity, t.lastNode.Status.Capacity)
	packed.ShareEqual(&n.Status.Allocatable, t.lastNode.Status.Allocatable)
	t.lastNode = n
	return n, nil
}

// sharedConditions returns a copy of conditions that shares its texts with those of another node.
func sharedConditions(conditions, others []corev1.NodeCondition) []corev1.NodeCondition {
	conditions = slices.Clone(conditions)
	for i := range min(len(conditions), len(others)) {
		packed.ShareEqual(&conditions[i].Type, others[i].Type)
		packed.ShareEqual(&conditions[i].Reason, others[i].Reason)
		packed.ShareEqual(&conditions[i].Message, others[i].Message)
	}
	return conditions
}

// sharedImages returns a copy of a node's images that shares their names with all other nodes.
func (t *Trimmer) sharedImages(images []corev1.ContainerImage) []corev1.ContainerImage {
	images = slices.Clone(images)
	for i, image := range images {
		if len(image.Names) == 0 {
			continue
		}
		if known := t.imageNames[image.Names[0]]; slices.Equal(known, image.Names) {
			images[i].Names = known
			continue
		}
		if len(t.imageNames) >= estimate.MaxNames {
			clear(t.imageNames)
		}
		t.imageNames[image.Names[0]] = image.Names
	}
	return images
}

// TrimNamespace removes from a namespace what an informer need not keep: all managed fields but
// those that tell since when it is opted in. It leaves other objects alone.
func TrimNamespace(object any) (any, error) {
	if n, ok := object.(*corev1.Namespace); ok {
		n.ManagedFields = slices.DeleteFunc(n.ManagedFields, func(e metav1.ManagedFieldsEntry) bool { return !inspect.OwnsOptIn(e.FieldsV1) })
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

package packed

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
	"unique"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// Packer packs pods. Its zero value is ready, and it is safe for concurrent use.
type Packer struct {
	mu     sync.Mutex
	newest map[siblings]*Pod // the next of the siblings shares memory with it
}

// siblings are pods that are probably alike. During a rollout, changes of pending and of running pods alternate, so without
// the phase no pod would be like the one before it.
type siblings struct {
	owner types.UID
	phase corev1.PodPhase
}

// maxSiblings is how many sets of siblings a Packer remembers.
const maxSiblings = 1 << 14

// Pack returns a pod packed, without its TypeMeta. The result shares memory with the pod, so nobody may change that any more.
func (k *Packer) Pack(pod *corev1.Pod) *Pod {
	p := split(pod)
	owner := metav1.GetControllerOfNoCopy(pod)
	if owner == nil {
		return p
	}
	key := siblings{owner: owner.UID, phase: pod.Status.Phase}
	k.mu.Lock()
	defer k.mu.Unlock()
	if sibling := k.newest[key]; sibling != nil {
		p.shareWith(sibling)
	}
	if k.newest == nil || len(k.newest) >= maxSiblings {
		k.newest = map[siblings]*Pod{}
	}
	k.newest[key] = p
	return p
}

// split separates what a pod has alone from what it may share. [Pod.assemble] reverses it.
func split(pod *corev1.Pod) *Pod {
	p := &Pod{ObjectMeta: pod.ObjectMeta, parts: parts{
		spec: new(pod.Spec), status: new(pod.Status),
		key: Whole(pod).Key(), nodeName: unique.Make(pod.Spec.NodeName), affinity: pod.Spec.Affinity, conditions: pod.Status.Conditions,
	}}
	p.Name = p.key[len(pod.Namespace)+1:][:len(pod.Name)]
	p.UID = types.UID(p.key[len(p.key)-len(pod.UID):])
	p.Annotations = nil
	p.annotations = make([]annotation, 0, len(pod.Annotations))
	for key, value := range pod.Annotations {
		p.annotations = append(p.annotations, annotation{key: key, value: value})
	}
	slices.SortFunc(p.annotations, func(a, b annotation) int { return strings.Compare(a.key, b.key) })
	p.spec.NodeName = ""
	p.spec.Affinity = nil
	p.status.Conditions = nil
	p.runs = make([]containerRun, 0, len(pod.Status.InitContainerStatuses)+len(pod.Status.ContainerStatuses)+len(pod.Status.EphemeralContainerStatuses))
	for _, list := range statusLists(p.status) {
		*list = slices.Clone(*list)
		for i := range *list {
			status := &(*list)[i]
			run := containerRun{restarts: status.RestartCount}
			status.RestartCount = 0
			if running := status.State.Running; running != nil {
				run.startedAt = running.StartedAt
				status.State.Running = &corev1.ContainerStateRunning{}
			}
			p.runs = append(p.runs, run)
		}
	}
	return p
}

// shareWith lets a new pod use the memory of a sibling, where they are equal.
func (p *Pod) shareWith(sibling *Pod) {
	ShareEqual(&p.Namespace, sibling.Namespace)
	ShareEqual(&p.GenerateName, sibling.GenerateName)
	ShareEqual(&p.OwnerReferences, sibling.OwnerReferences)
	ShareEqual(&p.Finalizers, sibling.Finalizers)
	ShareEntries(&p.Labels, sibling.Labels)
	p.shareAnnotations(sibling.annotations)
	ShareEqual(&p.affinity, sibling.affinity)
	ShareEqual(&p.conditions, sibling.conditions)
	ShareEqual(&p.status, sibling.status)
	if ShareEqual(&p.spec, sibling.spec) {
		return
	}
	ShareEqual(&p.spec.InitContainers, sibling.spec.InitContainers)
	ShareEqual(&p.spec.Containers, sibling.spec.Containers)
	ShareEqual(&p.spec.Volumes, sibling.spec.Volumes)
	ShareEqual(&p.spec.NodeSelector, sibling.spec.NodeSelector)
	ShareEqual(&p.spec.TopologySpreadConstraints, sibling.spec.TopologySpreadConstraints)
	ShareEqual(&p.spec.Tolerations, sibling.spec.Tolerations)
}

func (p *Pod) shareAnnotations(others []annotation) {
	if slices.Equal(p.annotations, others) {
		p.annotations = others
		return
	}
	for i := range p.annotations {
		own := &p.annotations[i]
		at, found := slices.BinarySearchFunc(others, own.key, func(a annotation, key string) int { return strings.Compare(a.key, key) })
		if found {
			own.key = others[at].key
			ShareEqual(&own.value, others[at].value)
		}
	}
}

// ShareEqual replaces a value with the other one if they are equal, so that both use the same memory. It reports whether
// they are.
func ShareEqual[T any](value *T, other T) bool {
	equal := reflect.DeepEqual(*value, other)
	if equal {
		*value = other
	}
	return equal
}

// ShareEntries is [ShareEqual] for maps such as labels. If the maps differ, their common keys and values are shared. It
// changes neither map, since others may be reading them.
func ShareEntries(entries *map[string]string, other map[string]string) {
	if len(*entries) == 0 {
		return
	}
	if maps.Equal(*entries, other) {
		*entries = other
		return
	}
	shared := make(map[string]string, len(*entries))
	for key, value := range other {
		if own, exists := (*entries)[key]; exists && own == value {
			shared[key] = value
		} else if exists {
			shared[key] = own
		}
	}
	for key, value := range *entries {
		if _, exists := shared[key]; !exists {
			shared[key] = value
		}
	}
	*entries = shared
}

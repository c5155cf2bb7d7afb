package packed

import (
	"fmt"
	"runtime"
	"testing"
	"weak"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// replica returns pod number i of an owner. Each has its own node, times, restarts, label and affinity.
func replica(i int, edits ...func(*corev1.Pod)) *corev1.Pod {
	name := fmt.Sprint("web-", i)
	statuses := func(container string, offset int) []corev1.ContainerStatus {
		return []corev1.ContainerStatus{{Name: container, ImageID: "sha256:1", RestartCount: int32(i + offset),
			State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.Unix(int64(100*i+offset), 0)}}}}
	}
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: "shop", Name: name, UID: types.UID("uid-" + name), ResourceVersion: fmt.Sprint(i),
			Labels: map[string]string{"app": "web", "name": name}, Annotations: map[string]string{"team": "shop"},
			OwnerReferences: []metav1.OwnerReference{{UID: "owner", Controller: new(true)}},
		},
		Spec: corev1.PodSpec{
			NodeName: fmt.Sprint("node-", i), Containers: []corev1.Container{{Name: "web", Image: "acme/web:1"}},
			Affinity: &corev1.Affinity{PodAffinity: &corev1.PodAffinity{RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{{TopologyKey: name}}}},
		},
		Status: corev1.PodStatus{
			Phase: corev1.PodRunning, Conditions: []corev1.PodCondition{{Type: "Held", Message: name}},
			InitContainerStatuses: statuses("mesh", 1), ContainerStatuses: statuses("web", 2), EphemeralContainerStatuses: statuses("debug", 3),
		},
	}
	for _, edit := range edits {
		edit(pod)
	}
	return pod
}

// Each variant is packed after each other one, so that it is offered that one's memory.
func TestUnpackingReturnsThePodThatWasPacked(t *testing.T) {
	t.Parallel()
	variants := map[string]func(*corev1.Pod){
		"the same":          func(*corev1.Pod) {},
		"empty":             func(p *corev1.Pod) { *p = corev1.Pod{} },
		"without an owner":  func(p *corev1.Pod) { p.OwnerReferences = nil },
		"without a node":    func(p *corev1.Pod) { p.Spec.NodeName, p.Spec.Affinity = "", nil },
		"another image":     func(p *corev1.Pod) { p.Spec.Containers[0].Image = "acme/web:2" },
		"another image ID":  func(p *corev1.Pod) { p.Status.ContainerStatuses[0].ImageID = "sha256:2" },
		"fewer statuses":    func(p *corev1.Pod) { p.Status.InitContainerStatuses = nil },
		"more annotations":  func(p *corev1.Pod) { p.Annotations["empty"] = "" },
		"other annotations": func(p *corev1.Pod) { p.Annotations = map[string]string{"team": "", "other": "shop"} },
		"no annotations":    func(p *corev1.Pod) { p.Annotations = nil },
		"crashes": func(p *corev1.Pod) {
			p.Status.ContainerStatuses[0].State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}
		},
	}
	for firstName, first := range variants {
		for secondName, second := range variants {
			var packer Packer
			given := []*corev1.Pod{replica(1, first), replica(2, second)}
			packed := []*Pod{packer.Pack(given[0]), packer.Pack(given[1])}
			for i, want := range []*corev1.Pod{replica(1, first), replica(2, second)} {
				diff := cmp.Diff(want, packed[i].Unpack()) + cmp.Diff(want, given[i]) + cmp.Diff(Whole(want).Key(), packed[i].Key())
				if diff != "" {
					t.Errorf("%s, then %s: pod %d differs:\n%s", firstName, secondName, i+1, diff)
				}
			}
		}
	}
}

func TestRunningSiblingsShareDuringARollout(t *testing.T) {
	t.Parallel()
	var packer Packer
	first := packer.Pack(replica(1))
	packer.Pack(replica(2, func(p *corev1.Pod) {
		p.Spec.SchedulingGates = []corev1.PodSchedulingGate{{Name: "gate"}}
		p.Status = corev1.PodStatus{Phase: corev1.PodPending}
	}))
	third := packer.Pack(replica(3))
	if first.spec != third.spec || first.status != third.status {
		t.Errorf("the spec is shared: %t, the status is shared: %t", first.spec == third.spec, first.status == third.status)
	}
}

func TestAnUnpackedPodStaysOnlyWhileItIsUsed(t *testing.T) {
	t.Parallel()
	pod := new(Packer).Pack(replica(1))
	used := pod.Unpack()
	runtime.GC()
	if pod.Unpack() != used {
		t.Error("a pod that is in use was unpacked again")
	}
	unused := weak.Make(used)
	runtime.GC()
	if unused.Value() != nil {
		t.Error("the packed pod keeps the unpacked one in memory")
	}
	if diff := cmp.Diff(replica(1), pod.Unpack()); diff != "" {
		t.Error(diff)
	}
}

package workload

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/kube/inspect"
)

func statefulSetAdapter() adapter {
	return adapter{
		kind:    Kind{Name: StatefulSetKind, Short: "sts", Group: "apps", Object: &appsv1.StatefulSet{}, Watched: true, Hold: PlacedOnly, Serves: true, Replaces: true},
		adapt:   adapting(func(s *appsv1.StatefulSet) Workload { return statefulSet{s} }),
		deleter: "statefulset-controller", apiVersion: "apps/v1", list: &appsv1.StatefulSetList{},
	}
}

type statefulSet struct{ object *appsv1.StatefulSet }

var (
	_ Ordered  = statefulSet{}
	_ Stepwise = statefulSet{}
)

func (s statefulSet) Template() (*corev1.PodTemplateSpec, int) {
	return &s.object.Spec.Template, s.replicas()
}
func (s statefulSet) Selector() *metav1.LabelSelector { return s.object.Spec.Selector }
func (s statefulSet) NewestRevision() string          { return s.object.Status.UpdateRevision }
func (s statefulSet) HasOutdatedPods() bool {
	return s.object.Status.UpdatedReplicas < s.object.Status.Replicas
}

func (s statefulSet) replicas() int { return int(ptr.Deref(s.object.Spec.Replicas, 1)) }
func (s statefulSet) isObserved() bool {
	return s.object.Status.ObservedGeneration >= s.object.Generation
}
func (s statefulSet) firstOrdinal() int {
	return int(ptr.Deref(s.object.Spec.Ordinals, appsv1.StatefulSetOrdinals{}).Start)
}

func (s statefulSet) rollingUpdate() appsv1.RollingUpdateStatefulSetStrategy {
	return ptr.Deref(s.object.Spec.UpdateStrategy.RollingUpdate, appsv1.RollingUpdateStatefulSetStrategy{})
}

func (s statefulSet) partition() int32 { return ptr.Deref(s.rollingUpdate().Partition, 0) }

func (s statefulSet) Order() Order {
	if s.object.Spec.UpdateStrategy.Type == appsv1.OnDeleteStatefulSetStrategyType {
		return OnDelete
	}
	return DeletesBefore
}

func (s statefulSet) Recreates() bool {
	return s.object.Spec.UpdateStrategy.Type == appsv1.RecreateStatefulSetStrategyType
}

// DeletesUnreadyPods assumes the feature gate MaxUnavailableStatefulSet, which is on by default since Kubernetes 1.37.
func (s statefulSet) DeletesUnreadyPods() bool {
	return s.object.Spec.PodManagementPolicy == appsv1.ParallelPodManagement && s.Order() == DeletesBefore && !s.Recreates()
}

func (s statefulSet) StepSize() int {
	if s.Order() != DeletesBefore || s.Recreates() {
		return 0
	}
	allowed, _ := intstr.GetScaledValueFromIntOrPercent(s.rollingUpdate().MaxUnavailable, s.replicas(), false) // 0 with an error
	return max(allowed, 1)
}

func (s statefulSet) CompareTurns(a, b Outdated) int {
	ofA, _ := s.indexOf(a.Pod)
	ofB, _ := s.indexOf(b.Pod)
	return cmp.Compare(ofB, ofA)
}

func (s statefulSet) Counts() Counts {
	status := &s.object.Status
	c := Counts{Wanted: int32(s.replicas()), Ready: status.ReadyReplicas, Available: status.AvailableReplicas, Updated: status.UpdatedReplicas, Observed: s.isObserved()}
	if s.object.Spec.UpdateStrategy.RollingUpdate != nil { // partition 2 of 5: the rollout is done when 3 are updated
		c.Updated = min(c.Wanted, c.Updated+s.partition())
	}
	return c
}

// indexOf returns the ordinal of a pod, counted from the first. It returns false if the StatefulSet wants no such pod.
func (s statefulSet) indexOf(pod *corev1.Pod) (index int, isWanted bool) {
	ordinal, err := strconv.Atoi(strings.TrimPrefix(pod.Name, s.object.Name+"-"))
	index = ordinal - s.firstOrdinal()
	return index, err == nil && index >= 0 && index < s.replicas()
}

func (s statefulSet) IsUpdated(pod *corev1.Pod) bool {
	return pod.Labels[appsv1.StatefulSetRevisionLabel] == s.NewestRevision()
}

// WillUpdate tells a rollout from a scale-down, which are the two reasons to delete a Ready pod. The revisions in the status do not
// tell, since the controller writes them after the deletion.
func (s statefulSet) WillUpdate(pod *corev1.Pod) bool {
	index, isWanted := s.indexOf(pod)
	stays := s.IsUpdated(pod) || index < int(s.partition())
	return isWanted && !(s.isObserved() && stays)
}

func (s statefulSet) Replaces(old Deleted) (together int, replaces bool) {
	together = 1
	if s.Recreates() {
		together = s.replicas()
	}
	return together, metav1.IsControlledBy(old.Pod, s.object) && s.WillUpdate(old.Pod)
}

// IsPremature is true while a StatefulSet that replaces one pod at a time is still busy with the pod above this one.
func (s statefulSet) IsPremature(old Deleted, readPod func(name string) (*corev1.Pod, error)) bool {
	oneAtATime := !s.Recreates() && ptr.Deref(s.rollingUpdate().MaxUnavailable, intstr.FromInt32(1)) == intstr.FromInt32(1)
	index, _ := s.indexOf(old.Pod)
	if s.Order() == OnDelete || !oneAtATime || !s.isObserved() || index+1 >= s.replicas() {
		return false
	}
	higher, err := readPod(s.object.Name + "-" + strconv.Itoa(s.firstOrdinal()+index+1))
	if err != nil {
		return apierrors.IsNotFound(err)
	}
	return s.WillUpdate(higher) || higher.DeletionTimestamp != nil || !inspect.UnreadySince(higher).IsZero()
}

func (s statefulSet) MayRetainPod(pod *corev1.Pod, _ SetRevision) bool {
	return !s.isObserved() && s.WillUpdate(pod)
}

// ReturnsFromNewestTemplate follows newVersionedStatefulSetPod of Kubernetes.
func (s statefulSet) ReturnsFromNewestTemplate(_ *appsv1.ReplicaSet, pod *corev1.Pod) bool {
	index, isWanted := s.indexOf(pod)
	return isWanted && (index >= s.firstToReturnUpdated(pod) || s.hasOneRevision())
}

// firstToReturnUpdated returns the lowest index that gets the newest revision once a pod has gone. That is the partition, unless the
// strategy is RollingUpdate without further fields: the controller then takes the number of pods that have the current revision.
//
// Example: db-0, db-1 and db-2 have it. Without one of them, 2 are left, so only db-2 would return with the newest revision.
func (s statefulSet) firstToReturnUpdated(gone *corev1.Pod) int {
	strategy := s.object.Spec.UpdateStrategy
	if strategy.Type != appsv1.RollingUpdateStatefulSetStrategyType || strategy.RollingUpdate != nil {
		return int(s.partition())
	}
	left := int(s.object.Status.CurrentReplicas)
	if gone.DeletionTimestamp == nil && gone.Labels[appsv1.StatefulSetRevisionLabel] == s.object.Status.CurrentRevision {
		left--
	}
	return left
}

// hasOneRevision reports whether the current revision is also the newest.
func (s statefulSet) hasOneRevision() bool {
	return s.isObserved() && s.NewestRevision() != "" && s.NewestRevision() == s.object.Status.CurrentRevision
}

func (s statefulSet) Complete(next, running *corev1.Pod) {
	next.Spec.Hostname = running.Name
	next.Spec.Subdomain = s.object.Spec.ServiceName
	for _, claim := range s.object.Spec.VolumeClaimTemplates {
		source := corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim.Name + "-" + running.Name}}
		next.Spec.Volumes = slices.DeleteFunc(next.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == claim.Name })
		next.Spec.Volumes = append(next.Spec.Volumes, corev1.Volume{Name: claim.Name, VolumeSource: source})
	}
}

func (s statefulSet) HasLeftRevision(pod *corev1.Pod) bool {
	revision := pod.Labels[appsv1.StatefulSetRevisionLabel]
	if s.Order() == OnDelete || !s.isObserved() || s.NewestRevision() == "" || revision == "" {
		return false
	}
	// The answer is for all pods of the revision, so it is enough that firstToReturnUpdated may be above 0.
	usesCurrent := s.object.Spec.UpdateStrategy.RollingUpdate == nil || s.partition() > 0
	return revision != s.NewestRevision() && (revision != s.object.Status.CurrentRevision || !usesCurrent)
}

func (s statefulSet) UndoesRollout() bool { return s.hasOneRevision() }

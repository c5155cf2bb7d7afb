package workload

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
)

func daemonSetAdapter() adapter {
	return adapter{
		kind:    Kind{Name: DaemonSetKind, Short: "ds", Group: "apps", Object: &appsv1.DaemonSet{}, Watched: true, EachNode: true, Replaces: true},
		adapt:   adapting(func(d *appsv1.DaemonSet) Workload { return daemonSet{d} }),
		deleter: "daemon-set-controller", apiVersion: "apps/v1", waking: ByRepeatedMarks,
	}
}

// templateGenerationLabel is on the pods of a DaemonSet. Source: IsPodUpdated in pkg/controller/daemon/util of Kubernetes 1.37.
const templateGenerationLabel = "pod-template-generation"

type daemonSet struct{ object *appsv1.DaemonSet }

var _ PerNode = daemonSet{}

func (d daemonSet) Template() (*corev1.PodTemplateSpec, int) { return &d.object.Spec.Template, 1 }
func (d daemonSet) Selector() *metav1.LabelSelector          { return d.object.Spec.Selector }
func (d daemonSet) Recreates() bool                          { return false }

func (d daemonSet) Order() Order {
	switch strategy := d.object.Spec.UpdateStrategy; {
	case strategy.Type == appsv1.OnDeleteDaemonSetStrategyType:
		return OnDelete
	case strategy.RollingUpdate != nil && strategy.RollingUpdate.MaxSurge != nil && !gate.IsZero(strategy.RollingUpdate.MaxSurge):
		return CreatesFirst
	}
	return DeletesBefore
}

func (d daemonSet) Counts() Counts {
	s := &d.object.Status
	return Counts{
		Wanted: s.DesiredNumberScheduled, Ready: s.NumberReady, Available: s.NumberAvailable, Updated: s.UpdatedNumberScheduled,
		Observed: s.ObservedGeneration >= d.object.Generation,
	}
}

func (d daemonSet) IsUpdated(pod *corev1.Pod) bool {
	return pod.Labels[templateGenerationLabel] == d.object.Annotations[appsv1.DeprecatedTemplateGeneration]
}

func (d daemonSet) Replaces(old Deleted) (together int, replaces bool) {
	isOutdated := metav1.IsControlledBy(old.Pod, d.object) && !d.IsUpdated(old.Pod)
	return 1, isOutdated && (old.FitsNode || gate.Kept(old.Pod) && inspect.SelectsNode(old.Next, old.Node))
}

func (d daemonSet) IsPremature(Deleted, func(string) (*corev1.Pod, error)) bool    { return false }
func (d daemonSet) MayRetainPod(*corev1.Pod, SetRevision) bool                     { return !d.Counts().Observed }
func (d daemonSet) ReturnsFromNewestTemplate(*appsv1.ReplicaSet, *corev1.Pod) bool { return true }

func (d daemonSet) Complete(next, running *corev1.Pod) {
	next.Spec.Tolerations = append(next.Spec.Tolerations, inspect.ConditionTolerations(running)...)
}

func (d daemonSet) AtOnce() int {
	bound := ptr.Deref(d.object.Spec.UpdateStrategy.RollingUpdate, appsv1.RollingUpdateDaemonSet{}).MaxUnavailable
	allowed, _ := intstr.GetScaledValueFromIntOrPercent(bound, int(d.object.Status.DesiredNumberScheduled), true) // 0 with an error
	return max(allowed, 1)
}

func (d daemonSet) MayDeleteAnother() bool {
	return int(d.object.Status.NumberUnavailable) < d.AtOnce()
}

package workload

import (
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/gate"
)

// DeletesBeforeCreating reports whether the rollouts of a workload delete each pod before its replacement runs.
func DeletesBeforeCreating(workload client.Object) bool {
	switch w := workload.(type) {
	case *appsv1.StatefulSet:
		return w.Spec.UpdateStrategy.Type != appsv1.OnDeleteStatefulSetStrategyType
	case *appsv1.DaemonSet:
		rolling := w.Spec.UpdateStrategy.RollingUpdate
		hasSurge := rolling != nil && rolling.MaxSurge != nil && !gate.IsZero(rolling.MaxSurge)
		return w.Spec.UpdateStrategy.Type != appsv1.OnDeleteDaemonSetStrategyType && !hasSurge
	case *appsv1.Deployment:
		return !Surges(w) || LosesAllPods(w)
	}
	return false
}

func Recreates(d *appsv1.Deployment) bool {
	return d.Spec.Strategy.Type == appsv1.RecreateDeploymentStrategyType
}

// Surges reports whether a Deployment may have more pods than replicas.
func Surges(d *appsv1.Deployment) bool {
	rolling := d.Spec.Strategy.RollingUpdate
	return !Recreates(d) && (rolling == nil || !gate.IsZero(rolling.MaxSurge))
}

// LosesAllPods reports whether the maxUnavailable of a Deployment lets all its pods go at once, as 1 does for one replica.
func LosesAllPods(d *appsv1.Deployment) bool {
	if !DeletesFirst(d) {
		return false
	}
	replicas := int(ptr.Deref(d.Spec.Replicas, 1))
	unavailable, _ := intstr.GetScaledValueFromIntOrPercent(d.Spec.Strategy.RollingUpdate.MaxUnavailable, replicas, false) // 0 with an error
	return replicas > 0 && unavailable >= replicas
}

// UpdatesOnDelete reports whether a person or an operator deletes the pods of a workload to update them.
func UpdatesOnDelete(workload client.Object) bool {
	switch w := workload.(type) {
	case *appsv1.StatefulSet:
		return w.Spec.UpdateStrategy.Type == appsv1.OnDeleteStatefulSetStrategyType
	case *appsv1.DaemonSet:
		return w.Spec.UpdateStrategy.Type == appsv1.OnDeleteDaemonSetStrategyType
	}
	return false
}

package pricing

import (
	"context"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/cluster"
)

// isNew reports whether a workload comes from a file, and is known not to be in the cluster.
func isNew(ctx context.Context, c client.Reader, w *cluster.Workload) bool {
	empty, err := cluster.Empty(w.Target())
	return w.UID == "" && err == nil && apierrors.IsNotFound(c.Get(ctx, client.ObjectKey{Namespace: w.Namespace, Name: w.Name}, empty))
}

// pullFirstOf returns when Pace holds the deletions of a workload, or nothing. One that does not exist yet deletes no pod.
func pullFirstOf(ctx context.Context, c client.Reader, w *cluster.Workload) v1alpha1.PullFirstWhen {
	if w.Object == nil {
		return ""
	}
	object := w.Object.DeepCopyObject().(client.Object)
	object.SetNamespace(w.Namespace) // its manifest may have none
	if when := cluster.PullFirstOf(ctx, c, object); when != "" && !isNew(ctx, c, w) {
		return when
	}
	return ""
}

// strategyOf returns the strategy that the controller needs for an estimate, or nil if the kind has none.
func strategyOf(w *cluster.Workload) *appsv1.DeploymentStrategy {
	if w.Argo != nil { // it keeps its old pods until the new ones are ready
		rolling := &appsv1.RollingUpdateDeployment{MaxUnavailable: new(intstr.FromInt32(0))}
		return &appsv1.DeploymentStrategy{Type: appsv1.RollingUpdateDeploymentStrategyType, RollingUpdate: rolling}
	}
	if d := w.Deployment(); d != nil {
		return &d.Spec.Strategy
	}
	return nil
}

// withClaims returns a workload whose template has the volumes that a StatefulSet adds to its pods. Without them, the API server
// rejects the dry-run pod that asks for the estimate.
func withClaims(w *cluster.Workload) *cluster.Workload {
	set, isSet := w.Object.(*appsv1.StatefulSet)
	if !isSet {
		return w
	}
	complete := *w
	complete.Template = w.Template.DeepCopy()
	pod := &complete.Template.Spec
	for _, claim := range set.Spec.VolumeClaimTemplates {
		if !slices.ContainsFunc(pod.Volumes, func(v corev1.Volume) bool { return v.Name == claim.Name }) {
			source := corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim.Name + "-" + set.Name + "-0"}
			pod.Volumes = append(pod.Volumes, corev1.Volume{Name: claim.Name, VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: &source}})
		}
	}
	return &complete
}

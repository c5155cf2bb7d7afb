package tracking

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/internal/kube/workload"
)

// A Deployment does not undo the step that it has begun, so its spec may no longer describe a rollout that is held:
//
//   - Its old ReplicaSet stays scaled down if it gets more replicas or a lower maxUnavailable.
//   - While it is paused, it ignores changes of its template. The replacements are still those of the ReplicaSet that it has scaled up.

// AsRolledOut returns a Deployment with the strategy and the template that are in effect. sets may include the ReplicaSets of others.
func AsRolledOut(d *appsv1.Deployment, sets []appsv1.ReplicaSet) *appsv1.Deployment {
	var revisions []*workload.SetRevision
	for i := range sets {
		if metav1.IsControlledBy(&sets[i], d) {
			var set replicaSet
			set.observe(&sets[i])
			revisions = append(revisions, &set.SetRevision)
		}
	}
	return asRolledOut(d, revisions)
}

// rolledOut is [trackedWorkload.object], and [AsRolledOut] for a Deployment.
func (w *trackedWorkload) rolledOut() client.Object {
	if w.deployment == nil {
		return w.set
	}
	return asRolledOut(w.deployment, w.Revisions)
}

func asRolledOut(d *appsv1.Deployment, revisions []*workload.SetRevision) *appsv1.Deployment {
	keepsPods := slices.ContainsFunc(revisions, func(r *workload.SetRevision) bool { return r.Served > 0 })
	if !keepsPods && len(revisions) > 1 && !workload.DeletesBeforeCreating(d) {
		d = new(*d)
		d.Spec.Strategy.RollingUpdate = &appsv1.RollingUpdateDeployment{MaxUnavailable: new(intstr.FromString("100%"))}
	}
	if !d.Spec.Paused {
		return d
	}
	var starting *workload.SetRevision
	for _, r := range revisions {
		if r.Template != nil && r.Served < r.Wanted && (starting == nil || r.Number > starting.Number) {
			starting = r
		}
	}
	if starting == nil || workload.SameTemplate(d, starting.Template) {
		return d
	}
	out := *d
	out.Spec.Template = *starting.Template.DeepCopy()
	delete(out.Spec.Template.Labels, appsv1.DefaultDeploymentUniqueLabelKey)
	return &out
}

// overlapsPods reports whether the workload creates a replacement while the old pod still exits.
func (w *trackedWorkload) overlapsPods() bool {
	return w.deployment != nil && !workload.Recreates(w.deployment)
}

// surplusPods counts the pods that the ReplicaSets of earlier templates have and no longer want.
func (w *trackedWorkload) surplusPods() (pods int) {
	if w.deployment == nil {
		return 0
	}
	d := asRolledOut(w.deployment, w.Revisions)
	for _, r := range w.Revisions {
		wanted := r.Wanted
		if workload.LosesAllPods(d) && !d.Spec.Paused { // with a surge, it scales them down only after it has created new pods
			wanted = 0
		}
		if r.Live > wanted && r.Template != nil && !workload.SameTemplate(d, r.Template) {
			pods += r.Live - wanted
		}
	}
	return pods
}

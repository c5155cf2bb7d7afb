package tracking

import (
	"math"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// KeepsOldPods is [intake.Workload.KeepsOldPods] for a Deployment whose new template is being written. sets may include the
// ReplicaSets of others.
func KeepsOldPods(d *appsv1.Deployment, sets []appsv1.ReplicaSet, imagesGone func() bool) bool {
	w := intake.Workload[*corev1.PodTemplateSpec]{Revisions: workload.RevisionsOf(d, sets)}
	var reused *workload.SetRevision
	for _, set := range w.Revisions {
		if workload.SameTemplate(d, set.Template) {
			reused = set
		}
	}
	if reused == nil {
		return true
	}
	if w.Current(reused) {
		return false // no rollout begins: the template that it replaces never got a ReplicaSet
	}
	// The Deployment controller is about to give it the highest number.
	reused.Number = math.MaxInt
	reused.Returned = true
	return w.KeepsOldPods(reused, imagesGone)
}

package inventory

import (
	"context"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/doctor"
)

// readWorkloads reads the pod templates that a fix may patch. It skips the kinds whose pods are all in order, because a cluster
// can have many thousands of Jobs.
func (r *Reader) readWorkloads(ctx context.Context, target cluster.Kind) {
	needed := map[cluster.Kind]bool{cluster.Job: target == cluster.CronJob}
	for i := range r.Pods {
		p := &r.Pods[i]
		always := slices.ContainsFunc(inspect.ImageUsers(&p.Spec), func(c corev1.Container) bool { return c.ImagePullPolicy == corev1.PullAlways })
		if !inspect.Finished(p) && (always || !inspect.Started(p)) {
			needed[cluster.Kind(workload.OwnerOf(p).Kind)] = true
		}
	}
	if needed[cluster.StatefulSet] {
		for _, w := range Part(ctx, r, doctor.Workloads, &r.objects.StatefulSets) {
			r.addWorkload(&w, &w.Spec.Template.Spec)
		}
	}
	if needed[cluster.DaemonSet] {
		for _, w := range Part(ctx, r, doctor.Workloads, &r.objects.DaemonSets) {
			r.addWorkload(&w, &w.Spec.Template.Spec)
		}
	}
	if needed[cluster.Job] {
		for _, w := range listPart[batchv1.Job](ctx, r, doctor.Workloads, &batchv1.JobList{}, maxJobs) {
			r.addWorkload(&w, &w.Spec.Template.Spec)
		}
		r.CronJobs = Part(ctx, r, doctor.Workloads, &r.objects.CronJobs)
		for _, w := range r.CronJobs {
			r.addWorkload(&w, &w.Spec.JobTemplate.Spec.Template.Spec)
		}
	}
}

// maxJobs bounds the Jobs that a diagnosis reads. The names of the others still tell their CronJobs.
const maxJobs = 5000

func (r *Reader) addWorkload(w client.Object, pods *corev1.PodSpec) {
	owner := workload.Owner{Kind: workload.KindName(w), Namespace: w.GetNamespace(), Name: w.GetName()}
	r.Workloads = append(r.Workloads, doctor.Workload{Owner: owner, Controller: metav1.GetControllerOf(w), Pods: pods, Deadline: workload.PodDeadline(w)})
}

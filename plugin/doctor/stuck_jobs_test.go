package doctor

import (
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/kube/workload"
)

const (
	mistyped  = "registry.example.com/team/report:1.O"
	corrected = "registry.example.com/team/report:1.0"
)

func specWith(image string) *corev1.PodSpec {
	return &corev1.PodSpec{Containers: []corev1.Container{{Name: "report", Image: image}}}
}

// cronJob adds shop/report with its current image, and Jobs whose pods fail to pull the mistyped one.
func cronJob(policy batchv1.ConcurrencyPolicy, image, message string, jobs ...string) func(builder) {
	return func(b builder) {
		b.CronJobs = []batchv1.CronJob{{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "report"}, Spec: batchv1.CronJobSpec{ConcurrencyPolicy: policy}}}
		b.Workloads = []Workload{{Owner: workload.Owner{Kind: "CronJob", Namespace: "shop", Name: "report"}, Pods: specWith(image)}}
		for _, job := range jobs {
			p := owned(b.waits("shop", "report", mistyped, "node-1", message), "Job", job)
			b.Workloads = append(b.Workloads, Workload{Owner: workload.OwnerOf(p), Controller: &metav1.OwnerReference{Kind: "CronJob", Name: "report"}, Pods: specWith(mistyped)})
		}
	}
}

func both(first, second func(builder)) func(builder) {
	return func(b builder) {
		first(b)
		second(b)
	}
}

func TestAJobOutlastsTheCorrectionOfItsCronJob(t *testing.T) {
	t.Parallel()
	const (
		job    = "report-29541000"
		forbid = batchv1.ForbidConcurrent
	)
	stuck := cronJob(forbid, corrected, notFound, job)
	deletion := []string{"`kubectl delete job " + job + " -n shop`"}
	blocks := []string{"every later run"}
	changed := []string{"has been changed", "kubectl delete"}
	checkIncidents(t, map[string]incident{
		"Forbid":          {stuck, append(deletion, "now uses "+corrected, "blocks every later run"), []string{"push the image", "also delete"}},
		"Allow":           {cronJob(batchv1.AllowConcurrent, corrected, notFound, job, "report-29541010"), []string{"delete job " + job + " report-29541010 -n shop"}, blocks},
		"Replace":         {cronJob(batchv1.ReplaceConcurrent, corrected, notFound, job), append(deletion, "which replaces it"), blocks},
		"started by hand": {cronJob(forbid, corrected, notFound, "manual"), []string{"delete job manual"}, blocks},
		"suspended":       {both(stuck, func(b builder) { b.CronJobs[0].Spec.Suspend = new(true) }), append(deletion, "is suspended"), nil},
		"other pods run":  {both(stuck, func(b builder) { owned(b.runs("shop", "report", mistyped, "node-2"), "Job", job) }), append(deletion, "can be repeated"), []string{"may be the last"}},
		"a new pull secret": {both(cronJob(forbid, mistyped, noBasicAuth, job), func(b builder) {
			b.Workloads[0].Pods.ImagePullSecrets = []corev1.LocalObjectReference{{Name: "team"}}
		}), append(deletion, "another pull secret"), []string{"create a pull secret"}},

		"not corrected yet":           {cronJob(forbid, mistyped, notFound, job), []string{"push the image", "also delete the Job"}, changed},
		"a new tag during an outage":  {cronJob(forbid, corrected, "503 Service Unavailable: status 503", job), []string{"class Reset"}, changed},
		"a new tag of a denied image": {cronJob(forbid, corrected, noBasicAuth, job), []string{"create a pull secret"}, changed},
		"a webhook rewrote the pod":   {both(stuck, func(b builder) { b.Workloads[1].Pods = specWith(corrected) }), []string{"push the image"}, changed},
	})
}

func TestADaemonSetMayKeepAPodOfItsEarlierTag(t *testing.T) {
	t.Parallel()
	daemonSet := func(image string) func(builder) {
		return func(b builder) {
			p := owned(b.waits("shop", "report", mistyped, "node-1", notFound), "DaemonSet", "report")
			b.Workloads = []Workload{{Owner: workload.OwnerOf(p), Pods: specWith(image)}}
		}
	}
	changed := []string{"has not replaced its failing pods", "kubectl delete pod"}
	checkIncidents(t, map[string]incident{
		"a corrected tag":           {daemonSet(corrected), changed, []string{"push the image"}},
		"the same tag":              {daemonSet(mistyped), nil, changed},
		"a webhook rewrote the pod": {daemonSet("quay.io/team/report:1.O"), nil, changed},
	})
}

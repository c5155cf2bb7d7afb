package capture

import (
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/plugin/view"
)

const (
	statefulSetKind = "StatefulSet"
	cronJobKind     = "CronJob"
)

// objectOf returns the object of an owner, or nil.
func objectOf[T any, P interface {
	*T
	metav1.Object
}](list []T, owner kube.Owner) *T {
	for i := range list {
		if o := P(&list[i]); o.GetNamespace() == owner.Namespace && o.GetName() == owner.Name {
			return o
		}
	}
	return nil
}

// statefulSetFields returns the fields that only a StatefulSet has, and names what it left out.
func (s *capture) statefulSetFields(owner kube.Owner) (fields, leftOut []string) {
	fields = []string{"kind: " + statefulSetKind}
	set := objectOf(s.StatefulSets, owner)
	if set == nil {
		return fields, nil
	}
	if set.Spec.PodManagementPolicy == appsv1.ParallelPodManagement {
		fields = append(fields, "podManagementPolicy: Parallel")
	}
	strategy := set.Spec.UpdateStrategy
	if r := strategy.RollingUpdate; strategy.Type == appsv1.OnDeleteStatefulSetStrategyType || r != nil && ptr.Deref(r.Partition, 0) > 0 {
		leftOut = []string{"its update strategy: a new image replaces every pod here, one at a time"}
	}
	return fields, leftOut
}

func (s *capture) cronJobFields(owner kube.Owner) []string {
	fields := []string{"kind: " + cronJobKind}
	job := objectOf(s.CronJobs, owner)
	if job == nil {
		return fields
	}
	// Older clusters accept a time zone before the schedule. A scenario has none.
	schedule := slices.DeleteFunc(strings.Fields(job.Spec.Schedule), func(word string) bool { return strings.Contains(word, "TZ=") })
	if len(schedule) > 0 {
		fields = append(fields, "schedule: "+quote(strings.Join(schedule, " ")))
	}
	if policy := job.Spec.ConcurrencyPolicy; policy == batchv1.ForbidConcurrent || policy == batchv1.ReplaceConcurrent {
		fields = append(fields, "concurrencyPolicy: "+string(policy))
	}
	return fields
}

func isSuspended(job *batchv1.CronJob) bool { return ptr.Deref(job.Spec.Suspend, false) }

// readCronJobs makes workloads of the CronJobs of a cluster, which mostly have no pod to be found by.
func (s *capture) readCronJobs() {
	for i := range s.CronJobs {
		if job := &s.CronJobs[i]; !isSuspended(job) {
			template, pods := kube.TemplateOf(&batchv1.Job{Spec: job.Spec.JobTemplate.Spec})
			s.addTemplate(kube.Owner{Kind: cronJobKind, Namespace: job.Namespace, Name: job.Name}, template, pods)
		}
	}
}

// addTemplate adds a workload that is known by its pod template. It may run in every pool.
func (s *capture) addTemplate(owner kube.Owner, template *corev1.PodTemplateSpec, replicas int) *workload {
	template = template.DeepCopy()
	sample := &corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}
	sample.Namespace = owner.Namespace
	defaultPullPolicies(sample.Spec.InitContainers)
	defaultPullPolicies(sample.Spec.Containers)
	w := &workload{
		name: s.names.called("workload", fullName(owner)), owner: owner, replicas: replicas, sample: sample,
		pools: sets.New(view.Each(s.pools, func(p *pool) string { return p.name })...),
	}
	s.workloads[owner] = w
	s.addImages(sample)
	return w
}

// defaultPullPolicies does what the API server does: an image without a tag, or with the tag latest, is pulled always.
func defaultPullPolicies(containers []corev1.Container) {
	for i, c := range containers {
		if image, _, _ := kube.NormalImage(c.Image); c.ImagePullPolicy == "" && strings.HasSuffix(string(image), ":latest") {
			containers[i].ImagePullPolicy = corev1.PullAlways
		}
	}
}

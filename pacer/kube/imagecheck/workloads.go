package imagecheck

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// Kind is a kind of workload that may want an image which no pod has.
type Kind struct {
	Plural string
	// List is empty.
	List client.ObjectList
}

// Kinds returns the kinds that [Inventory.AddWorkload] takes. A cluster may lack the Rollouts of Argo.
func Kinds() []Kind {
	return []Kind{
		{Plural: "Deployments", List: &appsv1.DeploymentList{}},
		{Plural: "StatefulSets", List: &appsv1.StatefulSetList{}},
		{Plural: "DaemonSets", List: &appsv1.DaemonSetList{}},
		{Plural: "CronJobs", List: &batchv1.CronJobList{}},
		{Plural: "Rollouts", List: workload.NewRollouts()},
	}
}

// Template is the pod template of a workload.
type Template struct {
	Owner workload.Owner
	Pod   *corev1.PodTemplateSpec
	// Idle says that no pod has this template. Otherwise the pods tell more, because admission may rewrite images.
	Idle bool
}

// TemplateOf returns the template of a workload. Its Pod is empty if the workload has none of its own.
func TemplateOf(object client.Object) Template {
	owner := workload.Owner{Namespace: object.GetNamespace(), Name: object.GetName()}
	if cronJob, ok := object.(*batchv1.CronJob); ok {
		owner.Kind = workload.CronJobKind
		return Template{Owner: owner, Pod: &cronJob.Spec.JobTemplate.Spec.Template, Idle: true}
	}
	owner.Kind = workload.KindName(object)
	pod, wanted := workload.TemplateOf(object)
	if pod == nil {
		return Template{Owner: owner, Pod: &corev1.PodTemplateSpec{}}
	}
	return Template{Owner: owner, Pod: pod, Idle: wanted == 0 || workload.CountsOf(object).Updated == 0}
}

// AddWorkload notes how the next pods of a workload get their pull secrets. If it is idle, it adds its images, and returns their uses.
func (in *Inventory) AddWorkload(t Template) []*Use {
	spec := &t.Pod.Spec
	if len(spec.Containers) > 0 && len(spec.ImagePullSecrets) == 0 {
		in.withoutSecrets.Insert(t.Owner)
	}
	if !t.Idle {
		return nil
	}
	var uses []*Use
	for _, pull := range slices.Concat(inspect.Pulls(spec), inspect.Preloaded(spec)) {
		use := in.use(Key{Image: pull.Image, Credentials: templateCredentials(t.Owner.Namespace, spec)}, pull, spec)
		use.waitsWith(func() Requester { return requesterOf(t.Owner.Namespace, t.Pod.Labels, spec, pull.Image) })
		use.Workloads.Insert(t.Owner)
		uses = append(uses, use)
	}
	return uses
}

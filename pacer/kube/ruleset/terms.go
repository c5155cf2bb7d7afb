package ruleset

import (
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/internal/rollouts"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// Template describes pods of a workload that do not exist yet.
type Template struct {
	Namespace *corev1.Namespace
	// Owner is the workload. Zero: the pods have no owner.
	Owner workload.Owner
	Pods  *corev1.PodTemplateSpec
	// EachNode says that one pod runs on each node.
	EachNode bool
	// Deployment tells how the pods are replaced. nil: not known, or another kind of workload.
	Deployment *appsv1.Deployment
	// Deadline is the [workload.PodDeadline] of a Job or CronJob.
	Deadline time.Duration
}

// Terms is how Pace treats the pods of a template.
type Terms struct {
	Verdict
	Class core.Class
	// MaxGated is how many pods of the namespace may be held at once. Zero: none.
	MaxGated int
	// Follow says how they go to nodes that have their images. nil: the scheduler alone chooses.
	Follow *engine.Follow
	// DeleteFirst says how the policy treats Deployments that delete old pods first.
	DeleteFirst v1alpha1.DeleteFirst
}

// Terms returns what admission would do with pods of a template if no other pods were held.
func (r *Rules) Terms(t Template) Terms {
	pod := PodOf(t.Owner, t.Pods)
	terms := Terms{Verdict: r.Judge(Case{
		Pod: pod, Namespace: t.Namespace, Deployment: t.Deployment,
		Job: workload.JobWithin(t.Deadline),
	}), Class: core.ClassRollout}
	if t.Namespace == nil {
		return terms
	}
	policy := PolicyFor(r, t.Namespace.Labels, pod.Labels)
	terms.Class = policy.ClassOf(pod)
	if policy == nil {
		return terms
	}
	terms.MaxGated = int(*policy.Spec.MaxGatedPerNamespace)
	terms.DeleteFirst = policy.Spec.DeleteFirst
	// The steps of a Rollout are priced before their pods exist, as if each pod pulled.
	if terms.Hold || (terms.Lead && t.Owner.Kind != rollouts.Kind) {
		group := engine.Group{Namespace: t.Namespace.Name}
		policy.Spec.ApplyTo(&group, v1alpha1.PlaceablePods)
		terms.Follow = workload.FollowOf(inspect.SpreadOf(pod, pod.Spec.Affinity, t.Namespace.Labels), group.Follow, pod)
	}
	unsure := terms.Follow != nil && (terms.Follow.Unsure || terms.Follow.KeepsApart || workload.IsStateful(t.Owner, pod)) // a price is an upper bound
	if unsure || inspect.ForbidsPacking(pod.Annotations) || (t.Deployment != nil && inspect.ForbidsPacking(t.Deployment.Annotations)) {
		terms.Follow = nil
	}
	return terms
}

package ruleset

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
)

// Installed returns the same rules for an installation with other permissions than the default.
func (r *Rules) Installed(installation pullfirst.Installation) *Rules {
	out := *r
	out.installation = installation
	out.policies = nil
	for _, p := range r.policies {
		limited := *p
		limited.Spec = *installation.Limit(&p.Spec)
		out.policies = append(out.policies, &limited)
	}
	return &out
}

// WithoutPacing reports whether the installation lacks what pacing needs.
func (r *Rules) WithoutPacing() bool { return r.installation.WithoutPacing }

// Coverage returns what decides whether Pace pulls first for a workload. It returns false if no rollout of the workload deletes first.
func (r *Rules) Coverage(object client.Object, namespace *corev1.Namespace) (pullfirst.Workload, bool) {
	if !workload.DeletesBeforeCreating(object) && !workload.UpdatesOnDelete(object) {
		return pullfirst.Workload{}, false
	}
	template, _ := workload.TemplateOf(object)
	pod := &corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}
	pod.Namespace = namespace.Name
	w := pullfirst.Workload{
		DaemonSet:    workload.Is[workload.PerNode](workload.KindName(object)),
		OnDelete:     workload.UpdatesOnDelete(object),
		System:       inspect.KeepsClusterAlive(pod),
		InKubeSystem: namespace.Name == metav1.NamespaceSystem,
		Exempt:       namespace.Name == v1alpha1.Namespace || inspect.IsOfKueue(pod) || inspect.IsOfKnative(pod) || inspect.IsInGang(pod) || inspect.DeclaresGang(object.GetAnnotations()),
		NotOptedIn:   !inspect.IsOptedIn(namespace),
		SwitchedOff:  inspect.IsSwitchedOff(namespace),
		Installation: r.installation,
	}
	w.Annotation, _ = v1alpha1.ParsePullFirst(object.GetAnnotations()[v1alpha1.AnnotationPullFirst])
	if policy := PolicyFor(r, namespace.Labels, pod.Labels); policy != nil {
		d, isDeployment := object.(*appsv1.Deployment)
		w.Policy = &policy.Spec
		w.PolicyName = policy.Name
		w.PausedInstead = isDeployment && !workload.Surges(d) && policy.Refuses(d) == ""
	}
	return w, true
}

// pullFirstPolicy returns the policy that decides whether deletions of a workload are held, or nil if none can be.
func (r *Rules) pullFirstPolicy(object client.Object, namespace *corev1.Namespace) *Policy {
	if namespace == nil {
		return nil
	}
	if w, deletesFirst := r.Coverage(object, namespace); !deletesFirst || w.Exclusion() != "" {
		return nil
	}
	template, _ := workload.TemplateOf(object)
	return PolicyFor(r, namespace.Labels, template.Labels)
}

// PullFirst returns the setting for the rollouts of a workload, and the mode of its policy. The mode is empty and the setting is
// Never if Pace leaves the workload alone.
func (r *Rules) PullFirst(workload client.Object, namespace *corev1.Namespace) (v1alpha1.PullFirstWhen, v1alpha1.Mode) {
	policy := r.pullFirstPolicy(workload, namespace)
	if policy == nil {
		return v1alpha1.PullFirstNever, ""
	}
	return policy.Spec.PullFirstFor(workload.GetAnnotations()), policy.Spec.Mode
}

// HoldsDeletions reports whether deletions of a workload are held if that is needed.
func HoldsDeletions(r *Rules, workload client.Object, namespace *corev1.Namespace) bool {
	when, mode := r.PullFirst(workload, namespace)
	return when != v1alpha1.PullFirstNever && mode == v1alpha1.Enforce
}

// AppliesWaves reports whether waves can limit the rollouts of a workload, because Pace holds its new pods or pulls first for it.
func (r *Rules) AppliesWaves(object client.Object, namespace *corev1.Namespace) bool {
	if d, isDeployment := object.(*appsv1.Deployment); isDeployment {
		if policy := PolicyFor(r, namespace.Labels, d.Spec.Template.Labels); policy != nil && policy.Refuses(d) == "" {
			return true
		}
	}
	return HoldsDeletions(r, object, namespace)
}

// IsNetworkAgent reports whether a pod may provide the pod network of its node. Nothing tells a CNI plugin from other such agents.
func IsNetworkAgent(p *corev1.Pod) bool {
	return workload.IsPerNode(workload.OwnerOf(p)) && (p.Spec.HostNetwork || inspect.KeepsClusterAlive(p))
}

// MayBeKept reports whether the deletion of a running pod may be held. Admission or an earlier template may have made it exempt.
func MayBeKept(p *corev1.Pod, object client.Object) bool {
	own, _ := v1alpha1.ParsePullFirst(object.GetAnnotations()[v1alpha1.AnnotationPullFirst])
	return !inspect.IsNeverHeld(p) || inspect.KeepsClusterAlive(p) && workload.Is[workload.PerNode](workload.KindName(object)) && own == v1alpha1.PullFirstAlways
}

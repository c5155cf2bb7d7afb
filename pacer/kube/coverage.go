package kube

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/internal/pullfirst"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// Installed returns the same rules for an installation with other permissions than the default.
func (r *Rules) Installed(installation pullfirst.Installation) *Rules {
	out := *r
	out.installation = installation
	out.policies = nil
	for _, p := range r.policies {
		limited := *p
		limited.spec = *installation.Limit(&p.spec)
		out.policies = append(out.policies, &limited)
	}
	return &out
}

// WithoutPacing reports whether the installation lacks what pacing needs.
func (r *Rules) WithoutPacing() bool { return r.installation.WithoutPacing }

// Coverage returns what decides whether Pace pulls first for a workload. It returns false if no rollout of the workload deletes first.
func (r *Rules) Coverage(workload client.Object, namespace *corev1.Namespace) (pullfirst.Workload, bool) {
	if !DeletesBeforeCreating(workload) && !UpdatesOnDelete(workload) {
		return pullfirst.Workload{}, false
	}
	template, _ := TemplateOf(workload)
	pod := &corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}
	pod.Namespace = namespace.Name
	w := pullfirst.Workload{
		DaemonSet:    KindName(workload) == daemonKind,
		OnDelete:     UpdatesOnDelete(workload),
		System:       keepsClusterAlive(pod),
		InKubeSystem: namespace.Name == metav1.NamespaceSystem,
		Exempt:       namespace.Name == v1alpha1.Namespace || ofKueue(pod) || ofKnative(pod) || inGang(pod) || declaresGang(workload.GetAnnotations()),
		NotOptedIn:   !optedIn(namespace),
		SwitchedOff:  switchedOff(namespace),
		Installation: r.installation,
	}
	w.Annotation, _ = v1alpha1.ParsePullFirst(workload.GetAnnotations()[v1alpha1.AnnotationPullFirst])
	if policy := policyFor(r, namespace.Labels, pod.Labels); policy != nil {
		d, isDeployment := workload.(*appsv1.Deployment)
		w.Policy = &policy.spec
		w.PolicyName = policy.name
		w.PausedInstead = isDeployment && !surges(d) && policy.refuses(d) == ""
	}
	return w, true
}

// pullFirstPolicy returns the policy that decides whether deletions of a workload are held, or nil if none can be.
func (r *Rules) pullFirstPolicy(workload client.Object, namespace *corev1.Namespace) *policy {
	if namespace == nil {
		return nil
	}
	if w, deletesFirst := r.Coverage(workload, namespace); !deletesFirst || w.Exclusion() != "" {
		return nil
	}
	template, _ := TemplateOf(workload)
	return policyFor(r, namespace.Labels, template.Labels)
}

// PullFirst returns the setting for the rollouts of a workload, and the mode of its policy. The mode is empty and the setting is
// Never if Pace leaves the workload alone.
func (r *Rules) PullFirst(workload client.Object, namespace *corev1.Namespace) (v1alpha1.PullFirstWhen, v1alpha1.Mode) {
	policy := r.pullFirstPolicy(workload, namespace)
	if policy == nil {
		return v1alpha1.PullFirstNever, ""
	}
	return policy.spec.PullFirstFor(workload.GetAnnotations()), policy.spec.Mode
}

// pullsFirst reports whether deletions of a workload are held if that is needed.
func (r *Rules) pullsFirst(workload client.Object, namespace *corev1.Namespace) bool {
	when, mode := r.PullFirst(workload, namespace)
	return when != v1alpha1.PullFirstNever && mode == v1alpha1.Enforce
}

// isNetworkAgent reports whether a pod may provide the pod network of its node. Nothing tells a CNI plugin from other such agents.
func isNetworkAgent(p *corev1.Pod) bool {
	return OwnerOf(p).Kind == daemonKind && (p.Spec.HostNetwork || keepsClusterAlive(p))
}

// mayBeKept reports whether the deletion of a running pod may be held. Admission or an earlier template may have made it exempt.
func mayBeKept(p *corev1.Pod, workload client.Object) bool {
	own, _ := v1alpha1.ParsePullFirst(workload.GetAnnotations()[v1alpha1.AnnotationPullFirst])
	return !neverHeld(p) || keepsClusterAlive(p) && KindName(workload) == daemonKind && own == v1alpha1.PullFirstAlways
}

package ruleset

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
)

// EnforcedBy returns the policies in Enforce mode that may apply to pods of a namespace, oldest first.
func (r *Rules) EnforcedBy(namespace *corev1.Namespace) []string {
	if !inspect.IsOptedIn(namespace) || inspect.IsSwitchedOff(namespace) {
		return nil
	}
	var names []string
	for _, p := range r.policies {
		if !matches(p.namespaces, namespace.Labels) {
			continue
		}
		if p.Spec.Mode == v1alpha1.Enforce {
			names = append(names, p.Name)
		}
		if p.pods == nil {
			break // it leaves no pod to younger policies
		}
	}
	return names
}

// Enforces reports whether a policy in Enforce mode applies to the pods of a namespace that have these labels.
func (r *Rules) Enforces(namespace *corev1.Namespace, podLabels map[string]string) bool {
	p := PolicyFor(r, namespace.Labels, podLabels)
	return inspect.IsOptedIn(namespace) && !inspect.IsSwitchedOff(namespace) && p != nil && p.Spec.Mode == v1alpha1.Enforce
}

package imagecheck

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
)

// Scope says which images the controller checks, and how. A status lists only the images that are not fine, so its readers need
// this to tell an image that is fine from one that nobody has checked.
type Scope struct {
	rules      *ruleset.Rules
	namespaces map[string]*corev1.Namespace
}

// NewScope returns the scope of the controller's check in a cluster with these objects.
func NewScope(budgets []v1alpha1.PullBudget, policies []v1alpha1.PacePolicy, namespaces []corev1.Namespace) *Scope {
	rules, _ := ruleset.NewRules(budgets, policies) // invalid ones select nothing
	s := &Scope{rules: rules, namespaces: map[string]*corev1.Namespace{}}
	for i := range namespaces {
		s.namespaces[namespaces[i].Name] = &namespaces[i]
	}
	return s
}

// Direct returns the PullBudget through which the controller asks the registry for one image of some pods.
func (s *Scope) Direct(image core.Image, namespace string, spec *corev1.PodSpec) (ruleset.Budgeted, bool) {
	var labels map[string]string
	if ns := s.namespaces[namespace]; ns != nil {
		labels = ns.Labels
	}
	all := s.rules.Auditable(spec, labels)
	i := slices.IndexFunc(all, func(b ruleset.Budgeted) bool { return b.Image == image })
	if i < 0 {
		return ruleset.Budgeted{}, false
	}
	return all[i], true
}

// AnyBudget returns the PullBudget that lists the images of a registry which [Scope.Direct] leaves out, or nothing.
func (s *Scope) AnyBudget(host string) string {
	for _, b := range ruleset.Budgets(s.rules) {
		if slices.Contains(b.Hosts, host) {
			return b.Name
		}
	}
	return ""
}

// AsksNodes reports whether the controller checks the images of a pod from its node. It creates no pod among those of the system.
func (s *Scope) AsksNodes(pod *corev1.Pod) bool {
	ns := s.namespaces[pod.Namespace]
	if ns == nil || !inspect.IsOptedIn(ns) || ns.Name == metav1.NamespaceSystem || ns.Name == v1alpha1.Namespace {
		return false
	}
	policy := ruleset.PolicyFor(s.rules, ns.Labels, pod.Labels)
	return policy != nil && policy.Spec.AuditsFromNodes()
}

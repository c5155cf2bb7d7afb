package ruleset

import (
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// Policy is a PacePolicy, ready for matching.
type Policy struct {
	Name    string
	created time.Time
	// namespaces and pods select the pods that it applies to. nil: all.
	namespaces, pods labels.Selector
	Spec             v1alpha1.PacePolicySpec // with defaults
}

func newPolicy(p *v1alpha1.PacePolicy) (*Policy, error) {
	if err := p.Spec.Validate().ToAggregate(); err != nil {
		return nil, err
	}
	out := &Policy{Name: p.Name, created: p.CreationTimestamp.Time, Spec: *p.Spec.InEffect()}
	var err error
	if out.namespaces, err = selector(p.Spec.NamespaceSelector); err != nil {
		return nil, err
	}
	out.pods, err = selector(p.Spec.PodSelector)
	return out, err
}

// Selects reports whether the policy selects a pod, even if an older one applies to it.
func (p *Policy) Selects(namespaceLabels, podLabels map[string]string) bool {
	return matches(p.namespaces, namespaceLabels) && matches(p.pods, podLabels)
}

// Settings returns the spec of a policy, or nil if there is no policy.
func (p *Policy) Settings() *v1alpha1.PacePolicySpec {
	if p == nil {
		return nil
	}
	return &p.Spec
}

// Includes reports whether a policy selects all that another one selects, as far as the selectors
// alone tell.
func (p *Policy) Includes(other *Policy) bool {
	return selectsAllOf(p.namespaces, other.namespaces) && selectsAllOf(p.pods, other.pods)
}

// selectsAllOf reports whether a selects everything, or the same as b.
func selectsAllOf(a, b labels.Selector) bool { return a == nil || b != nil && a.String() == b.String() }

// ClassOf returns the class of a pod. A pod that only pulls images has the class of pre-pulls.
// Otherwise the policy's class for its PriorityClass counts, then ci for a pod of CI, then the
// policy's default. Without a policy it is rollout.
func (p *Policy) ClassOf(pod *corev1.Pod) core.Class {
	if inspect.OnlyPulls(pod) {
		return core.ClassBatch
	}
	if p == nil {
		return core.ClassRollout
	}
	if workload.IsOfCI(metav1.GetControllerOf(pod)) && !p.Spec.Maps(pod.Spec.PriorityClassName) {
		return core.ClassCI
	}
	return p.Spec.ClassOf(pod.Spec.PriorityClassName)
}

// AbortsBadImages reports whether a Rollout is aborted if one of its images cannot be pulled.
func (p *Policy) AbortsBadImages() bool {
	if p == nil || p.Spec.Mode != v1alpha1.Enforce {
		return false
	}
	return p.Spec.Rollouts != nil && p.Spec.Rollouts.AbortBadImage
}

// Refuses returns why pods of a Deployment are not held because of how it replaces them, or
// nothing. Pace keeps the old pods while new ones wait, which takes an extra pod. A Deployment that
// never makes an extra pod may not tolerate one. A policy that only pulls first holds the new pods
// of no workload.
func (p *Policy) Refuses(d *appsv1.Deployment) core.Reason {
	if p.Spec.OnlyPullsFirst() {
		return core.Excluded
	}
	if d == nil {
		return ""
	}
	if d.Spec.Strategy.Type == appsv1.RecreateDeploymentStrategyType {
		return core.Recreate
	}
	r := d.Spec.Strategy.RollingUpdate
	replacesInPlace := p.Spec.DeleteFirst != v1alpha1.PauseRollout && r != nil && gate.IsZero(r.MaxSurge)
	if replacesInPlace || p.Spec.DeleteFirst == v1alpha1.NeverHold && workload.DeletesFirst(d) {
		return core.Excluded
	}
	return ""
}

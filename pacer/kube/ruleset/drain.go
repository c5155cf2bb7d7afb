package ruleset

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// DrainTerms is what a policy says about the eviction of a pod.
type DrainTerms struct {
	When    v1alpha1.PullFirstWhen
	MaxHold time.Duration
}

// HoldsDrains reports whether any policy holds evictions.
func (r *Rules) HoldsDrains() bool {
	return slices.ContainsFunc(r.policies, func(p *Policy) bool {
		when, _ := p.Spec.DrainsFor(nil)
		return when != v1alpha1.PullFirstNever && p.Spec.Mode == v1alpha1.Enforce
	})
}

// DrainTermsOf returns the terms for the eviction of a pod, or false if it is never held. annotations are those of its workload.
func (r *Rules) DrainTermsOf(pod *corev1.Pod, namespace *corev1.Namespace, annotations map[string]string) (DrainTerms, bool) {
	policy := PolicyForMove(r, pod, namespace, annotations)
	if policy == nil {
		return DrainTerms{}, false
	}
	when, maxHold := policy.Spec.DrainsFor(annotations)
	return DrainTerms{When: when, MaxHold: maxHold}, when != v1alpha1.PullFirstNever
}

// FailingTermsOf returns for how long a drain waits if it evicts a pod of a failing rollout. It returns false if no eviction of the pod is held.
func (r *Rules) FailingTermsOf(pod *corev1.Pod, namespace *corev1.Namespace, annotations map[string]string) (maxHold time.Duration, holds bool) {
	policy := PolicyForEviction(r, pod, namespace, annotations)
	if policy == nil || IsNetworkAgent(pod) {
		return 0, false
	}
	_, maxHold = policy.Spec.DrainsFor(annotations)
	return maxHold, true
}

// PolicyForMove returns the policy of a pod, or nil if Pace may not prepare a node for its replacement.
func PolicyForMove(r *Rules, pod *corev1.Pod, namespace *corev1.Namespace, annotations map[string]string) *Policy {
	if !IsReplacedElsewhere(pod) {
		return nil
	}
	return PolicyForEviction(r, pod, namespace, annotations)
}

// PolicyForEviction returns the policy of a pod, or nil if its evictions are exempt.
func PolicyForEviction(r *Rules, pod *corev1.Pod, namespace *corev1.Namespace, annotations map[string]string) *Policy {
	if namespace == nil || namespace.DeletionTimestamp != nil || !inspect.IsOptedIn(namespace) || inspect.IsSwitchedOff(namespace) {
		return nil
	}
	if inspect.IsNeverHeld(pod) || inspect.DeclaresGang(annotations) || inspect.NeverPullsFirst(annotations) {
		return nil
	}
	policy := PolicyFor(r, namespace.Labels, pod.Labels)
	if policy == nil || policy.Spec.Mode != v1alpha1.Enforce {
		return nil
	}
	return policy
}

// IsReplacedElsewhere reports whether the owner of a pod answers its eviction with a like pod on another node.
func IsReplacedElsewhere(p *corev1.Pod) bool { return workload.IsMadeAgain(p) && workload.Moves(p) }

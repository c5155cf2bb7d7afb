package tracking

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// policyState stores the current rules, and finds the PacePolicy that applies to a pod or to new nodes.
type policyState struct {
	pods      *podState
	workloads *workloadState

	rules *ruleset.Rules
}

// podPolicy returns the policy that applies to a pod, or nil.
func (s *policyState) podPolicy(p *corev1.Pod) *ruleset.Policy {
	return ruleset.PolicyFor(s.rules, s.pods.namespace(p.Namespace).labels, p.Labels)
}

// groupPolicy returns the policy that applies to a group, or nil. All its pods have the same one.
func (s *policyState) groupPolicy(g *trackedGroup) *ruleset.Policy {
	return s.podPolicy(g.anyPod().subject())
}

// NodePolicy returns the oldest policy that holds nodes, or nil.
func (s *policyState) nodePolicy() *ruleset.Policy { return ruleset.NodePolicy(s.rules) }

// neverWaits reports whether a pod has the gate only so that its node can be chosen.
func (s *policyState) neverWaits(p *corev1.Pod) bool {
	w := s.workloads.knownWorkload(workload.OwnerOf(p))
	if w.hasDeadline() || s.podPolicy(p).OnlyPlaces(p) {
		return true
	}
	return w.deployment != nil && ruleset.HoldsDeletions(s.rules, w.deployment, s.pods.namespace(p.Namespace).object)
}

// freeReason returns why a pod in a lane must not be held any more. Empty: it may be held.
func (s *policyState) freeReason(p *corev1.Pod, lane engine.Lane) core.Reason {
	ns := s.pods.namespace(p.Namespace)
	if ns.object == nil || inspect.OnlyPulls(p) {
		return "" // the namespace was not seen yet, or nobody waits for the pod
	}
	policy := s.podPolicy(p)
	if !ns.paced || policy == nil {
		return core.NotOptedIn
	}
	if policy.Spec.Mode != v1alpha1.Enforce {
		return core.Shadow
	}
	if lane == engine.LaneRepair && s.neverWaits(p) {
		return "" // the engine releases it at once, to its node
	}
	return policy.Refuses(s.workloads.knownWorkload(workload.OwnerOf(p)).deployment)
}

package kube

import (
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/gate"
)

// Draining reports whether somebody has closed a node in order to move its pods. After any other eviction, the replacement may
// return to the same node.
func Draining(n *corev1.Node) bool {
	return n.Spec.Unschedulable || n.DeletionTimestamp != nil || hasTaint(n, "karpenter.sh/disrupted", "ToBeDeletedByClusterAutoscaler")
}

// reclaimed reports whether the machine of a node is about to stop, whatever happens to its pods. The taints are those of Kubernetes,
// GKE and the AWS Node Termination Handler, and the conditions are those of AKS.
func reclaimed(n *corev1.Node) bool {
	return hasCondition(n, "VMEventScheduled") || hasCondition(n, "PreemptScheduled") || hasTaint(n,
		corev1.TaintNodeOutOfService, "node.cloudprovider.kubernetes.io/shutdown", "cloud.google.com/impending-node-termination",
		"aws-node-termination-handler/spot-itn", "aws-node-termination-handler/scheduled-maintenance",
		"aws-node-termination-handler/asg-lifecycle-termination")
}

func hasTaint(n *corev1.Node, keys ...string) bool {
	return slices.ContainsFunc(n.Spec.Taints, func(t corev1.Taint) bool { return slices.Contains(keys, t.Key) })
}

// DrainMayWait reports whether a node is being drained, and would keep its pods running during a hold.
func DrainMayWait(n *corev1.Node) bool { return Draining(n) && EvictionMayWait(n) }

// EvictionMayWait reports whether a node would keep its pods running during a hold, and nobody has exempted it.
func EvictionMayWait(n *corev1.Node) bool {
	return !notReady(n) && !reclaimed(n) && !neverPullsFirst(n.Annotations)
}

// DrainTerms is what a policy says about the eviction of a pod.
type DrainTerms struct {
	When    v1alpha1.PullFirstWhen
	MaxHold time.Duration
}

// HoldsDrains reports whether any policy holds evictions.
func (r *Rules) HoldsDrains() bool {
	return slices.ContainsFunc(r.policies, func(p *policy) bool {
		when, _ := p.spec.DrainsFor(nil)
		return when != v1alpha1.PullFirstNever && p.spec.Mode == v1alpha1.Enforce
	})
}

// DrainTermsOf returns the terms for the eviction of a pod, or false if it is never held. annotations are those of its workload.
func (r *Rules) DrainTermsOf(pod *corev1.Pod, namespace *corev1.Namespace, annotations map[string]string) (DrainTerms, bool) {
	policy := r.policyForMove(pod, namespace, annotations)
	if policy == nil {
		return DrainTerms{}, false
	}
	when, maxHold := policy.spec.DrainsFor(annotations)
	return DrainTerms{When: when, MaxHold: maxHold}, when != v1alpha1.PullFirstNever
}

// FailingTermsOf returns for how long a drain waits if it evicts a pod of a failing rollout. It returns false if no eviction of the pod is held.
func (r *Rules) FailingTermsOf(pod *corev1.Pod, namespace *corev1.Namespace, annotations map[string]string) (maxHold time.Duration, holds bool) {
	policy := r.policyForEviction(pod, namespace, annotations)
	if policy == nil || isNetworkAgent(pod) {
		return 0, false
	}
	_, maxHold = policy.spec.DrainsFor(annotations)
	return maxHold, true
}

// policyForMove returns the policy of a pod, or nil if Pace may not prepare a node for its replacement.
func (r *Rules) policyForMove(pod *corev1.Pod, namespace *corev1.Namespace, annotations map[string]string) *policy {
	if !isReplacedElsewhere(pod) {
		return nil
	}
	return r.policyForEviction(pod, namespace, annotations)
}

// policyForEviction returns the policy of a pod, or nil if its evictions are exempt.
func (r *Rules) policyForEviction(pod *corev1.Pod, namespace *corev1.Namespace, annotations map[string]string) *policy {
	if namespace == nil || namespace.DeletionTimestamp != nil || !optedIn(namespace) || switchedOff(namespace) {
		return nil
	}
	if neverHeld(pod) || declaresGang(annotations) || neverPullsFirst(annotations) {
		return nil
	}
	policy := policyFor(r.policies, namespace.Labels, pod.Labels)
	if policy == nil || policy.spec.Mode != v1alpha1.Enforce {
		return nil
	}
	return policy
}

func neverPullsFirst(annotations map[string]string) bool {
	own, _ := v1alpha1.ParsePullFirst(annotations[v1alpha1.AnnotationPullFirst])
	return own == v1alpha1.PullFirstNever
}

// isReplacedElsewhere reports whether the owner of a pod answers its eviction with a like pod on another node.
func isReplacedElsewhere(p *corev1.Pod) bool { return isMadeAgain(p) && Moves(p) }

// ReturnsUpdated reports whether a workload replaces an evicted pod with one of a newer template. A StatefulSet does, even with
// updateStrategy OnDelete.
func ReturnsUpdated(workload client.Object, p *corev1.Pod) bool {
	s, isSet := workload.(*appsv1.StatefulSet)
	return isSet && inUpdatedRange(s, p) && revisionOf(p) != s.Status.UpdateRevision
}

// ReturnsFromNewestTemplate reports whether a workload in a rollout answers the loss of a pod with one of its newest template. set is
// the pod's ReplicaSet, if it has one. An old ReplicaSet replaces the pod itself, unless it has more than it wants.
func ReturnsFromNewestTemplate(workload client.Object, set *appsv1.ReplicaSet, p *corev1.Pod) bool {
	switch w := workload.(type) {
	case *appsv1.StatefulSet:
		return inUpdatedRange(w, p)
	case *appsv1.DaemonSet:
		return true
	case *appsv1.Deployment:
		return set != nil && (SameTemplate(w, &set.Spec.Template) || set.Status.Replicas > ptr.Deref(set.Spec.Replicas, 1))
	}
	return false
}

// MovedSpec returns the spec of the pod that replaces an evicted one. It shares memory with the pod.
func MovedSpec(p *corev1.Pod) *corev1.PodSpec {
	spec := p.Spec
	spec.NodeName = ""
	spec.Affinity = gate.Affinity(p)
	spec.EphemeralContainers = nil
	return &spec
}

// StaysInZone reports whether the replacement of a pod may be unable to run in another zone, or would change the spread over zones.
func StaysInZone(p *corev1.Pod) bool {
	return isTiedToZone(p) || slices.ContainsFunc(separatedPodsOf(p).separations(), func(rule engine.Separation) bool { return rule.Zones })
}

// isTiedToZone reports whether a volume claim or pod affinity may keep a pod from other zones.
func isTiedToZone(p *corev1.Pod) bool {
	followsPods := p.Spec.Affinity != nil && p.Spec.Affinity.PodAffinity != nil && len(p.Spec.Affinity.PodAffinity.RequiredDuringSchedulingIgnoredDuringExecution) > 0
	return followsPods || slices.ContainsFunc(p.Spec.Volumes, limitsNodes)
}

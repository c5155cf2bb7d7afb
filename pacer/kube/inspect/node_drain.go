package inspect

import (
	"slices"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	schedcorev1 "k8s.io/component-helpers/scheduling/corev1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// Draining reports whether somebody has closed a node in order to move all its pods.
func Draining(n *corev1.Node) bool {
	return n.Spec.Unschedulable || n.DeletionTimestamp != nil || hasTaint(n, "karpenter.sh/disrupted", "ToBeDeletedByClusterAutoscaler")
}

// Drains reports whether evicting a pod from a node is part of a drain, because the node is closed to such pods. After any other
// eviction, the replacement may return to the same node. Some drainers only set a taint of their own, as EKS does.
func Drains(n *corev1.Node, p *corev1.Pod) bool {
	_, repels := schedcorev1.FindMatchingUntoleratedTaint(logr.Discard(), n.Spec.Taints, p.Spec.Tolerations, Repels, true)
	return repels || Draining(n)
}

// reclaimed reports whether the machine of a node is about to stop, whatever happens to its pods. The taints are those of Kubernetes,
// GKE and the AWS Node Termination Handler, and the conditions are those of AKS.
func reclaimed(n *corev1.Node) bool {
	return HasCondition(n, "VMEventScheduled") || HasCondition(n, "PreemptScheduled") || hasTaint(n,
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
	return !IsNotReady(n) && !reclaimed(n) && !NeverPullsFirst(n.Annotations)
}

func NeverPullsFirst(annotations map[string]string) bool {
	own, _ := v1alpha1.ParsePullFirst(annotations[v1alpha1.AnnotationPullFirst])
	return own == v1alpha1.PullFirstNever
}

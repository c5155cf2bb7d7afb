package inspect

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// InControlPlane reports whether a taint for the node's role keeps ordinary pods off it. Such nodes have an upgrade of their own.
func InControlPlane(n *corev1.Node) bool {
	return slices.ContainsFunc(n.Spec.Taints, func(t corev1.Taint) bool {
		return strings.HasPrefix(t.Key, "node-role.kubernetes.io/") && t.Effect != corev1.TaintEffectPreferNoSchedule
	})
}

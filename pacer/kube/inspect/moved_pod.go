package inspect

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/gate"
)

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
	return IsTiedToZone(p) || slices.ContainsFunc(SeparatedPodsOf(p).Separations(), func(rule engine.Separation) bool { return rule.Zones })
}

// IsTiedToZone reports whether a volume claim or pod affinity may keep a pod from other zones.
func IsTiedToZone(p *corev1.Pod) bool {
	followsPods := p.Spec.Affinity != nil && p.Spec.Affinity.PodAffinity != nil && len(p.Spec.Affinity.PodAffinity.RequiredDuringSchedulingIgnoredDuringExecution) > 0
	return followsPods || slices.ContainsFunc(p.Spec.Volumes, LimitsNodes)
}

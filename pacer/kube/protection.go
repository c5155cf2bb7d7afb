package kube

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// These annotations tell Karpenter, cluster-autoscaler and the descheduler whether they may evict a pod. The Eviction API
// ignores them.
const (
	karpenterDoNotDisrupt = "karpenter.sh/do-not-disrupt"
	karpenterDoNotEvict   = "karpenter.sh/do-not-evict" // its name before Karpenter 0.32

	autoscalerSafeToEvict        = "cluster-autoscaler.kubernetes.io/safe-to-evict"
	autoscalerSafeToEvictVolumes = "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes"

	deschedulerPreferNoEviction = "descheduler.alpha.kubernetes.io/prefer-no-eviction"
	deschedulerEvict            = "descheduler.alpha.kubernetes.io/evict"
)

// Protection returns what protects a pod from eviction by Pace: an annotation or a volume. It is empty if nothing does. The
// controller asks it before every eviction.
//
// A pod is protected if Karpenter, cluster-autoscaler or the descheduler would spare it. A pod that never ran has no work
// and no data to lose, and is not protected.
func Protection(p *corev1.Pod) string {
	if protection := ProtectionFromDrain(p); protection != "" {
		return protection
	}
	if name := protectingVolume(p); name != "" && everRan(p) {
		return "the local volume " + name
	}
	return ""
}

// ProtectionFromDrain is the part of [Protection] that also holds when a person has Pace drain a node. Local storage does
// not count then: it goes with the node, and --delete-emptydir-data decides about it.
func ProtectionFromDrain(p *corev1.Pod) string {
	if name := protectingAnnotation(p.Annotations); name != "" && everRan(p) {
		return "the annotation " + name
	}
	return ""
}

// everRan reports whether a container of a pod has started. After its node has rebooted, only the history shows that.
func everRan(p *corev1.Pod) bool {
	ran := p.Status.Phase == corev1.PodRunning
	eachContainer(p, func(_ *corev1.Container, s *corev1.ContainerStatus) {
		hasHistory := s != nil && (s.RestartCount > 0 || s.LastTerminationState.Terminated != nil)
		ran = ran || hasStarted(s) || hasHistory
	})
	return ran
}

// protectingAnnotation returns the name of an annotation that forbids eviction, or nothing. A value that we do not know
// forbids it too: Karpenter also accepts a duration, and people write "True".
func protectingAnnotation(annotations map[string]string) string {
	for _, name := range []string{karpenterDoNotDisrupt, karpenterDoNotEvict} {
		if value, set := annotations[name]; set && value != "false" {
			return name
		}
	}
	if value, set := annotations[autoscalerSafeToEvict]; set && value != "true" {
		return autoscalerSafeToEvict
	}
	if _, set := annotations[deschedulerPreferNoEviction]; set {
		return deschedulerPreferNoEviction
	}
	return ""
}

// protectingVolume returns the name of a local volume whose data the owner has not declared expendable, or nothing.
func protectingVolume(p *corev1.Pod) string {
	if _, evict := p.Annotations[deschedulerEvict]; evict || p.Annotations[autoscalerSafeToEvict] == "true" {
		return ""
	}
	for _, v := range p.Spec.Volumes {
		if isLocal(v) && !slices.Contains(strings.Split(p.Annotations[autoscalerSafeToEvictVolumes], ","), v.Name) {
			return v.Name
		}
	}
	return ""
}

// isLocal reports whether a volume keeps its data on the node. An emptyDir in memory counts for the descheduler, though not
// for cluster-autoscaler.
func isLocal(v corev1.Volume) bool { return v.EmptyDir != nil || v.HostPath != nil }

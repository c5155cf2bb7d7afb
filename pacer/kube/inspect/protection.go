package inspect

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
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

// defaultContainer names the main container of a pod, for kubectl logs and exec.
const defaultContainer = "kubectl.kubernetes.io/default-container"

// Protection returns what protects a pod from eviction by Pace under the default policy: an annotation, a label or a volume.
// It is empty if nothing does.
//
// A pod is protected if Karpenter, cluster-autoscaler or the descheduler would spare it. A pod that never ran has no work
// and no data to lose, and is protected only if it was restored from a backup.
func Protection(p *corev1.Pod) string { return ProtectionUnder(nil, p) }

// ProtectionUnder is [Protection] under a policy, which may be nil.
func ProtectionUnder(policy *v1alpha1.PacePolicySpec, p *corev1.Pod) string {
	if protection := ProtectionFromDrain(p); protection != "" {
		return protection
	}
	if wasRestored(p) {
		return "the label " + veleroRestore
	}
	if name := protectingVolume(policy, p); name != "" && mayHaveData(p) {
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

// veleroRestore labels the objects that Velero has restored.
const veleroRestore = "velero.io/restore-name"

// wasRestored reports whether a pod comes from a backup. Only that pod has the init containers and hooks that restore its data:
// the controller that adopts it would create the successor without them.
func wasRestored(p *corev1.Pod) bool { return p.Labels[veleroRestore] != "" }

// mayHaveData reports whether a pod may have written to its volumes. Any of its own containers may, not only the main one.
func mayHaveData(p *corev1.Pod) bool {
	return HasWorkInProgress(p) || slices.ContainsFunc(p.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool {
		return !core.IsMeshProxy(s.Name) && hasEverStarted(&s)
	})
}

// LaterImages returns [engine.Group.LaterImages]. The first container's image is on the node before any container runs.
func LaterImages(spec *corev1.PodSpec) (images []core.Image) {
	for i := 1; i < len(spec.Containers); i++ {
		if image, _, valid := NormalImage(spec.Containers[i].Image); valid && spec.Containers[i].Image != spec.Containers[0].Image {
			images = append(images, image)
		}
	}
	return images
}

// everRan reports whether any container of a pod has started.
func everRan(p *corev1.Pod) bool {
	ran := p.Status.Phase == corev1.PodRunning
	EachContainer(p, func(_ *corev1.Container, s *corev1.ContainerStatus) { ran = ran || hasEverStarted(s) })
	return ran
}

// HasWorkInProgress reports whether a container that may be the main one has ever started, or an init container has begun and not
// succeeded. A sidecar has nothing to serve before that, and the pod's successor runs the finished init containers again.
func HasWorkInProgress(p *corev1.Pod) bool {
	works := func(s corev1.ContainerStatus) bool { return hasEverStarted(&s) && mayBeMain(p, s.Name) }
	if p.Status.Phase == corev1.PodRunning || slices.ContainsFunc(p.Status.ContainerStatuses, works) {
		return true
	}
	return slices.ContainsFunc(p.Spec.InitContainers, func(c corev1.Container) bool {
		return Initializes(&c, StatusOf(p.Status.InitContainerStatuses, c.Name))
	})
}

// hasEverStarted reports whether a container has started. After its node has rebooted, only the history shows that.
func hasEverStarted(s *corev1.ContainerStatus) bool {
	return hasStarted(s) || (s != nil && (s.RestartCount > 0 || s.LastTerminationState.Terminated != nil))
}

// mayBeMain reports whether a pod may exist for the sake of a container.
func mayBeMain(p *corev1.Pod, container string) bool {
	named := p.Annotations[defaultContainer]
	if slices.ContainsFunc(p.Spec.Containers, func(c corev1.Container) bool { return c.Name == named }) {
		return container == named
	}
	return core.MayBeMain(container, len(p.Spec.Containers))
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

// protectingVolume returns the name of a local volume that may hold data which nobody has declared expendable, or nothing.
func protectingVolume(policy *v1alpha1.PacePolicySpec, p *corev1.Pod) string {
	if _, evict := p.Annotations[deschedulerEvict]; evict || p.Annotations[autoscalerSafeToEvict] == "true" {
		return ""
	}
	for _, v := range p.Spec.Volumes {
		switch {
		case !IsLocal(v):
		case slices.Contains(strings.Split(p.Annotations[autoscalerSafeToEvictVolumes], ","), v.Name):
		case v.HostPath != nil && isOnlyRead(p, v.Name):
		case v.EmptyDir != nil && (belongsToMesh(p, v.Name) || (policy != nil && policy.EvictsWithEmptyDir())):
		default:
			return v.Name
		}
	}
	return ""
}

// isOnlyRead reports whether a volume is mounted, and read-only in every container.
func isOnlyRead(p *corev1.Pod, volume string) bool {
	reads := false
	writes := false
	EachContainer(p, func(c *corev1.Container, _ *corev1.ContainerStatus) {
		for _, mount := range c.VolumeMounts {
			reads = reads || (mount.Name == volume && mount.ReadOnly)
			writes = writes || (mount.Name == volume && !mount.ReadOnly)
		}
	})
	return reads && !writes
}

// belongsToMesh reports whether Istio or Linkerd has injected an emptyDir. These hold sockets, certificates and locks, which the
// next proxy makes anew. Sources: injection-template.yaml of Istio 1.30, and the patch chart of Linkerd.
func belongsToMesh(p *corev1.Pod, volume string) bool {
	var proxy string
	switch volume {
	case "workload-socket", "credential-socket", "workload-certs", "istio-envoy", "istio-data":
		proxy = core.IstioProxy
	case "linkerd-identity-end-entity", "linkerd-proxy-init-xtables-lock":
		proxy = core.LinkerdProxy
	default:
		return false
	}
	isProxy := func(c corev1.Container) bool { return c.Name == proxy }
	return slices.ContainsFunc(p.Spec.Containers, isProxy) || slices.ContainsFunc(p.Spec.InitContainers, isProxy)
}

// IsLocal reports whether a volume keeps its data on the node. An emptyDir in memory counts for the descheduler, though not
// for cluster-autoscaler.
func IsLocal(v corev1.Volume) bool { return v.EmptyDir != nil || v.HostPath != nil }

package inspect

import (
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
)

// WhyNeverHeld returns why a pod gets no scheduling gate, whatever the policies say. It is empty if the pod may get one.
func WhyNeverHeld(p *corev1.Pod) core.Reason {
	switch {
	case KeepsClusterAlive(p), IsOfKueue(p):
		return core.Excluded
	case IsOfKnative(p):
		return core.Knative
	case IsInGang(p):
		return core.Gang
	}
	return ""
}

func IsNeverHeld(p *corev1.Pod) bool { return WhyNeverHeld(p) != "" }

// KeepsClusterAlive reports whether the cluster or Pace itself depends on a pod.
func KeepsClusterAlive(p *corev1.Pod) bool {
	_, mirror := p.Annotations[corev1.MirrorPodAnnotationKey]
	inSystemNamespace := p.Namespace == metav1.NamespaceSystem || p.Namespace == v1alpha1.Namespace
	return mirror || inSystemNamespace || strings.HasPrefix(p.Spec.PriorityClassName, "system-")
}

// IsOfKueue reports whether Kueue decides when pods start. Then they, or their Job, have one of its
// labels: a person chose a queue, or Kueue added the label.
func IsOfKueue(o metav1.Object) bool {
	for label := range o.GetLabels() {
		if strings.HasPrefix(label, "kueue.x-k8s.io/") {
			return true
		}
	}
	return false
}

// IsOfKnative reports whether a pod belongs to a revision of Knative Serving. While a revision has no available pod, as at each
// deploy and cold start, Knative takes PodScheduled=False for a failure, whatever its reason. So even the gate of a second
// is too much. Source: pkg/reconciler/revision/reconcile_resources.go of knative/serving.
func IsOfKnative(p *corev1.Pod) bool { return p.Labels["serving.knative.dev/revision"] != "" }

// These labels and annotations name the gang of a pod.
var (
	gangLabels = []string{
		"scheduling.x-k8s.io/pod-group", // the coscheduling plugin, and below its earlier names
		"pod-group.scheduling.sigs.k8s.io",
		"pod-group.scheduling.sigs.k8s.io/name",
	}
	gangAnnotations = []string{
		"scheduling.k8s.io/group-name", // Volcano
		"scheduling.volcano.sh/group-name",
		"yunikorn.apache.org/task-group-name",
		"gang.scheduling.koordinator.sh/name",
		"godel.bytedance.com/pod-group-name",
		"pod-group-name", // KAI Scheduler and Run:ai
	}
)

// IsInGang reports whether a scheduler may bind a pod only together with others. Pace releases pods one by one, so the
// released ones would wait for the gated ones and keep their quota reserved. A gang that needs more pulls than the limit would
// not start before maxHold. Pace reads no PodGroups, so every group counts as a gang.
func IsInGang(p *corev1.Pod) bool {
	return p.Spec.SchedulingGroup != nil || hasAny(p.Labels, gangLabels) || hasAny(p.Annotations, gangAnnotations) || DeclaresGang(p.Annotations)
}

func hasAny(values map[string]string, keys []string) bool {
	return slices.ContainsFunc(keys, func(key string) bool { return values[key] != "" })
}

// DeclaresGang reports whether the annotations of a workload make a gang of its pods. Volcano and KAI Scheduler name the
// gang on these pods only after admission.
func DeclaresGang(annotations map[string]string) bool {
	for _, key := range []string{"scheduling.volcano.sh/group-min-member", "kai.scheduler/batch-min-member"} {
		if value, set := annotations[key]; set {
			if members, err := strconv.Atoi(value); err == nil && members > 1 {
				return true
			}
		}
	}
	return false
}

package inspect

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/kube/gate"
)

// SpreadOf reads what a pod's own spec says of how pods like it spread over nodes. affinity is the pod's own, without what a release added.
func SpreadOf(p *corev1.Pod, affinity *corev1.Affinity, namespaceLabels map[string]string) intake.Spread {
	r := intake.SpreadOf(listSpreadRules(p, affinity, namespaceLabels))
	r.Unpredictable = r.Unpredictable || len(p.Spec.ResourceClaims) > 0 || slices.ContainsFunc(p.Spec.Volumes, LimitsNodes)
	r.OtherScheduler = HasOtherScheduler(p)
	r.Nominable = gate.MayNominate(p)
	EachContainer(p, func(c *corev1.Container, _ *corev1.ContainerStatus) {
		for name := range c.Resources.Requests {
			r.Unpredictable = r.Unpredictable || IsDevice(name)
		}
	})
	if affinity == nil {
		return r
	}
	if a := affinity.NodeAffinity; a != nil && len(a.PreferredDuringSchedulingIgnoredDuringExecution) > 0 {
		r.HasPreference = true
	}
	if a := affinity.PodAffinity; a != nil {
		r.Unpredictable = r.Unpredictable || len(a.RequiredDuringSchedulingIgnoredDuringExecution)+len(a.PreferredDuringSchedulingIgnoredDuringExecution) > 0
	}
	return r
}

// SpreadRules returns the topology spread constraints and the anti-affinity of a pod. A host port counts as required
// anti-affinity on each node.
func SpreadRules(p *corev1.Pod) []intake.SpreadRule { return listSpreadRules(p, p.Spec.Affinity, nil) }

func listSpreadRules(p *corev1.Pod, affinity *corev1.Affinity, namespaceLabels map[string]string) (rules []intake.SpreadRule) {
	EachContainer(p, func(c *corev1.Container, _ *corev1.ContainerStatus) {
		if slices.ContainsFunc(c.Ports, UsesHostPort) {
			rules = append(rules, intake.SpreadRule{TopologyKey: corev1.LabelHostname, Required: true, OwnPods: true})
		}
	})
	for _, c := range p.Spec.TopologySpreadConstraints {
		if c.LabelSelector != nil {
			rules = append(rules, intake.SpreadRule{
				TopologyKey: c.TopologyKey, MaxSkew: max(int(c.MaxSkew), 1), // zero would mean anti-affinity
				Required: c.WhenUnsatisfiable == corev1.DoNotSchedule, OwnPods: selects(c.LabelSelector, p.Labels),
			})
		}
	}
	if affinity == nil || affinity.PodAntiAffinity == nil {
		return rules
	}
	for _, term := range affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution {
		rules = append(rules, intake.SpreadRule{TopologyKey: term.TopologyKey, Required: true, OwnPods: termSelects(term, p, namespaceLabels)})
	}
	for _, w := range affinity.PodAntiAffinity.PreferredDuringSchedulingIgnoredDuringExecution {
		term := w.PodAffinityTerm
		rules = append(rules, intake.SpreadRule{TopologyKey: term.TopologyKey, OwnPods: termSelects(term, p, namespaceLabels)})
	}
	return rules
}

// gkeScheduler is the name that GKE writes into ordinary pods on Autopilot and with the autoscaling profile
// optimize-utilization. It is kube-scheduler with a profile that favors full nodes. No profile changes that the nominated node
// is tried first.
const gkeScheduler = "gke.io/optimize-utilization-scheduler"

// HasOtherScheduler reports whether a pod's scheduler is not known to be kube-scheduler.
func HasOtherScheduler(p *corev1.Pod) bool {
	return !slices.Contains([]string{"", corev1.DefaultSchedulerName, gkeScheduler}, p.Spec.SchedulerName)
}

// IsDevice reports whether a resource is more than CPU, memory and disk.
func IsDevice(name corev1.ResourceName) bool {
	return !slices.Contains([]corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory, corev1.ResourceEphemeralStorage}, name)
}

// OnePerNode reports whether no two of the pods can share a node.
func OnePerNode(t *corev1.PodTemplateSpec, replicas, nodes int) bool {
	rules := SpreadOf(&corev1.Pod{ObjectMeta: t.ObjectMeta, Spec: t.Spec}, t.Spec.Affinity, nil)
	return rules.OncePerNode || replicas <= nodes && rules.MaxSkew == 1
}

// termSelects reports whether a term is about pods like this one.
func termSelects(term corev1.PodAffinityTerm, p *corev1.Pod, namespaceLabels map[string]string) bool {
	return termCovers(term, p.Namespace, namespaceLabels) && selects(term.LabelSelector, p.Labels)
}

// termCovers reports whether a term is about pods of the namespace. An empty name is that of a
// template, whose pods are in the same namespace as the term.
func termCovers(term corev1.PodAffinityTerm, namespace string, namespaceLabels map[string]string) bool {
	onlyItsOwn := len(term.Namespaces) == 0 && term.NamespaceSelector == nil
	if namespace == "" || onlyItsOwn || slices.Contains(term.Namespaces, namespace) {
		return true
	}
	return term.NamespaceSelector != nil && selects(term.NamespaceSelector, namespaceLabels)
}

func selects(s *metav1.LabelSelector, set map[string]string) bool {
	parsed, err := metav1.LabelSelectorAsSelector(s)
	return err == nil && parsed.Matches(labels.Set(set))
}

func UsesHostPort(p corev1.ContainerPort) bool { return p.HostPort != 0 }

// LimitsNodes reports whether a volume may be available on some nodes only. We may not read claims,
// so each one counts.
func LimitsNodes(v corev1.Volume) bool { return v.PersistentVolumeClaim != nil || v.Ephemeral != nil }

// HasPersistentStorage reports whether a pod has a volume claim, or may write to a directory of its node.
func HasPersistentStorage(p *corev1.Pod) bool {
	return slices.ContainsFunc(p.Spec.Volumes, func(v corev1.Volume) bool {
		return LimitsNodes(v) || (v.HostPath != nil && !isOnlyRead(p, v.Name))
	})
}

// FillsCapacity reports whether a pod uses any capacity that there is. Others may find none although there
// is some, and have an autoscaler add a node.
func FillsCapacity(p *corev1.Pod) bool {
	rules := SpreadOf(p, p.Spec.Affinity, nil)
	return !rules.Unpredictable && !rules.OncePerNode && !rules.EachZone && rules.MaxSkew == 0
}

// ForbidsPacking reports whether the annotations of a workload or pod say that Pace must not put two of its pods on one node.
func ForbidsPacking(annotations map[string]string) bool {
	return strings.EqualFold(strings.TrimSpace(annotations[v1alpha1.AnnotationPack]), v1alpha1.AnnotationPackNever)
}

package kube

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/gate"
)

// spreadRules is what a pod's own spec says of how pods like it spread over nodes.
type spreadRules struct {
	oncePerNode    bool // no two of them share a node
	maxSkew        int  // how many more of them one node may have than another. Zero: any number
	eachZone       bool // they spread evenly over zones
	hasPreference  bool // their own preferences would outweigh ours, so the scheduler must be told where they go
	unpredictable  bool // where they can go depends on more than nodes, room and each other
	otherScheduler bool // their scheduler may ignore both nominations and preferences
	nominable      bool // they may be nominated for a node; see [gate.MayNominate]
}

// spreadRulesOf reads the rules of a pod. affinity is the pod's own, without what a release added.
func spreadRulesOf(p *corev1.Pod, affinity *corev1.Affinity, namespaceLabels map[string]string) spreadRules {
	r := spreadRules{unpredictable: len(p.Spec.ResourceClaims) > 0 || slices.ContainsFunc(p.Spec.Volumes, limitsNodes)}
	r.otherScheduler = hasOtherScheduler(p)
	r.nominable = gate.MayNominate(p)
	eachContainer(p, func(c *corev1.Container, _ *corev1.ContainerStatus) {
		r.oncePerNode = r.oncePerNode || slices.ContainsFunc(c.Ports, usesHostPort)
		for name := range c.Resources.Requests {
			r.unpredictable = r.unpredictable || isDevice(name)
		}
	})
	for _, c := range p.Spec.TopologySpreadConstraints {
		if c.WhenUnsatisfiable != corev1.DoNotSchedule || c.LabelSelector == nil {
			continue
		}
		switch itself := selects(c.LabelSelector, p.Labels); {
		case itself && c.TopologyKey == corev1.LabelHostname:
			r.maxSkew = min(cmp.Or(r.maxSkew, int(c.MaxSkew)), int(c.MaxSkew))
		case itself && c.TopologyKey == corev1.LabelTopologyZone:
			r.eachZone = true
		default:
			r.unpredictable = true
		}
	}
	if affinity == nil {
		return r
	}
	r.hasPreference = affinity.NodeAffinity != nil && len(affinity.NodeAffinity.PreferredDuringSchedulingIgnoredDuringExecution) > 0
	if a := affinity.PodAffinity; a != nil {
		r.unpredictable = r.unpredictable || len(a.RequiredDuringSchedulingIgnoredDuringExecution)+len(a.PreferredDuringSchedulingIgnoredDuringExecution) > 0
	}
	if a := affinity.PodAntiAffinity; a != nil {
		for _, term := range a.RequiredDuringSchedulingIgnoredDuringExecution {
			if term.TopologyKey == corev1.LabelHostname && termSelects(term, p, namespaceLabels) {
				r.oncePerNode = true
			} else {
				r.unpredictable = true
			}
		}
		for _, w := range a.PreferredDuringSchedulingIgnoredDuringExecution {
			r.hasPreference = true
			r.unpredictable = r.unpredictable || !termSelects(w.PodAffinityTerm, p, namespaceLabels)
			r.eachZone = r.eachZone || w.PodAffinityTerm.TopologyKey == corev1.LabelTopologyZone
		}
	}
	return r
}

func hasOtherScheduler(p *corev1.Pod) bool {
	return p.Spec.SchedulerName != "" && p.Spec.SchedulerName != corev1.DefaultSchedulerName
}

// isDevice reports whether a resource is more than CPU, memory and disk.
func isDevice(name corev1.ResourceName) bool {
	return !slices.Contains([]corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory, corev1.ResourceEphemeralStorage}, name)
}

// onePerNode reports whether no two of the pods can share a node.
func onePerNode(t *corev1.PodTemplateSpec, replicas, nodes int) bool {
	rules := spreadRulesOf(&corev1.Pod{ObjectMeta: t.ObjectMeta, Spec: t.Spec}, t.Spec.Affinity, nil)
	return rules.oncePerNode || replicas <= nodes && rules.maxSkew == 1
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

func usesHostPort(p corev1.ContainerPort) bool { return p.HostPort != 0 }

// limitsNodes reports whether a volume may be available on some nodes only. We may not read claims,
// so each one counts.
func limitsNodes(v corev1.Volume) bool { return v.PersistentVolumeClaim != nil || v.Ephemeral != nil }

// followWishes returns how pods with these rules go to nodes that have their image, as their policy
// wishes. nil: they do not.
//
// Only pods of a Deployment go there against preferences of their own. Others have better reasons
// to be apart: copies of a database, for one.
func (r spreadRules) followWishes(wished *engine.Follow, kind string) *engine.Follow {
	deployed := kind == deploymentKind
	if wished == nil || r.unpredictable || r.otherScheduler {
		return nil
	}
	if r.hasPreference && !(deployed && r.nominable) { // only a nomination overrides their preferences
		return nil
	}
	wished.PerNode = r.maxSkew
	wished.EachZone = r.eachZone
	wished.Nominate = r.nominable
	wished.Spare = wished.Spare && KindOf(kind).Serves
	wished.Rebalance = wished.Rebalance && deployed
	if r.oncePerNode {
		wished.PerNode = 1
	}
	return wished
}

// FillsRoom reports whether a pod uses any room that there is. Others may find none although there
// is some, and have an autoscaler add a node.
func FillsRoom(p *corev1.Pod) bool {
	rules := spreadRulesOf(p, p.Spec.Affinity, nil)
	return !rules.unpredictable && !rules.oncePerNode && !rules.eachZone && rules.maxSkew == 0
}

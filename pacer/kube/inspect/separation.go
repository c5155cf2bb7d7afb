package inspect

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/selection"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/core/engine"
)

// PodSelector is the pods that a term of anti-affinity or a topology spread constraint counts.
type PodSelector struct {
	Name      string // see engine.Separation.Pods
	Namespace string // that of the pod with the rule
	pods      labels.Selector
	// Without these two it selects in its own namespace.
	namespaces        []string
	namespaceSelector labels.Selector
}

// newPodSelector returns what a term of a pod selects, or nil if that is nothing. The API server adds matchLabelKeys to the
// selector only in recent versions, and never in a template.
func newPodSelector(p *corev1.Pod, term corev1.PodAffinityTerm) *PodSelector {
	pods, err := metav1.LabelSelectorAsSelector(term.LabelSelector)
	if err != nil || term.LabelSelector == nil {
		return nil
	}
	narrow := func(keys []string, operator selection.Operator) {
		for _, key := range keys {
			value, has := p.Labels[key]
			if r, err := labels.NewRequirement(key, operator, []string{value}); has && err == nil {
				pods = pods.Add(*r)
			}
		}
	}
	narrow(term.MatchLabelKeys, selection.In)
	narrow(term.MismatchLabelKeys, selection.NotIn)
	s := &PodSelector{Name: p.Namespace + "/" + pods.String(), Namespace: p.Namespace, pods: pods, namespaces: term.Namespaces}
	if term.NamespaceSelector != nil {
		if s.namespaceSelector, err = metav1.LabelSelectorAsSelector(term.NamespaceSelector); err != nil {
			return nil
		}
	}
	if s.IsWide() {
		s.Name += " in " + Digest(corev1.PodAffinityTerm{Namespaces: term.Namespaces, NamespaceSelector: term.NamespaceSelector})
	}
	return s
}

// IsWide reports whether it may select in other namespaces.
func (s *PodSelector) IsWide() bool { return len(s.namespaces) > 0 || s.namespaceSelector != nil }

func (s *PodSelector) Selects(p *SeparatedPods, namespaceLabels map[string]string) bool {
	covers := p.Namespace == s.Namespace
	if s.IsWide() {
		selected := s.namespaceSelector != nil && s.namespaceSelector.Matches(labels.Set(namespaceLabels))
		covers = selected || slices.Contains(s.namespaces, p.Namespace)
	}
	return covers && s.pods.Matches(p.labels)
}

// PodRule is a rule that the scheduler enforces between pods, with the parts of it that the engine does not know.
type PodRule struct {
	Separation  engine.Separation
	TopologyKey string
	MinDomains  int
	// IgnoresSelectors says that the constraint has nodeAffinityPolicy Ignore.
	IgnoresSelectors bool
}

func (r PodRule) IsSpread() bool { return r.Separation.MaxSkew > 0 }

func (r PodRule) SpreadsOverNodes() bool {
	return r.IsSpread() && r.TopologyKey == corev1.LabelHostname
}

func spreadRuleOf(c corev1.TopologySpreadConstraint) PodRule {
	return PodRule{
		Separation: engine.Separation{
			MaxSkew:      max(int(c.MaxSkew), 1),
			HonorsTaints: ptr.Deref(c.NodeTaintsPolicy, "") == corev1.NodeInclusionPolicyHonor,
		},
		MinDomains:       int(ptr.Deref(c.MinDomains, 1)),
		IgnoresSelectors: ptr.Deref(c.NodeAffinityPolicy, "") == corev1.NodeInclusionPolicyIgnore,
	}
}

// SeparatedPods is what keeps the pods of a group apart from other pods. The first pod of the group stands for all.
type SeparatedPods struct {
	Namespace string
	labels    labels.Set
	Rules     []PodRule
	Selectors []*PodSelector // those that the rules name
	Ports     []string       // the names under which rules about host ports count these pods
}

// SeparatedPodsOf reads the rules that the scheduler enforces between pods.
func SeparatedPodsOf(p *corev1.Pod) *SeparatedPods {
	out := &SeparatedPods{Namespace: p.Namespace, labels: p.Labels}
	add := func(term corev1.PodAffinityTerm, rule PodRule) {
		if s := newPodSelector(p, term); s != nil && (!rule.IsSpread() || s.Selects(out, nil)) {
			rule.TopologyKey = term.TopologyKey
			rule.Separation.Zones = term.TopologyKey == corev1.LabelTopologyZone
			rule.Separation.Pods = s.Name
			out.Rules = append(out.Rules, rule)
			out.Selectors = append(out.Selectors, s)
		}
	}
	for _, c := range p.Spec.TopologySpreadConstraints {
		if c.WhenUnsatisfiable == corev1.DoNotSchedule {
			add(corev1.PodAffinityTerm{TopologyKey: c.TopologyKey, LabelSelector: c.LabelSelector, MatchLabelKeys: c.MatchLabelKeys}, spreadRuleOf(c))
		}
	}
	if a := p.Spec.Affinity; a != nil && a.PodAntiAffinity != nil {
		for _, term := range a.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution {
			add(term, PodRule{})
		}
	}
	EachContainer(p, func(c *corev1.Container, _ *corev1.ContainerStatus) {
		for _, port := range c.Ports {
			if UsesHostPort(port) {
				out.addHostPort(port)
			}
		}
	})
	return out
}

// Separations returns the rules over nodes and zones. The engine knows no other domains, and is [engine.Follow.Unsure] about those.
func (s *SeparatedPods) Separations() (rules []engine.Separation) {
	for _, rule := range s.Rules {
		if rule.Separation.Zones || rule.TopologyKey == corev1.LabelHostname {
			rules = append(rules, rule.Separation)
		}
	}
	return rules
}

// RulesAgainst returns the rules by which these pods share no domain with others. namespaceLabels are those of the others.
func (s *SeparatedPods) RulesAgainst(others *SeparatedPods, namespaceLabels map[string]string) (rules []PodRule) {
	for _, rule := range s.Rules {
		if !rule.IsSpread() && s.counts(rule.Separation, others, namespaceLabels) {
			rules = append(rules, rule)
		}
	}
	return rules
}

// SpreadsOver returns the topology spread constraints of these pods that count others.
func (s *SeparatedPods) SpreadsOver(others *SeparatedPods) (rules []PodRule) {
	for _, rule := range s.Rules {
		if rule.IsSpread() && s.counts(rule.Separation, others, nil) {
			rules = append(rules, rule)
		}
	}
	return rules
}

func (s *SeparatedPods) counts(rule engine.Separation, others *SeparatedPods, namespaceLabels map[string]string) bool {
	return slices.Contains(others.Ports, rule.Pods) || slices.ContainsFunc(s.Selectors, func(selector *PodSelector) bool {
		return selector.Name == rule.Pods && selector.Selects(others, namespaceLabels)
	})
}

// addHostPort excludes the pods with the same port. A port on one address counts as that port too, so it excludes and is
// excluded by the port on all addresses, but not by that on another.
func (s *SeparatedPods) addHostPort(port corev1.ContainerPort) {
	name := fmt.Sprintf("port %d/%s", port.HostPort, cmp.Or(port.Protocol, corev1.ProtocolTCP))
	s.Ports = append(s.Ports, name)
	if port.HostIP != "" && port.HostIP != "0.0.0.0" {
		name += " of " + port.HostIP
		s.Ports = append(s.Ports, name)
	}
	s.Rules = append(s.Rules, PodRule{Separation: engine.Separation{Pods: name}, TopologyKey: corev1.LabelHostname})
}

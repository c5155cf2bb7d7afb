package kube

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

// podSelector is the pods that a term of anti-affinity or a topology spread constraint counts.
type podSelector struct {
	name      string // see engine.Separation.Pods
	namespace string // that of the pod with the rule
	pods      labels.Selector
	// Without these two it selects in its own namespace.
	namespaces        []string
	namespaceSelector labels.Selector
}

// newPodSelector returns what a term of a pod selects, or nil if that is nothing. The API server adds matchLabelKeys to the
// selector only in recent versions, and never in a template.
func newPodSelector(p *corev1.Pod, term corev1.PodAffinityTerm) *podSelector {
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
	s := &podSelector{name: p.Namespace + "/" + pods.String(), namespace: p.Namespace, pods: pods, namespaces: term.Namespaces}
	if term.NamespaceSelector != nil {
		if s.namespaceSelector, err = metav1.LabelSelectorAsSelector(term.NamespaceSelector); err != nil {
			return nil
		}
	}
	if s.isWide() {
		s.name += " in " + Digest(corev1.PodAffinityTerm{Namespaces: term.Namespaces, NamespaceSelector: term.NamespaceSelector})
	}
	return s
}

// isWide reports whether it may select in other namespaces.
func (s *podSelector) isWide() bool { return len(s.namespaces) > 0 || s.namespaceSelector != nil }

func (s *podSelector) selects(p *separatedPods, namespaceLabels map[string]string) bool {
	covers := p.namespace == s.namespace
	if s.isWide() {
		selected := s.namespaceSelector != nil && s.namespaceSelector.Matches(labels.Set(namespaceLabels))
		covers = selected || slices.Contains(s.namespaces, p.namespace)
	}
	return covers && s.pods.Matches(p.labels)
}

// podRule is a rule that the scheduler enforces between pods, with the parts of it that the engine does not know.
type podRule struct {
	separation  engine.Separation
	topologyKey string
	minDomains  int
	// ignoresSelectors says that the constraint has nodeAffinityPolicy Ignore.
	ignoresSelectors bool
}

func (r podRule) isSpread() bool { return r.separation.MaxSkew > 0 }

func (r podRule) spreadsOverNodes() bool {
	return r.isSpread() && r.topologyKey == corev1.LabelHostname
}

func spreadRuleOf(c corev1.TopologySpreadConstraint) podRule {
	return podRule{
		separation: engine.Separation{
			MaxSkew:      max(int(c.MaxSkew), 1),
			HonorsTaints: ptr.Deref(c.NodeTaintsPolicy, "") == corev1.NodeInclusionPolicyHonor,
		},
		minDomains:       int(ptr.Deref(c.MinDomains, 1)),
		ignoresSelectors: ptr.Deref(c.NodeAffinityPolicy, "") == corev1.NodeInclusionPolicyIgnore,
	}
}

// separatedPods is what keeps the pods of a group apart from other pods. The first pod of the group stands for all.
type separatedPods struct {
	namespace string
	labels    labels.Set
	rules     []podRule
	selectors []*podSelector // those that the rules name
	ports     []string       // the names under which rules about host ports count these pods
}

// separatedPodsOf reads the rules that the scheduler enforces between pods.
func separatedPodsOf(p *corev1.Pod) *separatedPods {
	out := &separatedPods{namespace: p.Namespace, labels: p.Labels}
	add := func(term corev1.PodAffinityTerm, rule podRule) {
		if s := newPodSelector(p, term); s != nil && (!rule.isSpread() || s.selects(out, nil)) {
			rule.topologyKey = term.TopologyKey
			rule.separation.Zones = term.TopologyKey == corev1.LabelTopologyZone
			rule.separation.Pods = s.name
			out.rules = append(out.rules, rule)
			out.selectors = append(out.selectors, s)
		}
	}
	for _, c := range p.Spec.TopologySpreadConstraints {
		if c.WhenUnsatisfiable == corev1.DoNotSchedule {
			add(corev1.PodAffinityTerm{TopologyKey: c.TopologyKey, LabelSelector: c.LabelSelector, MatchLabelKeys: c.MatchLabelKeys}, spreadRuleOf(c))
		}
	}
	if a := p.Spec.Affinity; a != nil && a.PodAntiAffinity != nil {
		for _, term := range a.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution {
			add(term, podRule{})
		}
	}
	eachContainer(p, func(c *corev1.Container, _ *corev1.ContainerStatus) {
		for _, port := range c.Ports {
			if usesHostPort(port) {
				out.addHostPort(port)
			}
		}
	})
	return out
}

// separations returns the rules over nodes and zones. The engine knows no other domains, and is [engine.Follow.Unsure] about those.
func (s *separatedPods) separations() (rules []engine.Separation) {
	for _, rule := range s.rules {
		if rule.separation.Zones || rule.topologyKey == corev1.LabelHostname {
			rules = append(rules, rule.separation)
		}
	}
	return rules
}

// rulesAgainst returns the rules by which these pods share no domain with others. namespaceLabels are those of the others.
func (s *separatedPods) rulesAgainst(others *separatedPods, namespaceLabels map[string]string) (rules []podRule) {
	for _, rule := range s.rules {
		if !rule.isSpread() && s.counts(rule.separation, others, namespaceLabels) {
			rules = append(rules, rule)
		}
	}
	return rules
}

// spreadsOver returns the topology spread constraints of these pods that count others.
func (s *separatedPods) spreadsOver(others *separatedPods) (rules []podRule) {
	for _, rule := range s.rules {
		if rule.isSpread() && s.counts(rule.separation, others, nil) {
			rules = append(rules, rule)
		}
	}
	return rules
}

func (s *separatedPods) counts(rule engine.Separation, others *separatedPods, namespaceLabels map[string]string) bool {
	return slices.Contains(others.ports, rule.Pods) || slices.ContainsFunc(s.selectors, func(selector *podSelector) bool {
		return selector.name == rule.Pods && selector.selects(others, namespaceLabels)
	})
}

// addHostPort excludes the pods with the same port. A port on one address counts as that port too, so it excludes and is
// excluded by the port on all addresses, but not by that on another.
func (s *separatedPods) addHostPort(port corev1.ContainerPort) {
	name := fmt.Sprintf("port %d/%s", port.HostPort, cmp.Or(port.Protocol, corev1.ProtocolTCP))
	s.ports = append(s.ports, name)
	if port.HostIP != "" && port.HostIP != "0.0.0.0" {
		name += " of " + port.HostIP
		s.ports = append(s.ports, name)
	}
	s.rules = append(s.rules, podRule{separation: engine.Separation{Pods: name}, topologyKey: corev1.LabelHostname})
}

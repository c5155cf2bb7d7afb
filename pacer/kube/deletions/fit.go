package deletions

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	resourcehelper "k8s.io/component-helpers/resource"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/inspect"
)

// Other pods may keep a replacement from a node. The functions here count them, and [engine.Separation] judges the counts, as it
// does for the pods that the engine places.

// domainOf returns the node, zone or other topology domain in which a rule counts the pods of a node. It is empty if there is none.
func (t *Tracker) domainOf(rule inspect.PodRule, id core.NodeID) string {
	switch n := t.cluster.Node(id); {
	case n == nil:
		return ""
	case rule.TopologyKey == corev1.LabelHostname:
		return string(id)
	case rule.Separation.Zones:
		return n.Announced().Zone
	default:
		return n.Object().Labels[rule.TopologyKey]
	}
}

// rulesBetween returns the rules by which two pods share no domain.
func (t *Tracker) rulesBetween(a, b *inspect.SeparatedPods) []inspect.PodRule {
	return slices.Concat(a.RulesAgainst(b, t.namespaceLabels(b.Namespace)), b.RulesAgainst(a, t.namespaceLabels(a.Namespace)))
}

// blockedBy returns a test for the nodes on which a replacement fits only after an old pod has exited. promised is the capacity there
// that others are about to take. A volume does not block, because pods on one node share even a ReadWriteOnce volume.
func (t *Tracker) blockedBy(old Pod, next *corev1.Pod) func(node core.NodeID, promised engine.Spare) bool {
	rules := t.rulesBetween(inspect.SeparatedPodsOf(old.Object()), inspect.SeparatedPodsOf(next))
	return func(node core.NodeID, promised engine.Spare) bool {
		for _, rule := range rules {
			if domain := t.domainOf(rule, node); domain != "" && domain == t.domainOf(rule, old.Announced().Node) {
				return true
			}
		}
		return node == old.Announced().Node && t.lacksCapacityForBoth(old, next, promised)
	}
}

func (t *Tracker) lacksCapacityForBoth(old Pod, next *corev1.Pod, promised engine.Spare) bool {
	node := old.Announced().Node
	n := t.cluster.Node(node)
	if n == nil || !n.IsOpen() {
		return false // waiting would not help
	}
	together := resourcehelper.PodRequests(next, resourcehelper.PodResourcesOptions{})
	for name, amount := range resourcehelper.PodRequests(old.Object(), resourcehelper.PodResourcesOptions{}) {
		amount.Add(together[name])
		together[name] = amount
	}
	return t.cluster.SpareOn(node).Plus(promised, -1).Takes(inspect.PodTakes(next).Size) <= 0 || !hasDevices(n.Object(), together)
}

// ruleCount is the pods that one rule counts in each domain.
type ruleCount struct {
	pods   map[string]int
	fewest int
}

// filterFor returns a test for the nodes that anti-affinity, host ports and spread constraints leave to a replacement once its own
// predecessor has gone. planned has the nodes of the workload's other replacements, by predecessor.
func (t *Tracker) filterFor(m move, planned map[core.PodID]core.NodeID) func(core.NodeID) bool {
	next := inspect.SeparatedPodsOf(m.asCreated())
	spreads := next.SpreadsOver(next)
	counts := t.countPods(m, next, planned)
	for rule, count := range counts {
		if rule.IsSpread() {
			count.fewest = t.fewestPods(m, rule, count.pods)
		}
	}
	return func(id core.NodeID) bool {
		for _, rule := range spreads {
			if t.domainOf(rule, id) == "" { // the scheduler rejects a node without the topology key
				return false
			}
		}
		for rule, count := range counts {
			if rule.Separation.Capacity(count.pods[t.domainOf(rule, id)], count.fewest) <= 0 {
				return false
			}
		}
		return true
	}
}

func (t *Tracker) countPods(m move, next *inspect.SeparatedPods, planned map[core.PodID]core.NodeID) map[inspect.PodRule]*ruleCount {
	counts := map[inspect.PodRule]*ruleCount{}
	add := func(rule inspect.PodRule, node core.NodeID) {
		if domain := t.domainOf(rule, node); domain != "" && m.countsOn(rule, t.cluster.Node(node).Object()) {
			if counts[rule] == nil {
				counts[rule] = &ruleCount{pods: map[string]int{}}
			}
			counts[rule].pods[domain]++
		}
	}
	for separated, pods := range t.cluster.SeparatedPods() {
		for _, rule := range slices.Concat(t.rulesBetween(next, separated), next.SpreadsOver(separated)) {
			for other := range pods {
				_, leaves := planned[other.ID()]
				isGone := other.ID() == m.kept.ID() || leaves && !m.overlaps()
				isTerminating := leaves || other.Announced().Terminating
				if !isGone && (!isTerminating || rule.Separation.CountsTerminating()) {
					add(rule, expectedNode(other))
				}
			}
		}
	}
	for _, rule := range slices.Concat(t.rulesBetween(next, next), next.SpreadsOver(next)) {
		for _, node := range planned {
			add(rule, node)
		}
	}
	return counts
}

// fewestPods returns how many pods the emptiest domain has. pods has only the domains with at least one. Domains that are missing for
// MinDomains count as empty.
func (t *Tracker) fewestPods(m move, rule inspect.PodRule, pods map[string]int) int {
	for id := range t.cluster.Nodes() {
		if domain := t.domainOf(rule, id); domain != "" && pods[domain] == 0 && m.countsOn(rule, t.cluster.Node(id).Object()) {
			return 0
		}
	}
	if len(pods) < rule.MinDomains {
		return 0
	}
	return slices.Min(slices.Collect(maps.Values(pods)))
}

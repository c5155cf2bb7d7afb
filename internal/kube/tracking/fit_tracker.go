package tracking

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	resourcehelper "k8s.io/component-helpers/resource"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
)

// fitTracker tells whether other pods keep a replacement from a node. It counts them, and [engine.Separation] judges the counts, as it
// does for the pods that the engine places.
type fitTracker struct {
	nodes    *nodeState
	pods     *podState
	groups   *groupState
	capacity *capacityTracker
}

// domainOf returns the node, zone or other topology domain in which a rule counts the pods of a node. It is empty if there is none.
func (t *fitTracker) domainOf(rule inspect.PodRule, id core.NodeID) string {
	switch n := t.nodes.byID[id]; {
	case n == nil:
		return ""
	case rule.TopologyKey == corev1.LabelHostname:
		return string(id)
	case rule.Separation.Zones:
		return n.announced.Zone
	default:
		return n.object.Labels[rule.TopologyKey]
	}
}

// rulesBetween returns the rules by which two pods share no domain.
func (t *fitTracker) rulesBetween(a, b *inspect.SeparatedPods) []inspect.PodRule {
	return slices.Concat(a.RulesAgainst(b, t.pods.namespace(b.Namespace).labels), b.RulesAgainst(a, t.pods.namespace(a.Namespace).labels))
}

// blockedBy returns a test for the nodes on which a replacement fits only after an old pod has exited. promised is the capacity there
// that others are about to take. A volume does not block, because pods on one node share even a ReadWriteOnce volume.
func (t *fitTracker) blockedBy(old *trackedPod, next *corev1.Pod) func(node core.NodeID, promised engine.Spare) bool {
	rules := t.rulesBetween(inspect.SeparatedPodsOf(old.object()), inspect.SeparatedPodsOf(next))
	return func(node core.NodeID, promised engine.Spare) bool {
		for _, rule := range rules {
			if domain := t.domainOf(rule, node); domain != "" && domain == t.domainOf(rule, old.announced.Node) {
				return true
			}
		}
		return node == old.announced.Node && t.lacksCapacityForBoth(old, next, promised)
	}
}

func (t *fitTracker) lacksCapacityForBoth(old *trackedPod, next *corev1.Pod, promised engine.Spare) bool {
	node := old.announced.Node
	n := t.nodes.byID[node]
	if n == nil || !n.isOpen() {
		return false // waiting would not help
	}
	together := resourcehelper.PodRequests(next, resourcehelper.PodResourcesOptions{})
	for name, amount := range resourcehelper.PodRequests(old.object(), resourcehelper.PodResourcesOptions{}) {
		amount.Add(together[name])
		together[name] = amount
	}
	return t.capacity.spareOn(node).Plus(promised, -1).Takes(inspect.PodTakes(next).Size) <= 0 || !hasDevices(n.object, together)
}

// ruleCount is the pods that one rule counts in each domain.
type ruleCount struct {
	pods   map[string]int
	fewest int
}

// filterFor returns a test for the nodes that anti-affinity, host ports and spread constraints leave to a replacement once its own
// predecessor has gone. planned has the nodes of the workload's other replacements, by predecessor.
func (t *fitTracker) filterFor(m move, planned map[core.PodID]core.NodeID) func(core.NodeID) bool {
	next := inspect.SeparatedPodsOf(m.asCreated())
	spreads := next.SpreadsOver(next)
	counts := t.countPods(m, next, planned)
	for rule, count := range counts {
		if rule.IsSpread() {
			count.fewest = t.fewest(m, rule, count.pods)
		}
	}
	return func(id core.NodeID) bool {
		for _, rule := range spreads {
			if t.domainOf(rule, id) == "" { // the scheduler rejects a node without the topology key
				return false
			}
		}
		for rule, count := range counts {
			if rule.Separation.Room(count.pods[t.domainOf(rule, id)], count.fewest) <= 0 {
				return false
			}
		}
		return true
	}
}

func (t *fitTracker) countPods(m move, next *inspect.SeparatedPods, planned map[core.PodID]core.NodeID) map[inspect.PodRule]*ruleCount {
	counts := map[inspect.PodRule]*ruleCount{}
	add := func(rule inspect.PodRule, node core.NodeID) {
		if domain := t.domainOf(rule, node); domain != "" && m.countsOn(rule, t.nodes.byID[node].object) {
			keep(counts, rule, ruleCount{pods: map[string]int{}}).pods[domain]++
		}
	}
	for _, g := range t.groups.byID {
		if g.separated == nil {
			continue
		}
		for _, rule := range slices.Concat(t.rulesBetween(next, g.separated), next.SpreadsOver(g.separated)) {
			for id, other := range g.pods {
				_, leaves := planned[id]
				isGone := id == m.kept.id || leaves && !m.overlaps()
				isTerminating := leaves || other.announced.Terminating
				if !isGone && (!isTerminating || rule.Separation.CountsTerminating()) {
					add(rule, other.expectedNode())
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

// fewest returns how many pods the emptiest domain has. pods has only the domains with at least one. Domains that are missing for
// MinDomains count as empty.
func (t *fitTracker) fewest(m move, rule inspect.PodRule, pods map[string]int) int {
	for id, n := range t.nodes.byID {
		if domain := t.domainOf(rule, id); domain != "" && pods[domain] == 0 && m.countsOn(rule, n.object) {
			return 0
		}
	}
	if len(pods) < rule.MinDomains {
		return 0
	}
	return slices.Min(slices.Collect(maps.Values(pods)))
}

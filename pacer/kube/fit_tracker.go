package kube

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	resourcehelper "k8s.io/component-helpers/resource"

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

// domainOf returns the node or the zone in which a rule counts the pods of a node. It is empty if there is none.
func (t *fitTracker) domainOf(rule engine.Separation, id core.NodeID) string {
	switch n := t.nodes.byID[id]; {
	case n == nil:
		return ""
	case rule.Zones:
		return n.announced.Zone
	}
	return string(id)
}

// rulesBetween returns the rules by which two pods share no node or zone.
func (t *fitTracker) rulesBetween(a, b *separatedPods) []engine.Separation {
	return slices.Concat(a.rulesAgainst(b, t.pods.namespace(b.namespace).labels), b.rulesAgainst(a, t.pods.namespace(a.namespace).labels))
}

// blockedBy returns a test for the nodes on which a replacement fits only after an old pod has exited. promised is the capacity there
// that others are about to take. A volume does not block, because pods on one node share even a ReadWriteOnce volume.
func (t *fitTracker) blockedBy(old *trackedPod, next *corev1.Pod) func(node core.NodeID, promised engine.Spare) bool {
	rules := t.rulesBetween(separatedPodsOf(old.object()), separatedPodsOf(next))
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
	return t.capacity.spareOn(node).Plus(promised, -1).Takes(podTakes(next).Size) <= 0 || !hasDevices(n.object, together)
}

// ruleCount is the pods that one rule counts in each domain.
type ruleCount struct {
	pods   map[string]int
	fewest int
}

// filterFor returns a test for the nodes that anti-affinity, host ports and spread constraints leave to a replacement once its own
// predecessor has gone. planned has the nodes of the workload's other replacements, by predecessor.
func (t *fitTracker) filterFor(m move, planned map[core.PodID]core.NodeID) func(core.NodeID) bool {
	counts := t.countPods(m, planned)
	for rule, count := range counts {
		if rule.MaxSkew > 0 {
			count.fewest = t.fewest(m, rule, count.pods)
		}
	}
	return func(id core.NodeID) bool {
		for rule, count := range counts {
			if rule.Room(count.pods[t.domainOf(rule, id)], count.fewest) <= 0 {
				return false
			}
		}
		return true
	}
}

func (t *fitTracker) countPods(m move, planned map[core.PodID]core.NodeID) map[engine.Separation]*ruleCount {
	counts := map[engine.Separation]*ruleCount{}
	add := func(rule engine.Separation, node core.NodeID) {
		if domain := t.domainOf(rule, node); domain != "" && rule.CountsOn(m.accessTo(t.nodes.byID[node].object)) {
			keep(counts, rule, ruleCount{pods: map[string]int{}}).pods[domain]++
		}
	}
	next := separatedPodsOf(m.asCreated())
	for _, g := range t.groups.byID {
		if g.separated == nil {
			continue
		}
		for _, rule := range slices.Concat(t.rulesBetween(next, g.separated), next.spreadsOver(g.separated)) {
			for id, other := range g.pods {
				_, leaves := planned[id]
				isGone := id == m.kept.id || leaves && !m.overlaps()
				isTerminating := leaves || other.announced.Terminating
				if !isGone && (!isTerminating || rule.CountsTerminating()) {
					add(rule, other.expectedNode())
				}
			}
		}
	}
	for _, rule := range slices.Concat(t.rulesBetween(next, next), next.spreadsOver(next)) {
		for _, node := range planned {
			add(rule, node)
		}
	}
	return counts
}

// fewest returns how many pods the emptiest domain has. pods has only the domains with at least one.
func (t *fitTracker) fewest(m move, rule engine.Separation, pods map[string]int) int {
	for id, n := range t.nodes.byID {
		if domain := t.domainOf(rule, id); domain != "" && pods[domain] == 0 && rule.CountsOn(m.accessTo(n.object)) {
			return 0
		}
	}
	return slices.Min(slices.Collect(maps.Values(pods)))
}

package deletions

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
)

// targetFor returns the node for the replacement of a pod. That is the one which its hold has, for as long as it has capacity.
func (t *Tracker) targetFor(kept Pod, d *heldDeletion) target {
	own := kept.Announced().Node
	if workload.IsPerNode(kept.Owner()) || t.cluster.Node(own) == nil {
		return target{node: own}
	}
	m := t.moveOf(kept, d)
	// The pre-pull pod may have the last place on the node, and leaves before the replacement comes.
	freed := engine.Spare{Pods: -len(t.prePullPods[kept.ID()])}
	node := d.target.node
	if d.target.onlyProves || t.capacityOn(m, node, freed) <= 0 || t.wasExcludedMeanwhile(m, d) {
		node = t.chooseNode(m, d.hold.Terms.Risk, d.replacement)
	}
	// An autoscaler adds a node only when the old pod is gone, and that will be like the old one if the selectors match it.
	if node == "" && !d.hold.Terms.Drain && inspect.SelectsNode(&m.next.Spec, m.from.Object()) && (d.target.onlyProves || !t.workloadImagesOf(kept).hasAll(own, m.pulls)) {
		return target{node: own, onlyProves: true}
	}
	return target{node: node, requests: m.requestsOn(node)}
}

func (t *Tracker) moveOf(kept Pod, d *heldDeletion) move {
	if d.hold.Terms.Drain {
		return newMove(kept, t.cluster.Node(kept.Announced().Node), d.replacement.preview.Pod)
	}
	return t.moveInRollout(kept, d.replacement)
}

func (t *Tracker) moveInRollout(old Pod, replacement *trackedReplacement) move {
	m := newMove(old, t.cluster.Node(old.Announced().Node), replacement.preview.Pod)
	m.rollsOut = true
	m.rollingOut = t.cluster.Workload(old.Owner())
	return m
}

// alternativeFor returns another node for a hold whose node fails to pull, if [pullfirst.Search] wants one now.
func (t *Tracker) alternativeFor(now time.Time, kept Pod, d *heldDeletion) (next target, found bool) {
	if workload.IsPerNode(kept.Owner()) || t.cluster.Node(kept.Announced().Node) == nil || d.target.onlyProves {
		return next, false
	}
	node := d.search.Next(now, d.hold, d.target.node, func(except []core.NodeID, onlyWarm bool) (core.NodeID, bool) {
		m := t.moveOf(kept, d)
		m.failedOn = except
		m.needsWarm = onlyWarm
		alwaysAsks := slices.ContainsFunc(m.pulls, func(p inspect.Pull) bool { return p.Always })
		if onlyWarm && alwaysAsks || !d.hold.Terms.Drain && m.mayNeedOwnNode() {
			return "", false
		}
		best := t.chooseNode(m, d.hold.Terms.Risk, d.replacement)
		return best, best != ""
	})
	if node == d.target.node {
		return next, false
	}
	return target{node: node, requests: t.moveOf(kept, d).requestsOn(node)}, true
}

// wasExcludedMeanwhile reports whether other pods keep the replacement from the node that has just pulled for it. That looks at all
// groups, so it is asked only once, before the deletion passes.
func (t *Tracker) wasExcludedMeanwhile(m move, d *heldDeletion) bool {
	if d.hold.Facts.PrePull != pullfirst.Succeeded || slices.Contains([]pullfirst.State{pullfirst.Pulled, pullfirst.AwaitsSibling, pullfirst.Released}, d.hold.State()) {
		return false
	}
	_, planned := t.sumPromisedCapacity(m.kept)
	return !t.filterFor(m, planned)(d.target.node)
}

// capacityOn returns how many such pods a node takes if some of its capacity is promised to others.
func (t *Tracker) capacityOn(m move, id core.NodeID, promised engine.Spare) int {
	n := t.cluster.Node(id)
	if n == nil || !n.IsOpen() || inspect.Draining(n.Object()) || !m.fits(n) {
		return 0
	}
	spare := t.cluster.SpareOn(id).Plus(promised, -1)
	if n == m.from {
		spare = spare.Plus(m.kept.Requests(), 1)
	}
	return spare.Takes(m.requests.Size)
}

// chooseNode finds the nodes that could take a replacement, and returns the one that [pullfirst.Move] chooses, if any.
func (t *Tracker) chooseNode(m move, risk pullfirst.Risk, replacement *trackedReplacement) core.NodeID {
	promised, planned := t.sumPromisedCapacity(m.kept)
	siblings, total := t.countPodsByNode(m.kept, planned)
	separated := inspect.SeparatedPodsOf(m.next)
	isAllowed := t.filterFor(m, planned)
	isBlocked := t.blockedBy(m.kept, m.asCreated())
	avoidsOldPod := m.overlaps() && !m.mayNeedOwnNode()
	images := t.workloadImagesOf(m.kept)
	pulling := t.listAheadNodes(m)
	for predecessor, node := range planned {
		other := t.cluster.Pod(predecessor)
		pulling[node] = pulling[node] || other != nil && other.Announced().Group == m.kept.Announced().Group
	}
	describe := func(id core.NodeID, n Node) (described pullfirst.Target, takes bool) {
		capacity := t.capacityOn(m, id, promised[id])
		if capacity <= 0 || !isAllowed(id) || slices.Contains(m.failedOn, id) || m.needsWarm && !images.hasAll(id, m.pulls) {
			return described, false
		}
		described = pullfirst.Target{
			Own: n == m.from, Has: pulling[id] || images.hasAll(id, m.pulls), Preference: m.preferenceFor(n.Object()), Siblings: siblings[id],
			Newer: pullfirst.Succeeds(n.Object().CreationTimestamp.Time, m.from.Object().CreationTimestamp.Time), Capacity: capacity,
			Blocked: avoidsOldPod && isBlocked(id, promised[id]),
		}
		return described, described.Own || described.Has || !estimate.IsBarred(n.Object(), t.cluster.SpareOn(id))
	}
	spreads := slices.ContainsFunc(separated.Rules, inspect.PodRule.SpreadsOverNodes)
	rule := pullfirst.Move{
		Risk: risk, Siblings: total, Spreads: spreads, Relocates: m.relocates(),
		Drain: !m.rollsOut, Stateful: workload.IsStateful(m.kept.Owner(), m.kept.Object()), Tied: m.mayNeedOwnNode(), NeedsImages: m.needsWarm,
	}
	if len(m.failedOn) > 0 {
		rule.Risk = pullfirst.NodeFails
	}
	switch own, takes := describe(m.kept.Announced().Node, m.from); {
	case takes && rule.Stays(own):
		return m.kept.Announced().Node
	case !takes && slices.Contains(replacement.searchedInVain, m.from.Announced().Zone):
		return ""
	}
	var ids []core.NodeID
	var targets []pullfirst.Target
	for _, id := range slices.Sorted(t.cluster.Nodes()) {
		if described, takes := describe(id, t.cluster.Node(id)); takes {
			ids = append(ids, id)
			targets = append(targets, described)
		}
	}
	if best := rule.Choose(targets); best >= 0 {
		return ids[best]
	}
	if len(m.failedOn) == 0 {
		replacement.searchedInVain = append(replacement.searchedInVain, m.from.Announced().Zone)
	}
	return ""
}

// sumPromisedCapacity returns the capacity that other replacements will take, and the nodes of those in the workload of a pod, by predecessor.
// Once a pod is terminating, its replacement exists, and comes before those of the workload's pods that still run.
func (t *Tracker) sumPromisedCapacity(p Pod) (promised map[core.NodeID]engine.Spare, planned map[core.PodID]core.NodeID) {
	promised = map[core.NodeID]engine.Spare{}
	planned = map[core.PodID]core.NodeID{}
	for key, rollout := range t.rollouts {
		if workload.IsPerNode(key.Owner) {
			continue
		}
		add := func(predecessor core.PodID, node core.NodeID, requests engine.Spare) {
			if predecessor == p.ID() || node == "" {
				return
			}
			if other := t.cluster.Pod(predecessor); p.Announced().Terminating && key.Owner == p.Owner() && other != nil && !other.Announced().Terminating {
				return
			}
			if len(t.prePullPods[predecessor]) > 0 {
				requests.Pods = 0 // the pod that pulls has that place already
			}
			promised[node] = promised[node].Plus(requests, 1)
			if key.Owner == p.Owner() {
				planned[predecessor] = node
			}
		}
		for id, d := range rollout.deletions {
			if d.isHeld() && !d.target.onlyProves {
				add(id, d.target.node, d.target.requests)
			}
		}
		for _, n := range rollout.prepared {
			add(n.predecessor, n.node, n.requests)
		}
	}
	return promised, planned
}

// countPodsByNode counts the other pods of a workload on the nodes where they will run.
func (t *Tracker) countPodsByNode(p Pod, planned map[core.PodID]core.NodeID) (byNode map[core.NodeID]int, total int) {
	byNode = map[core.NodeID]int{}
	for _, node := range planned {
		byNode[node]++
		total++
	}
	for other := range t.cluster.PodsOf(p.Owner()) {
		if _, moves := planned[other.ID()]; !moves && other.ID() != p.ID() && other.PullsFor() == nil && !other.Announced().Terminating {
			byNode[expectedNode(other)]++
			total++
		}
	}
	return byNode, total
}

// isWarm reports whether a replacement would start on its node without asking a registry.
func (t *Tracker) isWarm(kept Pod, d *heldDeletion) bool {
	n := t.cluster.Node(d.target.node)
	spec := &d.replacement.preview.Pod.Spec
	if n == nil || ruleset.InvalidImage(spec) != "" || ruleset.AsksRegistry(spec, kept.Object(), n.Object()) {
		return false
	}
	return len(t.requestedImages(kept, d)) == 0 && t.nodeLists(d.target.node, inspect.Preloaded(spec))
}

// requestedImages returns the images that the node of a replacement would request. Without a node, these are all.
func (t *Tracker) requestedImages(kept Pod, d *heldDeletion) []inspect.Pull {
	images := t.workloadImagesOf(kept)
	return slices.DeleteFunc(inspect.Pulls(&d.replacement.preview.Pod.Spec), func(p inspect.Pull) bool { return !p.Always && images.has(d.target.node, p.Image) })
}

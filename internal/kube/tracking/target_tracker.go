package tracking

import (
	"slices"
	"time"

	"github.com/pullpace/pace/internal/kube/estimate"
	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/internal/kube/ruleset"
	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/internal/pullfirst"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
)

// targetTracker finds the nodes that could take the replacement of a deleted or evicted pod. [pullfirst.Move] chooses among them.
type targetTracker struct {
	nodes     *nodeState
	groups    *groupState
	workloads *workloadState
	deletions *deletionState
	capacity  *capacityTracker
	fit       *fitTracker
}

// targetFor returns the node for the replacement of a pod. That is the one which its hold has, for as long as it has room.
func (t *targetTracker) targetFor(kept *trackedPod, d *heldDeletion) target {
	own := kept.announced.Node
	if workload.IsPerNode(kept.owner()) || t.nodes.byID[own] == nil {
		return target{node: own}
	}
	m := t.moveOf(kept, d)
	// The pre-pull pod may have the last place on the node, and leaves before the replacement comes.
	freed := engine.Spare{Pods: -len(t.deletions.prePullPods[kept.id])}
	node := d.target.node
	if d.target.onlyProves || t.roomOn(m, node, freed) <= 0 || t.wasExcludedMeanwhile(m, d) {
		node = t.choose(m, d)
	}
	// An autoscaler adds a node only when the old pod is gone, and that will be like the old one if the selectors match it.
	if node == "" && !d.hold.Terms.Drain && inspect.SelectsNode(&m.next.Spec, m.from.object) && (d.target.onlyProves || !workloadImagesOf(kept, t.nodes, t.groups).hasAll(own, m.pulls)) {
		return target{node: own, onlyProves: true}
	}
	return target{node: node, requests: m.requestsOn(node)}
}

func (t *targetTracker) moveOf(kept *trackedPod, d *heldDeletion) move {
	m := newMove(kept, t.nodes.byID[kept.announced.Node], d.replacement.preview.Pod)
	if !d.hold.Terms.Drain {
		m.rollingOut = t.workloads.knownWorkload(kept.owner())
	}
	return m
}

// alternativeFor returns another node for a hold whose node fails to pull, if [pullfirst.Search] wants one now.
func (t *targetTracker) alternativeFor(now time.Time, kept *trackedPod, d *heldDeletion) (next target, found bool) {
	if workload.IsPerNode(kept.owner()) || t.nodes.byID[kept.announced.Node] == nil || d.target.onlyProves {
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
		best := t.choose(m, d)
		return best, best != ""
	})
	if node == d.target.node {
		return next, false
	}
	return target{node: node, requests: t.moveOf(kept, d).requestsOn(node)}, true
}

// wasExcludedMeanwhile reports whether other pods keep the replacement from the node that has just pulled for it. That looks at all
// groups, so it is asked only once, before the deletion passes.
func (t *targetTracker) wasExcludedMeanwhile(m move, d *heldDeletion) bool {
	if d.hold.Facts.PrePull != pullfirst.Succeeded || slices.Contains([]pullfirst.State{pullfirst.Pulled, pullfirst.AwaitsSibling, pullfirst.Released}, d.hold.State()) {
		return false
	}
	_, planned := t.promises(m.kept)
	return !t.fit.filterFor(m, planned)(d.target.node)
}

// roomOn returns how many such pods a node takes if some of its capacity is promised to others.
func (t *targetTracker) roomOn(m move, id core.NodeID, promised engine.Spare) int {
	n := t.nodes.byID[id]
	if n == nil || !n.isOpen() || inspect.Draining(n.object) || !m.fits(n) {
		return 0
	}
	spare := t.capacity.spareOn(id).Plus(promised, -1)
	if n == m.from {
		spare = spare.Plus(m.kept.requests, 1)
	}
	return spare.Takes(m.requests.Size)
}

// choose returns the node for a replacement, or nothing if none has room.
func (t *targetTracker) choose(m move, d *heldDeletion) core.NodeID {
	promised, planned := t.promises(m.kept)
	siblings, total := t.siblings(m.kept, planned)
	separated := inspect.SeparatedPodsOf(m.next)
	isAllowed := t.fit.filterFor(m, planned)
	isBlocked := t.fit.blockedBy(m.kept, m.asCreated())
	avoidsOldPod := m.overlaps() && !m.mayNeedOwnNode()
	images := workloadImagesOf(m.kept, t.nodes, t.groups)
	pulling := map[core.NodeID]bool{}
	for predecessor, node := range planned {
		pulling[node] = pulling[node] || t.groups.byID[m.kept.group].pods[predecessor] != nil
	}
	describe := func(id core.NodeID, n *trackedNode) (described pullfirst.Target, takes bool) {
		room := t.roomOn(m, id, promised[id])
		if room <= 0 || !isAllowed(id) || slices.Contains(m.failedOn, id) || m.needsWarm && !images.hasAll(id, m.pulls) {
			return described, false
		}
		described = pullfirst.Target{
			Own: n == m.from, Has: pulling[id] || images.hasAll(id, m.pulls), Preference: m.preferenceFor(n.object), Siblings: siblings[id],
			Newer: pullfirst.Succeeds(n.object.CreationTimestamp.Time, m.from.object.CreationTimestamp.Time), Room: room,
			Blocked: avoidsOldPod && isBlocked(id, promised[id]),
		}
		return described, described.Own || described.Has || !estimate.IsBarred(n.object, t.capacity.spareOn(id))
	}
	spreads := slices.ContainsFunc(separated.Rules, inspect.PodRule.SpreadsOverNodes)
	rule := pullfirst.Move{Risk: d.hold.Terms.Risk, Siblings: total, Spreads: spreads, Relocates: m.relocates()}
	if len(m.failedOn) > 0 {
		rule.Risk = pullfirst.NodeFails
	}
	switch own, takes := describe(m.kept.announced.Node, m.from); {
	case takes && rule.Stays(own):
		return m.kept.announced.Node
	case !takes && slices.Contains(d.replacement.searchedInVain, m.from.announced.Zone):
		return ""
	}
	var ids []core.NodeID
	var targets []pullfirst.Target
	for id, n := range inOrder(t.nodes.byID) {
		if described, takes := describe(id, n); takes {
			ids = append(ids, id)
			targets = append(targets, described)
		}
	}
	if best := rule.Choose(targets); best >= 0 {
		return ids[best]
	}
	if len(m.failedOn) == 0 {
		d.replacement.searchedInVain = append(d.replacement.searchedInVain, m.from.announced.Zone)
	}
	return ""
}

// promises returns the capacity that other replacements will take, and the nodes of those in the workload of a pod, by predecessor.
func (t *targetTracker) promises(p *trackedPod) (promised map[core.NodeID]engine.Spare, planned map[core.PodID]core.NodeID) {
	promised = map[core.NodeID]engine.Spare{}
	planned = map[core.PodID]core.NodeID{}
	for key, rollout := range t.deletions.rollouts {
		if workload.IsPerNode(key.Owner) {
			continue
		}
		add := func(predecessor core.PodID, node core.NodeID, requests engine.Spare) {
			if predecessor == p.id || node == "" {
				return
			}
			if len(t.deletions.prePullPods[predecessor]) > 0 {
				requests.Pods = 0 // the pod that pulls has that place already
			}
			promised[node] = promised[node].Plus(requests, 1)
			if key.Owner == p.owner() {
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

// siblings counts the other pods of a workload on the nodes where they will run.
func (t *targetTracker) siblings(p *trackedPod, planned map[core.PodID]core.NodeID) (byNode map[core.NodeID]int, total int) {
	byNode = map[core.NodeID]int{}
	for _, node := range planned {
		byNode[node]++
		total++
	}
	for _, g := range t.groups.byOwner[p.owner()] {
		for id, other := range g.pods {
			if _, moves := planned[id]; !moves && id != p.id && other.pullsFor == nil && !other.announced.Terminating {
				byNode[other.expectedNode()]++
				total++
			}
		}
	}
	return byNode, total
}

// lists reports whether the status of a node has all of some images.
func (t *targetTracker) lists(id core.NodeID, pulls []inspect.Pull) bool {
	return workloadImages{nodes: t.nodes}.hasAll(id, pulls)
}

// isWarm reports whether a replacement would start on its node without asking a registry.
func (t *targetTracker) isWarm(kept *trackedPod, d *heldDeletion) bool {
	n := t.nodes.byID[d.target.node]
	spec := &d.replacement.preview.Pod.Spec
	if n == nil || ruleset.InvalidImage(spec) != "" || ruleset.AsksRegistry(spec, kept.object(), n.object) {
		return false
	}
	return len(t.requested(kept, d)) == 0 && t.lists(d.target.node, inspect.Preloaded(spec))
}

// requested returns the images that the node of a replacement would request. Without a node, these are all.
func (t *targetTracker) requested(kept *trackedPod, d *heldDeletion) []inspect.Pull {
	images := workloadImagesOf(kept, t.nodes, t.groups)
	return slices.DeleteFunc(inspect.Pulls(&d.replacement.preview.Pod.Spec), func(p inspect.Pull) bool { return !p.Always && images.has(d.target.node, p.Image) })
}

package policy

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// choose returns the node for the replacement of a pod, or None.
func (d *deletions) choose(r *heldRollout, id model.PodID, risk pullfirst.Risk) model.NodeID {
	return d.chooseAmong(r, id, pullfirst.Move{Risk: risk}, func(model.NodeID) bool { return true })
}

// alternativeFor returns the node that pulls for a hold from now on. That is another if [pullfirst.Search] wants one now.
func (d *deletions) alternativeFor(h *heldDeletion) model.NodeID {
	next := replicaSet{h.rollout.workload.id, h.rollout.revision}
	return h.search.Next(d.now(), h.hold, h.node, func(except []model.NodeID, onlyWarm bool) (model.NodeID, bool) {
		node := d.chooseAmong(h.rollout, h.pod, pullfirst.Move{Risk: pullfirst.NodeFails, NeedsImages: onlyWarm}, func(node model.NodeID) bool {
			_, asked := d.probes.imagesFor(next, []model.NodeID{node})
			return !slices.Contains(except, node) && (!onlyWarm || len(asked) == 0)
		})
		return node, node != model.None
	})
}

func (d *deletions) chooseAmong(r *heldRollout, id model.PodID, move pullfirst.Move, qualifies func(model.NodeID) bool) model.NodeID {
	move.Siblings = d.world.Workload(r.workload.id).Replicas - 1
	move.Drain = r.drain
	move.Stateful = isStateful(r.workload.spec)
	own := d.world.Pod(id).Node
	if r.workload.spec.Kind == scenario.DaemonSet {
		return own
	}
	isBlocked := func(node model.NodeID) bool { return r.waitsForOldPods() && d.world.Blocks(id, node, 0) }
	lacksImages := func(node model.NodeID) bool {
		return slices.ContainsFunc(r.images, func(image model.ImageID) bool { return !d.world.Holds(node, image) })
	}
	mayStay := !r.drain && !d.world.Node(own).Cordoned
	var nodes []model.NodeID
	var targets []pullfirst.Target
	if mayStay && qualifies(own) && !isBlocked(own) {
		target := pullfirst.Target{Own: true, Siblings: d.world.SiblingsOnNode(id), Has: !lacksImages(own)}
		if move.Stays(target) {
			return own
		}
		nodes = append(nodes, own)
		targets = append(targets, target)
	}
	promised, planned := d.promises(r)
	all, rules := d.world.Targets(id)
	drained := d.world.Node(d.world.Pod(id).Node)
	for _, t := range all {
		node := d.world.Node(t.Node)
		if node.Capacity <= promised[t.Node] || rules.OncePerNode && planned[t.Node] > 0 || mayStay && isBlocked(t.Node) || !qualifies(t.Node) {
			continue
		}
		nodes = append(nodes, t.Node)
		targets = append(targets, pullfirst.Target{
			Has:      !lacksImages(t.Node) || planned[t.Node] > 0 || r.aheadPullOn(t.Node) != nil,
			Siblings: t.Siblings + planned[t.Node],
			Newer:    pullfirst.Succeeds(createdAt(node), createdAt(drained)),
			Capacity: node.Capacity - promised[t.Node],
		})
	}
	move.Spreads = rules.EvenlySpread
	if best := move.Choose(targets); best >= 0 {
		return nodes[best]
	}
	return model.None
}

// createdAt returns when a node was created. Those from before the start are old.
func createdAt(n model.Node) time.Time {
	if n.Joined < 0 {
		return time.Time{}
	}
	return clock(n.Joined)
}

// promises counts the replacements that each node is to take: of all workloads, and of one.
func (d *deletions) promises(own *heldRollout) (all, ofOwn map[model.NodeID]int) {
	all = map[model.NodeID]int{}
	ofOwn = map[model.NodeID]int{}
	count := func(r *heldRollout, node model.NodeID) {
		all[node]++
		if r.workload == own.workload {
			ofOwn[node]++
		}
	}
	for _, h := range d.byPod {
		if !h.dropped && h.node != model.None && h.node != d.world.Pod(h.pod).Node {
			count(h.rollout, h.node)
		}
	}
	for _, r := range d.drains {
		for _, node := range r.prepared {
			count(r, node)
		}
	}
	return all, ofOwn
}

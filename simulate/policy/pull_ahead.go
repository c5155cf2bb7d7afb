package policy

import (
	"math"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// Once one node has pulled for a rollout, [pullfirst.Ahead] lets others pull before their pods' turn has come. Such a pull is a
// heldDeletion without a hold. No mark says that a node has pulled: the deletion of its pod is held for one cycle instead.

// pullsAhead is what a rollout pulls ahead.
type pullsAhead struct {
	rule pullfirst.Ahead
	// next has the nodes that are yet to try, in the order in which they are needed. Each step of the rollout clears isListed, so that
	// those within the lead are added. No node is listed twice.
	next     []aheadNode
	isListed bool
	listed   map[model.NodeID]bool
	underWay []*heldDeletion
}

// aheadNode is a node, and the outdated pod that owns its pre-pull pod.
type aheadNode struct {
	node  model.NodeID
	owner model.PodID
}

// pullAhead starts the pulls that a rollout may make ahead, and ends those that are no longer wanted.
func (d *deletions) pullAhead(r *heldRollout) {
	a := &r.ahead
	for _, pull := range slices.Clone(a.underWay) {
		if d.world.Pod(pull.pod).Phase == model.PodDeleted || d.world.Node(pull.node).Gone {
			d.endAheadPull(pull)
		}
	}
	if atOnce := d.world.DaemonsAtOnce(r.workload.id); atOnce > 0 {
		d.widenDaemonSet(r, atOnce)
		return
	}
	if a.isListed && len(a.next)+len(a.underWay) == 0 {
		return
	}
	queued := slices.DeleteFunc(slices.Clone(a.underWay), func(pull *heldDeletion) bool { return pull.hold.Facts.PrePull != pullfirst.InQueue })
	places := 0
	step := d.world.StepSize(r.workload.id)
	if step > 0 && r.countQueued() == len(queued) {
		places = d.placesAhead(r, step)
	}
	if places == 0 {
		for _, pull := range slices.Backward(queued) { // in the queue, they would make new pods wait
			d.endAheadPull(pull)
			a.next = slices.Insert(a.next, 0, aheadNode{node: pull.node, owner: pull.pod})
		}
		return
	}
	if !a.isListed {
		d.listNextNodes(r, a.rule.Lead(step, r.workload.spec.Kind == scenario.Deployment))
	}
	for places -= len(queued); places > 0 && len(a.next) > 0; a.next = a.next[1:] {
		if next := a.next[0]; d.mayPullAhead(r, next) {
			d.queueAheadPull(r, next)
			places--
		}
	}
}

func (d *deletions) listNextNodes(r *heldRollout, lead int) {
	a := &r.ahead
	a.isListed = true
	if a.listed == nil {
		a.listed = map[model.NodeID]bool{}
	}
	for _, id := range d.world.OutdatedPods(r.workload.id, lead) {
		if node := d.world.Pod(id).Node; !a.listed[node] {
			a.listed[node] = true
			a.next = append(a.next, aheadNode{node: node, owner: id})
		}
	}
}

func (d *deletions) widenDaemonSet(r *heldRollout, atOnce int) {
	if r.standIns == 0 {
		return
	}
	if places := d.placesAhead(r, atOnce); places > 0 {
		atOnce = max(atOnce, r.countPulling()+places)
	}
	if r.group.AtOnce != atOnce {
		r.group.AtOnce = atOnce
		d.nodeNews = append(d.nodeNews, engine.Event{Group: new(r.group)})
	}
}

func (d *deletions) placesAhead(r *heldRollout, atOnce int) int {
	return r.placesWith(atOnce, pullfirst.SparePulls(r.group.Images, r.oldImages, d.accounts))
}

// quotaLimitsAhead reports whether a rollout has nodes to pull ahead, and would let them if there were quota to spare.
func (d *deletions) quotaLimitsAhead(r *heldRollout) bool {
	hasNodes := !r.ahead.isListed || len(r.ahead.next)+r.countQueued() > 0
	return hasNodes && r.placesWith(d.world.StepSize(r.workload.id), engine.Unbounded) > 0
}

func (r *heldRollout) placesWith(atOnce, spare int) int {
	return r.ahead.rule.Places(pullfirst.Load{AtOnce: atOnce, Wave: r.group.Waves.Size, Pulling: r.countPulling(), Spare: spare})
}

// countQueued counts the stand-ins that wait for the engine, and countPulling those that it has released.
func (r *heldRollout) countQueued() (queued int) {
	for i := range r.lines {
		queued += r.lines[i].gated
	}
	return queued
}

func (r *heldRollout) countPulling() int { return r.standIns - r.countQueued() }

func (d *deletions) mayPullAhead(r *heldRollout, next aheadNode) bool {
	node := d.world.Node(next.node)
	if node.Gone || node.Cordoned || d.world.Pod(next.owner).Phase == model.PodDeleted || r.aheadPullOn(next.node) != nil {
		return false
	}
	if h := d.byPod[next.owner]; h != nil && (h.node == next.node || h.isOver()) {
		return false
	}
	lacking, _ := d.probes.imagesFor(replicaSet{r.workload.id, r.revision}, []model.NodeID{next.node})
	pullsForHold := slices.ContainsFunc(r.active, func(h *heldDeletion) bool { return h.node == next.node && h.standIn != "" })
	return len(lacking) > 0 && !pullsForHold && !pullfirst.PaysAgain(&engine.Node{AlwaysCosts: d.nodes.alwaysCosts(node)}, r.group.Images)
}

func (d *deletions) queueAheadPull(r *heldRollout, next aheadNode) {
	pull := &heldDeletion{rollout: r, pod: next.owner, node: next.node, isAhead: true}
	pull.hold.Terms = pullfirst.Terms{Since: d.now(), Until: d.now().Add(24 * time.Hour)} // it is withdrawn when it has to wait
	pull.hold.Facts.PrePull = pullfirst.InQueue
	r.ahead.underWay = append(r.ahead.underWay, pull)
	d.lineOf(pull).gated++
	d.addStandIn(pull)
}

// endAheadPull deletes the pod of a pull. The holds that have waited for it go on by themselves.
func (d *deletions) endAheadPull(pull *heldDeletion) {
	a := &pull.rollout.ahead
	a.underWay = slices.DeleteFunc(a.underWay, func(other *heldDeletion) bool { return other == pull })
	d.dropStandIn(pull)
	if pull.hold.Facts.PrePull != pullfirst.InQueue {
		d.world.EndPullAhead(pull.pod, pull.node)
	}
	for _, h := range pull.followers {
		if !h.isOver() {
			d.prepare(h)
		}
	}
	pull.followers = nil
}

// endAheadPulls ends all pulls that a rollout makes ahead, and forgets what it has learned.
func (d *deletions) endAheadPulls(r *heldRollout) {
	for _, pull := range slices.Clone(r.ahead.underWay) {
		d.endAheadPull(pull)
	}
	r.ahead = pullsAhead{}
}

// noteVacated lets the node of a released pod pull ahead if the pod blocks it, because the next replacement will go there.
func (d *deletions) noteVacated(h *heldDeletion) {
	r := h.rollout
	own := d.world.Pod(h.pod).Node
	if !r.waitsForOldPods() || h.node == own || !d.world.Blocks(h.pod, own, 0) {
		return
	}
	if pods := d.world.OutdatedPods(r.workload.id, math.MaxInt); len(pods) > 0 {
		r.ahead.next = slices.Insert(r.ahead.next, 0, aheadNode{node: own, owner: pods[len(pods)-1]})
	}
}

// aheadPullOn returns the pull that a node makes ahead, or nil.
func (r *heldRollout) aheadPullOn(node model.NodeID) *heldDeletion {
	if i := slices.IndexFunc(r.ahead.underWay, func(pull *heldDeletion) bool { return pull.node == node }); i >= 0 {
		return r.ahead.underWay[i]
	}
	return nil
}

// pullerOf returns the pre-pull pod of a hold or of a pull ahead, or None.
func (d *deletions) pullerOf(h *heldDeletion) model.PodID {
	if h.isAhead {
		return d.world.PullerAhead(h.pod, h.node)
	}
	return d.world.Puller(h.pod)
}

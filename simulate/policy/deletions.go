package policy

import (
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// deletions follows each held deletion from its denial to its release. Package pullfirst has the rules, and the engine decides when a
// node may pull.
type deletions struct {
	*feed
	registries *registries
	nodes      *nodes
	workloads  *workloads
	pods       *pods
	probes     *imageProbes

	rollouts map[model.WorkloadID]*heldRollout
	work     rolloutQueue
	drains   []*heldRollout // the held evictions of each revision, the oldest first
	byPod    map[model.PodID]*heldDeletion
	// byStandIn has the holds and the pulls ahead that the engine knows.
	byStandIn map[core.PodID]*heldDeletion
	accounts  []engine.View // as the last decision has left them
	// reserving are the deletions without a pre-pull whose pods have exited, the oldest first. Their stand-ins still keep a unit.
	reserving []*heldDeletion
}

// heldRollout is the rollout to one revision, since its first deletion was held.
type heldRollout struct {
	workload  *workload
	revision  int32
	drain     bool // it has held evictions, and not deletions
	images    []model.ImageID
	oldImages []engine.ImageUse // of the first pod that it has held
	group     engine.Group      // of its stand-ins
	standIns  int               // how many the engine knows
	pulled    int               // how many have pulled since the engine was told of the group
	lines     []standInLine

	held      int             // deletions that are not released
	active    []*heldDeletion // those whose pull the engine has released; it may have some that have ended since
	changed   []*heldDeletion // those among them whose pull has changed since the last cycle
	blocker   *heldDeletion   // see blockerAmong; nil: there is none
	recheckAt time.Time
	proven    bool      // a node has had the images for one of its holds
	probeAt   time.Time // when the registries are asked next. Zero: no hold wants a probe
	isTouched bool      // see rolloutQueue

	ahead pullsAhead
	replacements
}

// heldDeletion is the hold of one pod's deletion.
type heldDeletion struct {
	hold    pullfirst.Hold
	rollout *heldRollout
	pod     model.PodID
	node    model.NodeID
	search  pullfirst.Search[model.NodeID]
	dropped bool      // its pod has lost the mark
	goneAt  time.Time // when its pod exited

	releasedAt time.Time  // when the engine released its pre-pull
	retries    bool       // its next stand-in does not wait
	standIn    core.PodID // empty: the engine knows none
	failures   []engine.PullFailed

	// isAhead says that it is no hold, but a pull ahead that belongs to the pod. followers are the holds that wait for that pull.
	isAhead   bool
	followers []*heldDeletion
}

func (h *heldDeletion) isOver() bool { return h.hold.Reason() != "" || h.dropped }

func (r *heldRollout) endsTogether() bool {
	return r.workload.spec.Kind == scenario.Deployment && !r.drain
}

// sortedRollouts returns the rollouts by workload.
func (d *deletions) sortedRollouts() []*heldRollout {
	return slices.SortedFunc(maps.Values(d.rollouts), byWorkload)
}

// rolloutOf returns the rollout to the current revision of a workload, or nil if none of its deletions was held.
func (d *deletions) rolloutOf(w *workload) *heldRollout {
	if r := d.rollouts[w.id]; r != nil && r.revision == d.world.Workload(w.id).Revision {
		return r
	}
	return nil
}

// wouldNotReturn reports whether a pod would be replaced from the template of a failing rollout.
func (d *deletions) wouldNotReturn(w *workload, id model.PodID) bool {
	r := d.rolloutOf(w)
	if r == nil || !slices.ContainsFunc(r.active, func(h *heldDeletion) bool { return !h.isOver() && (h.hold.HasFailed() || h.hold.Doubted()) }) {
		return false
	}
	if h := d.byPod[id]; h != nil && h.rollout == r {
		return !h.isOver()
	}
	return true
}

// drainOf returns the held evictions of a revision.
func (d *deletions) drainOf(w *workload, revision int32) *heldRollout {
	r := d.findDrain(w, revision)
	if r == nil {
		r = d.newRollout(w, revision, "drain-")
		r.drain = true
		d.drains = append(d.drains, r)
	}
	return r
}

func (d *deletions) findDrain(w *workload, revision int32) *heldRollout {
	if i := slices.IndexFunc(d.drains, func(r *heldRollout) bool { return r.workload == w && r.revision == revision }); i >= 0 {
		return d.drains[i]
	}
	return nil
}

func (d *deletions) newRollout(w *workload, revision int32, prefix string) *heldRollout {
	r := &heldRollout{workload: w, revision: revision, images: d.world.Images(w.id, revision), lines: make([]standInLine, len(d.registries.exits))}
	name := prefix + strconv.Itoa(int(revision))
	r.group = engine.Group{
		ID: core.GroupID(w.name + "/" + name), Namespace: w.spec.Namespace, Workload: w.name, Revision: name, Class: w.class,
		Pinned: true, PullsFirst: true, Pool: w.pool.id,
	}
	if ownerOf(w.spec).System {
		r.group.Class = core.ClassNodeCritical
	}
	d.policy.ApplyTo(&r.group, v1alpha1.UnplaceablePods)
	return r
}

func (d *deletions) beginRollout(w *workload) *heldRollout {
	r := d.newRollout(w, d.world.Workload(w.id).Revision, "first-")
	if w.GoesBack(w.revision(r.revision)) {
		r.group.Lane = engine.LaneRollback
	}
	if earlier := d.rollouts[w.id]; earlier != nil {
		d.endAheadPulls(earlier)
	}
	d.rollouts[w.id] = r
	return r
}

// hold begins the holds of pods whose deletion was denied.
func (d *deletions) hold(w *workload, pods []model.PodID, risk pullfirst.Risk) {
	r := d.rolloutOf(w)
	if r == nil {
		r = d.beginRollout(w)
		for _, image := range d.world.Images(w.id, d.world.Pod(pods[0]).Revision) {
			r.oldImages = append(r.oldImages, engine.ImageUse{Image: d.registries.images[image]})
		}
	}
	now := d.now()
	r.ahead.rule.Asked(now, d.world.StepSize(w.id))
	r.ahead.isListed = false
	for _, id := range pods {
		d.forgetEviction(id)
		node := d.choose(r, id, risk)
		if node == model.None { // the pull there still shows whether the images are sound
			node = d.world.Pod(id).Node
		}
		terms := pullfirst.Terms{Risk: risk, Since: now, Until: now.Add(d.policy.HoldFor(w.class))}
		d.add(&heldDeletion{hold: pullfirst.Begin(terms), rollout: r, pod: id, node: node})
	}
	d.signal()
}

// add begins a hold.
func (d *deletions) add(h *heldDeletion) {
	r := h.rollout
	d.byPod[h.pod] = h
	r.held++
	r.predecessors++
	d.prepare(h)
}

// prepare queues the pre-pull of a hold, unless its node needs none or pulls ahead.
func (d *deletions) prepare(h *heldDeletion) {
	r := h.rollout
	d.touch(r)
	if pull := r.aheadPullOn(h.node); pull != nil {
		pull.followers = append(pull.followers, h)
		return
	}
	if len(d.requested(h)) > 0 {
		d.queue(h)
		return
	}
	h.hold.Facts.PrePull = pullfirst.Succeeded
	r.active = append(r.active, h)
	r.changed = append(r.changed, h)
}

// requested returns the images that the node of a replacement would request.
func (d *deletions) requested(h *heldDeletion) []model.ImageID {
	_, asked := d.probes.imagesFor(replicaSet{h.rollout.workload.id, h.rollout.revision}, []model.NodeID{h.node})
	return asked
}

// forgetEviction drops the hold of a pod's eviction, if it has one, because the pod gets another mark.
func (d *deletions) forgetEviction(id model.PodID) {
	h := d.byPod[id]
	if h == nil || !h.hold.Terms.Drain {
		return
	}
	if h.hold.Reason() == "" && !h.dropped {
		h.rollout.held--
	}
	h.dropped = true
	h.rollout.predecessors--
	d.dropStandIn(h)
	delete(d.byPod, id)
}

// unkept takes in that a pod has lost its mark, because it is being deleted or its rollout is no longer wanted.
func (d *deletions) unkept(id model.PodID) {
	h := d.byPod[id]
	if h == nil || h.dropped {
		return
	}
	if h.hold.Reason() == "" {
		h.rollout.held--
		h.rollout.recheckAt = d.now() // the others may have waited for it
	}
	h.dropped = true
	d.touch(h.rollout)
	h.rollout.ahead.rule.Deleted(d.now())
	h.rollout.ahead.isListed = false
	if !h.hold.Reserves() {
		d.dropStandIn(h)
	}
	if h.hold.Terms.Drain && h.hold.PreparedNode() { // the replacement does not wait until the pod has exited
		h.rollout.prepared = append(h.rollout.prepared, h.node)
	}
	if h.rollout.workload.spec.Kind == scenario.DaemonSet || h.rollout.waitsForOldPods() && !d.blocksReplacement(h) {
		d.exited(id)
	}
	d.signal()
}

// blocksReplacement reports whether the node that was prepared for a replacement takes it only after the old pod has exited.
func (d *deletions) blocksReplacement(h *heldDeletion) bool {
	promised := 0
	for _, node := range h.rollout.prepared {
		if node == h.node {
			promised++
		}
	}
	return h.hold.PreparedNode() && d.world.Blocks(h.pod, h.node, promised)
}

// exited takes in that a pod has left its node, or that nothing waits for that.
func (d *deletions) exited(id model.PodID) {
	d.touchOwnerOf(id)
	h := d.byPod[id]
	if h == nil {
		return
	}
	delete(d.byPod, id)
	r := h.rollout
	r.predecessors--
	if !h.hold.Terms.Drain && h.hold.PreparedNode() && r.workload.spec.Kind != scenario.DaemonSet {
		r.prepared = append(r.prepared, h.node)
	}
	if h.hold.Reserves() {
		h.goneAt = d.now()
		d.reserving = append(d.reserving, h)
	}
}

// workloadChanged forgets a rollout that another has superseded. Its pods have lost their marks before.
func (d *deletions) workloadChanged(w *workload) {
	r := d.rollouts[w.id]
	d.touch(r)
	if r != nil && d.rolloutOf(w) == nil {
		d.endAheadPulls(r)
		delete(d.rollouts, w.id)
	}
}

// advance ends the holds that are over, queues the next pulls, and places replacements. Call it once in a cycle, before the engine decides.
func (d *deletions) advance() {
	for ; len(d.reserving) > 0 && d.now().Sub(d.reserving[0].goneAt) >= pullfirst.ReplacedWithin; d.reserving = d.reserving[1:] {
		d.dropStandIn(d.reserving[0])
	}
	for _, r := range d.takeDue() {
		d.advanceHolds(r)
		d.queueStandIns(r)
		if !r.drain {
			d.pullAhead(r)
		}
		d.placeReplacements(r)
		d.requeue(r)
	}
	d.drains = slices.DeleteFunc(d.drains, func(r *heldRollout) bool { return r.isIdle() })
}

func (r *heldRollout) isIdle() bool {
	return r.predecessors+r.standIns+len(r.prepared)+len(r.unplaced) == 0
}

// meetAgain has a new controller read the marks. Meanwhile pods may have been deleted, and the failsafe may have released others.
func (d *deletions) meetAgain() {
	for _, id := range slices.Sorted(maps.Keys(d.byPod)) {
		h := d.byPod[id]
		switch marked, released := d.world.Kept(id); {
		case !marked:
			d.unkept(id)
		case released && h.hold.Reason() == "":
			h.hold.Facts.EndedAs = core.FailOpen
			d.transition(h.rollout, []*heldDeletion{h})
		}
		if isGone(d.world.Pod(id)) {
			d.exited(id)
		}
	}
	for _, r := range d.sortedRollouts() {
		d.endAheadPulls(r)
		d.workloadChanged(r.workload)
	}
	d.announceAgain()
}

package deletions

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
)

// Once one node has pulled for a rollout, [pullfirst.Ahead] lets others pull before their pods' turn has come. A DaemonSet has asked
// for the deletion of all its pods, so their holds only get a wider wave. The pods of a [workload.Stepwise] are not held yet. Their nodes get
// pre-pull pods of their own, and the pods then get a mark with which the webhook lets their deletion pass at once.
//
// A new leader knows none of this. It removes those pods and marks, and begins again with the next held deletion.

// pullAhead follows the transition of the holds. held has the pods that were held before it.
func (t *Tracker) pullAhead(now time.Time, key heldKey, held []core.PodID, out *Result) {
	rollout := t.rollouts[key]
	for _, id := range held {
		t.learnFromHold(now, rollout, rollout.deletions[id], t.cluster.Pod(id))
	}
	if workload.IsPerNode(key.Owner) {
		t.widenDaemonSet(key, held)
		return
	}
	t.timeSteps(now, key, held)
	t.prepareForPassedPods(now, rollout)
	if rollout.ahead.replacement != nil && !workload.CountsOf(t.cluster.Workload(key.Owner).Object).Observed {
		return // the status does not tell yet which pods are outdated
	}
	pods, load := t.listOutdatedPods(now, key)
	warm := t.warmNodesFor(rollout, pods)
	t.startAheadPulls(now, rollout, pods, warm, load)
	if rollout.firstFailing() != nil || t.takesTurns(key) {
		pods = nil
	}
	t.markPulledPods(now, key, pods, warm, out)
}

// learnFromHold counts the pre-pull of a hold for or against pulling ahead.
func (t *Tracker) learnFromHold(now time.Time, rollout *heldRollout, d *heldDeletion, kept Pod) {
	a := &rollout.ahead
	facts := d.hold.Facts
	if facts.PrePull == pullfirst.RateLimited || d.fails() {
		a.rule.Failed(now)
	}
	if facts.PrePull != pullfirst.Succeeded || facts.Rejected || d.replacement == nil || d.replacement.preview.Guessed {
		return
	}
	if a.replacement == nil || a.replacement.pulls != d.replacement.pulls {
		t.cancelAheadPulls(rollout)
		a.pulls = map[core.NodeID]*aheadPull{}
	}
	a.replacement = new(*d.replacement)
	if !d.pullBegan.IsZero() {
		a.rule.Pulled(now, d.pullBegan)
		d.pullBegan = time.Time{}
		if !workload.IsPerNode(kept.Owner()) {
			t.endAheadPull(now, a, d.target.node, pullfirst.Succeeded)
		}
	}
	if own := kept.Announced().Node; !d.isHeld() && d.target.node != own && t.cluster.Node(own) != nil {
		if m := t.moveOf(kept, d); t.fitsOwnNode(m) && t.blocksOwnNode(m) {
			a.vacated = append(a.vacated, own)
			a.findsOtherNode = true
		}
	}
}

// timeSteps tells the rule of the pods whose turn has come, and of those that have been deleted.
func (t *Tracker) timeSteps(now time.Time, key heldKey, held []core.PodID) {
	w := t.cluster.Workload(key.Owner)
	stepwise, isStepwise := workload.As[workload.Stepwise](workload.AsRolledOut(w.Object, w.ReplicaSets))
	if !isStepwise {
		return
	}
	a := &t.rollouts[key].ahead
	if a.due == nil {
		a.due = map[core.PodID]bool{}
	}
	for id := range a.passing {
		if t.isDeleted(id) {
			a.rule.Asked(now, stepwise.StepSize())
			a.rule.Deleted(now)
			delete(a.due, id) // its controller had turned to another pod
		}
	}
	for id := range a.due {
		if t.isDeleted(id) {
			a.rule.Deleted(now)
			delete(a.due, id)
		}
	}
	for _, id := range held {
		if !a.due[id] {
			a.rule.Asked(now, stepwise.StepSize())
			a.due[id] = true
		}
	}
}

func (t *Tracker) isDeleted(id core.PodID) bool {
	p := t.cluster.Pod(id)
	return p == nil || p.Announced().Terminating
}

func (t *Tracker) widenDaemonSet(key heldKey, held []core.PodID) {
	rollout := t.rollouts[key]
	set, exists := workload.As[workload.PerNode](t.cluster.Workload(key.Owner).Object)
	nodes := 0
	if exists && len(held) > 0 && rollout.ahead.replacement != nil {
		load := pullfirst.Load{AtOnce: set.AtOnce(), Pulling: rollout.countPullingNodes(), Spare: t.countSparePulls(rollout, t.cluster.Pod(held[0]))}
		if places := rollout.ahead.rule.Places(load); places > 0 {
			nodes = load.Pulling + places
		}
	}
	t.queue.WidenPrePulls(key.Owner, nodes)
}

// countPullingNodes is [pullfirst.Load.Pulling].
func (r *heldRollout) countPullingNodes() int {
	forHolds := countFunc(r.deletions, func(d *heldDeletion) bool { return d.prePullPod != "" && d.hold.Facts.PrePull.HasPod() })
	return forHolds + countFunc(r.ahead.pulls, func(p *aheadPull) bool { return p.progress.HasPod() })
}

// listOutdatedPods returns the pods for which nodes may pull ahead, in the order in which they will go, and the limits for those pulls.
func (t *Tracker) listOutdatedPods(now time.Time, key heldKey) (pods []outdatedPod, load pullfirst.Load) {
	rollout := t.rollouts[key]
	w := t.cluster.Workload(key.Owner)
	stepwise, isStepwise := workload.As[workload.Stepwise](workload.AsRolledOut(w.Object, w.ReplicaSets))
	if rollout.ahead.replacement == nil || !isStepwise {
		return nil, load
	}
	// The status counts a new pod before its predecessor has gone.
	if counts := stepwise.Counts(); counts.Updated >= counts.Wanted && len(t.pulled[key.Owner])+len(t.marked[key]) == 0 {
		return nil, load
	}
	terms, _ := t.cluster.Rules().NextPod(w.Object, t.cluster.Namespace(key.Namespace), rollout.ahead.replacement.preview.Pod)
	load = pullfirst.Load{AtOnce: stepwise.StepSize(), Wave: terms.WaveSize, Pulling: rollout.countPullingNodes()}
	if load.AtOnce == 0 || terms.Paused || rollout.overridden {
		return nil, load
	}
	running := t.runningPods(key.Owner)
	onNode := map[core.NodeID]int{}
	for _, p := range running {
		onNode[p.Announced().Node]++
	}
	for id, p := range inspect.InOrder(running) {
		d := rollout.deletions[id]
		pod := p.Object()
		if d != nil && !d.isHeld() || t.cluster.Node(p.Announced().Node) == nil || !t.isOutdated(w, pod) || !ruleset.MayBeKept(pod, w.Object) {
			continue
		}
		if m := t.moveInRollout(p, rollout.ahead.replacement); t.fitsOwnNode(m) {
			outdated := workload.Outdated{Pod: pod, Age: now.Sub(pod.CreationTimestamp.Time), OnNode: onNode[p.Announced().Node]}
			pods = append(pods, outdatedPod{Outdated: outdated, move: m})
		}
	}
	slices.SortStableFunc(pods, func(a, b outdatedPod) int { return stepwise.CompareTurns(a.Outdated, b.Outdated) })
	return pods, load
}

// warmNodesFor returns a test for the nodes on which a replacement needs no download.
func (t *Tracker) warmNodesFor(rollout *heldRollout, pods []outdatedPod) func(core.NodeID) bool {
	if len(pods) == 0 {
		return func(core.NodeID) bool { return false }
	}
	a := &rollout.ahead
	first := pods[0]
	images := t.workloadImagesOf(first.move.kept)
	return func(node core.NodeID) bool {
		if pull := a.pulls[node]; pull != nil && pull.progress == pullfirst.Succeeded {
			return true
		}
		// A kubelet that checks pull secrets must see them once. With imagePullPolicy Always, the hold's own pre-pull does that.
		return images.hasAll(node, first.move.pulls) &&
			(a.replacement.alwaysAsks() || !ruleset.AsksRegistry(&first.move.next.Spec, first.Pod, t.cluster.Node(node).Object()))
	}
}

// markPulledPods marks those of some pods whose nodes are warm, and removes that mark from all others.
func (t *Tracker) markPulledPods(now time.Time, key heldKey, pods []outdatedPod, isWarm func(core.NodeID) bool, out *Result) {
	rollout := t.rollouts[key]
	a := &rollout.ahead
	pods = slices.DeleteFunc(pods, func(p outdatedPod) bool { return t.keyOf[p.move.kept.ID()] != heldKey{} || !isWarm(p.node()) })
	if i := slices.IndexFunc(pods, func(p outdatedPod) bool { return t.blocksOwnNode(p.move) }); i >= 0 && !a.findsOtherNode {
		a.findsOtherNode = t.chooseNode(pods[i].move, pullfirst.Always, new(*a.replacement)) != pods[i].node()
	}
	a.passing = map[core.PodID]*preparedNode{}
	settled := map[core.PodID]bool{}
	for _, change := range out.Marks {
		settled[inspect.PodID(change.Pod)] = true
	}
	for _, p := range pods {
		id := p.move.kept.ID()
		mark := v1alpha1.DeletionMark{Revision: rollout.revision, Since: now.UTC().Truncate(time.Second), State: v1alpha1.DeletionPulled}
		// Where a spread constraint lets the replacement go depends on the pods that are replaced before it.
		spreads := slices.ContainsFunc(inspect.SeparatedPodsOf(p.move.next).Rules, inspect.PodRule.IsSpread)
		mayLeaveSibling := p.OnNode > 1 && workload.IsStateful(key.Owner, p.Pod) && !p.move.mayNeedOwnNode()
		if !spreads && !mayLeaveSibling && !(a.findsOtherNode && t.blocksOwnNode(p.move)) {
			mark.Pulls = inspect.Digest(a.replacement.pulls)
			a.passing[id] = newPreparedNode(p.move.kept, target{node: p.node(), requests: p.move.requestsOn(p.node())})
		}
		if has := t.pulled[key.Owner][id]; !settled[id] && (has == nil || has.mark.Revision != mark.Revision || has.mark.Pulls != mark.Pulls) {
			out.Marks = append(out.Marks, MarkChange{Pod: p.Pod, Mark: mark})
		}
		settled[id] = true
	}
	for id, p := range inspect.InOrder(t.pulled[key.Owner]) {
		if !settled[id] {
			out.Marks = append(out.Marks, MarkChange{Pod: p.ref.Unpack()})
		}
	}
}

// prepareForPassedPods keeps the nodes of the pods that were deleted without a hold for their replacements.
func (t *Tracker) prepareForPassedPods(now time.Time, rollout *heldRollout) {
	for id, prepared := range inspect.InOrder(rollout.ahead.passing) {
		if t.isDeleted(id) {
			rollout.prepared = append(rollout.prepared, prepared)
			rollout.releasedAt = now
			rollout.activeAt = now
			delete(rollout.ahead.passing, id)
		}
	}
}

// fitsOwnNode reports whether a replacement may run on the node of its predecessor, once that has exited.
func (t *Tracker) fitsOwnNode(m move) bool {
	return !m.relocates() && t.capacityOn(m, m.kept.Announced().Node, engine.Spare{}) > 0
}

// blocksOwnNode reports whether a replacement would wait there for the exit of its predecessor, and may use another node instead.
func (t *Tracker) blocksOwnNode(m move) bool {
	return m.overlaps() && !m.mayNeedOwnNode() && t.blockedBy(m.kept, m.asCreated())(m.kept.Announced().Node, engine.Spare{})
}

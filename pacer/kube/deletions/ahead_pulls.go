package deletions

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
)

// outdatedPod is a pod whose replacement fits on its node.
type outdatedPod struct {
	workload.Outdated
	move move
}

func (p outdatedPod) node() core.NodeID { return p.move.kept.Announced().Node }

// startAheadPulls queues the pulls of the next nodes, and ends those that are no longer wanted.
func (t *Tracker) startAheadPulls(now time.Time, rollout *heldRollout, pods []outdatedPod, isWarm func(core.NodeID) bool, load pullfirst.Load) {
	a := &rollout.ahead
	places := 0
	holdWaits := countFunc(rollout.deletions, func(d *heldDeletion) bool { return d.hold.State() == pullfirst.Queued }) > 0
	if len(pods) > 0 && !holdWaits {
		load.Spare = t.countSparePulls(rollout, pods[0].move.kept)
		places = a.rule.Places(load)
	}
	isOutdated := map[core.PodID]bool{}
	for _, p := range pods {
		isOutdated[p.move.kept.ID()] = true
	}
	for node, pull := range inspect.InOrder(a.pulls) {
		isQueued := pull.progress == pullfirst.InQueue
		switch {
		case !pull.isUnderWay():
		case !isOutdated[pull.owner], isQueued && places == 0 && !t.cluster.Pod(pull.pod).IsReleasing(): // in the queue, it would make new pods wait
			t.withdrawIfStandIn(pull.pod)
			delete(a.pulls, node)
		case isQueued:
			places = max(places-1, 0)
		}
	}
	if places == 0 {
		return
	}
	start := func(node core.NodeID, owner outdatedPod) {
		if places > 0 && a.pulls[node] == nil && t.mayPullAhead(rollout, node) && !isWarm(node) {
			t.queueAheadPull(now, rollout, node, owner)
			places--
		}
	}
	last := pods[len(pods)-1]
	for _, node := range a.vacated {
		start(node, last)
	}
	lead := a.rule.Lead(load.AtOnce, workload.Is[workload.Replicated](last.move.kept.Owner().Kind))
	for _, p := range pods[:min(len(pods), lead)] {
		start(p.node(), p)
	}
}

func (t *Tracker) countSparePulls(rollout *heldRollout, old Pod) int {
	next := t.cluster.ImagesFor(rollout.ahead.replacement.preview.Pod)
	return pullfirst.SparePulls(next, t.cluster.ImagesOf(old.Announced().Group), t.accounts)
}

// mayPullAhead leaves out the nodes that take no pre-pull pod, would pay for it twice, or already pull for a hold.
func (t *Tracker) mayPullAhead(rollout *heldRollout, id core.NodeID) bool {
	n := t.cluster.Node(id)
	if n == nil || !n.IsOpen() || inspect.Draining(n.Object()) || !inspect.RunsPrePulls(n.Object()) {
		return false
	}
	pullsForHold := countFunc(rollout.deletions, func(d *heldDeletion) bool { return d.target.node == id && d.prePullPod != "" }) > 0
	return !pullsForHold && !pullfirst.PaysAgain(n.Announced(), t.cluster.ImagesFor(rollout.ahead.replacement.preview.Pod))
}

func (t *Tracker) queueAheadPull(now time.Time, rollout *heldRollout, node core.NodeID, owner outdatedPod) {
	mark := v1alpha1.DeletionMark{Revision: rollout.revision, Since: now, Node: string(node)}
	// At its deadline, the engine would release it without quota. It ends before that.
	standIn := inspect.AheadStandIn(owner.Pod, &rollout.ahead.replacement.preview.Pod.Spec, mark, now.Add(2*releasedFor))
	rollout.ahead.pulls[node] = &aheadPull{progress: pullfirst.InQueue, changedAt: now, pod: inspect.PodID(standIn), owner: owner.move.kept.ID()}
	t.queue.AddStandIn(now, standIn)
}

// observeAheadCreation is [Tracker.ObserveCreation] for a node that pulls ahead.
func (t *Tracker) observeAheadCreation(now time.Time, rollout *heldRollout, pull *aheadPull, pod *corev1.Pod) {
	if pod == nil {
		// The other pre-pull pods may have filled a ResourceQuota, and would then keep the replacements from being created.
		rollout.ahead.rule.Failed(now)
		t.cancelAheadPulls(rollout)
		return
	}
	pull.pod = t.bookCreatedPod(now, pull.pod, pod)
	pull.progress = pullfirst.Created
	pull.changedAt = now
}

// syncAheadPulls updates what is seen of each pull. It precedes the transition of the holds, which may follow one.
func (t *Tracker) syncAheadPulls(now time.Time, rollout *heldRollout, out *Result) {
	a := &rollout.ahead
	for node, pull := range inspect.InOrder(a.pulls) {
		if ref, exists := t.aheadPods[pull.pod]; exists && pull.isUnderWay() {
			pull.progress, _ = t.progressOf(ref.Unpack(), pull.progress)
			if pull.progress == pullfirst.Succeeded {
				a.rule.Pulled(now, pull.changedAt)
				pull.changedAt = now
			}
		}
		deadline := pull.changedAt.Add(releasedFor)
		if pull.progress == pullfirst.Created {
			deadline = pull.changedAt.Add(pullfirst.TriesWithin)
		}
		isListed := pull.progress == pullfirst.Succeeded && t.nodeLists(node, a.replacement.images)
		pull.wasListed = pull.wasListed || isListed
		switch {
		case pull.progress == pullfirst.Skipped:
		case pull.progress == pullfirst.RateLimited, pull.progress == pullfirst.Failed:
			a.rule.Failed(now)
			t.endAheadPull(now, a, node, pullfirst.Skipped)
		case pull.isUnderWay() && t.cluster.Pod(pull.pod) == nil, pull.wasListed && !isListed, !now.Before(deadline):
			t.endAheadPull(now, a, node, pullfirst.Skipped)
		default:
			out.RecheckAt = quota.Earlier(out.RecheckAt, deadline)
		}
	}
}

// endAheadPull records that a node has the images, or that it does not pull ahead.
func (t *Tracker) endAheadPull(now time.Time, a *pullsAhead, node core.NodeID, outcome pullfirst.PrePull) {
	if pull := a.pulls[node]; pull != nil {
		t.withdrawIfStandIn(pull.pod)
	}
	a.pulls[node] = &aheadPull{progress: outcome, changedAt: now}
}

// cancelAheadPulls ends the pulls that are under way. Their nodes may try again.
func (t *Tracker) cancelAheadPulls(rollout *heldRollout) {
	for node, pull := range inspect.InOrder(rollout.ahead.pulls) {
		if pull.isUnderWay() {
			t.withdrawIfStandIn(pull.pod)
			delete(rollout.ahead.pulls, node)
		}
	}
}

// aheadPullOf returns the pull that a pod or a stand-in makes ahead, or nil.
func (t *Tracker) aheadPullOf(id core.PodID) (*heldRollout, *aheadPull) {
	p := t.cluster.Pod(id)
	if p == nil || p.PullsFor() == nil {
		return nil, nil
	}
	if rollout := t.rollouts[heldKey{Owner: p.Owner()}]; rollout != nil {
		if pull := rollout.ahead.pulls[p.Announced().Node]; pull != nil && pull.pod == id {
			return rollout, pull
		}
	}
	return nil, nil
}

// progressFor returns how far the node of a hold has pulled ahead. It is Unresolved if the hold needs a pre-pull of its own.
func (a *pullsAhead) progressFor(d *heldDeletion) pullfirst.PrePull {
	pull := a.pulls[d.target.node]
	if pull == nil || a.replacement.pulls != d.replacement.pulls {
		return pullfirst.Unresolved
	}
	if pull.progress.HasPod() || pull.progress == pullfirst.Succeeded && !d.replacement.alwaysAsks() {
		return pull.progress
	}
	return pullfirst.Unresolved
}

func (r *trackedReplacement) alwaysAsks() bool {
	return slices.ContainsFunc(r.images, func(p inspect.Pull) bool { return p.Always })
}

// listAheadNodes returns the nodes that pull ahead for the rollout of a move, or have pulled.
func (t *Tracker) listAheadNodes(m move) map[core.NodeID]bool {
	nodes := map[core.NodeID]bool{}
	if rollout := t.rollouts[heldKey{Owner: m.kept.Owner()}]; rollout != nil && m.rollsOut {
		for node, pull := range rollout.ahead.pulls {
			nodes[node] = pull.progress != pullfirst.Skipped
		}
	}
	return nodes
}

// listSpentAheadPods returns the pods that have pulled ahead, or are no longer wanted. The cache may show a pod before its creation is
// reported, so a queued pull keeps the pod of its name for as long as that is being created.
func (t *Tracker) listSpentAheadPods() (spent []*corev1.Pod) {
	for id, ref := range inspect.InOrder(t.aheadPods) {
		pod := ref.Unpack()
		standIn := t.cluster.Pod(inspect.StandInFor(pod))
		_, pull := t.aheadPullOf(id)
		isNeeded := pull != nil && pull.isUnderWay() || standIn != nil && standIn.IsReleasing()
		if !isNeeded && pod.DeletionTimestamp == nil {
			spent = append(spent, pod)
		}
	}
	return spent
}

package kube

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/internal/packed"
	"github.com/pullpace/pace/internal/pullfirst"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/gate"
)

// pullerTracker gives each held deletion its stand-in, and follows the pre-pull pod that takes the stand-in's place.
type pullerTracker struct {
	events     *eventQueue
	nodes      *nodeState
	pods       *podState
	deletions  *deletionState
	failures   *failureTracker
	podTracker *podTracker
}

// follow updates how far the pull for a held deletion is. It queues the pull if nothing stands for it, and asks next for the
// replacement and its node.
func (t *pullerTracker) follow(now time.Time, rollout *heldRollout, d *heldDeletion, kept *trackedPod, mark v1alpha1.DeletionMark, next func() (*corev1.PodSpec, core.NodeID)) {
	if d.hold.Pull == pullfirst.Done || d.hold.Pull == pullfirst.Skipped {
		return
	}
	for id, ref := range inOrder(t.deletions.pullers[kept.id]) {
		pod := ref.Unpack()
		givenUp := d.hold.Drain && core.NodeID(pod.Spec.NodeName) != d.node
		if revisionOf(pod) == rollout.revision && !givenUp && (pod.DeletionTimestamp == nil || Started(pod)) {
			t.adopt(d, id, pod)
			t.observe(d, pod)
			return
		}
	}
	if t.pods.byID[d.puller] != nil {
		return
	}
	// If somebody deleted the pre-pull pod, the pull is queued again.
	spec, node := next()
	d.node = node
	d.hold.Pull = pullfirst.Queued
	mark.Node = string(d.node)
	standIn := pullStandIn(kept.object(), WithImages(spec, mark.Images), mark, d.hold.Until)
	d.puller = PodID(standIn)
	t.podTracker.updatePod(now, packed.Whole(standIn), nil)
}

// adopt takes in a pre-pull pod that this process did not see itself create, as after a change of leader.
func (t *pullerTracker) adopt(d *heldDeletion, id core.PodID, pod *corev1.Pod) {
	if d.puller == id {
		return
	}
	t.drop(d)
	d.puller = id
	d.node = core.NodeID(pod.Spec.NodeName)
	d.hold.ReleasedAt = gate.ReleasedAt(pod)
	d.hold.Pull = pullfirst.Running // the Event that would tell has gone by
}

// observe takes in the state of a pre-pull pod.
func (t *pullerTracker) observe(d *heldDeletion, pod *corev1.Pod) {
	switch {
	case Started(pod):
		d.hold.Pull = pullfirst.Done
		return
	case Finished(pod): // its kubelet rejected it, for example because the node has all the pods that it takes
		d.hold.Pull = pullfirst.Skipped
		return
	}
	tracked := t.pods.byID[d.puller]
	if tracked == nil {
		return
	}
	if d.hold.Pull != pullfirst.Starting || len(tracked.announced.Started) > 0 {
		d.hold.Pull = pullfirst.Running
	}
	for _, f := range inOrder(t.failures.failuresIn(tracked)) {
		d.hold.Pull = d.hold.Pull.After(f.Class)
		if d.hold.Pull == pullfirst.Failing {
			d.failure = f.PullFailure
			return
		}
	}
}

// notePulling takes in a kubelet's Event about a pull.
func (t *pullerTracker) notePulling(id core.PodID) {
	if d := t.deletions.deletionOf(t.pods.byID[id]); d != nil && d.hold.Pull == pullfirst.Starting {
		d.hold.Pull = pullfirst.Running
	}
}

// chooseNode returns where the replacement of a pod will run. That is the pod's own node if it can be, because the volumes, the
// affinities and the spread of the workload then stay as they are.
func (t *pullerTracker) chooseNode(spec *corev1.PodSpec, kept *trackedPod, rollout *heldRollout) core.NodeID {
	own := core.NodeID(kept.object().Spec.NodeName)
	size := podTakes(&corev1.Pod{Spec: *spec}).Size
	ownNode := t.nodes.byID[own]
	if ownNode == nil || kept.owner().Kind == daemonKind {
		return own
	}
	if fitsNode(spec, ownNode.object) && ownNode.spare.Plus(kept.requests, 1).Takes(size) > 0 {
		return own
	}
	chosen := map[core.NodeID]int{}
	for _, other := range rollout.deletions {
		chosen[other.node]++
	}
	var ids []core.NodeID
	var nodes []engine.PrePullNode
	for id, n := range inOrder(t.nodes.byID) {
		room := n.spare.Takes(size) - chosen[id]
		leavesZone := n.announced.Zone != ownNode.announced.Zone && slices.ContainsFunc(kept.object().Spec.Volumes, limitsNodes)
		if room <= 0 || leavesZone || !fitsNode(spec, n.object) {
			continue
		}
		lacks := slices.ContainsFunc(Pulls(spec), func(p Pull) bool { return !slices.Contains(n.announced.Images, p.Image) })
		if chosen[id] > 0 { // the replacements spread over the nodes, as the scheduler would have them
			room = 0
		}
		ids = append(ids, id)
		nodes = append(nodes, engine.PrePullNode{Zone: n.announced.Zone, Has: !lacks && chosen[id] == 0, Room: room})
	}
	if len(nodes) == 0 {
		return own
	}
	return ids[engine.ChoosePrePullNodes(nodes, 1)[0]]
}

// created implements [Tracker.PullsFirstAs]. The engine knows a pod by its UID, so the booking moves to a stand-in that has the UID
// of the real pod, until the cache shows that. The pod also takes over as the trial of a circuit breaker.
func (t *pullerTracker) created(now time.Time, standIn core.PodID, pod *corev1.Pod) {
	before := t.pods.byID[standIn]
	d := t.deletions.deletionOf(before)
	if d == nil {
		return
	}
	d.hold.ReleasedAt = now
	if pod == nil {
		d.hold.Pull = pullfirst.Skipped
		return
	}
	next := before.object().DeepCopy()
	next.UID = pod.UID
	t.podTracker.updatePod(now, packed.Whole(next), nil)
	t.drop(d)
	d.puller = PodID(next)
	d.hold.Pull = pullfirst.Starting
	t.pods.byID[d.puller].releasing = true
	t.events.emit(engine.Event{Released: &engine.Booking{Pod: d.puller, Served: &engine.Served{}}})
}

// needsProof implements [Tracker.NeedsProof].
func (t *pullerTracker) needsProof(standIn core.PodID) bool {
	p := t.pods.byID[standIn]
	if t.deletions.deletionOf(p) == nil {
		return false
	}
	var rule pullfirst.Rollout
	for _, d := range t.deletions.rollouts[keyOfPuller(p)].deletions {
		if d.ended == "" {
			rule.Holds = append(rule.Holds, d.hold)
		}
	}
	return rule.NeedsProof()
}

// withdraw implements [Tracker.QueuePullAgain].
func (t *pullerTracker) withdraw(standIn core.PodID) {
	if d := t.deletions.deletionOf(t.pods.byID[standIn]); d != nil {
		t.drop(d)
	}
}

// drop ends the pull for a deletion. A real pod stays known until it is deleted; see spent.
func (t *pullerTracker) drop(d *heldDeletion) {
	if p := t.pods.byID[d.puller]; p != nil && IsStandIn(p.object()) {
		t.events.emit(engine.Event{Withdrawn: d.puller}) // it has sent no request, so its unit is free again
		t.podTracker.removePod(d.puller)
	}
	d.puller = ""
}

// spent returns the pre-pull pods that have their images, or for which no deletion waits.
func (t *pullerTracker) spent() []*corev1.Pod {
	var out []*corev1.Pod
	for kept, pullers := range inOrder(t.deletions.pullers) {
		var d *heldDeletion
		if rollout := t.deletions.rollouts[t.deletions.keyOf[kept]]; rollout != nil {
			d = rollout.deletions[kept]
		}
		for id, ref := range inOrder(pullers) {
			needed := d != nil && d.puller == id && d.hold.Pull != pullfirst.Done && d.hold.Pull != pullfirst.Skipped
			if pod := ref.Unpack(); !needed && pod.DeletionTimestamp == nil {
				out = append(out, pod)
			}
		}
	}
	return out
}

package tracking

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/internal/kube/ruleset"
	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/internal/packed"
	"github.com/pullpace/pace/internal/pullfirst"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
)

// prePullTracker gives each held deletion its stand-in, and follows the pre-pull pod that takes the stand-in's place.
type prePullTracker struct {
	events     *eventQueue
	nodes      *nodeState
	pods       *podState
	deletions  *deletionState
	failures   *failureTracker
	podTracker *podTracker
}

// queue gives a hold a new stand-in.
func (t *prePullTracker) queue(now time.Time, d *heldDeletion, kept *trackedPod, mark v1alpha1.DeletionMark) {
	t.drop(d)
	d.attempts++
	mark.Node = string(d.target.node)
	standIn := inspect.PullStandIn(kept.object(), &d.replacement.preview.Pod.Spec, mark, d.hold.Terms.Until, d.attempts)
	d.prePullPod = inspect.PodID(standIn)
	d.hold.Facts.PrePull = pullfirst.InQueue
	t.podTracker.updatePod(now, packed.Whole(standIn), nil)
}

// retry replaces the pod of a hold whose pull has failed. The new one does not wait in the queue, and neither would the kubelet's own
// next attempt.
func (t *prePullTracker) retry(now time.Time, d *heldDeletion, kept *trackedPod, mark v1alpha1.DeletionMark) {
	t.queue(now, d, kept, mark)
	t.events.emit(engine.Event{Override: &engine.Override{Pod: d.prePullPod, Now: true}})
}

// follow updates what is seen of the pre-pull for a hold. If its pod was lost, that is Unresolved again.
func (t *prePullTracker) follow(rollout *heldRollout, d *heldDeletion, kept *trackedPod) {
	if slices.Contains([]pullfirst.PrePull{pullfirst.Succeeded, pullfirst.Skipped, pullfirst.NoNode}, d.hold.Facts.PrePull) {
		return
	}
	isLost := t.pods.byID[d.prePullPod] == nil
	for id, ref := range inOrder(t.deletions.prePullPods[kept.id]) {
		pod := ref.Unpack()
		if pod.DeletionTimestamp != nil && !inspect.Started(pod) {
			isLost = isLost || id == d.prePullPod
			continue
		}
		if id != d.prePullPod && workload.RevisionOf(pod) == rollout.revision && t.hasMissed(d, pod) {
			t.adopt(d, id, pod)
			if d.hold.Terms.NetworkAgent && !inspect.Started(pod) && len(inspect.Failing(pod)) == 0 {
				t.reset(d) // only the Event for a new pod tells a slow download from a pod that cannot start
				return
			}
		}
		if id == d.prePullPod {
			t.observe(d, pod)
			return
		}
	}
	if isLost {
		t.reset(d)
	}
}

// hasMissed reports whether a pod was created for a hold without this process learning of it: by an earlier leader, or by a request
// whose answer was lost.
func (t *prePullTracker) hasMissed(d *heldDeletion, pod *corev1.Pod) bool {
	standIn := t.pods.byID[d.prePullPod]
	return d.attempts == 0 || standIn != nil && inspect.IsStandIn(standIn.object()) && standIn.object().Name == pod.Name
}

func (t *prePullTracker) adopt(d *heldDeletion, id core.PodID, pod *corev1.Pod) {
	t.drop(d)
	d.attempts++
	d.hadPod = true
	d.prePullPod = id
	d.pulls = ruleset.PullIdentity(&pod.Spec)
	d.target.node = core.NodeID(cmp.Or(pod.Spec.NodeName, inspect.TargetOf(pod)))
	d.hold.Facts.PrePull = pullfirst.Running // the Event that would tell has gone by
}

// reset gives up the pre-pull for a hold, so that another can be queued.
func (t *prePullTracker) reset(d *heldDeletion) {
	t.drop(d)
	d.hold.Facts.PrePull = pullfirst.Unresolved
}

// previewFor implements [Tracker.PreviewFor].
func (t *prePullTracker) previewFor(standIn core.PodID) ruleset.Preview {
	d := t.deletions.deletionOf(t.pods.byID[standIn])
	if d == nil || d.replacement == nil {
		return ruleset.Preview{}
	}
	preview := d.replacement.preview
	switch n := t.nodes.byID[d.target.node]; {
	case n == nil:
	case !inspect.RunsPrePulls(n.object):
		preview.NoPrePull = "node " + n.object.Name + " cannot run a pre-pull pod"
	case d.hadPod && isDrainedOf(n.object, t.pods.byID[standIn].subject()): // a drainer may evict until the node is empty, so a pod that returned would block it
		preview.NoPrePull = "node " + n.object.Name + " is being drained"
	}
	return preview
}

// isDrainedOf reports whether a node that pulls for a kept pod is being drained. The taints of another node than its own say nothing,
// because the replacement may tolerate more of them.
func isDrainedOf(n *corev1.Node, kept *corev1.Pod) bool {
	return inspect.Draining(n) || kept.Spec.NodeName == n.Name && inspect.Drains(n, kept)
}

// observe takes in the state of a pre-pull pod.
func (t *prePullTracker) observe(d *heldDeletion, pod *corev1.Pod) {
	switch {
	case inspect.Started(pod):
		d.hold.Facts.PrePull = pullfirst.Succeeded
		return
	case inspect.Finished(pod): // its kubelet rejected it, for example because the node has all the pods that it takes
		d.hold.Facts.PrePull = pullfirst.Skipped
		return
	}
	tracked := t.pods.byID[d.prePullPod]
	if tracked == nil {
		return
	}
	if d.hold.Facts.PrePull != pullfirst.Created || len(tracked.announced.Started) > 0 {
		d.hold.Facts.PrePull = pullfirst.Running
	}
	for _, f := range inOrder(t.failures.failuresIn(tracked)) {
		d.hold.Facts.PrePull = d.hold.Facts.PrePull.After(f.Class)
		if d.hold.Facts.PrePull == pullfirst.Failed {
			d.failure = f.PullFailure
			return
		}
	}
}

// notePulling takes in a kubelet's Event about a pull.
func (t *prePullTracker) notePulling(id core.PodID) {
	if d := t.deletions.deletionOf(t.pods.byID[id]); d != nil && d.hold.Facts.PrePull == pullfirst.Created {
		d.hold.Facts.PrePull = pullfirst.Running
	}
}

// created implements [Tracker.PullsFirstAs]. The engine knows a pod by its UID, so the booking moves to a stand-in that has the UID
// of the real pod, until the cache shows that. The pod also takes over as the trial of a circuit breaker.
func (t *prePullTracker) created(now time.Time, standIn core.PodID, pod *corev1.Pod) {
	before := t.pods.byID[standIn]
	d := t.deletions.deletionOf(before)
	if d == nil {
		return
	}
	if pod == nil {
		d.hold.Facts.PrePull = pullfirst.Skipped
		return
	}
	next := before.object().DeepCopy()
	next.UID = pod.UID
	t.podTracker.updatePod(now, packed.Whole(next), nil)
	t.drop(d)
	d.hadPod = true
	d.prePullPod = inspect.PodID(next)
	d.hold.Facts.PrePull = pullfirst.Created
	t.pods.byID[d.prePullPod].releasing = true
	t.events.emit(engine.Event{Released: &engine.Booking{Pod: d.prePullPod, Served: &engine.Served{}}})
}

// needsProof implements [Tracker.NeedsProof].
func (t *prePullTracker) needsProof(standIn core.PodID) bool {
	p := t.pods.byID[standIn]
	if t.deletions.deletionOf(p) == nil {
		return false
	}
	var rule pullfirst.Rollout
	for _, d := range t.deletions.rollouts[keyOfPrePull(p)].deletions {
		if d.isHeld() {
			rule.Holds = append(rule.Holds, d.hold)
		}
	}
	return rule.NeedsProof()
}

// withdraw implements [Tracker.QueuePullAgain].
func (t *prePullTracker) withdraw(standIn core.PodID) {
	if d := t.deletions.deletionOf(t.pods.byID[standIn]); d != nil {
		t.drop(d)
	}
}

// drop ends the pull for a deletion. A real pod stays known until it is deleted; see spent.
func (t *prePullTracker) drop(d *heldDeletion) {
	if p := t.pods.byID[d.prePullPod]; p != nil && inspect.IsStandIn(p.object()) {
		t.events.emit(engine.Event{Withdrawn: d.prePullPod}) // it has sent no request, so its unit is free again
		t.podTracker.removePod(d.prePullPod)
	}
	d.prePullPod = ""
}

// spent returns the pre-pull pods that have their images, or for which no deletion waits.
func (t *prePullTracker) spent() []*corev1.Pod {
	var out []*corev1.Pod
	for kept, prePulls := range inOrder(t.deletions.prePullPods) {
		var d *heldDeletion
		if rollout := t.deletions.rollouts[t.deletions.keyOf[kept]]; rollout != nil {
			d = rollout.deletions[kept]
		}
		for id, ref := range inOrder(prePulls) {
			needed := d != nil && d.prePullPod == id && d.hold.Facts.PrePull != pullfirst.Succeeded && d.hold.Facts.PrePull != pullfirst.Skipped
			if pod := ref.Unpack(); !needed && pod.DeletionTimestamp == nil {
				out = append(out, pod)
			}
		}
	}
	return out
}

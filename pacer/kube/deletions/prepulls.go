package deletions

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/pullpod"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
)

// queuePrePull gives a hold a new stand-in.
func (t *Tracker) queuePrePull(now time.Time, d *heldDeletion, kept Pod, mark v1alpha1.DeletionMark) {
	t.cancelPrePull(d)
	d.attempts++
	mark.Node = string(d.target.node)
	standIn := inspect.PullStandIn(kept.Object(), &d.replacement.preview.Pod.Spec, mark, d.hold.Terms.Until, d.attempts)
	d.prePullPod = inspect.PodID(standIn)
	d.hold.Facts.PrePull = pullfirst.InQueue
	t.queue.AddStandIn(now, standIn)
}

// retryPrePull replaces the pod of a hold whose pull has failed. The new one does not wait in the queue, and neither would the kubelet's own
// next attempt.
func (t *Tracker) retryPrePull(now time.Time, d *heldDeletion, kept Pod, mark v1alpha1.DeletionMark) {
	t.queuePrePull(now, d, kept, mark)
	t.queue.ExpediteStandIn(d.prePullPod)
}

// syncPrePull updates what is seen of the pre-pull for a hold. If its pod was lost, that is Unresolved again.
func (t *Tracker) syncPrePull(rollout *heldRollout, d *heldDeletion, kept Pod) {
	if slices.Contains([]pullfirst.PrePull{pullfirst.Succeeded, pullfirst.Skipped, pullfirst.NoNode}, d.hold.Facts.PrePull) {
		return
	}
	isLost := t.cluster.Pod(d.prePullPod) == nil
	for id, ref := range inspect.InOrder(t.prePullPods[kept.ID()]) {
		pod := ref.Unpack()
		if pod.DeletionTimestamp != nil && !inspect.Started(pod) {
			isLost = isLost || id == d.prePullPod
			continue
		}
		if id != d.prePullPod && workload.RevisionOf(pod) == rollout.revision && t.isMissedPod(d, pod) {
			t.adoptPrePullPod(d, id, pod)
			if d.hold.Terms.NetworkAgent && !inspect.Started(pod) && len(inspect.Failing(pod)) == 0 {
				t.resetPrePull(d) // only the Event for a new pod tells a slow download from a pod that cannot start
				return
			}
		}
		if id == d.prePullPod {
			t.observePrePullPod(d, pod)
			return
		}
	}
	if isLost {
		t.resetPrePull(d)
	}
}

// isMissedPod reports whether a pod was created for a hold without this process learning of it: by an earlier leader, or by a request
// whose answer was lost.
func (t *Tracker) isMissedPod(d *heldDeletion, pod *corev1.Pod) bool {
	standIn := t.cluster.Pod(d.prePullPod)
	return d.attempts == 0 || standIn != nil && inspect.IsStandIn(standIn.Object()) && standIn.Object().Name == pod.Name
}

func (t *Tracker) adoptPrePullPod(d *heldDeletion, id core.PodID, pod *corev1.Pod) {
	t.cancelPrePull(d)
	d.attempts++
	d.hadPod = true
	d.pullBegan = pod.CreationTimestamp.Time
	d.prePullPod = id
	d.pulls = ruleset.PullIdentity(&pod.Spec)
	d.target.node = core.NodeID(cmp.Or(pod.Spec.NodeName, inspect.TargetOf(pod)))
	d.hold.Facts.PrePull = pullfirst.Running // the Event that would tell has gone by
}

// resetPrePull gives up the pre-pull for a hold, so that another can be queued.
func (t *Tracker) resetPrePull(d *heldDeletion) {
	t.cancelPrePull(d)
	d.hold.Facts.PrePull = pullfirst.Unresolved
}

// PreviewFor returns the replacement that a stand-in pulls for. It is zero for other pods.
func (t *Tracker) PreviewFor(standIn core.PodID) ruleset.Preview {
	if rollout, pull := t.aheadPullOf(standIn); pull != nil {
		return rollout.ahead.replacement.preview
	}
	d := t.deletionOf(t.cluster.Pod(standIn))
	if d == nil || d.replacement == nil {
		return ruleset.Preview{}
	}
	preview := d.replacement.preview
	switch n := t.cluster.Node(d.target.node); {
	case pullpod.UnpacksElsewhere(preview.Pod):
		preview.NoPrePull = "the annotation " + pullpod.AnnotationRuntimeHandler + " may select another snapshotter"
	case n == nil:
	case !inspect.RunsPrePulls(n.Object()):
		preview.NoPrePull = "node " + n.Object().Name + " cannot run a pre-pull pod"
	case d.hadPod && isDrainedOf(n.Object(), t.cluster.Pod(standIn).PullsFor().Object()): // a drainer may evict until the node is empty, so a pod that returned would block it
		preview.NoPrePull = "node " + n.Object().Name + " is being drained"
	}
	return preview
}

// isDrainedOf reports whether a node that pulls for a kept pod is being drained. The taints of another node than its own say nothing,
// because the replacement may tolerate more of them.
func isDrainedOf(n *corev1.Node, kept *corev1.Pod) bool {
	return inspect.Draining(n) || kept.Spec.NodeName == n.Name && inspect.Drains(n, kept)
}

// observePrePullPod updates the facts of a hold from the status of its pre-pull pod.
func (t *Tracker) observePrePullPod(d *heldDeletion, pod *corev1.Pod) {
	var failure *inspect.PullFailure
	if d.hold.Facts.PrePull, failure = t.progressOf(pod, d.hold.Facts.PrePull); failure != nil {
		d.failure = *failure
	}
}

// ObservePulling records that a kubelet has reported a pull for a pod.
func (t *Tracker) ObservePulling(id core.PodID) {
	if d := t.deletionOf(t.cluster.Pod(id)); d != nil && d.hold.Facts.PrePull == pullfirst.Created {
		d.hold.Facts.PrePull = pullfirst.Running
	}
	if _, pull := t.aheadPullOf(id); pull != nil && pull.progress == pullfirst.Created {
		pull.progress = pullfirst.Running
	}
}

// ObserveCreation records the pod that was created for a released stand-in. It is nil if none can be created, and the deletion then rests
// on the quota and on probes.
func (t *Tracker) ObserveCreation(now time.Time, standIn core.PodID, pod *corev1.Pod) {
	if rollout, pull := t.aheadPullOf(standIn); pull != nil {
		t.observeAheadCreation(now, rollout, pull, pod)
		return
	}
	switch d := t.deletionOf(t.cluster.Pod(standIn)); {
	case d == nil:
	case pod == nil:
		d.hold.Facts.PrePull = pullfirst.Skipped
	default:
		d.prePullPod = t.bookCreatedPod(now, standIn, pod)
		d.hadPod = true
		d.pullBegan = now
		d.hold.Facts.PrePull = pullfirst.Created
	}
}

// NeedsProof reports whether the deletion of a stand-in must not pass on its quota alone, because its rollout's images are in doubt.
func (t *Tracker) NeedsProof(standIn core.PodID) bool {
	p := t.cluster.Pod(standIn)
	if t.deletionOf(p) == nil {
		return false
	}
	var rule pullfirst.Rollout
	for _, d := range t.rollouts[keyOfPrePull(p)].deletions {
		if d.isHeld() {
			rule.Holds = append(rule.Holds, d.hold)
		}
	}
	return rule.NeedsProof()
}

// WithdrawStandIn undoes the release of a stand-in. Its deletion stays held, and gets another stand-in.
func (t *Tracker) WithdrawStandIn(standIn core.PodID) {
	if d := t.deletionOf(t.cluster.Pod(standIn)); d != nil {
		t.cancelPrePull(d)
	}
	if _, pull := t.aheadPullOf(standIn); pull != nil {
		t.withdrawIfStandIn(standIn)
	}
}

// cancelPrePull ends the pull for a deletion. A real pod stays known until it is deleted; see [Tracker.listSpentPods].
func (t *Tracker) cancelPrePull(d *heldDeletion) {
	t.withdrawIfStandIn(d.prePullPod)
	d.prePullPod = ""
}

// listSpentPods returns the pre-pull pods that have their images, or for which no deletion waits.
func (t *Tracker) listSpentPods() []*corev1.Pod {
	var out []*corev1.Pod
	for kept, prePulls := range inspect.InOrder(t.prePullPods) {
		var d *heldDeletion
		if rollout := t.rollouts[t.keyOf[kept]]; rollout != nil {
			d = rollout.deletions[kept]
		}
		for id, ref := range inspect.InOrder(prePulls) {
			needed := d != nil && d.prePullPod == id && d.hold.Facts.PrePull != pullfirst.Succeeded && d.hold.Facts.PrePull != pullfirst.Skipped
			if pod := ref.Unpack(); !needed && pod.DeletionTimestamp == nil {
				out = append(out, pod)
			}
		}
	}
	return out
}

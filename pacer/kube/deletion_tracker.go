package kube

import (
	"cmp"
	"maps"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/internal/pullfirst"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

// deletionTracker follows each deletion that the webhook has held, from the mark on its pod to its release.
type deletionTracker struct {
	pods      *podState
	workloads *workloadState
	policies  *policyState
	deletions *deletionState
	pullers   *pullerTracker
}

const (
	// releasedFor is how long a release counts for a pod that is not deleted, because its rollout stands still. The webhook then
	// judges the deletion anew, since the node may have lost the images.
	releasedFor = time.Hour
	// wakeEvery is how often a DaemonSet's controller is woken while it could delete a released pod. It picks its pods at random, and
	// backs off when it picks one that is held.
	wakeEvery = 2 * time.Second
)

// advance implements [Tracker.Deletions].
func (t *deletionTracker) advance(now time.Time, out *Deletions) {
	for _, key := range t.deletions.keys(false) {
		rollout := t.deletions.rollouts[key]
		revision := t.heldRevision(key.Owner)
		if revision != rollout.revision {
			for _, d := range inOrder(rollout.deletions) {
				t.pullers.drop(d)
			}
			*rollout = heldRollout{revision: revision, revisedAt: now, deletions: map[core.PodID]*heldDeletion{}}
		}
		t.advanceRollout(now, key, rollout, out)
		if len(rollout.deletions)+len(t.deletions.marked[key]) == 0 && now.Sub(rollout.activeAt) > releasedFor {
			delete(t.deletions.rollouts, key)
		}
	}
}

// heldRevision returns the revision for which deletions of a workload may be held, or nothing.
func (t *deletionTracker) heldRevision(owner Owner) string {
	w := t.workloads.knownWorkload(owner)
	object := w.object()
	if object == nil || object.GetDeletionTimestamp() != nil || !t.policies.rules.pullsFirst(object, t.pods.namespace(owner.Namespace).object) {
		return ""
	}
	template, pods := TemplateOf(object)
	if pods == 0 {
		return ""
	}
	if w.digested != object {
		w.digested = object
		w.digest = Digest(template)
	}
	return w.digest
}

func (t *deletionTracker) advanceRollout(now time.Time, key heldKey, rollout *heldRollout, out *Deletions) {
	w := t.workloads.knownWorkload(key.Owner)
	marked := t.deletions.marked[key]
	var held []core.PodID
	for id, p := range inOrder(marked) {
		rollout.activeAt = now
		switch {
		case p.terminating, t.awaitsRollback(now, w, rollout, p, out):
		case !t.stillApplies(now, w, rollout, p):
			out.Marks = append(out.Marks, MarkChange{Pod: p.ref.Unpack()})
			t.forget(rollout, id)
		case p.mark.State == v1alpha1.DeletionReleased:
			t.adoptReleased(rollout, id, p)
		default:
			if d := t.hold(now, w, rollout, id, p); d != nil && d.ended == "" {
				held = append(held, id)
			}
		}
	}
	t.endHolds(now, key, rollout, held, out)
	t.mark(now, key, rollout, out)
	t.forgetDeleted(now, marked, rollout, out)
	if set, isDaemonSet := w.object().(*appsv1.DaemonSet); isDaemonSet {
		wakeDaemonSet(now, set, rollout, marked, out)
	}
}

// awaitsRollback reports whether a pod stays kept after a rollback, because its controller may still want to delete it. Removing the
// mark would wake that controller.
func (t *deletionTracker) awaitsRollback(now time.Time, w *trackedWorkload, rollout *heldRollout, p *markedPod, out *Deletions) bool {
	until := rollout.revisedAt.Add(pullfirst.AskedWithin)
	if !p.kept || rollout.revision == "" || p.mark.Revision == rollout.revision || !now.Before(until) {
		return false
	}
	pod := p.ref.Unpack()
	var own setRevision
	if set := t.workloads.sets[replicaSetOf(pod)]; set != nil {
		if set.Live <= set.Wanted && !set.unobserved {
			return false // its ReplicaSet deletes no pod any more
		}
		own = set.setRevision
	}
	waits := mayWantBack(w.object(), pod, own)
	if waits {
		out.RecheckAt = quota.Earlier(out.RecheckAt, until)
	}
	return waits
}

// stillApplies reports whether the mark of a pod is about the rollout that is under way.
func (t *deletionTracker) stillApplies(now time.Time, w *trackedWorkload, rollout *heldRollout, p *markedPod) bool {
	if rollout.revision == "" || p.mark.Revision != rollout.revision {
		return false
	}
	if p.mark.State == v1alpha1.DeletionReleased {
		return now.Sub(p.mark.WokenAt) < releasedFor
	}
	if w.deployment != nil {
		set := t.workloads.sets[replicaSetOf(p.ref.Unpack())]
		if set == nil || set.Live <= set.Wanted { // it wants the pod again
			return false
		}
	}
	return p.kept && !p.until.IsZero()
}

// hold returns the deletion of a kept pod, with the state of its pull. It is nil until the pod and its node are known.
func (t *deletionTracker) hold(now time.Time, w *trackedWorkload, rollout *heldRollout, id core.PodID, p *markedPod) *heldDeletion {
	kept := t.pods.byID[id]
	d := rollout.deletions[id]
	if d != nil && !d.hold.Since.Equal(p.mark.Since) { // the mark was removed, and the webhook has made a new one
		t.forget(rollout, id)
		d = nil
	}
	if kept == nil {
		return nil
	}
	if d == nil {
		d = &heldDeletion{hold: pullfirst.Hold{Risk: pullfirst.Risk(p.mark.Risk), Since: p.mark.Since, Until: p.until}}
		rollout.deletions[id] = d
	}
	rollout.overridden = rollout.overridden || ordersNow(w.override, p.mark.Since)
	if d.ended == "" {
		t.pullers.follow(now, rollout, d, kept, p.mark, func() (*corev1.PodSpec, core.NodeID) {
			spec := nextSpec(w.object(), kept.object())
			return spec, t.pullers.chooseNode(spec, kept, rollout)
		})
	}
	return d
}

// ordersNow reports whether an order releases at once what was held at some time.
func ordersNow(text string, since time.Time) bool {
	if text == "" {
		return false
	}
	order, err := v1alpha1.ParseOrder(text)
	return err == nil && order.Now && !order.At.Before(since.Truncate(time.Second))
}

// adoptReleased takes in a deletion that an earlier leader released.
func (t *deletionTracker) adoptReleased(rollout *heldRollout, id core.PodID, p *markedPod) {
	if rollout.deletions[id] == nil {
		d := &heldDeletion{hold: pullfirst.Hold{Since: p.mark.Since}, node: core.NodeID(p.mark.Node)}
		rollout.deletions[id] = d
		t.end(rollout, id, p, cmp.Or(core.Reason(p.mark.Reason), core.Budget))
	}
}

// endHolds ends the holds that are over.
func (t *deletionTracker) endHolds(now time.Time, key heldKey, rollout *heldRollout, held []core.PodID, out *Deletions) {
	marked := t.deletions.marked[key]
	w := t.workloads.knownWorkload(key.Owner)
	rule := pullfirst.Rollout{Together: key.Kind == deploymentKind && !key.drain}
	for _, id := range held {
		rule.Holds = append(rule.Holds, rollout.deletions[id].hold)
	}
	if rule.Together {
		rule.Unasked = w.surplusPods() - countFunc(marked, func(p *markedPod) bool { return !p.terminating })
	}
	reasons, recheckAt := rule.Ends(now)
	out.RecheckAt = quota.Earlier(out.RecheckAt, recheckAt)
	for i, id := range held {
		p := marked[id]
		switch {
		case rollout.overridden || ordersNow(p.override, p.mark.Since) || ordersNow(w.override, p.mark.Since):
			t.end(rollout, id, p, core.Override)
		case reasons[i] != "":
			t.end(rollout, id, p, reasons[i])
		}
	}
}

func (t *deletionTracker) end(rollout *heldRollout, id core.PodID, p *markedPod, reason core.Reason) {
	d := rollout.deletions[id]
	d.ended = reason
	if d.hold.Pull != pullfirst.Skipped { // its stand-in keeps the unit for the replacement
		t.pullers.drop(d)
	}
	if pod := p.ref.Unpack(); d.node != "" && OwnerOf(pod).Kind != daemonKind && (reason == core.Warm || reason == core.Budget) {
		rollout.prepared = append(rollout.prepared, &preparedNode{node: d.node, predecessor: id, name: pod.Name, revision: revisionOf(pod), requests: d.requests})
	}
}

// mark lists the pods whose marks are out of date.
func (t *deletionTracker) mark(now time.Time, key heldKey, rollout *heldRollout, out *Deletions) {
	failure, fails := firstFailure(key, rollout)
	if fails {
		out.Failing = append(out.Failing, failure)
	}
	for id, d := range inOrder(rollout.deletions) {
		p := t.deletions.marked[key][id]
		if p == nil || p.terminating {
			continue
		}
		next := MarkChange{Mark: p.mark, Failure: failure}
		next.Mark.Node = string(d.node)
		next.Mark.Failure = v1alpha1.FailedPull{}
		switch {
		case d.ended != "":
			next.Mark.State = v1alpha1.DeletionReleased
			next.Mark.Reason = string(d.ended)
			next.Mark.WokenAt = now.UTC()
		case d.hold.Pull == pullfirst.Failing:
			next.Mark.State = v1alpha1.DeletionFailing
			next.Failure = d.failing(key.Owner)
			if key.drain {
				next.Mark.Failure = v1alpha1.FailedPull{Image: string(d.failure.Image), Class: string(d.failure.Class)}
			}
		case fails && !key.drain && (key.Kind == deploymentKind || d.hold.Pull == pullfirst.Queued && !now.Before(d.hold.Until)):
			next.Mark.State = v1alpha1.DeletionFailing // it waits for the node that fails, and so has no deadline either
		case d.hold.Pull == pullfirst.Queued:
			next.Mark.State = v1alpha1.DeletionQueued
		default:
			next.Mark.State = v1alpha1.DeletionPulling
		}
		if d.ended == "" {
			out.Held[next.Mark.State]++
		}
		outdated := next.Mark.State != p.mark.State
		if key.drain && d.ended == "" {
			next.Until = d.hold.Until
			outdated = outdated || next.Mark.Node != p.mark.Node || next.Mark.Failure != p.mark.Failure || !next.Until.Truncate(time.Second).Equal(p.until)
		}
		if outdated {
			next.Pod = p.ref.Unpack()
			out.Marks = append(out.Marks, next)
		}
	}
}

func firstFailure(key heldKey, rollout *heldRollout) (FailingReplacement, bool) {
	var first core.PodID
	for id, d := range rollout.deletions {
		if d.ended == "" && d.hold.Pull == pullfirst.Failing && (first == "" || id < first) {
			first = id
		}
	}
	if first == "" {
		return FailingReplacement{}, false
	}
	return rollout.deletions[first].failing(key.Owner), true
}

// forgetDeleted drops the deletions whose pods have been deleted, or have lost their mark.
func (t *deletionTracker) forgetDeleted(now time.Time, marked map[core.PodID]*markedPod, rollout *heldRollout, out *Deletions) {
	for id, d := range inOrder(rollout.deletions) {
		p := marked[id]
		switch {
		case p != nil && !p.terminating:
		case d.ended == "" || d.hold.Pull != pullfirst.Skipped:
			t.pullers.drop(d)
			if p == nil || d.ended == "" {
				delete(rollout.deletions, id)
			}
		case p != nil: // the unit stays reserved while the pod exits
		case !d.goneAt.IsZero() && now.Sub(d.goneAt) >= pullfirst.ReplacedWithin:
			t.pullers.drop(d)
			delete(rollout.deletions, id)
		default:
			d.goneAt = cmp.Or(d.goneAt, now)
			out.RecheckAt = quota.Earlier(out.RecheckAt, d.goneAt.Add(pullfirst.ReplacedWithin))
		}
	}
}

// forget drops a deletion whose pod stays, together with the node that was prepared for its replacement.
func (t *deletionTracker) forget(rollout *heldRollout, id core.PodID) {
	if d := rollout.deletions[id]; d != nil {
		t.pullers.drop(d)
		delete(rollout.deletions, id)
	}
	rollout.prepared = slices.DeleteFunc(rollout.prepared, func(n *preparedNode) bool { return n.predecessor == id })
}

// wakeDaemonSet touches a released pod while the DaemonSet may delete another one.
func wakeDaemonSet(now time.Time, set *appsv1.DaemonSet, rollout *heldRollout, marked map[core.PodID]*markedPod, out *Deletions) {
	if int(set.Status.NumberUnavailable) >= daemonsAtOnce(set) {
		return // its next pod that becomes Ready wakes it
	}
	for _, id := range slices.Sorted(maps.Keys(rollout.deletions)) {
		p := marked[id]
		if p == nil || p.terminating || p.mark.State != v1alpha1.DeletionReleased {
			continue
		}
		due := quota.Later(rollout.wokenAt, p.mark.WokenAt).Add(wakeEvery)
		if now.Before(due) {
			out.RecheckAt = quota.Earlier(out.RecheckAt, due)
			return
		}
		rollout.wokenAt = now
		next := p.mark
		next.WokenAt = now.UTC()
		out.Marks = append(out.Marks, MarkChange{Pod: p.ref.Unpack(), Mark: next})
		return
	}
}

func countFunc[K comparable, V any](values map[K]V, counts func(V) bool) int {
	n := 0
	for _, value := range values {
		if counts(value) {
			n++
		}
	}
	return n
}

package kube

import (
	"cmp"
	"slices"
	"time"

	"github.com/pullpace/pace/internal/pullfirst"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

// replacementTracker tells the engine which gated pods replace pods whose deletion was held, and where they go.
type replacementTracker struct {
	pods         *podState
	workloads    *workloadState
	policies     *policyState
	deletions    *deletionState
	groupTracker *groupTracker
}

// preparedFor is how long a node waits for a replacement after its predecessor has gone. A Recreate Deployment creates none until the
// slowest of its pods has exited.
const preparedFor = 10 * time.Minute

// movedWithin is the same after an eviction. Meanwhile the capacity is not promised to other replacements.
const movedWithin = time.Minute

// advance implements [Tracker.Deletions].
func (t *replacementTracker) advance(now time.Time, out *Deletions) {
	for key, rollout := range t.deletions.rollouts {
		for _, n := range rollout.prepared {
			if p := t.deletions.marked[key][n.predecessor]; p == nil || p.terminating && t.overlaps(key) {
				n.freeSince = cmp.Or(n.freeSince, now)
			}
		}
		waitsFor := preparedFor
		if key.drain {
			waitsFor = movedWithin
		}
		rollout.prepared = slices.DeleteFunc(rollout.prepared, func(n *preparedNode) bool {
			return !n.freeSince.IsZero() && now.Sub(n.freeSince) > waitsFor
		})
	}
	var owners []Owner
	for owner := range t.deletions.gated {
		w := t.workloads.knownWorkload(owner)
		held := t.deletions.rollouts[heldKey{Owner: owner}] != nil || t.deletions.rollouts[heldKey{Owner: owner, drain: true}] != nil
		if held || w.mayAwait || w.deployment != nil && DeletesBeforeCreating(w.deployment) {
			owners = append(owners, owner)
		}
	}
	slices.SortFunc(owners, func(a, b Owner) int { return cmp.Compare(a.String(), b.String()) })
	for _, owner := range owners {
		t.place(now, owner, out)
	}
}

// overlaps reports whether a replacement may start while its predecessor still exits.
func (t *replacementTracker) overlaps(key heldKey) bool {
	d := t.workloads.knownWorkload(key.Owner).deployment
	return key.drain && key.Kind != statefulKind || d != nil && surges(d)
}

// place gives the oldest gated pods of a workload their nodes. The newest wait, one for each old pod that is still to go.
func (t *replacementTracker) place(now time.Time, owner Owner, out *Deletions) {
	var pods []*trackedPod
	for id := range inOrder(t.deletions.gated[owner]) {
		if p := t.pods.byID[id]; p != nil && !p.releasing && p.prepared == "" {
			pods = append(pods, p)
		}
	}
	slices.SortStableFunc(pods, func(a, b *trackedPod) int { return a.announced.Created.Compare(b.announced.Created) })
	kept, unasked := t.predecessors(owner)
	if kept+unasked > 0 {
		t.workloads.keepWorkload(owner).mayAwait = true
	}
	for i, p := range pods {
		askedBy := p.announced.Created.Add(pullfirst.AskedWithin)
		fromEnd := len(pods) - i
		awaits := fromEnd <= kept
		if !awaits && fromEnd <= kept+unasked && now.Before(askedBy) {
			awaits = true
			out.RecheckAt = quota.Earlier(out.RecheckAt, askedBy)
		}
		if !awaits {
			p.prepared = t.takeNode(heldKey{Owner: owner}, p)
		}
		if !awaits && p.prepared == "" {
			p.prepared = t.takeNode(heldKey{Owner: owner, drain: true}, p)
		}
		if awaits != p.awaitsPredecessor || p.prepared != "" {
			p.awaitsPredecessor = awaits
			t.groupTracker.translate(p)
		}
	}
}

// predecessors counts the old pods that new ones must wait for. A rolling update that deletes first creates a pod as soon as it has asked
// for the deletion of another, so while that one is kept, the new one would be an extra pod. unasked counts the deletions that the
// webhook may still hold.
func (t *replacementTracker) predecessors(owner Owner) (kept, unasked int) {
	w := t.workloads.knownWorkload(owner)
	if w.deployment == nil || recreates(w.deployment) || !t.policies.rules.pullsFirst(w.deployment, t.pods.namespace(owner.Namespace).object) {
		return 0, 0
	}
	marked := t.deletions.marked[heldKey{Owner: owner}]
	live := countFunc(marked, func(p *markedPod) bool { return !p.terminating })
	surplus := w.surplusPods()
	kept = min(live, surplus)
	if !surges(w.deployment) { // a pod that exits may still block its node by a host port, a volume or its anti-affinity
		kept += len(marked) - live
	}
	return kept, max(surplus-live, 0)
}

// takeNode returns the node that was prepared for a pod, or nothing.
func (t *replacementTracker) takeNode(key heldKey, p *trackedPod) core.NodeID {
	rollout := t.deletions.rollouts[key]
	if rollout == nil {
		return ""
	}
	i := slices.IndexFunc(rollout.prepared, func(n *preparedNode) bool {
		if key.Kind == statefulKind {
			return !n.freeSince.IsZero() && n.name == p.object().Name
		}
		return !n.freeSince.IsZero() && (!key.drain || n.revision == revisionOf(p.object()))
	})
	if i < 0 {
		return ""
	}
	node := rollout.prepared[i].node
	rollout.prepared = slices.Delete(rollout.prepared, i, i+1)
	return node
}

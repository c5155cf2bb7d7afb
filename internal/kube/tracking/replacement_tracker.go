package tracking

import (
	"cmp"
	"slices"
	"time"

	"github.com/pullpace/pace/internal/kube/ruleset"
	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/internal/pullfirst"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/quota"
)

// replacementTracker tells the engine which gated pods replace pods whose deletion was held, and where they go.
type replacementTracker struct {
	pods         *podState
	groups       *groupState
	workloads    *workloadState
	policies     *policyState
	deletions    *deletionState
	fit          *fitTracker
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
		replacedAtOnce := key.drain && !workload.Is[workload.Ordered](key.Kind)
		for _, n := range rollout.prepared {
			if p := t.deletions.marked[key][n.predecessor]; p == nil || p.finished || p.terminating && replacedAtOnce {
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
	var owners []workload.Owner
	for owner := range t.deletions.gated {
		w := t.workloads.knownWorkload(owner)
		held := t.deletions.rollouts[heldKey{Owner: owner}] != nil || t.deletions.rollouts[heldKey{Owner: owner, drain: true}] != nil
		if held || w.mayAwait || w.deployment != nil && workload.DeletesBeforeCreating(w.deployment) {
			owners = append(owners, owner)
		}
	}
	slices.SortFunc(owners, func(a, b workload.Owner) int { return cmp.Compare(a.String(), b.String()) })
	for _, owner := range owners {
		t.place(now, owner, out)
	}
}

// place gives the oldest gated pods of a workload their nodes. The newest wait, one for each old pod that is in the way.
func (t *replacementTracker) place(now time.Time, owner workload.Owner, out *Deletions) {
	var pods []*trackedPod
	for id := range inOrder(t.deletions.gated[owner]) {
		if p := t.pods.byID[id]; p != nil && !p.releasing && p.prepared == "" {
			pods = append(pods, p)
		}
	}
	if len(pods) == 0 {
		return
	}
	slices.SortStableFunc(pods, func(a, b *trackedPod) int { return a.announced.Created.Compare(b.announced.Created) })
	running, unasked := t.runningPredecessors(now, owner)
	exiting := t.exitingPredecessors(now, pods[len(pods)-1])
	var due []*trackedPod
	for i, p := range pods {
		askedBy := p.announced.Created.Add(pullfirst.AskedWithin)
		switch newer := len(pods) - i - 1; {
		case newer < len(running):
			t.announce(now, p, running[newer], out)
		case newer < len(running)+unasked && now.Before(askedBy):
			t.announce(now, p, pullfirst.Wait{For: pullfirst.OldPodRuns, Until: askedBy}, out)
		default:
			due = append(due, p)
		}
	}
	for i, p := range due {
		var wait pullfirst.Wait
		hasNode := t.takeNode(heldKey{Owner: owner}, p) || t.takeNode(heldKey{Owner: owner, drain: true}, p)
		if newer := len(due) - i - 1; !hasNode && newer < len(exiting) {
			wait = exiting[newer]
		}
		t.announce(now, p, wait, out)
	}
}

// announce tells the engine whether a pod waits, and where it goes.
func (t *replacementTracker) announce(now time.Time, p *trackedPod, wait pullfirst.Wait, out *Deletions) {
	awaits := wait.For != "" && !p.order.AtOnce
	if awaits {
		t.workloads.keepWorkload(p.owner()).mayAwait = true
		out.Waiting = append(out.Waiting, WaitingReplacement{Pod: p.object(), Wait: wait})
	}
	if awaits && wait.Until.After(now) {
		out.RecheckAt = quota.Earlier(out.RecheckAt, wait.Until)
	}
	if awaits != p.awaitsPredecessor || p.prepared != "" {
		p.awaitsPredecessor = awaits
		t.groupTracker.translate(p)
	}
}

// runningPredecessors returns a wait for each marked pod beside which a new one would be an extra pod. unasked counts the deletions
// that the webhook may still hold.
func (t *replacementTracker) runningPredecessors(now time.Time, owner workload.Owner) (waits []pullfirst.Wait, unasked int) {
	w := t.workloads.knownWorkload(owner)
	if !w.overlapsPods() || !ruleset.HoldsDeletions(t.policies.rules, w.deployment, t.pods.namespace(owner.Namespace).object) {
		return nil, 0
	}
	unasked = w.surplusPods()
	for _, p := range inOrder(t.deletions.marked[heldKey{Owner: owner}]) {
		if p.terminating || unasked == 0 {
			continue
		}
		unasked--
		switch askedBy := p.mark.WokenAt.Add(pullfirst.AskedWithin); {
		case !p.mark.Expires():
			waits = append(waits, pullfirst.Wait{For: pullfirst.OldPodKept})
		case p.mark.State != v1alpha1.DeletionReleased:
			waits = append(waits, pullfirst.Wait{For: pullfirst.OldPodKept, Until: p.until})
		case now.Before(askedBy):
			waits = append(waits, pullfirst.Wait{For: pullfirst.OldPodRuns, Until: askedBy})
		}
	}
	return waits, unasked
}

// exitingPredecessors returns a wait for each terminating pod that keeps a pod like next from a prepared node. It frees the nodes of
// the other terminating pods.
func (t *replacementTracker) exitingPredecessors(now time.Time, next *trackedPod) (waits []pullfirst.Wait) {
	rollout := t.deletions.rollouts[heldKey{Owner: next.owner()}]
	if rollout == nil || !t.workloads.knownWorkload(next.owner()).overlapsPods() {
		return nil
	}
	coming := t.comingTo(rollout, next)
	for _, n := range rollout.prepared {
		old := t.pods.byID[n.predecessor]
		if !n.freeSince.IsZero() || old == nil || !old.announced.Terminating {
			continue
		}
		until := old.object().DeletionTimestamp.Add(pullfirst.ExitsWithin)
		isBlocked := t.fit.blockedBy(old, next.object())
		if now.Before(until) && isBlocked(n.node, engine.Spare{}.Plus(next.requests, coming[n.node])) {
			waits = append(waits, pullfirst.Wait{For: pullfirst.OldPodExits, Until: until})
			continue
		}
		n.freeSince = now
		coming[n.node]++
	}
	return waits
}

// comingTo counts the replacements that each node is about to get, and that its free capacity does not show yet.
func (t *replacementTracker) comingTo(rollout *heldRollout, next *trackedPod) map[core.NodeID]int {
	coming := map[core.NodeID]int{}
	for _, n := range rollout.prepared {
		if !n.freeSince.IsZero() {
			coming[n.node]++
		}
	}
	for _, p := range t.groups.byID[next.group].pods {
		if p.countedOn == "" {
			coming[p.prepared]++
		}
	}
	return coming
}

// takeNode gives a pod the node that was prepared for it, and reports whether there was one.
func (t *replacementTracker) takeNode(key heldKey, p *trackedPod) bool {
	rollout := t.deletions.rollouts[key]
	if rollout == nil {
		return false
	}
	i := slices.IndexFunc(rollout.prepared, func(n *preparedNode) bool {
		if workload.Is[workload.Ordered](key.Kind) {
			return !n.freeSince.IsZero() && n.name == p.object().Name
		}
		return !n.freeSince.IsZero() && (!key.drain || n.revision == workload.RevisionOf(p.object()))
	})
	if i < 0 {
		return false
	}
	p.prepared = rollout.prepared[i].node
	rollout.prepared = slices.Delete(rollout.prepared, i, i+1)
	return true
}

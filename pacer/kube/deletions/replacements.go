package deletions

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
)

// preparedFor is how long a node waits for a replacement after its predecessor has gone. A Recreate Deployment creates none until the
// slowest of its pods has exited.
const preparedFor = 10 * time.Minute

// movedWithin is the same after an eviction. Meanwhile the capacity is not promised to other replacements.
const movedWithin = time.Minute

// advanceReplacements tells the engine which gated pods replace pods whose deletion was held, and where they go.
func (t *Tracker) advanceReplacements(now time.Time, out *Result) {
	for key, rollout := range t.rollouts {
		replacedAtOnce := key.drain && !workload.Is[workload.Ordered](key.Kind)
		for _, n := range rollout.prepared {
			if p := t.marked[key][n.predecessor]; p == nil || p.finished || p.terminating && replacedAtOnce {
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
	maps.DeleteFunc(t.awaiting, func(owner workload.Owner, _ bool) bool { return len(t.gated[owner]) == 0 })
	var owners []workload.Owner
	for owner := range t.gated {
		deletesFirst := workload.Is[workload.Replicated](owner.Kind) && workload.DeletesBeforeCreating(t.cluster.Workload(owner).Object)
		held := t.rollouts[heldKey{Owner: owner}] != nil || t.rollouts[heldKey{Owner: owner, drain: true}] != nil
		if held || deletesFirst || t.awaiting[owner] {
			owners = append(owners, owner)
		}
	}
	slices.SortFunc(owners, func(a, b workload.Owner) int { return cmp.Compare(a.String(), b.String()) })
	for _, owner := range owners {
		t.placeGatedPods(now, owner, out)
	}
}

// placeGatedPods gives the oldest gated pods of a workload their nodes. The newest wait, one for each old pod that is in the way.
func (t *Tracker) placeGatedPods(now time.Time, owner workload.Owner, out *Result) {
	var pods []Pod
	for id := range inspect.InOrder(t.gated[owner]) {
		if p := t.cluster.Pod(id); p != nil && !p.IsReleasing() && p.PreparedNode() == "" {
			pods = append(pods, p)
		}
	}
	if len(pods) == 0 {
		return
	}
	slices.SortStableFunc(pods, func(a, b Pod) int { return a.Announced().Created.Compare(b.Announced().Created) })
	running, unasked := t.awaitRunningPods(now, owner)
	exiting := t.awaitExitingPods(now, pods[len(pods)-1])
	var due []Pod
	for i, p := range pods {
		askedBy := p.Announced().Created.Add(pullfirst.AskedWithin)
		switch newer := len(pods) - i - 1; {
		case newer < len(running):
			t.placeGatedPod(now, p, "", running[newer], out)
		case newer < len(running)+unasked && now.Before(askedBy):
			t.placeGatedPod(now, p, "", pullfirst.Wait{For: pullfirst.OldPodRuns, Until: askedBy}, out)
		default:
			due = append(due, p)
		}
	}
	for i, p := range due {
		var wait pullfirst.Wait
		node := t.claimPreparedNode(heldKey{Owner: owner}, p)
		if node == "" {
			node = t.claimPreparedNode(heldKey{Owner: owner, drain: true}, p)
		}
		if newer := len(due) - i - 1; node == "" && newer < len(exiting) {
			wait = exiting[newer]
		}
		t.placeGatedPod(now, p, node, wait, out)
	}
}

// placeGatedPod tells the engine whether a pod waits, and where it goes.
func (t *Tracker) placeGatedPod(now time.Time, p Pod, node core.NodeID, wait pullfirst.Wait, out *Result) {
	if !t.queue.PlaceGatedPod(p.ID(), node, wait.For != "") {
		return
	}
	t.awaiting[p.Owner()] = true
	out.Waiting = append(out.Waiting, WaitingReplacement{Pod: p.Object(), Wait: wait})
	if wait.Until.After(now) {
		out.RecheckAt = quota.Earlier(out.RecheckAt, wait.Until)
	}
}

// awaitRunningPods returns a wait for each marked pod beside which a new one would be an extra pod. unasked counts the deletions
// that the webhook may still hold.
func (t *Tracker) awaitRunningPods(now time.Time, owner workload.Owner) (waits []pullfirst.Wait, unasked int) {
	w := t.cluster.Workload(owner)
	replicated, isReplicated := workload.As[workload.Replicated](w.Object)
	if !isReplicated || replicated.Recreates() || !ruleset.HoldsDeletions(t.cluster.Rules(), w.Object, t.cluster.Namespace(owner.Namespace)) {
		return nil, 0
	}
	unasked = replicated.CountUnwantedPods(w.ReplicaSets)
	for _, p := range inspect.InOrder(t.marked[heldKey{Owner: owner}]) {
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

// awaitExitingPods returns a wait for each terminating pod whose replacement, a pod like next, finds no node before some old pod has
// exited. It frees the nodes of the other terminating pods.
func (t *Tracker) awaitExitingPods(now time.Time, next Pod) (waits []pullfirst.Wait) {
	rollout := t.rollouts[heldKey{Owner: next.Owner()}]
	if rollout == nil || !workload.OverlapsPods(t.cluster.Workload(next.Owner()).Object) {
		return nil
	}
	coming := t.countComingPods(rollout, next)
	blockedUntil := t.blockedByExitingPods(now, next)
	for _, n := range rollout.prepared {
		old := t.cluster.Pod(n.predecessor)
		if !n.freeSince.IsZero() || old == nil || !old.Announced().Terminating {
			continue
		}
		until := func(node core.NodeID) time.Time {
			return blockedUntil(node, engine.Spare{}.Plus(next.Requests(), coming[node]))
		}
		if deadline := until(n.node); !deadline.IsZero() {
			var other core.NodeID
			if len(waits) == 0 { // otherwise an earlier search has found no free node
				other = t.otherNodeFor(old, next)
			}
			if other == "" || !until(other).IsZero() {
				waits = append(waits, pullfirst.Wait{For: pullfirst.OldPodExits, Until: deadline})
				continue
			}
			t.redirect(rollout, n, old, next, other)
		}
		n.freeSince = now
		coming[n.node]++
	}
	return waits
}

// blockedByExitingPods returns a test that tells until when the terminating pods of its workload may keep a pod from a node, or zero.
// promised is as for [Tracker.blockedBy].
func (t *Tracker) blockedByExitingPods(now time.Time, next Pod) func(node core.NodeID, promised engine.Spare) time.Time {
	type exit struct {
		blocks func(core.NodeID, engine.Spare) bool
		by     time.Time
	}
	var exits []exit
	for p := range t.cluster.PodsOf(next.Owner()) {
		if p.PullsFor() != nil || !p.Announced().Terminating {
			continue
		}
		if old := p.Object(); old.DeletionTimestamp != nil && !inspect.Finished(old) && now.Before(old.DeletionTimestamp.Add(pullfirst.ExitsWithin)) {
			exits = append(exits, exit{blocks: t.blockedBy(p, next.Object()), by: old.DeletionTimestamp.Add(pullfirst.ExitsWithin)})
		}
	}
	return func(node core.NodeID, promised engine.Spare) (until time.Time) {
		for _, e := range exits {
			if e.by.After(until) && e.blocks(node, promised) {
				until = e.by
			}
		}
		return until
	}
}

// otherNodeFor returns the best node for a replacement whose prepared node is blocked, or "". The choice of its hold may be outdated: a
// ReplicaSet asks for several deletions in turn, and each hold reserves a node, but only one of those pods goes first.
func (t *Tracker) otherNodeFor(old, next Pod) core.NodeID {
	if t.cluster.Node(old.Announced().Node) == nil {
		return ""
	}
	replacement := &trackedReplacement{preview: ruleset.Preview{Pod: next.Object()}}
	m := t.moveInRollout(old, replacement)
	if m.mayNeedOwnNode() {
		return ""
	}
	return t.chooseNode(m, pullfirst.Always, replacement)
}

// redirect gives the replacement of a pod another node. If that was prepared for a later replacement, the two swap. If it lacks the images,
// the replacement is left to the engine and the scheduler like any pod that pulls.
func (t *Tracker) redirect(rollout *heldRollout, n *preparedNode, old, next Pod, to core.NodeID) {
	later := slices.IndexFunc(rollout.prepared, func(other *preparedNode) bool { return other.node == to && other.freeSince.IsZero() })
	ahead := rollout.ahead.pulls[to]
	switch {
	case later >= 0:
		rollout.prepared[later].node = n.node
		rollout.prepared[later].requests = next.Requests()
	case ahead != nil && ahead.progress == pullfirst.Succeeded:
	case !t.workloadImagesOf(old).hasAll(to, inspect.Pulls(&next.Object().Spec)):
		to = ""
	}
	n.node = to
	n.requests = next.Requests()
}

// countComingPods counts the replacements that each node is about to get, and that its free capacity does not show yet.
func (t *Tracker) countComingPods(rollout *heldRollout, next Pod) map[core.NodeID]int {
	coming := map[core.NodeID]int{}
	for _, n := range rollout.prepared {
		if !n.freeSince.IsZero() {
			coming[n.node]++
		}
	}
	for p := range t.cluster.PodsOf(next.Owner()) {
		if p.PreparedNode() != "" && p.Announced().Group == next.Announced().Group && p.Object().Spec.NodeName == "" {
			coming[p.PreparedNode()]++
		}
	}
	return coming
}

// claimPreparedNode returns the node that was prepared for a pod, if any. No other pod gets it afterwards.
func (t *Tracker) claimPreparedNode(key heldKey, p Pod) core.NodeID {
	rollout := t.rollouts[key]
	if rollout == nil {
		return ""
	}
	i := slices.IndexFunc(rollout.prepared, func(n *preparedNode) bool {
		if workload.Is[workload.Ordered](key.Kind) {
			return !n.freeSince.IsZero() && n.name == p.Object().Name
		}
		return !n.freeSince.IsZero() && (!key.drain || n.revision == workload.RevisionOf(p.Object()))
	})
	if i < 0 {
		return ""
	}
	node := rollout.prepared[i].node
	rollout.prepared = slices.Delete(rollout.prepared, i, i+1)
	return node
}

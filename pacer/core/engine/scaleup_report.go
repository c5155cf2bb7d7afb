package engine

import (
	"cmp"
	"slices"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/scaleup"
	"github.com/pullpace/pace/pacer/core/engine/internal/supply"
)

// findUnguarded finds the pools in which pods without a gate wait for new nodes while pulls are short. It returns the pods that no
// decision has counted yet.
func (t *turn) findUnguarded() map[core.PoolID][]UnguardedPods {
	var passed map[core.PoolID][]UnguardedPods
	for _, g := range t.cluster.groupsThatAre(withoutNodes) {
		if len(g.unschedulable) == 0 {
			continue
		}
		pool := t.growing[g.Pool]
		if pool != nil && pool.record.State == scaleup.Unanswered {
			pool.seen.Coming = pool.seen.Coming || t.cluster.nodesComing(g)
		}
		short := t.shortAccountOf(g)
		if short == nil || !t.getsNodes(g) {
			continue
		}
		waiting, fresh := t.awaitingNodes(g)
		if waiting == 0 {
			continue
		}
		pool = t.growingPool(g.Pool)
		pool.seen.Ungated = true
		pool.record.Account = cmp.Or(pool.record.Account, short.account.ID)
		if len(fresh) == 0 {
			continue
		}
		reason := t.cluster.whyUnguarded(g)
		if pool.record.ReleasesMarked() {
			reason = cmp.Or(reason, scaleup.NoNodeCame)
		}
		if reason == "" && t.unbound.pending.replacementsFillANode(g) {
			reason = scaleup.AmongReplacements
		}
		if passed == nil {
			passed = map[core.PoolID][]UnguardedPods{}
		}
		passed[g.Pool] = append(passed[g.Pool], UnguardedPods{Reason: cmp.Or(reason, scaleup.ReleasedEarlier), Pods: len(fresh), Workload: g.Workload})
		t.unguarded = append(t.unguarded, fresh...)
	}
	return passed
}

// awaitingNodes counts the unschedulable pods of a group that may still get a new node, and lists those not reported yet.
func (t *turn) awaitingNodes(g *group) (waiting int, fresh []*pod) {
	for _, p := range g.unschedulable {
		hasItsNode := p.node.Get() != nil || p.promisedNode != nil
		if hasItsNode || t.cluster.parked(p, t.snapshot.prices.now) {
			continue
		}
		waiting++
		if !p.reported {
			fresh = append(fresh, p)
		}
	}
	return waiting, fresh
}

// getsNodes reports whether an autoscaler serves the pool of a group, or somebody has lately added a node to it.
func (t *turn) getsNodes(g *group) bool {
	return t.cluster.addsNodes(g) || t.now.Sub(t.cluster.lastJoined(g.Pool)) < scaleup.NodeWithin
}

// shortAccountOf returns an account of a group that cannot serve all pulls that are expected, or nil.
func (t *turn) shortAccountOf(g *group) *accountState {
	isShort := func(account *account) bool {
		a := t.snapshot.of(account)
		return a.limitsNewNodes() && (a.supply.State != supply.Limited || !a.supply.Covers(a.ofPods.Units, 0))
	}
	for _, u := range t.cluster.uses(g) {
		if i := slices.IndexFunc(u.accounts, isShort); i >= 0 {
			return t.snapshot.of(u.accounts[i])
		}
	}
	return nil
}

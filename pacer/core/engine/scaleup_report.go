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
func (cy *cycle) findUnguarded() map[core.PoolID][]UnguardedPods {
	var passed map[core.PoolID][]UnguardedPods
	for _, g := range cy.cluster.groupsThatAre(withoutNodes) {
		if len(g.unschedulable) == 0 {
			continue
		}
		pool := cy.growing[g.Pool]
		if pool != nil && pool.record.State == scaleup.Unanswered {
			pool.seen.Coming = pool.seen.Coming || cy.cluster.nodesComing(g)
		}
		short := cy.shortAccountOf(g)
		if short == nil || !cy.getsNodes(g) {
			continue
		}
		waiting, fresh := cy.awaitingNodes(g)
		if waiting == 0 {
			continue
		}
		pool = cy.growingPool(g.Pool)
		pool.seen.Ungated = true
		pool.record.Account = cmp.Or(pool.record.Account, short.account.ID)
		if len(fresh) == 0 {
			continue
		}
		reason := cy.cluster.whyUnguarded(g)
		if pool.record.ReleasesMarked() {
			reason = cmp.Or(reason, scaleup.NoNodeCame)
		}
		if reason == "" && cy.unbound.pending.replacementsFillANode(g) {
			reason = scaleup.AmongReplacements
		}
		if passed == nil {
			passed = map[core.PoolID][]UnguardedPods{}
		}
		passed[g.Pool] = append(passed[g.Pool], UnguardedPods{Reason: cmp.Or(reason, scaleup.ReleasedEarlier), Pods: len(fresh), Workload: g.Workload})
		cy.unguarded = append(cy.unguarded, fresh...)
	}
	return passed
}

// awaitingNodes counts the unschedulable pods of a group that may still get a new node, and lists those not reported yet.
func (cy *cycle) awaitingNodes(g *group) (waiting int, fresh []*pod) {
	for _, p := range g.unschedulable {
		hasItsNode := p.node.Get() != nil || p.promisedNode != nil
		if hasItsNode || cy.cluster.parked(p, cy.snapshot.prices.now) {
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
func (cy *cycle) getsNodes(g *group) bool {
	return cy.cluster.addsNodes(g) || cy.now.Sub(cy.cluster.lastJoined(g.Pool)) < scaleup.NodeWithin
}

// shortAccountOf returns an account of a group that cannot serve all pulls that are expected, or nil.
func (cy *cycle) shortAccountOf(g *group) *accountState {
	isShort := func(account *account) bool {
		a := cy.snapshot.of(account)
		return a.limitsNewNodes() && (a.supply.State != supply.Limited || !a.supply.Covers(a.ofPods.Units, 0))
	}
	for _, u := range cy.cluster.uses(g) {
		if i := slices.IndexFunc(u.accounts, isShort); i >= 0 {
			return cy.snapshot.of(u.accounts[i])
		}
	}
	return nil
}

package engine

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/plan"
)

// Some workloads delete a pod before they create its replacement. While such a deletion is held, a pod of a pinned group stands
// for it, and its release lets a node pull the replacement's images. The replacement then goes to that node.

// replacementWithin is how long after such a pull the replacement usually starts: the default grace period of the old pod, and as
// much again.
const replacementWithin = time.Minute

// notePulledFirst takes in that a node has the images for a held deletion. Call it before the pulls of the pod end.
func (c *cluster) notePulledFirst(now time.Time, g *group, p *pod) {
	if len(p.pulls) > 0 {
		g.pulledFirst++
		g.pastPulls = max(g.pastPulls, g.pulledFirst) // these pods do not stay, so the canaries are never there at once
	}
	for _, u := range c.uses(g) {
		if !u.always {
			continue
		}
		for _, a := range u.accounts {
			a.headDueUntil = now.Add(replacementWithin)
		}
	}
}

// releasePrepared releases replacements to the nodes that have pulled first for them. No constraint applies: their pulls have
// waited already, and their predecessors are deleted.
func (cy *cycle) releasePrepared(c *candidate) {
	g := c.group
	if g.prepared == 0 {
		return
	}
	sent := map[*node]int{}
	for _, p := range g.held.matching(func(p *pod) bool { return p.prepared != nil && !p.foreignGate && !p.releaseNow }) {
		n := cy.cluster.nodes.find(p.prepared.ID)
		if n == nil || cy.releasable(c) <= 0 {
			continue
		}
		r := Release{Group: g.ID, Count: 1, Reason: core.Warm, Pods: []core.PodID{p.id}, Unpacked: true}
		if missingOn(n, cy.cluster.uses(g)) { // there was no pre-pull, and its quota is reserved instead
			r.Reason = core.Budget
		}
		// A volume may tie the pod to the node of its sibling, which only the scheduler knows.
		if !g.Stateful || !cy.hasNodeWithFewer(g, g.revision.owner.siblingsOn(n)+sent[n], sent) {
			r.Rank = g.rankBeside(g.revision.siblingsOn(n) + sent[n])
			r.Node = n.ID
			r.Nodes = []core.NodeID{n.ID}
			r.Nominate = true
			cy.snapshot.send(g, n)
			sent[n]++
			c.placed++
		}
		cy.addRelease(c, r)
		c.granted++
		c.stillHeld--
	}
}

// hasNodeWithFewer reports whether a node with capacity has fewer pods of a group's workload. sent are those that this cycle has added.
func (cy *cycle) hasNodeWithFewer(g *group, pods int, sent map[*node]int) bool {
	if pods == 0 {
		return false
	}
	for n := range cy.cluster.nodes.each(cy.cluster.nodesWithCapacity(g.Pool, g.Size).all) {
		if cy.snapshot.usable(n) && cy.snapshot.takes(n, g.Size) > 0 && g.revision.owner.siblingsOn(n)+sent[n] < pods {
			return true
		}
	}
	return false
}

// prePullPods counts the pods that pull for held deletions now. A stand-in that got no pod only keeps a unit for the replacement.
//
// A DaemonSet asks for the deletion of all its pods, because after each denial it picks another. If all those nodes pulled, a registry
// that fails would get the attempts of 100 nodes where the rollout alone makes those of one.
func (g *group) prePullPods() int {
	return g.bound.count(func(p *pod) bool { return p.phase == PodBound && p.nodeExists() })
}

// prePullWaitsForProbe reports whether the pull for a held deletion waits for a probe. The webhook may have held the deletion because
// its own probe found no quota. Far from the limit, only a probe that is due already is worth the wait: another follows 5 s after each
// pull, and would delay every pod of a StatefulSet.
func (cy *cycle) prePullWaitsForProbe(c *candidate, a *accountState) bool {
	isFar := a.usable && plan.Headroom(cy.snapshot.free(a, core.ClassNodeCritical), a.ledger.Limit()) > 0
	if isFar && a.ledger.NextProbe(true, probeJitter).After(cy.now) {
		return false
	}
	return cy.waitsForProbe(c, a)
}

package engine

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
)

// Where an empty account throttles HEAD requests (see heads.go), its last unit is spent last: after the pods that only need
// the account not to be empty.
//
// Example: 55 workloads of 8 pods roll out on 100 pulls. 99 pulls start all 392 pods of 49 workloads, and half of the
// next. If the 100th went at once, only the 100 pods that pull would start.

// nextPodsWithin is how long the last unit is kept for the next pods of a rollout or of the scheduler. A rollout that is
// stuck must not keep it for ever.
const nextPodsWithin = 5 * time.Minute

// keepsLastUnit reports whether spending that many units would empty an account while pods still have to send a HEAD.
func (cy *cycle) keepsLastUnit(a *accountState, units core.Units) bool {
	if units >= a.ceiling {
		return false // no wait would leave a unit beside these
	}
	outlook := cy.snapshot.headOutlook(a)
	if !outlook.NeedsQuota || outlook.Finally-a.used > units {
		return false
	}
	if cy.now.Before(a.account.headDueUntil) {
		cy.wakeAt(a.account.headDueUntil)
		return true
	}
	return slices.ContainsFunc(cy.cluster.sortedGroups(), func(g *group) bool { return cy.awaitsHeads(g, a) })
}

// awaitsHeads reports whether pods of a group are about to send a HEAD to an account without a pull of their own.
func (cy *cycle) awaitsHeads(g *group, a *accountState) bool {
	if (g.Pinned && !g.PullsFirst) || g.startingPods()+g.podsToCome() == 0 {
		return false
	}
	always := false
	joins := false
	for _, u := range cy.cluster.uses(g) {
		if slices.Contains(u.accounts, a.account) && cy.snapshot.headNeedsQuota(u.image, a) {
			always = always || u.always
			joins = cy.snapshot.headOutlook(a).Proven
		}
	}
	switch {
	case g.PullsFirst:
		// Each replacement asks again for the image that was pulled for it.
		prePulls := func(standIn *pod) bool { return !cy.snapshot.wastesPrePull(standIn) }
		return always && (g.prePullPods() > 0 || slices.ContainsFunc(g.held.pods, prePulls))
	case (always || joins) && joinsPulls(g):
		return true
	case !always:
		return false
	case len(g.held.pods) > 0 && cy.goesWithoutPull(cy.candidateOf(g.ID)):
		return true
	}
	return cy.startsOnWarmNodes(g)
}

// joinsPulls reports whether a pod of the group waits for the pull of another, or is on its way to do so. A kubelet that
// pulls one image at a time sends its HEAD only after that pull.
func joinsPulls(g *group) bool {
	for n, pods := range g.inbound {
		if pods > 1 || n.pullingSince(g) != stamp.Never {
			return true
		}
	}
	return slices.ContainsFunc(g.bound.pods, func(p *pod) bool {
		return len(p.failures) == 0 && slices.ContainsFunc(p.pulls, func(running *pull) bool { return running.pods[0] != p })
	})
}

// goesWithoutPull reports whether this cycle has released pods of a candidate that cause no pull, or can still do so.
func (cy *cycle) goesWithoutPull(c *candidate) bool {
	if c.granted > c.paid {
		return true
	}
	s := c.targets
	if s == nil || c.group.Paused || cy.mayStart(c) <= 0 || s.plan.ToPlace <= s.plan.Pulls {
		return false
	}
	if cy.revisionStops(c.group.revision) {
		return false
	}
	return s.chooseWarm(s.plan.BelowShare) != nil
}

// startsOnWarmNodes reports whether pods of a group are starting on nodes that have its images, or soon will: they are on
// their way, or the rollout creates them as soon as earlier ones are ready.
func (cy *cycle) startsOnWarmNodes(g *group) bool {
	until := g.heldSince.Add(nextPodsWithin)
	if !cy.now.Before(until) {
		return false
	}
	starts := slices.ContainsFunc(g.bound.pods, func(p *pod) bool { return len(p.pulls) == 0 && len(p.failures) == 0 })
	unplaced := len(g.unbound.pods) > len(g.unschedulable)+g.inboundPods()
	more := g.More > 0 && len(g.held.pods) == 0
	for n := range cy.cluster.nodes.each(cy.cluster.nodesHavingImages(nil, g, cy.cluster.uses(g), true)) {
		if starts {
			break
		}
		starts = g.inbound[n] > 0 || ((unplaced || more) && cy.snapshot.capacityOn(g, n, g.revision.podsOn(n)) > 0)
	}
	if starts {
		cy.wakeAt(until)
	}
	return starts
}

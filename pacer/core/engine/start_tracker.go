package engine

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/learner"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// expectStart reserves the start of a bound pod from an image that its node has, or pulls for another pod. On CRI-O each such
// request is a pull, and is booked as one.
func (t *pullTracker) expectStart(now time.Time, key pullKey, u *use, p *pod) {
	a := key.account
	if a == nil || key.node.AlwaysCosts || p.startFrom(u.image) >= 0 || p.failureOf(u.image) != nil {
		return
	}
	running := key.find()
	if (running == nil && !u.always) || (running != nil && running.pods[0] == p) {
		return
	}
	g := p.group.Get()
	charge := t.cluster.pricesAt(now).startChargeOf(g, u, a)
	if !charge.counts() {
		return
	}
	start := reservedStart{image: u.image, account: a, claimID: t.newClaimID(key)}
	p.starts = append(p.starts, start)
	a.ledger.Set(now, start.claimID, quota.Claim{Units: charge.price, Ungated: !p.wasReleased(), By: g.Workload, Again: u.always, Start: true})
	if charge.measured && !t.cluster.replacing {
		a.startRate.Take(now)
	}
}

// startFrom returns the index of the start that is reserved for an image of a pod, or -1.
func (p *pod) startFrom(image core.Image) int {
	return slices.IndexFunc(p.starts, func(s reservedStart) bool { return s.image == image })
}

// endStart closes the start of a pod from an image. It returns false if none was reserved.
func (p *pod) endStart(now time.Time, image core.Image, outcome quota.Outcome) bool {
	i := p.startFrom(image)
	if i < 0 {
		return false
	}
	p.starts[i].account.ledger.Close(now, p.starts[i].claimID, outcome)
	p.starts = slices.Delete(p.starts, i, i+1)
	return true
}

// measuresStarts reports whether the rate of starts is measured. It is not if the ledger charges them. On a long quota it is not
// either: a throttled start shows there that the quota is exhausted; see heads.go.
func (a *account) measuresStarts() bool {
	return a.Learn && !a.ledger.Shares() && a.ledger.PerStart() == 0 && a.ledger.Window() <= quota.ShortWindow
}

// measuredStartRate returns what is measured of the starts of an account, or nil.
func (a *account) measuredStartRate(now time.Time) *feedback.StartRate {
	if rate, known := a.startRate.Limit(now); known && a.measuresStarts() {
		return new(rate)
	}
	return nil
}

// startRateApplies reports whether a measured rate bounds the starts of a group.
func (a *account) startRateApplies(now time.Time, g *group) bool {
	rate, known := a.startRate.Limit(now)
	return known && a.measuresStarts() && rate.AppliesTo(g.tenant())
}

// tenant returns the namespace of a group that has pull secrets. The registry may throttle these credentials alone.
func (g *group) tenant() string {
	if g.Login == "" {
		return ""
	}
	return g.Namespace
}

// learnFromStart takes in that the registry has answered a start. reserved says that it was counted when its pod was bound.
func (a *account) learnFromStart(now time.Time, g *group, reserved bool) {
	if !a.measuresStarts() {
		return
	}
	if !reserved && a.startRateApplies(now, g) {
		a.startRate.Take(now)
	}
	a.startRate.Served(now, g.tenant(), a.awaited)
}

// learnFromThrottledStart takes in that the registry has answered a start with 429.
func (a *account) learnFromThrottledStart(p *pod, f *PullFailed) {
	if a.measuresStarts() {
		paced := p.waitedForQuota() && p.startFrom(f.Image) >= 0
		a.startRate.Throttled(learner.ThrottledStart{
			Node: p.node.Name(), Tenant: p.group.Get().tenant(), ReleasedAt: p.boundSince().Time(), FailedAt: f.At, Paced: paced,
		})
	}
}

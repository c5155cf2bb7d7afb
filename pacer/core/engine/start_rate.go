package engine

import (
	"time"

	"github.com/pullpace/pace/pacer/core/engine/internal/learner"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// measuresStarts reports whether the rate of starts is measured. It is not if the ledger charges them. On a long quota it is not
// either: a throttled start shows there that the quota is exhausted; see heads.go.
func (a *account) measuresStarts() bool {
	window := a.ledger.Window()
	return a.Learn && !a.ledger.Shares() && a.ledger.PerStart() == 0 && (window == 0 || quota.IsShort(window))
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

// learnFromThrottledStart takes in that the registry has answered a start with 429. paced says that the measured rate had allowed it.
func (a *account) learnFromThrottledStart(p *pod, f *PullFailed, paced bool) {
	if a.measuresStarts() {
		a.startRate.Throttled(learner.ThrottledStart{
			Node: p.node.Name(), Tenant: p.group.Get().tenant(), ReleasedAt: p.boundSince().Time(), FailedAt: f.At, Paced: paced,
		})
	}
}

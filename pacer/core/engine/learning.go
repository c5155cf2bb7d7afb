package engine

import (
	"time"

	"github.com/pullpace/pace/pacer/core/engine/internal/learner"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// longestStall is how long an announced pull counts. After that its end was probably lost.
const longestStall = time.Hour

// longestForeignWait bounds a Retry-After for credentials that are not those of the account. A measured limit may come to
// apply to all tenants, and they must not wait longer than a kubelet does after its second failure.
const longestForeignWait = 20 * time.Second

// manyPulls returns how many pulls in flight may slow each other down in this cluster.
func (c *cluster) manyPulls() int {
	return learner.Many(len(c.nodes.byIndex) - len(c.nodes.freeIndexes))
}

// learns reports whether the limit of an account is measured. Headers and declared limits win over that. Behind a mirror
// nothing is measured, because Pace cannot tell which pulls reach the registry.
func (a *account) learns(now time.Time) bool {
	return a.Learn && !a.ledger.Shares() && a.Settings.Fixed == nil && a.ledger.Limit() <= 0 && a.ledger.Unlimited(now)
}

// learnedLimit returns what is measured of an account, or nil.
func (a *account) learnedLimit(now time.Time) *feedback.LearnedLimit {
	if limit, known := a.learner.Limit(now); known && a.learns(now) {
		return new(limit)
	}
	return nil
}

// learnFromFailure takes in the first failed attempt of a pull. Later ones come from the kubelet's back-off, which no bound
// paces. attempt is nil if the kubelet has not announced it.
func (a *account) learnFromFailure(now time.Time, running *pull, p *pod, f PullFailed, attempt *announcedPull) {
	throttled := f.Class == feedback.Throttled
	if !a.learns(now) || !(throttled || (f.Class.OfRoute() && !a.history.FailsAtRandom(a.pullingNodes))) {
		return
	}
	failure := learner.Failure{
		Node:       running.key.node.ID,
		BeganAt:    running.startedAt.Time(),
		FailedAt:   f.At,
		Throttled:  throttled,
		RetryAfter: f.RetryAfter,
	}
	if attempt != nil {
		failure.Announced = true
		failure.Beside = a.pullingNodes + a.endedPulls - attempt.endedBefore
	}
	if g := p.group.Get(); throttled && g != nil && g.Login != "" {
		failure.Tenant = g.Namespace
	}
	a.learner.Failed(failure)
}

// learnFromProbe takes in the Retry-After of a throttled probe. containerd leaves that header out of the error of a pull, so
// the probe that follows a throttled pull is where Pace sees it. The wait is bounded, because the nodes may have credentials
// that the probe lacks.
func (a *account) learnFromProbe(now time.Time, answer quota.Observation) {
	if answer.Status == 429 && a.learns(now) {
		a.learner.ProbeThrottled(now, min(answer.Header.RetryAfter, longestForeignWait))
	}
}

// limitApplies reports whether a learned limit applies to the pods of a group. g may be nil.
func limitApplies(limit *feedback.LearnedLimit, g *group) bool {
	if limit == nil || limit.OnlyFor == "" {
		return limit != nil
	}
	return g != nil && limit.OnlyFor == g.Namespace && (g.Login != "" || limit.Strain == feedback.StrainSlow)
}

// learnFromSuccess takes in a pull that has ended. Call it before the pull is unlinked.
func (a *account) learnFromSuccess(now time.Time, running *pull) {
	if !a.learns(now) || running.wasPresent {
		return
	}
	limit, _ := a.learner.Limit(now)
	if !limitApplies(&limit, running.pods[0].group.Get()) {
		return
	}
	a.learner.Served(now, learner.Pull{Took: running.took, Retried: running.failedOnce}, a.awaited || len(a.pulls) >= limit.InFlight)
}

// tellsOfRegistry reports whether the speed of a pull is evidence. That of a pre-pull is not, or Pace would keep its own
// suspicion alive.
func (p *pull) tellsOfRegistry(by *pod) bool {
	g := by.group.Get()
	return g != nil && !g.prePulls() && !p.wasPresent && !(p.fromPeer && p.key.account.ledger.Shares())
}

// learnFromTransfer takes in how fast a pull was. Other pulls of the image for that namespace have a known size from now on.
func (c *cluster) learnFromTransfer(now time.Time, running *pull, p *pod, seen PullSeen) {
	a := running.key.account
	if !a.learns(now) || !running.tellsOfRegistry(p) || seen.Bytes <= 0 || seen.Took <= 0 {
		return
	}
	g := p.group.Get()
	g.revision.noteSize(seen.Image, seen.Bytes)
	t := learner.Transfer{Node: running.key.node.ID, Namespace: g.Namespace, Image: seen.Image, Bytes: seen.Bytes, Took: seen.Took, Load: a.pullingNodes}
	if announced := running.key.node.announcedBy(p, seen.Image); announced != nil {
		t.OnNode = int(announced.onNode)
		t.Load = max(t.Load, a.peakLoadSince(announced.runsSince))
	}
	a.learner.Transferred(now, t, c.manyPulls())
}

// stalls reports whether pulls of an account have stalled just now.
func (a *account) stalls(now time.Time) bool {
	limit := a.learnedLimit(now)
	return limit != nil && limit.Strain == feedback.StrainSlow && now.Sub(limit.Last) <= CycleIdle
}

// stalledPull returns a pull for which a pod has waited a minute while its registry does not keep up, or nil.
func (p *pod) stalledPull(now time.Time) *pull {
	for _, running := range p.pulls {
		announced := running.key.node.announcedBy(p, running.key.image)
		if announced == nil || stamp.Of(now).Sub(announced.since) < learner.WorthSharing || len(p.failures) > 0 {
			continue
		}
		if limit := running.key.account.learnedLimit(now); limitApplies(limit, p.group.Get()) && limit.Strain == feedback.StrainSlow {
			return running
		}
	}
	return nil
}

// isStuck reports whether a pod would start sooner on a node that has its images.
func (p *pod) isStuck(now time.Time) bool { return p.waitsInBackOff() || p.stalledPull(now) != nil }

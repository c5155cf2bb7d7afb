package engine

import (
	"time"

	"github.com/pullpace/pace/pacer/core/engine/internal/learner"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// longestStall is how long a pull counts as stalled. After that its pod is probably stuck for another reason.
const longestStall = time.Hour

// longestForeignWait bounds a Retry-After for credentials that are not those of the account. A measured limit may come to
// apply to all tenants, and they must not wait longer than a kubelet does after its second failure.
const longestForeignWait = 20 * time.Second

// manyPulls returns how many pulls in flight may slow each other down in this cluster.
func (c *cluster) manyPulls() int {
	return learner.Many(len(c.nodes.byIndex) - len(c.nodes.freeIndexes))
}

// learns reports whether the limit of an account is measured. Headers and declared limits win over that.
func (a *account) learns(now time.Time) bool {
	return a.Learn && a.Settings.Fixed == nil && a.ledger.Limit() <= 0 && a.ledger.Unlimited(now)
}

// learnedLimit returns what is measured of an account, or nil.
func (a *account) learnedLimit(now time.Time) *feedback.LearnedLimit {
	if limit, known := a.learner.Limit(now); known && a.learns(now) {
		return new(limit)
	}
	return nil
}

// isOutage reports whether a failure says that the registry does not answer, or answers with an error.
func isOutage(class feedback.Class) bool { return class.OfRoute() }

// learnFromFailure takes in the first failed attempt of a pull. Later ones come from the kubelet's back-off, which no bound
// paces.
func (a *account) learnFromFailure(now time.Time, running *pull, p *pod, f PullFailed) {
	throttled := f.Class == feedback.Throttled
	if !a.learns(now) || !(throttled || isOutage(f.Class)) {
		return
	}
	failure := learner.Failure{
		Node:       running.key.node.ID,
		BeganAt:    running.startedAt.Time(),
		FailedAt:   f.At,
		Throttled:  throttled,
		RetryAfter: f.RetryAfter,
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
	return limit != nil && (limit.OnlyFor == "" || (g != nil && g.Login != "" && limit.OnlyFor == g.Namespace))
}

// learnFromSuccess takes in a pull that has ended. Call it before the pull is unlinked.
func (a *account) learnFromSuccess(now time.Time, running *pull, many int) {
	if !a.learns(now) || running.wasPresent {
		return
	}
	limit, _ := a.learner.Limit(now)
	if !limitApplies(&limit, running.pods[0].group.Get()) {
		return
	}
	inFlight := max(int(running.beside), len(a.pulls))
	a.learner.Served(now, learner.Pull{
		Image:     running.key.image,
		Took:      stamp.Of(now).Sub(running.startedAt),
		Retried:   running.failedOnce,
		InFlight:  inFlight,
		AmongMany: inFlight >= many,
	}, a.awaited || len(a.pulls) >= limit.InFlight)
}

// mayStall reports whether a pull waits for the registry as far as we can tell: no container of its pod has started, and it
// is not queued behind another pull on its node.
func (p *pull) mayStall() bool {
	return !p.failedOnce && !p.wasPresent && p.key.node.pulls[0] == p && !p.key.node.Coming && len(p.pods[0].started) == 0
}

// stallsAt returns when so many pulls of an account will have run for so long that the registry does not keep up. That is now
// if they have already. Zero: not before more pulls begin.
func (a *account) stallsAt(now time.Time, many int) time.Time {
	if len(a.pulls) < many || !a.learns(now) {
		return time.Time{}
	}
	after := a.learner.StallsAfter()
	stalled := 0
	running := 0
	for _, p := range a.pulls {
		if age := stamp.Of(now).Sub(p.startedAt); age < longestStall && p.mayStall() {
			running++
			if age >= after {
				stalled++
			}
		}
	}
	switch {
	case a.learner.IsStall(now, stalled, many):
		return now
	case running >= many:
		return now.Add(after / 6)
	}
	return time.Time{}
}

// stalls reports whether pulls of an account have stalled just now.
func (a *account) stalls(now time.Time) bool {
	limit := a.learnedLimit(now)
	return limit != nil && limit.Strain == feedback.StrainSlow && now.Sub(limit.Last) <= TurnIdle
}

// stalledPull returns a pull for which a pod has waited a minute while its registry does not keep up, or nil.
func (p *pod) stalledPull(now time.Time) *pull {
	for _, running := range p.pulls {
		waited := stamp.Of(now).Sub(max(running.startedAt, p.boundSince()))
		if waited < learner.WorthSharing || len(p.started) > 0 || len(p.failures) > 0 {
			continue
		}
		if limit := running.key.account.learnedLimit(now); limit != nil && limit.Strain == feedback.StrainSlow {
			return running
		}
	}
	return nil
}

// isStuck reports whether a pod would start sooner on a node that has its images.
func (p *pod) isStuck(now time.Time) bool { return p.waitsInBackOff() || p.stalledPull(now) != nil }

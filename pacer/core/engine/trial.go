package engine

import (
	"time"

	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
	"github.com/pullpace/pace/pacer/core/feedback"
)

const trialFor = 10 * time.Minute // how long a trial keeps other pods waiting: longer than most pulls take

// trialServedAfter is how long a pull must run to show that the registry serves it. Refused pulls end within seconds,
// and kubelets of a busy machine reported them after 17 s at most.
const trialServedAfter = 20 * time.Second

// trialRuns reports whether a pod is being tried. No other may be released until it has pulled or failed.
func (c *cluster) trialRuns(now time.Time, t trial) bool {
	p := c.pods.find(t.pod)
	if p == nil || p.isHeld() || p.phase == PodPulled {
		return false
	}
	return !c.parked(p, stamp.Of(now)) && now.Sub(t.startedAt) < trialFor
}

// trialServedAt returns when the running trial of an account will show that the registry serves it, so that others
// need not wait for the end of a large image. Zero: there is no such pull.
func (c *cluster) trialServedAt(a *account) time.Time {
	if a.breaker.Closed() {
		return time.Time{}
	}
	p := c.pods.find(a.trial.pod)
	if p == nil || len(p.failures) > 0 {
		return time.Time{}
	}
	for _, running := range p.pulls {
		if running.key.account == a {
			return running.startedAt.Time().Add(trialServedAfter)
		}
	}
	return time.Time{}
}

// startTrials makes a released pod the trial of all open circuit breakers that it depends on.
func (c *cluster) startTrials(now time.Time, g *group, p *pod) {
	if !g.revision.breaker.Closed() && !c.trialRuns(now, g.revision.trial) {
		g.revision.trial = trial{p.id, now}
	}
	needsTrial := func(a *account) bool { return !a.breaker.Closed() && !c.trialRuns(now, a.trial) }
	for a := range c.pricesAt(now).payers(g, needsTrial) {
		a.trial = trial{p.id, now}
	}
}

// findTrials chooses trials among the pods that are on their way, after a whole world was taken in. Which pods were
// tried before is not stored.
func (c *cluster) findTrials(now time.Time) {
	for _, g := range c.sortedGroups() {
		for _, set := range []*podSet{&g.unbound, &g.bound} {
			for _, p := range set.matching(func(p *pod) bool { return p.wasReleased() && len(p.failures) == 0 }) {
				c.startTrials(now, g, p)
			}
		}
	}
}

// fails tells a circuit breaker about a failure, of the tried pod or of another.
func (t *trial) fails(breaker *feedback.Breaker, f PullFailed, cause feedback.Cause, wait feedback.Wait) {
	if f.Pod == "" || t.pod != f.Pod {
		breaker.Open(f.At, cause, wait)
		return
	}
	*t = trial{}
	breaker.TryFailed(f.At, cause, wait)
}

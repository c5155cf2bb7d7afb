package engine

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
)

// A revision pauses if its image is proven bad, or if it rolls out and its pulls fail for any cause. One successful pull ends the pause.
//
// While the circuit breaker of an account is open, that is the pause of all rollouts which fail on the account. It learns from probes
// when to go on, whereas a revision must wait for a kubelet's back-off.

// pauseIfProven pauses a revision whose image is shown to be at fault, and ends such a pause if something else is. It returns false if
// the failure may say something about others.
func (b *breakers) pauseIfProven(now time.Time, r *revision, f PullFailed, fault feedback.Fault, cause feedback.Cause) bool {
	isProven := r.isProvenBad()
	switch {
	case fault.HoldsRevision() && !isProven:
		r.endPause(now) // the proof replaces the cause of a pause that had none
	case fault.HoldsRevision(), isProven && fault.Part == feedback.Unclear:
	case isProven && r.heldFor == f.Image && r.breaker.Cause.Class == f.Class: // the same message means something else by now
		r.endPause(now)
		return false
	default:
		return false
	}
	b.pause(r, f, cause)
	return true
}

// pauseIfFailing counts a failure for the rollout of its pod, and pauses that if enough pods fail. a is the account that the failure
// names, or nil.
func (b *breakers) pauseIfFailing(now time.Time, a *account, p *pod, f PullFailed, cause feedback.Cause) {
	g, n := p.group.Get(), p.node.Get()
	if g == nil || n == nil || !g.RollsOut || g.Pinned || g.Unpaced || f.Class == feedback.KubeletQPS {
		return
	}
	r := g.revision
	r.rollout.Fail(p.failureOf(f.Image).since.Time(), p.id, f.Image, feedback.Place{Node: n.ID, Zone: n.Zone})
	b.listFailing(r)
	if r.allFailSince.IsZero() || f.Class == feedback.Throttled || f.Suspect {
		r.allFailSince = now // a throttled rollout gets its pulls in time, so it is not given up
	}
	if r.rollout.Failing(f.Image) < r.triedPods() {
		r.allFailSince = time.Time{}
	}
	r.last = lastFailure{image: f.Image, account: a, cause: cause, throttled: f.Class == feedback.Throttled || f.Suspect}
	switch {
	case r.isProvenBad():
	case a != nil && (f.Suspect || (f.tellsOfAccount() && !a.breaker.Closed())):
		r.endPause(now)
	case !r.breaker.Closed():
		b.pause(r, f, cause.Counted(r.breaker.Cause))
	default:
		if counted, pauses := b.judgeRollout(now, r, g); pauses {
			r.unproven = true
			b.pause(r, f, counted)
		}
	}
}

// judgeRollout reports whether the image that has failed last pauses the rollout of a group, and why.
func (b *breakers) judgeRollout(now time.Time, r *revision, g *group) (feedback.Cause, bool) {
	scope := feedback.Scope{Pods: r.triedPods()}
	// If the registry has refused the image to Pace too, no node or zone is the cause.
	if told := b.answers[r.last.image]; !told.missing && !told.denied {
		scope.OtherNodes = b.cluster.poolNodes(g.Pool).CountUpTo(2, b.cluster.nodes.alive) > 1
		scope.OtherZones = len(b.cluster.zonesOf(g.Pool)) > 1
	}
	cause := r.last.cause
	pods, pauses := r.rollout.Pauses(now, r.last.image, r.pauseOn, scope)
	cause.Failed = r.rollout.Failing(r.last.image)
	cause.Pods = pods
	return cause, pauses
}

// pause opens the circuit breaker of a revision, or keeps it open. Without proof, a further pod may try after pauseOn.window, and then
// after twice as long each time: the pods that fail may all be on bad nodes.
func (b *breakers) pause(r *revision, f PullFailed, cause feedback.Cause) {
	r.heldFor = f.Image
	b.listOpen(r)
	r.trial.fails(&r.breaker, f, cause, feedback.Wait{Base: r.pauseOn.WithDefaults().Window, Max: feedback.DefaultMax, Lot: 1})
}

// imageStarted takes in the first container of a pod that has started with an image.
func (b *breakers) imageStarted(now time.Time, g *group, p *pod, image core.Image) {
	if b.cluster.replacing {
		now = p.boundSince().Time()
	}
	r := g.revision
	r.imageWorks(now, image)
	if g.RollsOut && len(p.notedStarts) == len(g.Images) && !b.cluster.replacing {
		r.rollout.Start(now, r.pauseOn)
	}
}

// imageServed takes in a pull that has succeeded for a group. It counts for all revisions with the same credentials.
func (b *breakers) imageServed(now time.Time, served *group, image core.Image) {
	hasSameLogin := func(g *group) bool { return g.Login == served.Login && g.use(image) != nil }
	for _, r := range slices.Concat(b.openRevisions, b.failingRollouts) {
		if slices.ContainsFunc(r.groups, hasSameLogin) {
			r.imageWorks(now, image)
		}
	}
}

package engine

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// observeFailed takes in a failed attempt at a pull. It returns false if the pod has only failed as it did before.
func (t *pullTracker) observeFailed(now time.Time, f PullFailed) (changed bool) {
	f.At = quota.NoLaterThan(f.At, now) // another clock may be ahead of ours
	a := t.cluster.accounts[f.Account]
	p := t.cluster.pods.find(f.Pod)
	isLost := false // then each attempt makes the expected wait longer
	switch {
	case p == nil:
		p = &pod{} // the failure still counts for its account
	case p.phase == PodPulled || slices.Contains(p.started, f.Image) || p.hasFailedSince(f.Image, stamp.Of(f.At)):
		return false
	default:
		changed = t.noteFailure(now, a, p, &f)
		isLost = t.cluster.noteRefusal(p, &f)
	}
	if a != nil && a.excuses(now, f.Pod) && !f.OfWorkload() {
		delete(a.excused, f.Pod)
		return changed || isLost
	}
	if a != nil && f.throttlesAccount() {
		t.noteThrottled(now, a, p, &f)
	}
	if f.Class != feedback.KubeletQPS { // the kubelet's own limit only postpones the start
		t.endStart(now, p, f.Image, quota.Failed)
	}
	t.breakers.blame(now, a, p, f, changed)
	return changed || isLost
}

// noteFailure keeps a failure with its pod, and books its pull. It returns false if only its time differs from the last one.
func (t *pullTracker) noteFailure(now time.Time, a *account, p *pod, f *PullFailed) (changed bool) {
	next := t.describeFailure(now, a, f)
	next.since = stamp.Of(now)
	if t.cluster.replacing {
		next.since = p.boundSince()
	}
	changed = p.keepFailure(next)
	switch {
	case a == nil || !f.tellsOfAccount():
	case next.throttled:
		a.history.Throttled(f.At)
	case next.outage:
		a.history.Unanswered(f.At)
	}
	attempt := t.endAttempt(now, p, f.Image)
	ofRevision := f.Class != feedback.KubeletQPS && f.Class != feedback.Throttled
	if g := p.group.Get(); g != nil && ofRevision && p.failingRevision == nil {
		p.failingRevision = g.revision
		g.revision.failingPods++
	}
	if changed || f.Fetched {
		t.bookFailure(now, p, f, attempt)
	}
	return changed
}

// describeFailure returns what decisions read of a failure. a is the account that it names, or nil.
func (t *pullTracker) describeFailure(now time.Time, a *account, f *PullFailed) failure {
	next := failure{
		image:     f.Image,
		account:   f.Account,
		failedAt:  stamp.Of(f.At),
		free:      f.Free() || f.throttlesOtherAccount(), // otherwise one tenant's back-off would keep the quota of all reserved
		throttled: f.Class == feedback.Throttled,
		outage:    f.Class.OfRoute(),
		refused:   f.Class.RefusesImage() && !f.Unproven,
		postponed: f.Class == feedback.KubeletQPS,
	}
	next.movable = next.throttled || (a != nil && a.Learn && next.outage && !f.Unproven)
	if a == nil {
		return next
	}
	next.price = int16(t.cluster.pricesAt(now).fullPrice(f.Image, a))
	if a.ledger.Shares() {
		next.sharedPrice = int16(t.cluster.pricesAt(now).sharedPrice(f.Image, a))
	}
	return next
}

// endAttempt ends the pull that a kubelet has announced for a pod, and returns it, or nil if there was none.
func (t *pullTracker) endAttempt(now time.Time, p *pod, image core.Image) (attempt *announcedPull) {
	if p.announced == 0 || p.node.Get() == nil {
		return nil
	}
	n := p.node.Get()
	if announced := n.announcedBy(p, image); announced != nil {
		attempt = new(*announced)
	}
	t.cluster.nodes.endAnnounced(now, n, p, image)
	return attempt
}

// bookFailure books the pull of a failed attempt anew.
func (t *pullTracker) bookFailure(now time.Time, p *pod, f *PullFailed, attempt *announcedPull) {
	for _, running := range p.pulls {
		if running.key.image != f.Image {
			continue
		}
		if !running.failedOnce && f.Class != feedback.KubeletQPS {
			running.failedOnce = true
			running.reviewFailures()
			t.noteFirstFailure(now, running, p, f, attempt)
		}
		t.book(now, running, false)
		if f.Fetched && !t.cluster.replacing { // this attempt was charged, and the next one will be too
			t.chargeAttempt(now, running)
			t.book(now, running, false)
		}
	}
}

// noteFirstFailure takes in the first failed attempt of a pull.
func (t *pullTracker) noteFirstFailure(now time.Time, running *pull, p *pod, f *PullFailed, attempt *announcedPull) {
	if t.cluster.replacing || f.Unproven {
		return
	}
	a := running.key.account
	first := *f
	if f.throttlesOtherAccount() {
		first.RetryAfter = min(f.RetryAfter, longestForeignWait)
	}
	a.learnFromFailure(now, running, p, first, attempt)
	// A declared limit counts the attempt like a pull. If it were free, each 429 would release the next pod at once.
	if f.throttlesOtherAccount() && a.ledger.IsFixed() {
		t.chargeAttempt(now, running)
	}
}

// chargeAttempt closes the claim of a pull that goes on. The next attempt needs another one.
func (t *pullTracker) chargeAttempt(now time.Time, running *pull) {
	running.key.account.ledger.Close(now, running.claimID, quota.Failed)
	running.claimID = t.newClaimID(running.key)
}

// noteThrottled tells the ledger of an account what an answer of 429 proves.
func (t *pullTracker) noteThrottled(now time.Time, a *account, p *pod, f *PullFailed) {
	fromPeer := func(running *pull) bool { return running.key.image == f.Image && running.fromPeer }
	if a.ledger.Shares() && slices.ContainsFunc(p.pulls, fromPeer) {
		a.ledger.Missed(f.At)
	}
	if t.cluster.images.revokeExemption(now, f.Image) {
		t.bookAgain(now, f.Image)
	}
	if t.sentOnlyHead(p, f.Image) {
		a.ledger.HeadThrottled()
		a.learnFromThrottledStart(p, f, p.waitedForQuota() && t.startOf(p, f.Image) >= 0)
	}
	a.ledger.Throttled(f.At, f.RetryAfter)
}

// sentOnlyHead reports whether a pod's attempt at an image needed nothing but a HEAD request.
func (t *pullTracker) sentOnlyHead(p *pod, image core.Image) bool {
	g := p.group.Get()
	return g != nil && slices.ContainsFunc(t.cluster.uses(g), func(u use) bool {
		return u.always && u.image == image && p.node.Get() != nil && u.presentOn(p.node.Get())
	})
}

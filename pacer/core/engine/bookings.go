package engine

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/evictions"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
	"github.com/pullpace/pace/pacer/core/plan"
	"github.com/pullpace/pace/pacer/core/quota"
)

// bookings takes in which releases and evictions of a decision the caller carries out.
type bookings struct {
	cluster      *cluster
	observer     *observer
	retries      retries
	fair         plan.Fair // how much each namespace got, per class
	lastDecision Decision  // the last one from Decide
}

func (b *bookings) book(now time.Time, booking Booking) {
	p := b.cluster.pods.find(booking.Pod)
	if p == nil || !p.isHeld() {
		return
	}
	g := p.group.Get()
	if g != nil {
		g.remove(p)
		b.cluster.startTrials(now, g, p)
		b.observer.moves.noteReleased(now, p, g.revision)
	}
	p.booked = true
	p.released = true
	p.promisedNode = b.cluster.nodes.find(booking.Node)
	if n := p.promisedNode; n != nil && g != nil {
		p.preempts = n.spare.Plus(n.inbound, -1).Takes(g.Size) == 0
	}
	b.observer.file(now, p)
	if g != nil {
		b.noteServed(now, g, p, booking.Served)
	}
}

// withdraw takes a booking back. It returns the pod, or nil if it was not booked.
func (b *bookings) withdraw(now time.Time, id core.PodID) *pod {
	p := b.cluster.pods.find(id)
	if p == nil || !p.booked {
		return nil
	}
	p.group.Get().remove(p)
	p.booked = false
	p.released = false
	p.promisedNode = nil
	b.observer.pulls.leave(now, p, func(*node) quota.Outcome { return quota.Present }) // held nodes have pulls: nothing was sent
	b.observer.file(now, p)
	return p
}

// refuse takes back a booking whose write the API server refused, and lets its group wait for a while.
func (b *bookings) refuse(now time.Time, id core.PodID) {
	if p := b.withdraw(now, id); p != nil && p.group.Get() != nil {
		p.group.Get().refusedUntil = now.Add(b.cluster.cfg.RefusedPause)
	}
}

// bookEviction notes that the caller is about to evict a pod.
func (b *bookings) bookEviction(now time.Time, e Eviction) {
	p := b.cluster.pods.find(e.Pod)
	if p == nil || p.group.Get() == nil || b.observer.moves.isUnderWay(now, e.Pod) {
		return
	}
	b.observer.moves.book(now, p, e)
	b.cluster.evictions.Note(now, evictionRequest(p))
	p.evictedAt = stamp.Of(now)
	if e.Reason == EvictToRetryPull && len(p.failures) > 0 {
		last := p.lastFailure()
		b.retries.note(now, evictions.Pull{Node: p.node.Name(), Image: last.image}, b.lastDecision.Accounts)
	}
}

// cancelEviction takes back the booking of an eviction that failed.
func (b *bookings) cancelEviction(now time.Time, failed NotEvicted) {
	b.observer.moves.cancel(failed.Pod)
	p := b.cluster.pods.find(failed.Pod)
	if p == nil || p.group.Get() == nil {
		return
	}
	if failed.Rejected {
		b.observer.moves.noteRejected(now, p)
	}
}

// noteServed counts the units of a released pod for its namespace. If it was released without quota, the next such pod has
// to wait.
func (b *bookings) noteServed(now time.Time, g *group, p *pod, served Served) {
	var units core.Units
	for _, c := range served.Cost {
		units += c.Units
		if a := b.cluster.accounts[c.Account]; a != nil {
			a.ledger.Granted(now)
			if limitApplies(a.learnedLimit(now), g) {
				a.learner.Released(now)
			}
		}
	}
	switch served.Reason {
	case core.Budget:
		b.fair.Serve(g.Class, g.Namespace, float64(units)/float64(max(served.Of, 1)), g.Weight)
	case core.FailOpen, core.Hopeless, core.HoldExpired, core.Override:
		if !p.releaseNow {
			b.delayForcedReleases(now, g, served)
		}
	}
}

// delayForcedReleases notes that a pod was released without quota. The next one may follow when a unit has refilled, or for a held
// node when all its units have.
func (b *bookings) delayForcedReleases(now time.Time, g *group, served Served) {
	for _, c := range served.Cost {
		a := b.cluster.accounts[c.Account]
		if a == nil || !isForcedBy(now, a, served.Reason, g.Pinned) {
			continue
		}
		units := 1
		if g.Pinned {
			units = (int(c.Units) + served.Of - 1) / max(served.Of, 1)
		}
		a.lastForcedAt = now
		a.nextForcedAt = quota.Later(now, a.nextForcedAt).Add(time.Duration(units) * a.ledger.Refill())
	}
}

// isForcedBy reports whether an account let a pod start without quota, given the Reason of the release. The Reason may also
// be that of another account.
func isForcedBy(now time.Time, a *account, reason core.Reason, pinned bool) bool {
	switch {
	case a.ledger.Limit() <= 0:
		return false
	case reason == core.FailOpen || reason == core.Override:
		return a.ledger.Opened(now)
	case reason == core.Hopeless && !pinned:
		return a.ledger.Hopeless() || a.ledger.Contested(now)
	}
	return true
}

package engine

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/placement"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
	"github.com/pullpace/pace/pacer/core/engine/internal/supply"
)

// The gain of packing is the wait that it saves. It is compared with [placement.Packing.Price].

// gain returns the wait that packing saves a candidate, with the present demand on its accounts.
func (cy *cycle) gain(c *candidate) (wait time.Duration) {
	for _, a := range c.accounts {
		if c.pullsFrom(a.account) {
			wait = max(wait, cy.gainOn(a, c))
		}
	}
	return wait
}

func (cy *cycle) gainOn(a *accountState, c *candidate) time.Duration {
	if a.supply.State == supply.Down && !cy.snapshot.hasCachedPlace(c.group) {
		return 0 // a pull that pods share fails like any other
	}
	asked := a.ofPods
	if slices.ContainsFunc(c.group.Images, func(u ImageUse) bool { return u.Always && cy.snapshot.headNeedsQuota(u.Image, a) }) {
		asked.Units++ // see keepsLastUnit
	}
	wait := a.waitOf(c.group, asked)
	if a.ofStarts > 0 { // these cost the same on any node
		wait -= a.waitOf(c.group, supply.Demand{Units: a.ofStarts})
	}
	if c.group.Lane == LaneRepair && a.supply.LacksNow(asked.Units) {
		// A replacement does not wait at its gate. It would be throttled, and then be evicted; see gainOfRescue.
		wait = max(wait, a.supply.WaitAfter429(cy.now))
	}
	if wouldFail := a.supply.LacksNow(asked.Units) || !a.supply.Serves(); wouldFail && c.group.repairsPacked() {
		return max(wait, placement.WorthAnyPacking)
	}
	if a.supply.State != supply.Limited || wait >= supply.LongestForecast || cy.seldomCharged(c, a.account) || c.repairsPayEach() {
		return wait
	}
	if c.awaitsNodes() { // the steps of a scale-up add up while its nodes boot, so that series needs no forecast
		return max(wait, a.supply.Forecast(asked.Units, false))
	}
	// Pods without capacity are priced as if each got a node to itself, which is many times what they will cost.
	inSeries := cy.snapshot.continuesSeries(a, c.group.revision) || cy.repairsBlindly(c, a)
	return max(wait, a.supply.Forecast(asked.Units-a.onNewNodes, inSeries))
}

// repairsPacked reports whether a group replaces lost pods of a revision that Pace has packed. Without Pace they would not wait at all,
// because the nodes whose pulls Pace has saved would have their images. So no wait of theirs is too short for packing.
func (g *group) repairsPacked() bool { return g.Lane == LaneRepair && g.revision.fullestPlaced() > 1 }

// seldomCharged reports whether an account is not charged for every pull of a candidate's images, as
// behind a mirror, declared or not. Its reservations then say more than is spent.
func (cy *cycle) seldomCharged(c *candidate, a *account) bool {
	return a.Settings.Mirrored || !slices.ContainsFunc(c.charges, func(charge charge) bool {
		return charge.account == a && cy.snapshot.prices.meanPrice(charge.ask.Image, a) >= 1
	})
}

// repairsPayEach reports whether replacements are charged one by one on a node that still pulls, as on CRI-O. They cannot wait for the
// first pull to end, so gathering them on a new node saves nothing for later.
func (c *candidate) repairsPayEach() bool {
	return c.group.Lane == LaneRepair && slices.ContainsFunc(c.charges, func(charge charge) bool { return charge.ask.EachPod })
}

// repairsBlindly reports whether repairs have to start on a probe result that may be out of date. Whoever has used the quota so far
// may have taken the rest, as in a series.
func (cy *cycle) repairsBlindly(c *candidate, a *accountState) bool {
	since := c.group.heldSince
	return c.group.Lane == LaneRepair && !a.unlimited && (!a.usable || (cy.now.Sub(since) >= readingWithin && a.ledger.LastAttempt().Before(since)))
}

// continuesSeries reports whether at least two bursts of pods have drawn on an account shortly before the last one of a revision.
// Scale-ups that begin together are a series too: they show rising load, and autoscalers follow it in steps.
func (s *snapshot) continuesSeries(a *accountState, r *revision) bool {
	if a.seriesSince == 0 {
		first := stamp.Never
		second := stamp.Never
		for _, other := range s.cluster.sortedRevisions() {
			for _, began := range []stamp.Time{other.earlierBurstAt, other.burstAt} {
				if began != 0 && began > s.prices.now.Add(-seriesWithin) && began < second && s.drawsOn(other, a.account) {
					second = max(first, began)
					first = min(first, began)
				}
			}
		}
		a.seriesSince = second
	}
	return a.seriesSince != stamp.Never && (r.scalesUp || r.burstAt >= a.seriesSince.Add(sameEventWithin))
}

// drawsOn reports whether an account pays for an image of a workload's revision.
func (s *snapshot) drawsOn(r *revision, a *account) bool {
	pays := func(u use) bool { return slices.Contains(u.accounts, a) }
	return slices.ContainsFunc(r.groups, func(g *group) bool { return !g.Pinned && slices.ContainsFunc(s.cluster.uses(g), pays) })
}

// awaitsPriceUntil returns until when a pod waits for the true price of pulls rather than concentrate its workload on a node, or
// [stamp.None]. It waits only if it would make half of its workload there, and could not start yet anyway.
//
// Example: 4 units pay for 2 pulls at a guessed price of 2, so 8 pods get two nodes. Only 3 pods go to each node at first. Seconds
// later a pull is known to cost 1, and the other pods get two more nodes.
func (cy *cycle) awaitsPriceUntil(c *candidate, to *placement.Node) stamp.Time {
	together := to.Pods + 1
	if 2*together < c.packing.Pods || to.HasImages() || !c.packing.Concentrates(together) {
		return stamp.None
	}
	until := c.group.revision.burstAt.Add(placement.PriceOfSoundSpread)
	learns := func(a *accountState) bool {
		return a.guessed && a.supply.State == supply.Limited && !a.ledger.Exhausted(cy.now) && len(a.account.pulls)+a.pullsToStart > 0
	}
	if cy.snapshot.prices.now < until && slices.ContainsFunc(c.accounts, learns) {
		return until
	}
	return stamp.None
}

// waitingPod is a pod that waits for the pull of an image.
type waitingPod struct {
	pod   *pod
	image core.Image
	since stamp.Time // when the last attempt failed, or when the pull began that has stalled
}

// The pause between two attempts of a kubelet to pull doubles from the first to the longest.
const (
	firstKubeletBackOff   = 10 * time.Second
	longestKubeletBackOff = 5 * time.Minute
)

// untilNextAttempt returns when the kubelet will pull again for a pod in back-off. Each pause is as long as all earlier ones and the
// first together.
//
// Example: attempts fail 0, 10 and 30 s after the binding. The next one comes 40 s after the third.
func (w waitingPod) untilNextAttempt(now stamp.Time) time.Duration {
	pause := min(w.since.Sub(w.pod.boundSince())+firstKubeletBackOff, longestKubeletBackOff)
	return pause - now.Sub(w.since)
}

// gainOfRescue returns how much sooner a pod that waits on its node would start on one that has its images. A pod that has
// waited for some time will wait about as long again. After a 5xx error or a timeout, the next attempt is likely to get through, unless
// the registry is down.
func (cy *cycle) gainOfRescue(waiting waitingPod) time.Duration {
	p := waiting.pod
	g := p.group.Get()
	wait := cy.snapshot.prices.now.Sub(p.boundSince())
	f := p.failureOf(waiting.image)
	unanswered := f != nil && f.outage
	if p.waitsInBackOff() && unanswered {
		wait = waiting.untilNextAttempt(cy.snapshot.prices.now)
	}
	for _, u := range cy.cluster.uses(g) {
		payer := u.accountOn(p.node.Get())
		if u.image != waiting.image || payer == nil {
			continue
		}
		a := cy.snapshot.of(payer)
		asked := a.ofPods
		asked.Units += max(1, cy.snapshot.prices.price(u.image, payer))
		wait = max(wait, a.waitOf(g, asked))
		if f != nil && f.throttled {
			wait = max(wait, a.supply.WaitAfter429(f.failedAt.Time()))
		}
	}
	return wait
}

package engine

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
)

// The gain of packing is the wait that it saves. It is compared with [packing.price].

// gain returns the wait that packing saves a candidate, with the present demand on its accounts.
func (t *turn) gain(c *candidate) (wait time.Duration) {
	for _, a := range c.accounts {
		wait = max(wait, t.gainOn(a, c))
	}
	return wait
}

func (t *turn) gainOn(a *accountState, c *candidate) time.Duration {
	evidence := t.snapshot.evidenceOf(a)
	// A repair is not held for units, so it cannot find out later that others have taken them; see lacksReading.
	if c.group.Lane == LaneRepair && evidence == statedLimit && !a.usable && !a.ledger.Refused(t.now) {
		return unknownWait
	}
	if evidence == outage && !t.snapshot.hasCachedPlace(c.group) {
		return 0 // a pull that pods share fails like any other
	}
	asked := a.demandOfPods()
	asked.units += a.foreseen
	if slices.ContainsFunc(c.group.Images, func(u ImageUse) bool { return u.Always && t.snapshot.headNeedsQuota(u.Image, a) }) {
		asked.units++ // see keepsLastUnit
	}
	wait := t.snapshot.expectedWait(a, c.group, asked)
	if wait >= forecastInSeriesPastHalf || t.seldomCharged(c, a.account) {
		return wait
	}
	return max(wait, t.snapshot.forecastWait(a, c.group, asked.units))
}

// seldomCharged reports whether probes show that an account is not charged for every pull of a candidate's images, as
// behind a mirror. Its reservations then say more than is spent.
func (t *turn) seldomCharged(c *candidate, a *account) bool {
	return !slices.ContainsFunc(c.charges, func(charge charge) bool {
		return charge.account == a && t.snapshot.prices.meanPrice(charge.ask.Image, a) >= 1
	})
}

// mayCostLess reports whether a candidate's pulls are reserved at a guessed price, so that the next probe may free units for more.
//
// Example: 3 units are left, and an unknown image may have two manifests. The first node reserves 2 units, and a second node seems
// an hour away. Seconds later the pull turns out to cost 1, and two more nodes can pull.
func (t *turn) mayCostLess(c *candidate) bool {
	return slices.ContainsFunc(c.charges, func(charge charge) bool {
		return t.isGuess(charge) && t.learnsPrice(t.snapshot.of(charge.account))
	})
}

// isGuess reports whether a pull may cost less than is reserved for it.
func (t *turn) isGuess(charge charge) bool {
	return charge.ask.Price > 1 && !t.snapshot.prices.isSure(charge.ask.Image, charge.account)
}

// learnsPrice reports whether an account has pulls under way whose price a probe will show.
func (t *turn) learnsPrice(a *accountState) bool {
	if t.snapshot.evidenceOf(a) != statedLimit {
		return false
	}
	books := a.ledger.Books(t.now, a.demand)
	return books.Remaining > 0 && books.Reserved+a.used > 0
}

// awaitsPriceUntil returns until when a pod waits for the true price of pulls rather than concentrate its workload on a node, or
// [stamp.None]. In a rollout the old pods serve meanwhile. A missing pod waits only if it would make half of its workload there,
// and could not start yet anyway.
//
// Example: 12 units pay for 6 pulls at a guessed price of 2, so three rollouts of 8 pods get two nodes each. Only 2 pods go to each
// node at first. Seconds later a pull is known to cost 1, and the other pods get two more nodes.
func (t *turn) awaitsPriceUntil(c *candidate, to *seat) stamp.Time {
	together := to.pods + 1
	mayWait := c.packing.rollsOut || (2*together >= c.packing.pods && !to.hasImages())
	if !mayWait || !c.packing.concentrates(together) {
		return stamp.None
	}
	until := c.group.revision.burstAt.Add(priceOfWideSpread)
	learns := func(a *accountState) bool { return a.guessed && t.learnsPrice(a) }
	if t.snapshot.prices.now < until && slices.ContainsFunc(c.accounts, learns) {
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
func (t *turn) gainOfRescue(waiting waitingPod) time.Duration {
	p := waiting.pod
	g := p.group.Get()
	wait := t.snapshot.prices.now.Sub(p.boundSince())
	f := p.failureOf(waiting.image)
	unanswered := f != nil && f.outage
	if p.waitsInBackOff() && (unanswered || wait > longestKubeletBackOff) {
		wait = waiting.untilNextAttempt(t.snapshot.prices.now)
	}
	for _, u := range t.cluster.uses(g) {
		payer := u.accountOn(p.node.Get())
		if u.image != waiting.image || payer == nil {
			continue
		}
		a := t.snapshot.of(payer)
		if unanswered && a.ledger.Unanswered() && !a.account.learner.StillServes(t.now) {
			return unknownWait // too few pulls may have failed to open the circuit breaker
		}
		asked := a.demandOfPods()
		asked.units += max(1, t.snapshot.prices.price(u.image, payer))
		wait = max(wait, t.snapshot.expectedWait(a, g, asked))
	}
	return wait
}

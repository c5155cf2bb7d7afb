package engine

import (
	"math"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// Pods that share a node share its pull. That saves a wait, and costs spread. This file has the one comparison that decides
// how many pods of a workload may share a node: for held pods, for repairs, and for pods that are rescued by an eviction.
//
// The gain is the wait that the supply model expects. The price is also a time: the shortest wait that is worth avoiding.

const (
	// priceOfTransient applies to the pods of Jobs. No Service depends on their spread, and they end.
	priceOfTransient = 2 * time.Second
	// priceOfSoundSpread applies where nothing has to be undone. A shorter wait is within the spread of pull times anyway.
	priceOfSoundSpread = 15 * time.Second
	// priceOfMissingPod applies to a pod that serves nobody until it starts, and is restarted once to undo the packing.
	priceOfMissingPod = 30 * time.Second
	// priceOfRollout is higher, because the old pods serve meanwhile.
	priceOfRollout = time.Minute
	// priceOfLasting applies if the pods stay until their next rollout.
	priceOfLasting = 10 * time.Minute
	// neverWorthIt is higher than any wait.
	neverWorthIt = time.Duration(math.MaxInt64)
)

// soundOnOneNode returns how many pods of a workload may share a node without need for rebalancing. The loss of that node
// never takes more than a default rolling update does, which is a quarter.
//
// Example: up to 7 pods get a node each. 8 pods may stand in pairs, 50 in fives, and 200 in tens.
func soundOnOneNode(g *group, pods int) int {
	sound := int(math.Sqrt(float64(pods) / 2))
	return max(1, min(sound, perNode(pods, g.Follow.MinNodes)))
}

// perNode returns how many pods the fullest of some nodes has at least.
func perNode(pods, nodes int) int { return (pods + max(nodes, 1) - 1) / max(nodes, 1) }

// packing is what the price of packing one group depends on.
type packing struct {
	group *group
	pods  int // how many its revision will have
	// rollsOut says that pods of another revision still serve.
	rollsOut bool
	// lasting says that Pace cannot evict the pods to spread them again.
	lasting bool
}

// packingOf describes a group that can be placed.
func (t *turn) packingOf(g *group) packing {
	p := packing{group: g, lasting: g.Follow.Lasting || t.cannotEvict}
	for _, member := range g.revision.groups {
		p.pods += len(member.held.pods) + len(member.unbound.pods) + member.podsOnNodes() + member.podsToCome()
	}
	p.rollsOut = g.Lane == LaneNormal && !g.Follow.Transient && t.cluster.servesElsewhere(g.revision)
	return p
}

// price returns the shortest wait for which that many of the pods may share a node.
func (p packing) price(together int) time.Duration {
	g := p.group
	switch {
	case together <= 1:
		return 0
	case g.Owner.NeverPack:
		return neverWorthIt
	case g.Follow.Transient:
		return priceOfTransient
	case (p.rollsOut || p.lasting) && together >= p.pods && g.Follow.MinNodes >= fewestNodes:
		return neverWorthIt
	}
	price := priceOfMissingPod
	switch {
	case together <= soundOnOneNode(g, p.pods):
		price = priceOfSoundSpread
	case p.lasting:
		price = priceOfLasting
	case p.rollsOut:
		price = priceOfRollout
	}
	if 2*together > p.pods { // the loss of one node would take most of them
		price *= 2
	}
	if g.Follow.PrefersApart {
		price *= 2
	}
	return price
}

// concentrates reports whether that many pods on one node need to be spread again.
func (p packing) concentrates(together int) bool {
	return !p.group.Follow.Transient && together > soundOnOneNode(p.group, p.pods)
}

// gain returns the wait that packing saves a candidate, with the present demand on its accounts.
func (t *turn) gain(c *candidate) (wait time.Duration) {
	for _, a := range c.accounts {
		wait = max(wait, t.gainOn(a, c))
	}
	return wait
}

func (t *turn) gainOn(a *accountState, c *candidate) time.Duration {
	// A repair is not held for units, so it cannot find out later that others have taken them; see lacksReading.
	if c.group.Lane == LaneRepair && a.evidence == statedLimit && !a.usable && !a.ledger.Refused(t.now) {
		return unknownWait
	}
	if a.evidence == outage && !t.snapshot.hasCachedPlace(c.group) {
		return 0 // a pull that pods share fails like any other
	}
	units := a.demand.Held + a.foreseen
	wait := t.snapshot.expectedWait(a, c.group, need{units: units, pulls: a.pullsWanted})
	if wait >= mostForForecast || t.seldomCharged(c, a.account) {
		return wait
	}
	return max(wait, t.snapshot.forecastWait(a, units))
}

// seldomCharged reports whether probes show that an account is not charged for every pull of a candidate's images, as
// behind a mirror. Its reservations then say more than is spent.
func (t *turn) seldomCharged(c *candidate, a *account) bool {
	return !slices.ContainsFunc(c.charges, func(charge charge) bool {
		return charge.account == a && t.snapshot.prices.meanPrice(charge.ask.Image, a) >= 1
	})
}

// longestKubeletBackOff is the longest pause between two attempts of a kubelet to pull.
const longestKubeletBackOff = 5 * time.Minute

// gainOfRescue returns how much sooner a pod that waits on its node would start on one that has its images. The kubelet's
// back-off doubles, so a pod that has waited for some time waits about as long for its next attempt.
func (t *turn) gainOfRescue(waiting waitingPod) time.Duration {
	p := waiting.pod
	g := p.group.Get()
	wait := t.snapshot.prices.now.Sub(p.boundSince())
	if p.waitsInBackOff() && wait > longestKubeletBackOff {
		wait = longestKubeletBackOff - t.snapshot.prices.now.Sub(waiting.since)
	}
	for _, u := range t.cluster.uses(g) {
		payer := u.accountOn(p.node.Get())
		if u.image != waiting.image || payer == nil {
			continue
		}
		a := t.snapshot.of(payer)
		if f := p.failureOf(u.image); f != nil && f.outage && a.ledger.Unanswered() && !a.account.learner.StillServes(t.now) {
			return unknownWait // too few pulls may have failed to open the circuit breaker
		}
		asked := need{units: a.demand.Held + max(core.Units(1), t.snapshot.prices.price(u.image, payer)), pulls: a.pullsWanted}
		wait = max(wait, t.snapshot.expectedWait(a, g, asked))
	}
	return wait
}

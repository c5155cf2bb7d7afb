package engine

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
	"github.com/pullpace/pace/pacer/core/quota"
)

// seedPatience is how long pods wait for the first pull before another node pulls too: the first may be stuck, or the
// image so large that waiting gains nothing.
const seedPatience = time.Minute

// pullsPerSource is how many nodes may get an image at once from each node that has it. If all did, they would share
// what the first node can send, and none could pass the image on for as long.
const pullsPerSource = 8

// unprovenPulls is how many pulls of an account are left to other nodes before these were seen to serve any. There
// may be a mirror, but not for this registry.
const unprovenPulls = 2 * pullsPerSource

// peersConstraint is for nodes that get images from each other, or from a mirror that keeps what they pull. One pull of an
// image is then enough for all. Near a limit one pod starts first, to pull the seed, and the others follow when they find
// the image.
type peersConstraint struct{}

func (peersConstraint) Allow(r Request) Verdict {
	c := r.candidate
	if len(c.seedImages) == 0 && len(c.peerImages) == 0 {
		return Verdict{Pods: Unbounded}
	}
	waits, retryAt := r.cycle.waitsForSeeds(c)
	if !waits {
		if pods := r.cycle.podsFromPeers(c); pods > 0 {
			return Verdict{Pods: pods, RetryAt: retryAt}
		}
	}
	return Verdict{Reason: core.Seeding, RetryAt: retryAt}
}

// Reserve counts released pods that pull an image which other nodes will get from theirs.
func (peersConstraint) Reserve(r Request) {
	c := r.candidate
	for i := range c.charges {
		image := c.charges[i].ask.Image
		spreads := slices.Contains(c.peerImages, image)
		if spreads || slices.Contains(c.seedImages, image) {
			r.cycle.firstPullsOf(image).nodes += r.pods
		}
		if spreads {
			r.cycle.snapshot.of(c.charges[i].account).fromPeers += r.pods
		}
	}
}

// Headroom is unbounded: the constraint applies only near a limit, and there the quota leaves none.
func (peersConstraint) Headroom(Usage) core.Units { return Unbounded }

func (peersConstraint) Gates(*Group) bool { return false }

// firstPullsOf finds out how far an image is.
func (cy *cycle) firstPullsOf(image core.Image) *firstPulls {
	if known := cy.firstPulls[image]; known != nil {
		return known
	}
	if cy.firstPulls == nil {
		cy.firstPulls = map[core.Image]*firstPulls{}
	}
	first := &firstPulls{since: stamp.Of(cy.now)}
	cy.firstPulls[image] = first
	for _, a := range cy.cluster.accountList {
		for running := range cy.cluster.pullsOf(image, a) {
			if !running.hasFailed() {
				first.nodes++
				first.since = min(first.since, running.startedAt)
			}
		}
	}
	for _, g := range cy.cluster.groupsThatAre(withoutNodes) {
		if len(g.unbound.pods) == 0 || g.use(image) == nil {
			continue
		}
		for _, p := range g.unbound.pods {
			if p.phase != PodUnschedulable {
				first.nodes++
				first.since = min(first.since, p.boundSince())
			}
		}
	}
	return first
}

// findSeeds finds the images that one node should pull first, so that it serves them to the others. That saves pulls if
// an account has not the units for all nodes. Images that nodes serve already go to some nodes at a time.
func (cy *cycle) findSeeds(c *candidate) {
	var seeds []core.Image
	prices := cy.snapshot.prices
	for i := range c.charges {
		ask := &c.charges[i].ask
		a := c.charges[i].account
		if !a.ledger.Shares() || cy.cluster.images.isExempt(ask.Image, a) {
			continue
		}
		if from := prices.othersServeFrom(ask.Image, a); from != stamp.Never && from > prices.now {
			cy.expireAt(from.Time()) // pulls are cheaper from then on
		}
		state := cy.snapshot.of(a)
		if c.group.Whole || state.unlimited || !ask.Pulls() {
			continue
		}
		fullPrice := prices.fullPrice(ask.Image, a)
		sharedPrice := prices.sharedPrice(ask.Image, a)
		switch {
		case sharedPrice >= fullPrice: // the nodes do not serve each other
		case ask.Price > sharedPrice && state.short:
			seeds = append(seeds, ask.Image)
		case ask.Price == sharedPrice && fullPrice*core.Units(min(ask.Cold, c.stillHeld)) > state.freeAtStart:
			c.peerImages = append(c.peerImages, ask.Image)
		}
	}
	if len(seeds) > 0 {
		cy.addDemand(c, -1)
		c.seedImages = seeds
		cy.addDemand(c, 1)
	}
}

// waitsForSeeds reports whether the images that a candidate lacks are on their way to a node that will serve them.
func (cy *cycle) waitsForSeeds(c *candidate) (waits bool, retryAt time.Time) {
	for _, image := range c.seedImages {
		if since, arrived := cy.cluster.nodes.firstSeen[image]; arrived {
			retryAt = quota.Earlier(retryAt, since.Add(servedAfter).Time())
			continue
		}
		first := cy.firstPullsOf(image)
		if waited := stamp.Of(cy.now).Sub(first.since); first.nodes <= int(waited/seedPatience) {
			return false, retryAt
		}
		retryAt = quota.Earlier(retryAt, first.since.Add(time.Duration(first.nodes)*seedPatience).Time())
	}
	return len(c.seedImages) > 0, retryAt
}

// podsFromPeers returns how many more pods of a candidate may get its images from other nodes now.
func (cy *cycle) podsFromPeers(c *candidate) int {
	pods := Unbounded
	for i := range c.charges {
		image := c.charges[i].ask.Image
		a := cy.snapshot.of(c.charges[i].account)
		if !slices.Contains(c.peerImages, image) {
			continue
		}
		if a.account.Settings.Peers { // a mirror can serve all at once
			sources := cy.cluster.nodes.imageNodes[image].Count(cy.cluster.nodes.alive)
			pods = min(pods, pullsPerSource*sources-cy.firstPullsOf(image).nodes)
		}
		if !a.peersProven && (a.account.Settings.Peers || a.account.headTells(cy.now)) {
			pods = min(pods, max(unprovenPulls, int(a.freeAtStart))-a.fromPeers)
		}
	}
	return max(pods, 0)
}

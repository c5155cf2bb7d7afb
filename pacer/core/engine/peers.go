package engine

import (
	"math"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

// Some nodes get images from each other, or from a mirror that keeps what they pull. One pull of an image is then enough
// for all. Near a limit one pod goes first, to pull the seed, and the others follow when they find the image.

// seedPatience is how long pods wait for the first pull before another node pulls too: the first may be stuck, or the
// image so large that waiting gains nothing.
const seedPatience = time.Minute

// firstPulls is how far an image is that nodes will serve each other.
type firstPulls struct {
	nodes int   // how many pull it or will, and were not refused
	since stamp // when the first of them began
}

// firstPullsOf finds out how far an image is.
func (t *payments) firstPullsOf(image core.Image) *firstPulls {
	if s := t.firstPulls[image]; s != nil {
		return s
	}
	s := &firstPulls{since: stampOf(t.now)}
	t.firstPulls[image] = s
	for _, a := range t.engine.listAccounts() {
		set := t.engine.pullingNodes[imageAccount{image, a}]
		if set == nil {
			continue
		}
		for n := range t.engine.nodes.each(*set) {
			running := pullKey{imageAccount{image, a}, n}.find()
			if !slices.ContainsFunc(running.pods, func(p *pod) bool { return p.failureOf(image) != nil }) {
				s.nodes++
				s.since = min(s.since, running.startedAt)
			}
		}
	}
	for _, g := range t.engine.sortedGroups() {
		if len(g.unbound.pods) == 0 || g.use(image) == nil {
			continue
		}
		for _, p := range g.unbound.pods {
			if p.phase != PodUnschedulable {
				s.nodes++
				s.since = min(s.since, p.boundSince())
			}
		}
	}
	return s
}

// findSeeds finds the images that one node should pull first, so that it serves them to the others. That saves pulls if
// an account has not the units for all nodes. Images that nodes serve already go to some nodes at a time.
func (t *payments) findSeeds(c *candidate) {
	var seeds []core.Image
	for i := range c.charges {
		charge, a := &c.charges[i], c.charges[i].account
		if !a.ledger.Shares() || t.engine.isExempt(charge.Image, a) {
			continue
		}
		if from := t.engine.othersServeFrom(charge.Image, a); from != notYet && from > stampOf(t.now) {
			t.moreAt = quota.Earlier(t.moreAt, from.time()) // pulls are cheaper from then on
		}
		if c.Whole || a.tally.unlimited || !charge.Pulls() {
			continue
		}
		price := a.ledger.PerPull(charge.Image.Host(), t.engine.manifests(charge.Image))
		sharedPrice := t.engine.sharedPrice(charge.Image, a)
		switch {
		case sharedPrice >= price: // the nodes do not serve each other
		case charge.Price > sharedPrice && a.tally.short:
			seeds = append(seeds, charge.Image)
		case charge.Price == sharedPrice && price*core.Units(min(charge.Cold, c.stillHeld)) > a.tally.freeAtStart:
			c.peerImages = append(c.peerImages, charge.Image)
		}
	}
	if len(seeds) > 0 {
		t.addDemand(c, -1)
		c.seedImages = seeds
		t.addDemand(c, 1)
	}
}

// waitsForSeeds reports whether the images that a candidate lacks are on their way to a node that will serve them.
func (t *payments) waitsForSeeds(c *candidate) bool {
	for _, image := range c.seedImages {
		if since, arrived := t.engine.nodes.firstSeen[image]; arrived {
			t.wakeAt((since + stamp(ServedAfter)).time())
			continue
		}
		s := t.firstPullsOf(image)
		waited := stampOf(t.now) - s.since
		if s.nodes <= int(waited/stamp(seedPatience)) {
			return false
		}
		t.wakeAt((s.since + stamp(s.nodes)*stamp(seedPatience)).time())
	}
	return len(c.seedImages) > 0
}

// pullsPerSource is how many nodes may get an image at once from each node that has it. If all did, they would share
// what the first node can send, and none could pass the image on for as long.
const pullsPerSource = 8

// unprovenPulls is how many pulls of an account are left to other nodes before these were seen to serve any. There
// may be a mirror, but not for this registry.
const unprovenPulls = 2 * pullsPerSource

// podsFromPeers returns how many more pods of a candidate may get its images from other nodes now.
func (t *payments) podsFromPeers(c *candidate) int {
	room := math.MaxInt
	for i := range c.charges {
		image, a := c.charges[i].Image, c.charges[i].account
		if !a.Settings.Peers || !slices.Contains(c.peerImages, image) { // a mirror can serve all at once
			continue
		}
		have := t.engine.nodes.imageNodes[image].count(t.engine.nodes.alive)
		room = min(room, pullsPerSource*have-t.firstPullsOf(image).nodes)
		if !a.tally.peersProven {
			room = min(room, max(unprovenPulls, int(a.tally.freeAtStart))-a.tally.fromPeers)
		}
	}
	return max(room, 0)
}

// neededAtOnce returns the held nodes that pods wait for, and that lack an image which nobody pulls yet and the registry
// will not give soon. Let them go: the pods there get their own images mostly from other nodes, and would wait with them.
func (t *payments) neededAtOnce(c *candidate) []*pod {
	return slices.DeleteFunc(c.heldNodes.oldestFirst(), func(p *pod) bool {
		n := p.node.get()
		return !t.neededNodes.has(n.index) || !slices.ContainsFunc(t.engine.newPulls(c.group, n), func(pull Pull) bool { return t.pullsInVain(c, pull) })
	})
}

// pullsInVain reports whether no node pulls an image yet that others would serve, and the account cannot soon pay for it.
func (t *payments) pullsInVain(c *candidate, pull Pull) bool {
	a := t.engine.accounts[pull.Account]
	if !a.ledger.Shares() || a.Paused || a.tally.unlimited {
		return false
	}
	short := pull.Units - t.free(a, c.Class)
	if short <= 0 || t.firstPullsOf(pull.Image).nodes > 0 {
		return false
	}
	return a.tally.ledger.Refused(t.now) || a.tally.usable && !t.comeSoon(a, short)
}

// notePulls counts released pods that pull an image which other nodes will get from theirs.
func (t *payments) notePulls(c *candidate, pods int) {
	for i := range c.charges {
		image := c.charges[i].Image
		if spreads := slices.Contains(c.peerImages, image); spreads || slices.Contains(c.seedImages, image) {
			t.firstPullsOf(image).nodes += pods
			if spreads {
				c.charges[i].account.tally.fromPeers += pods
			}
		}
	}
}

package engine

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
)

// estimate is what the pods without a node may cost. It is made anew each time, so that a pod counts exactly from the
// moment when it is bound.
type estimate struct {
	accounts []accountEstimate // by account index
	pending  pendingPods
	charges  []charge // memory for those of one group
}

type accountEstimate struct {
	units      unboundUnits
	pulls      int        // how many pulls these pods may begin
	starts     int        // how many starts they may cause to which a measured rate applies
	onNewNodes core.Units // how many of the units are for pods that find no capacity
	fromPeers  int        // how many of the released ones will get an image from other nodes
}

// update makes the estimate for the cluster as it is now.
func (e *estimate) update(c *cluster, now time.Time) {
	e.accounts = append(e.accounts[:0], make([]accountEstimate, len(c.accountList))...)
	e.pending.count(c, now)
	p := c.pricesAt(now)
	for _, g := range c.groupsThatAre(withoutNodes) {
		if len(g.unbound.pods) == 0 {
			continue
		}
		pods, ungatedPods := c.unbound(g, now)
		if pods+ungatedPods == 0 {
			continue
		}
		anywhere := pods - g.inboundPods()
		e.charges = p.appendCharges(e.charges[:0], g, &e.pending)
		for i := range e.charges {
			charge := &e.charges[i]
			ask := &charge.ask
			sum := &e.accounts[charge.account.index]
			if p.comesFromPeers(ask.Image, charge.account) {
				sum.fromPeers += min(pods, ask.Cold)
			}
			inbound := inboundPulls(c, g, charge)
			released := ask.UpTo(anywhere)
			known := released + core.Units(inbound+unseenPulls(c, now, g, charge))*ask.Price
			sum.units.released += max(0, min(known, core.Units(pods)*ask.Price))
			sum.units.ungated += max(0, ask.UpTo(anywhere+ungatedPods)-released)
			sum.onNewNodes += ask.OnNewNodes(anywhere + ungatedPods)
			sum.pulls += inbound + charge.pullsFor(0, anywhere+ungatedPods)
			if charge.start.counts() {
				placed := max(0, g.inboundPods()-inbound) + charge.start.repeatsOf(g.inboundPods())
				sum.addStarts(charge, placed, anywhere, ungatedPods)
			}
		}
	}
}

// addStarts adds the placed starts, which are those of pods on their way to a node. It also adds the starts of released pods that may land
// anywhere, and of pods that were never held.
func (e *accountEstimate) addStarts(c *charge, placed, anywhere, ungatedPods int) {
	released := c.startsFor(0, anywhere)
	if c.start.use.always {
		released += placed
	}
	ungated := c.startsFor(anywhere, ungatedPods)
	e.units.released += core.Units(released) * c.start.price
	e.units.ungated += core.Units(ungated) * c.start.price
	if c.start.measured {
		e.starts += released + ungated
	}
}

// book puts the estimate into the ledgers.
func (e *estimate) book(c *cluster, now time.Time) {
	for _, a := range c.accountList {
		a.book(now, e.accounts[a.index].units)
	}
}

// inboundPulls counts the pulls of pods on their way to a node that keeps a place for them. They pull there, and nowhere
// else.
func inboundPulls(c *cluster, g *group, charge *charge) (pulls int) {
	uses := c.uses(g)
	for i := range uses {
		u := &uses[i]
		if u.image != charge.ask.Image {
			continue
		}
		for n, pods := range g.inbound {
			key := u.keyOn(n)
			running := key.find() != nil
			switch {
			case key.account != charge.account:
			case n.AlwaysCosts && (running || !u.presentOn(n)):
				pulls += pods
			case !running && !u.presentOn(n):
				pulls++ // they share one pull
			}
		}
	}
	return pulls
}

// unseenPulls counts the pulls that pods of a group may have made before we saw them on their node. The node has the image by
// now, so it looks as if a pod there cost nothing, and no probe result contains the pull yet.
func unseenPulls(c *cluster, now time.Time, g *group, charge *charge) (pulls int) {
	image := charge.ask.Image
	if g.Pinned || g.use(image) == nil {
		return 0
	}
	ledger := charge.account.ledger
	since := max(stamp.Of(now.Add(-podUnseenFor)), stamp.Of(ledger.LastSent().Add(-ledger.Lag())))
	nodes := c.poolNodes(g.Pool)
	charged := c.nodes.behind(charge.account.Egress)
	for n := range c.nodes.unexplained[image] {
		if c.nodes.exists(n) && nodes.Has(n.index) && charged.Has(n.index) && n.unexplainedSince(image, since) {
			pulls++
		}
	}
	return pulls
}

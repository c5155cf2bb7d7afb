package engine

import (
	"math"
	"slices"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
)

// placement chooses the nodes for pods that the constraints allow. A pod on a node that has its images needs no pull. For any
// other node the constraints are asked again.
type placement struct {
	turn        *turn
	constraints constraints
	moves       *moves // only read
}

// rollbackFollows reports whether pods of a rollback follow their image. They do not if an account has no usable
// probe result: then nobody knows whether a pull would be served, and a throttled one waits longer.
func (p *placement) rollbackFollows(c *candidate) bool {
	return c.seats != nil && !slices.ContainsFunc(c.accounts, func(a *accountState) bool {
		return !a.unlimited && !a.usable && !a.ledger.Refused(p.turn.now)
	})
}

// grantSeat releases pods of a candidate to nodes with their image, or one pod to a node that pulls it for those
// after it. As long as the workload runs on too few nodes, its last pods wait for more nodes.
//
// Example: 10 pods, 2 nodes wanted, one node has the image and capacity for all. 5 pods go there, and 5 wait for the pull of a
// second node. They join the first if that wait is above their price.
func (p *placement) grantSeat(c *candidate) (core.Units, bool) {
	t := p.turn
	s := c.seats
	missingNodes := s.missingNodes()
	if s.goal.full {
		missingNodes = 0
	}
	if t.firstNodesOnly && (missingNodes <= 0 || s.nodesUsed >= fewestNodes) {
		return 0, false
	}
	now := t.snapshot.prices.now
	if fresh, _ := s.warmSeat(true, now); missingNodes > 0 && p.releaseTo(c, fresh) {
		return 0, true
	}
	if missingNodes > 0 {
		units, ok := p.grantPullingSeat(c)
		if ok || t.firstNodesOnly {
			return units, ok
		}
		if s.goal.full {
			missingNodes = 0
		}
	}
	placed, opensAt := p.fillWarmSeats(c, missingNodes)
	switch {
	case placed:
		return 0, true
	case opensAt != stamp.Never && (s.goal.newPulls == 0 || s.goal.full):
		c.reason = core.Seeding
		return 0, false
	case missingNodes > 0 && p.givesUpNodes(c):
		return p.grantSeat(c)
	case missingNodes > 0:
		return 0, false
	}
	units, ok := p.grantPullingSeat(c)
	switch {
	case ok:
		return units, true
	case s.maxPerNode < math.MaxInt && s.goal.full: // no other node has capacity
		s.maxPerNode = math.MaxInt
		return p.grantSeat(c)
	case !s.goal.full && p.givesUpShare(c):
		return p.grantSeat(c)
	case !s.goal.full:
		return 0, false
	}
	c.noSeats = true // we know no node with capacity, but the scheduler may find one
	return p.constraints.releaseAnywhere(t, c)
}

// givesUpNodes has a workload do with the nodes that it has, if its wait for the next is above the price. The time that it has
// waited counts too, in case the supply model is wrong.
func (p *placement) givesUpNodes(c *candidate) bool {
	s := c.seats
	if s.nodesUsed == 0 || !p.worthWaitingNoMore(c, perNode(s.placed+s.toPlace, s.nodesUsed)) {
		return false
	}
	s.setGoal(nodeGoal{nodes: s.nodesUsed, newPulls: max(0, s.goal.newPulls-s.missingNodes())})
	return true
}

// givesUpShare lets the nodes of a workload take one more pod than their share, because some of them are full.
func (p *placement) givesUpShare(c *candidate) bool {
	s := c.seats
	if s.maxPerNode >= s.placed+s.toPlace || !p.worthWaitingNoMore(c, s.maxPerNode+1) {
		return false
	}
	if !slices.ContainsFunc(s.warm, func(warm seat) bool { return s.fits(&warm) }) {
		return false
	}
	s.maxPerNode++
	return true
}

// worthWaitingNoMore reports whether that many pods of a candidate had better share a node than wait for a pull.
func (p *placement) worthWaitingNoMore(c *candidate, together int) bool {
	t := p.turn
	price := c.packing.price(together)
	if price == neverWorthIt {
		return false
	}
	waitsForSupply := c.reason != core.WaveFull && c.reason != core.Canary && c.reason != core.Paused
	if until := c.group.heldSince.Add(price); waitsForSupply && !t.now.Before(until) {
		return true
	} else if waitsForSupply {
		t.wakeAt(until)
	}
	return waitsForSupply && t.gain(c) > price && !t.mayCostLess(c)
}

// fillWarmSeats releases pods to nodes where they cause no pull, and keeps back one pod for each missing node. opensAt says
// when such a node will take another pod; [stamp.Never]: not known.
func (p *placement) fillWarmSeats(c *candidate, missingNodes int) (placed bool, opensAt stamp.Time) {
	opensAt = stamp.Never
	for p.turn.mayGo(c) > 0 && c.seats.toPlace > missingNodes {
		var next *seat
		next, opensAt = c.seats.warmSeat(false, p.turn.snapshot.prices.now)
		if next == nil {
			break
		}
		if until := p.turn.awaitsPriceUntil(c, next); until != stamp.None {
			opensAt = until
			break
		}
		if !p.releaseTo(c, next) {
			break
		}
		placed = true
	}
	if opensAt != stamp.Never {
		p.turn.wakeAt(opensAt.Time())
	}
	return placed, opensAt
}

// releaseTo releases one pod to a node where it causes no pull. It returns false if there is no such node.
func (p *placement) releaseTo(c *candidate, seat *seat) bool {
	if seat == nil {
		return false
	}
	if a := p.turn.headThrottledOn(c, seat, nil); a != nil {
		v := p.turn.awaitHead(c, a)
		c.hold(v.Reason, v.Account)
		return false
	}
	c.nextSeat = seat
	c.nextPulls = nil
	p.turn.release(c, 1, c.freeReason())
	c.nextSeat = nil
	return true
}

// grantPullingSeat releases one pod to a node that will pull its images, if the constraints allow that.
func (p *placement) grantPullingSeat(c *candidate) (core.Units, bool) {
	t := p.turn
	if len(c.accounts) == 1 && c.accounts[0].blocked { // no node would change that
		c.hold(t.whyShort(c, c.accounts[0], 1), c.accounts[0].account.ID)
		return 0, false
	}
	next := t.cold.best(c.seats)
	if next == nil {
		c.seats.goal.full = true
		return 0, false
	}
	t.chooseSeat(c, next)
	units, ok := p.constraints.release(t, c, 1)
	c.nextSeat = nil
	return units, ok
}

// grantWarmSeat releases one pod to a node that has its images, even while pulls fail. It returns false if no such
// node has capacity.
func (p *placement) grantWarmSeat(c *candidate) bool {
	s := c.seats
	if s == nil || len(s.warm) == 0 || p.turn.mayGo(c) <= 0 {
		return false
	}
	best := p.emptiestCached(c)
	for best == nil && ((s.missingNodes() > 0 && p.givesUpNodes(c)) || (s.missingNodes() <= 0 && p.givesUpShare(c))) {
		best = p.emptiestCached(c)
	}
	return p.releaseTo(c, best)
}

// emptiestCached returns the node with the images that has the fewest pods of a candidate and takes another, or nil.
func (p *placement) emptiestCached(c *candidate) (best *seat) {
	s := c.seats
	limit := s.zoneLimit()
	newNodesOnly := s.toPlace <= s.missingNodes() // the last pods wait for more nodes
	for i := range s.warm {
		seat := &s.warm[i]
		if !seat.hasImages() || s.room(seat) <= 0 || s.podsInZone[seat.node.zoneNumber] > limit {
			continue
		}
		if newNodesOnly && seat.pods > 0 {
			continue
		}
		if best == nil || seat.pods < best.pods {
			best = seat
		}
	}
	return best
}

// preferWarm names nodes that have the images in the releases, if pods would wait for pulls and there are enough of them.
func (p *placement) preferWarm() {
	for _, c := range p.turn.candidates {
		for _, i := range c.releases {
			r := &p.turn.decision.Releases[i]
			switch {
			case len(r.Nodes) > 0, c.group.Pinned:
			case r.Node != "" && c.seats == nil: // see placeSuccessors
				r.Nodes = []core.NodeID{r.Node}
			case r.Node != "":
				r.Nodes = c.seats.preferredNodes()
			case c.gainIfSpread > 0:
				if warm := p.unusedWarmNodes(c.group); len(warm) >= r.Count {
					r.Nodes = warm
				}
			}
		}
	}
}

// unusedWarmNodes lists nodes that have all images of a group and no pod of it. They save units without concentrating it.
func (p *placement) unusedWarmNodes(g *group) []core.NodeID {
	var out []core.NodeID
	s := &p.turn.snapshot
	warm := s.nodesWithImages(nil, g, false)
	for n := range s.cluster.nodes.eachOf(warm, warm, g.occupiedNodes()) {
		if s.usable(n) && !s.leaves(n) && len(out) < maxPreferred {
			out = append(out, n.ID)
		}
	}
	return out
}

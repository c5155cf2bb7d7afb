package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

const probeJitter = 0.1 // accounts and clusters differ by so much of the interval, so that they do not all ask at once

// readingWithin is how long a repair waits for a probe result at most. A pull takes longer than that.
const readingWithin = 2 * time.Second

// repair releases all pods of a candidate, which replace lost ones. During a shortage they go where their image is. If no
// such node has capacity, a few nodes pull for all: 8 pods then need 2 pulls instead of 8.
func (p *placement) repair(c *candidate) {
	t := p.turn
	for c.seats != nil && t.releasable(c) > 0 {
		next := p.repairSeat(c.seats, p.repairTakesNewNode(c))
		if next == nil {
			break
		}
		if !c.seats.warmNodes.Has(next.node.index) && len(c.seats.warm) > 0 && p.lacksReading(c) {
			if until := c.group.heldSince.Add(readingWithin); t.now.Before(until) {
				t.wakeAt(until)
				c.hold(core.WaitingForReading, c.accounts[0].account.ID)
				c.awaitsReading = true
				return
			}
			next = cmp.Or(c.seats.safestCached(c.seats.keepsZonesEven()), next) // no answer in time: another node is not worth a pull that may be throttled
		}
		t.chooseSeat(c, next)
		if c.seats.warmNodes.Has(next.node.index) && !next.joinCosts {
			c.nextPulls = nil // the first pod there has paid
		}
		t.release(c, 1, core.Repair)
		c.nextSeat = nil
	}
	t.release(c, t.releasable(c), core.Repair)
}

// lacksReading reports whether a repair should see a new probe result before it goes to a node that pulls: none was asked for
// since its pods were created, and one is due within readingWithin. An idle account is probed every 5 minutes, and others may
// have taken the last units since.
func (p *placement) lacksReading(c *candidate) bool {
	heldSince := c.group.heldSince
	return slices.ContainsFunc(c.accounts, func(a *accountState) bool {
		due := a.ledger.NextProbe(true, probeJitter)
		switch {
		case due.IsZero(): // the limit is declared
			return false
		case !due.After(p.turn.now):
			return true
		}
		return a.ledger.LastAttempt().Before(heldSince) && due.Before(heldSince.Add(readingWithin))
	})
}

// repairTakesNewNode reports whether the next repair should go to a node without pods of its workload. Without the units for
// that, it goes there only if it would not wait for long, or for a second node while the registry still serves.
func (p *placement) repairTakesNewNode(c *candidate) bool {
	s := c.seats
	if s.missingNodes() <= 0 {
		return false
	}
	if p.turn.gain(c) <= c.packing.price(perNode(s.placed+s.toPlace, s.nodesUsed)) {
		return true
	}
	return !slices.ContainsFunc(c.accounts, (*accountState).isDown) && (p.turn.affordsPull(c) || p.mayPull(c))
}

// mayPull reports whether the registry may serve a pull, going by its last answers alone. Reservations do not count
// here: they may be more than the registry charges. An answer that is no longer usable does not count either, such as
// the one that a new leader inherits, or one from before a throttled pull.
func (p *placement) mayPull(c *candidate) bool {
	now := p.turn.now
	return !slices.ContainsFunc(c.accounts, func(a *accountState) bool {
		books := a.ledger.Books(now, a.demand)
		return !books.Unlimited && (!a.usable || books.Remaining <= 0 || a.ledger.Refused(now))
	})
}

// repairSeat returns the node for a pod that must start now, or nil if none has capacity: one that has the image, else one
// that pulls it, else one that will. If newNode is set, a node without pods of the workload comes first.
func (p *placement) repairSeat(s *seats, newNode bool) *seat {
	var best *seat
	limit := s.zoneLimit()
	for i := range s.warm {
		next := &s.warm[i]
		if !s.fits(next) || s.podsInZone[next.node.zoneNumber] > limit {
			continue
		}
		if best == nil || s.isSafer(next, best) {
			best = next
		}
	}
	// A node that still pulls takes no more than its share of the workload.
	another := best == nil || (!best.hasImages() && best.pods >= s.maxPerNode)
	if another || (newNode && (best.pods > 0 || s.snapshot.leaves(best.node))) {
		if cold := p.turn.cold.best(s); cold != nil {
			return cold
		}
	}
	return best
}

// placeSuccessors releases the successors of moved pods to nodes that have their images. They need no pull there, so no
// constraint holds them. They may also put more than half of a workload on one node.
//
// Example: 4 of 8 pods run on a, and 4 are throttled on other nodes. All 8 on a serve better than 4 that run and 4 that wait
// for the window to pass. Rebalancing spreads them later.
func (p *placement) placeSuccessors(c *candidate) {
	t := p.turn
	g := c.group
	kept := p.moves.successorNodes(t.now, g)
	kept = kept[min(t.rescued[g.revision], len(kept)):]
	kept = kept[:min(len(kept), t.releasable(c))]
	paused := g.Paused && g.Lane != LaneRepair
	isStep := g.Whole && g.Lane != LaneRepair // its pods do not exist yet
	if len(kept) == 0 || paused || isStep || !t.cluster.canPlace(g) {
		return
	}
	if c.seats == nil {
		t.findSeats(c, len(kept))
		defer func() { c.seats = nil }() // the scheduler chooses for the other pods of the group
	}
	if t.rescued == nil {
		t.rescued = map[*revision]int{}
	}
	for _, id := range kept {
		next := c.seats.safestCached(func(s *seat) bool { return s.node.ID == id })
		if next == nil {
			// A pod that was evicted to pull again was promised no place, so it shares a node only if that is worth the price.
			keepsZones := c.seats.keepsZonesEven()
			next = c.seats.cachedSeat(func(s *seat) bool {
				return keepsZones(s) && (id != "" || c.gainIfSpread >= c.packing.price(s.pods+1))
			})
		}
		if !p.releaseTo(c, next) {
			return
		}
		t.rescued[g.revision]++
	}
}

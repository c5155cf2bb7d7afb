package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// repair releases all pods of a candidate, which replace lost ones. Near a limit they go where their image is. If no
// such node has room, a few nodes pull for all: 8 pods then need 2 pulls instead of 8.
func (t *placements) repair(c *candidate) {
	for c.seats != nil && t.releasable(c) > 0 {
		next := c.seats.repairSeat(t.repairTakesNewNode(c))
		if next == nil {
			break
		}
		if next.pullingSince == notYet && len(c.seats.warm) > 0 && t.lacksReading(c) {
			if until := c.heldSince.Add(readingWithin); t.now.Before(until) {
				t.wakeAt(until)
				c.reason, c.blockedOn, c.awaitsReading = core.WaitingForReading, c.accounts[0].ID, true
				return
			}
			next = cmp.Or(c.seats.rescueSeat(), next) // no answer in time: another node is not worth a pull that may be refused
		}
		t.priceSeat(c, next)
		if c.seats.warmNodes.has(next.node.index) && !next.joinCosts {
			c.nextCost = c.nextCost[:0] // the first pod there has paid
		}
		t.release(c, 1, core.Repair)
		c.nextSeat = nil
	}
	t.release(c, t.releasable(c), core.Repair)
}

// readingWithin is how long a repair waits for a reading at most. A pull takes longer than that.
const readingWithin = 2 * time.Second

// lacksReading reports whether a repair should see a new reading before it goes to a node that pulls: none was asked for
// since its pods were created, and one is due within readingWithin. An idle account is read every 5 minutes, and others may
// have taken the last units since.
func (t *placements) lacksReading(c *candidate) bool {
	return slices.ContainsFunc(c.accounts, func(a *account) bool {
		due := a.tally.ledger.NextProbe(true, probeJitter)
		switch {
		case due.IsZero(): // the limit is declared
			return false
		case !due.After(t.now):
			return true
		}
		return a.tally.ledger.LastAttempt().Before(c.heldSince) && due.Before(c.heldSince.Add(readingWithin))
	})
}

// repairTakesNewNode reports whether the next repair should go to a node without pods of its workload. A second node
// is worth a pull that may be refused, more nodes only if there are units.
func (t *placements) repairTakesNewNode(c *candidate) bool {
	if c.seats.nodesUsed >= c.seats.targetNodes {
		return false
	}
	return t.affordsPull(c) || c.seats.nodesUsed < fewestNodes && t.mayPull(c)
}

// mayPull reports whether the registry may serve a pull, going by its last answers alone. Reservations do not count
// here: they may be more than the registry charges. An answer that is no longer usable does not count either, such as
// the one that a new leader inherits, or one from before a refused pull.
func (t *placements) mayPull(c *candidate) bool {
	return !slices.ContainsFunc(c.accounts, func(a *account) bool {
		account := a.tally.ledger.Books(t.now, a.tally.demand)
		return !account.Unlimited && (!a.tally.usable || account.Remaining <= 0 || a.tally.ledger.Refused(t.now))
	})
}

// repairSeat returns the node for a pod that must start now, or nil if none has room: one that has the image, else one
// that pulls it, else one that will. If newNode is set, a node without pods of the workload comes first.
func (s *seats) repairSeat(newNode bool) *seat {
	var best *seat
	limit := s.zoneLimit()
	for i := range s.warm {
		next := &s.warm[i]
		if s.group.roomOn(next.node, next.pods) <= 0 || s.podsInZone[next.node.zoneNumber] > limit {
			continue
		}
		if best == nil || s.isSafer(next, best) {
			best = next
		}
	}
	another := best == nil || s.pullsForEnough(best)
	if another || newNode && (best.pods > 0 || s.nodes.leaves(best.node)) {
		if cold := s.coldSeat(); cold != nil {
			return cold
		}
	}
	return best
}

// pullsForEnough reports whether a node still pulls, and for its full share of the workload.
func (s *seats) pullsForEnough(seat *seat) bool {
	return seat.pullingSince != noTime && seat.pods >= s.maxPerNode
}

// isSafer reports whether a pod that must start now is better off on a than on b. Nodes that stay come first, then those
// below their share of the workload, and those that have the images.
func (s *seats) isSafer(a, b *seat) bool {
	switch {
	case s.nodes.leaves(a.node) != s.nodes.leaves(b.node):
		return s.nodes.leaves(b.node)
	case (a.pods >= s.maxPerNode) != (b.pods >= s.maxPerNode):
		return a.pods < s.maxPerNode
	case (a.pullingSince == noTime) != (b.pullingSince == noTime):
		return a.pullingSince == noTime
	}
	return a.pods < b.pods
}

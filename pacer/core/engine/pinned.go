package engine

import (
	"cmp"
	"slices"

	"github.com/pullpace/pace/pacer/core"
)

// heldNodes is the held nodes of a candidate. They go spread over egress groups and zones, the oldest of each first.
type heldNodes struct {
	pods []*pod // sorted by egress group and zone, and then by age
	// egressPulls and zonePulls count the nodes that pull there already, or go.
	egressPulls map[string]int
	zonePulls   map[egressZone]int
	next        []*pod // the nodes that go next
}

// egressZone is a zone within an egress group.
type egressZone struct{ egress, name string }

func (p *pod) zone() egressZone { return egressZone{p.node.get().Egress, p.node.get().Zone} }

func (p *pod) nodeExists() bool { return p.node.get() != nil && !p.node.get().Coming }

// heldNodesOf collects the held nodes of a group. It leaves out nodes that are not there: nobody can say what they
// would pull.
func heldNodesOf(g *group) *heldNodes {
	l := &heldNodes{egressPulls: map[string]int{}, zonePulls: map[egressZone]int{}}
	l.pods = g.held.matching(func(p *pod) bool { return p.nodeExists() && !p.ForeignGate })
	slices.SortFunc(l.pods, func(p, q *pod) int {
		return cmp.Or(cmp.Compare(p.zone().egress, q.zone().egress), cmp.Compare(p.zone().name, q.zone().name), olderFirst(p, q))
	})
	l.notePulling(g.bound.matching((*pod).nodeExists))
	return l
}

func olderFirst(p, q *pod) int {
	return cmp.Or(cmp.Compare(p.created, q.created), cmp.Compare(p.ID, q.ID))
}

func (l *heldNodes) notePulling(pods []*pod) {
	for _, p := range pods {
		l.egressPulls[p.zone().egress]++
		l.zonePulls[p.zone()]++
	}
}

// firstOfEachZone returns the oldest node of each zone. The zone where the fewest nodes pull comes first.
func (l *heldNodes) firstOfEachZone() []*pod {
	var out []*pod
	for i, p := range l.pods {
		if i == 0 || p.zone() != l.pods[i-1].zone() {
			out = append(out, p)
		}
	}
	slices.SortFunc(out, func(p, q *pod) int {
		return cmp.Or(cmp.Compare(l.egressPulls[p.zone().egress], l.egressPulls[q.zone().egress]), cmp.Compare(l.zonePulls[p.zone()], l.zonePulls[q.zone()]), olderFirst(p, q))
	})
	return out
}

func (l *heldNodes) removeNext() {
	l.notePulling(l.next)
	l.pods = slices.DeleteFunc(l.pods, func(p *pod) bool { return slices.Contains(l.next, p) })
	l.next = nil
}

func (l *heldNodes) oldestFirst() []*pod {
	return slices.SortedFunc(slices.Values(l.pods), olderFirst)
}

// grantNode releases the next held node whose accounts have the units. A node that waits for one egress group does not
// stop those of another.
func (t *placements) grantNode(c *candidate) (core.Units, bool) {
	nodes := c.firstInLine[:min(len(c.firstInLine), 1)]
	if len(nodes) == 0 {
		if c.Class >= core.ClassBatch && !t.mayPullAhead(c) {
			return 0, false
		}
		nodes = c.heldNodes.firstOfEachZone()
	}
	for i, p := range nodes {
		account, reason := c.blockedOn, c.reason
		t.priceNodes(c, []*pod{p})
		units, ok := t.pay(c, 1)
		if ok {
			return units, true
		}
		if i > 0 { // people see what the first one waits for
			c.blockedOn, c.reason = account, reason
		}
	}
	c.heldNodes.next = nil
	return 0, false
}

// mayPullAhead reports whether images may go to nodes before pods need them. Each workload first gets one such node,
// since a release needs that.
func (t *placements) mayPullAhead(c *candidate) bool {
	if t.firstNodesOnly && t.onSomeNode(c) {
		return false
	}
	return t.leavesEnough(c)
}

// onSomeNode reports whether a node has the images of a candidate or gets them.
func (t *placements) onSomeNode(c *candidate) bool {
	has := t.engine.nodesHavingImages(nil, c.group, t.engine.uses(c.group), true)
	return c.granted > 0 || slices.ContainsFunc(has, func(w uint64) bool { return w != 0 })
}

// leavesEnough reports whether the accounts keep enough for rollouts and scale-ups under way, whose pods are still to
// be created.
func (t *placements) leavesEnough(c *candidate) bool {
	for _, a := range c.accounts {
		if !a.tally.unlimited && t.free(a, c.Class) <= t.unitsToCome(a) {
			c.blockedOn, c.reason = a.ID, core.WaitingForBudget
			return false
		}
	}
	return true
}

// unitsToCome returns what these pods may need of an account. It is counted once a turn, when all others had their
// units.
func (t *placements) unitsToCome(a *account) core.Units {
	if a.tally.toComeKnown {
		return a.tally.unitsToCome
	}
	a.tally.toComeKnown = true
	for _, g := range t.engine.sortedGroups() {
		if g.More <= 0 || g.Pinned {
			continue
		}
		inLine := len(g.held.pods) > 0
		if !inLine { // queue has done it for the others
			t.engine.chargesOf(g)
		}
		for i := range g.charges {
			switch charge := &g.charges[i]; {
			case charge.account != a || !charge.Pulls():
			case inLine:
				a.tally.unitsToCome += g.candidate.need(charge, g.candidate.stillHeld+g.More)
			default:
				a.tally.unitsToCome += charge.UpTo(g.More)
			}
		}
	}
	return a.tally.unitsToCome
}

// releaseWarmNodes releases the held nodes that need no pull.
func (t *placements) releaseWarmNodes(c *candidate) {
	warm := slices.DeleteFunc(c.heldNodes.oldestFirst(), func(p *pod) bool { return len(t.engine.newPulls(c.group, p.node.get())) > 0 })
	if t.releasable(c) >= len(warm) {
		t.releaseThese(c, warm, c.freeReason())
	}
}

// releaseHopelessNodes releases a held node whose units will not come before its hold ends: waiting would only cost
// time. Such nodes go one at each refill from the start, and not all at once when their holds end.
func (t *placements) releaseHopelessNodes(c *candidate) {
	if !c.Pinned || c.Paused {
		return
	}
	if t.releasable(c) <= 0 || t.outOfReach(c) {
		return
	}
	if needed := t.neededAtOnce(c); len(needed) > 0 {
		t.releaseThese(c, needed, core.Hopeless)
		return
	}
	need := map[core.AccountID]core.Units{}
	for _, p := range c.heldNodes.oldestFirst() {
		if p.holdUntil == noTime {
			continue
		}
		pulls := t.engine.newPulls(c.group, p.node.get())
		for _, pull := range pulls {
			need[pull.Account] += pull.Units
			a := t.engine.accounts[pull.Account]
			short := need[pull.Account] - max(0, t.free(a, c.Class))
			if short <= 0 || !a.tally.usable || a.Paused {
				continue
			}
			if paidAt := a.tally.ledger.Expected(t.now, short).From; stampOf(paidAt) > p.holdUntil {
				if t.drip(pulls) {
					t.releaseThese(c, []*pod{p}, core.Hopeless)
				}
				return
			}
		}
	}
}

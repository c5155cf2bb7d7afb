package engine

import (
	"time"

	"github.com/pullpace/pace/pacer/core/engine/internal/learner"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
	"github.com/pullpace/pace/pacer/core/feedback"
)

// Each scheduling cycle asks how many pulls of an account are in flight, and which are starved. Tens of thousands may be under way, so
// the answers are kept by node. A node is looked at again when its pulls change, or when time alone changes its answer.

// pullsOn returns the pulls of all accounts on the node that has an index now.
func (t *nodeTable) pullsOn(index int) []*pull {
	if n := t.byIndex[index]; n != nil {
		return n.pulls
	}
	return nil
}

// countSlots returns how many pulls of an account take a slot.
func (c *cluster) countSlots(now stamp.Time, a *account, rule slotRule) int {
	x := &a.slots
	if rule != x.rule || now < x.asOf {
		a.touchAllPulls(&x.due)
	}
	x.rule = rule
	x.asOf = now
	limit := feedback.LearnedLimit{OnlyFor: rule.onlyFor, Strain: rule.strain}
	for node, at := x.due.First(); at <= now; node, at = x.due.First() {
		slots := 0
		changesAt := stamp.Never
		for _, p := range c.nodes.pullsOn(node) {
			if p.key.account != a {
				continue
			}
			if until := p.takesSlotUntil(now, rule.countsFor); until > now && limitApplies(&limit, p.pods[0].group.Get()) {
				slots++
				changesAt = min(changesAt, until)
			}
		}
		x.onNode = append(x.onNode, make([]int, max(0, node+1-len(x.onNode)))...)
		x.total += slots - x.onNode[node]
		x.onNode[node] = slots
		x.due.Set(node, changesAt)
	}
	return x.total
}

// findStall reports whether the pulls of an account show that the registry does not keep up. If they do not, lookUpImage is when they
// may without a further event, or zero.
func (c *cluster) findStall(now time.Time, a *account) (stall learner.Stall, found bool, lookAt time.Time) {
	many := c.manyPulls()
	if !a.learns(now) {
		return stall, false, lookAt
	}
	var starved []learner.Transfer
	if a.pullingNodes >= many {
		starved, lookAt = c.starvedTransfers(now, a)
	}
	stall, found = a.learner.Stall(now, starved, a.pullingNodes, many)
	return stall, found, lookAt
}

// starvedTransfers returns as many of the starved pulls of an account as its learner asks for, the longest first. nextAt is when the next
// of the others will be starved, or zero. The list is valid until the next call.
func (c *cluster) starvedTransfers(now time.Time, a *account) (starved []learner.Transfer, nextAt time.Time) {
	x := &a.starvation
	at := stamp.Of(now)
	if at < x.asOf {
		a.touchAllPulls(&x.due)
	}
	x.asOf = at
	for node, since := x.since.First(); since <= at.Add(-longestStall); node, since = x.since.First() {
		x.since.Set(node, stamp.Never)
	}
	for node, due := x.due.First(); due <= at; node, due = x.due.First() {
		starvesAt := stamp.Never
		runsSince := stamp.Never
		switch t, runs := c.transferOn(at, node, a); {
		case !runs:
		case t.Took < a.learner.StarvesAfter(t):
			starvesAt = at.Add(a.learner.StarvesAfter(t) - t.Took)
		default:
			runsSince = at.Add(-t.Took)
		}
		x.due.Set(node, starvesAt)
		x.since.Set(node, runsSince)
	}
	starved = c.transfers[:0]
	wanted := a.learner.SampleSize(now)
	for node := range x.since.All() {
		if len(starved) == wanted {
			break
		}
		t, _ := c.transferOn(at, node, a)
		starved = append(starved, t)
	}
	c.transfers = starved
	if _, next := x.due.First(); next != stamp.Never {
		nextAt = now.Add(max(next.Sub(at), CycleIdle))
	}
	return starved, nextAt
}

// transferOn describes the first pull of a node, if it is from that account and the size of its image is known.
func (c *cluster) transferOn(now stamp.Time, index int, a *account) (learner.Transfer, bool) {
	n := c.nodes.byIndex[index]
	if n == nil || len(n.announced) == 0 {
		return learner.Transfer{}, false
	}
	first := &n.announced[0]
	p := pullKey{image: first.image, account: a, node: n}.find()
	if p == nil || p.failedOnce || !p.tellsOfRegistry(first.pod) {
		return learner.Transfer{}, false
	}
	g := first.pod.group.Get()
	t := learner.Transfer{
		Node: n.ID, Namespace: g.Namespace, Image: first.image, Bytes: first.bytes,
		Took: now.Sub(first.runsSince), OnNode: int(first.onNode), Load: a.pullingNodes,
	}
	if t.Bytes == 0 {
		t.Bytes = g.revision.sizes[first.image]
	}
	return t, t.Bytes > 0 && t.Took < longestStall
}

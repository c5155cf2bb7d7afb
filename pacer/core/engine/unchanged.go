package engine

import (
	"bytes"
	"encoding/json"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core/feedback"
)

// survives reports whether an event leaves the decision of a turn as it is. One more waiting pod does, if its group
// announced it and there are no units. Call it before the event is taken in.
func (t *turn) survives(ev Event) bool {
	switch {
	case ev.Reading != nil:
		a := t.cluster.accounts[ev.Reading.Account]
		return a == nil || a.ledger.Repeats(ev.Reading.Observation)
	case t.snapshot.breakerOpen: // pods may then start without units, on nodes that have their images
		return false
	case ev.Group != nil:
		return t.survivesGroup(ev.Group)
	case ev.Pod != nil:
		return t.survivesPod(ev.Pod)
	}
	return false
}

// survivesGroup reports whether nothing has changed in a group but that some of its pods were created.
func (t *turn) survivesGroup(next *Group) bool {
	g := t.cluster.groups[next.ID]
	if g == nil || next.More > g.More {
		return false
	}
	if c := t.candidateOf(g.ID); c != nil {
		c.createdUnseen += g.More - next.More
	}
	same := *next
	same.More = g.More
	before, _ := json.Marshal(&g.Group) // compares every field, also those that are added later
	after, _ := json.Marshal(&same)
	return bytes.Equal(before, after)
}

// survivesPod reports whether a pod is new and waits like those of its group, which had announced it in More.
func (t *turn) survivesPod(p *Pod) bool {
	c := t.candidateOf(p.Group)
	if c == nil || c.createdUnseen <= 0 || t.cluster.pods.find(p.ID) != nil {
		return false
	}
	if p.Phase != PodGated || p.ForeignGate || c.group.Pinned || c.group.Whole || c.group.foreignGated > 0 {
		return false
	}
	c.createdUnseen--
	return !slices.ContainsFunc(c.accounts, func(a *accountState) bool { return a.freeAtStart > 0 })
}

// givesMore reports whether an account may let more pods start than in its turn. It brings its ledger up to now.
func (a *accountState) givesMore(now time.Time) bool {
	ledger := &a.ledger
	before := [...]bool{a.opened, a.contested, a.unexplained, ledger.Hopeless()} // these let pods start without quota
	*ledger = *a.account.ledger
	ledger.Asked(now, a.awaited)
	ledger.Watch(now, a.demand.Held)
	if before != [...]bool{ledger.Opened(now), ledger.Contested(now), ledger.Unexplained(now), ledger.Hopeless()} {
		return true
	}
	return slices.ContainsFunc(a.allowances, func(last allowance) bool { return ledger.Available(now, last.class, a.demand) > last.units })
}

// breakerMoves reports whether the circuit breaker of an account may answer otherwise than in its turn. It brings the breaker up to
// now. Only one that waits for a spent quota stays as it is: trials end without an event, and the expected wait grows in an outage.
func (a *accountState) breakerMoves(now time.Time) bool {
	if a.breaker.Closed() {
		return false
	}
	a.breaker = a.account.breaker
	a.breaker.Turn(now, a.account.headTells(now))
	waitsForQuota := a.breaker.State == feedback.Paused && a.breaker.Cause.Class == feedback.Throttled && a.ledger.Exhausted(now)
	return !waitsForQuota || a.account.trial.pod != ""
}

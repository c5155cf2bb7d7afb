package engine

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core/quota"
)

// Changes that come together are taken in together. A turn is taken at least every TurnIdle, so that signs of life stay
// fresh.
const (
	TurnDebounce = 50 * time.Millisecond
	TurnIdle     = 5 * time.Second
)

// SparedAfter is how long after its last pod went a rollout may go on at its user's pace; see [Release.Rest]. When
// many services are released together, the others ask for their share before that.
const SparedAfter = 3 * time.Second

// Requests to all registries together, for readings and for what images are made of. Every known limiter of requests
// allows far more.
const (
	ProbesPerSecond = 10
	ShapesPerSecond = 5
)

// A turn writes a bounded number of objects. While it writes, nothing new is taken in or decided, and admission stops
// holding pods if no turn completes. The next turn decides anew on the rest.
const (
	MostWrites    = 400
	initialWrites = 100
	minWrites     = 16
	// WritesWithin is how long the writes of a turn may take. If they take longer, the next turn writes less. With
	// all its other work a turn then stays below a second.
	WritesWithin = 500 * time.Millisecond
)

// Writes bounds what one turn writes. The zero value starts with 100, as long as nothing is known of the API server.
type Writes struct{ Most int }

// Bound returns how many of n writes the turn may do.
func (w *Writes) Bound(n int) int {
	w.Most = cmp.Or(w.Most, initialWrites)
	return min(n, w.Most)
}

// Took notes how long n writes took, and sets the bound for the next turn.
//
// Example: 100 writes took 1 s, and 0.5 s are allowed: the next turn writes 50. Only when 50 take less than 0.25 s, the
// bound doubles.
func (w *Writes) Took(n int, d time.Duration) {
	switch {
	case d > WritesWithin:
		inTime := time.Duration(n) * WritesWithin / d
		w.Most = max(minWrites, min(w.Most, int(inTime)))
	case n >= w.Bound(n+1) && d <= WritesWithin/2:
		w.Most = min(MostWrites, 2*w.Most)
	}
}

// NextTurn returns when to take the next turn if nothing changes before; zero: only the usual pace applies. asked
// reports whether the probe of an account is under way or has to wait: its time then does not count. released says
// that this turn released something.
func (d *Decision) NextTurn(now time.Time, released bool, asked func(Probe) bool) time.Time {
	wake := d.Wake
	for _, p := range d.Probes {
		if !asked(p) {
			wake = quota.Earlier(wake, p.At)
		}
	}
	if released && len(d.Releases) > 0 {
		wake = quota.Earlier(wake, now)
	}
	if wake.IsZero() {
		return wake
	}
	return quota.Later(now.Add(TurnDebounce), wake) // a time in the past would repeat at once
}

// fullTurnEvery is how long Brief repeats a decision at most.
const fullTurnEvery = 5 * time.Minute

// Brief repeats the last decision with the accounts as they are now, if Decide would release no pod either. Its cost does
// not depend on how many pods wait. If it returns false, call Decide.
func (e *Engine) Brief(now time.Time) (Decision, bool) {
	now = quota.Later(now, e.now)
	t := &e.turn
	if e.changed || len(t.decision.Releases) > 0 || !now.Before(t.moreAt) {
		return Decision{}, false
	}
	pullsFail := t.breakerOpen || len(e.openRevisions)+len(e.failingNodes) > 0
	if pullsFail || slices.ContainsFunc(e.listAccounts(), func(a *account) bool { return a.givesMore(now) }) {
		e.changed = true
		return Decision{}, false
	}
	e.noteDemand(now)
	t.now = now
	t.tellAccounts()
	d := t.decision
	d.Wake = t.moreAt
	return d, true
}

// givesMore reports whether the account may let more pods go than in the last turn. It brings the ledger of the turn up to
// now.
func (a *account) givesMore(now time.Time) bool {
	tally, ledger := &a.tally, &a.tally.ledger
	before := [...]bool{tally.opened, tally.contested, tally.unexplained, ledger.Hopeless()} // these let pods go without units
	*ledger = a.currentLedger()
	ledger.Asked(now, tally.wanted)
	ledger.Watch(now, tally.demand.Held)
	if before != [...]bool{ledger.Opened(now), ledger.Contested(now), ledger.Unexplained(now), ledger.Hopeless()} {
		return true
	}
	return slices.ContainsFunc(tally.allowances, func(last allowance) bool { return ledger.Available(now, last.class, tally.demand) > last.units })
}

// changesNothing reports whether an event leaves the last decision as it is. One more waiting pod does, if its group
// announced it and there are no units.
func (e *Engine) changesNothing(ev Event) bool {
	switch {
	case ev.Reading != nil:
		a := e.accounts[ev.Reading.Account]
		return a == nil || a.ledger.Repeats(ev.Reading.Observation)
	case ev.Group != nil && e.groups[ev.Group.ID] != nil:
		g, same := e.groups[ev.Group.ID], *ev.Group
		same.More = g.More
		g.candidate.createdUnseen += g.More - ev.Group.More
		before, _ := json.Marshal(&g.Group) // compares every field, also those that are added later
		after, _ := json.Marshal(&same)
		return ev.Group.More <= g.More && bytes.Equal(before, after)
	case ev.Pod != nil && e.groups[ev.Pod.Group] != nil:
		g := e.groups[ev.Pod.Group]
		if e.Knows(ev.Pod.ID) || !g.announced(ev.Pod) {
			return false
		}
		g.candidate.createdUnseen--
		return !slices.ContainsFunc(g.candidate.accounts, func(a *account) bool { return a.tally.freeAtStart > 0 })
	}
	return false
}

// announced reports whether a new pod waits like those of its group, which had announced it in More.
func (g *group) announced(p *Pod) bool {
	if p.Phase != PodGated || p.ForeignGate {
		return false
	}
	if g.Pinned || g.Whole || g.foreignGated > 0 {
		return false
	}
	return len(g.held.pods) > 0 && g.candidate.createdUnseen > 0
}

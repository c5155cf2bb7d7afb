package engine

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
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

// fullTurnEvery is how long brief turns may leave out the groups that wait for units.
const fullTurnEvery = 5 * time.Minute

// affected says which groups may get another answer after the events since the last turn.
type affected uint8

const (
	affectsNobody affected = iota
	affectsSome            // groups that are marked, and those that wait for something else than units
	affectsEverybody
)

// offer is what an account had left when the last full turn ended.
type offer struct {
	units []allowance
	state accountState
}

// accountState is what makes an account let pods go without units.
type accountState struct{ opened, contested, unexplained, hopeless bool }

// Brief decides as Decide does, and leaves out the groups that only wait for units. Its cost depends on what changed,
// not on how many pods wait. It returns false if an account may have units by now: then call Decide. The decision
// explains no hold; use Ask for that.
func (e *Engine) Brief(now time.Time) (Decision, bool) {
	now = quota.Later(now, e.now)
	t := &e.turn
	if e.needsFullTurn(now) {
		return Decision{}, false
	}
	if e.affected == affectsNobody && len(t.decision.Releases) == 0 && now.Before(t.moreAt) {
		if slices.ContainsFunc(e.listAccounts(), func(a *account) bool { return a.givesMore(now) }) {
			return Decision{}, false
		}
		e.noteDemand(now)
		t.now = now
		t.tellAccounts()
		d := t.decision
		d.Wake = t.moreAt
		return d, true
	}
	if e.growing { // released pods take room that the others count on
		return Decision{}, false
	}
	d := e.decide(now, true)
	if t.breakerOpen || slices.ContainsFunc(e.listAccounts(), func(a *account) bool { return a.tally.used > 0 || a.givesMore(now) }) {
		e.affected = affectsEverybody
		return Decision{}, false
	}
	e.noteDemand(now)
	return d, true
}

func (e *Engine) needsFullTurn(now time.Time) bool {
	if e.affected == affectsEverybody || !now.Before(e.turn.fullTurnBy) {
		return true
	}
	return e.turn.breakerOpen || len(e.openRevisions)+len(e.failingNodes) > 0
}

// noteOffer notes what an account has left when a full turn ends.
func (t *turn) noteOffer(a *account) {
	t.allowed(a, core.ClassNodeCritical)
	a.lastOffer.units = append(a.lastOffer.units[:0], a.tally.allowances...)
	a.lastOffer.state = accountState{a.tally.opened, a.tally.contested, a.tally.unexplained, a.tally.ledger.Hopeless()}
	for i := range a.lastOffer.units {
		a.lastOffer.units[i].units -= a.tally.used
	}
}

// givesMore reports whether the account may let more pods go than when the last full turn ended. It brings the ledger
// of the turn up to now.
func (a *account) givesMore(now time.Time) bool {
	ledger := a.currentLedger()
	ledger.Asked(now, a.tally.wanted)
	ledger.Watch(now, a.tally.demand.Held)
	a.tally.ledger = ledger
	if a.lastOffer.state != (accountState{ledger.Opened(now), ledger.Contested(now), ledger.Unexplained(now), ledger.Hopeless()}) {
		return true
	}
	return slices.ContainsFunc(a.lastOffer.units, func(offered allowance) bool {
		return ledger.Available(now, offered.class, a.tally.demand) > offered.units
	})
}

// waitsForUnitsOnly reports whether a candidate need not be looked at again before there are units.
func (c *candidate) waitsForUnitsOnly() bool {
	if c.stillHeld == 0 || c.granted+c.unboundPods+c.foreignGated+c.goFirst+c.goNow > 0 {
		return false
	}
	if c.Pinned || c.Whole || c.noSeats {
		return false
	}
	if len(c.seedImages)+len(c.peerImages) > 0 {
		return false
	}
	return c.reason == core.WaitingForBudget || c.reason == core.Reserve
}

// hasWarmSeat reports whether a node has room for a pod of the candidate that needs no pull there.
func (t *turn) hasWarmSeat(c *candidate) bool {
	if c.seats == nil {
		return false
	}
	for n := range t.engine.nodes.each(c.seats.warmNodes.and(c.seats.nodesWithRoom.all)) {
		if n.usable() && c.seats.roomOn(n, c.revision.podsOn(n)) > 0 {
			return true
		}
	}
	return false
}

// affects returns which groups an event may affect. One more waiting pod changes nothing if its group announced
// it and there are no units.
func (e *Engine) affects(ev Event) affected {
	switch {
	case ev.Group != nil:
		g := e.groups[ev.Group.ID]
		if g == nil {
			return affectsSome
		}
		rest, before := *ev.Group, g.lastJSON
		rest.More = 0
		g.candidate.createdUnseen += g.More - ev.Group.More
		g.lastJSON, _ = json.Marshal(rest) // compares every field, also those that are added later
		if ev.Group.More <= g.More && bytes.Equal(before, g.lastJSON) {
			return affectsNobody
		}
		g.affected = true
	case ev.Reading != nil:
		if a := e.accounts[ev.Reading.Account]; a == nil || a.ledger.Repeats(ev.Reading.Observation) {
			return affectsNobody
		}
		return affectsEverybody
	case ev.Pod != nil:
		g, known := e.groups[ev.Pod.Group], e.pods.find(ev.Pod.ID)
		if known != nil {
			known.markGroup()
		}
		if g == nil {
			return affectsSome
		}
		if known == nil && g.announced(ev.Pod) {
			g.candidate.createdUnseen--
			if !slices.ContainsFunc(g.candidate.accounts, func(a *account) bool { return a.tally.freeAtStart > 0 }) {
				return affectsNobody
			}
		}
		g.affected = true
	case ev.PodGone != "":
		e.pods.find(ev.PodGone).markGroup()
	case ev.Released != nil:
		e.pods.find(ev.Released.Pod).markGroup()
	case ev.Shape != nil:
		e.nodes.changedImages[ev.Shape.Image] = true
	case ev.Spare != nil, ev.GroupGone != "":
	default:
		return affectsEverybody
	}
	return affectsSome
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

// markGroup notes that something changed for the pod's group.
func (p *pod) markGroup() {
	if p != nil && p.group.get() != nil {
		p.group.get().affected = true
	}
}

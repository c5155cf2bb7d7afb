package engine

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// World is everything that is known, for a start or a resync. What it does not name is gone. The ledgers of accounts
// stay.
type World struct {
	Events []Event `json:"events"`
}

// State is what survives a restart; see Export. It has no reservations: they are read back from the marks on the pods.
type State struct {
	Accounts []AccountState `json:"accounts,omitempty"` // sorted
	// Revisions are the workload revisions whose breaker is not closed, sorted. If they are lost, the pods that fail
	// open the breakers again.
	Revisions []RevisionState `json:"revisions,omitempty"`
	// Evictions are the workloads with recent evictions, sorted. Store them before an eviction is requested.
	Evictions []EvictionRecord `json:"evictions,omitempty"`
	// ScaleUps are [Decision.ScaleUps] of the last decision. With them, a change of leader lengthens no wait for a node.
	ScaleUps []ScaleUp `json:"scaleUps,omitempty"`
	// BootTimes are sorted by pool.
	BootTimes []BootTime `json:"bootTimes,omitempty"`
}

// AccountState is what survives of one account.
type AccountState struct {
	Account core.AccountID `json:"account"`
	quota.State
	Breaker *feedback.Kept `json:"breaker,omitempty"` // nil if it is closed and has nothing to remember
	// Unlisted are the newest pulls whose nodes do not list the image yet. A drained node keeps its images, but no pod
	// shows that to the next engine.
	Unlisted []Pulled `json:"unlisted,omitempty"`
	// Learned is what was measured of a registry that states no rate limit; nil: nothing.
	Learned *feedback.LearnedLimit `json:"learned,omitempty"`
	// StartRate is the measured limit on starts with imagePullPolicy Always; nil: there is none.
	StartRate *feedback.StartRate `json:"startRate,omitempty"`
}

// unlisted returns the last pulls of an account that their nodes cannot be expected to list by now, and do not.
func (e *Engine) unlisted(a *account) (out []Pulled) {
	for _, p := range a.lastPulled {
		n := e.cluster.nodes.find(p.Node)
		sameNode := n != nil && !n.Created.After(p.Time)
		if e.now.Sub(p.Time).Abs() <= listedWithin && sameNode && !n.lists(p.Image) {
			out = append(out, p)
		}
	}
	return out
}

// RevisionState is what survives of a workload revision whose pulls fail.
type RevisionState struct {
	Workload string        `json:"workload"`
	Revision string        `json:"revision"`
	Breaker  feedback.Kept `json:"breaker"`
	// Unproven says that it is paused although its image is not proven bad.
	Unproven bool `json:"unproven,omitempty"`
}

// Replace makes w everything that is known. Nothing is granted before a probe result that was sent after now plus its lag.
func (e *Engine) Replace(now time.Time, w World) {
	now = e.advance(now)
	c := e.cluster
	c.reset()
	e.breakers.reset()
	e.observer.reset()
	clear(e.pulls.starts)
	for _, a := range c.accountList {
		a.ledger.Reset()
	}
	events := eventsInOrder(w.Events)
	e.takeIn(now, events)
	for _, a := range c.accountList {
		if !slices.ContainsFunc(events, func(ev Event) bool { return ev.Account != nil && ev.Account.ID == a.ID }) {
			c.removeAccount(a.ID)
		}
	}
	e.bookEstimate(now)
	c.findTrials(now)
	for _, a := range c.accountList {
		a.ledger.Reopened(now)
		a.ledger.Distrust(now)
		for _, p := range e.unlisted(a) {
			c.nodes.assumeImage(p.Time, c.nodes.find(p.Node), p.Image)
		}
	}
}

// takeIn observes events that are all known at once.
func (e *Engine) takeIn(now time.Time, events []Event) {
	e.cluster.replacing = true
	for i := range events {
		e.Observe(now, events[i])
	}
	e.cluster.replacing = false
}

// Export returns what must survive a restart, with everything that was booked so far. It changes nothing.
func (e *Engine) Export() State {
	var unbound estimate
	unbound.update(e.cluster, e.now)
	s := State{Evictions: e.cluster.evictions.Sorted(), ScaleUps: slices.Clone(e.cluster.scaleUps), BootTimes: e.cluster.boots.sorted()}
	for _, a := range e.cluster.accountList {
		ledger := a.ledgerWith(unbound.accounts[a.index].units)
		s.Accounts = append(s.Accounts, AccountState{
			Account:   a.ID,
			State:     ledger.Export(e.now),
			Breaker:   a.breaker.Export(),
			Unlisted:  e.unlisted(a),
			Learned:   a.learnedLimit(e.now),
			StartRate: a.measuredStartRate(e.now),
		})
	}
	for _, r := range e.breakers.openRevisions {
		s.Revisions = append(s.Revisions, RevisionState{Workload: r.workload, Revision: r.revision, Breaker: *r.breaker.Export(), Unproven: r.unproven})
	}
	return s
}

// Restore takes an exported state back. Call it before Replace.
func (e *Engine) Restore(now time.Time, s State) {
	now = e.advance(now)
	for _, a := range s.Accounts {
		known := e.cluster.accounts[a.Account]
		if known == nil {
			known = newAccount(now, Account{ID: a.Account})
			e.cluster.addAccount(known)
		}
		known.ledger.Restore(now, a.State)
		known.lastPulled = slices.Clone(a.Unlisted)
		if a.Learned != nil {
			known.learner.Restore(now, *a.Learned)
		}
		if a.StartRate != nil {
			known.startRate.Restore(now, *a.StartRate)
		}
		if a.Breaker != nil {
			known.breaker.Restore(now, *a.Breaker)
			if a.Last != nil && a.Last.Header.Empty() {
				known.breaker.Explain()
			}
		}
	}
	for _, r := range s.Evictions {
		r.First = quota.NoLaterThan(r.First, now) // the last leader's clock may be ahead of ours
		r.Last = quota.NoLaterThan(r.Last, now)
		// A record that was moving to another PullBudget may be stored twice.
		if r.Last.After(e.cluster.evictions[r.Workload].Last) {
			e.cluster.evictions[r.Workload] = r
		}
	}
	e.cluster.restoreScaleUps(now, s.ScaleUps)
	for _, boot := range s.BootTimes {
		e.cluster.boots.note(boot)
	}
	for _, r := range s.Revisions {
		known := e.cluster.revisionNamed(r.Workload, r.Revision)
		known.breaker.Restore(now, r.Breaker)
		known.unproven = r.Unproven
		if !known.breaker.Closed() {
			e.breakers.listOpen(known)
		}
	}
}

// Fork returns another engine for a world, which starts with what this one knows of the accounts. After that neither
// changes the other.
func (e *Engine) Fork(now time.Time, w World) *Engine {
	f := New(e.cluster.cfg)
	f.now = quota.Later(now, e.now)
	f.events = e.events
	f.abilities = e.abilities
	f.constraints = slices.Clone(e.constraints)
	f.pulls.lastID = e.pulls.lastID
	f.cluster.images = e.cluster.images.clone()
	f.bookings.fair = e.bookings.fair.Clone()
	for _, a := range e.cluster.accountList {
		f.cluster.addAccount(&account{
			Account:      a.Account,
			ledger:       a.ledger.Fork(),
			breaker:      a.breaker,
			history:      a.history,
			trial:        a.trial,
			learner:      a.learner.Clone(),
			startRate:    a.startRate.Clone(),
			lastForcedAt: a.lastForcedAt,
			nextForcedAt: a.nextForcedAt,
			excused:      maps.Clone(a.excused),
			excusedUntil: a.excusedUntil,
		})
	}
	for _, r := range e.breakers.openRevisions {
		known := f.cluster.revisionNamed(r.workload, r.revision)
		known.breaker = r.breaker
		known.unproven = r.unproven
		known.trial = r.trial
		f.breakers.listOpen(known)
	}
	f.takeIn(f.now, eventsInOrder(w.Events))
	return f
}

// Readings tells what the last probe result of an account contains: the pulls that are older than it by Lag, and no older
// than Window.
type Readings struct {
	SentAt      time.Time // when the last probe result with a limit was sent; zero: there was none
	Lag, Window time.Duration
}

// CatchUp takes over what another engine knows of the accounts that both have; see [quota.Ledger.CatchUp]. moved
// returns the units for each account.
func (e *Engine) CatchUp(now time.Time, from *Engine, moved func(core.AccountID, Readings) core.Units) {
	e.advance(now)
	for _, a := range e.cluster.accountList {
		other := from.cluster.accounts[a.ID]
		if other == nil {
			continue
		}
		l := other.ledger
		a.ledger.CatchUp(l, moved(a.ID, Readings{SentAt: l.LastSent(), Lag: l.Lag(), Window: l.Window()}))
	}
}

// eventsInOrder sorts the events of a world, so that the order in which it is listed does not matter. Each event
// comes after what it names. Pods that show that an image is there come before pods that would pull it.
func eventsInOrder(events []Event) []Event {
	events = withoutGone(events)
	inOrder := func(a, b Event) int {
		rankA, nameA, _ := a.subject()
		rankB, nameB, _ := b.subject()
		return cmp.Or(cmp.Compare(rankA, rankB), cmp.Compare(nameA, nameB))
	}
	if slices.IsSortedFunc(events, inOrder) {
		return events
	}
	events = slices.Clone(events)
	slices.SortStableFunc(events, inOrder)
	return events
}

// withoutGone drops the events about things that came and went within a world.
func withoutGone(events []Event) []Event {
	if !slices.ContainsFunc(events, func(ev Event) bool { _, _, gone := ev.subject(); return gone }) {
		return events
	}
	type subject struct {
		kind int
		name string
	}
	gone := map[subject]bool{}
	var out []Event
	for _, ev := range slices.Backward(events) {
		rank, name, isGone := ev.subject()
		if about := (subject{rank / 10, name}); isGone {
			gone[about] = true
		} else if !gone[about] {
			out = append(out, ev)
		}
	}
	slices.Reverse(out)
	return out
}

// subject returns what an event is about: its rank in the order of a world, its name, and whether it is gone. Things
// of the same kind have ranks with the same tens.
func (ev Event) subject() (rank int, name string, gone bool) {
	switch {
	case ev.Account != nil:
		return 0, string(ev.Account.ID), false
	case ev.AccountGone != "":
		return 0, string(ev.AccountGone), true
	case ev.Shape != nil:
		return 10, string(ev.Shape.Image), false
	case ev.Node != nil:
		return 20, string(ev.Node.ID), false
	case ev.NodeGone != "":
		return 20, string(ev.NodeGone), true
	case ev.Spare != nil:
		return 21, string(ev.Spare.Node), false
	case ev.Pool != nil:
		return 30, string(ev.Pool.ID), false
	case ev.PoolGone != "":
		return 30, string(ev.PoolGone), true
	case ev.Group != nil:
		return 40, string(ev.Group.ID), false
	case ev.GroupGone != "":
		return 40, string(ev.GroupGone), true
	case ev.Pod != nil && ev.Pod.Phase == PodPulled:
		return 50, string(ev.Pod.ID), false
	case ev.Pod != nil:
		return 51, string(ev.Pod.ID), false
	case ev.PodGone != "":
		return 51, string(ev.PodGone), true
	}
	return 60, "", false
}

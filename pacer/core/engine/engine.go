// Package engine decides which pods may go now, which are held and why, when to ask the registries, and when to look
// again.
//
// A caller feeds it events ([Engine.Observe]), or a whole world after a restart ([Engine.Replace]), and asks for a
// [Decision]. [Engine.Ask] changes nothing, however often it is called. [Engine.Decide] gives the decision to carry out.
// For every pod that goes, the caller observes a [Booking] first and writes second. If the write is refused, it observes
// Refused, and if there was no time for it, Withdrawn. Time is an argument. It never runs backwards: the engine sees to
// that.
//
// An engine has these layers, and each embeds the one before:
//
//	cluster       what there is: accounts, nodes, pools, groups of pods   cluster.go, nodes.go, room.go, groups.go
//	prices        what pods may cost on the nodes where they may go       prices.go
//	breakers      what fails, and what is paused because of it            breakers.go
//	reservations  the pulls that pods wait for, and their units           reservations.go, pulls.go
//	Engine        takes events and answers                                engine.go, world.go
//
// A decision is made in a turn: order.go says who comes first, grant.go who gets units, follow.go and seats.go on which
// node, heads.go who waits for an empty account without needing units. repair.go and rescue.go place the pods that never
// wait. turn.go keeps what is left of each account meanwhile.
//
// The engine plans groups, not pods: the caller chooses which pod of a group goes.
//
// What it does not do: no I/O, no clock, no goroutine. An Engine is not safe for concurrent use.
package engine

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/plan"
	"github.com/pullpace/pace/pacer/core/quota"
)

// ParkAfter is longer than a node takes to boot: 45 s (median) with Karpenter, 120 s with cluster-autoscaler.
const ParkAfter = 3 * time.Minute

// Config holds the constants of an engine. The zero value is the default.
type Config struct {
	Seed uint64 `json:"seed"` // feeds the jitter of probes
	// ParkAfter is how long a released pod may stay Unschedulable before its cost stops blocking
	// others. The cost counts again when the pod is bound. Default ParkAfter.
	ParkAfter time.Duration `json:"parkAfter,omitempty"`
	// RefusedPause is how long a group rests after a refused release. Default 10 s.
	RefusedPause time.Duration `json:"refusedPause,omitempty"`
	// Aged is how long a group may wait behind groups that start more pods per unit. After that
	// the oldest goes first. Default 10 min.
	Aged time.Duration `json:"aged,omitempty"`
}

// Engine decides. Make one with New.
type Engine struct {
	reservations
	events  uint64 // how many were observed
	turn    turn   // the last one
	changed bool   // pods may get another answer than in the last turn
	// ahead is what others wait for and get first. Only Quote sets it: there the others are no pods of this engine.
	ahead map[core.AccountID]core.Units
}

// New returns an engine that knows nothing.
func New(cfg Config) *Engine {
	e := &Engine{}
	cfg.ParkAfter = cmp.Or(max(cfg.ParkAfter, 0), ParkAfter)
	cfg.RefusedPause = cmp.Or(max(cfg.RefusedPause, 0), 10*time.Second)
	cfg.Aged = cmp.Or(max(cfg.Aged, 0), 10*time.Minute)
	e.cfg, e.accounts, e.fair, e.manifestCounts, e.answers = cfg, map[core.AccountID]*account{}, plan.Fair{}, map[core.Image]int{}, map[core.Image]answer{}
	e.exemptions = map[core.Image]exemption{}
	e.forgetCluster()
	return e
}

// clock sets the time of the engine and returns it. It never runs backwards.
func (e *Engine) clock(now time.Time) time.Time {
	e.now, e.changed = quota.Later(now, e.now), true
	e.pricedAt = e.now
	return e.now
}

// Observe takes in one event.
func (e *Engine) Observe(now time.Time, ev Event) {
	changed := e.changed || !e.changesNothing(ev)
	now = e.clock(now)
	e.changed = changed
	e.events++
	switch {
	case ev.Pod != nil:
		e.observePod(now, ev.Pod)
	case ev.PodGone != "":
		e.dropPod(now, ev.PodGone)
	case ev.Released != nil:
		e.bookRelease(now, *ev.Released)
	case ev.Refused != "":
		if p := e.withdraw(now, ev.Refused); p != nil && p.group.get() != nil {
			p.group.get().refusedUntil = now.Add(e.cfg.RefusedPause)
		}
	case ev.Withdrawn != "":
		e.withdraw(now, ev.Withdrawn)
	case ev.Node != nil:
		e.observeNode(now, *ev.Node)
	case ev.NodeGone != "":
		e.dropNode(now, ev.NodeGone)
	case ev.Spare != nil:
		e.observeSpare(*ev.Spare)
	case ev.Pool != nil:
		e.setPool(ev.Pool.ID, ev.Pool)
	case ev.PoolGone != "":
		e.setPool(ev.PoolGone, nil)
	case ev.Group != nil:
		e.observeGroup(now, *ev.Group)
	case ev.GroupGone != "":
		e.dropGroup(now, ev.GroupGone)
	case ev.Override != nil:
		e.override(*ev.Override)
	case ev.Account != nil:
		e.observeAccount(now, *ev.Account)
	case ev.AccountGone != "":
		e.dropAccount(ev.AccountGone)
	case ev.Failed != nil:
		e.observeFailed(now, *ev.Failed)
	case ev.Again != nil:
		e.observeAgain(now, *ev.Again)
	case ev.Shape != nil:
		e.observeShape(now, *ev.Shape)
	case ev.Reading != nil:
		if a := e.accounts[ev.Reading.Account]; a != nil {
			e.estimate(now)
			e.bookEstimate(now)
			a.ledger.Read(now, ev.Reading.Observation)
			a.hearHead(ev.Reading.Observation)
		}
	}
}

// Decide is Ask, and keeps what follows from the answer: breakers may try a pod, namespaces move on in the queue, and
// the ledgers hold what released pods may cost. Without new events it gives the same answer again at the same now.
func (e *Engine) Decide(now time.Time) Decision {
	d, t := e.Ask(now), &e.turn
	now = e.clock(now)
	e.changed = false
	e.noteDemand(now)
	for _, a := range e.listAccounts() {
		if a.breaker = a.tally.breaker; a.tally.trialServed {
			a.trial = trial{}
		}
	}
	// Breakers that closed need no more attention.
	e.openRevisions = slices.DeleteFunc(e.openRevisions, func(r *revision) bool {
		if r.breaker = r.breakerNow; r.breaker.Closed() && len(r.groups) == 0 {
			delete(e.revisions, r.name)
		}
		return r.breaker.Closed()
	})
	e.failingNodes = slices.DeleteFunc(e.failingNodes, func(n *node) bool {
		if !n.avoided {
			n.breaker = nil
		}
		return !n.avoided
	})
	e.fair, e.lastDecision = t.fair, d
	return d
}

// noteDemand tells the ledgers how much waits for them.
func (e *Engine) noteDemand(now time.Time) {
	e.bookEstimate(now)
	for _, a := range e.listAccounts() {
		a.ledger.Asked(now, a.tally.wanted)
		a.ledger.Watch(now, a.tally.demand.Held)
	}
}

// Ask decides on everything that is held, and changes nothing. Use it to find out what would happen.
func (e *Engine) Ask(now time.Time) Decision {
	now = quota.Later(now, e.now)
	e.pricedAt = now
	e.estimate(now)
	t := e.newTurn(now)
	t.queue()
	for _, a := range e.listAccounts() {
		a.tally.wanted = a.tally.demand.Held != 0 || a.tally.headsAwaited
		a.tally.ledger.Asked(now, a.tally.wanted)
		a.tally.contested = a.tally.ledger.Contested(now)
		a.tally.unexplained = a.tally.ledger.Unexplained(now)
	}
	t.planSeats()
	for _, a := range e.listAccounts() {
		a.tally.ledger.Watch(now, a.tally.demand.Held)
	}
	t.serve()
	t.preferWarm()
	t.explain()
	return t.decision
}

// newTurn replaces the last turn, and looks at each account anew.
func (e *Engine) newTurn(now time.Time) *turn {
	opened := false
	for _, a := range e.listAccounts() {
		a.tally = tally{
			ledger: a.currentLedger(), breaker: a.breaker, allowances: a.tally.allowances[:0], ceiling: math.MaxInt64, unitsAhead: e.ahead[a.ID],
			unlimited: a.ledger.Unlimited(now), opened: a.ledger.Opened(now), usable: a.ledger.Usable(now),
		}
		if a.ledger.Shares() {
			a.tally.fromPeers, a.tally.peersProven = a.ledger.Sharing()
			a.tally.fromPeers += a.fromPeers
		}
		a.tally.trialServedAt = e.trialServedAt(a)
		if a.tally.trialServed = !a.tally.trialServedAt.IsZero() && !now.Before(a.tally.trialServedAt); a.tally.trialServed {
			a.tally.breaker.Succeed(now)
		}
		a.tally.breaker.Turn(now, e.headTells(a, now))
		opened = opened || !a.tally.breaker.Closed()
		if a.tally.usable && a.tally.ledger.Limit() > 0 {
			a.tally.ceiling = a.tally.ledger.Ceiling()
		}
	}
	for _, n := range e.turn.promisedNodes {
		n.promised = Spare{}
	}
	e.updateBreakers(now)
	e.nodes.findLeaving(now)
	e.changed = false
	e.turn.draft = draft{
		engine: e, now: now, breakerOpen: opened, fair: maps.Clone(e.fair), decision: Decision{ID: e.decisionID(now), At: now},
		candidates: make([]*candidate, 0, len(e.turn.candidates)), triedRevisions: map[string]bool{}, firstPulls: map[core.Image]*firstPulls{},
	}
	return &e.turn
}

// decisionID identifies a decision by its time and its events. It is short because people read it out.
func (e *Engine) decisionID(now time.Time) string {
	h := hashWord(hashWord(hashStart, uint64(now.UnixNano())), e.events^e.cfg.Seed)
	return fmt.Sprintf("%08x", uint32(h^h>>32))
}

// Pulls lists the pulls that a pod of the group would wait for on a node.
func (e *Engine) Pulls(group core.GroupID, id core.NodeID) []Pull {
	return e.pullsOn(e.groups[group], e.nodes.find(id))
}

// Price returns the most that one cold pull of an image may cost on an account, as far as we know now.
func (e *Engine) Price(image core.Image, id core.AccountID) core.Units {
	if a := e.accounts[id]; a != nil {
		return e.price(image, a)
	}
	return 0
}

// Knows reports whether the pod was seen and is not gone.
func (e *Engine) Knows(id core.PodID) bool { return e.pods.find(id) != nil }

// Uses reports whether pods of the group run the image.
func (e *Engine) Uses(group core.GroupID, image core.Image) bool {
	g := e.groups[group]
	return g != nil && g.use(image) != nil
}

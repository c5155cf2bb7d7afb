// Package engine decides which pods may start now, which are held and why, which to evict, when to probe the registries,
// and when to look again.
//
// A caller feeds it events ([Engine.Observe]), or a whole world after a restart ([Engine.Replace]), and asks for a
// [Decision]. [Engine.Ask] changes nothing, however often it is called. [Engine.Decide] gives the decision to carry out.
// For every pod that it releases, the caller observes a [Booking] first and writes second. If the write is refused, it
// observes Refused, and if there was no time for it, Withdrawn. Time is an argument. It never runs backwards: the engine sees
// to that.
//
// Events change these parts of an engine:
//
//	cluster      what there is: accounts, nodes, pools, groups of pods
//	breakers     what is to blame for failing pulls
//	pullTracker  the running pulls, and their claims in the ledgers
//	observer     takes in accounts, nodes, groups and pods
//	bookings     takes in the releases and evictions that the caller carries out
//	moves        the pods that leave their node, until their successors have one
//
// A decision only reads them. It works on a cycle of its own, which has a snapshot of the ledgers and circuit breakers:
//
//	scheduler        takes the waiting groups in their order
//	constraints      say how many pods may start; see [Constraint]
//	placer           sends pods to nodes, if the wait that package supply expects is above the price in package placement
//	explainer        says why the rest waits, and when to look again
//	evictionPlanner  says which pods to evict; see [Obstacle]
//
// The engine plans groups, not pods: the caller chooses which pod of a group starts. It plans only those that the next units of
// quota may reach; see backlog.go. A decision that starts no pod stands until something comes that it waits for; see standing.go.
//
// What it does not do: no I/O, no clock, no goroutine. An Engine is not safe for concurrent use.
package engine

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/hash"
	"github.com/pullpace/pace/pacer/core/plan"
	"github.com/pullpace/pace/pacer/core/quota"
)

// Engine decides. Make one with New.
type Engine struct {
	now    time.Time // the latest time seen
	events uint64    // how many were observed

	cluster     *cluster
	breakers    *breakers
	pulls       *pullTracker
	observer    *observer
	bookings    *bookings
	constraints constraints
	abilities   *Abilities // nil: not observed

	// ahead is what others wait for and get first. Only Quote sets it: there the others are no pods of this engine.
	ahead map[core.AccountID]core.Units

	last     lastCycle
	standing standingDecision
	unbound  estimate // memory for bookEstimate
}

// lastCycle is the cycle of the last call of Decide, and what has happened since.
type lastCycle struct {
	cycle   cycle
	current bool // nothing was observed since
}

// New returns an engine that knows nothing.
func New(cfg Config) *Engine {
	e := &Engine{cluster: newCluster(cfg.withDefaults()), constraints: defaultConstraints()}
	e.breakers = newBreakers(e.cluster)
	e.pulls = &pullTracker{cluster: e.cluster, breakers: e.breakers, starts: map[*pod][]reservedStart{}}
	e.observer = &observer{cluster: e.cluster, breakers: e.breakers, pulls: e.pulls, moves: &moves{}}
	e.observer.reset()
	e.bookings = &bookings{cluster: e.cluster, observer: e.observer, fair: plan.Fair{}}
	return e
}

// AddConstraint adds a limit of the caller's own. It is asked just before the quota. Call it before the first decision.
// [NeedsGate] does not know the engine, so the caller's admission must ask the constraint's Gates itself.
func (e *Engine) AddConstraint(c Constraint) {
	e.constraints = slices.Insert(e.constraints, len(e.constraints)-1, c)
}

// NeedsGate is [NeedsGate] with the constraints that were added to the engine.
func (e *Engine) NeedsGate(g *Group) bool { return e.constraints.gates(g) }

// NumberPods lets the engine find pods in a list, for callers that number them from 0. With a million pods, a map takes a
// quarter of the time. number is negative for a pod without one. Call it before the first pod is observed.
func (e *Engine) NumberPods(number func(core.PodID) int) { e.cluster.pods.number = number }

// advance sets the time of the engine before it changes, and returns it.
func (e *Engine) advance(now time.Time) time.Time {
	e.now = quota.Later(now, e.now)
	e.last.current = false
	e.standing.until = time.Time{}
	return e.now
}

// Observe takes in one event.
func (e *Engine) Observe(now time.Time, ev Event) {
	standsUntil := e.standing.until
	now = e.advance(now)
	e.events++
	forgotImages := e.cluster.expireAssumedImages(now)
	if changed := e.apply(now, &ev); !changed && !forgotImages {
		e.standing.until = standsUntil
	}
}

// apply returns false if the event has changed nothing but what an account offers.
func (e *Engine) apply(now time.Time, ev *Event) (changed bool) {
	switch {
	case ev.Pod != nil:
		e.observer.observePod(now, ev.Pod)
	case ev.PodGone != "":
		e.observer.dropPod(now, ev.PodGone)
	case ev.Released != nil:
		e.bookings.book(now, *ev.Released)
	case ev.Refused != "":
		e.bookings.refuse(now, ev.Refused)
	case ev.Withdrawn != "":
		e.bookings.withdraw(now, ev.Withdrawn)
	case ev.Node != nil:
		e.observer.observeNode(now, *ev.Node)
	case ev.NodeGone != "":
		e.observer.dropNode(now, ev.NodeGone)
	case ev.Spare != nil:
		e.cluster.observeSpare(now, *ev.Spare)
	case ev.Pool != nil:
		e.cluster.setPool(ev.Pool.ID, ev.Pool)
	case ev.PoolGone != "":
		e.cluster.setPool(ev.PoolGone, nil)
	case ev.Group != nil:
		e.observer.observeGroup(now, *ev.Group)
	case ev.GroupGone != "":
		e.observer.dropGroup(ev.GroupGone)
	case ev.Override != nil:
		e.observer.override(*ev.Override)
	case ev.Account != nil:
		e.observer.observeAccount(now, *ev.Account)
	case ev.AccountGone != "":
		e.cluster.removeAccount(ev.AccountGone)
	case ev.Failed != nil:
		return e.pulls.observeFailed(now, *ev.Failed)
	case ev.Pull != nil:
		e.pulls.observeSeen(now, *ev.Pull)
		return ev.Pull.Ended
	case ev.Again != nil:
		e.pulls.observeAgain(now, *ev.Again)
	case ev.Shape != nil:
		e.pulls.observeShape(now, *ev.Shape)
	case ev.Abilities != nil:
		e.abilities = new(*ev.Abilities)
	case ev.Evicting != nil:
		e.bookings.bookEviction(now, *ev.Evicting)
	case ev.NotEvicted != nil:
		e.bookings.cancelEviction(now, *ev.NotEvicted)
	case ev.ProbeResult != nil:
		return e.observeProbeResult(now, ev.ProbeResult)
	}
	return true
}

// observeProbeResult reports whether the result may have changed what pulls cost.
func (e *Engine) observeProbeResult(now time.Time, r *ProbeResult) (changed bool) {
	a := e.cluster.accounts[r.Account]
	if a == nil {
		return false
	}
	changed = !a.ledger.Repeats(r.Observation)
	e.bookEstimate(now) // pods without a node may explain what the result shows
	a.ledger.Read(now, r.Observation)
	a.hearHead(r.Observation)
	a.learnFromProbe(now, r.Observation)
	return changed
}

// bookEstimate puts into the ledgers what the pods without a node may cost.
func (e *Engine) bookEstimate(now time.Time) {
	e.unbound.update(e.cluster, now)
	e.unbound.book(e.cluster, now)
}

// Ask decides on everything that is held, and changes nothing. Use it to find out what would happen.
func (e *Engine) Ask(now time.Time) Decision {
	var cy cycle
	e.decide(&cy, quota.Later(now, e.now))
	return cy.decision
}

// Decide is Ask, and keeps what follows from the answer: circuit breakers may try a pod, namespaces move on in the queue, and
// the ledgers hold what released pods may cost. Without new events it gives the same answer again at the same now.
func (e *Engine) Decide(now time.Time) Decision {
	cy := &e.last.cycle
	e.decide(cy, e.advance(now))
	e.standing.begin(cy, e.breakers)
	e.commit(cy)
	e.last.current = true
	return cy.decision
}

// decide makes a decision in t, and changes nothing else.
func (e *Engine) decide(cy *cycle, now time.Time) {
	cy.begin(e.cluster, e.breakers, now)
	cy.fair = maps.Clone(e.bookings.fair)
	cy.rules = e.evictionRules(now)
	cy.decision = Decision{ID: e.decisionID(now), At: now}
	s := scheduler{
		cycle:       cy,
		constraints: e.constraints,
		placer:      placer{cycle: cy, constraints: e.constraints, moves: e.observer.moves},
	}
	s.schedule(e.ahead)
	explainer{cycle: cy, constraints: e.constraints}.explain(e.breakers)
	e.planEvictions(cy)
	cy.expireAt(e.observer.moves.nextEnd(now))
}

// planEvictions completes the decision of a cycle.
func (e *Engine) planEvictions(cy *cycle) {
	if e.abilities == nil {
		return
	}
	evictionPlanner{cycle: cy, retries: &e.bookings.retries}.replaceWaiting()
}

// commit keeps what follows from the decision of a cycle.
func (e *Engine) commit(cy *cycle) {
	cy.unbound.book(e.cluster, cy.now)
	e.commitAccounts(cy)
	// Circuit breakers that closed need no more attention.
	e.breakers.openRevisions = slices.DeleteFunc(e.breakers.openRevisions, func(r *revision) bool {
		r.breaker = *cy.snapshot.revisions[r]
		e.cluster.forgetIfUnused(r)
		return r.breaker.Closed()
	})
	e.breakers.failingRollouts = slices.DeleteFunc(e.breakers.failingRollouts, func(r *revision) bool { return !r.hasFailingRollout() })
	e.breakers.failingNodes = slices.DeleteFunc(e.breakers.failingNodes, func(n *node) bool {
		if !cy.snapshot.avoids(n) {
			n.breaker = nil
		}
		return n.breaker == nil
	})
	e.cluster.noteBooted(cy.now)
	e.cluster.noteRequests(cy.now)
	e.cluster.scaleUps = cy.decision.ScaleUps
	e.cluster.markedReleases = cy.markedReleases
	if !cy.stallSearch.at.IsZero() {
		e.cluster.stallSearch = cy.stallSearch
	}
	for _, c := range cy.candidates {
		c.group.keepsPlaces = c.placesKept > 0
		c.group.marked = c.nodesFor
	}
	for _, p := range cy.unguarded {
		p.reported = true
	}
	e.cluster.endPreemptions(cy.now)
	e.observer.moves.forgetEnded(cy.now)
	e.bookings.fair = cy.fair
	e.bookings.lastDecision = cy.decision
}

func (e *Engine) commitAccounts(cy *cycle) {
	for i := range cy.snapshot.accounts {
		state := &cy.snapshot.accounts[i]
		a := state.account
		a.awaited = state.awaited
		a.ledger.Asked(cy.now, state.awaited)
		a.ledger.Watch(cy.now, state.demand.Held)
		a.breaker = state.breaker
		if state.stalled {
			a.learner.Stalled(cy.now, state.stall)
		}
		if state.trialServed {
			a.trial = trial{}
		}
	}
}

// decisionID identifies a decision by its time and its events. It is short because people read it out.
func (e *Engine) decisionID(now time.Time) string {
	h := hash.Word(hash.Word(hash.Start, uint64(now.UnixNano())), e.events^e.cluster.cfg.Seed)
	return fmt.Sprintf("%08x", uint32(h^h>>32))
}

// snapshotAt returns a snapshot for a question outside a cycle. Right after a decision it is that of the decision, because
// the pods that it released will take capacity, and are not booked yet.
func (e *Engine) snapshotAt(now time.Time) *snapshot {
	now = quota.Later(now, e.now)
	if last := &e.last.cycle.snapshot; e.last.current && last.now.Equal(now) {
		return last
	}
	s := &snapshot{}
	s.take(e.cluster, e.breakers, now, nil)
	for i := range s.accounts {
		s.accounts[i].contested = s.accounts[i].ledger.Contested(now)
	}
	return s
}

// BlockedEvictions lists the workloads whose pods wait for a registry and would start sooner if Pace could evict them. The answer
// is for reports.
func (e *Engine) BlockedEvictions(now time.Time) []BlockedEviction {
	if e.abilities == nil {
		return nil
	}
	return blockedEvictions(e.snapshotAt(now), e.evictionRules(now))
}

func (e *Engine) evictionRules(now time.Time) evictionRules {
	return evictionRules{now: quota.Later(now, e.now), cluster: e.cluster, abilities: e.abilities, moves: e.observer.moves}
}

// Pulls lists the pulls that a pod of the group would wait for on a node.
func (e *Engine) Pulls(group core.GroupID, id core.NodeID) []Pull {
	return e.cluster.pricesAt(e.now).pullsOn(e.cluster.groups[group], e.cluster.nodes.find(id))
}

// Price returns the most that one cold pull of an image may cost on an account, as far as we know now.
func (e *Engine) Price(image core.Image, id core.AccountID) core.Units {
	if a := e.cluster.accounts[id]; a != nil {
		return e.cluster.pricesAt(e.now).price(image, a)
	}
	return 0
}

// Knows reports whether the pod was seen and is not gone.
func (e *Engine) Knows(id core.PodID) bool { return e.cluster.pods.find(id) != nil }

// Uses reports whether pods of the group run the image.
func (e *Engine) Uses(group core.GroupID, image core.Image) bool {
	g := e.cluster.groups[group]
	return g != nil && g.use(image) != nil
}

package engine

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/placement"
	"github.com/pullpace/pace/pacer/core/engine/internal/supply"
	"github.com/pullpace/pace/pacer/core/quota"
)

// A shortage lasts for hours, and before most cycles nothing has happened but that kubelets were throttled again. So a decision that
// releases and evicts no pod stands, as an unschedulable pod stays in the queue of kube-scheduler, until one of these comes:
//
//	a change     an event changes a pod, a group, a node, a pool or a setting; see [Engine.apply]
//	an offer     an account offers something else, for example a unit of quota; see [offer]
//	a deadline   a time that a rule has named with [cycle.wakeAt] or [cycle.expireAt]
//
// A repeated probe result or failure is no change. It matters only through the offer of its account.

// standsFor is how long a decision stands at most.
const standsFor = 5 * time.Minute

// standingDecision is what the last decision waits for.
type standingDecision struct {
	until  time.Time      // zero: it does not stand
	queues []accountQueue // by account index
}

// accountQueue is what waits for an account, and the offer with which it could not start.
type accountQueue struct {
	awaited  bool
	pods     int
	inWaves  int
	demand   quota.Demand
	ofPods   supply.Demand
	forecast quota.Range

	asksHeads bool // the decision depends on whether HEAD requests are throttled
	offer     offer
	wait      time.Duration
}

// offer is all that the rules ask of an account before they let a pod start.
type offer struct {
	units core.Units // what may be spent
	spare core.Units // the same for the classes that leave a reserve
	state supply.State
	heads quota.HeadOutlook

	stops        bool // its circuit breaker lets no pod start
	mayForce     bool // a pod that cannot wait may start without quota
	needsTrying  bool
	hopeless     bool
	unlimited    bool
	unknown      bool // it has no usable probe result, and no 429 explains that
	empty        bool
	hasFreePulls bool
}

// begin notes what the decision of a cycle waits for, if it stands at all.
func (s *standingDecision) begin(cy *cycle, b *breakers) {
	*s = standingDecision{queues: s.queues[:0]}
	until := quota.Earlier(cy.now.Add(standsFor), cy.firstDeadline())
	if cy.decision.acts() || !until.After(cy.now) || dependsOnEachAttempt(cy, b) {
		return
	}
	s.until = until
	for i := range cy.snapshot.accounts {
		a := &cy.snapshot.accounts[i]
		s.queues = append(s.queues, accountQueue{
			awaited:   a.awaited,
			pods:      a.podsAhead,
			inWaves:   a.prePullsInWaves,
			demand:    a.demand,
			ofPods:    a.ofPods,
			forecast:  a.forecast,
			asksHeads: a.headsKnown,
			offer:     cy.offerOf(a, a.headsKnown),
			wait:      a.waitOfPods(),
		})
	}
}

// resume puts the queues before the accounts of a new snapshot. It returns false if an account offers something else.
func (s *standingDecision) resume(cy *cycle, b *breakers) bool {
	if dependsOnEachAttempt(cy, b) {
		return false
	}
	for i := range s.queues {
		q := &s.queues[i]
		a := &cy.snapshot.accounts[i]
		a.awaited = q.awaited
		a.podsAhead = q.pods
		a.prePullsInWaves = q.inWaves
		a.demand = q.demand
		a.ofPods = q.ofPods
		a.forecast = q.forecast
		a.noteWaiting(cy.now)
		a.ledger.Watch(cy.now, a.demand.Held)
		if cy.offerOf(a, q.asksHeads) != q.offer || waitMatters(q.wait, a.waitOfPods()) {
			return false
		}
	}
	return true
}

// dependsOnEachAttempt reports whether a revision or a node fails, or pulls have stalled.
func dependsOnEachAttempt(cy *cycle, b *breakers) bool {
	for i := range cy.snapshot.accounts {
		if a := &cy.snapshot.accounts[i]; a.stalled || a.account.stalls(cy.now) {
			return true
		}
	}
	return len(b.openRevisions)+len(b.failingNodes) > 0
}

// waitMatters reports whether a change of the expected wait may start a pod. A longer wait may be worth more packing. A shorter one
// starts no pod before there are units, until it is so short that pods no longer follow their image.
func waitMatters(before, now time.Duration) bool {
	return now > before || (now < before && now <= soonEnough)
}

// waitOfPods returns how long the pods of an account will wait, as far as placement tells waits apart.
func (a *accountState) waitOfPods() time.Duration {
	return min(a.supply.Wait(a.ofPods), placement.WorthAnyPacking)
}

// offerOf returns what an account offers in a cycle that has released no pod.
func (cy *cycle) offerOf(a *accountState, withHeads bool) offer {
	o := offer{
		units:        max(0, a.ledger.Available(cy.now, core.ClassNodeCritical, a.demand)),
		spare:        max(0, a.ledger.Available(cy.now, core.ClassCI, a.demand)),
		state:        a.supply.State,
		stops:        cy.accountStops(a.account),
		mayForce:     cy.mayForceRelease(a, 1),
		needsTrying:  a.needsTrying(),
		hopeless:     a.ledger.Hopeless(),
		unlimited:    a.unlimited,
		unknown:      !a.usable && !a.ledger.Refused(cy.now),
		empty:        a.supply.LacksNow(1),
		hasFreePulls: a.hasFreePulls,
	}
	if withHeads {
		o.heads = cy.snapshot.headOutlook(a)
		o.heads.Soon = max(0, o.heads.Soon)
		o.heads.Finally = max(0, o.heads.Finally)
	}
	return o
}

func (d *Decision) acts() bool { return len(d.Releases)+len(d.Evictions) > 0 }

package policy

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/simulate/model"
)

// cycle tells the engine what changed, lets it decide and carries the decision out. The next cycle comes when all is
// written.
func (c *controller) cycle() {
	c.signalled, c.cycleAt = false, never
	c.announceChanges()
	d := c.decide()
	c.intervened = c.intervened || len(d.Holds) > 0
	acted := actor{controller: c}
	intake.CarryOut(d, &acted)
	c.finish(d, acted.released)
}

// decide repeats the last decision while it stands. Steps of Rollouts are told how long they will wait, which only a new one finds out.
func (c *controller) decide() engine.Decision {
	if len(c.steps.Claims) == 0 {
		if d, brief := c.engine.Brief(c.now()); brief {
			return d
		}
	}
	return c.engine.Decide(c.now())
}

// actor carries out the decision of one cycle in the simulated world. It implements intake.Actor.
type actor struct {
	controller *controller
	released   bool
}

func (a *actor) Observe(event engine.Event) { a.controller.tell(event) }

func (a *actor) Release(d engine.Decision) {
	a.released = a.controller.release(d)
	a.controller.requestNodes(d)
	a.controller.workloads.restoreForCapacity(d.Holds)
}

func (a *actor) Evict(eviction engine.Eviction) { a.controller.evict(eviction) }

// announceChanges tells what became known since the last cycle, in the order of the real controller. Only answers about images
// differ: the controller takes them in first, because one of its turns may outlast a pull.
func (c *controller) announceChanges() {
	c.prePulls.start()
	c.deletions.advance()
	c.failures.catchUp()
	c.announcePullEnds()
	c.announceAll(&c.nodeNews)
	c.nodes.announceReports()
	c.nodes.announceCapacity()
	c.nodes.announcePools(c.workloads.daemonSetChanged())
	c.pods.announceChanged()
	c.steps.announceClaims()
	c.announceAll(&c.pullNews)
	c.announceAll(&c.readings)
}

// release books what a decision lets go, and writes it. A cycle writes only so much at a time, and the next one decides
// anew about the rest. It writes at least half of the releases, though: a run of a million pods would not end if each
// decision released a few hundred.
func (c *controller) release(d engine.Decision) (released bool) {
	now := c.world.Now()
	total := 0
	for _, r := range d.Releases {
		total += r.Count
	}
	limit, written := max(c.writes.Bound(engine.MostWrites), total/2), 0
	placing := slices.ContainsFunc(d.Releases, func(r engine.Release) bool { return r.Node != "" || len(r.Nodes) > 0 })
	var anywhere []model.PodID // the pods of a cycle that chooses no node
	wrote := func(done time.Duration) {
		c.writtenAt = max(c.writtenAt, done)
		written++
	}
	for _, r := range d.Releases {
		if written >= limit {
			break
		}
		g := c.workloads.groupsByID[r.Group]
		if g == nil { // not pods of a workload
			for _, id := range r.Pods {
				if written >= limit {
					break
				}
				if h := c.deletions.ofStandIn(id); h != nil {
					wrote(c.deletions.release(h, r, d.ID))
				} else {
					c.nodePulls.release(r, id, d.ID, wrote)
				}
			}
			continue
		}
		if claim := c.steps.waiting(g); claim != nil {
			c.steps.release(claim, r, d.ID)
			wrote(now)
			continue
		}
		if r.Rest && g.workload.ownBoundsAt == 0 {
			g.workload.ownBoundsAt = now + engine.SparedAfter
			c.workloads.watchBounds(g.workload)
		}
		prefer, booking := preferredNodes(r), r.Booking("", d.ID) // the engine keeps no part of a booking
		c.intervened = c.intervened || len(prefer) > 0
		for i, id := range c.pods.choose(g, r, limit-written) {
			c.pods.unhold(id)
			c.world.SetDeletionCost(id, r.DeletionCost(i))
			c.pods.states[id].released, c.pods.states[id].placed = now, len(prefer) > 0 && !r.Unpacked
			booking.Pod = c.pods.name(id)
			c.tell(engine.Event{Released: &booking})
			switch {
			case r.Nominate:
				wrote(c.world.ReleaseTo(id, nodeNumber(r.Node)))
			case placing, r.Early:
				wrote(c.world.Release(id, prefer))
			default:
				anywhere, written = append(anywhere, id), written+1
			}
		}
	}
	// The controller writes side by side, so chance decides which pod finds capacity first. Here the oldest does, as in the run
	// without Pace: else the two runs would differ by chance where Pace changes nothing.
	slices.Sort(anywhere)
	for _, id := range anywhere {
		c.writtenAt = max(c.writtenAt, c.world.Release(id, nil))
	}
	if written > 0 {
		c.writes.Took(written, max(0, c.writtenAt-now))
	}
	return written > 0
}

// preferredNodes returns the nodes that a release prefers. If one has a place for the pods, only that one.
func preferredNodes(r engine.Release) []model.NodeID {
	names := r.Nodes
	if r.Node != "" {
		names = []core.NodeID{r.Node}
	}
	out := make([]model.NodeID, len(names))
	for i, name := range names {
		out[i] = nodeNumber(name)
	}
	return out
}

// finish sends the probes of a decision and plans the next cycle.
func (c *controller) finish(d engine.Decision, released bool) {
	now := c.world.Now()
	c.signalled = false
	c.debounce = d.Debounce()
	c.offerHeadroom(d)
	c.deletions.setAccounts(d.Accounts)
	c.admission.passes.Booked(clock(now).Add(-intake.BookedWithin))
	c.deletionAdmission.quota.Booked(clock(now).Add(-intake.BookedWithin))
	next := min(c.workloads.restoreBounds(), c.deletions.nextCycle())
	for _, p := range d.Probes {
		if a := c.registries.account(p.Account); !a.probing && sinceStart(p.At) <= now {
			a.pair = p.Twice
			c.registries.probe(a)
		}
	}
	probing := func(p engine.Probe) bool { return c.registries.account(p.Account).probing }
	if due := d.NextCycle(clock(now), released, probing); !due.IsZero() {
		next = min(next, sinceStart(due))
	}
	next = min(next, c.nodes.pollAt, c.failures.nextBackOff())
	if c.admission.holdsPods() || len(c.nodePulls.byNode) > 0 {
		next = min(next, now+engine.CycleIdle)
	}
	next = min(next, c.registries.askManifests(), c.steps.answerAsked(d))
	if len(c.nodes.reports) > 0 {
		next = min(next, c.nodes.reports[0].due)
	}
	if c.hasNews() { // that came during the cycle
		next = now
	}
	if next != never {
		c.wakeAt(max(next, now+c.debounce, c.writtenAt))
	}
}

// offerHeadroom tells admission how the accounts are, as the status of a PullBudget does.
func (c *controller) offerHeadroom(d engine.Decision) {
	for i := range d.Accounts {
		a := c.registries.account(d.Accounts[i].Account)
		a.note(&d.Accounts[i])
		c.admission.passes.Offer(a, d.Accounts[i].Headroom)
		c.deletionAdmission.quota.Offer(a, pullfirst.AccountOf(&d.Accounts[i]).Spare())
	}
}

// hasNews reports whether the engine has something to hear.
func (c *controller) hasNews() bool {
	return len(c.pods.changed)+len(c.workloads.changed)+len(c.nodeNews)+len(c.pullNews)+len(c.readings)+len(c.steps.asked) > 0
}

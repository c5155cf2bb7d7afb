package engine

import (
	"fmt"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
	"github.com/pullpace/pace/pacer/core/quota"
)

// Question is about pods that do not exist yet: what would they cost, how many would start now, and when the rest?
type Question struct {
	World    World                            // what matters to them of the cluster, each event after those that it names
	State    State                            // what is known of the accounts
	Readings []ProbeResult                    // what their class has left there
	Ahead    map[core.AccountID]core.Units    // what others wait for and get first
	Books    map[core.AccountID]*quota.Ledger // says when accounts expect more units
	// Group is theirs, and Pods how many come. If the group is pinned, each goes to the node at its place in To.
	Group Group
	Pods  int
	To    []core.NodeID
	// Constraints are those that the caller adds to its engines; see [Engine.AddConstraint].
	Constraints []Constraint
}

// Answer is what an engine decides on the pods of a Question.
type Answer struct {
	// Pulls are in the order of the group's images. After them come those of new nodes, and of other groups.
	Pulls   []Pulling
	Now     int   // how many pods go at once
	Joining int   // how many of all go to nodes that have their images, or pull them for others
	Hold    *Hold // what the rest waits for; nil: all go
	// Together is how many of the pods will share the fullest node, if that is more than a sound spread has.
	Together int
}

// Pulling is the pulls of one image that one account pays for.
type Pulling struct {
	Image       core.Image
	Account     core.AccountID
	Least, Most int        // how many pulls there will be
	Alone       int        // how many there might be if the scheduler alone chose the nodes
	Price       core.Units // the most that one of them costs
	Sure        bool       // it costs no less
	ForStarts   core.Units // what pods with imagePullPolicy Always cost beside these pulls
	Exempt      bool       // the rate limit does not apply to the image
}

// Quote answers a question. It makes an engine of its own, and changes nothing.
func Quote(now time.Time, q Question) Answer {
	e := New(Config{})
	e.ahead = q.Ahead
	for _, c := range q.Constraints {
		e.AddConstraint(c)
	}
	e.Restore(now.Add(-time.Minute), q.State) // the probe results must be newer
	var events []Event
	for i := range q.Readings {
		events = append(events, Event{ProbeResult: &q.Readings[i]})
	}
	if q.Group.Follow != nil { // the autoscaler may not answer, and a quote is an upper bound
		q.Group.Follow = new(*q.Group.Follow)
		q.Group.Follow.NewNodes = false
	}
	events = append(events, Event{Group: &q.Group})
	for i := range q.Pods {
		p := Pod{ID: core.PodID(fmt.Sprintf("%08d", i)), Group: q.Group.ID, Phase: PodGated, Created: now}
		if q.Group.Pinned {
			p.Node = q.To[i]
		}
		events = append(events, Event{Pod: &p})
	}
	e.takeIn(now, q.World.Events)
	e.takeIn(now, events)
	if q.Pods == 0 {
		return Answer{}
	}
	var cy cycle
	e.decide(&cy, e.now)
	return answerOf(&cy, q)
}

// answerOf reads from a cycle what happens to the pods of a question.
func answerOf(cy *cycle, q Question) Answer {
	c := cy.candidateOf(q.Group.ID)
	var out Answer
	out.addReleases(cy, c.group)
	out.addRest(cy, c, q.Pods)
	prices := cy.snapshot.prices
	for _, g := range cy.cluster.sortedGroups() {
		for _, charge := range prices.appendCharges(nil, g, &cy.unbound.pending) {
			p := out.pulling(charge.ask.Image, charge.ask.Account)
			p.Price = charge.ask.Price
			p.Sure = prices.isSure(p.Image, charge.account)
			p.Exempt = cy.cluster.images.isExempt(p.Image, charge.account)
		}
	}
	holds := cy.decision.Holds
	if i := slices.IndexFunc(holds, func(h Hold) bool { return h.Group == q.Group.ID }); i >= 0 {
		h := &holds[i]
		if ledger := q.Books[h.Account]; ledger != nil {
			outlook := ledger.Outlook(cy.now)
			h.Expected = expectedStart(cy.now, &outlook, &cy.snapshot.named(h.Account).breaker, h.Reason, q.Ahead[h.Account]+h.Need-h.Free)
		}
		out.Hold = h
	}
	return out
}

// addReleases counts the pods that start at once, and the pulls of those that have a node.
func (a *Answer) addReleases(cy *cycle, g *group) {
	var pulling bitset.Set
	for _, r := range cy.decision.Releases {
		a.Now += r.Count
		n := cy.cluster.nodes.find(r.Node)
		if n == nil {
			continue
		}
		a.Joining += r.Count
		if pulling.Has(n.index) { // a node may get several releases, and pulls once
			continue
		}
		pulling.Add(n.index)
		for i, pull := range cy.snapshot.prices.newPulls(g, n) {
			if i == 0 {
				a.Joining--
			}
			p := a.pulling(pull.Image, pull.Account)
			p.Most++
			if !n.Truncated {
				p.Least++
			}
		}
	}
}

// addRest counts the pulls of the pods that wait, and of those whose node the scheduler chooses.
func (a *Answer) addRest(cy *cycle, c *candidate, pods int) {
	follows := c.targets != nil && !c.noTargets
	if follows {
		a.Joining += max(0, c.stillHeld-c.targets.plan.Pulls)
		together := c.targets.plan.Share
		for _, n := range c.targets.plan.Warm {
			together = max(together, n.Pods)
		}
		if c.packing.Concentrates(together) {
			a.Together = together
		}
	}
	for _, charge := range cy.snapshot.prices.appendCharges(nil, c.group, &cy.unbound.pending) {
		p := a.pulling(charge.ask.Image, charge.ask.Account)
		charge.ask.Price = 1 // this counts pulls, not units
		p.Alone = int(charge.ask.UpTo(pods))
		rest := int(c.needForPulls(&charge, c.stillHeld))
		p.Most += int(charge.ask.UpTo(a.Now-c.placed)) + rest
		if follows {
			p.Least += rest
		}
		if charge.start.counts() && charge.start.use.always {
			p.ForStarts = core.Units(max(0, pods-p.Most)+charge.start.repeatsOf(pods)) * charge.start.price
		}
	}
}

func (a *Answer) pulling(image core.Image, account core.AccountID) *Pulling {
	i := slices.IndexFunc(a.Pulls, func(p Pulling) bool { return p.Image == image && p.Account == account })
	if i < 0 {
		i = len(a.Pulls)
		a.Pulls = append(a.Pulls, Pulling{Image: image, Account: account})
	}
	return &a.Pulls[i]
}

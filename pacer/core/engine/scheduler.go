package engine

import (
	"cmp"
	"slices"
	"strings"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

// scheduler makes the decision of one cycle: it takes the candidates in their order, asks the constraints, and has placement
// choose nodes.
type scheduler struct {
	cycle       *cycle
	constraints constraints
	placer      placer
}

// schedule releases what may start. ahead is what others wait for and get first.
func (s *scheduler) schedule(ahead map[core.AccountID]core.Units) {
	cy := s.cycle

	// 1. Collect the groups with held pods, and sum up what they may cost.
	s.queue(ahead)

	// 2. Find out which pods get image-aware placement. That lowers the demand.
	cy.findGrowth()
	cy.planPlacement()
	for _, c := range cy.candidates {
		c.wave = cy.waveOf(c)
	}
	for i := range cy.snapshot.accounts {
		a := &cy.snapshot.accounts[i]
		a.ledger.Watch(cy.now, a.demand.Held)
	}

	// 3. Repairs, rollbacks, pods that cost nothing and pods of `expedite --now` do not wait.
	for _, c := range cy.repairOrder() {
		s.releaseUnheld(c)
	}

	// 4. Expedited pods get the next units, and then small services that would otherwise lose them.
	line := cy.releaseOrder()
	for _, c := range line {
		s.grantFirstInLine(c)
	}
	for _, c := range line {
		cy.releaseBeforeUngated(c)
	}

	// 5. No pod is held for ever. If many holds end together, the pods start one by one, at each refill of their account.
	for _, c := range line {
		cy.releaseExpired(c)
		cy.releaseHopeless(c)
	}

	// 6. The most urgent class gets units first. Within it each workload gets the nodes that it needs before any
	// spreads over more.
	cy.keepQuotaForZones()
	var byClass [classIdle + 1][]*candidate
	for _, c := range line {
		s.placer.claimKeptPlaces(c)
		class := cy.unitClass(c)
		byClass[class] = append(byClass[class], c)
	}
	for class := range classIdle + 1 {
		s.placer.fillNewNodes(byClass[class], s.grant)
		cy.firstNodesOnly = true
		rest := s.allocate(class, byClass[class])
		cy.firstNodesOnly = false
		s.allocate(class, rest)
	}

	// 7. Pods and nodes that would wait for nothing start too.
	for _, c := range cy.finishingFirst(line) {
		s.placer.useCapacityLeft(c)
	}
	s.placer.preempt(line, s.grant)
	cy.askForNodes()
	for _, c := range cy.candidates {
		s.placer.releaseHopelessNodes(c)
	}
	s.placer.preferWarm()
}

// queue collects the candidates. From the sum of their costs a ledger sees whether everything fits into its current window.
func (s *scheduler) queue(ahead map[core.AccountID]core.Units) {
	cy := s.cycle
	var rollbacks []core.Units
	if slices.ContainsFunc(cy.cluster.accountList, func(a *account) bool { return a.Settings.RollbackReserve }) {
		rollbacks = cy.snapshot.rollbackNeed()
	}
	for i := range cy.snapshot.accounts {
		a := &cy.snapshot.accounts[i]
		a.unitsAhead = ahead[a.account.ID]
		a.demand = quota.Demand{Rollback: a.account.RollbackNeed, Held: a.unitsAhead}
		a.ofPods.Units = a.unitsAhead
		if rollbacks != nil {
			a.demand.Rollback += rollbacks[i]
		}
	}
	for _, g := range cy.cluster.groupsThatAre(failing) {
		cy.decision.FailingPods += g.failing
	}
	var waiting []*group
	for _, g := range cy.cluster.groupsThatAre(withoutNodes) {
		if len(g.held.pods) > 0 {
			waiting = append(waiting, g)
		}
	}
	waiting, cy.backlog = cy.snapshot.splitBacklog(waiting, cy.backlog)
	for _, g := range waiting {
		cy.addDemand(cy.addCandidate(g), 1)
	}
	for i := range cy.backlog {
		b := &cy.backlog[i]
		units := b.need(len(b.group.held.pods) + b.group.podsToCome())
		b.account.ofPods.Units += units
		b.account.demand.Held += units
	}
	for i := range cy.snapshot.accounts {
		a := &cy.snapshot.accounts[i]
		a.awaited = a.awaited || a.demand.Held != 0
		a.noteWaiting(cy.now)
	}
}

// releaseUnheld releases what does not wait for units: pods of `expedite --now`, repairs, rollbacks, and pods that cost
// nothing.
func (s *scheduler) releaseUnheld(c *candidate) {
	cy := s.cycle
	g := c.group
	cy.updateCapacity(c)
	if g.releaseNow > 0 {
		pods := g.together(g.held.matching(func(p *pod) bool { return p.releaseNow && !p.foreignGate }))
		if cy.releasable(c) >= len(pods) {
			cy.releaseThese(c, pods, core.Override)
		}
	}
	cy.releasePrepared(c)
	s.placer.placeSuccessors(c)
	switch {
	case g.Lane == LaneRepair:
		s.placer.repair(c)
	case g.PullsFirst: // even for a rollback it waits for units, because the old pod runs meanwhile
	case g.Lane == LaneRollback && !s.placer.rollbackFollows(c):
		cy.release(c, cy.releasable(c), core.Rollback)
	}
	if g.Paused {
		return
	}
	if g.Pinned {
		if reason, _ := cy.stoppedBy(c); reason == "" {
			s.placer.releaseWarmNodes(c)
		}
		return
	}
	if c.targets != nil && (c.awaitsNodes() || c.allPullsFree() || len(c.throttledNodes) > 0) {
		return // where they go matters all the same; see followsImage
	}
	n := cy.releasable(c)
	if n <= 0 || !c.costsNothing(n) {
		return
	}
	if reason, _ := cy.stoppedBy(c); reason != "" {
		return
	}
	if a := cy.headThrottledBy(c, n); a != nil {
		v := cy.awaitHead(c, a)
		c.hold(v.Reason, v.Account)
		return
	}
	cy.release(c, n, c.freeReason())
}

// grantFirstInLine serves the expedited pods. They pass waves and the pause of their workload. They
// still wait for units and for the circuit breakers of accounts: a throttled pull costs everybody on the account.
func (s *scheduler) grantFirstInLine(c *candidate) {
	g := c.group
	if g.expedited == 0 {
		return
	}
	before := c.wave
	c.firstInLine = g.together(g.held.matching(func(p *pod) bool { return p.expedited && !p.releaseNow && !p.foreignGate }))
	c.wave.places = c.granted + len(c.firstInLine)
	c.wave.pulls = Unbounded
	for ok := true; ok && s.cycle.mayStart(c) > 0; {
		_, ok = s.grant(c)
	}
	c.firstInLine = nil
	c.wave = before
}

// namespaceQueue is the candidates of one namespace, and how much it has got.
type namespaceQueue struct {
	line   []*candidate
	served float64
}

// allocate gives the free units to the held pods of one class, pod by pod. The namespace that got least comes first,
// and in it the group that starts most pods for a unit. It returns the candidates that had pods to release.
func (s *scheduler) allocate(class core.Class, line []*candidate) []*candidate {
	cy := s.cycle
	line = slices.DeleteFunc(line, func(c *candidate) bool { return cy.releasable(c) <= 0 || c.group.Paused })
	if len(line) == 0 && len(cy.fair[class]) == 0 {
		return nil
	}
	queues := s.queuesOf(class, line)
	for len(queues) > 0 {
		q := slices.MinFunc(queues, func(a, b *namespaceQueue) int { return cmp.Compare(a.served, b.served) })
		s.serve(q)
		if len(q.line) == 0 {
			queues = slices.DeleteFunc(queues, func(other *namespaceQueue) bool { return other == q })
		}
	}
	return line
}

// serve makes one grant to a namespace. Candidates that get nothing leave its queue, and the namespace stays first in line.
func (s *scheduler) serve(q *namespaceQueue) {
	for len(q.line) > 0 {
		c := q.line[0]
		wentFirst := c.awaitsFirstPod()
		units, ok := s.grant(c)
		if !ok || s.cycle.releasable(c) <= 0 {
			q.line = q.line[1:]
		} else if wentFirst {
			moveToItsPlace(q.line)
		}
		if ok {
			q.served += float64(units) / float64(max(c.group.Weight, 1))
			return
		}
	}
}

// compareInNamespace orders the candidates of one class and namespace.
func compareInNamespace(a, b *candidate) int {
	return cmp.Or(core.TrueFirst(a.awaitsFirstPod(), b.awaitsFirstPod()), compareRanks(a, b))
}

// moveToItsPlace sorts a line of which only the first candidate is out of order.
func moveToItsPlace(line []*candidate) {
	first := line[0]
	place, _ := slices.BinarySearchFunc(line[1:], first, compareInNamespace)
	copy(line, line[1:place+1])
	line[place] = first
}

// queuesOf sorts the candidates of a class by namespace and rank, and returns a queue for each namespace.
func (s *scheduler) queuesOf(class core.Class, line []*candidate) []*namespaceQueue {
	cy := s.cycle
	for _, c := range line {
		cy.rank(c)
	}
	slices.SortFunc(line, func(a, b *candidate) int {
		if a.group.Namespace != b.group.Namespace {
			return strings.Compare(a.group.Namespace, b.group.Namespace)
		}
		return compareInNamespace(a, b)
	})
	var queues []*namespaceQueue
	var namespaces []string
	for i, c := range line {
		if i == 0 || c.group.Namespace != line[i-1].group.Namespace {
			namespaces = append(namespaces, c.group.Namespace)
			queues = append(queues, &namespaceQueue{line: line[i:i]})
		}
		q := queues[len(queues)-1]
		q.line = q.line[:len(q.line)+1]
	}
	cy.fair.Activate(class, namespaces)
	for i, q := range queues {
		q.served = cy.fair.Served(q.line[0].group.Class, namespaces[i])
	}
	return queues
}

// grant releases the next pods of a candidate and returns what they may cost. If it cannot, it notes the Reason.
func (s *scheduler) grant(c *candidate) (core.Units, bool) {
	cy := s.cycle
	v := s.constraints.allow(Request{cycle: cy, candidate: c})
	if v.Pods <= 0 {
		mayStartWarm := v.Reason == core.BreakerOpen || (v.Reason == core.ImageFailing && c.group.revision.unproven)
		if mayStartWarm && s.placer.placeWithoutPull(c) {
			return 0, true
		}
		c.hold(v.Reason, cmp.Or(v.Account, c.blockedOn))
		return 0, false
	}
	c.allowed = v.Pods
	cy.updateCapacity(c)
	switch {
	case c.group.Pinned:
		return s.placer.grantNode(c)
	case c.group.Whole:
		return s.constraints.release(cy, c, cy.releasable(c))
	case c.targets != nil && c.targets.plan.ZoneSkew > 0:
		return s.placer.fillZones(c)
	case c.targets != nil && !c.noTargets:
		return s.placer.place(c)
	case c.awaitsNodes() && !cy.hasOpenCapacity(c):
		return 0, false
	}
	return s.constraints.releaseAnywhere(cy, c)
}

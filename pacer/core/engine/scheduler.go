package engine

import (
	"cmp"
	"slices"
	"strings"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

// scheduler makes the decision of one turn: it takes the candidates in their order, asks the constraints, and has placement
// choose nodes.
type scheduler struct {
	turn        *turn
	constraints constraints
	placer      placer
}

// schedule releases what may start. ahead is what others wait for and get first.
func (s *scheduler) schedule(ahead map[core.AccountID]core.Units) {
	t := s.turn

	// 1. Collect the groups with held pods, and sum up what they may cost.
	s.queue(ahead)

	// 2. Find out which pods follow their image. That lowers the demand.
	t.findGrowth()
	t.planPlacement()
	for _, c := range t.candidates {
		c.wave = t.waveOf(c)
	}
	for i := range t.snapshot.accounts {
		a := &t.snapshot.accounts[i]
		a.ledger.Watch(t.now, a.demand.Held)
	}

	// 3. Repairs, rollbacks, pods that cost nothing and pods that a person wants now do not wait.
	for _, c := range t.repairOrder() {
		s.releaseUnheld(c)
	}

	// 4. Pods that a person put first get the next units, and then small services that would otherwise lose them.
	line := t.releaseOrder()
	for _, c := range line {
		s.grantFirstInLine(c)
	}
	for _, c := range line {
		t.releaseBeforeUngated(c)
	}

	// 5. No pod is held for ever. If many holds end together, the pods start one by one, at each refill of their account.
	for _, c := range line {
		t.releaseExpired(c)
		t.releaseHopeless(c)
	}

	// 6. The most urgent class gets units first. Within it each workload gets the nodes that it needs before any
	// spreads over more.
	t.keepQuotaForZones()
	var byClass [classIdle + 1][]*candidate
	for _, c := range line {
		s.placer.claimKeptPlaces(c)
		class := t.unitClass(c)
		byClass[class] = append(byClass[class], c)
	}
	for class := range classIdle + 1 {
		s.placer.fillNewNodes(byClass[class], s.grant)
		t.firstNodesOnly = true
		rest := s.allocate(class, byClass[class])
		t.firstNodesOnly = false
		s.allocate(class, rest)
	}

	// 7. Pods and nodes that would wait for nothing start too.
	for _, c := range t.finishingFirst(line) {
		s.placer.useRoomLeft(c)
	}
	s.placer.preempt(line, s.grant)
	t.askForNodes()
	for _, c := range t.candidates {
		s.placer.releaseHopelessNodes(c)
	}
	s.placer.preferWarm()
}

// queue collects the candidates. From the sum of their costs a ledger sees whether everything fits into its current window.
func (s *scheduler) queue(ahead map[core.AccountID]core.Units) {
	t := s.turn
	var rollbacks []core.Units
	if slices.ContainsFunc(t.cluster.accountList, func(a *account) bool { return a.Settings.RollbackReserve }) {
		rollbacks = t.snapshot.rollbackNeed()
	}
	for i := range t.snapshot.accounts {
		a := &t.snapshot.accounts[i]
		a.unitsAhead = ahead[a.account.ID]
		a.demand = quota.Demand{Rollback: a.account.RollbackNeed, Held: a.unitsAhead}
		a.ofPods.Units = a.unitsAhead
		if rollbacks != nil {
			a.demand.Rollback += rollbacks[i]
		}
	}
	for _, g := range t.cluster.groupsThatAre(failing) {
		t.decision.FailingPods += g.failing
	}
	var waiting []*group
	for _, g := range t.cluster.groupsThatAre(withoutNodes) {
		if len(g.held.pods) > 0 {
			waiting = append(waiting, g)
		}
	}
	waiting, t.backlog = t.snapshot.splitBacklog(waiting, t.backlog)
	for _, g := range waiting {
		t.addDemand(t.addCandidate(g), 1)
	}
	for i := range t.backlog {
		b := &t.backlog[i]
		units := b.need(len(b.group.held.pods) + b.group.podsToCome())
		b.account.ofPods.Units += units
		b.account.demand.Held += units
	}
	for i := range t.snapshot.accounts {
		a := &t.snapshot.accounts[i]
		a.awaited = a.awaited || a.demand.Held != 0
		a.noteWaiting(t.now)
	}
}

// releaseUnheld releases what does not wait for units: pods that a person wants now, repairs, rollbacks, and pods that cost
// nothing.
func (s *scheduler) releaseUnheld(c *candidate) {
	t := s.turn
	g := c.group
	t.updateRoom(c)
	if g.goNow > 0 {
		pods := g.together(g.held.matching(func(p *pod) bool { return p.goNow && !p.foreignGate }))
		if t.releasable(c) >= len(pods) {
			t.releaseThese(c, pods, core.Override)
		}
	}
	t.releasePrepared(c)
	s.placer.placeSuccessors(c)
	switch {
	case g.Lane == LaneRepair:
		s.placer.repair(c)
	case g.PullsFirst: // even for a rollback it waits for units, because the old pod runs meanwhile
	case g.Lane == LaneRollback && !s.placer.rollbackFollows(c):
		t.release(c, t.releasable(c), core.Rollback)
	}
	if g.Paused {
		return
	}
	if g.Pinned {
		if reason, _ := t.stoppedBy(c); reason == "" {
			s.placer.releaseWarmNodes(c)
		}
		return
	}
	if c.targets != nil && (c.awaitsNodes() || c.allPullsFree() || len(c.throttledNodes) > 0) {
		return // where they go matters all the same; see followsImage
	}
	n := t.releasable(c)
	if n <= 0 || !c.costsNothing(n) {
		return
	}
	if reason, _ := t.stoppedBy(c); reason != "" {
		return
	}
	if a := t.headThrottledBy(c, n); a != nil {
		v := t.awaitHead(c, a)
		c.hold(v.Reason, v.Account)
		return
	}
	t.release(c, n, c.freeReason())
}

// grantFirstInLine serves the pods that a person put first. They pass waves and the pause of their workload. They
// still wait for units and for the circuit breakers of accounts: a throttled pull costs everybody on the account.
func (s *scheduler) grantFirstInLine(c *candidate) {
	g := c.group
	if g.goFirst == 0 {
		return
	}
	before := c.wave
	c.firstInLine = g.together(g.held.matching(func(p *pod) bool { return p.goFirst && !p.goNow && !p.foreignGate }))
	c.wave.places = c.granted + len(c.firstInLine)
	c.wave.pulls = Unbounded
	for ok := true; ok && s.turn.mayGo(c) > 0; {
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
	t := s.turn
	line = slices.DeleteFunc(line, func(c *candidate) bool { return t.releasable(c) <= 0 || c.group.Paused })
	if len(line) == 0 && len(t.fair[class]) == 0 {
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
		if !ok || s.turn.releasable(c) <= 0 {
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
	t := s.turn
	for _, c := range line {
		t.rank(c)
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
	t.fair.Activate(class, namespaces)
	for i, q := range queues {
		q.served = t.fair.Served(q.line[0].group.Class, namespaces[i])
	}
	return queues
}

// grant releases the next pods of a candidate and returns what they may cost. If it cannot, it notes the Reason.
func (s *scheduler) grant(c *candidate) (core.Units, bool) {
	t := s.turn
	v := s.constraints.allow(Request{turn: t, candidate: c})
	if v.Pods <= 0 {
		mayStartWarm := v.Reason == core.BreakerOpen || (v.Reason == core.ImageFailing && c.group.revision.unproven)
		if mayStartWarm && s.placer.placeWithoutPull(c) {
			return 0, true
		}
		c.hold(v.Reason, cmp.Or(v.Account, c.blockedOn))
		return 0, false
	}
	c.allowed = v.Pods
	t.updateRoom(c)
	switch {
	case c.group.Pinned:
		return s.placer.grantNode(c)
	case c.group.Whole:
		return s.constraints.release(t, c, t.releasable(c))
	case c.targets != nil && c.targets.plan.ZoneSkew > 0:
		return s.placer.fillZones(c)
	case c.targets != nil && !c.noTargets:
		return s.placer.place(c)
	case c.awaitsNodes() && !t.hasOpenRoom(c):
		return 0, false
	}
	return s.constraints.releaseAnywhere(t, c)
}

package engine

import (
	"maps"
	"slices"
	"time"
)

// displacedPods has, by the name of a revision, when its throttled pods began to leave. Each entry entitles one new pod to a
// place on a node that has its images. Entries belong to no particular pod, because a watch may show the successor first.
type displacedPods map[string][]time.Time

// isThrottled reports whether the last attempt to pull one of the pod's images was refused because of a rate limit.
func (p *pod) isThrottled() bool {
	return slices.ContainsFunc(p.failures, func(f failure) bool { return f.throttled })
}

// noteLeaving notes a pod that is being deleted or is gone. Call it before the pod changes.
func (d displacedPods) noteLeaving(now time.Time, p *pod) {
	g := p.group.get()
	if g == nil || g.Follow == nil || p.terminating || !p.isThrottled() {
		return
	}
	maps.DeleteFunc(d, func(name string, _ []time.Time) bool { return len(d.recent(now, name)) == 0 })
	d[g.revision.name] = append(d.recent(now, g.revision.name), now)
}

// noteReplaced notes that a pod of a revision was released.
func (d displacedPods) noteReplaced(now time.Time, r *revision) {
	if recent := d.recent(now, r.name); len(recent) > 0 {
		d[r.name] = recent[1:]
	}
}

// recent returns the entries of a revision whose successors may still come, the oldest first.
func (d displacedPods) recent(now time.Time, revision string) []time.Time {
	left := d[revision]
	for len(left) > 0 && now.Sub(left[0]) >= movePlaceFor {
		left = left[1:]
	}
	return left
}

// assumeDisplaced is for a new leader, which cannot know which held pods replace throttled ones that the last leader evicted.
// It assumes that of all pods that were just created and whose account is throttled.
func (e *Engine) assumeDisplaced(now time.Time) {
	isThrottled := func(u use) bool {
		return slices.ContainsFunc(u.accounts, func(a *account) bool { return openForThrottling(&a.breaker) })
	}
	for _, g := range e.sortedGroups() {
		if g.Follow == nil || !slices.ContainsFunc(e.uses(g), isThrottled) {
			continue
		}
		for _, p := range g.held.pods {
			if now.Sub(p.created.time()) < movePlaceFor {
				e.displaced[g.revision.name] = append(e.displaced[g.revision.name], now)
			}
		}
	}
}

// rescue releases the successors of throttled pods to nodes that have their images. They need no pull there, so neither the
// quota, a circuit breaker nor a wave holds them. They may also put more than half of a workload on one node.
//
// Example: 4 of 8 pods run on a, and 4 are throttled on other nodes. All 8 on a serve better than 4 that run and 4 that wait
// for the window to pass. [Engine.Rebalance] spreads them later.
func (t *placements) rescue(c *candidate) {
	pods := min(len(t.engine.displaced.recent(t.now, c.revision.name))-t.rescued[c.revision], t.releasable(c))
	paused := c.Paused && c.Lane != LaneRepair
	isStep := c.Whole && c.Lane != LaneRepair // its pods do not exist yet
	if pods <= 0 || paused || isStep || !t.engine.canPlace(c.group) {
		return
	}
	if c.seats == nil {
		c.seats = t.seatsFor(c.group, pods)
		defer func() { c.seats = nil }() // the scheduler chooses for the other pods of the group
	}
	if t.rescued == nil {
		t.rescued = map[*revision]int{}
	}
	for range pods {
		next := c.seats.rescueSeat()
		if next == nil && c.seats.useLastResort() {
			next = c.seats.rescueSeat()
		}
		if !t.releaseTo(c, next) {
			return
		}
		t.rescued[c.revision]++
	}
}

// rescueSeat returns the node with the fewest pods of the workload among those that have its images and capacity, or nil.
func (s *seats) rescueSeat() *seat {
	// The scheduler does not count terminating pods when it keeps zones even, and podsInZone does.
	terminating := 0
	for _, member := range s.group.revision.groups {
		terminating += member.terminating
	}
	var best *seat
	limit := s.zoneLimit()
	for i := range s.warm {
		next := &s.warm[i]
		if next.pullingSince != noTime || s.group.roomOn(next.node, next.pods) <= 0 {
			continue
		}
		if s.podsInZone[next.node.zoneNumber]-terminating > limit {
			continue
		}
		if best == nil || s.isSafer(next, best) {
			best = next
		}
	}
	return best
}

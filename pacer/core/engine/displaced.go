package engine

import (
	"maps"
	"slices"
	"time"
)

// movePlaceFor is how long a place is kept for the successor of a throttled pod. If no pod comes, its workload may need fewer
// by now.
const movePlaceFor = time.Minute

// A successor can be throttled too, for example if the admission webhook was unavailable when it was created. It is moved
// again, but with a back-off like the kubelet's, so that a lasting fault causes no eviction loop.
const (
	firstMoveBackOff   = 5 * time.Second
	longestMoveBackOff = 5 * time.Minute
)

// displacedPods has, by the name of a revision, when its throttled pods began to leave. Each entry entitles one new pod to a
// place on a node that has its images. Entries belong to no particular pod, because a watch may show the successor first.
type displacedPods map[string][]time.Time

// noteLeaving notes a pod that is being deleted or is gone. Call it before the pod changes.
func (d displacedPods) noteLeaving(now time.Time, p *pod) {
	g := p.group.Get()
	if g == nil || g.Follow == nil || p.terminating || !p.isStuck(now) {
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

// assume is for a new leader, which cannot know which held pods replace throttled ones that the last leader evicted.
// It assumes that of all pods that were just created and whose account is throttled.
func (d displacedPods) assume(c *cluster, now time.Time) {
	isThrottled := func(u use) bool {
		return slices.ContainsFunc(u.accounts, func(a *account) bool { return sendsToImages(a, &a.breaker) })
	}
	for _, g := range c.sortedGroups() {
		if g.Follow == nil || !slices.ContainsFunc(c.uses(g), isThrottled) {
			continue
		}
		for _, p := range g.held.pods {
			if now.Sub(p.created.Time()) < movePlaceFor {
				d[g.revision.name] = append(d[g.revision.name], now)
			}
		}
	}
}

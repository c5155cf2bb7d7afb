package engine

import (
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
	"github.com/pullpace/pace/pacer/core/feedback"
)

// Moves replaces throttled pods if another node has their images and capacity: the next pod starts there at once, without
// a pull. That does not depend on the quota, the circuit breaker or how the workload is spread. The zero value is ready to
// use.
type Moves struct {
	underWay []move
	// movesBefore has the pods that replace moved ones, and how many moves in a row led to each.
	movesBefore map[core.PodID]int
}

// move is a pod that was evicted, and the place that is kept for the next one.
type move struct {
	pod      core.PodID
	revision string
	node     core.NodeID
	size     Size
	since    time.Time
	inARow   int // 1, and more if the pod itself replaces a moved one
}

// moveBackOff returns how old a pod must be before it is moved, after so many moves in a row: 0 s after none or one, then
// 5 s, 10 s, 20 s and so on.
func moveBackOff(movesBefore int) time.Duration {
	if movesBefore <= 1 {
		return 0
	}
	const enoughDoublings = 10
	return min(firstMoveBackOff<<min(movesBefore-2, enoughDoublings), longestMoveBackOff)
}

// Move returns the throttled pods to replace because the next one has a place where their images are. It changes only m.
func (e *Engine) Move(now time.Time, m *Moves, refused iter.Seq[Refused]) []Refused {
	if m.movesBefore == nil {
		m.movesBefore = map[core.PodID]int{}
	}
	c := e.cluster
	m.settle(now, c)
	s := e.snapshotAt(now)
	// Hundreds of pods may be refused for hours. Groups are few, and tell sooner that none of them has a place.
	hasPlace := func(g *group) bool {
		return len(g.bound.pods) > 0 && c.canPlace(g) && m.findPlace(s, g, nil) != nil &&
			slices.ContainsFunc(g.bound.pods, func(p *pod) bool { return p.isStuck(now) })
	}
	if !slices.ContainsFunc(c.sortedGroups(), hasPlace) {
		return nil
	}
	var out []Refused
	type target struct { // all pods of a group from one zone can go to the same nodes
		group *group
		zone  int
	}
	full := map[target]bool{}
	for _, r := range longestRefused(refused) {
		if len(out) == maxRenewals {
			break
		}
		p := c.pods.find(r.Pod)
		if p == nil || !p.isStuck(now) || !m.mayMove(now, p) || !startsElsewhere(c, p, r) {
			continue
		}
		g := p.group.Get()
		from := p.node.Get()
		to := target{g, from.zoneNumber}
		if full[to] {
			continue
		}
		n := m.findPlace(s, g, from)
		if n == nil {
			full[to] = true
			continue
		}
		m.underWay = append(m.underWay, move{
			pod: r.Pod, revision: g.revision.name, node: n.ID, size: g.Size, since: now, inARow: m.movesBefore[p.id] + 1,
		})
		out = append(out, r)
	}
	return out
}

// Stalled yields the pods that have waited a minute for a pull while their registry does not keep up, and for which another
// node has the images and capacity. Pass them to [Engine.Move] like throttled ones, with Held and Repair set.
func (e *Engine) Stalled(now time.Time, m *Moves) iter.Seq[Refused] {
	return func(yield func(Refused) bool) {
		stalls := func(a *account) bool {
			limit := a.learnedLimit(now)
			return limit != nil && limit.Strain == feedback.StrainSlow && now.Sub(limit.Last) <= TurnIdle
		}
		if !slices.ContainsFunc(e.cluster.accountList, stalls) {
			return
		}
		s := e.snapshotAt(now)
		for _, g := range e.cluster.sortedGroups() {
			if len(g.bound.pods) == 0 || !e.cluster.canPlace(g) || m.findPlace(s, g, nil) == nil {
				continue
			}
			for _, p := range g.bound.matching(func(p *pod) bool { return !p.terminating && p.stalledPull(now) != nil }) {
				running := p.stalledPull(now)
				key := running.key
				if !yield(Refused{Pod: p.id, Node: key.node.ID, Image: key.image, Account: key.account.ID, At: running.startedAt.Time()}) {
					return
				}
			}
		}
	}
}

// startsElsewhere reports whether the successor of a throttled pod would be sent to a node with its images, and start there.
func startsElsewhere(c *cluster, p *pod, r Refused) bool {
	g := p.group.Get()
	from := p.node.Get()
	if g == nil || from == nil || !c.canPlace(g) {
		return false
	}
	if !r.Repair && (!r.Held || g.Paused) {
		return false
	}
	use := g.use(r.Image)
	if use == nil || len(use.Accounts) == 0 {
		return false // we do not track which nodes have an image that no budget paces
	}
	// With imagePullPolicy Always, a pod that is throttled on a node that has its image is throttled on any node.
	if f := p.failureOf(r.Image); use.Always && (f == nil || !f.throttled) {
		return false // it needs the registry on any node
	}
	hasImage := c.nodes.imageNodes[r.Image]
	return !use.Always || hasImage == nil || !hasImage.Has(from.index)
}

func (m *Moves) mayMove(now time.Time, p *pod) bool {
	backOff := moveBackOff(m.movesBefore[p.id])
	return !m.Moving(p.id) && (backOff == 0 || now.Sub(p.created.Time()) >= backOff)
}

// Moving reports whether a pod was chosen and the next one has not been seen yet.
func (m *Moves) Moving(id core.PodID) bool {
	return slices.ContainsFunc(m.underWay, func(u move) bool { return u.pod == id })
}

// Cancel notes that a chosen pod was not evicted. It may be chosen again at once.
func (m *Moves) Cancel(id core.PodID) {
	m.underWay = slices.DeleteFunc(m.underWay, func(u move) bool { return u.pod == id })
}

// settle ends the moves that failed or took too long, and those whose next pod was seen: the engine keeps its place then.
func (m *Moves) settle(now time.Time, c *cluster) {
	maps.DeleteFunc(m.movesBefore, func(id core.PodID, _ int) bool { return c.pods.find(id) == nil })
	moving := map[core.PodID]bool{}
	for _, u := range m.underWay {
		moving[u.pod] = true
	}
	m.underWay = slices.DeleteFunc(m.underWay, func(u move) bool {
		if p := c.pods.find(u.pod); p != nil && !p.terminating {
			return now.Sub(u.since) >= TurnIdle // the API server has probably refused the eviction
		}
		next := m.successor(u, c, moving)
		if next != nil {
			m.movesBefore[next.id] = u.inARow
		}
		return next != nil || now.Sub(u.since) >= movePlaceFor
	})
}

// successor returns the first pod of the revision that was created after the eviction, or nil. Creation times have whole
// seconds, so pods that were moved in the same second must be left out.
func (m *Moves) successor(u move, c *cluster, moving map[core.PodID]bool) *pod {
	r := c.revisions[u.revision]
	if r == nil {
		return nil
	}
	var first *pod
	since := stamp.Of(u.since.Truncate(time.Second))
	for _, g := range r.groups {
		for _, set := range []*podSet{&g.held, &g.unbound, &g.bound, &g.pulled} {
			for _, p := range set.pods {
				if p.created < since || p.terminating || moving[p.id] || m.movesBefore[p.id] > 0 {
					continue
				}
				if first == nil || olderFirst(p, first) < 0 {
					first = p
				}
			}
		}
	}
	return first
}

// findPlace returns another node that has the images of a group and capacity for one more pod, or nil. Discouraged nodes
// come last. If from is nil, any zone will do.
func (m *Moves) findPlace(s *snapshot, g *group, from *node) *node {
	var lastResort *node
	discouraged := s.cluster.discouragedNodes(g)
	for n := range s.cluster.nodes.each(s.nodesWithImages(nil, g, false)) {
		wrongZone := g.Follow.EachZone && from != nil && n.zoneNumber != from.zoneNumber
		if n == from || wrongZone || !s.usable(n) || !m.fits(s, g, n) || n.failsToPull(g) {
			continue
		}
		if !discouraged.Has(n.index) {
			return n
		}
		if g.Follow.Nominate {
			lastResort = n
		}
	}
	return lastResort
}

// fits reports whether a node takes one more pod of a group, after the moves that are under way.
func (m *Moves) fits(s *snapshot, g *group, n *node) bool {
	left := s.spareOn(n)
	pods := g.revision.podsOn(n)
	for _, u := range m.underWay {
		if u.node != n.ID {
			continue
		}
		left = left.Plus(Spare{Pods: 1, Size: u.size}, -1)
		if u.revision == g.revision.name {
			pods++
		}
	}
	return left.Takes(g.Size) > 0 && (g.Follow.PerNode == 0 || pods < g.Follow.PerNode)
}

package engine

import (
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

// movePlaceFor is how long a place is kept for a successor. If no pod comes, its workload may need fewer by now.
const movePlaceFor = time.Minute

// A successor can be throttled too, for example if the admission webhook was unavailable when it was created. It is moved
// again, but with a back-off like the kubelet's, so that a lasting fault causes no eviction loop.
const (
	firstMoveBackOff   = 5 * time.Second
	longestMoveBackOff = 5 * time.Minute
)

// After the API server has rejected an eviction, the pods of its revision are left alone for a time that doubles. A
// policy that denies every eviction then costs one request an hour.
const (
	firstRejectionBackOff   = 30 * time.Second
	longestRejectionBackOff = time.Hour
)

// moves remembers the pods that leave their node, until their successors have one. The zero value is ready to use.
type moves struct {
	underWay []move // the oldest first
	// inARow has the pods that replace moved ones, and how many moves in a row led to each.
	inARow   map[core.PodID]int
	rejected map[string]rejection // by revision
}

// move is a pod that Pace evicts, or that somebody deleted while it waited for a registry.
type move struct {
	pod      core.PodID
	revision string
	// toCache says that the successor is to go to a node that has its images. node is the one that keeps a place for it, if any.
	toCache bool
	node    core.NodeID
	size    Size
	since   time.Time
	inARow  int // 1, and more if the pod itself replaces a moved one
	// A watch may show the successor before it shows that the pod has left.
	left, replaced bool
}

// rejection is how long the pods of a revision are left alone.
type rejection struct {
	until   time.Time
	backOff time.Duration
}

// lasts reports whether a move still counts.
func (m *move) lasts(now time.Time) bool { return !(m.left && m.replaced) && now.Before(m.endsAt()) }

// endsAt returns when a move stops counting. If the pod has not left after an idle cycle, the request was probably lost.
func (m *move) endsAt() time.Time {
	if m.left {
		return m.since.Add(movePlaceFor)
	}
	return m.since.Add(CycleIdle)
}

// nextEnd returns when the next move stops counting without an event, or zero.
func (m *moves) nextEnd(now time.Time) (end time.Time) {
	for i := range m.underWay {
		if u := &m.underWay[i]; u.lasts(now) {
			end = quota.Earlier(end, u.endsAt())
		}
	}
	return end
}

// forgetEnded drops the moves that are over. One whose pod has not left may still go on, if the request was only slow.
func (m *moves) forgetEnded(now time.Time) {
	m.underWay = slices.DeleteFunc(m.underWay, func(u move) bool { return u.left && !u.lasts(now) })
}

// awaitsSuccessor reports whether the next pod of a revision is to go to a node that has its images.
func (m *move) awaitsSuccessor(now time.Time, r *revision) bool {
	return m.revision == r.name && m.toCache && !m.replaced && m.lasts(now)
}

// book notes that the eviction of a pod is about to be requested.
func (m *moves) book(now time.Time, p *pod, e Eviction) {
	g := p.group.Get()
	m.underWay = slices.DeleteFunc(m.underWay, func(u move) bool { return u.pod == p.id || !u.lasts(now) })
	m.underWay = append(m.underWay, move{
		pod: p.id, revision: g.revision.name, toCache: e.Node != "", node: e.Node, size: g.Size, since: now, inARow: m.inARow[p.id] + 1,
	})
}

// cancel notes that a pod was not evicted.
func (m *moves) cancel(id core.PodID) {
	m.underWay = slices.DeleteFunc(m.underWay, func(u move) bool { return u.pod == id && !u.left })
}

// noteRejected starts a back-off, because the API server rejected the eviction of a pod.
func (m *moves) noteRejected(now time.Time, p *pod) {
	maps.DeleteFunc(m.rejected, func(_ string, last rejection) bool { return now.Sub(last.until) > longestRejectionBackOff })
	revision := p.group.Get().revision.name
	last := m.rejected[revision]
	if now.Before(last.until) {
		return // the answer is to another eviction of the same decision
	}
	if m.rejected == nil {
		m.rejected = map[string]rejection{}
	}
	backOff := min(max(2*last.backOff, firstRejectionBackOff), longestRejectionBackOff)
	m.rejected[revision] = rejection{until: now.Add(backOff), backOff: backOff}
}

// noteLeaving notes a pod that is being deleted or is gone. Call it before the pod changes.
func (m *moves) noteLeaving(now time.Time, p *pod) {
	g := p.group.Get()
	if g == nil || p.terminating {
		return
	}
	stuck := g.Follow != nil && p.isStuck(now)
	if i := slices.IndexFunc(m.underWay, func(u move) bool { return u.pod == p.id }); i >= 0 {
		u := &m.underWay[i]
		u.left = true
		u.since = now
		u.toCache = u.toCache || stuck
		delete(m.rejected, g.revision.name)
		m.reassignSuccessor(now, g.revision)
	} else if stuck {
		m.expect(now, g)
	}
	delete(m.inARow, p.id)
}

// expect notes that a successor in a group is to go to any node that has its images.
func (m *moves) expect(now time.Time, g *group) {
	if len(m.underWay) > 0 && !m.underWay[0].lasts(now) {
		m.underWay = slices.DeleteFunc(m.underWay, func(u move) bool { return !u.lasts(now) })
	}
	m.underWay = append(m.underWay, move{revision: g.revision.name, toCache: true, since: now, left: true})
}

// noteReleased takes a pod as the successor in the oldest move of its revision. Pods of a revision are alike, so it does not
// matter which one the owner meant.
func (m *moves) noteReleased(now time.Time, p *pod, r *revision) {
	m.replace(p, func(u move) bool { return u.awaitsSuccessor(now, r) && u.left })
}

// noteUngated takes a pod that Pace did not release as the successor of an evicted one: it has missed the webhook.
func (m *moves) noteUngated(now time.Time, p *pod, r *revision) {
	m.replace(p, func(u move) bool { return u.awaitsSuccessor(now, r) && u.pod != "" })
	m.reassignSuccessor(now, r)
}

// reassignSuccessor gives a successor that was counted for a pod which is still there to an evicted pod which has left.
//
// Example: a and b are evicted, and the request for a is lost. If b's successor counted for a, a place would be kept for another
// minute, and a could not have it.
func (m *moves) reassignSuccessor(now time.Time, r *revision) {
	stayed := slices.IndexFunc(m.underWay, func(u move) bool { return u.revision == r.name && u.replaced && !u.left && u.lasts(now) })
	left := slices.IndexFunc(m.underWay, func(u move) bool { return u.awaitsSuccessor(now, r) && u.left && u.pod != "" })
	if stayed >= 0 && left >= 0 {
		m.underWay[stayed].replaced = false
		m.underWay[left].replaced = true
	}
}

func (m *moves) replace(successor *pod, match func(move) bool) {
	i := slices.IndexFunc(m.underWay, match)
	if i < 0 {
		return
	}
	m.underWay[i].replaced = true
	if inARow := m.underWay[i].inARow; inARow > 0 {
		if m.inARow == nil {
			m.inARow = map[core.PodID]int{}
		}
		m.inARow[successor.id] = inARow
	}
}

// isUnderWay reports whether the eviction of a pod was requested a moment ago.
func (m *moves) isUnderWay(now time.Time, id core.PodID) bool {
	return slices.ContainsFunc(m.underWay, func(u move) bool { return u.pod == id && u.lasts(now) })
}

// rejectedUntil returns when the back-off after a rejected eviction ends for a pod.
func (m *moves) rejectedUntil(p *pod) time.Time { return m.rejected[p.group.Get().revision.name].until }

// backsOffUntil returns when a successor that waits like its predecessor may be evicted in turn.
//
// The first successor is evicted at once. After more moves in a row it must be 5 s old, then 10 s, 20 s and so on.
func (m *moves) backsOffUntil(p *pod) time.Time {
	before := m.inARow[p.id]
	if before <= 1 {
		return time.Time{}
	}
	const enoughDoublings = 10
	return p.created.Time().Add(min(firstMoveBackOff<<min(before-2, enoughDoublings), longestMoveBackOff))
}

// successorNodes returns one entry for each successor that a held pod of a group may be: the node that is kept for it, or
// nothing.
func (m *moves) successorNodes(now time.Time, g *group) (nodes []core.NodeID) {
	for i := range m.underWay {
		if u := &m.underWay[i]; u.awaitsSuccessor(now, g.revision) && u.left {
			nodes = append(nodes, u.node)
		}
	}
	return nodes
}

// comingTo counts the successors of a revision for which a node keeps a place.
func (m *moves) comingTo(now time.Time, r *revision, n *node) (pods int) {
	for i := range m.underWay {
		if u := &m.underWay[i]; u.node == n.ID && u.awaitsSuccessor(now, r) {
			pods++
		}
	}
	return pods
}

// reserve takes the places that are kept for successors off a snapshot. released has, by revision, how many successors have
// their capacity in the snapshot already.
func (m *moves) reserve(s *snapshot, released map[*revision]int) {
	released = maps.Clone(released)
	for i := range m.underWay {
		u := &m.underWay[i]
		r := s.cluster.revisions[u.revision]
		switch n := s.cluster.nodes.find(u.node); {
		case r == nil || !u.awaitsSuccessor(s.now, r):
		case released[r] > 0:
			released[r]--
		case n != nil:
			s.promise(n, u.size)
		}
	}
}

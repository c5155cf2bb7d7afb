package engine

import (
	"cmp"
	"iter"
	"slices"
)

// heldNodes is the held nodes of a candidate. They are released spread over egress groups and zones, the oldest of each first.
type heldNodes struct {
	queue    *nodeQueue         // only read
	released map[*pod]bool      // the pods that this cycle has released
	passed   map[egressZone]int // how many of the oldest in a zone are known to be among them
	// egressPulls and zonePulls count the nodes that pull there already, or are released.
	egressPulls map[string]int
	zonePulls   map[egressZone]int
	next        []*pod // the nodes that are released next
}

func heldNodesOf(g *group) *heldNodes {
	l := &heldNodes{
		queue:       g.queuedNodes(),
		released:    map[*pod]bool{},
		passed:      map[egressZone]int{},
		egressPulls: map[string]int{},
		zonePulls:   map[egressZone]int{},
	}
	for _, p := range g.bound.pods {
		if p.nodeExists() {
			l.notePulling(p)
		}
	}
	return l
}

func (l *heldNodes) notePulling(p *pod) {
	zone := zoneOf(p)
	l.egressPulls[zone.egress]++
	l.zonePulls[zone]++
}

// firstOfEachZone returns the oldest node of each zone. The zone where the fewest nodes pull comes first.
func (l *heldNodes) firstOfEachZone() []*pod {
	var out []*pod
	for zone, pods := range l.queue.byZone {
		pods = pods[l.passed[zone]:]
		for len(pods) > 0 && l.released[pods[0]] {
			pods = pods[1:]
			l.passed[zone]++
		}
		if len(pods) > 0 {
			out = append(out, pods[0])
		}
	}
	slices.SortFunc(out, func(p, q *pod) int {
		return cmp.Or(
			cmp.Compare(l.egressPulls[zoneOf(p).egress], l.egressPulls[zoneOf(q).egress]),
			cmp.Compare(l.zonePulls[zoneOf(p)], l.zonePulls[zoneOf(q)]),
			olderFirst(p, q),
		)
	})
	return out
}

func (l *heldNodes) removeNext() {
	for _, p := range l.next {
		l.released[p] = true
		if p.node.Get() != nil { // a hold also ends if its node is gone
			l.notePulling(p)
		}
	}
	l.next = nil
}

// oldestFirst yields the nodes that are still held.
func (l *heldNodes) oldestFirst() iter.Seq[*pod] {
	return func(yield func(*pod) bool) {
		for _, p := range l.queue.byAge {
			if !l.released[p] && !yield(p) {
				return
			}
		}
	}
}

// matching returns the nodes that are still held and for which match is true, the oldest first.
func (l *heldNodes) matching(match func(*pod) bool) (out []*pod) {
	for p := range l.oldestFirst() {
		if match(p) {
			out = append(out, p)
		}
	}
	return out
}

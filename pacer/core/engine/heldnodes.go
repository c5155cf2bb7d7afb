package engine

import (
	"cmp"
	"slices"
)

// heldNodes is the held nodes of a candidate. They are released spread over egress groups and zones, the oldest of each first.
type heldNodes struct {
	pods []*pod // sorted by egress group and zone, and then by age
	// egressPulls and zonePulls count the nodes that pull there already, or are released.
	egressPulls map[string]int
	zonePulls   map[egressZone]int
	next        []*pod // the nodes that are released next
}

// egressZone is a zone within an egress group.
type egressZone struct{ egress, name string }

func zoneOf(p *pod) egressZone { return egressZone{p.node.Get().Egress, p.node.Get().Zone} }

// heldNodesOf collects the held nodes of a group. It leaves out nodes that are not there: nobody can say what they
// would pull.
func heldNodesOf(g *group) *heldNodes {
	l := &heldNodes{egressPulls: map[string]int{}, zonePulls: map[egressZone]int{}}
	l.pods = g.held.matching(func(p *pod) bool { return p.nodeExists() && !p.foreignGate })
	slices.SortFunc(l.pods, func(p, q *pod) int {
		return cmp.Or(cmp.Compare(zoneOf(p).egress, zoneOf(q).egress), cmp.Compare(zoneOf(p).name, zoneOf(q).name), olderFirst(p, q))
	})
	l.notePulling(g.bound.matching((*pod).nodeExists))
	return l
}

func (l *heldNodes) notePulling(pods []*pod) {
	for _, p := range pods {
		l.egressPulls[zoneOf(p).egress]++
		l.zonePulls[zoneOf(p)]++
	}
}

// firstOfEachZone returns the oldest node of each zone. The zone where the fewest nodes pull comes first.
func (l *heldNodes) firstOfEachZone() []*pod {
	var out []*pod
	for i, p := range l.pods {
		if i == 0 || zoneOf(p) != zoneOf(l.pods[i-1]) {
			out = append(out, p)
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
	l.notePulling(l.next)
	l.pods = slices.DeleteFunc(l.pods, func(p *pod) bool { return slices.Contains(l.next, p) })
	l.next = nil
}

func (l *heldNodes) oldestFirst() []*pod {
	return slices.SortedFunc(slices.Values(l.pods), olderFirst)
}

package engine

import "slices"

func zoneOf(p *pod) egressZone { return egressZone{p.node.Get().Egress, p.node.Get().Zone} }

// queuedNodes returns the queue of a pinned group. Callers must not change it.
func (g *group) queuedNodes() *nodeQueue {
	if g.nodeQueue != nil {
		return g.nodeQueue
	}
	g.nodeQueue = &nodeQueue{byZone: map[egressZone][]*pod{}, podsOn: map[int]int{}}
	for _, p := range slices.SortedFunc(slices.Values(g.held.pods), olderFirst) {
		g.nodeQueue.count(p, 1)
	}
	return g.nodeQueue
}

// count adds a held pod, or removes it if delta is -1.
func (q *nodeQueue) count(p *pod, delta int) {
	n := p.node.Get()
	if n == nil {
		return
	}
	q.podsOn[n.index] += delta
	q.nodes.Add(n.index)
	if q.podsOn[n.index] == 0 {
		delete(q.podsOn, n.index)
		q.nodes.Remove(n.index)
	}
	if !p.nodeExists() || p.foreignGate {
		return
	}
	zone := zoneOf(p)
	q.byAge = addOrRemoveByAge(q.byAge, p, delta)
	q.byZone[zone] = addOrRemoveByAge(q.byZone[zone], p, delta)
}

// addOrRemoveByAge is addOrRemove for a list that has the oldest pod first. Most pods come last and leave first, which moves no other.
func addOrRemoveByAge(pods []*pod, p *pod, delta int) []*pod {
	if delta > 0 && (len(pods) == 0 || olderFirst(pods[len(pods)-1], p) < 0) {
		return append(pods, p)
	}
	i, _ := slices.BinarySearchFunc(pods, p, olderFirst)
	switch {
	case delta > 0:
		return slices.Insert(pods, i, p)
	case i == 0:
		pods[0] = nil
		return pods[1:]
	}
	return slices.Delete(pods, i, i+1)
}

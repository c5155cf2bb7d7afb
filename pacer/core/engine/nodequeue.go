package engine

import (
	"slices"

	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
)

// nodeQueue is the held pods of a pinned group, in the orders in which turns ask for them. Events keep it sorted, because the
// rollout of a DaemonSet takes several turns for each node, and all its other nodes are held in each of them.
type nodeQueue struct {
	// byAge and byZone have the pods that may be released, the oldest first. They leave out nodes that are not there: nobody can
	// say what those would pull.
	byAge  []*pod
	byZone map[egressZone][]*pod

	nodes  bitset.Set  // the known nodes of all held pods
	podsOn map[int]int // how many held pods each of them has, by node index
}

// egressZone is a zone within an egress group.
type egressZone struct{ egress, name string }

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

// forgetNodeQueues drops the queues of all groups, because a node has registered or changed its egress group.
func (c *cluster) forgetNodeQueues() {
	for _, g := range c.groups {
		g.nodeQueue = nil
	}
}

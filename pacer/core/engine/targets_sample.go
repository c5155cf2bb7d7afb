package engine

import "github.com/pullpace/pace/pacer/core/engine/internal/bitset"

// A rollout on 10,000 nodes takes thousands of scheduling cycles, and each places a few pods. So, like kube-scheduler, a cycle describes
// only a sample of a large pool. It describes more nodes when the sample has none for a pod.

// mostDescribed is how many warm nodes, and how many cold ones, are described before any pod is placed.
const mostDescribed = 1000

// warmNodes are the nodes with capacity that have the images of a group, or pull them. They are listed in stripes: every nth node.
type warmNodes struct {
	all           bitset.Set
	discouraged   bitset.Set
	avoidsLeaving bool

	stripes, first, listed int
}

// newWarmNodes divides nodes into stripes. The first differs with the pods that were placed, so that all nodes get their turn.
func newWarmNodes(all bitset.Set, placed int) warmNodes {
	stripes := 1
	if nodes := all.Count(all); nodes > mostDescribed {
		stripes = 6*(1+nodes/(6*mostDescribed)) + 1 // no multiple of 2 or 3, because nodes often join zone by zone in turn
	}
	return warmNodes{all: all, stripes: stripes, first: placed % stripes}
}

// listWarm adds the next stripe of warm nodes to the plan. It returns false if all are listed.
func (x *targets) listWarm() bool {
	s := x.snapshot
	w := &x.warm
	if w.listed == w.stripes {
		return false
	}
	for index := range w.all.Stripe((w.first+w.listed)%w.stripes, w.stripes) {
		n := s.cluster.nodes.byIndex[index]
		// Only a nomination brings a pod to a discouraged node: the scheduler weighs the taint higher than a preference.
		if s.usable(n) && s.takes(n, x.group.Size) > 0 && (x.group.Follow.Nominate || !w.discouraged.Has(index)) {
			x.addWarm(n, w.discouraged.Has(index) || (w.avoidsLeaving && s.leaves(n)))
		}
	}
	w.listed++
	x.plan.Unlisted = float64(w.stripes-w.listed) / float64(w.listed)
	return true
}

func (x *targets) listAllWarm() {
	for x.listWarm() {
	}
}

// findColdRoom notes the room on the roomiest nodes that would have to pull, on one node for each pod at most. Nodes beyond the sample
// are taken to be like its last.
func (x *targets) findColdRoom(pods int) {
	s := x.snapshot
	rooms := x.plan.ColdRoom
	for n := range s.cluster.nodes.roomiest(x.withRoom, x.listed) {
		if len(rooms) == min(pods, mostDescribed) {
			break
		}
		if room := s.roomOn(x.group, n, 0); room > 0 {
			rooms = append(rooms, room)
		}
	}
	if len(rooms) == mostDescribed {
		for range min(pods, x.withRoom.all.Count(x.withRoom.all, x.listed)) - mostDescribed {
			rooms = append(rooms, rooms[mostDescribed-1])
		}
	}
	x.plan.ColdRoom = rooms
}

package engine

import (
	"cmp"
	"slices"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/placement"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
	"github.com/pullpace/pace/pacer/core/engine/internal/supply"
)

// fillNewNodes serves the candidates that lack room and not quota. As in the scheduler's queue, the oldest pod goes first, but it
// takes its share of siblings along.
func (p *placer) fillNewNodes(line []*candidate, grant func(*candidate) (core.Units, bool)) {
	t := p.turn
	type queue struct {
		candidate *candidate
		created   []stamp.Time // of the pods without a place, sorted
	}
	var queues []*queue
	for _, c := range line {
		if c.awaitsNodes && c.targets.withRoom.nodes > 0 && t.mayGo(c) > 0 && t.gain(c) <= supply.LongestForecast {
			q := &queue{candidate: c}
			for _, held := range c.group.held.pods {
				q.created = append(q.created, held.created)
			}
			slices.Sort(q.created)
			q.created = q.created[c.granted:][:t.mayGo(c)]
			queues = append(queues, q)
		}
	}
	for len(queues) > 0 {
		q := slices.MinFunc(queues, func(a, b *queue) int { return cmp.Compare(a.created[0], b.created[0]) })
		c := q.candidate
		before := c.targets.plan.ToPlace
		if _, ok := grant(c); !ok && c.noColdNode {
			p.joinSiblings(c)
		}
		if placed := before - c.targets.plan.ToPlace; placed > 0 && placed < len(q.created) {
			q.created = q.created[placed:]
		} else {
			queues = slices.DeleteFunc(queues, func(other *queue) bool { return other == q })
		}
	}
}

// joinSiblings puts a pod where the scheduler would: on the only nodes with room. If the kubelet there takes no more pods yet, the
// place is kept, or other workloads would each pull for a part of it.
func (p *placer) joinSiblings(c *candidate) {
	t := p.turn
	switch n := c.targets.chooseWarm(c.leavesMostElsewhere); {
	case n == nil:
	case n.OpensAt(t.snapshot.prices.now) > t.snapshot.prices.now:
		t.wakeAt(n.OpensAt(t.snapshot.prices.now).Time())
		t.justOpened.Add(n.Index)
		c.targets.take(n)
	default:
		p.releaseTo(c, n)
	}
}

// leavesMostElsewhere passes the nodes that may exceed their share of a scale-up. While more are coming, none gets most of a workload.
func (c *candidate) leavesMostElsewhere(n *placement.Node) bool {
	return 2*(n.Pods+1) <= c.packing.Pods || c.group.Room.Coming == 0
}

// useRoomLeft lets pods that wait for new nodes exceed their share, once all workloads have had their turn. An autoscaler adds no
// node while it sees room.
func (p *placer) useRoomLeft(c *candidate) {
	now := p.turn.snapshot.prices.now
	takesMore := func(n *placement.Node) bool {
		opensAt := n.OpensAt(now)
		if opensAt > now {
			p.turn.wakeAt(opensAt.Time())
		}
		return opensAt <= now && c.leavesMostElsewhere(n)
	}
	for c.awaitsNodes && p.turn.mayGo(c) > 0 {
		if !p.exceedShare(c, takesMore) {
			return
		}
	}
}

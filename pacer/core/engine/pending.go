package engine

import (
	"slices"
	"time"
)

// pendingPods are the pods without a node, which will take capacity. They are counted only if an autoscaler adds nodes to
// some pool, because only then does a lack of capacity cause pulls.
type pendingPods struct {
	growing bool
	groups  []groupPods          // sorted by group id
	bundles map[*Growth][]charge // cache of what the DaemonSets of their new nodes cost
}

// groupPods is a number of pods of a group.
type groupPods struct {
	group *group
	pods  int
}

// count counts the pods without a node again.
func (p *pendingPods) count(c *cluster, now time.Time) {
	*p = pendingPods{groups: p.groups[:0]}
	for _, pool := range c.pools {
		p.growing = p.growing || pool.Growth != nil
	}
	if !p.growing {
		return
	}
	p.bundles = map[*Growth][]charge{}
	for _, g := range c.sortedGroups() {
		if released, ungated := c.unbound(g, now); released+ungated > 0 {
			p.groups = append(p.groups, groupPods{g, released + ungated})
		}
	}
}

// add counts pods that a turn has released.
func (p *pendingPods) add(g *group, pods int) {
	if !p.growing {
		return
	}
	i, found := slices.BinarySearchFunc(p.groups, g, func(entry groupPods, g *group) int { return byGroupID(entry.group, g) })
	if !found {
		p.groups = slices.Insert(p.groups, i, groupPods{group: g})
	}
	p.groups[i].pods += pods
}

// roomFor returns how many pods of a group find capacity after those of all other groups.
func (p *pendingPods) roomFor(g *group) int {
	room := g.Room.Pods
	for _, other := range p.groups {
		if other.group != g {
			room -= other.pods * g.Size.placesTakenBy(other.group.Size)
		}
	}
	return max(room, 0)
}

// takingRoom lists the pods that will take capacity in pools that grow. Pods take none if they wait for a node that nobody
// has asked for yet.
func (p *pendingPods) takingRoom(c *cluster) (taking []groupPods) {
	var waiting []groupPods
	for _, entry := range p.groups {
		g := entry.group
		if !c.addsNodes(g) {
			continue
		}
		missing := max(0, len(g.unschedulable)-max(0, roomAfter(g, g.Room.Coming, waiting)))
		taking = append(taking, groupPods{g, entry.pods - missing})
		waiting = append(waiting, groupPods{g, len(g.unschedulable)})
	}
	return taking
}

// roomAfter returns how many pods of a group have capacity after others have taken theirs. It is negative if not even
// all of those others have.
func roomAfter(g *group, room int, taking []groupPods) int {
	for _, other := range taking {
		room -= other.pods * g.Size.placesTakenBy(other.group.Size)
	}
	return room
}

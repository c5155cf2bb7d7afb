package engine

import "slices"

// Most groups of a large cluster have nothing to decide. A scheduling cycle therefore reads them from indexes, so that its cost does not
// grow with those that run or only download.

// groupFilter names an index of groups.
type groupFilter int

const (
	withoutNodes groupFilter = iota // some of their pods are held, or have no node yet
	pulling                         // some have a node, and lack an image
	failing                         // some have failed to pull
	mayGrow                         // they know the room in a pool that an autoscaler serves
	rollingOut                      // they have pods to come, or images to roll back to
	groupFilters
)

func (f groupFilter) passes(g *group) bool {
	switch f {
	case withoutNodes:
		return len(g.held.pods)+len(g.unbound.pods) > 0
	case pulling:
		return len(g.bound.pods) > 0
	case failing:
		return g.failing > 0
	case mayGrow:
		return g.Room != nil
	}
	return g.More > 0 || len(g.Back) > 0
}

// groupIndex has the groups that pass each filter, sorted by id. Groups that no longer pass stay until the next read, because every
// event takes a pod out of its group and puts it back.
type groupIndex [groupFilters][]*group

// note adds a group to the indexes whose filter it has come to pass.
func (x *groupIndex) note(g *group) {
	for f := range groupFilters {
		if !g.indexed[f] && f.passes(g) {
			g.indexed[f] = true
			i, _ := slices.BinarySearchFunc(x[f], g, byGroupID)
			x[f] = slices.Insert(x[f], i, g)
		}
	}
}

func (x *groupIndex) remove(g *group) {
	for f := range groupFilters {
		if g.indexed[f] {
			i, _ := slices.BinarySearchFunc(x[f], g, byGroupID)
			x[f] = slices.Delete(x[f], i, i+1)
		}
	}
}

// groupsThatAre returns the groups that pass a filter, sorted by id. Callers must not change the slice.
func (c *cluster) groupsThatAre(f groupFilter) []*group {
	c.groupIndex[f] = slices.DeleteFunc(c.groupIndex[f], func(g *group) bool {
		g.indexed[f] = f.passes(g)
		return !g.indexed[f]
	})
	return c.groupIndex[f]
}

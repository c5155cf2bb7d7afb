package engine

import (
	"cmp"
	"slices"
)

// Most groups of a large cluster have nothing to decide. A scheduling cycle therefore reads them from indexes, so that its cost does not
// grow with those that run or only download.

func (f groupFilter) passes(g *group) bool {
	switch f {
	case withoutNodes:
		return len(g.held.pods)+len(g.unbound.pods) > 0
	case pulling:
		return len(g.bound.pods) > 0
	case failing:
		return g.failing > 0
	case mayGrow:
		return g.Capacity != nil
	}
	return g.More > 0 || len(g.Back) > 0
}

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

func byGroupID(a, b *group) int { return cmp.Compare(a.ID, b.ID) }

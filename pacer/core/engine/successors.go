package engine

import "github.com/pullpace/pace/pacer/core/engine/internal/bitset"

// successorPlaces finds nodes for the successors of pods that are to be evicted. It asks [seats.cachedSeat], as the release of
// each successor will.
type successorPlaces struct {
	snapshot *snapshot
	moves    *moves
	byGroup  map[*group]*groupPlaces
}

// groupPlaces is where the successors of one group may go.
type groupPlaces struct {
	seats     seats
	throttled bitset.Set // the nodes where the HEAD of a successor would be throttled
}

func newSuccessorPlaces(s *snapshot, m *moves) *successorPlaces {
	return &successorPlaces{snapshot: s, moves: m}
}

// take keeps a place for the successor of a pod on another node that has its images. It returns nil if there is none that
// the caller accepts.
func (x *successorPlaces) take(p *pod, accept func(*seat) bool) *node {
	g := p.group.Get()
	from := p.node.Get()
	places := x.of(g)
	s := &places.seats
	found := s.cachedSeat(func(to *seat) bool {
		keepsZones := !g.Follow.EachZone || to.node.zoneNumber == from.zoneNumber
		return to.node != from && keepsZones && !places.throttled.Has(to.node.index) && accept(to)
	})
	if found == nil {
		return nil
	}
	s.take(found)
	return found.node
}

func (x *successorPlaces) of(g *group) *groupPlaces {
	if known := x.byGroup[g]; known != nil {
		return known
	}
	places := &groupPlaces{}
	places.throttled, _ = x.snapshot.throttledNodes(g)
	places.seats.find(x.snapshot, g, 1, places.throttled)
	for _, list := range [][]seat{places.seats.warm, places.seats.lastResort} {
		for i := range list {
			list[i].pods += x.moves.comingTo(x.snapshot.now, g.revision, list[i].node)
		}
	}
	if x.byGroup == nil {
		x.byGroup = map[*group]*groupPlaces{}
	}
	x.byGroup[g] = places
	return places
}

// hasCachedPlace reports whether any node has the images of a group and capacity. That is cheaper to find out than which.
func (s *snapshot) hasCachedPlace(g *group) bool {
	return s.nodesWithImages(nil, g, false).CountUpTo(1, s.cluster.nodesWithRoom(g.Pool, g.Size).all) > 0
}

package engine

import (
	"math"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/plan"
)

// seat is a node where pods of a workload may go.
type seat struct {
	node    *node
	pods    int // how many pods of the workload are there or on their way
	release int // which Release of this turn goes there; -1: none
	// pullingSince is when the node began to pull the images; noTime: it has them, notYet: it will begin.
	pullingSince stamp
	joinCosts    bool // a pod that joins the pull is charged too
}

// A kubelet begins 10 pulls at once, and 5 a second after that. Further pods fail and wait for ten seconds, even if
// all want the same image. These are the defaults of registryBurst and registryPullQPS.
const (
	pullsAtOnce  = 10
	pullsASecond = 5
)

// joinAfter is how long pods wait at most for the end of a pull that they would have to pay for too. The first pod may be
// stuck, for example in an init container that waits for the others.
const joinAfter = 10 * time.Minute

// opensAt returns when the node takes one more pod; noTime: at any time. A kubelet must have time to look for its image.
//
// CRI-O requests the manifests for every pod that comes during a pull. 12 pods on 3 nodes cost 12 pulls if they go at
// once, and 3 if 9 of them go when the image is there. They could not have started earlier anyway.
func (s *seat) opensAt(now stamp) stamp {
	if s.pullingSince != noTime && s.joinCosts {
		return min(s.pullingSince, now) + stamp(joinAfter)
	}
	if s.pullingSince == noTime || s.pods < pullsAtOnce {
		return noTime
	}
	return min(s.pullingSince, now) + stamp((s.pods-pullsAtOnce)/pullsASecond+1)*stamp(time.Second)
}

// seats are the nodes for the pods of a group that follow their image.
type seats struct {
	group *group
	nodes *nodeTable

	warm          []seat      // the nodes where a pod causes no pull: they have the images or pull them
	warmNodes     bitset      // the same, and full ones
	nodesWithRoom *spareIndex // all nodes with room
	// No pod is sent to a discouraged node to pull there. The warm ones among them are in lastResort, and not in warm.
	discouraged bitset
	lastResort  []seat

	toPlace    int    // how many pods still need a node
	placed     int    // how many have one
	usedNodes  bitset // the nodes where these are
	nodesUsed  int    // how many these are, without those that are cordoned or will be replaced soon
	podsInZone []int  // how many pods are in each zone, by its number
	nodeGoal
	maxPerNode int           // no node carries more than half of a workload, so that the rest serves if it fails
	preferred  []core.NodeID // see preferredNodes
	line       seatLine      // the warm seats, in the order in which they are taken
}

// nodeGoal is on how many nodes the pods of a workload should stand.
type nodeGoal struct {
	minNodes    int
	targetNodes int  // at least minNodes, and more if there are units for it
	newPulls    int  // how many nodes must pull the images for that
	full        bool // no further node has room
}

// seatsFor finds the seats of a group for that many more pods. The next call for the group overwrites the result.
func (t *placements) seatsFor(g *group, pods int) *seats {
	if g.seats == nil {
		g.seats = &seats{}
	}
	s, fleet := g.seats, &t.engine.nodes
	fleet.cold.owner = nil
	*s = seats{
		group: g, nodes: fleet, toPlace: pods,
		warm: s.warm[:0], warmNodes: t.engine.nodesHavingImages(s.warmNodes[:0], g, t.engine.uses(g), true),
		nodesWithRoom: t.engine.nodesWithRoom(g.Pool, g.Size), usedNodes: s.usedNodes[:0],
		podsInZone:  append(s.podsInZone[:0], make([]int, len(fleet.zoneNumbers))...),
		line:        seatLine{waiting: s.line.waiting[:0]},
		discouraged: t.engine.discouragedNodes(g),
	}
	for _, member := range g.revision.groups {
		s.usedNodes.addAll(member.occupiedNodes())
		s.placed += member.podsOnNodes() + member.inboundPods()
		for n := range member.inbound {
			s.usedNodes.add(n.index)
		}
	}
	for n := range g.inbound { // the pods on their way will pull there
		s.warmNodes.add(n.index)
	}
	// Nodes where a HEAD would be throttled count as full. If all are such, the seats are those for later.
	var throttled bitset
	if all := g.candidate.throttledNodes; len(all) > 0 && !t.engine.coversPool(g, all) {
		throttled = all
		s.warmNodes.addAll(throttled)
	}
	pool, replaced := t.engine.poolNodes(g.Pool), fleet.hasSuccessor(s.nodesWithRoom.all)
	for n := range fleet.each(s.usedNodes) {
		if s.podsInZone[n.zoneNumber] += g.revision.podsOn(n); pool.has(n.index) && !(replaced && fleet.leaves(n)) {
			s.nodesUsed++
		}
	}
	for n := range fleet.each(s.warmNodes.and(s.nodesWithRoom.all)) {
		seat := seat{node: n, pods: g.revision.podsOn(n), release: -1, pullingSince: noTime}
		if !n.usable() || s.group.roomOn(n, seat.pods) <= 0 || n.wasRefused(g) || throttled.has(n.index) {
			continue
		}
		if slices.ContainsFunc(g.uses, func(u use) bool { return u.paced && !u.presentOn(n) }) {
			seat.pullingSince = n.pullingSince(g)
			seat.joinCosts = t.engine.joinCosts(g, n)
		}
		if s.discouraged.has(n.index) {
			s.lastResort = append(s.lastResort, seat)
			continue
		}
		s.warm = append(s.warm, seat)
	}
	s.minNodes, s.maxPerNode = s.nodesByPolicy(), math.MaxInt
	if s.minNodes >= fewestNodes {
		s.maxPerNode = (s.placed + s.toPlace + 1) / 2
	}
	return s
}

// useLastResort adds the discouraged nodes that have the images to the warm seats, and reports whether there are any. Only
// a nomination brings a pod there: the scheduler weighs the taint higher than a preference.
func (s *seats) useLastResort() bool {
	if len(s.lastResort) == 0 || !s.group.Follow.Nominate {
		return false
	}
	s.warm = append(s.warm, s.lastResort...)
	s.lastResort = nil
	return true
}

// joinCosts reports whether a pod of the group is charged on a node although another one pulls its images there.
func (p *prices) joinCosts(g *group, n *node) bool {
	return n.AlwaysCosts && len(p.addPulls(nil, g, n)) > 0
}

// nodesByPolicy returns how many nodes the policy asks for, with one pod each at least.
func (s *seats) nodesByPolicy() int { return min(s.group.Follow.MinNodes, s.placed+s.toPlace) }

// useFewestNodes aims for minNodes and counts the pulls for that.
func (s *seats) useFewestNodes() {
	s.nodeGoal = nodeGoal{minNodes: s.minNodes, targetNodes: s.minNodes}
	following := plan.Following{Pods: s.toPlace, Standing: s.placed, On: s.nodesUsed, MinNodes: s.minNodes}
	for i := range s.warm {
		following.Room += s.room(&s.warm[i])
		if s.warm[i].pods == 0 {
			following.Fresh++
		}
	}
	s.newPulls = following.Seeds(func(yield func(int) bool) {
		for n := range s.nodes.roomiest(s.nodesWithRoom, s.warmNodes) {
			if s.discouraged.has(n.index) {
				continue
			}
			if room := s.coldRoom(n); room > 0 && !yield(room) {
				return
			}
		}
	})
}

func (s *seats) room(seat *seat) int {
	return max(0, min(s.group.roomOn(seat.node, seat.pods), s.maxPerNode-seat.pods))
}

// roomOn returns how many more pods of the group fit on a node that has that many of its workload.
func (g *group) roomOn(n *node, pods int) int {
	room := n.takes(g.Size)
	if g.Follow != nil && g.Follow.PerNode > 0 {
		room = min(room, g.Follow.PerNode-pods)
	}
	return room
}

// coldRoom is roomOn for a node whose pods of the workload are not counted yet. Most workloads need no count.
func (s *seats) coldRoom(n *node) int {
	pods := 0
	if s.group.Follow.PerNode > 0 {
		pods = s.group.revision.podsOn(n)
	}
	return s.group.roomOn(n, pods)
}

// zoneLimit returns how many pods a zone may have and still get another. Zones differ by one pod at most where the
// workload asks for even zones.
func (s *seats) zoneLimit() int {
	limit := math.MaxInt
	if s.group.Follow.EachZone {
		for n := range s.nodes.each(s.nodesWithRoom.all) {
			limit = min(limit, s.podsInZone[n.zoneNumber])
		}
	}
	return limit
}

// warmSeat returns the node for one more pod that causes no pull: the one with the fewest pods, then with most room.
// If fresh is set it has none yet. If there is none now, opensAt says when one will take a pod; notYet: not known.
func (s *seats) warmSeat(fresh bool, now stamp) (best *seat, opensAt stamp) {
	if !s.group.Follow.EachZone {
		return s.line.first(s, fresh, now)
	}
	bestRoom, limit := 0, s.zoneLimit()
	opensAt = notYet
	for i := range s.warm {
		seat := &s.warm[i]
		if fresh && seat.pods > 0 || s.podsInZone[seat.node.zoneNumber] > limit {
			continue
		}
		if best != nil && seat.pods > best.pods {
			continue
		}
		switch room := s.room(seat); {
		case room <= 0:
		case seat.opensAt(now) > now:
			opensAt = min(opensAt, seat.opensAt(now))
		case best == nil || seat.pods < best.pods || room > bestRoom:
			best, bestRoom = seat, room
		}
	}
	return best, opensAt
}

// take notes that one more pod goes to a node. From then on the node counts as warm.
func (s *seats) take(seat *seat) {
	if seat.pods == 0 {
		s.nodesUsed++
	}
	seat.pods++
	s.toPlace--
	s.podsInZone[seat.node.zoneNumber]++
	s.nodes.cold.noteTaken(s, seat.node)
	if !s.warmNodes.has(seat.node.index) {
		s.warmNodes.add(seat.node.index)
		s.newPulls = max(0, s.newPulls-1)
		s.warm = append(s.warm, *seat)
	}
}

// preferredNodes lists the warm nodes, those with most room first, as many as one affinity term may name.
func (s *seats) preferredNodes() []core.NodeID {
	if s.preferred != nil {
		return s.preferred
	}
	warm := slices.Clone(s.warm)
	slices.SortStableFunc(warm, func(a, b seat) int { return s.room(&b) - s.room(&a) })
	s.preferred = make([]core.NodeID, min(len(warm), maxPreferred))
	for i := range s.preferred {
		s.preferred[i] = warm[i].node.ID
	}
	return s.preferred
}

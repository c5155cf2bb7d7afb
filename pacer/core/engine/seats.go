package engine

import (
	"cmp"
	"container/heap"
	"math"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
	"github.com/pullpace/pace/pacer/core/plan"
)

const maxPreferred = 50 // how many nodes one preferred affinity term names

// seat is a node where pods of a workload may go.
type seat struct {
	node    *node
	pods    int // how many pods of the workload are there or on their way
	release int // which Release of this turn goes there; -1: none
	// pullingSince is when the node began to pull the images; stamp.None: it has them, stamp.Never: it will begin.
	pullingSince stamp.Time
	throttled    bool // the pull began without quota
	joinCosts    bool // a pod that joins the pull is charged too
}

func (s *seat) hasImages() bool { return s.pullingSince == stamp.None }

// A kubelet begins 10 pulls at once, and 5 a second after that. Further pods fail and wait for ten seconds, even if
// all want the same image. These are the defaults of registryBurst and registryPullQPS.
const (
	pullsAtOnce  = 10
	pullsASecond = 5
)

// joinAfter is how long pods wait at most for the end of a pull that they would have to pay for too. The first pod may be
// stuck, for example in an init container that waits for the others.
const joinAfter = 10 * time.Minute

// opensAt returns when the node takes one more pod; [stamp.None]: at any time. A kubelet must have time to look for its image.
//
// CRI-O requests the manifests for every pod that comes during a pull. 12 pods on 3 nodes cost 12 pulls if they go at
// once, and 3 if 9 of them go when the image is there. They could not have started earlier anyway.
func (s *seat) opensAt(now stamp.Time) stamp.Time {
	switch {
	case s.hasImages():
		return stamp.None
	case s.joinCosts:
		return min(s.pullingSince, now).Add(joinAfter)
	case s.pods < pullsAtOnce:
		return stamp.None
	}
	return min(s.pullingSince, now).Add(time.Duration((s.pods-pullsAtOnce)/pullsASecond+1) * time.Second)
}

// seats are the nodes for the pods of a group that follow their image.
type seats struct {
	snapshot *snapshot
	group    *group

	warm          []seat      // the nodes where a pod causes no pull: they have the images or pull them
	warmNodes     bitset.Set  // the same, and full ones
	nodesWithRoom *spareIndex // all nodes with capacity
	// No pod is sent to a discouraged node to pull there. The warm ones among them are in lastResort, and not in warm.
	discouraged bitset.Set
	lastResort  []seat
	outsideWave bitset.Set // the nodes that may not begin to pull, because a wave is in other zones

	toPlace     int        // how many pods still need a node
	placed      int        // how many have one
	usedNodes   bitset.Set // the nodes where these are
	nodesUsed   int        // how many these are, without those that are cordoned or will be replaced soon
	unusedNodes int        // how many other nodes had capacity when the turn began
	unusedWarm  int        // how many warm seats had no pod when the goal was set
	podsInZone  []int      // how many pods are in each zone, by its number
	goal        nodeGoal
	maxPerNode  int           // the share of a node if the pods are spread evenly over the nodes of the goal
	preferred   []core.NodeID // see preferredNodes
	line        seatLine      // the warm seats, in the order in which they are taken
}

// nodeGoal is on how many nodes the pods of a workload should run.
type nodeGoal struct {
	nodes    int
	newPulls int  // how many nodes must pull the images for that
	full     bool // no further node has capacity
}

// find makes s the seats of a group for that many more pods, and reuses its memory. throttled are the nodes where the HEAD
// of a pod would be throttled.
func (s *seats) find(snap *snapshot, g *group, pods int, throttled bitset.Set) {
	c := snap.cluster
	*s = seats{
		snapshot:      snap,
		group:         g,
		toPlace:       pods,
		warm:          s.warm[:0],
		warmNodes:     c.nodesHavingImages(s.warmNodes[:0], g, c.uses(g), true),
		nodesWithRoom: c.nodesWithRoom(g.Pool, g.Size),
		discouraged:   c.discouragedNodes(g),
		usedNodes:     s.usedNodes[:0],
		podsInZone:    append(s.podsInZone[:0], make([]int, len(c.nodes.zoneNumbers))...),
		line:          seatLine{waiting: s.line.waiting[:0]},
	}
	s.countPlaced()
	s.unusedNodes = s.nodesWithRoom.all.CountUpTo(pods, s.nodesWithRoom.all, s.usedNodes)
	// Nodes where a HEAD would be throttled count as full. If all are such, the seats are those for later.
	if len(throttled) > 0 && c.coversPool(g, throttled) {
		throttled = nil
	}
	s.warmNodes.AddAll(throttled)
	s.findWarm(throttled)
	s.setGoal(nodeGoal{nodes: min(s.nodesByPolicy(), fewestNodes)})
}

// countPlaced finds the pods of the revision that have a node or are on their way to one.
func (s *seats) countPlaced() {
	for _, member := range s.group.revision.groups {
		s.usedNodes.AddAll(member.occupiedNodes())
		s.placed += member.podsOnNodes()
		if len(member.inbound) == 0 {
			continue
		}
		for n, pods := range member.inbound {
			s.placed += pods
			s.usedNodes.Add(n.index)
			if member == s.group {
				s.warmNodes.Add(n.index) // the pods on their way will pull there
			}
		}
	}
	if len(s.usedNodes) == 0 {
		return
	}
	pool := s.snapshot.cluster.poolNodes(s.group.Pool)
	replaced := s.snapshot.hasSuccessor(s.nodesWithRoom.all)
	for n := range s.snapshot.cluster.nodes.each(s.usedNodes) {
		s.podsInZone[n.zoneNumber] += s.group.revision.podsOn(n)
		if pool.Has(n.index) && !(replaced && s.snapshot.leaves(n)) {
			s.nodesUsed++
		}
	}
}

func (s *seats) findWarm(except bitset.Set) {
	g := s.group
	for n := range s.snapshot.cluster.nodes.eachOf(s.warmNodes, s.nodesWithRoom.all, except) {
		found := seat{node: n, pods: g.revision.podsOn(n), release: -1, pullingSince: stamp.None}
		if !s.snapshot.usable(n) || !s.fits(&found) || n.failsToPull(g) {
			continue
		}
		if missingOn(n, s.snapshot.cluster.uses(g)) {
			found.pullingSince = n.pullingSince(g)
			found.joinCosts = s.snapshot.prices.joinCosts(g, n)
			found.throttled = s.snapshot.pullsWithoutQuota(g, n)
		}
		if found.throttled && g.Lane != LaneRepair { // a repair cannot wait, and had better share such a pull than begin another
			continue
		}
		if s.discouraged.Has(n.index) {
			s.lastResort = append(s.lastResort, found)
		} else {
			s.warm = append(s.warm, found)
		}
	}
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

// nodesByPolicy returns how many nodes the policy asks for, with one pod each at least.
func (s *seats) nodesByPolicy() int { return min(s.group.Follow.MinNodes, s.placed+s.toPlace) }

// mostNodes returns on how many nodes the workload can run.
func (s *seats) mostNodes() int { return s.nodesUsed + min(s.toPlace, s.unusedNodes) }

// fullest returns how many pods the fullest node will have when all have one.
func (s *seats) fullest() int {
	pods := perNode(s.placed+s.toPlace, max(s.goal.nodes, s.nodesUsed))
	for i := range s.warm {
		pods = max(pods, s.warm[i].pods)
	}
	return pods
}

// missingNodes returns on how many more nodes the workload is to run.
func (s *seats) missingNodes() int { return s.goal.nodes - s.nodesUsed }

func (s *seats) setGoal(goal nodeGoal) {
	s.goal = goal
	s.maxPerNode = math.MaxInt
	if goal.nodes >= fewestNodes {
		s.maxPerNode = perNode(s.placed+s.toPlace, goal.nodes)
	}
}

// addNode aims for one more node. That takes a pull, unless a warm node has no pod yet.
func (s *seats) addNode() {
	nodes := s.goal.nodes + 1
	s.setGoal(nodeGoal{nodes: nodes, newPulls: max(s.goal.newPulls, nodes-s.nodesUsed-s.unusedWarm)})
}

// aimFor aims for a number of nodes, and counts the pulls for that.
func (s *seats) aimFor(nodes int) {
	s.setGoal(nodeGoal{nodes: nodes})
	following := plan.Following{Pods: s.toPlace, Standing: s.placed, On: s.nodesUsed, MinNodes: nodes}
	for i := range s.warm {
		following.Room += s.room(&s.warm[i])
		if s.warm[i].pods == 0 {
			following.Fresh++
		}
	}
	s.unusedWarm = following.Fresh
	s.goal.newPulls = following.Seeds(func(yield func(int) bool) {
		for n := range s.snapshot.cluster.nodes.roomiest(s.nodesWithRoom, s.warmNodes) {
			if s.discouraged.Has(n.index) {
				continue
			}
			if room := s.coldRoom(n); room > 0 && !yield(room) {
				return
			}
		}
	})
}

// fits reports whether the node of a seat has capacity for one more pod, however many of the workload it has.
func (s *seats) fits(seat *seat) bool { return s.snapshot.roomOn(s.group, seat.node, seat.pods) > 0 }

// room returns how many more pods a seat takes.
func (s *seats) room(seat *seat) int {
	return max(0, min(s.snapshot.roomOn(s.group, seat.node, seat.pods), s.maxPerNode-seat.pods))
}

// coldRoom returns the capacity of a node whose pods of the workload are not counted yet. Most workloads need no count.
func (s *seats) coldRoom(n *node) int {
	pods := 0
	if s.group.Follow.PerNode > 0 {
		pods = s.group.revision.podsOn(n)
	}
	return s.snapshot.roomOn(s.group, n, pods)
}

// zoneLimit returns how many pods a zone may have and still get another. Zones differ by one pod at most where the
// workload asks for even zones.
func (s *seats) zoneLimit() int {
	limit := math.MaxInt
	if s.group.Follow.EachZone {
		for n := range s.snapshot.cluster.nodes.each(s.nodesWithRoom.all) {
			limit = min(limit, s.podsInZone[n.zoneNumber])
		}
	}
	return limit
}

// take notes that one more pod goes to a node. From then on the node counts as warm.
func (s *seats) take(seat *seat) {
	s.snapshot.promise(seat.node, s.group.Size)
	if seat.pods == 0 {
		s.nodesUsed++
	}
	seat.pods++
	s.toPlace--
	s.placed++
	s.podsInZone[seat.node.zoneNumber]++
	if !s.warmNodes.Has(seat.node.index) {
		s.warmNodes.Add(seat.node.index)
		s.goal.newPulls = max(0, s.goal.newPulls-1)
		s.warm = append(s.warm, *seat)
	}
}

// preferredNodes lists the warm nodes, those with most capacity first, as many as one affinity term may name.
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

// warmSeat returns the node for one more pod that causes no pull: the one with the fewest pods, then with most capacity.
// If fresh is set it has none yet. If there is none now, opensAt says when one will take a pod; [stamp.Never]: not known.
func (s *seats) warmSeat(fresh bool, now stamp.Time) (best *seat, opensAt stamp.Time) {
	if !s.group.Follow.EachZone {
		return s.firstInLine(fresh, now)
	}
	bestRoom := 0
	limit := s.zoneLimit()
	opensAt = stamp.Never
	for i := range s.warm {
		seat := &s.warm[i]
		if (fresh && seat.pods > 0) || s.podsInZone[seat.node.zoneNumber] > limit {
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
			best = seat
			bestRoom = room
		}
	}
	return best, opensAt
}

// isSafer reports whether a pod that must start now is better off on a than on b. A node whose pull will be throttled comes
// last. Nodes that stay come first, then those below their share of the workload, and those that have the images.
func (s *seats) isSafer(a, b *seat) bool {
	switch {
	case a.throttled != b.throttled:
		return b.throttled
	case s.snapshot.leaves(a.node) != s.snapshot.leaves(b.node):
		return s.snapshot.leaves(b.node)
	case (a.pods >= s.maxPerNode) != (b.pods >= s.maxPerNode):
		return a.pods < s.maxPerNode
	case a.hasImages() != b.hasImages():
		return a.hasImages()
	}
	return a.pods < b.pods
}

// cachedSeat returns the node for a pod that must start without a pull, or nil if the caller accepts none. Evictions and the
// releases of successors both choose here. Discouraged nodes come last.
func (s *seats) cachedSeat(accept func(*seat) bool) *seat {
	best := s.safestCached(accept)
	if best == nil && s.useLastResort() {
		best = s.safestCached(accept)
	}
	return best
}

// safestCached returns the safest of the accepted warm seats that have the images and capacity, or nil.
func (s *seats) safestCached(accept func(*seat) bool) (best *seat) {
	for i := range s.warm {
		next := &s.warm[i]
		if next.hasImages() && (best == nil || s.isSafer(next, best)) && accept(next) && s.fits(next) {
			best = next
		}
	}
	return best
}

// keepsZonesEven accepts the seats in zones where the scheduler takes another pod.
func (s *seats) keepsZonesEven() func(*seat) bool {
	// The scheduler does not count terminating pods, and podsInZone does.
	terminating := 0
	for _, member := range s.group.revision.groups {
		terminating += member.terminating
	}
	limit := s.zoneLimit()
	return func(seat *seat) bool { return s.podsInZone[seat.node.zoneNumber]-terminating <= limit }
}

// firstInLine is warmSeat for groups that need no even zones.
func (s *seats) firstInLine(fresh bool, now stamp.Time) (best *seat, opensAt stamp.Time) {
	l := &s.line
	if l.known == 0 || l.maxPerNode != s.maxPerNode {
		*l = seatLine{waiting: l.waiting[:0], maxPerNode: s.maxPerNode, opensAt: stamp.Never}
	}
	for ; l.known < len(s.warm); l.known++ {
		if seen, open := s.lookAt(l.known, now); open {
			heap.Push(l, seen)
		}
	}
	for len(l.waiting) > 0 {
		next := l.waiting[0]
		switch seen, open := s.lookAt(next.index, now); {
		case !open:
			heap.Pop(l)
		case seen != next:
			l.waiting[0] = seen
			heap.Fix(l, 0)
		case fresh && next.pods > 0:
			return nil, l.opensAt
		default:
			return &s.warm[next.index], stamp.Never
		}
	}
	return nil, l.opensAt
}

// lookAt returns a warm seat as it is now, and false if it takes no pod in this turn.
func (s *seats) lookAt(index int, now stamp.Time) (waitingSeat, bool) {
	seat := &s.warm[index]
	seen := waitingSeat{index, seat.pods, s.room(seat)}
	if seen.room <= 0 {
		return seen, false
	}
	if opensAt := seat.opensAt(now); opensAt > now {
		s.line.opensAt = min(s.line.opensAt, opensAt)
		return seen, false
	}
	return seen, true
}

// seatLine is a heap of the warm seats of a group, so that the next one is found without a look at all of them. Within a turn
// a seat only gets more pods and less capacity. So the first is looked at again, and goes back if it has changed.
type seatLine struct {
	waiting    []waitingSeat
	known      int        // how many of the seats were put in line
	maxPerNode int        // as the seats were looked at
	opensAt    stamp.Time // when the first of the seats opens that take no pod yet
}

// waitingSeat is a seat as it was last looked at.
type waitingSeat struct{ index, pods, room int }

func (l *seatLine) Len() int { return len(l.waiting) }

func (l *seatLine) Less(i, j int) bool {
	a := l.waiting[i]
	b := l.waiting[j]
	return cmp.Or(cmp.Compare(a.pods, b.pods), cmp.Compare(b.room, a.room), cmp.Compare(a.index, b.index)) < 0
}

func (l *seatLine) Swap(i, j int) { l.waiting[i], l.waiting[j] = l.waiting[j], l.waiting[i] }

// Push implements heap.Interface.
func (l *seatLine) Push(x any) { l.waiting = append(l.waiting, x.(waitingSeat)) }

// Pop implements heap.Interface.
func (l *seatLine) Pop() any {
	last := l.waiting[len(l.waiting)-1]
	l.waiting = l.waiting[:len(l.waiting)-1]
	return last
}

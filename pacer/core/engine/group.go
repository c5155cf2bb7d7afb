package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
)

// together returns the pods that are released if these held ones are. In a Whole group they take along all pods without
// another owner's gate, sorted by name.
func (g *group) together(pods []*pod) []*pod {
	if g.Whole && len(pods) > 0 {
		return g.held.matching(func(p *pod) bool { return !p.foreignGate })
	}
	return pods
}

// holdsEnded reports whether the hold of a pod may have ended.
func (g *group) holdsEnded(now time.Time) bool {
	return g.firstHoldEnd != stamp.None && g.firstHoldEnd <= stamp.Of(now)
}

func (g *group) use(image core.Image) *ImageUse {
	for i := range g.Images {
		if g.Images[i].Image == image {
			return &g.Images[i]
		}
	}
	return nil
}

// keepsApart reports whether the pods of the group are sent to no node that has a pod of their workload, of any revision.
func (g *group) keepsApart() bool { return g.Stateful || (g.Follow != nil && g.Follow.KeepsApart) }

// rankBeside returns [Release.Rank] for a pod that joins that many siblings.
func (g *group) rankBeside(siblings int) int {
	if g.Owner.Ordered || (g.Follow != nil && g.Follow.Transient) {
		return 0
	}
	return siblings + 1
}

// isPaced reports whether a budget paces an image of the group.
func (g *group) isPaced() bool { return g.firstAccount() != "" }

// firstAccount returns an account that pays for an image of the group, or nothing.
func (g *group) firstAccount() core.AccountID {
	for i := range g.Images {
		if accounts := g.Images[i].Accounts; len(accounts) > 0 {
			return accounts[0]
		}
	}
	return ""
}

// startingPods returns how many pods of the group exist and have not pulled everything.
func (g *group) startingPods() int { return len(g.held.pods) + len(g.unbound.pods) + len(g.bound.pods) }

// podsToCome returns how many pods of the group are still to be created.
func (g *group) podsToCome() int { return max(g.More, 0) }

// assumedPerNode is how many pods a new node is taken to hold until one is seen. It is low, because pods that ask for too few nodes
// can ask again, whereas a node that was started pulls for its DaemonSets.
const assumedPerNode = 10

// podsPerNewNode returns how many pods of the group fit on a node that an autoscaler adds.
func (g *group) podsPerNewNode() int { return cmp.Or(g.Capacity.PerNode, assumedPerNode) }

func (g *group) addHeld(now time.Time, p *pod) {
	if len(g.held.pods) == 0 {
		g.heldSince = now
	}
	g.add(&g.held, p)
	if g.oldestHeld == stamp.None || p.created < g.oldestHeld {
		g.oldestHeld = p.created
	}
	if p.holdUntil != stamp.None && (g.firstHoldEnd == stamp.None || p.holdUntil < g.firstHoldEnd) {
		g.firstHoldEnd = p.holdUntil
	}
}

func (g *group) add(s *podSet, p *pod) {
	p.set = s
	p.setIndex = int32(len(s.pods))
	if len(s.pods) == cap(s.pods) { // doubles, which leaves less garbage than append
		s.pods = slices.Grow(s.pods, len(s.pods)+1)
	}
	s.pods = append(s.pods, p)
	g.count(p, 1)
	g.index.note(g)
}

// remove takes a pod out of its set. Call it before the pod changes: the counters go by what it was. g may be nil.
func (g *group) remove(p *pod) {
	if g == nil || p.set == nil {
		return
	}
	g.count(p, -1)
	s := p.set
	last := len(s.pods) - 1
	s.pods[last].setIndex = p.setIndex
	s.pods[p.setIndex] = s.pods[last]
	s.pods[last] = nil
	s.pods = s.pods[:last]
	p.set = nil
	if space := cap(s.pods); space >= 1<<12 && last <= space/4 { // many pods came at once and went
		s.pods = append(make([]*pod, 0, space/2), s.pods...)
	}
	if len(g.held.pods) == 0 {
		g.oldestHeld = stamp.None
		g.firstHoldEnd = stamp.None
	}
}

// count adds a pod to the counters of its set, or takes it off if delta is -1.
func (g *group) count(p *pod, delta int) {
	switch p.set {
	case &g.held:
		g.countHeld(p, delta)
	case &g.unbound:
		g.countUnbound(p, delta)
	default:
		g.countOnNode(p, delta)
	}
}

func (g *group) countHeld(p *pod, delta int) {
	if p.foreignGate {
		g.foreignGated += delta
	}
	if p.releaseNow {
		g.releaseNow += delta
	}
	if p.expedited {
		g.expedited += delta
	}
	if p.prepared != nil {
		g.prepared += delta
	}
	if g.nodeQueue != nil {
		g.nodeQueue.count(p, delta)
	}
}

func (g *group) countUnbound(p *pod, delta int) {
	if p.wasReleased() {
		g.released += delta
	} else {
		g.ungated += delta
	}
	if n := p.promisedNode; n != nil {
		n.inbound = n.inbound.Plus(Spare{Pods: 1, Size: g.Size}, delta)
		g.inbound[n] += delta
		if g.inbound[n] == 0 {
			delete(g.inbound, n)
		}
	}
	if p.unschedulableSince != 0 {
		g.unschedulable = addOrRemove(g.unschedulable, p, delta)
	}
}

func addOrRemove(pods []*pod, p *pod, delta int) []*pod {
	if delta > 0 {
		return append(pods, p)
	}
	return slices.DeleteFunc(pods, func(q *pod) bool { return q == p })
}

func (g *group) countOnNode(p *pod, delta int) {
	if p.terminating {
		g.terminating = addOrRemove(g.terminating, p, delta)
	}
	p.countFailuresIn(g, delta)
	if n := p.node.Get(); n != nil {
		g.podCounts.add(n, int32(delta))
		if running := g.revision.running; running != nil && p.set == &g.pulled {
			running[n.index] += delta
			if running[n.index] == 0 {
				delete(running, n.index)
			}
		}
	}
}

// failsOnAny reports whether a pod of the group has failed to pull from an account that has some of these units.
func (g *group) failsOnAny(units map[core.AccountID]core.Units) bool {
	for account := range g.failuresOn {
		if units[account] > 0 {
			return true
		}
	}
	return false
}

// podsOnNodes returns how many pods have a node and stay there. Those that are being deleted have successors already.
func (g *group) podsOnNodes() int { return len(g.bound.pods) + len(g.pulled.pods) - len(g.terminating) }

// inboundPods returns how many pods are on their way to a node that keeps a place for them.
func (g *group) inboundPods() int {
	if len(g.inbound) == 0 {
		return 0 // much faster than a loop over an empty map
	}
	pods := 0
	for _, n := range g.inbound {
		pods += n
	}
	return pods
}

func (p *podCounts) add(n *node, pods int32) {
	if !p.counted {
		return
	}
	for len(p.perNode) <= n.index {
		p.perNode = append(p.perNode, 0)
	}
	for len(p.perZone) <= n.zoneNumber {
		p.perZone = append(p.perZone, 0)
	}
	p.perZone[n.zoneNumber] += int(pods)
	p.perNode[n.index] += pods
	if p.perNode[n.index] > 0 {
		p.nodes.Add(n.index)
	} else {
		p.nodes.Remove(n.index)
	}
}

// occupiedNodes returns the nodes that have a pod of the group. Callers must not change the set.
func (g *group) occupiedNodes() bitset.Set {
	if g.podCounts.counted {
		return g.podCounts.nodes
	}
	g.podCounts = podCounts{counted: true}
	for _, set := range []*podSet{&g.bound, &g.pulled} {
		for _, p := range set.pods {
			if n := p.node.Get(); n != nil {
				g.podCounts.add(n, 1)
			}
		}
	}
	return g.podCounts.nodes
}

// size returns how many pods the revision will have.
func (r *revision) size() (pods int) {
	for _, g := range r.groups {
		pods += len(g.held.pods) + len(g.unbound.pods) + g.podsOnNodes() + g.podsToCome()
	}
	return pods
}

// podsOn returns how many pods of the revision are on a node or on their way there.
func (r *revision) podsOn(n *node) int {
	pods := 0
	for _, g := range r.groups {
		if n.inbound.Pods > 0 {
			pods += g.inbound[n]
		}
		if g.occupiedNodes().Has(n.index) {
			pods += int(g.podCounts.perNode[n.index])
		}
	}
	return pods
}

// siblingsOn returns how many pods of the revision stay on a node or are on their way there. Unlike [revision.podsOn], it leaves out
// the pods that are being deleted, and those that only pull.
func (r *revision) siblingsOn(n *node) (pods int) {
	for _, g := range r.groups {
		if g.Pinned {
			continue
		}
		pods += g.inbound[n]
		if !g.occupiedNodes().Has(n.index) {
			continue
		}
		pods += int(g.podCounts.perNode[n.index])
		for _, p := range g.terminating {
			if p.node.Get() == n {
				pods--
			}
		}
	}
	return pods
}

// siblingsOn is [revision.siblingsOn] for all revisions.
func (w *workload) siblingsOn(n *node) (pods int) {
	for _, r := range w.revisions {
		pods += r.siblingsOn(n)
	}
	return pods
}

// runningPods counts the pods of a revision that have pulled everything, by node index. Callers must not change the map.
func (r *revision) runningPods() map[int]int {
	if r.running != nil {
		return r.running
	}
	r.running = map[int]int{}
	for _, g := range r.groups {
		for _, p := range g.pulled.pods {
			if n := p.node.Get(); n != nil {
				r.running[n.index]++
			}
		}
	}
	return r.running
}

// fullestPlaced returns the most running pods on a node that Pace has chosen for one of them.
func (r *revision) fullestPlaced() (pods int) {
	for _, g := range r.groups {
		for _, p := range g.pulled.pods {
			if n := p.node.Get(); n != nil && p.placed {
				pods = max(pods, r.runningPods()[n.index])
			}
		}
	}
	return pods
}

// prePulls reports whether the pods of the group only bring images to nodes before pods need them.
func (g *group) prePulls() bool { return g.Pinned && !g.PullsFirst && g.Class >= core.ClassBatch }

// standsForNodes reports whether the pods of the group stand for held nodes.
func (g *group) standsForNodes() bool { return g.Pinned && !g.PullsFirst && !g.prePulls() }

func (r *revision) noteSize(image core.Image, bytes int64) {
	if r.sizes == nil {
		r.sizes = map[core.Image]int64{}
	}
	if r.sizes[image] == bytes {
		return
	}
	r.sizes[image] = bytes
	for _, g := range r.groups {
		g.touchPulls()
	}
}

// lacksPod reports whether a group belongs to a service of which no pod has its images, or is about to get them.
func (g *group) lacksPod() bool {
	if g.Pinned || !g.Owner.Replaces {
		return false
	}
	for _, r := range g.revision.owner.revisions {
		for _, other := range r.groups {
			if !other.Pinned && other.podsOnNodes()+len(other.unbound.pods) > other.failing {
				return false
			}
		}
	}
	return true
}

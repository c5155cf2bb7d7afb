package engine

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// group is a Group with its pods. It counts them as they come and go, so that a turn looks at groups and not at pods.
type group struct {
	Group
	held, unbound, bound, pulled podSet

	// Among the held pods: those with another owner's gate too, those that a person released, and those that replace a
	// pod which moved away from others.
	foreignGated, goNow, goFirst, moved int
	// Among the unbound pods: those that we released, those that we never held, and those without a node to go to.
	released, ungated int
	unschedulable     []*pod

	terminating  int       // how many of the pods on nodes are being deleted
	roomTakers   int       // how many pods will take room on nodes, with those that this turn released
	pastPulls    int       // the most pods that had pulled everything at once
	heldSince    time.Time // since when it has held pods, by our own clock
	oldestHeld   stamp
	firstHoldEnd stamp
	refusedUntil time.Time     // when the next pod may go after a refused release
	inbound      map[*node]int // pods on their way to nodes that keep a place for them
	podCounts    podCounts
	revision     *revision

	uses        []use // of Images, as of usesVersion
	usesVersion int

	// Each turn writes these anew, into the same memory: a simulation takes millions of turns.
	candidate candidate
	charges   []charge
	seats     *seats

	nameHash uint64 // decides between equal nodes, so that not all workloads choose the same
}

// podSet is a set of pods of a group. A pod knows its place in it, so that adding and removing cost the same in a set
// of any size. The order means nothing.
type podSet struct{ pods []*pod }

// together returns the pods that go if these held ones do. In a Whole group they take along all pods without another
// owner's gate, sorted by name.
func (g *group) together(pods []*pod) []*pod {
	if g.Whole && len(pods) > 0 {
		return g.held.matching(func(p *pod) bool { return !p.ForeignGate })
	}
	return pods
}

// holdsEnded reports whether the hold of a pod may have ended.
func (g *group) holdsEnded(now time.Time) bool {
	return g.firstHoldEnd != noTime && g.firstHoldEnd <= stampOf(now)
}

func (g *group) use(image core.Image) *ImageUse {
	if i := slices.IndexFunc(g.Images, func(u ImageUse) bool { return u.Image == image }); i >= 0 {
		return &g.Images[i]
	}
	return nil
}

// isPaced reports whether a budget paces an image of the group.
func (g *group) isPaced() bool {
	return slices.ContainsFunc(g.Images, func(u ImageUse) bool { return len(u.Accounts) > 0 })
}

// placesTakenBy returns how many places for pods of g one pod of another group takes at most.
func (g *group) placesTakenBy(other *group) int {
	places := int64(1)
	if g.Size.MilliCPU > 0 {
		places = max(places, (other.Size.MilliCPU+g.Size.MilliCPU-1)/g.Size.MilliCPU)
	}
	if g.Size.Memory > 0 {
		places = max(places, (other.Size.Memory+g.Size.Memory-1)/g.Size.Memory)
	}
	return int(min(places, 1<<20))
}

// matching returns the pods for which match is true, sorted by name.
func (s *podSet) matching(match func(*pod) bool) []*pod {
	var out []*pod
	for _, p := range s.pods {
		if match(p) {
			out = append(out, p)
		}
	}
	slices.SortFunc(out, func(p, q *pod) int { return cmp.Compare(p.ID, q.ID) })
	return out
}

func (g *group) addHeld(now time.Time, p *pod) {
	if len(g.held.pods) == 0 {
		g.heldSince = now
	}
	g.add(&g.held, p)
	if g.oldestHeld == noTime || p.created < g.oldestHeld {
		g.oldestHeld = p.created
	}
	if p.holdUntil != noTime && (g.firstHoldEnd == noTime || p.holdUntil < g.firstHoldEnd) {
		g.firstHoldEnd = p.holdUntil
	}
}

func (g *group) add(s *podSet, p *pod) {
	p.set, p.setIndex = s, int32(len(s.pods))
	if len(s.pods) == cap(s.pods) { // doubles, which leaves less garbage than append
		s.pods = slices.Grow(s.pods, len(s.pods)+1)
	}
	s.pods = append(s.pods, p)
	g.count(p, 1)
}

// remove takes a pod out of its set. Call it before the pod changes: the counters go by what it was.
func (g *group) remove(p *pod) {
	if g == nil || p.set == nil {
		return
	}
	g.count(p, -1)
	s, last := p.set, len(p.set.pods)-1
	s.pods[p.setIndex], s.pods[last].setIndex = s.pods[last], p.setIndex
	s.pods[last] = nil
	s.pods = s.pods[:last]
	p.set = nil
	if space := cap(s.pods); space >= 1<<12 && last <= space/4 { // many pods came at once and went
		s.pods = append(make([]*pod, 0, space/2), s.pods...)
	}
	if len(g.held.pods) == 0 {
		g.oldestHeld, g.firstHoldEnd = noTime, noTime
	}
}

// count adds a pod to the counters of its set, or takes it off if delta is -1.
func (g *group) count(p *pod, delta int) {
	switch p.set {
	case &g.held:
		if p.ForeignGate {
			g.foreignGated += delta
		}
		if p.goNow {
			g.goNow += delta
		}
		if p.moved {
			g.moved += delta
		}
		if p.goFirst {
			g.goFirst += delta
		}
	case &g.unbound:
		if p.letGo() {
			g.released += delta
		} else {
			g.ungated += delta
		}
		if p.promisedNode != nil {
			g.addInbound(p.promisedNode, delta)
		}
		if p.unschedulableSince != 0 && delta > 0 {
			g.unschedulable = append(g.unschedulable, p)
		} else if p.unschedulableSince != 0 {
			g.unschedulable = slices.DeleteFunc(g.unschedulable, func(q *pod) bool { return q == p })
		}
	default:
		if p.terminating {
			g.terminating += delta
		}
		if n := p.node.get(); n != nil {
			g.podCounts.add(n, int32(delta))
			if running := g.revision.running; running != nil && p.set == &g.pulled {
				if running[n.index] += delta; running[n.index] == 0 {
					delete(running, n.index)
				}
			}
		}
	}
}

// addInbound notes that pods of a group are on their way to a node, or fewer than before.
func (g *group) addInbound(n *node, pods int) {
	n.inbound = n.inbound.Plus(Spare{Pods: 1, Size: g.Size}, pods)
	if g.inbound[n] += pods; g.inbound[n] == 0 {
		delete(g.inbound, n)
	}
}

// podsOnNodes returns how many pods have a node and stay there. Those that are being deleted have successors already.
func (g *group) podsOnNodes() int { return len(g.bound.pods) + len(g.pulled.pods) - g.terminating }

// inboundPods returns how many pods are on their way to a node that keeps a place for them.
func (g *group) inboundPods() int {
	pods := 0
	for _, n := range g.inbound {
		pods += n
	}
	return pods
}

// podCounts is how many pods of a group are on each node, by node index. They are counted at the first use after the
// nodes of the cluster change.
type podCounts struct {
	counted bool
	perNode []int32
	nodes   bitset
}

func (p *podCounts) add(n *node, pods int32) {
	if !p.counted {
		return
	}
	for len(p.perNode) <= n.index {
		p.perNode = append(p.perNode, 0)
	}
	if p.perNode[n.index] += pods; p.perNode[n.index] > 0 {
		p.nodes.add(n.index)
	} else {
		p.nodes.remove(n.index)
	}
}

func (g *group) occupiedNodes() bitset {
	if g.podCounts.counted {
		return g.podCounts.nodes
	}
	g.podCounts = podCounts{counted: true}
	for _, set := range []*podSet{&g.bound, &g.pulled} {
		for _, p := range set.pods {
			if n := p.node.get(); n != nil {
				g.podCounts.add(n, 1)
			}
		}
	}
	return g.podCounts.nodes
}

// pod is what is remembered of a Pod.
type pod struct {
	ID        core.PodID
	group     *ref[core.GroupID, group]
	node      *ref[core.NodeID, node]
	created   stamp
	holdUntil stamp // when its hold ends; once it is released: when that was
	phase     PodPhase

	started      []core.Image // images that have started on its node
	notedStarts  []core.Image // the same, as far as startUnseen looked at them
	pulls        []*pull      // the pulls that it waits for
	failures     []failure
	promisedNode *node // the node that keeps a place for it

	failingRevision    *revision // the revision that counts it as failing
	unschedulableSince stamp     // 0: the scheduler may find a node

	// set is the set of its group that holds it, and setIndex its place there.
	set      *podSet
	setIndex int32

	booked      bool // a release was decided, and is being written
	released    bool // it was released
	goNow       bool // a person released it at once
	goFirst     bool // a person put it first in line
	placed      bool // Pace chose its node
	moved       bool // it replaces a pod that moved away from others
	protected   bool // it must not be evicted
	terminating bool
	ForeignGate bool
}

// boundSince returns the earliest time at which the pod could be bound, and so pull.
func (p *pod) boundSince() stamp {
	if p.released && p.phase != PodGated {
		return max(p.created, p.holdUntil)
	}
	return p.created
}

func (p *pod) isHeld() bool { return p.phase == PodGated && !p.booked }

func (p *pod) holdEnded(now time.Time) bool {
	return p.holdUntil != noTime && p.holdUntil <= stampOf(now)
}

// isUnbound reports whether the pod is free to go and has no node yet.
func (p *pod) isUnbound() bool {
	if p.phase == PodGated {
		return p.booked
	}
	return p.phase == PodUnbound || p.phase == PodUnschedulable
}

// letGo reports whether we released the pod. If not, we never held it.
func (p *pod) letGo() bool { return p.booked || p.released }

// observe takes in what is seen of a pod. A release mark stays, once seen.
func (p *pod) observe(now time.Time, seen *Pod) {
	p.holdUntil, p.created = stampOf(seen.HoldUntil), stampOf(seen.Created)
	p.phase, p.ForeignGate, p.placed, p.moved, p.terminating = seen.Phase, seen.ForeignGate, seen.Placed, seen.Moved, seen.Terminating
	p.protected = seen.Protected
	p.released = p.released || !seen.ReleasedAt.IsZero()
	if p.phase != PodGated && !seen.ReleasedAt.IsZero() {
		p.holdUntil = stampOf(seen.ReleasedAt)
	}
	p.started = seen.Started
	if p.phase != PodGated {
		p.booked = false
	}
	if p.phase != PodUnbound && !p.booked {
		p.promisedNode = nil
	}
	if p.phase != PodUnschedulable {
		p.unschedulableSince = 0
	} else if p.unschedulableSince == 0 {
		p.unschedulableSince = stampOf(now)
	}
}

// stamp is a time in nanoseconds since 1970: a third of the size of time.Time, as there are many pods.
type stamp int64

const (
	noTime stamp = math.MinInt64 // not known
	notYet stamp = math.MaxInt64 // still to come
)

func (s stamp) time() time.Time {
	if s == noTime {
		return time.Time{}
	}
	return time.Unix(0, int64(s)).UTC()
}

func stampOf(t time.Time) stamp {
	switch s := t.Unix(); {
	case s <= math.MinInt64/int64(time.Second):
		return noTime
	case s >= math.MaxInt64/int64(time.Second):
		return math.MaxInt64
	}
	return stamp(t.UnixNano())
}

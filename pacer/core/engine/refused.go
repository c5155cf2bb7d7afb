package engine

import (
	"iter"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
)

// Refused is a pod that waits in back-off because a registry refused its pull. If it is evicted, its owner makes
// another one at no cost.
type Refused struct {
	Pod     core.PodID
	Node    core.NodeID
	Image   core.Image
	Account core.AccountID
	At      time.Time // of the last attempt
	Held    bool      // the next pod will be held until a turn sends it to a node
	Repair  bool      // it will also replace a lost one, and so never wait
}

// A refused kubelet asks again after 10 s, then after twice as long, up to 5 min. The back-off belongs to the pod, so
// another pod in its place pulls at once. Source: Kubernetes 1.37, pkg/kubelet/images/image_manager.go.
const (
	// renewAfter is how long a pod must have been in back-off: as long again is still to come, and a new pod takes
	// about 4 s to ask, measured on a real kubelet.
	renewAfter = 20 * time.Second
	// renewPause is how long the next pod waits that lacks the same image on the same node: once the image is there,
	// all of them start. It doubles after each refusal, or Pace would ask more often than kubelets do.
	renewPause = time.Minute
	// maxRenewals is how many pods are replaced at once.
	maxRenewals = 16
)

// Renewals chooses refused pods to replace when units are free again. It remembers which it chose lately. The zero
// value is ready to use.
type Renewals struct {
	spentReadings map[core.AccountID]time.Time // when each reading was sent that was used already
	recent        map[refusedPull]lastRenewal
}

// refusedPull is an image that a node was refused.
type refusedPull struct {
	node  core.NodeID
	image core.Image
}

// lastRenewal is when a pod was replaced for a pull, and how long no other is.
type lastRenewal struct {
	renewedAt time.Time
	wait      time.Duration
}

// Choose returns the refused pods to replace now, at most one for each node and image, as far as the decision shows free
// units. The price of a whole pull must be free: a pull that gets only some of its units still pays for these, and
// begins again. Pulls that start most pods come first.
func (r *Renewals) Choose(d Decision, refused iter.Seq[Refused], price func(core.Image, core.AccountID) core.Units) []Refused {
	free := r.freeUnits(d)
	if len(free) == 0 {
		return nil
	}
	var out []Refused
	for _, w := range mostPodsFirst(refused) {
		if len(out) == maxRenewals {
			break
		}
		p := w.Refused
		pull, units := refusedPull{p.Node, p.Image}, max(1, price(p.Image, p.Account))
		earlier := r.recent[pull]
		rests := d.At.Sub(p.At) < renewAfter || d.At.Sub(earlier.renewedAt) < earlier.wait
		if free[p.Account] < units || rests && w.pods == 1 {
			continue
		}
		if free[p.Account] -= units; rests {
			continue // the unit is left for its kubelet's next attempt: it starts several pods there
		}
		if len(out) == 0 {
			r.noteReadings(d)
		}
		r.recent[pull] = lastRenewal{d.At, max(renewPause, 2*earlier.wait)}
		out = append(out, p)
	}
	return out
}

// longestRefused sorts pods by how long ago they were refused, the longest first.
func longestRefused(refused iter.Seq[Refused]) []Refused {
	return slices.SortedStableFunc(refused, func(a, b Refused) int { return a.At.Compare(b.At) })
}

// waitingPull is the pod that has waited longest for a refused pull, and how many wait for it.
type waitingPull struct {
	Refused
	pods int
}

// mostPodsFirst lists refused pulls by how many pods each would start, then by how long ago they were refused.
func mostPodsFirst(refused iter.Seq[Refused]) (pulls []waitingPull) {
	index := map[refusedPull]int{}
	for _, p := range longestRefused(refused) {
		i, known := index[refusedPull{p.Node, p.Image}]
		if !known {
			i, pulls = len(pulls), append(pulls, waitingPull{Refused: p})
			index[refusedPull{p.Node, p.Image}] = i
		}
		pulls[i].pods++
	}
	slices.SortStableFunc(pulls, func(a, b waitingPull) int { return b.pods - a.pods })
	return pulls
}

// freeUnits returns the free units of accounts with a new reading, less what held pods may take of them now. Held
// pods cannot ask for themselves.
func (r *Renewals) freeUnits(d Decision) map[core.AccountID]core.Units {
	free := map[core.AccountID]core.Units{}
	for i := range d.Accounts {
		a := &d.Accounts[i]
		var taken core.Units
		if len(a.Available) > 0 {
			taken = min(a.Demand, a.Available[core.ClassRollout])
		}
		switch {
		case a.Breaker.State != feedback.OK, a.Paused:
		case a.Unlimited:
			free[a.Account] = math.MaxInt64
		case a.SentAt.IsZero(): // the limit is declared
			free[a.Account] = a.Available[core.ClassRollout] - taken
		case a.Remaining > 0 && !a.SentAt.Equal(r.spentReadings[a.Account]):
			free[a.Account] = a.Remaining - taken
		}
	}
	return free
}

// noteReadings marks the readings of a decision as used, and forgets old renewals.
func (r *Renewals) noteReadings(d Decision) {
	r.spentReadings = make(map[core.AccountID]time.Time, len(d.Accounts))
	for i := range d.Accounts {
		r.spentReadings[d.Accounts[i].Account] = d.Accounts[i].SentAt
	}
	if r.recent == nil {
		r.recent = map[refusedPull]lastRenewal{}
	}
	maps.DeleteFunc(r.recent, func(_ refusedPull, last lastRenewal) bool { return d.At.Sub(last.renewedAt) >= 2*last.wait })
}

// Moves replaces refused pods if another node has their images and room: the next pod starts there at once, without
// units. The zero value is ready to use.
type Moves struct {
	underWay []move
	// successors are the pods that came in place of others. They are not moved again, or that might never end.
	successors map[core.PodID]bool
}

// move is a pod that was evicted, and the place that is kept for the next one.
type move struct {
	pod      core.PodID
	revision string
	node     core.NodeID
	size     Size
	since    time.Time
}

// movePlaceFor is how long a place is kept. If no pod comes, its workload may need fewer by now.
const movePlaceFor = time.Minute

// Move returns the refused pods to replace because the next one has a place where their images are. It changes only m.
func (e *Engine) Move(now time.Time, m *Moves, refused iter.Seq[Refused]) []Refused {
	if m.successors == nil {
		m.successors = map[core.PodID]bool{}
	}
	m.settle(now, e)
	// Hundreds of pods may be refused for hours. Groups are few, and tell sooner that none of them has a place.
	hasPlace := func(g *group) bool {
		return len(g.bound.pods) > 0 && e.followsNow(g) && m.findPlace(g, nil, e, true) != nil
	}
	if !slices.ContainsFunc(e.sortedGroups(), hasPlace) {
		return nil
	}
	var out []Refused
	type target struct { // all pods of a group from one zone can go to the same nodes
		group *group
		zone  int
	}
	full := map[target]bool{}
	for _, r := range longestRefused(refused) {
		if len(out) == maxRenewals {
			break
		}
		p := e.pods.find(r.Pod)
		if p == nil || !r.Held && !r.Repair || !m.mayMove(r.Pod) {
			continue
		}
		g, from := p.group.get(), p.node.get()
		if g == nil || from == nil || !e.followsNow(g) {
			continue
		}
		to := target{g, from.zoneNumber}
		if full[to] {
			continue
		}
		n := m.findPlace(g, from, e, r.Repair)
		if n == nil {
			full[to] = true
			continue
		}
		m.underWay = append(m.underWay, move{pod: r.Pod, revision: g.revision.name, node: n.ID, size: g.Size, since: now})
		out = append(out, r)
	}
	return out
}

func (m *Moves) mayMove(id core.PodID) bool { return !m.successors[id] && !m.Moving(id) }

// Moving reports whether a pod was chosen and the next one has not been seen yet.
func (m *Moves) Moving(id core.PodID) bool {
	return slices.ContainsFunc(m.underWay, func(u move) bool { return u.pod == id })
}

// settle ends the moves that failed or took too long, and those whose next pod was seen: the engine keeps its place then.
func (m *Moves) settle(now time.Time, e *Engine) {
	maps.DeleteFunc(m.successors, func(id core.PodID, _ bool) bool { return !e.Knows(id) })
	m.underWay = slices.DeleteFunc(m.underWay, func(u move) bool {
		next := m.successor(u, e)
		if next != nil {
			m.successors[next.ID] = true
		}
		// An eviction fails if the pod has changed since we saw it, as when its kubelet reports the back-off.
		p := e.pods.find(u.pod)
		notEvicted := p != nil && !p.terminating && now.Sub(u.since) >= TurnIdle
		return next != nil || notEvicted || now.Sub(u.since) >= movePlaceFor
	})
}

// successor returns the first pod of the revision that was created after the eviction, or nil.
func (m *Moves) successor(u move, e *Engine) *pod {
	r := e.revisions[u.revision]
	if r == nil {
		return nil
	}
	var first *pod
	since := stampOf(u.since.Truncate(time.Second)) // creation times have whole seconds
	for _, g := range r.groups {
		for _, set := range []*podSet{&g.held, &g.unbound, &g.bound, &g.pulled} {
			for _, p := range set.pods {
				if p.created < since || p.ID == u.pod || m.successors[p.ID] {
					continue
				}
				if first == nil || olderFirst(p, first) < 0 {
					first = p
				}
			}
		}
	}
	return first
}

// followsNow reports whether pods of a group are sent to nodes with their images now: near a limit, unless waves send
// them.
func (e *Engine) followsNow(g *group) bool {
	return g.Follow != nil && g.Waves.Size == 0 && slices.ContainsFunc(e.uses(g), func(u use) bool {
		return slices.ContainsFunc(u.accounts, func(a *account) bool { return a.tally.near })
	})
}

// findPlace returns another node that has the images of a group and room for one more pod, or nil. Only repairs may
// bring more than half of a workload there: others would wait at their gate. If from is nil, any zone will do.
func (m *Moves) findPlace(g *group, from *node, e *Engine, repair bool) *node {
	limit := g.Follow.PerNode
	if half := g.revision.half(); !repair && g.Follow.MinNodes >= fewestNodes && (limit == 0 || half < limit) {
		limit = half
	}
	for n := range e.nodes.each(e.nodesWithImages(nil, g, e.uses(g), false)) {
		wrongZone := g.Follow.EachZone && from != nil && n.zoneNumber != from.zoneNumber
		if n == from || !n.usable() || wrongZone {
			continue
		}
		left, pods := n.spareLeft(), g.revision.podsOn(n)
		for _, u := range m.underWay {
			if u.node != n.ID {
				continue
			}
			left = left.Plus(Spare{Pods: 1, Size: u.size}, -1)
			if u.revision == g.revision.name {
				pods++
			}
		}
		if left.Takes(g.Size) > 0 && (limit == 0 || pods < limit) {
			return n
		}
	}
	return nil
}

// half returns half of the pods of a revision, rounded up.
func (r *revision) half() int {
	pods := 0
	for _, g := range r.groups {
		pods += len(g.held.pods) + len(g.unbound.pods) + g.podsOnNodes()
	}
	return (pods + 1) / 2
}

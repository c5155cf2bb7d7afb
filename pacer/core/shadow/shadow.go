// Package shadow finds out what Pace would do where a policy only watches. A second engine runs beside the one that
// acts, and sees the same events and readings. Pods that a policy in mode Shadow let pass look held to it until it
// would release them. Nobody acts on its decisions. A [Tally] counts them.
//
// These pods pull at once. Under Enforce they would pull after their release. So the second engine sees such a pull
// at another time:
//
//   - Until the release the image counts as absent from the node, and readings count
//     as if the pull had not been made. Example: of 10 pulls 3 are made, 2 of them by
//     pods that would still wait. The registry says that 7 are left, and the second
//     engine reads 9.
//   - At the release the pull counts as made now.
//
// For a rolling window that is exact, for others it is right on average. Prices, grades and the pace of others come
// from the engine that acts, as it knows the real pulls. An answer of 429 does not pause an account here if pods that
// would still wait have used its pulls: it would not have come.
//
// Two effects of Enforce are left out: a Deployment would also create its pods later, and held pods would take no
// capacity on nodes. Pods that are older than the shadow, or than a restart, are seen as they are.
//
// The package does no I/O, reads no clock and starts no goroutine. It is not safe for concurrent use.
package shadow

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
)

// Pass describes a pod that a policy in mode Shadow let pass.
type Pass struct {
	Policy, Namespace, Workload string
	Rollout                     string    // one revision of the workload
	HoldUntil                   time.Time // when its hold would end at the latest
	ForeignGate                 bool      // somebody else's gate is on it
}

// pod is a pod that a policy in mode Shadow let pass. It is kept until it would be released and has its images.
type pod struct {
	pass       Pass
	seen       engine.Pod // its last state
	held       bool       // it would still wait
	releasedAt time.Time  // when it would have been released

	node    core.NodeID // the node that it got
	charged bool        // it needed a pull there that costs something
	refused bool        // the registry answered its last pull with 429
	shifted bool        // its pulls count as made at its release, although the registry refused them

	// These say what the tally has counted: that it would wait, that it would wait for long, and whether that would
	// be for nothing.
	counted, paged, settled bool
	evicted                 bool // it would have been evicted
}

// Shadow is the second engine; see [New].
type Shadow struct {
	engine   *engine.Engine
	record   Record
	pods     map[core.PodID]*pod
	groups   table[core.GroupID, core.PodID, *pod] // the pods that would wait
	nodes    map[core.NodeID]*engine.Node
	rollouts map[string]time.Time // when a pod of each began to wait last

	// early are pulls by pods that would still wait. late are pulls that the registry refused because of those, by
	// account: under Enforce they would have been made at the release.
	early table[core.NodeID, core.Image, *earlyPull]
	late  table[core.NodeID, core.Image, core.AccountID]
	// shifts are the pulls that Enforce would have made at another time. windows are those of the limits.
	shifts  map[core.AccountID][]shift
	windows map[core.AccountID]time.Duration
}

// New returns a shadow of an engine that acts, with the world that this one knows. The shadow counts in record.
func New(now time.Time, acts *engine.Engine, w engine.World, record Record) *Shadow {
	s := &Shadow{
		engine: acts.Fork(now, worldUnderEnforce(w)), record: record,
		pods: map[core.PodID]*pod{}, groups: table[core.GroupID, core.PodID, *pod]{}, nodes: map[core.NodeID]*engine.Node{},
		early: table[core.NodeID, core.Image, *earlyPull]{}, late: table[core.NodeID, core.Image, core.AccountID]{},
		shifts: map[core.AccountID][]shift{}, windows: map[core.AccountID]time.Duration{}, rollouts: map[string]time.Time{},
	}
	for _, ev := range w.Events {
		if ev.Node != nil {
			s.nodes[ev.Node.ID] = ev.Node
		}
	}
	return s
}

// Observe takes in an event that the acting engine saw too. pass is set if the event is about a pod that a policy in
// mode Shadow let pass. Observe ignores readings, as Decide gets them from the acting engine.
func (s *Shadow) Observe(now time.Time, ev engine.Event, pass *Pass) {
	switch {
	case ev.ProbeResult != nil:
	case ev.Node != nil:
		s.observeNode(now, ev.Node)
	case ev.NodeGone != "":
		delete(s.nodes, ev.NodeGone)
		delete(s.early, ev.NodeGone)
		delete(s.late, ev.NodeGone)
		s.engine.Observe(now, ev)
	case ev.Pod != nil:
		s.observePod(now, *ev.Pod, pass)
	case ev.PodGone != "":
		if p := s.pods[ev.PodGone]; p != nil && p.held {
			s.endHold(now, p)
			s.dropPulls(now, p)
		}
		delete(s.pods, ev.PodGone)
		s.engine.Observe(now, ev)
	case ev.Pull != nil && s.pods[ev.Pull.Pod] != nil && s.pods[ev.Pull.Pod].held: // it would not pull yet
	case ev.Failed != nil:
		s.observeFailure(now, ev)
	default:
		s.engine.Observe(now, underEnforce(ev))
	}
}

// underEnforce returns an event as it would be if no policy were in Shadow mode.
func underEnforce(ev engine.Event) engine.Event {
	if ev.Group != nil && ev.Group.Mode == engine.Shadow {
		ev.Group = new(*ev.Group)
		ev.Group.Mode = engine.Enforce
	}
	return ev
}

func worldUnderEnforce(w engine.World) engine.World {
	events := make([]engine.Event, len(w.Events))
	for i, ev := range w.Events {
		events[i] = underEnforce(ev)
	}
	return engine.World{Events: events}
}

func (s *Shadow) observePod(now time.Time, seen engine.Pod, pass *Pass) {
	p := s.pods[seen.ID]
	if p == nil && pass != nil && !s.engine.Knows(seen.ID) {
		p = &pod{held: true}
		s.pods[seen.ID] = p
	}
	if p == nil {
		s.noteArrivals(now, seen)
		s.show(now, seen, false)
		return
	}
	s.groups.drop(p.seen.Group, seen.ID)
	if p.seen = seen; !p.held {
		p.seen.ReleasedAt = p.releasedAt
	}
	p.seen.Terminating = seen.Terminating || p.evicted
	p.pass = *cmp.Or(pass, &p.pass)
	s.notePulls(p)
	s.noteArrivals(now, seen)
	if p.held {
		s.groups.put(seen.Group, p.seen.ID, p)
		s.engine.Observe(now, engine.Event{Pod: &engine.Pod{
			ID: seen.ID, Group: seen.Group, Phase: engine.PodGated, Created: seen.Created,
			HoldUntil: p.pass.HoldUntil, ForeignGate: p.pass.ForeignGate,
		}})
	} else {
		s.show(now, p.seen, p.shifted)
	}
	s.settle(now, p)
}

// observeFailure takes in a pull that failed, if it would fail under Enforce too.
func (s *Shadow) observeFailure(now time.Time, ev engine.Event) {
	p := s.pods[ev.Failed.Pod]
	throttled := ev.Failed.Class == feedback.Throttled
	if p != nil && throttled {
		p.refused = true
	}
	switch {
	case !throttled && p != nil && p.held: // the pod would still wait, so it would not pull
	case !throttled:
		s.engine.Observe(now, ev)
	case p != nil && p.held:
		s.record.Of(now, p.pass.Policy).count(now, func(c *Counts) { c.Saved++ })
	case !s.isDrained(now, ev.Failed.Account, ev.Failed.Pod):
		s.engine.Observe(now, ev)
	case p != nil: // early pulls have used up the limit; without them this pull would have been made
		s.shiftPulls(p)
		s.show(now, p.seen, p.shifted)
	}
}

// Decide returns the decision that Enforce would have made, and counts what it means for pods. acts is the engine
// that acts; the shadow takes over what that knows of accounts.
func (s *Shadow) Decide(now time.Time, acts *engine.Engine) engine.Decision {
	s.engine.CatchUp(now, acts, s.shiftedUnits(now))
	d := s.engine.Decide(now)
	for _, r := range d.Releases {
		for _, p := range s.choose(r) {
			s.engine.Observe(now, engine.Event{Released: new(r.Booking(p.seen.ID, d.ID))})
			s.release(now, p)
		}
	}
	for _, eviction := range d.Evictions {
		s.evict(now, eviction)
	}
	s.countHeld(now)
	return d
}

// evict counts a pod that would be evicted. The pod stays, so the engine sees it as terminating, and chooses it only once.
func (s *Shadow) evict(now time.Time, eviction engine.Eviction) {
	p := s.pods[eviction.Pod]
	if p == nil {
		return
	}
	s.record.Of(now, p.pass.Policy).count(now, func(c *Counts) { c.Evicted++ })
	s.engine.Observe(now, engine.Event{Evicting: &eviction})
	p.evicted = true
	p.seen.Terminating = true
	s.show(now, p.seen, p.shifted)
}

// choose returns the pods that a release lets go, the oldest first, as the controller does.
func (s *Shadow) choose(r engine.Release) []*pod {
	pods := slices.SortedFunc(maps.Values(s.groups[r.Group]), func(a, b *pod) int {
		return cmp.Or(a.seen.Created.Compare(b.seen.Created), cmp.Compare(a.seen.ID, b.seen.ID))
	})
	pods = slices.DeleteFunc(pods, func(p *pod) bool {
		return p.pass.ForeignGate || len(r.Pods) > 0 && !slices.Contains(r.Pods, p.seen.ID)
	})
	return pods[:min(r.Count, len(pods))]
}

// release ends the hold of a pod. From now on the engine sees the pod as it is.
func (s *Shadow) release(now time.Time, p *pod) {
	s.endHold(now, p)
	p.releasedAt, p.seen.ReleasedAt = now, now
	if p.refused {
		s.shiftPulls(p)
	}
	s.show(now, p.seen, p.shifted)
	s.dropPulls(now, p)
	s.settle(now, p)
}

func (s *Shadow) endHold(now time.Time, p *pod) {
	s.groups.drop(p.seen.Group, p.seen.ID)
	p.held = false
	if p.counted {
		s.record.Of(now, p.pass.Policy).count(now, func(c *Counts) { c.noteLongest(now.Sub(p.seen.Created), p.pass.Workload) })
	}
}

// countHeld counts the pods that would wait after a decision, and those that would wait for long. It counts each pod
// once.
func (s *Shadow) countHeld(now time.Time) {
	for _, id := range slices.Sorted(maps.Keys(s.pods)) {
		p := s.pods[id]
		if p.held && !p.paged && now.Sub(p.seen.Created) >= pageAfter {
			p.paged = true
			s.record.Of(now, p.pass.Policy).count(now, func(c *Counts) { c.Paged++ })
		}
		if p.held && !p.counted {
			p.counted = true
			_, known := s.rollouts[p.pass.Rollout]
			s.rollouts[p.pass.Rollout] = now
			s.record.Of(now, p.pass.Policy).countPod(now, p.pass.Workload, !known)
			s.settle(now, p)
		}
	}
	maps.DeleteFunc(s.rollouts, func(_ string, heldAt time.Time) bool { return now.Sub(heldAt) > 24*time.Hour })
}

// settle counts a pod that would have waited for nothing, once it has its images. If the pod would also be released,
// settle forgets it.
func (s *Shadow) settle(now time.Time, p *pod) {
	if p.seen.Phase != engine.PodPulled {
		return
	}
	if p.counted && !p.settled && !p.charged {
		s.record.Of(now, p.pass.Policy).count(now, func(c *Counts) { c.Nothing++ })
	}
	p.settled = p.counted
	if !p.held {
		delete(s.pods, p.seen.ID)
	}
}

// Keep releases the held pods for which isRuled is false: no policy in mode Shadow applies to them any more.
func (s *Shadow) Keep(now time.Time, isRuled func(core.PodID) bool) {
	for _, id := range slices.Sorted(maps.Keys(s.pods)) {
		if p := s.pods[id]; p.held && !isRuled(id) {
			s.release(now, p)
		}
	}
}

// Holds reports whether pods of a group would wait.
func (s *Shadow) Holds(id core.GroupID) bool { return len(s.groups[id]) > 0 }

// Held returns how many pods of each namespace would wait.
func (s *Shadow) Held() map[string]int {
	held := map[string]int{}
	for _, pods := range s.groups {
		for _, p := range pods {
			held[p.pass.Namespace]++
		}
	}
	return held
}

// Oldest returns since when the oldest pod of a group would wait, and the policy of that pod.
func (s *Shadow) Oldest(id core.GroupID) (since time.Time, policy string) {
	for _, p := range s.groups[id] {
		if policy == "" || p.seen.Created.Before(since) {
			since, policy = p.seen.Created, p.pass.Policy
		}
	}
	return since, policy
}

package shadow

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
)

// table is a map with two keys. It keeps no empty inner maps.
type table[K, L comparable, V any] map[K]map[L]V

func (t table[K, L, V]) put(k K, l L, v V) {
	if t[k] == nil {
		t[k] = map[L]V{}
	}
	t[k][l] = v
}

func (t table[K, L, V]) drop(k K, l L) {
	if delete(t[k], l); len(t[k]) == 0 {
		delete(t, k)
	}
}

// earlyPull is the pull of an image to a node, for pods that would all still wait.
type earlyPull struct {
	account core.AccountID
	pods    map[core.PodID]bool
	endedAt time.Time // when the node had the image; zero: the pull is under way
}

// shift is a pull that probe results count at another time than Enforce would have made it. sign is 1 for a pull that
// Enforce would not have made at that time, and -1 for one that it would have made then.
type shift struct {
	image    core.Image
	pulledAt time.Time
	sign     core.Units
}

func (s *Shadow) shift(id core.AccountID, image core.Image, pulledAt time.Time, sign core.Units) {
	s.shifts[id] = append(s.shifts[id], shift{image, pulledAt, sign})
}

// shiftedUnits returns how many more units an account would have had left in its last probe result under Enforce. It
// forgets shifts that are too old for any later probe result.
func (s *Shadow) shiftedUnits(now time.Time) func(core.AccountID, engine.Readings) core.Units {
	return func(id core.AccountID, r engine.Readings) (units core.Units) {
		s.windows[id] = r.Window
		s.shifts[id] = slices.DeleteFunc(s.shifts[id], func(m shift) bool { return r.Window > 0 && now.After(m.pulledAt.Add(2*r.Window)) })
		for _, m := range s.shifts[id] {
			if !r.SentAt.Before(m.pulledAt.Add(r.Lag)) && r.SentAt.Before(m.pulledAt.Add(r.Window)) {
				units += m.sign * s.engine.Price(m.image, id) // the price may have been learned after the pull
			}
		}
		return units
	}
}

// isDrained reports whether early pulls of other pods have used an account within its window, or try to.
func (s *Shadow) isDrained(now time.Time, id core.AccountID, except core.PodID) bool {
	for _, images := range s.early {
		for _, e := range images {
			byOthers := len(e.pods) > 1 || !e.pods[except]
			isRunning := e.endedAt.IsZero() && byOthers
			if e.account == id && (isRunning || now.Before(e.endedAt.Add(s.windows[id]))) {
				return true
			}
		}
	}
	return false
}

// notePulls records the pulls that a pod needs on the node that it just got.
func (s *Shadow) notePulls(p *pod) {
	if p.node != "" || p.seen.Node == "" || !hasNode(p.seen) {
		return
	}
	p.node = p.seen.Node
	for _, pull := range s.engine.Pulls(p.seen.Group, p.node) {
		e := s.early[p.node][pull.Image]
		if e == nil && p.held && !pull.Running {
			e = &earlyPull{account: pull.Account, pods: map[core.PodID]bool{}}
			s.early.put(p.node, pull.Image, e)
		}
		if e == nil || e.endedAt.IsZero() { // the pod needs this pull, also if others began it
			p.charged = p.charged || pull.Units > 0
		}
		if e != nil && p.held {
			e.pods[p.seen.ID] = true
		}
	}
}

func hasNode(seen engine.Pod) bool {
	return seen.Phase == engine.PodBound || seen.Phase == engine.PodPulled
}

// noteArrivals records the early and late pulls that have ended, as a pod has started with their images.
func (s *Shadow) noteArrivals(now time.Time, seen engine.Pod) {
	hasArrived := func(image core.Image) bool {
		if seen.Phase == engine.PodPulled {
			return s.engine.Uses(seen.Group, image)
		}
		return seen.Phase == engine.PodBound && slices.Contains(seen.Started, image)
	}
	for image, e := range s.early[seen.Node] {
		if e.endedAt.IsZero() && hasArrived(image) {
			e.endedAt = now
			s.shift(e.account, image, now, 1)
		}
	}
	for image, account := range s.late[seen.Node] {
		if hasArrived(image) {
			s.shift(account, image, now, 1)
			s.late.drop(seen.Node, image)
		}
	}
}

// shiftPulls counts the pulls of a released pod as made at its release. The registry refused them, but only because
// of early pulls.
func (s *Shadow) shiftPulls(p *pod) {
	if p.shifted || p.node == "" || p.seen.Phase != engine.PodBound {
		return
	}
	p.shifted = true
	for _, pull := range s.engine.Pulls(p.seen.Group, p.node) {
		if e := s.early[p.node][pull.Image]; (e != nil && !e.endedAt.IsZero()) || s.late[p.node][pull.Image] != "" {
			continue
		}
		s.late.put(p.node, pull.Image, pull.Account)
		s.shift(pull.Account, pull.Image, p.seen.ReleasedAt, -1)
	}
}

// show shows a pod to the engine as it is. If the pod uses early pulls, or its pulls are shifted, the engine first
// sees the pod on its node without those images. So it counts the pulls as made now.
func (s *Shadow) show(now time.Time, seen engine.Pod, shifted bool) {
	var hidden []core.Image // images of the pod that count as absent from its node until now
	if hasNode(seen) {
		for image := range s.early[seen.Node] {
			if s.engine.Uses(seen.Group, image) {
				hidden = append(hidden, image)
			}
		}
	}
	if len(hidden) > 0 || shifted {
		before := seen
		before.Phase = engine.PodBound
		before.Started = slices.DeleteFunc(slices.Clone(seen.Started), func(i core.Image) bool { return slices.Contains(hidden, i) })
		s.engine.Observe(now, engine.Event{Pod: &before})
	}
	changed := false
	for _, image := range hidden {
		if e := s.early[seen.Node][image]; !e.endedAt.IsZero() {
			s.shift(e.account, image, now, -1)
			changed = true
		}
		s.early.drop(seen.Node, image)
	}
	s.showNode(now, seen.Node, changed)
	if shifted {
		seen.Phase = engine.PodPulled
	}
	s.engine.Observe(now, engine.Event{Pod: &seen})
}

// dropPulls takes a pod off the early pulls, as it does not wait any more. A pull without further pods is no early
// one.
func (s *Shadow) dropPulls(now time.Time, p *pod) {
	changed := false
	for image, e := range s.early[p.node] {
		if !e.pods[p.seen.ID] {
			continue
		}
		if delete(e.pods, p.seen.ID); len(e.pods) == 0 {
			changed = changed || !e.endedAt.IsZero()
			s.early.drop(p.node, image)
		}
	}
	s.showNode(now, p.node, changed)
}

// showNode shows a node to the engine again if its visible images changed.
func (s *Shadow) showNode(now time.Time, id core.NodeID, changed bool) {
	if n := s.nodes[id]; n != nil && changed {
		s.observeNode(now, n)
	}
}

// observeNode shows a node to the engine without the images that it would not have yet.
func (s *Shadow) observeNode(now time.Time, n *engine.Node) {
	s.nodes[n.ID] = n
	if hidden := s.early[n.ID]; len(hidden) > 0 {
		n = new(*n)
		n.Images = slices.DeleteFunc(slices.Clone(n.Images), func(i core.Image) bool { return hidden[i] != nil })
	}
	s.engine.Observe(now, engine.Event{Node: n})
}

package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
)

// observe takes in what is seen of a pod. A release mark stays, once seen.
func (p *pod) observe(now time.Time, seen *Pod) {
	p.holdUntil = stamp.Of(seen.HoldUntil)
	p.created = stamp.Of(seen.Created)
	p.phase = seen.Phase
	p.foreignGate = seen.ForeignGate
	p.standsBy = seen.AwaitsPredecessor
	p.placed = seen.Placed
	p.terminating = seen.Terminating
	p.protected = seen.Protected
	p.ran = seen.Ran
	p.retrying = seen.Retrying
	p.started = seen.Started
	p.released = p.released || !seen.ReleasedAt.IsZero()
	if p.phase != PodGated && !seen.ReleasedAt.IsZero() {
		p.holdUntil = stamp.Of(seen.ReleasedAt)
	}
	if p.phase != PodGated {
		p.booked = false
	}
	if awaitsVictims := p.preempts && p.phase == PodUnschedulable; p.phase != PodUnbound && !p.booked && !awaitsVictims {
		p.promisedNode = nil
	}
	if p.phase != PodUnschedulable {
		p.unschedulableSince = 0
	} else if p.unschedulableSince == 0 {
		p.unschedulableSince = stamp.Of(now)
	}
}

// boundSince returns the earliest time at which the pod could be bound, and so pull.
func (p *pod) boundSince() stamp.Time {
	if p.released && p.phase != PodGated {
		return max(p.created, p.holdUntil)
	}
	return p.created
}

func (p *pod) isHeld() bool { return p.phase == PodGated && !p.booked }

func (p *pod) holdEnded(now time.Time) bool {
	return p.holdUntil != stamp.None && p.holdUntil <= stamp.Of(now)
}

// isUnbound reports whether the pod may be scheduled and has no node yet.
func (p *pod) isUnbound() bool {
	if p.phase == PodGated {
		return p.booked
	}
	return p.phase == PodUnbound || p.phase == PodUnschedulable
}

// wasReleased reports whether we released the pod. If not, it is held or we never held it.
func (p *pod) wasReleased() bool { return p.booked || p.released }

// waitedForQuota reports whether the pod was released like one that waits until its pulls are paid for. Repairs never wait.
func (p *pod) waitedForQuota() bool {
	g := p.group.Get()
	return p.wasReleased() && g != nil && g.Lane != LaneRepair
}

func (p *pod) nodeExists() bool {
	n := p.node.Get()
	return n != nil && !n.Coming
}

// failureOf returns the last failed attempt at an image, or nil.
func (p *pod) failureOf(image core.Image) *failure {
	for i := range p.failures {
		if p.failures[i].image == image {
			return &p.failures[i]
		}
	}
	return nil
}

// hasFailedSince reports whether an attempt at an image is known that failed at some time or later.
func (p *pod) hasFailedSince(image core.Image, since stamp.Time) bool {
	last := p.failureOf(image)
	return last != nil && last.failedAt >= since
}

// keepFailure replaces the last failed attempt at an image. It returns false if only its time differs.
func (p *pod) keepFailure(next failure) (changed bool) {
	last := p.failureOf(next.image)
	if last == nil {
		p.changeFailures(func() { p.failures = append(p.failures, next) })
		return true
	}
	last.failedAt = next.failedAt
	next.since = last.since
	if *last == next {
		return false
	}
	p.changeFailures(func() { *last = next })
	return true
}

// lastFailure returns the newest of a pod's failures. It must have one.
func (p *pod) lastFailure() failure {
	return slices.MaxFunc(p.failures, func(a, b failure) int { return cmp.Compare(a.failedAt, b.failedAt) })
}

// changeFailures lets a function change the failures of a pod, and keeps its group and its pulls up to date.
func (p *pod) changeFailures(change func()) {
	if g := p.group.Get(); g != nil && (p.set == &g.bound || p.set == &g.pulled) {
		p.countFailuresIn(g, -1)
		change()
		p.countFailuresIn(g, 1)
	} else {
		change()
	}
	for _, running := range p.pulls {
		running.reviewFailures()
	}
}

// countFailuresIn adds the failures of a pod to the counters of its group, or takes them off if delta is -1.
func (p *pod) countFailuresIn(g *group, delta int) {
	if len(p.failures) == 0 {
		return
	}
	g.failing += delta
	g.index.note(g)
	if g.failuresOn == nil {
		g.failuresOn = map[core.AccountID]int{}
	}
	for i := range p.failures {
		account := p.failures[i].account
		g.failuresOn[account] += delta
		if g.failuresOn[account] == 0 {
			delete(g.failuresOn, account)
		}
	}
}

// reviewFailures updates hasFailed. Call it after the pods of the pull, or their failures, have changed.
func (p *pull) reviewFailures() {
	if slices.ContainsFunc(p.pods, func(waiting *pod) bool { return waiting.failureOf(p.key.image) != nil }) {
		p.nodes.failed.Add(p.key.node.index)
	} else {
		p.nodes.failed.Remove(p.key.node.index)
	}
	p.key.account.touch(p.key.node.index)
}

// waitsInBackOff reports whether the last attempt to pull one of the pod's images failed because the registry throttled it or
// was down.
func (p *pod) waitsInBackOff() bool {
	return slices.ContainsFunc(p.failures, func(f failure) bool { return f.movable })
}

func olderFirst(p, q *pod) int {
	return cmp.Or(cmp.Compare(p.created, q.created), cmp.Compare(p.id, q.id))
}

func ids(pods []*pod) []core.PodID {
	out := make([]core.PodID, len(pods))
	for i, p := range pods {
		out[i] = p.id
	}
	return out
}

// matching returns the pods for which match is true, sorted by name.
func (s *podSet) matching(match func(*pod) bool) []*pod {
	var out []*pod
	for _, p := range s.pods {
		if match(p) {
			out = append(out, p)
		}
	}
	slices.SortFunc(out, func(p, q *pod) int { return cmp.Compare(p.id, q.id) })
	return out
}

// count returns for how many pods match is true.
func (s *podSet) count(match func(*pod) bool) (pods int) {
	for _, p := range s.pods {
		if match(p) {
			pods++
		}
	}
	return pods
}

// podTable finds pods by name.
type podTable struct {
	named    map[core.PodID]*pod
	numbered []*pod
	number   func(core.PodID) int // see Engine.NumberPods; nil: no pod has a number
}

func (t *podTable) numberOf(id core.PodID) int {
	if t.number == nil {
		return -1
	}
	return t.number(id)
}

func (t *podTable) find(id core.PodID) *pod {
	switch n := t.numberOf(id); {
	case n < 0:
		return t.named[id]
	case n < len(t.numbered):
		return t.numbered[n]
	}
	return nil
}

// set says which pod has the name; nil: none has.
func (t *podTable) set(id core.PodID, p *pod) {
	switch n := t.numberOf(id); {
	case n >= 0:
		t.numbered = append(t.numbered, make([]*pod, max(0, n+1-len(t.numbered)))...)
		t.numbered[n] = p
	case p == nil:
		delete(t.named, id)
	default:
		t.named[id] = p
	}
}

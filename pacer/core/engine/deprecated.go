package engine

import (
	"iter"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/evictions"
)

// Follow is the earlier name of CatchUp.
//
// Deprecated: use [Engine.CatchUp].
func (e *Engine) Follow(now time.Time, from *Engine, moved func(core.AccountID, Readings) core.Units) {
	e.CatchUp(now, from, moved)
}

// Copies returns the copies of [Engine.Rebalance].
//
// Deprecated: use [Engine.Rebalance].
func (e *Engine) Copies(now time.Time) []Copies {
	copies, _ := e.Rebalance(now)
	return copies
}

// RebalanceNext is Rebalance with only the first of the workloads that can do nothing now.
//
// Deprecated: use [Decision.Copies] and [Decision.Evictions].
func (e *Engine) RebalanceNext(now time.Time) (copies []Copies, crowded []Crowded) {
	r := rebalancer{snapshot: e.snapshotAt(now), rules: e.evictionRules(now)}
	return r.run(false)
}

// Refused is a pod that waits for a registry, and that its owner replaces if it is evicted.
//
// Deprecated: the engine finds such pods itself; see [Decision.Evictions].
type Refused struct {
	Pod     core.PodID
	Node    core.NodeID
	Image   core.Image
	Account core.AccountID
	At      time.Time // of the last attempt
	Held    bool      // the next pod will be held until a turn sends it to a node
	Repair  bool      // it will also replace a lost one, and so start even if its workload is paused
}

// Moves remembers the pods that [Engine.Move] chose. The zero value is ready to use.
//
// Deprecated: use [Decision.Evictions].
type Moves struct{ engine *Engine }

// Moving reports whether a pod was chosen and the next one has not been seen yet.
func (m *Moves) Moving(id core.PodID) bool {
	return m.engine != nil && m.engine.observer.moves.isUnderWay(m.engine.now, id)
}

// Cancel notes that a chosen pod was not evicted. It may be chosen again at once.
func (m *Moves) Cancel(id core.PodID) {
	if m.engine != nil {
		m.engine.observer.moves.cancel(id)
	}
}

// Move returns the throttled pods to replace because the next one has a place where their images are, and books their
// evictions.
//
// Deprecated: use [Decision.Evictions].
func (e *Engine) Move(now time.Time, m *Moves, refused iter.Seq[Refused]) []Refused {
	m.engine = e
	moves := e.observer.moves
	s := e.snapshotAt(now)
	moves.reserve(s, nil)
	stuck := stuckPods(s, func(p *pod) bool {
		return !moves.isUnderWay(now, p.id) && !now.Before(moves.rejectedUntil(p)) && !now.Before(moves.backsOffUntil(p, EvictToCachedImage))
	})
	if len(stuck) == 0 {
		return nil
	}
	offered := map[core.PodID]Refused{}
	for r := range refused {
		offered[r.Pod] = r
	}
	stuck = slices.DeleteFunc(stuck, func(waiting waitingPod) bool {
		r := offered[waiting.pod.id]
		return !r.Repair && (!r.Held || waiting.pod.group.Get().Paused)
	})
	var out []Refused
	t := &turn{now: s.now, cluster: e.cluster, snapshot: *s, rules: e.evictionRules(now)}
	for _, eviction := range planRescues(t, stuck) {
		e.bookings.bookEviction(e.advance(now), eviction)
		out = append(out, offered[eviction.Pod])
	}
	return out
}

// Stalled yields the pods that have waited a minute for a pull while their registry does not keep up, and for which another
// node has the images and capacity.
//
// Deprecated: use [Decision.Evictions].
func (e *Engine) Stalled(now time.Time, _ *Moves) iter.Seq[Refused] {
	var stalled []Refused
	for _, waiting := range stuckPods(e.snapshotAt(now), func(p *pod) bool { return !p.terminating && len(p.failures) == 0 }) {
		key := waiting.pod.stalledPull(now).key
		stalled = append(stalled, Refused{Pod: waiting.pod.id, Node: key.node.ID, Image: key.image, Account: key.account.ID, At: waiting.since.Time()})
	}
	return slices.Values(stalled)
}

// Renewals remembers which pods it chose lately. The zero value is ready to use.
//
// Deprecated: use [Decision.Evictions].
type Renewals struct{ retries retries }

// Choose returns the throttled pods to replace now, as far as the decision shows free units.
func (r *Renewals) Choose(d Decision, refused iter.Seq[Refused], price func(core.Image, core.AccountID) core.Units) []Refused {
	var pods []evictions.ThrottledPod
	offered := map[core.PodID]Refused{}
	for p := range refused {
		offered[p.Pod] = p
		pods = append(pods, evictions.ThrottledPod{ID: p.Pod, Pull: evictions.Pull{Node: p.Node, Image: p.Image}, Account: p.Account, FailedAt: p.At})
	}
	var out []Refused
	for _, p := range r.retries.pulls.Choose(d.At, r.retries.freeUnits(d.At, d.Accounts), pods, price) {
		r.retries.note(d.At, p.Pull, d.Accounts)
		out = append(out, offered[p.ID])
	}
	return out
}

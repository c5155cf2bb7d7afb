package engine

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// [Engine.Rebalance] looks at every pod. Call it every CopiesEvery, and every MovesEvery while pods move or images come.
const (
	CopiesEvery = time.Minute
	MovesEvery  = 15 * time.Second
)

// CopiesLast is how long the same copies are not asked for again. Kubelets delete unused images first, and pulls would
// be wasted on bringing them back each time.
const CopiesLast = 24 * time.Hour

const maxMoves = 16 // how many workloads move a pod at once

const crowdedFrom = 100 // a node with less than one of so many pods of a workload is not worth a restart

// QuietFor is how long an account must rest before its units pay for copies: releases often follow each other. Where
// units come back sooner, a sixth of the window is enough.
const QuietFor = 10 * time.Minute

// Copies take at most one of so many parts of a limit. The rest stays for releases: one that needs the whole limit
// would else wait a window for the last unit.
const (
	partsForSpare   core.Units = 10
	partsForCrowded core.Units = 2
)

// leastToSpare is how much an account must be able to give away at least, or it gives nothing: a release that lacks one of
// a few units waits for long.
const leastToSpare core.Units = 5

// restsFor is how long a pod stays that came in place of one whose node is gone. Its workload has just been restarted,
// and its next release may spread it without a restart more.
const restsFor = 24 * time.Hour

// Copies says on how many nodes the images of a workload should be.
type Copies struct {
	Workload string
	Revision string
	Nodes    int
}

// Crowded is a workload that stands closer together than without Pace, because a limit was near.
type Crowded struct {
	Workload string
	Account  core.AccountID // pays for its pulls
	Pods     int            // how many of its pods run
	Fullest  int            // how many of them share a node
	Nodes    int            // on how many nodes they stand
	Spread   int            // on how many the scheduler would put them now
	// Stays says that Pace does not move its pods; see [Follow.Rebalance]. Else none moves before RestsUntil.
	Stays      bool
	RestsUntil time.Time
	// Protected says that the pods stay because they must not be evicted; see [Pod.Protected].
	Protected bool
	// Move is a pod whose successor starts at once on a node with fewer of them; empty: none moves now.
	Move core.PodID
}

// wish asks for the images of a workload on more nodes.
type wish struct {
	Copies             // on how many nodes they are
	least, more int    // on how many more they are of use, and wanted
	costs       []Cost // for each node
	parts       core.Units
	waiting     int // how many pods would wait without them if a node were lost
}

// Copies returns the copies of [Engine.Rebalance].
func (e *Engine) Copies(now time.Time) []Copies {
	copies, _ := e.Rebalance(now)
	return copies
}

// Rebalance says what gives spread back, from units that nobody waits for. Images come to more nodes: first so that any
// one node can be lost, then for crowded workloads. One pod after the other of these moves there. The fullest come first.
func (e *Engine) Rebalance(now time.Time) (copies []Copies, crowded []Crowded) {
	e.pricedAt = quota.Later(now, e.now)
	e.nodes.findLeaving(e.pricedAt)
	var wishes []wish
	spare, movable := e.spareUnits(), []int{}
	for w := range e.standings() {
		if w.Follow == nil {
			continue
		}
		if w.Follow.Spare && spare.hasKnownLimit() {
			wishes = append(wishes, w.wishForSpare())
		}
		from := w.fullestPlaced()
		if from == nil {
			continue
		}
		c, ready := w.crowding(from)
		switch {
		case c.Spread == 0:
			continue
		case c.Stays || !c.RestsUntil.IsZero() || !w.atRest():
		case ready:
			c.Move, movable = from.ID, append(movable, len(crowded))
		default:
			wishes = append(wishes, w.wishForSpread(from.node.get(), c.Spread-c.Nodes))
		}
		crowded = append(crowded, c)
	}
	// Workloads take turns, or those whose evictions are refused would keep all others from moving.
	first := int(e.jitter("moves", int(e.pricedAt.Unix())) * float64(len(movable)))
	for i := maxMoves; i < len(movable); i++ {
		crowded[movable[(first+i)%len(movable)]].Move = ""
	}
	slices.SortStableFunc(crowded, func(a, b Crowded) int { return cmp.Compare(b.Fullest*a.Pods, a.Fullest*b.Pods) })
	return spare.grant(wishes), crowded
}

// wishForSpare asks for so many nodes that any one can be lost.
func (w standing) wishForSpare() wish {
	have := w.engine.nodesWithImages(nil, w.group, w.engine.uses(w.group), true)
	lost, waiting := w.worstLoss(have)
	if waiting == 0 {
		return wish{}
	}
	costs, nodes := w.elsewhere(have, lost, waiting)
	return wish{Copies{w.Workload, w.Revision, have.count(have)}, nodes, nodes, costs, partsForSpare, waiting}
}

// wishForSpread asks for so many nodes without pods of the workload, less those that still pull its images.
func (w standing) wishForSpread(from *node, nodes int) wish {
	have := w.engine.nodesWithImages(nil, w.group, w.engine.uses(w.group), true)
	for i := range w.withRoom(have) {
		if w.running[i] == 0 && w.mayMove(from, i) {
			nodes--
		}
	}
	costs, _ := w.elsewhere(have, from, 1)
	return wish{Copies{w.Workload, w.Revision, have.count(have)}, 1, nodes, costs, partsForCrowded, 0}
}

// fullestPlaced returns a running pod whose node Pace chose, from the node with most pods of the revision, or nil if no
// such node is crowded. It returns a protected pod only if there is no other.
func (w standing) fullestPlaced() (best *pod) {
	crowded := max(2, w.pods/crowdedFrom)
	if w.fullest < crowded {
		return nil
	}
	for _, g := range w.revision.groups {
		for _, p := range g.pulled.pods {
			if !p.placed || p.node.get() == nil || w.running[p.node.get().index] < crowded {
				continue
			}
			if best == nil || w.movesBefore(p, best) {
				best = p
			}
		}
	}
	return best
}

// movesBefore reports whether p is the better pod to move: one that may be evicted, then the one on the fuller node, then
// the older.
func (w standing) movesBefore(p, other *pod) bool {
	if p.protected != other.protected {
		return other.protected
	}
	return cmp.Or(w.running[other.node.get().index]-w.running[p.node.get().index], olderFirst(p, other)) < 0
}

// crowding describes the workload, with a Spread of 0 if the pod has no better node. ready says that a node has its
// images where it can stay: on one with more pods than another, it would have to move twice. More than half of a workload
// on one node waits for nothing.
func (w standing) crowding(p *pod) (c Crowded, ready bool) {
	e, from := w.engine, p.node.get()
	have := e.nodesWithImages(nil, w.group, e.uses(w.group), false)
	empty, fewest, fewestReady := 0, math.MaxInt, math.MaxInt
	for i := range w.withRoom(have) {
		if w.mayMove(from, i) {
			fewestReady = min(fewestReady, w.running[i])
		}
	}
	for i := range w.withRoom(e.poolNodes(w.Pool)) {
		if !w.mayMove(from, i) {
			continue
		}
		if fewest = min(fewest, w.running[i]); w.running[i] == 0 {
			empty++
		}
		if w.nodes+empty >= w.pods { // each pod could have a node of its own
			break
		}
	}
	if fewest == math.MaxInt {
		return Crowded{}, false
	}
	c = Crowded{Workload: w.Workload, Pods: w.pods, Fullest: w.running[from.index], Nodes: w.nodes,
		Spread: min(w.pods, w.nodes+empty), Stays: !w.Follow.Rebalance || !e.canPlace(w.group) || p.protected, Protected: w.Follow.Rebalance && p.protected}
	paced := slices.IndexFunc(w.Images, func(u ImageUse) bool { return len(u.Accounts) > 0 }) // mainGroup has such an image
	c.Account = w.Images[paced].Accounts[0]
	if 2*c.Fullest > c.Pods {
		return c, fewestReady < math.MaxInt
	}
	if until := p.created.time().Add(restsFor); e.replacesGoneNode(p) && until.After(e.pricedAt) {
		c.RestsUntil = until
	}
	return c, fewestReady == fewest
}

// replacesGoneNode reports whether a pod came for a lost one while nodes went. After a drain the node is still there.
func (e *Engine) replacesGoneNode(p *pod) bool {
	return p.group.get().Lane == LaneRepair && !p.moved && p.created.time().Before(e.nodes.lastGone.Add(replacingFor))
}

// mayMove reports whether a pod would stand beside fewer others on the node with that index, and zones stay even.
func (w standing) mayMove(from *node, to int) bool {
	sameZone := w.engine.nodes.byIndex[to].zoneNumber == from.zoneNumber
	return w.running[to] <= w.running[from.index]-2 && (sameZone || !w.Follow.EachZone)
}

// atRest reports whether all pods of the revision run, nothing waits for its accounts, and no nodes are being replaced.
func (w standing) atRest() bool {
	starts := func(g *group) bool { return len(g.held.pods)+len(g.unbound.pods)+len(g.bound.pods) > 0 }
	busy := func(u use) bool { return slices.ContainsFunc(u.accounts, (*account).isBusy) }
	return w.engine.nodes.leavesBefore.IsZero() && !slices.ContainsFunc(w.revision.groups, starts) && !slices.ContainsFunc(w.engine.uses(w.group), busy)
}

// isBusy reports whether something waits for an account, or its pulls fail. After a refusal a copy may be the pull that the
// breaker tries, since nobody else may want one.
func (a *account) isBusy() bool {
	triesAgain := a.breaker.State == feedback.Trying && a.breaker.Cause.Class == feedback.Throttled
	fails := !a.breaker.Closed() && !triesAgain
	return a.Paused || a.tally.wanted || fails
}

// spareUnits is what quiet accounts have free.
type spareUnits map[core.AccountID]*spareAccount

type spareAccount struct {
	free  core.Units
	limit core.Units // 0: the registry reports none
}

// copiesWithoutLimit is how many units one look spends on a registry that reports no limit. Workloads are concentrated there
// only if it has throttled their pods, so it does have a limit, and copies must not come as a burst.
const copiesWithoutLimit core.Units = 4

func (s spareUnits) hasKnownLimit() bool {
	for _, a := range s {
		if a.limit > 0 {
			return true
		}
	}
	return false
}

func (e *Engine) spareUnits() spareUnits {
	spare := spareUnits{}
	for _, a := range e.listAccounts() {
		if a.ledger.Shares() || a.isBusy() { // nodes that get images from each other or from a mirror need no copies
			continue
		}
		ledger := a.currentLedger()
		if ledger.Unlimited(e.pricedAt) {
			if e.pricedAt.Sub(ledger.ThrottledAt()) >= QuietFor {
				spare[a.ID] = &spareAccount{free: copiesWithoutLimit}
			}
			continue
		}
		quiet := e.pricedAt.Sub(ledger.GrantedAt()) >= min(QuietFor, cmp.Or(ledger.Window()/6, QuietFor))
		if quiet && ledger.Usable(e.pricedAt) {
			account := ensure(spare, a.ID)
			account.free, account.limit = ledger.AvailableAfterWait(e.pricedAt, core.ClassCI), ledger.Limit()
		}
	}
	return spare
}

// grant pays for wishes as far as the units go, those first that save most pods from waiting. A workload gets one.
func (s spareUnits) grant(wishes []wish) (copies []Copies) {
	slices.SortStableFunc(wishes, func(a, b wish) int { return cmp.Compare(b.waiting, a.waiting) })
	for _, w := range wishes {
		nodes := w.more
		for _, cost := range w.costs {
			nodes = min(nodes, s.pulls(cost, w.parts))
		}
		if nodes < max(w.least, 1) || slices.ContainsFunc(copies, func(c Copies) bool { return c.Workload == w.Workload }) {
			continue
		}
		for _, cost := range w.costs {
			s[cost.Account].free -= core.Units(nodes) * cost.Units
		}
		w.Nodes += nodes
		copies = append(copies, w.Copies)
	}
	return copies
}

// pulls returns how often one of so many parts of a limit pays a cost.
//
// Example: 56 of 100 are left, and a pull costs 2. A half pays for 3 pulls, a tenth for none.
func (s spareUnits) pulls(cost Cost, parts core.Units) int {
	a := s[cost.Account]
	if a != nil && a.limit == 0 && parts == partsForCrowded {
		return int(a.free / cost.Units)
	}
	if a == nil || a.limit/parts < leastToSpare {
		return 0
	}
	return int((a.free - (a.limit - a.limit/parts)) / cost.Units)
}

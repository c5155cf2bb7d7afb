package engine

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
	"github.com/pullpace/pace/pacer/core/engine/internal/hash"
	"github.com/pullpace/pace/pacer/core/quota"
)

// Rebalancing looks at every pod. A decision does that every CopiesEvery, and every MovesEvery while pods can move.
const (
	CopiesEvery = time.Minute
	MovesEvery  = 15 * time.Second
)

// CopiesLast is how long the same copies are not asked for again. Kubelets delete unused images first, and pulls would
// be wasted on bringing them back each time.
const CopiesLast = 24 * time.Hour

const maxMoves = 16 // how many workloads move a pod at once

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

// Crowded is a workload that stands closer together than without Pace, because that saved a wait for pulls.
type Crowded struct {
	Workload string
	Account  core.AccountID // pays for its pulls
	Pods     int            // how many of its pods run
	Fullest  int            // how many of them share a node
	Nodes    int            // on how many nodes they stand
	Spread   int            // on how many they have a sound spread
	// Stays says that Pace does not move its pods; see [Follow.Rebalance]. Else none moves before RestsUntil.
	Stays      bool
	RestsUntil time.Time
	// Protected says that the pods stay because they must not be evicted; see [Pod.Protected].
	Protected bool
	// Obstacle keeps the next pod from being evicted, until BlockedUntil if that is not zero.
	Obstacle     Obstacle
	BlockedUntil time.Time
	// Move is a pod whose successor starts at once on a node with fewer of them; empty: none moves now.
	Move core.PodID
}

func (c *Crowded) noteObstacle(obstacle Obstacle, until time.Time) {
	if !obstacle.needsNoReport() {
		c.Obstacle = obstacle
		c.BlockedUntil = until
		c.Stays = c.Stays || obstacle.isLasting()
	}
}

// wish asks for the images of a workload on more nodes.
type wish struct {
	copies      Copies // on how many nodes they are
	least, more int    // on how many more they are of use, and wanted
	costs       []Cost // for each node
	parts       core.Units
	waiting     int // how many pods would wait without them if a node were lost
}

// nextSpreadCheck sums up a look at the concentrated workloads.
func nextSpreadCheck(s *snapshot, crowded []Crowded) SpreadCheck {
	check := SpreadCheck{At: s.now, Next: s.now.Add(CopiesEvery)}
	for i := range crowded {
		c := &crowded[i]
		check.Unsettled = check.Unsettled || !c.Stays
		if a := s.cluster.accounts[c.Account]; !c.Stays && c.RestsUntil.IsZero() && a != nil && !isBusy(a) {
			check.Next = s.now.Add(MovesEvery)
		}
	}
	return check
}

// rebalance implements [Engine.Rebalance]. Unless listAll is set, it returns only the first of the workloads that do not stay
// and can do nothing now. That is much faster while the accounts have no quota to spare.
// rules may be nil.
func rebalance(s *snapshot, rules *evictionRules, listAll bool) (copies []Copies, crowded []Crowded) {
	var wishes []wish
	var movable []int
	spare := spareUnitsOf(s)
	wantsSpare := spare.hasKnownLimit()
	unsettled := false
	d := newDistribution(s)
	for g := range s.cluster.reschedulingGroups() {
		if g.Follow == nil {
			continue
		}
		if g.Follow.Spare && wantsSpare && !pulledLately(s, g) && spare.mayPay(s, g, partsForSpare) {
			d.count(g)
			wishes = append(wishes, d.wishForSpare())
		}
		// Once one workload is known to be unsettled, a decision needs only those for which something can be done now. The
		// checks for that go from the cheapest to the most expensive.
		onlyActionable := !listAll && unsettled
		mayAct := atRest(s, g)
		if onlyActionable && !mayAct {
			continue
		}
		d.count(g)
		if d.fullest < d.tooManyOnANode() {
			continue
		}
		mayPay := mayAct && spare.mayPay(s, g, partsForCrowded)
		if onlyActionable && !mayPay && !d.hasEmptierCopy() {
			continue
		}
		from := d.fullestPlaced()
		if from == nil {
			continue
		}
		fewestReady := d.fewestOnReadyNode(from.node.Get())
		if onlyActionable && !mayPay && fewestReady == math.MaxInt {
			continue
		}
		c, ready := d.crowding(from, fewestReady)
		if c.Spread == 0 {
			continue
		}
		if rules != nil && g.Follow.Rebalance {
			c.noteObstacle(rules.obstacleTo(EvictToRebalance, from, nil))
			c.Stays = c.Stays || !rules.abilities.Evict
		}
		switch {
		case c.Stays || !c.RestsUntil.IsZero() || !mayAct:
		case ready:
			c.Move = from.id
			movable = append(movable, len(crowded))
		case mayPay:
			wishes = append(wishes, d.wishForSpread(from.node.Get(), c.Spread-c.Nodes))
		}
		unsettled = unsettled || !c.Stays
		crowded = append(crowded, c)
	}
	// Workloads take turns, or those whose evictions are refused would keep all others from moving.
	first := int(hash.Jitter(s.cluster.cfg.Seed, "moves", int(s.now.Unix())) * float64(len(movable)))
	for i := maxMoves; i < len(movable); i++ {
		crowded[movable[(first+i)%len(movable)]].Move = ""
	}
	slices.SortStableFunc(crowded, func(a, b Crowded) int { return cmp.Compare(b.Fullest*a.Pods, a.Fullest*b.Pods) })
	return spare.grant(wishes), crowded
}

// spareAfterPulls is how long spare copies wait after a workload's pull. More pods often follow, and by default a kubelet would
// pull their images only after the copy.
const spareAfterPulls = 2 * time.Minute

// pulledLately reports whether any workload has just pulled from an account of a group, held or not.
func pulledLately(s *snapshot, g *group) bool {
	lately := func(a *account) bool { return s.now.Sub(a.workloadPulledAt) < spareAfterPulls }
	return slices.ContainsFunc(s.cluster.uses(g), func(u use) bool { return slices.ContainsFunc(u.accounts, lately) })
}

// wishForSpare asks for so many nodes that any one can be lost.
func (d *distribution) wishForSpare() wish {
	have := d.nodesWithImages(true)
	lost, waiting := d.worstLoss(have)
	if waiting == 0 || d.hasLittleCapacity() {
		return wish{}
	}
	costs, nodes := d.elsewhere(have, lost, waiting)
	return wish{copies: d.copiesOn(have), least: nodes, more: nodes, costs: costs, parts: partsForSpare, waiting: waiting}
}

// wishForSpread asks for so many nodes without pods of the workload, less those that still pull its images.
func (d *distribution) wishForSpread(from *node, nodes int) wish {
	have := d.nodesWithImages(true)
	for i := range d.withRoom(have) {
		if d.running[i] == 0 && d.mayMove(from, i) {
			nodes--
		}
	}
	costs, _ := d.elsewhere(have, from, 1)
	return wish{copies: d.copiesOn(have), least: 1, more: nodes, costs: costs, parts: partsForCrowded}
}

func (d *distribution) copiesOn(nodes bitset.Set) Copies {
	return Copies{Workload: d.group.Workload, Revision: d.group.Revision, Nodes: nodes.Count(nodes)}
}

// fullestPlaced returns a running pod whose node Pace chose, from the node with most pods of the revision, or nil if no
// such node has too many. It returns a protected pod only if there is no other.
func (d *distribution) fullestPlaced() (best *pod) {
	crowded := d.tooManyOnANode()
	for _, g := range d.group.revision.groups {
		for _, p := range g.pulled.pods {
			if !p.placed || p.node.Get() == nil || d.running[p.node.Get().index] < crowded {
				continue
			}
			if best == nil || d.movesBefore(p, best) {
				best = p
			}
		}
	}
	return best
}

// tooManyOnANode returns the smallest number of the workload's pods on one node that justifies a restart.
func (d *distribution) tooManyOnANode() int { return soundOnOneNode(d.group, d.pods) + 1 }

// movesBefore reports whether p is the better pod to move: one that may be evicted, then the one on the fuller node, then
// the older.
func (d *distribution) movesBefore(p, other *pod) bool {
	if p.protected != other.protected {
		return other.protected
	}
	if fuller := d.running[p.node.Get().index] - d.running[other.node.Get().index]; fuller != 0 {
		return fuller > 0
	}
	return olderFirst(p, other) < 0
}

// hasEmptierCopy reports whether a node has the images and at least two pods fewer than the fullest. Without one, no pod can
// move before another copy is pulled.
func (d *distribution) hasEmptierCopy() bool {
	have := d.nodesWithImages(false)
	for i := range have.Each(have, nil) {
		if i < len(d.running) && d.running[i] <= d.fullest-2 {
			return true
		}
	}
	return false
}

// fewestOnReadyNode returns the fewest pods of the workload on a node that has its images and to which a pod may move, or
// [math.MaxInt] if there is no such node.
func (d *distribution) fewestOnReadyNode(from *node) int {
	fewest := math.MaxInt
	for i := range d.withRoom(d.nodesWithImages(false)) {
		if d.mayMove(from, i) {
			fewest = min(fewest, d.running[i])
		}
	}
	return fewest
}

// crowding describes the workload, with a Spread of 0 if the pod has no better node. ready says that a node has its
// images where it can stay: on one with more pods than another, it would have to move twice. More than half of a workload
// on one node waits for nothing.
func (d *distribution) crowding(p *pod, fewestReady int) (c Crowded, ready bool) {
	g := d.group
	from := p.node.Get()
	sound := soundOnOneNode(g, d.pods)
	soundNodes := perNode(d.pods, sound)
	empty := 0
	fewest := math.MaxInt
	for i := range d.withRoom(d.pool()) {
		if !d.mayMove(from, i) {
			continue
		}
		fewest = min(fewest, d.running[i])
		if d.running[i] == 0 {
			empty++
		}
		if empty > 0 && len(d.used)+empty >= soundNodes {
			break
		}
	}
	if fewest == math.MaxInt {
		return Crowded{}, false
	}
	c = Crowded{
		Workload:  g.Workload,
		Account:   g.firstAccount(),
		Pods:      d.pods,
		Fullest:   d.running[from.index],
		Nodes:     len(d.used),
		Spread:    min(d.pods, len(d.used)+empty),
		Stays:     !g.Follow.Rebalance || !d.snapshot.cluster.canPlace(g) || p.protected,
		Protected: g.Follow.Rebalance && p.protected,
	}
	if 2*c.Fullest > c.Pods {
		return c, fewestReady < math.MaxInt
	}
	if until := p.created.Time().Add(restsFor); d.replacesGoneNode(p) && until.After(d.snapshot.now) {
		c.RestsUntil = until
	}
	return c, fewestReady == fewest || fewestReady < sound
}

// replacesGoneNode reports whether a pod came for a lost one while nodes went. After a drain the node is still there.
func (d *distribution) replacesGoneNode(p *pod) bool {
	lastGone := d.snapshot.cluster.nodes.lastGone
	return p.group.Get().Lane == LaneRepair && !p.moved && p.created.Time().Before(lastGone.Add(replacingFor))
}

// mayMove reports whether a pod would run beside fewer others on the node with that index, and zones stay even.
func (d *distribution) mayMove(from *node, to int) bool {
	sameZone := d.snapshot.cluster.nodes.byIndex[to].zoneNumber == from.zoneNumber
	return d.running[to] <= d.running[from.index]-2 && (sameZone || !d.group.Follow.EachZone)
}

// atRest reports whether all pods of a group's revision run, nothing waits for its accounts, and no nodes are being replaced.
func atRest(s *snapshot, g *group) bool {
	starts := func(member *group) bool { return member.startingPods() > 0 }
	busy := func(u use) bool { return slices.ContainsFunc(u.accounts, isBusy) }
	return s.leavesBefore.IsZero() && !slices.ContainsFunc(g.revision.groups, starts) && !slices.ContainsFunc(s.cluster.uses(g), busy)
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

// An outage is no sign of a limit, so workloads spread again sooner after one. The pods that waited have started by then.
const (
	copiesAfterOutage core.Units = 16
	quietAfterOutage             = 2 * time.Minute
)

func (s spareUnits) hasKnownLimit() bool {
	for _, a := range s {
		if a.limit > 0 {
			return true
		}
	}
	return false
}

func spareUnitsOf(s *snapshot) spareUnits {
	spare := spareUnits{}
	for _, a := range s.cluster.accountList {
		if a.ledger.Shares() || isBusy(a) { // nodes that get images from each other or from a mirror need no copies
			continue
		}
		if a.ledger.Unlimited(s.now) {
			// A pre-pull on a narrow link would slow down the rollouts that still pull.
			quiet := s.now.Sub(quota.Later(a.ledger.ThrottledAt(), a.learner.StrainedAt()))
			switch {
			case a.learner.WasOnlyDown() && quiet >= quietAfterOutage && s.now.Sub(a.ledger.ThrottledAt()) >= QuietFor:
				spare[a.ID] = &spareAccount{free: copiesAfterOutage}
			case quiet >= QuietFor:
				spare[a.ID] = &spareAccount{free: copiesWithoutLimit}
			}
			continue
		}
		quiet := s.now.Sub(a.ledger.GrantedAt()) >= min(QuietFor, cmp.Or(a.ledger.Window()/6, QuietFor))
		if quiet && a.ledger.Usable(s.now) {
			spare[a.ID] = &spareAccount{free: a.ledger.AvailableAfterWait(s.now, core.ClassCI), limit: a.ledger.Limit()}
		}
	}
	return spare
}

// mayPay reports whether a copy of a group's images may be paid for. It returns false only if no node could get one, so that
// the search for a node is needless.
func (s spareUnits) mayPay(snap *snapshot, g *group, parts core.Units) bool {
	for _, u := range snap.cluster.uses(g) {
		if !u.paced {
			continue
		}
		chargedEverywhere := slices.ContainsFunc(u.accounts, func(a *account) bool { return a.Egress == "" })
		affordable := slices.ContainsFunc(u.accounts, func(a *account) bool {
			if s.pulls(Cost{a.ID, 1}, parts) <= 0 && !snap.of(a).hasFreePulls {
				return false
			}
			price := snap.prices.price(u.image, a)
			return price == 0 || s.pulls(Cost{a.ID, price}, parts) > 0
		})
		if u.always || !chargedEverywhere || affordable {
			return true
		}
	}
	return false
}

// grant pays for wishes as far as the units go, those first that save most pods from waiting. A workload gets one.
func (s spareUnits) grant(wishes []wish) (copies []Copies) {
	slices.SortStableFunc(wishes, func(a, b wish) int { return cmp.Compare(b.waiting, a.waiting) })
	for _, w := range wishes {
		nodes := w.more
		for _, cost := range w.costs {
			nodes = min(nodes, s.pulls(cost, w.parts))
		}
		if nodes < max(w.least, 1) || slices.ContainsFunc(copies, func(c Copies) bool { return c.Workload == w.copies.Workload }) {
			continue
		}
		for _, cost := range w.costs {
			s[cost.Account].free -= core.Units(nodes) * cost.Units
		}
		w.copies.Nodes += nodes
		copies = append(copies, w.copies)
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

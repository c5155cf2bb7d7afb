package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
)

// Copies are pre-pulls with quota that nobody waits for.

// CopiesLast is how long the same copies are not asked for again. Kubelets delete unused images first, and pulls would
// be wasted on bringing them back each time.
const CopiesLast = 24 * time.Hour

// QuietFor is how long an account must rest before its units pay for copies: releases often follow each other. Where
// units come back sooner, a sixth of the window is enough.
const QuietFor = 10 * time.Minute

// prePullPurpose says why an image is pulled onto further nodes, which decides how much quota that may use; see [spareAccount.kept].
type prePullPurpose int

const (
	// forMinNodes spreads a packed workload that runs on fewer nodes than its policy asks for.
	forMinNodes prePullPurpose = iota
	// forSoundSpread spreads any other packed workload.
	forSoundSpread
	// forNodeLoss is only a precaution.
	forNodeLoss
)

// leastToSpare is how much an account must be able to give away at least, or it gives nothing: a release that lacks one of
// a few units waits for long.
const leastToSpare core.Units = 5

// wish asks for the images of a workload on more nodes.
type wish struct {
	copies      Copies // on how many nodes they are
	least, more int    // on how many more they are of use, and wanted
	costs       []Cost // for each node
	purpose     prePullPurpose
	waiting     int // how many pods would wait without them if a node were lost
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
	return wish{copies: d.copiesOn(have), least: nodes, more: nodes, costs: costs, purpose: forNodeLoss, waiting: waiting}
}

// purposeOfCopies returns why a packed workload needs its images on more nodes.
func (d *distribution) purposeOfCopies() prePullPurpose {
	if len(d.used) < d.group.Follow.MinNodes {
		return forMinNodes
	}
	return forSoundSpread
}

func (d *distribution) copiesOn(nodes bitset.Set) Copies {
	return Copies{Workload: d.group.Workload, Revision: d.group.Revision, Nodes: nodes.Count(nodes)}
}

// spareUnits is what quiet accounts have free.
type spareUnits map[core.AccountID]*spareAccount

type spareAccount struct {
	free  core.Units
	limit core.Units // 0: the registry reports none
	// rollout is what new images for all running pods would cost, on as many nodes as now.
	rollout core.Units
	// refillsSoon says that the quota which spare copies use is restored within [QuietFor].
	refillsSoon bool
}

// copiesWithoutLimit is how many units one look spends on a registry that reports no limit. Workloads are concentrated there
// only if it has throttled their pods, so it does have a limit, and copies must not come as a burst.
const copiesWithoutLimit core.Units = 4

func spareUnitsOf(s *snapshot) spareUnits {
	spare := spareUnits{}
	for _, a := range s.cluster.accountList {
		if a.ledger.Shares() || isBusy(a) { // nodes that get images from each other or from a mirror need no copies
			continue
		}
		if a.ledger.Unlimited(s.now) {
			// A pre-pull on a narrow link would slow down the rollouts that still pull.
			if s.of(a).supply.QuietFor(QuietFor) {
				spare[a.ID] = &spareAccount{free: copiesWithoutLimit}
			}
			continue
		}
		window := a.ledger.Window()
		quiet := s.now.Sub(a.ledger.GrantedAt()) >= min(QuietFor, cmp.Or(window/6, QuietFor))
		if quiet && a.ledger.Usable(s.now) {
			spare[a.ID] = &spareAccount{
				free:        a.ledger.AvailableAfterWait(s.now, core.ClassCI),
				limit:       a.ledger.Limit(),
				refillsSoon: window > 0 && window <= QuietFor,
			}
		}
	}
	if len(spare) > 0 {
		spare.priceRollout(s)
	}
	return spare
}

// priceRollout sets [spareAccount.rollout] for each account.
func (s spareUnits) priceRollout(snap *snapshot) {
	cluster := snap.cluster
	for _, g := range cluster.sortedGroups() {
		if g.Pinned {
			continue
		}
		for _, u := range cluster.uses(g) {
			for _, a := range u.accounts {
				if spare := s[a.ID]; spare != nil && spare.rollout < spare.limit { // a higher sum changes nothing
					nodes := g.occupiedNodes().Count(cluster.nodes.behind(a.Egress))
					spare.rollout += core.Units(nodes) * snap.prices.leastPrice(u.image, a)
				}
			}
		}
	}
}

// hasAny reports whether some account has a unit for a copy. In a shortage, it saves a look at the prices of each workload.
func (s spareUnits) hasAny(purpose prePullPurpose) bool {
	for id := range s {
		if s.pulls(Cost{id, 1}, purpose) > 0 {
			return true
		}
	}
	return false
}

// mayPay reports whether an account of a group has the units for a copy, or charges none. It saves the search for a node.
func (s spareUnits) mayPay(snap *snapshot, g *group, purpose prePullPurpose) bool {
	return slices.ContainsFunc(snap.cluster.uses(g), func(u use) bool {
		return slices.ContainsFunc(u.accounts, func(a *account) bool {
			price := snap.prices.price(u.image, a)
			return s.pulls(Cost{a.ID, max(price, 1)}, purpose) > 0 || (price == 0 && purpose != forNodeLoss)
		})
	})
}

// grant pays for wishes as far as the units go, those first that save most pods from waiting. A workload gets one.
func (s spareUnits) grant(wishes []wish) (copies []Copies) {
	slices.SortStableFunc(wishes, func(a, b wish) int { return cmp.Compare(b.waiting, a.waiting) })
	for _, w := range wishes {
		nodes := w.more
		for _, cost := range w.costs {
			nodes = min(nodes, s.pulls(cost, w.purpose))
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

// pulls returns how often an account can spare a cost.
func (s spareUnits) pulls(cost Cost, purpose prePullPurpose) int {
	a := s[cost.Account]
	if a == nil {
		return 0
	}
	if a.limit == 0 && purpose != forNodeLoss {
		return int(a.free / cost.Units)
	}
	kept := a.kept(purpose)
	if a.limit-min(kept, a.allButATenth()) < leastToSpare {
		return 0
	}
	return int((a.free - kept) / cost.Units)
}

// kept returns how many units copies must leave for the next event, whose pods would otherwise wait for a whole window. A sound spread
// always gets a tenth of the limit, or a large cluster would never reach it.
//
// Example: the limit is 100, and a rollout of all workloads costs 70. The three purposes may take 50, 30 and nothing.
func (a *spareAccount) kept(purpose prePullPurpose) core.Units {
	half := a.limit - a.limit/2
	switch {
	case purpose == forNodeLoss:
		return max(a.allButATenth(), a.limit/2+a.rollout)
	case purpose == forMinNodes, a.refillsSoon:
		return half
	}
	return max(half, min(a.rollout, a.allButATenth()))
}

func (a *spareAccount) allButATenth() core.Units { return a.limit - a.limit/10 }

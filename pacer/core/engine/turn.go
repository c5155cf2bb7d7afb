package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/plan"
	"github.com/pullpace/pace/pacer/core/quota"
)

// turn makes one decision: who comes first, and why the others wait. Each is made anew.
type turn struct{ placements }

// placements is the part of a turn that chooses nodes for pods, and releases new nodes.
type placements struct{ payments }

// payments is the part of a turn that gives units out, or says why there are none.
type payments struct{ draft }

// draft is the decision as it is written: who waits, who goes, and what is left of each account.
type draft struct {
	engine         *Engine
	now            time.Time
	moreAt         time.Time       // when more pods may go without an event; zero: not known
	candidates     []*candidate    // the groups with held pods, sorted by id
	ordered        []*candidate    // the same, as releaseOrder sorted them last
	breakerOpen    bool            // at least one account's breaker is open
	triedRevisions map[string]bool // the paused revisions that this turn lets one pod of go
	neededNodes    bitset          // the nodes of pools where pods find no room
	promisedNodes  []*node         // the nodes on which releases of this turn keep places
	firstPulls     map[core.Image]*firstPulls
	rescued        map[*revision]int // how many successors of throttled pods this turn placed
	decision       Decision
	fair           plan.Fair // how much each namespace got, this turn included
	firstNodesOnly bool      // each workload gets the nodes that it needs now, before any spreads over more
}

// tally is what a turn notes about an account.
type tally struct {
	// ledger and breaker are copies, brought up to now.
	ledger  quota.Ledger
	breaker feedback.Breaker

	unlimited   bool       // nothing is held for it
	opened      bool       // its limit cannot be read any more: pods go one by one
	usable      bool       // there is a reading to decide by
	ceiling     core.Units // the most that the account can ever have
	near        bool       // its limit is near, so that pods follow their image
	short       bool       // it will not soon have the units for all that is held
	foreseen    core.Units // what pods will cost that have to leave their nodes soon; see foresee
	wanted      bool       // something waits for it
	contested   bool       // others take each unit as it comes back: only trying gets one
	unexplained bool       // the account is said to be empty, and only trying tells whether it is

	heads        quota.HeadOutlook // see headOutlook
	headsKnown   bool
	headsAwaited bool // held pods would have their HEAD throttled

	freeAtStart core.Units  // what the most urgent class could spend when the turn began
	allowances  []allowance // what each class could spend then, as far as it was asked
	used        core.Units  // what this turn gave away
	demand      quota.Demand
	keptForRest core.Units // what Release.Rest has promised to pods that are still to come

	podsAhead  int         // how many of the pods looked at so far wait for it
	unitsAhead core.Units  // what they may cost, with the pods that are still to come with them
	forecast   quota.Range // when the last of them goes

	blocked       bool // a group waits for its units: those behind it must leave them
	blockedByNode bool // that group is held nodes

	unitsToCome core.Units // what pods may cost that are still to be created
	toComeKnown bool

	fromPeers   int  // how many pulls other nodes will serve
	peersProven bool // other nodes were seen to serve some

	dripped       bool      // a pod went without units
	trialGoes     bool      // the pod goes that the breaker tries
	trialServed   bool      // the registry serves the pod that was tried last
	trialServedAt time.Time // since when
}

// allowance is what a class may spend now, and the most that it ever may.
type allowance struct {
	class          core.Class
	units, ceiling core.Units
}

// candidate is a group with held pods, as a turn sees it.
type candidate struct {
	*group
	accounts    []*account // the accounts that it needs units from
	unboundPods int        // how many of its pods were released and have no node yet
	wave        wave
	firstInLine []*pod // the pods that a person put first, while these are served

	stillHeld     int   // how many pods this turn has not released
	granted       int   // how many it has
	paid          int   // how many of those needed units
	releases      []int // where these are in the decision
	createdUnseen int   // how many pods were created since the last turn and not seen yet

	// aged and unitsPerPod order the candidates; see rank.
	aged        bool
	unitsPerPod float64

	throttledNodes bitset // where the HEAD of its pods would be throttled when the turn began

	heldNodes *heldNodes // set if the group is pinned

	// seats are the nodes for pods that follow their image; nil: the scheduler chooses.
	seats         *seats
	noSeats       bool  // no seat has room: the scheduler may find a node
	seated        int   // how many pods got a seat
	nextSeat      *seat // the seat that the next pod takes
	awaitsReading bool  // a new reading is to tell where these repairs go

	seedImages []core.Image // the images that one node pulls first, for the others
	peerImages []core.Image // the images that other nodes serve, to some nodes at a time

	nextCost  []Cost // what the pod on nextSeat costs, or the held nodes that go next
	costs     []Cost // see costOf
	reason    core.Reason
	blockedOn core.AccountID
}

// queue collects the groups with held pods and sums up what they may cost. From the sum the ledger sees whether
// everything fits into the current window.
func (t *turn) queue() {
	var need map[core.AccountID]core.Units
	if slices.ContainsFunc(t.engine.listAccounts(), func(a *account) bool { return a.Settings.RollbackReserve }) {
		need = t.engine.rollbackNeed()
	}
	for _, a := range t.engine.listAccounts() {
		a.tally.demand = quota.Demand{Rollback: a.RollbackNeed + need[a.ID], Held: t.engine.ahead[a.ID]}
	}
	for _, g := range t.engine.sortedGroups() {
		if len(g.held.pods) > 0 {
			t.candidates = append(t.candidates, t.newCandidate(g))
			t.addDemand(&g.candidate, 1)
		}
	}
}

// newCandidate prepares a group for the turn. It reuses the memory of its last candidate.
func (t *turn) newCandidate(g *group) *candidate {
	released, ungated := t.engine.unbound(g, t.now)
	t.engine.chargesOf(g)
	c := &g.candidate
	*c = candidate{
		group: g, unboundPods: released + ungated - g.inboundPods(), stillHeld: len(g.held.pods), wave: t.waveOf(g, released+ungated),
		accounts: c.accounts[:0], releases: c.releases[:0], costs: c.costs[:0], nextCost: c.nextCost[:0],
	}
	for _, charge := range c.charges {
		if charge.Pulls() && !slices.Contains(c.accounts, charge.account) {
			c.accounts = append(c.accounts, charge.account)
		}
	}
	if g.Pinned {
		c.heldNodes = heldNodesOf(g)
		return c
	}
	throttled, accounts := t.engine.throttledNodes(g, t.engine.uses(g))
	c.throttledNodes = throttled
	for _, a := range accounts {
		a.tally.headsAwaited = true
	}
	return c
}

// releasable returns how many pods may go at all. Pods with another owner's gate may not, and none may right after a
// refused release.
func (t *draft) releasable(c *candidate) int {
	if t.now.Before(c.refusedUntil) || c.awaitsReading {
		return 0
	}
	return c.stillHeld - c.foreignGated
}

// mayGo is releasable within the wave.
func (t *draft) mayGo(c *candidate) int { return min(t.releasable(c), c.wave.places-c.granted) }

// addDemand adds the cost of a candidate to the demand of its accounts, or takes it off again if times is -1.
func (t *draft) addDemand(c *candidate, times core.Units) {
	for i := range c.charges {
		charge := &c.charges[i]
		charge.account.tally.demand.Held += times * c.need(charge, c.stillHeld+max(c.More, 0))
	}
}

// allowed returns what a class could spend when the turn began.
func (t *draft) allowed(a *account, class core.Class) allowance {
	tally := &a.tally
	for _, known := range tally.allowances {
		if known.class == class {
			return known
		}
	}
	tally.allowances = append(tally.allowances, allowance{
		class: class, units: a.tally.ledger.Available(t.now, class, tally.demand), ceiling: a.tally.ledger.Most(class, tally.demand),
	})
	return tally.allowances[len(tally.allowances)-1]
}

// free returns what a class may still spend in this turn.
func (t *draft) free(a *account, class core.Class) core.Units {
	return t.allowed(a, class).units - a.tally.used
}

// freeFor is free for a pull of that price. A pull that could never fit beside the reserve may use the reserve.
func (t *draft) freeFor(a *account, class core.Class, units core.Units) core.Units {
	if a.tally.usable && units > t.allowed(a, class).ceiling {
		class = core.ClassNodeCritical
	}
	return t.free(a, class)
}

// release notes that n pods of a candidate go, and what they may cost.
func (t *draft) release(c *candidate, n int, reason core.Reason) {
	if n <= 0 {
		return
	}
	index := t.releaseIndex(c, reason)
	r := &t.decision.Releases[index]
	for _, cost := range c.costOf(n) {
		t.engine.accounts[cost.Account].tally.used += cost.Units
		r.Cost = addCost(r.Cost, cost)
	}
	r.Count += n
	if named := min(n, len(c.firstInLine)); named > 0 {
		if !c.Pinned {
			r.Pods = append(r.Pods, ids(c.firstInLine[:named])...)
		}
		c.firstInLine = c.firstInLine[named:]
	}
	c.roomTakers += n
	c.granted += n
	c.stillHeld -= n
	switch {
	case c.nextSeat != nil:
		c.nextSeat.release = index
		t.promisedNodes = append(t.promisedNodes, c.nextSeat.node)
		c.nextSeat.node.promised = c.nextSeat.node.promised.Plus(Spare{Pods: 1, Size: c.Size}, 1)
		c.seated++
		c.seats.take(c.nextSeat)
	case c.Pinned:
		r.Pods = append(r.Pods, ids(c.heldNodes.next)...)
		c.heldNodes.removeNext()
	}
}

// releaseIndex returns the index of the Release that the next pods of a candidate belong to, and adds one if needed.
// Pods that go for the same Reason share a Release, unless they are named or have a place on another node. Held nodes
// are always named.
func (t *draft) releaseIndex(c *candidate, reason core.Reason) int {
	if len(c.firstInLine) > 0 {
		reason = core.Override
	}
	sameNaming := func(r *Release) bool { return (len(r.Pods) > 0) == (len(c.firstInLine) > 0) }
	next, index := Release{Group: c.ID, Reason: reason, Nodes: c.wave.nodes}, -1
	if c.nextSeat != nil {
		next.Node, next.Only, index = c.nextSeat.node.ID, c.nominatesNext(), c.nextSeat.release
		if index >= 0 && (!sameNaming(&t.decision.Releases[index]) || t.decision.Releases[index].Only != next.Only) {
			index = -1
		}
		switch c.Lane {
		case LaneRollback:
			next.Reason = core.Rollback
		case LaneRepair:
			next.Reason = core.Repair
		}
	} else if i := slices.IndexFunc(c.releases, func(i int) bool {
		r := &t.decision.Releases[i]
		sameReason := r.Reason == reason && r.Node == ""
		return sameReason && (c.Pinned || sameNaming(r))
	}); i >= 0 {
		index = c.releases[i]
	}
	if index < 0 {
		index = len(t.decision.Releases)
		c.releases, t.decision.Releases = append(c.releases, index), append(t.decision.Releases, next)
	}
	return index
}

// updateRoom takes the pods that this turn released off the room that is left for a candidate.
func (t *draft) updateRoom(c *candidate) {
	if !t.engine.growing || !c.grows() {
		return
	}
	room := t.engine.roomFor(c.group)
	for i := range c.charges {
		c.charges[i].Room = room
	}
}

// maxSleep bounds the wake while something is held, so that a lost event costs little. minSleep keeps a wake that is
// due already from repeating at once.
const (
	maxSleep = 20 * time.Second
	minSleep = time.Second
)

// wakeAt asks for a decision at a time when more pods may go.
func (t *draft) wakeAt(when time.Time) {
	t.moreAt = quota.Earlier(t.moreAt, when)
	t.lookAgain(when)
}

// lookAgain asks for a decision at a time when more may be known.
func (t *draft) lookAgain(when time.Time) {
	t.decision.Wake = quota.Earlier(t.decision.Wake, quota.Later(t.now.Add(minSleep), when))
}

// costOf returns the most that n more pods may cost, sorted by account. The next call overwrites the result.
func (c *candidate) costOf(n int) []Cost {
	c.costs = c.costs[:0]
	switch {
	case c.nextSeat != nil, c.heldNodes != nil && c.heldNodes.next != nil:
		c.costs = append(c.costs, c.nextCost...)
	default:
		for i := range c.charges {
			if units := c.charges[i].More(c.unboundPods+c.granted-c.seated, n); units > 0 {
				c.costs = addCost(c.costs, Cost{c.charges[i].Account, units})
			}
		}
	}
	return c.costs
}

// addCost adds a cost to a list that is sorted by account.
func addCost(costs []Cost, c Cost) []Cost {
	i, found := slices.BinarySearchFunc(costs, c.Account, func(k Cost, id core.AccountID) int { return cmp.Compare(k.Account, id) })
	if found {
		costs[i].Units += c.Units
		return costs
	}
	return slices.Insert(costs, i, c)
}

// need returns what that many more pods may cost for one image.
func (c *candidate) need(charge *charge, pods int) core.Units {
	if c.seats == nil || c.noSeats {
		charge := charge.Ask
		if slices.Contains(c.seedImages, charge.Image) { // one node pulls for all
			charge.Cold = 1
			charge.Grows = false
			charge.EachPod = false
		}
		return charge.More(c.unboundPods+c.granted-c.seated, pods)
	}
	if !charge.Pulls() {
		return 0
	}
	return core.Units(min(c.seats.newPulls, pods)) * charge.Price
}

func (c *candidate) grows() bool {
	return slices.ContainsFunc(c.charges, func(charge charge) bool { return charge.Grows })
}

// costsNothing reports whether n more pods need no pull, or none that an account charges.
func (c *candidate) costsNothing(n int) bool {
	return len(c.seedImages) == 0 && !c.hasFreePull() && len(c.costOf(n)) == 0
}

// freeReason is the Reason for pods that cost nothing.
func (c *candidate) freeReason() core.Reason {
	if !c.isPaced() {
		return core.NoBudget
	}
	return core.Warm
}

// hasFreePull reports whether a pull should cost nothing because a mirror answers it. It still counts as a pull: a
// wave bounds it, and a person may have paused its account.
func (c *candidate) hasFreePull() bool {
	return slices.ContainsFunc(c.charges, func(a charge) bool { return a.Pulls() && a.Price == 0 })
}

// allPullsFree reports whether no pull costs anything. The pods may then go anywhere.
func (c *candidate) allPullsFree() bool {
	return !slices.ContainsFunc(c.charges, func(a charge) bool { return a.Pulls() && a.Price > 0 })
}

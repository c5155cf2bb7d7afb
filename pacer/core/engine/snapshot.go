package engine

import (
	"math"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
	"github.com/pullpace/pace/pacer/core/engine/internal/learner"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
	"github.com/pullpace/pace/pacer/core/engine/internal/supply"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

const (
	// newFor is how long a node counts as new, and replacingFor how long after the last node left others may follow.
	newFor       = 24 * time.Hour
	replacingFor = time.Hour
	// rememberFor is how long a revision without pods is remembered as failing.
	rememberFor = time.Hour
)

// snapshot is the engine as of one moment. It reads the cluster, and has its own copy of everything that time or a decision
// changes: ledgers, circuit breakers, and the capacity that released pods take.
type snapshot struct {
	cluster *cluster
	prices  prices
	now     time.Time

	accounts     []accountState                  // by account index
	breakerOpen  bool                            // the circuit breaker of at least one account is open
	boundsPulls  bool                            // at least one account has a bound on pulls in flight
	revisions    map[*revision]*feedback.Breaker // the breakers of revisions that were not closed before
	avoided      bitset.Set                      // the nodes whose circuit breaker is open
	leavesBefore time.Time                       // nodes made before that are being replaced; zero: none are

	promised   []Spare // by node index: the capacity that released pods take
	promisedOn []int   // the indexes where that is not zero

	sent       []sentPod              // those of the released pods that a Separation concerns
	neighbours map[*group]*neighbours // cache; see neighboursOf
}

// accountState is an account in a snapshot.
type accountState struct {
	account *account
	// ledger and breaker are copies, brought up to now.
	ledger  quota.Ledger
	breaker feedback.Breaker
	supply  supply.Estimate

	seriesSince stamp.Time // cache; see continuesSeries

	unlimited   bool       // nothing is held for it
	opened      bool       // its limit cannot be read any more: pods start one by one
	usable      bool       // there is a probe result to decide by
	ceiling     core.Units // the most that the account can ever have
	contested   bool       // others take each unit as it comes back: only trying gets one
	unexplained bool       // the account is said to be empty, and only trying tells whether it is

	learned  *feedback.LearnedLimit // nil: nothing is measured
	stalled  bool                   // many nodes get few bytes, as stall describes
	stall    learner.Stall
	stallsAt time.Time // when to look for that again

	hasFreePulls bool // some pulls may cost nothing

	heads      quota.HeadOutlook // see headOutlook
	headsKnown bool

	trialServed   bool      // the registry serves the pod that was tried last
	trialServedAt time.Time // since when

	// A cycle finds these before it releases anything.
	demand      quota.Demand
	ofPods      supply.Demand // the part of it that is not for pre-pulls, which pods need not wait for
	ofStarts    core.Units    // the part of ofPods that is for starts with imagePullPolicy Always
	onNewNodes  core.Units    // what of the demand and of the reservations is for nodes that do not exist yet, and so is an upper bound
	awaited     bool          // something waits for it
	short       bool          // it will not soon have the units for all that is held
	guessed     bool          // the demand includes pulls whose price is a guess
	freeAtStart core.Units    // what the most urgent class may spend
	allowances  []allowance   // what each class may spend, as far as it was asked

	// These change as the cycle releases pods.
	used          core.Units    // what the cycle gave away
	scattered     core.Units    // what of that is for pods that preempt on any node, which no plan foresaw
	pullsToStart  int           // the pulls that pods without a node may begin, released ones included
	startsToCome  int           // the same for the starts to which a measured rate applies
	pullsRunning  int           // see pullsInFlight; -1: not counted yet
	delayed       *delayedPulls // see delayedPullsOf; nil: not counted yet
	keptForRest   core.Units    // what Release.Rest has promised to pods that are still to come
	keptForZones  core.Units    // what pods need whose zones must stay even, and whose nodes were requested
	blocked       bool          // a group waits for its units: those behind it must leave them
	blockedByNode bool          // that group is held nodes
	forced        bool          // a pod was released without quota
	trialGoes     bool          // the pod was released that the circuit breaker tries
	fromPeers     int           // how many pulls other nodes will serve
	peersProven   bool          // other nodes were seen to serve some
	unitsToCome   core.Units    // what pods may cost that are still to be created
	toComeKnown   bool

	outlook quota.Outlook // of the ledger after all releases; set only if pods were held

	// These grow as the cycle explains its holds.
	podsAhead  int         // how many of the pods looked at so far wait for it
	unitsAhead core.Units  // what they may cost, with the pods that are still to come with them
	forecast   quota.Range // when the last of them starts
	// prePullsInWaves is how many of those pods are pre-pulls that only wait for other nodes of their rollout.
	prePullsInWaves int
}

// allowance is what a class may spend now, and the most that it ever may.
type allowance struct {
	class          core.Class
	units, ceiling core.Units
}

// take makes s a snapshot of the cluster, and reuses its memory. Without an estimate, the ledgers are taken as they are.
func (s *snapshot) take(c *cluster, b *breakers, now time.Time, unbound *estimate) {
	for _, i := range s.promisedOn {
		s.promised[i] = Spare{}
	}
	*s = snapshot{
		cluster:    c,
		prices:     c.pricesAt(now),
		now:        now,
		accounts:   slices.Grow(s.accounts[:0], len(c.accountList))[:len(c.accountList)],
		promised:   s.promised,
		promisedOn: s.promisedOn[:0],
	}
	for _, a := range c.accountList {
		expected := accountEstimate{units: a.booked}
		if unbound != nil {
			expected = unbound.accounts[a.index]
		}
		s.takeAccount(a, expected)
	}
	for _, r := range b.openRevisions {
		s.takeRevision(r)
	}
	for _, n := range b.failingNodes {
		if !n.breaker.Closed() && now.Before(n.breaker.Until) && c.nodes.exists(n) {
			s.avoided.Add(n.index)
		}
	}
	if now.Sub(c.nodes.lastGone) < replacingFor && now.Sub(c.nodes.newestMade) < newFor {
		s.leavesBefore = now.Add(-newFor)
	}
}

// noteWaiting tells the ledger whether something waits for it, which decides whether only trying gets a unit.
func (a *accountState) noteWaiting(now time.Time) {
	a.ledger.Asked(now, a.awaited)
	a.contested = a.ledger.Contested(now)
	a.unexplained = a.ledger.Unexplained(now)
}

// soonEnough is how long pods wait at most for units in place of another way to start.
const soonEnough = time.Minute

// waitOf returns how long pods of a group would wait behind a demand. A measured limit may apply to one namespace only.
func (a *accountState) waitOf(g *group, d supply.Demand) time.Duration {
	if a.supply.State == supply.Congested && !limitApplies(a.learned, g) {
		return 0
	}
	return a.supply.Wait(d)
}

// isBusy reports whether something waited for an account in the last decision, or its circuit breaker is open. After a 429, the
// successor of a throttled pod may be the pull that the breaker tries, since nobody else may want one.
func isBusy(a *account) bool {
	triesAgain := a.breaker.State == feedback.Trying && a.breaker.Cause.Class == feedback.Throttled
	return a.Paused || a.awaited || (!a.breaker.Closed() && !triesAgain)
}

// comeWithin reports whether an account gets that many more units within some time.
func (s *snapshot) comeWithin(a *accountState, units core.Units, wait time.Duration) bool {
	return !a.ledger.Expected(s.now, units).To.After(s.now.Add(wait))
}

func (s *snapshot) takeAccount(a *account, unbound accountEstimate) {
	state := s.of(a)
	*state = accountState{
		account:       a,
		ledger:        a.ledgerWith(unbound.units),
		breaker:       a.breaker,
		unlimited:     a.ledger.Unlimited(s.now),
		opened:        a.ledger.Opened(s.now),
		usable:        a.ledger.Usable(s.now),
		ceiling:       math.MaxInt64,
		trialServedAt: s.cluster.trialServedAt(a),
		allowances:    state.allowances[:0],
		pullsToStart:  unbound.pulls,
		startsToCome:  unbound.starts,
		pullsRunning:  -1,
		onNewNodes:    unbound.onNewNodes,
	}
	state.hasFreePulls = a.ledger.HasFreePulls() || len(s.cluster.images.exemptions) > 0
	state.learned = a.learnedLimit(s.now)
	state.stall, state.stalled, state.stallsAt = s.cluster.findStall(s.now, a)
	if state.stalled && state.learned == nil {
		state.learned = &feedback.LearnedLimit{
			Strain: feedback.StrainSlow, Since: s.now, Last: s.now, OnlyFor: state.stall.OnlyFor, Busy: state.stall.Took, BytesPerSecond: state.stall.BytesPerSecond,
		}
	}
	if a.ledger.Shares() {
		state.fromPeers, state.peersProven = a.ledger.Sharing()
		state.fromPeers += unbound.fromPeers
	}
	state.trialServed = !state.trialServedAt.IsZero() && !s.now.Before(state.trialServedAt)
	if state.trialServed {
		state.breaker.Succeed(s.now)
	}
	state.breaker.Cycle(s.now, a.headTells(s.now))
	s.breakerOpen = s.breakerOpen || !state.breaker.Closed()
	if state.usable && state.ledger.Limit() > 0 {
		state.ceiling = state.ledger.Ceiling()
	}
	state.supply = supply.New(supply.Evidence{
		Now: s.now, History: &a.history, Ledger: &state.ledger, Breaker: &state.breaker, Learner: &a.learner, Learned: state.learned,
		Stalled: state.stalled, DetectsOutages: a.Learn, MaxInFlight: a.MaxInFlight,
		Queued: unbound.pulls + len(a.pulls), PullingNodes: a.pullingNodes, ManyPulls: s.cluster.manyPulls(),
	})
	s.boundsPulls = s.boundsPulls || state.supply.MaxInFlight > 0
}

func (s *snapshot) takeRevision(r *revision) {
	breaker := new(r.breaker)
	breaker.Cycle(s.now, false)
	isForgotten := len(r.groups) == 0 && s.now.Sub(breaker.Since) >= rememberFor
	if isOver := r.unproven && len(r.groups) > 0 && !r.rollsOut(); isForgotten || isOver {
		breaker.Close(s.now)
	}
	if s.revisions == nil {
		s.revisions = map[*revision]*feedback.Breaker{}
	}
	s.revisions[r] = breaker
}

func (s *snapshot) of(a *account) *accountState { return &s.accounts[a.index] }

// named returns the state of an account, or nil if there is no such account.
func (s *snapshot) named(id core.AccountID) *accountState {
	if a := s.cluster.accounts[id]; a != nil {
		return s.of(a)
	}
	return nil
}

// openBreakerOf returns the circuit breaker of a revision, or nil if it is closed.
func (s *snapshot) openBreakerOf(r *revision) *feedback.Breaker {
	if breaker := s.revisions[r]; breaker != nil && !breaker.Closed() {
		return breaker
	}
	return nil
}

// allowed returns what a class could spend when the cycle began.
func (s *snapshot) allowed(a *accountState, class core.Class) allowance {
	for _, known := range a.allowances {
		if known.class == class {
			return known
		}
	}
	found := allowance{class: class, units: a.ledger.Available(s.now, class, a.demand), ceiling: a.ledger.Most(class, a.demand)}
	a.allowances = append(a.allowances, found)
	return found
}

// free returns what a class may still spend.
func (s *snapshot) free(a *accountState, class core.Class) core.Units {
	return s.allowed(a, class).units - a.used
}

// pullsInFlight counts the pulls of an account that run or are about to begin.
func (s *snapshot) pullsInFlight(a *accountState) int {
	if a.pullsRunning < 0 {
		rule := slotRule{countsFor: longestStall}
		if a.learned != nil && a.learned.Strain != feedback.StrainSlow {
			rule.countsFor = a.account.learner.CountsFor()
		}
		if a.learned != nil && a.learned.OnlyFor != "" && a.account.MaxInFlight == 0 {
			rule.onlyFor = a.learned.OnlyFor
			rule.strain = a.learned.Strain
		}
		a.pullsRunning = s.cluster.countSlots(s.prices.now, a.account, rule)
	}
	return a.pullsRunning + a.pullsToStart
}

// delayedPulls counts the pulls that have lost their slot and may still begin.
type delayedPulls struct {
	byRevision  map[*revision]int
	byNamespace map[string]int
}

// delayedPullsOf returns how many such pulls count against a declared bound for the pods of a group: all of their own revision,
// which will begin as late as theirs, or those of their namespace beyond the bound. Other namespaces never wait for them.
//
// Example: the bound is 2, and sandboxes take a minute. One Deployment has 2 pulls at once, and a whole namespace at most 4.
func (s *snapshot) delayedPullsOf(a *accountState, g *group) int {
	if a.account.MaxInFlight == 0 {
		return 0
	}
	if a.delayed == nil {
		a.delayed = &delayedPulls{byRevision: map[*revision]int{}, byNamespace: map[string]int{}}
		for _, expected := range a.account.pulls {
			if owner := expected.pods[0].group.Get(); owner != nil && expected.isDelayed(s.prices.now) {
				a.delayed.byRevision[owner.revision]++
				a.delayed.byNamespace[owner.Namespace]++
			}
		}
	}
	return max(a.delayed.byRevision[g.revision], a.delayed.byNamespace[g.Namespace]-a.account.MaxInFlight)
}

// limitsNewNodes reports whether it matters how many nodes pull an image. Behind a mirror it does not.
func (a *accountState) limitsNewNodes() bool {
	return a.supply.State != supply.Healthy && !a.ledger.Shares()
}

// needsTrying reports whether only a pod that tries finds out if the account has quota.
func (a *accountState) needsTrying() bool { return a.opened || a.contested || a.unexplained }

// avoids reports whether the circuit breaker of a node is open.
func (s *snapshot) avoids(n *node) bool { return s.avoided.Has(n.index) && s.cluster.nodes.exists(n) }

// usable reports whether pods may be sent to a node.
func (s *snapshot) usable(n *node) bool { return !n.Coming && !s.avoided.Has(n.index) }

// pullsWithoutQuota reports whether a node's pull for a group is going to be throttled. The kubelet shows that only seconds later.
func (s *snapshot) pullsWithoutQuota(g *group, n *node) bool {
	return slices.ContainsFunc(n.pulls, func(p *pull) bool {
		if !p.unpaid || p.over || g.use(p.key.image) == nil {
			return false
		}
		return p.key.account.ledger.Exhausted(s.now) && s.prices.price(p.key.image, p.key.account) > 0
	})
}

// leaves reports whether a node will probably be replaced soon. A pod there would have to move again.
func (s *snapshot) leaves(n *node) bool {
	return !s.leavesBefore.IsZero() && n.Created.Before(s.leavesBefore)
}

// hasSuccessor reports whether nodes are being replaced, and one of a set stays. Else its old nodes are as good as any.
func (s *snapshot) hasSuccessor(set bitset.Set) bool {
	if s.leavesBefore.IsZero() {
		return false
	}
	for n := range s.cluster.nodes.each(set) {
		if !s.leaves(n) {
			return true
		}
	}
	return false
}

// promise takes the capacity for one released pod off a node.
func (s *snapshot) promise(n *node, size Size) {
	if missing := len(s.cluster.nodes.byIndex) - len(s.promised); missing > 0 {
		s.promised = append(s.promised, make([]Spare, missing)...)
	}
	s.promised[n.index] = s.promised[n.index].Plus(Spare{Pods: 1, Size: size}, 1)
	s.promisedOn = append(s.promisedOn, n.index)
}

// send notes that a released pod of a group goes to a node.
func (s *snapshot) send(g *group, n *node) {
	s.promise(n, g.Size)
	if g.isSeparated() {
		s.sent = append(s.sent, sentPod{group: g, node: n})
	}
}

// neighboursOf returns what other pods leave to those of a group, released ones included.
func (s *snapshot) neighboursOf(g *group) *neighbours {
	found := s.neighbours[g]
	if found == nil {
		if s.neighbours == nil {
			s.neighbours = map[*group]*neighbours{}
		}
		found = s.cluster.topologyOf(g).neighboursOf(g)
		s.neighbours[g] = found
	}
	if found.sent < len(s.sent) {
		found.catchUp(s.sent)
	}
	return found
}

// podsComingTo returns how many pods are on their way to a node, released ones included.
func (s *snapshot) podsComingTo(n *node) int {
	if len(s.promisedOn) == 0 {
		return n.inbound.Pods
	}
	return n.inbound.Pods + s.promised[n.index].Pods
}

// spareOn returns the capacity of a node after the pods on their way there.
func (s *snapshot) spareOn(n *node) Spare {
	left := Spare{Pods: n.spare.Pods - n.inbound.Pods}
	left.MilliCPU = n.spare.MilliCPU - n.inbound.MilliCPU
	left.Memory = n.spare.Memory - n.inbound.Memory
	if len(s.promisedOn) > 0 {
		left = left.Plus(s.promised[n.index], -1)
	}
	return left
}

// takes returns how many more pods of a size fit on a node.
func (s *snapshot) takes(n *node, size Size) int {
	if n.spare.Pods <= n.inbound.Pods { // most nodes are full
		return 0
	}
	return s.spareOn(n).Takes(size)
}

// capacityOn returns how many more pods of a group fit on a node that has that many of its workload.
func (s *snapshot) capacityOn(g *group, n *node, pods int) int {
	return s.withinRules(g, n, pods, s.takes(n, g.Size))
}

// withinRules returns how much of some capacity on such a node the rules of all pods let those of a group use.
func (s *snapshot) withinRules(g *group, n *node, pods, capacity int) int {
	if g.keepsApart() {
		capacity = min(capacity, 1-max(pods, g.revision.owner.siblingsOn(n)))
	}
	if g.Follow != nil && g.Follow.PerNode > 0 {
		capacity = min(capacity, g.Follow.PerNode-pods)
	}
	if capacity > 0 && g.isSeparated() {
		capacity = min(capacity, s.neighboursOf(g).capacityOn(n, pods))
	}
	return capacity
}

// zonesWithCapacity returns the numbers of the zones in which one more pod of a group fits, without some nodes.
func (s *snapshot) zonesWithCapacity(g *group, except bitset.Set) (zones bitset.Set) {
	withCapacity := s.cluster.nodesWithCapacity(g.Pool, g.Size).all
	for n := range s.cluster.nodes.eachOf(withCapacity, withCapacity, except) {
		if !zones.Has(n.zoneNumber) && s.takes(n, g.Size) > 0 {
			zones.Add(n.zoneNumber)
		}
	}
	return zones
}

// hasZoneWithLessCapacity reports whether some zone takes pods of a group, but fewer than that many.
func (s *snapshot) hasZoneWithLessCapacity(g *group, pods int) bool {
	capacity := make([]int, len(s.cluster.nodes.zoneNumbers))
	for n := range s.cluster.nodes.each(s.cluster.nodesWithCapacity(g.Pool, g.Size).all) {
		if capacity[n.zoneNumber] < pods && s.usable(n) {
			capacity[n.zoneNumber] += min(s.takes(n, g.Size), pods)
		}
	}
	return slices.ContainsFunc(capacity, func(places int) bool { return places > 0 && places < pods })
}

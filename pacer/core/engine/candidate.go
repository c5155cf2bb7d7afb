package engine

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
	"github.com/pullpace/pace/pacer/core/engine/internal/placement"
	"github.com/pullpace/pace/pacer/core/engine/internal/scaleup"
)

// candidate is a group with held pods, as a cycle sees it.
type candidate struct {
	group       *group
	index       int             // its place among the candidates, sorted by id
	charges     []charge        // what its pods may cost, wherever they land
	accounts    []*accountState // the accounts that it needs units from
	unboundPods int             // how many of its pods were released and may land on any node
	wave        wave
	firstInLine []*pod // the pods that a person put first, while these are served

	stillHeld int   // how many pods this cycle has not released
	granted   int   // how many it has
	paid      int   // how many of those needed units
	allowed   int   // how many more the constraints allowed when they were last asked
	releases  []int // where the released ones are in the decision

	// aged and unitsPerPod order the candidates; see rank.
	aged        bool
	unitsPerPod float64
	lacksPod    bool // see group.lacksPod
	small       bool // it awaits new nodes, and needs few of their pulls

	throttledNodes bitset.Set // where the HEAD of its pods would be throttled when the cycle began

	gainIfSpread time.Duration // what packing would save if the scheduler chose the nodes of all held pods

	heldNodes *heldNodes // set if the group is pinned

	// targets are the nodes for pods that follow their image; nil: the scheduler chooses.
	targets           *targets
	packing           placement.Packing // set with targets
	targetMemory      *targets
	scaleUp           *growingPool    // set if its pods stay gated until new nodes are there; see findGrowth
	lacksCapacity     bool            // the open nodes do not take its pods and those that compete with them
	nodesFor          int             // see Hold.NodesFor
	needsOnlyCapacity bool            // see Hold.Rest
	narrowed          bool            // see cycle.narrow
	unpacked          bool            // see Release.Unpacked
	early             bool            // see Release.Early
	noColdNode        bool            // no node that would have to pull has capacity
	noTargets         bool            // no node at all has: the scheduler may find one
	placesKept        int             // how many pods have a place, and follow once their siblings are bound; see keepPlace
	toPreempt         int             // how many pods need no new node, because they preempt once they have quota
	pullsKept         int             // how many of those places are on nodes that have yet to pull
	placed            int             // how many pods got a node
	next              *placement.Node // the node of the next pod
	releaseTo         map[int]int     // by node index, the Release that goes there
	awaitsStartRate   bool            // a measured rate of starts has held a pod
	awaitsReading     bool            // a new probe result is to tell where these repairs go

	seedImages []core.Image // the images that one node pulls first, for the others
	peerImages []core.Image // the images that other nodes serve, to some nodes at a time

	nextPulls []Pull // what the pod on next pulls, or the held nodes that are released next
	costs     []Cost // see costOf

	// reason and blockedOn say why the rest is held.
	reason    core.Reason
	blockedOn core.AccountID
}

// wave is how many more pods of a group may be released now, why not more, and to which nodes.
type wave struct {
	places int
	reason core.Reason
	nodes  []core.NodeID
	// pulls is how many more nodes may begin to pull, for pods that follow their image. Only the canary then bounds places,
	// because pods that share a node are one pull.
	pulls int
}

// growingPool is a pool in a scale-up, as a cycle sees it.
type growingPool struct {
	record  ScaleUp // as of the last decision, until askForNodes
	seen    scaleup.Observation
	waiting []*candidate // those that await its nodes, in the order of release
}

func (c *candidate) awaitsNodes() bool { return c.scaleUp != nil }

// expectsNodes reports whether it is worth waiting for nodes that are on their way. Pods that all have capacity do not wait for a node that
// is coming for others.
func (c *candidate) expectsNodes() bool {
	return c.awaitsNodes() && c.lacksCapacity && c.scaleUp.seen.Coming && !c.scaleUp.record.ReleasesMarked()
}

// hasNextNodes reports whether the nodes are chosen on which the next pods start.
func (c *candidate) hasNextNodes() bool {
	return c.next != nil || (c.heldNodes != nil && c.heldNodes.next != nil)
}

// podsAnywhere returns how many pods were released that the scheduler may bind to any node.
func (c *candidate) podsAnywhere() int { return c.unboundPods + c.granted - c.placed }

// costOf returns the most that n more pods may cost, sorted by account. The next call overwrites the result.
func (c *candidate) costOf(n int) []Cost {
	c.costs = c.costs[:0]
	if c.hasNextNodes() {
		c.costs = addCosts(c.costs, c.nextPulls)
	}
	for i := range c.charges {
		charge := &c.charges[i]
		units := core.Units(c.startsOf(charge, n)) * charge.start.price
		if !c.hasNextNodes() {
			units += charge.ask.More(c.podsAnywhere(), n)
		}
		if units > 0 {
			c.costs = addCost(c.costs, Cost{charge.ask.Account, units})
		}
	}
	return c.costs
}

// need returns what that many more pods may cost for one image.
func (c *candidate) need(charge *charge, pods int) core.Units {
	return c.needForPulls(charge, pods) + core.Units(c.plannedStarts(charge, pods))*charge.start.price
}

// needForPulls is the part of need that is not for starts.
func (c *candidate) needForPulls(charge *charge, pods int) core.Units {
	if c.targets != nil && !c.noTargets {
		if !charge.ask.Pulls() {
			return 0
		}
		return core.Units(min(c.targets.plan.Pulls, pods)) * charge.ask.Price
	}
	ask := charge.ask
	if slices.Contains(c.seedImages, ask.Image) { // one node pulls for all
		ask.Cold = 1
		ask.Grows = false
		ask.EachPod = false
	}
	return ask.More(c.podsAnywhere(), pods)
}

// startsOf returns how many starts n more pods of a candidate may cause for one image.
func (c *candidate) startsOf(charge *charge, n int) int {
	if !charge.start.counts() || c.next == nil {
		return charge.startsFor(c.podsAnywhere(), n)
	}
	u := charge.start.use
	node := c.targets.node(c.next)
	pulls := slices.ContainsFunc(c.nextPulls, func(pull Pull) bool { return pull.Image == u.image })
	switch {
	case u.accountOn(node) != charge.account:
		return 0
	case pulls || (!u.always && u.presentOn(node)):
		return charge.start.repeatsOf(n)
	}
	return n + charge.start.repeatsOf(n)
}

// hasStarts reports whether n more pods of a candidate may cause a start that counts against a limit.
func (c *candidate) hasStarts(n int) bool {
	for i := range c.charges {
		if c.startsOf(&c.charges[i], n) > 0 {
			return true
		}
	}
	return false
}

// plannedStarts returns how many starts that many more pods of a candidate will cause for one image. Pods that follow their image
// wait for the end of a pull rather than join it.
func (c *candidate) plannedStarts(charge *charge, pods int) int {
	switch {
	case c.targets == nil || c.noTargets:
		return charge.startsFor(c.podsAnywhere(), pods)
	case charge.start.counts() && charge.start.use.always:
		return max(0, pods-c.targets.plan.Pulls) + charge.start.repeatsOf(pods)
	}
	return 0
}

// podsWanted returns how many pods are held or still to be created.
func (c *candidate) podsWanted() int { return c.stillHeld + c.group.podsToCome() }

// pullsFrom reports whether a pod may cause a pull that an account pays for.
func (c *candidate) pullsFrom(a *account) bool {
	return slices.ContainsFunc(c.charges, func(charge charge) bool { return charge.account == a && charge.ask.Pulls() })
}

func (c *candidate) grows() bool {
	return slices.ContainsFunc(c.charges, func(charge charge) bool { return charge.ask.Grows })
}

// costsNothing reports whether n more pods need no pull and no start, or none that counts against a limit.
func (c *candidate) costsNothing(n int) bool {
	return len(c.seedImages) == 0 && !c.hasFreePull() && len(c.costOf(n)) == 0 && !c.hasStarts(n)
}

// freeReason is the Reason for pods that cost nothing.
func (c *candidate) freeReason() core.Reason {
	if !c.group.isPaced() {
		return core.NoBudget
	}
	return core.Warm
}

// hasFreePull reports whether a pull should cost nothing because a mirror answers it. It still counts as a pull: a
// wave bounds it, and a person may have paused its account.
func (c *candidate) hasFreePull() bool {
	return slices.ContainsFunc(c.charges, func(charge charge) bool { return charge.ask.Pulls() && charge.ask.Price == 0 })
}

// allPullsFree reports whether no pull costs anything. The pods may then go anywhere.
func (c *candidate) allPullsFree() bool {
	return !slices.ContainsFunc(c.charges, func(charge charge) bool { return charge.ask.Pulls() && charge.ask.Price > 0 })
}

// hold notes why the remaining pods wait.
func (c *candidate) hold(reason core.Reason, account core.AccountID) {
	c.reason = reason
	c.blockedOn = account
}

package engine

import (
	"math"
	"time"
)

// Pods that share a node share its pull. That saves a wait, and costs spread. One comparison of gain and price decides how
// many pods of a workload may share a node: for held pods, for repairs, and for pods that are rescued by an eviction.
//
// The gain is the wait that the supply model expects; see gain.go. The price is also a time: the shortest wait that is worth avoiding.

const (
	// priceOfTransient applies to the pods of Jobs. No Service depends on their spread, and they end.
	priceOfTransient = 2 * time.Second
	// priceOfWideSpread applies where little spread is lost, and nothing has to be undone. A shorter wait is within the spread of pull times anyway.
	priceOfWideSpread = 15 * time.Second
	// priceOfMissingPod applies to a pod that serves nobody until it starts, and is restarted once to undo the packing.
	priceOfMissingPod = 30 * time.Second
	// priceOfRollout is higher, because the old pods serve meanwhile.
	priceOfRollout = time.Minute
	// priceOfLasting applies if the pods stay until their next rollout.
	priceOfLasting = 10 * time.Minute
	// neverWorthIt is higher than any wait.
	neverWorthIt = time.Duration(math.MaxInt64)
)

// fewestNodes is how many nodes a workload gets when units are scarce: if one fails, the other still serves.
const fewestNodes = 2

// soundOnOneNode returns how many pods of a workload may share a node without need for rebalancing. The loss of that node
// never takes more than a default rolling update does, which is a quarter.
//
// Example: up to 7 pods get a node each. 8 pods may stand in pairs, 16 in fours, 50 in sevens, and 200 in fourteens.
func soundOnOneNode(g *group, pods int) int {
	sound := min(pods/4, int(math.Sqrt(float64(pods))))
	return max(1, min(sound, perNode(pods, g.Follow.MinNodes)))
}

// wideOnOneNode returns how many pods of a workload may share a node to save even a short wait. That is fewer than a sound spread
// allows, because a few more pulls cost less than restarts do.
//
// Example: 8 pods may stand in pairs, 50 in fives, and 200 in tens.
func wideOnOneNode(g *group, pods int) int {
	return max(1, min(int(math.Sqrt(float64(pods)/2)), soundOnOneNode(g, pods)))
}

// perNode returns how many pods the fullest of some nodes has at least.
func perNode(pods, nodes int) int { return (pods + max(nodes, 1) - 1) / max(nodes, 1) }

// packing is what the price of packing one group depends on.
type packing struct {
	group *group
	pods  int // how many its revision will have
	// rollsOut says that pods of another revision still serve.
	rollsOut bool
	// lasting says that Pace cannot evict the pods to spread them again.
	lasting bool
	// blocksOthers says that other pods of the workload may be missing for as long as one waits. Then even lasting packing on one
	// node is better than a long wait.
	blocksOthers bool
}

// packingOf describes a group that can be placed.
func (c *cluster) packingOf(g *group, cannotEvict bool) packing {
	p := packing{group: g, pods: g.revision.size()}
	p.lasting = g.Follow.Lasting || cannotEvict || c.rebalancingOf(g.revision).GaveUp()
	p.rollsOut = g.Lane == LaneNormal && !g.Follow.Transient && c.servesElsewhere(g.revision)
	p.blocksOthers = g.Owner.Ordered && !c.servesElsewhere(g.revision)
	return p
}

// price returns the shortest wait for which that many of the pods may share a node.
func (p packing) price(together int) time.Duration {
	g := p.group
	switch {
	case together <= 1:
		return 0
	case g.Owner.NeverPack:
		return neverWorthIt
	case g.Follow.Transient:
		return priceOfTransient
	case (p.rollsOut || (p.lasting && !p.blocksOthers)) && together >= p.pods && g.Follow.MinNodes >= fewestNodes:
		return neverWorthIt
	}
	price := priceOfMissingPod
	switch {
	case together <= wideOnOneNode(g, p.pods):
		price = priceOfWideSpread
	case p.lasting:
		price = priceOfLasting
	case p.rollsOut:
		price = priceOfRollout
	}
	if 2*together > p.pods { // the loss of one node would take most of them
		price *= 2
	}
	if g.Follow.PrefersApart {
		price *= 2
	}
	return price
}

// concentrates reports whether that many pods on one node need to be spread again.
func (p packing) concentrates(together int) bool {
	return !p.group.Follow.Transient && together > soundOnOneNode(p.group, p.pods)
}

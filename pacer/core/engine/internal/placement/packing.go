package placement

import (
	"math"
	"time"
)

// Pods that share a node share its pull. That saves a wait, and costs spread. The price of packing is a time too: the shortest wait
// that is worth avoiding.
const (
	// PriceOfTransient applies to the pods of Jobs. No Service depends on their spread, and they end.
	PriceOfTransient = 2 * time.Second
	// PriceOfSoundSpread applies where nothing has to be undone. A shorter wait is within the spread of pull times anyway.
	PriceOfSoundSpread = 15 * time.Second
	// PriceOfMissingPod applies to a pod that serves nobody until it starts, and is restarted once to undo the packing.
	PriceOfMissingPod = 30 * time.Second
	// priceOfRollout is higher, because the old pods serve meanwhile.
	priceOfRollout = time.Minute
	// priceOfLasting applies if the pods stay until their next rollout.
	priceOfLasting = 10 * time.Minute
	// HighestPrice applies to most of a workload whose pods prefer to be apart, and stay. Any longer wait is worth the same packing.
	HighestPrice = 4 * priceOfLasting
	// NeverWorthIt is higher than any wait.
	NeverWorthIt = time.Duration(math.MaxInt64)
)

// FewestNodes is how many nodes a workload gets when pulls are scarce: if one fails, the other still serves.
const FewestNodes = 2

// Packing is what the price of packing one workload depends on.
type Packing struct {
	Pods         int  // how many its revision will have
	MinNodes     int  // as its policy asks
	Forbidden    bool // the pods may hold data, or their owner has opted out
	Transient    bool // the pods run to completion
	PrefersApart bool // their own rules prefer different nodes or zones
	RollsOut     bool // pods of another revision still serve
	Lasting      bool // Pace cannot evict the pods to spread them again
}

// Price returns the shortest wait for which that many of the pods may share a node.
func (p Packing) Price(together int) time.Duration {
	switch {
	case together <= 1:
		return 0
	case p.Forbidden:
		return NeverWorthIt
	case p.Transient:
		return PriceOfTransient
	case (p.RollsOut || p.Lasting) && together >= p.Pods && p.MinNodes >= FewestNodes:
		return NeverWorthIt
	}
	price := PriceOfMissingPod
	switch {
	case !p.Concentrates(together):
		price = PriceOfSoundSpread
	case p.Lasting:
		price = priceOfLasting
	case p.RollsOut:
		price = priceOfRollout
	}
	if 2*together > p.Pods { // the loss of one node would take most of them
		price *= 2
	}
	if p.PrefersApart {
		price *= 2
	}
	return price
}

// Concentrates reports whether that many pods on one node need to be spread again.
func (p Packing) Concentrates(together int) bool {
	return !p.Transient && together > SoundPerNode(p.Pods, p.MinNodes)
}

// SoundPerNode returns how many pods of a workload may share a node without need for rebalancing. The loss of that node
// never takes more than a default rolling update does, which is a quarter.
//
// Example: up to 7 pods get a node each. 8 pods may stand in pairs, 16 in fours, 50 in sevens, and 200 in fourteens.
func SoundPerNode(pods, minNodes int) int {
	return max(1, min(pods/4, int(math.Sqrt(float64(pods))), PerNode(pods, minNodes)))
}

// PerNode returns how many pods the fullest of some nodes has at least.
func PerNode(pods, nodes int) int { return (pods + max(nodes, 1) - 1) / max(nodes, 1) }

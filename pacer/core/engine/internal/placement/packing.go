package placement

import (
	"math"
	"time"
)

// Pods that share a node share its pull. That saves a wait, and costs spread until the next rollout, because Pace restarts no running
// pod. The price of packing is a time too: the shortest wait that is worth avoiding.
const (
	// PriceOfTransient applies to the pods of Jobs. No Service depends on their spread, and they end.
	PriceOfTransient = 2 * time.Second
	// PriceOfSoundSpread is low, because little is lost. A shorter wait is within the spread of pull times anyway.
	PriceOfSoundSpread = 15 * time.Second
	// PriceOfConcentration applies beyond a sound spread. It is above every forecast, and is the kubelet's longest back-off.
	PriceOfConcentration = 5 * time.Minute
	// WorthAnyPacking is a wait above every price that can be paid.
	WorthAnyPacking = PriceOfConcentration + time.Second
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
}

// MostPerNode returns how many of the pods may share a node, however long they would wait otherwise.
func (p Packing) MostPerNode() int {
	switch {
	case p.Forbidden:
		return 1
	case p.Transient:
		return math.MaxInt
	case p.RollsOut:
		return SoundPerNode(p.Pods, p.MinNodes)
	}
	return max(1, PerNode(p.Pods, FewestNodes))
}

// Price returns the shortest wait for which that many of the pods may share a node.
func (p Packing) Price(together int) time.Duration {
	switch {
	case together <= 1:
		return 0
	case together > p.MostPerNode():
		return NeverWorthIt
	case p.Transient:
		return PriceOfTransient
	case p.Concentrates(together):
		return PriceOfConcentration
	case p.PrefersApart:
		return 2 * PriceOfSoundSpread
	}
	return PriceOfSoundSpread
}

// Concentrates reports whether that many pods on one node are more than a sound spread has.
func (p Packing) Concentrates(together int) bool {
	return !p.Transient && together > SoundPerNode(p.Pods, p.MinNodes)
}

// SoundPerNode returns how many pods of a workload share a node in a sound spread. The loss of that node never takes more than a
// default rolling update does, which is a quarter.
//
// Example: up to 7 pods get a node each. 8 pods may stand in pairs, 16 in fours, 50 in sevens, and 200 in fourteens.
func SoundPerNode(pods, minNodes int) int {
	return max(1, min(pods/4, int(math.Sqrt(float64(pods))), PerNode(pods, minNodes)))
}

// PerNode returns how many pods the fullest of some nodes has at least.
func PerNode(pods, nodes int) int { return (pods + max(nodes, 1) - 1) / max(nodes, 1) }

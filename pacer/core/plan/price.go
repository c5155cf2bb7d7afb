package plan

import "github.com/pullpace/pace/pacer/core"

// Span is a number of units that is not known exactly: at least Min, at most Max.
type Span struct {
	Min core.Units `json:"min"`
	Max core.Units `json:"max"`
}

// Exact reports whether the span is a single number.
func (s Span) Exact() bool { return s.Min == s.Max }

// NodeCount counts the eligible nodes that draw on one account.
type NodeCount struct {
	Account core.AccountID `json:"account"`
	// Cold nodes lack the image. Unknown nodes may have it, as their list of images is cut. Warm nodes have it.
	Cold    int `json:"cold"`
	Unknown int `json:"unknown"`
	Warm    int `json:"warm"`
}

func (n NodeCount) all() int { return n.Cold + n.Unknown + n.Warm }

// Order is a number of like pods with one image that are to be priced.
type Order struct {
	Pods       int         `json:"pods"`       // how many pods will start
	OnePerNode bool        `json:"onePerNode"` // no two of them share a node
	PerPull    Span        `json:"perPull"`    // what one cold pull of the image is charged
	Nodes      []NodeCount `json:"nodes"`      // the eligible nodes by account, each account once
}

// Price returns what starting the pods may be charged on each account, in the order of o.Nodes. The scheduler may
// choose any eligible nodes. So the least is for pods that all go where the image is, and the most for pods that all
// go where it is not.
func Price(o Order) []Span {
	total := 0
	for _, n := range o.Nodes {
		total += n.all()
	}
	pods := o.Pods
	if o.OnePerNode {
		pods = min(pods, total)
	}
	spans := make([]Span, len(o.Nodes))
	for i, n := range o.Nodes {
		minPulls, maxPulls := 0, min(pods, n.Cold+n.Unknown)
		switch otherNodes := total - n.Cold; {
		case o.OnePerNode:
			minPulls = max(0, pods-otherNodes) // the pods that do not fit on other nodes
		case pods > 0 && otherNodes == 0 && n.Cold > 0:
			minPulls = 1
		}
		spans[i] = Span{Min: core.Units(minPulls) * o.PerPull.Min, Max: core.Units(maxPulls) * o.PerPull.Max}
	}
	return spans
}

// Ask is what pods of one kind may be charged for one image on one account.
type Ask struct {
	Account core.AccountID
	Image   core.Image
	// Price is what one cold pull costs. Cold is how many nodes the pods may use that lack the image and are not
	// pulling it.
	Price core.Units
	Cold  int
	// Grows: nodes may be added for pods that find no capacity, and their pulls draw on the account too. Capacity is how many
	// of the pods fit on the nodes that are there.
	Grows    bool
	Capacity int
	// EachPod: a pod that joins a running pull is charged too, as on CRI-O. Cold then only tells whether any node lacks
	// the image.
	EachPod bool
}

// UpTo returns what n pods may be charged at most, wherever they go. Each cold node pulls the image once, and each
// pod that finds no capacity may bring a cold node of its own. An example: 20 pods, capacity for 15 and 4 cold nodes cost at
// most 4 and 5 pulls.
func (a Ask) UpTo(n int) core.Units {
	if a.EachPod && a.Cold > 0 {
		return core.Units(n) * a.Price
	}
	withoutCapacity := 0
	if a.Grows {
		withoutCapacity = max(0, n-a.Capacity)
	}
	return core.Units(min(n-withoutCapacity, a.Cold)+withoutCapacity) * a.Price
}

// OnNewNodes returns the part of UpTo that is for pods without capacity.
func (a Ask) OnNewNodes(n int) core.Units {
	if !a.Grows {
		return 0
	}
	return core.Units(max(0, n-a.Capacity)) * a.Price
}

// More returns what more pods may add to the cost of n.
func (a Ask) More(n, more int) core.Units { return a.UpTo(n+more) - a.UpTo(n) }

// Pulls reports whether a pod may cause a pull at all.
func (a Ask) Pulls() bool { return a.Cold > 0 || a.Grows }

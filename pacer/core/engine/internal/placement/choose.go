// Package placement decides how many pods of a workload may share a node, and which node the next pod or image goes to.
//
// [Packing] prices the sharing of nodes. A [Plan] says how many nodes pull for a workload. [Plan.Choose] picks every node, for
// releases, repairs, rescues and pre-pulls. As in kube-scheduler, callers differ only in their filters.
package placement

import (
	"cmp"
	"math"
	"slices"

	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
)

// Filter reports whether a node may take the next pod.
type Filter func(*Node) bool

// MaxCompared is how many nodes are compared for one pod, from the first feasible one. kube-scheduler samples large clusters too.
const MaxCompared = 200

// Choose returns the best of the nodes that has capacity and passes all filters, or nil. Each search begins where the last one ended.
func (p *Plan) Choose(nodes []Node, filters ...Filter) (best *Node) {
	compared := 0
	for range nodes {
		if p.cursor >= len(nodes) {
			p.cursor = 0
		}
		n := &nodes[p.cursor]
		p.cursor++
		fails := func(passes Filter) bool { return !passes(n) }
		if n.Capacity > 0 && (best == nil || p.isBetter(n, best)) && !slices.ContainsFunc(filters, fails) {
			best = n
		}
		if best != nil {
			compared++
		}
		if compared == MaxCompared {
			break
		}
	}
	return best
}

// isBetter is the one ordering of nodes: first by whether the pod starts and can stay, then by pulls, then by spread, then by load.
func (p *Plan) isBetter(a, b *Node) bool {
	switch {
	case a.Throttled != b.Throttled:
		return b.Throttled
	case a.LastResort != b.LastResort:
		return b.LastResort
	case a.Leaving != b.Leaving:
		return b.Leaving
	case p.BelowShare(a) != p.BelowShare(b):
		return p.BelowShare(a)
	case p.podsPerPull(a) != p.podsPerPull(b):
		return p.podsPerPull(a) > p.podsPerPull(b)
	case a.MissingImages != b.MissingImages:
		return a.MissingImages < b.MissingImages
	case a.Pods != b.Pods:
		return a.Pods < b.Pods
	case p.PodsInZone[a.Zone] != p.PodsInZone[b.Zone]:
		return p.PodsInZone[a.Zone] < p.PodsInZone[b.Zone]
	case a.Busy != b.Busy: // a kubelet pulls one image after the other
		return a.Busy < b.Busy
	case a.Capacity != b.Capacity:
		return a.Capacity > b.Capacity
	}
	return cmp.Or(cmp.Compare(a.Tiebreak, b.Tiebreak), a.Index-b.Index) < 0
}

// podsPerPull returns how many pods a new pull on the node would start.
func (p *Plan) podsPerPull(n *Node) int {
	if n.PullingSince != stamp.Never {
		return math.MaxInt
	}
	return min(n.Capacity, p.Share, max(p.ToPlace, 1))
}

// BelowShare passes the nodes that the plan gives another pod.
func (p *Plan) BelowShare(n *Node) bool { return n.Pods < p.Share && !n.LastResort }

// KeepsZonesEven passes the nodes in zones where the scheduler takes another pod of the workload.
func (p *Plan) KeepsZonesEven(n *Node) bool {
	return !slices.ContainsFunc(p.EvenZones, func(zone int) bool { return p.countedIn(n.Zone)-p.countedIn(zone) >= max(p.ZoneSkew, 1) })
}

func (p *Plan) countedIn(zone int) int { return p.PodsInZone[zone] + p.OthersInZone[zone] }

// AcceptedNow passes the nodes for which the scheduler accepts one more nominated pod, in whichever order it takes the pods. It counts
// the pods that are nominated for the same node, but not those in other zones.
//
// Example: with a skew of 1 and three empty zones, one pod may go to each. The next three must wait until those are bound.
func (p *Plan) AcceptedNow(n *Node) bool {
	return p.ZoneSkew == 0 || p.countedIn(n.Zone)-p.FewestBound < p.ZoneSkew
}

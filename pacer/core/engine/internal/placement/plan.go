package placement

import (
	"slices"

	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
	"github.com/pullpace/pace/pacer/core/plan"
)

// Plan is where the pods of one workload are, and how the next ones are divided among nodes.
//
// Example: 10 pods need a node, and one node has the image. With 1 more pull each node's share is 5 pods, and with 3 it is 3.
type Plan struct {
	// Warm are the nodes with capacity where a pod causes no new pull: they have the images, or are pulling them.
	Warm []Node
	// Unlisted is how many more such nodes there are for each in Warm that has a pod, if those are only a sample.
	Unlisted float64
	// ColdCapacity is the capacity on each of the other nodes, the largest first.
	ColdCapacity []int
	PodsInZone   []int
	// OthersInZone are the pods that the scheduler also counts for the skew over zones, such as those of the old revision.
	OthersInZone map[int]int
	// EvenZones are the zones with capacity, if the workload's own rules keep zones even.
	EvenZones []int
	// ZoneSkew is how many more pods one of these zones may have than another; 0 counts as 1.
	ZoneSkew int
	// FewestBound is how many pods are bound in the zone that has the fewest. It is set with ZoneSkew.
	FewestBound int

	ToPlace   int // how many pods still need a node
	Placed    int // how many have one
	NodesUsed int // on how many nodes these are, without those that are cordoned or a last resort

	Pulls      int // how many cold nodes are still to pull the images
	Share      int // how many pods the fullest node then needs to take
	UnusedWarm int // how many warm nodes have no pod yet

	cursor int // see Choose
	// shortOfCapacity is how many pods would have no place if Share were one lower.
	shortOfCapacity int
}

// Begin plans the fewest pulls that give every pod capacity, on at least minNodes nodes.
func (p *Plan) Begin(minNodes int) {
	following := plan.Following{Pods: p.ToPlace, Standing: p.Placed, On: p.NodesUsed, MinNodes: minNodes}
	following.Capacity = p.warmPlacesAt(PerNode(p.Placed+p.ToPlace, minNodes))
	for i := range p.Warm {
		if Unused(&p.Warm[i]) {
			following.Fresh++
		}
	}
	p.UnusedWarm = following.Fresh
	p.Pulls = following.Seeds(slices.Values(p.ColdCapacity))
	p.Share = p.Placed + p.ToPlace
	p.lowerShare()
}

// ExpectNodes begins again with as many empty nodes as the pods want, each with that much capacity. None needs to take more than its
// even part of minNodes, and none can take more than the part of its zone.
func (p *Plan) ExpectNodes(capacity, minNodes int) {
	capacity = min(capacity, max(1, (p.Placed+p.ToPlace)/max(minNodes, 1)))
	if p.ZoneSkew > 0 {
		capacity = min(capacity, max(1, PerNode(p.ToPlace, len(p.EvenZones))))
	}
	p.ColdCapacity = p.ColdCapacity[:0]
	for range p.ToPlace {
		p.ColdCapacity = append(p.ColdCapacity, capacity)
	}
	p.Begin(minNodes)
	if p.ZoneSkew > 0 { // capacity in one zone is of no use to the pods of another
		p.Pulls = max(p.Pulls, min(p.coldZones(), p.ToPlace))
		p.lowerShare()
	}
}

// Nodes returns on how many nodes the workload will run.
func (p *Plan) Nodes() int { return p.NodesUsed + min(p.ToPlace, p.UnusedWarm+p.Pulls) }

// WarmCapacity returns how many more pods fit on the nodes where they cause no new pull.
func (p *Plan) WarmCapacity() int {
	pods := 0.0
	for i := range p.Warm {
		pods += p.withUnlisted(&p.Warm[i], p.Warm[i].Capacity)
	}
	return int(pods)
}

// withUnlisted returns some places on a warm node, together with those on the unlisted nodes that it stands for.
func (p *Plan) withUnlisted(n *Node, places int) float64 {
	if n.Pods == 0 {
		return float64(places)
	}
	return float64(places) * (1 + p.Unlisted)
}

// PerZone returns how many pods the emptiest and the fullest of the even zones will have.
func (p *Plan) PerZone() (fewest, most int) {
	pods := p.Placed + p.ToPlace
	return pods / max(len(p.EvenZones), 1), PerNode(pods, len(p.EvenZones))
}

// coldZones returns in how many of the even zones a node must pull, because the warm nodes there cannot take the zone's part.
func (p *Plan) coldZones() (zones int) {
	places := slices.Clone(p.PodsInZone)
	for i := range p.Warm {
		places[p.Warm[i].Zone] += int(p.withUnlisted(&p.Warm[i], p.Warm[i].Capacity))
	}
	fewest, _ := p.PerZone()
	for _, zone := range p.EvenZones {
		if places[zone] < fewest {
			zones++
		}
	}
	return zones
}

// CanWiden reports whether there is a node and a pod for one more pull.
func (p *Plan) CanWiden() bool { return p.Pulls < min(len(p.ColdCapacity), p.ToPlace-p.UnusedWarm) }

// Widen plans one more pull.
func (p *Plan) Widen() {
	p.shortOfCapacity -= min(p.ColdCapacity[p.Pulls], p.Share-1)
	p.Pulls++
	if p.shortOfCapacity <= 0 {
		p.lowerShare()
	}
}

// Trim drops the pulls that do not lower the share, and keeps at least that many nodes.
func (p *Plan) Trim(minNodes int) {
	places := p.placesAt(p.Share)
	for p.Pulls > 0 && p.Nodes() > minNodes && places-min(p.ColdCapacity[p.Pulls-1], p.Share) >= p.ToPlace {
		p.Pulls--
		places -= min(p.ColdCapacity[p.Pulls], p.Share)
	}
	p.lowerShare()
}

// lowerShare finds the lowest share at which as many pods have a place as now.
func (p *Plan) lowerShare() {
	pods := max(1, min(p.ToPlace, p.placesAt(p.Share)))
	for lowest := 0; lowest < p.Share; {
		if middle := (lowest + p.Share) / 2; p.placesAt(middle) >= pods {
			p.Share = middle
		} else {
			lowest = middle + 1
		}
	}
	p.shortOfCapacity = pods - p.placesAt(p.Share-1)
}

func (p *Plan) warmPlacesAt(share int) int {
	places := 0.0
	for i := range p.Warm {
		if n := &p.Warm[i]; !n.LastResort {
			places += p.withUnlisted(n, max(0, min(n.Capacity, share-n.Pods)))
		}
	}
	return int(places)
}

func (p *Plan) placesAt(share int) int {
	places := p.warmPlacesAt(share)
	for _, capacity := range p.ColdCapacity[:p.Pulls] {
		places += min(capacity, share)
	}
	return places
}

// Take notes that one more pod goes to a node. A cold node joins Warm, and has no capacity in its old list any more.
func (p *Plan) Take(n *Node, now stamp.Time) {
	cold := n.PullingSince == stamp.Never
	if Unused(n) {
		p.NodesUsed++
		if !cold {
			p.UnusedWarm--
		}
	}
	n.Pods++
	n.Capacity--
	p.ToPlace--
	p.Placed++
	p.PodsInZone[n.Zone]++
	if cold {
		n.PullingSince = now
		p.Pulls = max(0, p.Pulls-1)
		p.Warm = append(p.Warm, *n)
		n.Capacity = 0
	}
}

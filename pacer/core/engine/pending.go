package engine

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// pendingPods are the pods without a node, which will take capacity. They are counted only if an autoscaler adds nodes to
// some pool, because only then does a lack of capacity cause pulls.
type pendingPods struct {
	cluster *cluster
	growing bool
	// bringNodes says that pods without a gate wait for more than one new node.
	bringNodes bool
	groups     []groupPods          // sorted by group id
	bundles    map[*Growth][]charge // cache of what the DaemonSets of their new nodes cost
	shared     map[sharedPlaces]int // cache; see placesSharedWith
}

// groupPods is a number of pods of a group.
type groupPods struct {
	group *group
	pods  int
}

// count counts the pods without a node again.
func (p *pendingPods) count(c *cluster, now time.Time) {
	*p = pendingPods{cluster: c, groups: p.groups[:0]}
	for _, pool := range c.pools {
		p.growing = p.growing || pool.Growth != nil
	}
	if !p.growing {
		return
	}
	p.bundles = map[*Growth][]charge{}
	p.shared = map[sharedPlaces]int{}
	nodes := 0.0
	for _, g := range c.groupsThatAre(withoutNodes) {
		released, ungated := c.unbound(g, now)
		if released+ungated > 0 {
			p.groups = append(p.groups, groupPods{g, released + ungated})
		}
		if c.addsNodes(g) {
			lackCapacity := released + ungated - g.inboundPods() - (g.Capacity.Pods - g.Capacity.Coming)
			nodes += float64(max(lackCapacity, 0)) / float64(g.podsPerNewNode())
		}
	}
	p.bringNodes = nodes > 1
}

// add counts pods that a cycle has released.
func (p *pendingPods) add(g *group, pods int) {
	if !p.growing {
		return
	}
	i, found := slices.BinarySearchFunc(p.groups, g, func(entry groupPods, g *group) int { return byGroupID(entry.group, g) })
	if !found {
		p.groups = slices.Insert(p.groups, i, groupPods{group: g})
	}
	p.groups[i].pods += pods
}

// capacityFor returns how many pods of a group find capacity after those of all other groups.
func (p *pendingPods) capacityFor(g *group) int {
	return max(0, g.Capacity.Pods-p.placesTaken(g, p.groups, g))
}

// takingCapacity lists the pods that will take capacity in pools that grow. Pods take none if they wait for a node that nobody
// has asked for yet.
func (p *pendingPods) takingCapacity() (taking []groupPods) {
	var waiting []groupPods
	for _, entry := range p.groups {
		g := entry.group
		if !p.cluster.addsNodes(g) {
			continue
		}
		missing := max(0, len(g.unschedulable)-max(0, g.Capacity.Coming-p.placesTaken(g, waiting, nil)))
		taking = append(taking, groupPods{g, entry.pods - missing})
		waiting = append(waiting, groupPods{g, len(g.unschedulable)})
	}
	return taking
}

// replacementsFillANode reports whether more replacements of lost pods wait in the pool of a group than a new node takes.
func (p *pendingPods) replacementsFillANode(g *group) bool {
	pods := 0
	for _, other := range p.groups {
		if other.group.Pool == g.Pool && other.group.Lane == LaneRepair {
			pods += other.pods
		}
	}
	return p.cluster.addsNodes(g) && pods > g.podsPerNewNode()
}

// placesTaken returns how many of the places for pods of a group are taken by some pods, without those of one group. The pods of
// another pool take at most the places on the nodes that both pools have.
//
// Example: the group has 30 places, 4 of them on spot nodes. 300 pods that select spot nodes take 4.
func (p *pendingPods) placesTaken(g *group, pods []groupPods, except *group) (places int) {
	var byPool map[core.PoolID]int
	for _, other := range pods {
		switch wanted := other.pods * g.Size.placesTakenBy(other.group.Size); {
		case other.group == except:
		case other.group.Pool == g.Pool:
			places += wanted
		default:
			if byPool == nil {
				byPool = map[core.PoolID]int{}
			}
			byPool[other.group.Pool] += wanted
		}
	}
	for pool, wanted := range byPool {
		places += min(wanted, p.placesSharedWith(g, pool))
	}
	return places
}

// sumByKind adds up the pods that take the same places, so that hundreds of groups need not each look at all others. The first group of a
// kind stands for the rest. It overwrites pods.
func sumByKind(pods []groupPods) []groupPods {
	sums := pods[:0]
	index := map[podKind]int{}
	for _, entry := range pods {
		kind := podKind{pool: entry.group.Pool, size: entry.group.Size}
		if i, known := index[kind]; known {
			sums[i].pods += entry.pods
			continue
		}
		index[kind] = len(sums)
		sums = append(sums, entry)
	}
	return sums
}

// placesSharedWith returns how many pods of a group fit now on nodes that are in another pool too.
func (p *pendingPods) placesSharedWith(g *group, pool core.PoolID) int {
	key := sharedPlaces{kind: podKind{g.Pool, g.Size}, with: pool}
	places, known := p.shared[key]
	if !known {
		for n := range p.cluster.nodes.eachOf(p.cluster.nodesWithCapacity(g.Pool, g.Size).all, p.cluster.poolNodes(pool), nil) {
			places += n.spare.Takes(g.Size)
		}
		p.shared[key] = places
	}
	return places
}

type sharedPlaces struct {
	kind podKind
	with core.PoolID
}

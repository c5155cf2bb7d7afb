package engine

import (
	"math"
	"slices"

	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
)

// The scheduler keeps a pod from a node because of other pods: those of its old revision, and those of other workloads. This file
// finds these nodes. What the pods of one revision mean for each other is in [Follow].

// separationIndex finds groups by [Separation.Pods].
type separationIndex struct {
	counted map[string][]*group
	// excluding are the groups whose own rule excludes such pods. The scheduler enforces that in both directions.
	excluding map[Separation][]*group
}

func newSeparationIndex(groups []*group) *separationIndex {
	x := &separationIndex{counted: map[string][]*group{}, excluding: map[Separation][]*group{}}
	for _, g := range groups {
		for _, name := range g.CountedAs {
			x.counted[name] = append(x.counted[name], g)
		}
		for _, rule := range g.Separations {
			if rule.MaxSkew == 0 {
				x.excluding[rule] = append(x.excluding[rule], g)
			}
		}
	}
	return x
}

// isSeparated reports whether any rule relates the pods of a group to other pods.
func (g *Group) isSeparated() bool { return len(g.Separations)+len(g.CountedAs) > 0 }

// sentPod is a pod that a turn has given a node.
type sentPod struct {
	group *group
	node  *node
}

// neighbours is what other pods leave to the pods of one group.
type neighbours struct {
	counts []neighbourCount
	sent   int // how many of the turn's sent pods are counted
}

// neighbourCount counts the pods that one rule is about.
type neighbourCount struct {
	zones   bool
	maxSkew int
	groups  []*group
	pods    map[int]int // by node index or zone number
	fewest  int         // for a skew over nodes: the pods on the emptiest node, with the group's own
}

// neighboursOf applies the rules of a group, and those of other groups about it.
func (x *separationIndex) neighboursOf(g *group, nodes *nodeTable, pool bitset.Set) *neighbours {
	found := &neighbours{}
	add := func(rule Separation, groups []*group) {
		count := neighbourCount{zones: rule.Zones, maxSkew: rule.MaxSkew}
		excludesZone := rule.Zones && rule.MaxSkew == 0 // no plan counts the pods of the revision for that
		for _, other := range groups {
			if other.revision != g.revision || excludesZone {
				count.addGroup(other, nodes, pool)
			}
		}
		if len(count.groups) == 0 {
			return
		}
		if rule.MaxSkew > 0 && !rule.Zones {
			count.fewest = fewestOnANode(groups, nodes, pool)
		}
		found.counts = append(found.counts, count)
	}
	for _, rule := range g.Separations {
		add(rule, x.counted[rule.Pods])
	}
	for _, name := range g.CountedAs {
		for _, rule := range []Separation{{Pods: name}, {Pods: name, Zones: true}} {
			add(rule, x.excluding[rule])
		}
	}
	return found
}

// fewestOnANode returns how many pods of some groups the emptiest node of a pool has.
func fewestOnANode(groups []*group, nodes *nodeTable, pool bitset.Set) int {
	fewest := math.MaxInt
	for n := range nodes.each(pool) {
		pods := 0
		for _, g := range groups {
			pods += g.stayingOn(n)
		}
		if !n.Coming {
			fewest = min(fewest, pods)
		}
		if fewest == 0 {
			break
		}
	}
	if fewest == math.MaxInt {
		return 0
	}
	return fewest
}

// stayingOn returns how many pods of the group are on a node and not being deleted.
func (g *group) stayingOn(n *node) int {
	if !g.occupiedNodes().Has(n.index) {
		return 0
	}
	pods := int(g.podCounts.perNode[n.index])
	for _, p := range g.terminating {
		if p.node.Get() == n {
			pods--
		}
	}
	return pods
}

// addGroup counts the pods of a group. A skew ignores terminating pods and nodes outside the pool, and anti-affinity does not.
func (c *neighbourCount) addGroup(g *group, nodes *nodeTable, pool bitset.Set) {
	c.groups = append(c.groups, g)
	for n := range nodes.each(g.occupiedNodes()) {
		c.add(n, int(g.podCounts.perNode[n.index]), pool)
	}
	for n, pods := range g.inbound {
		c.add(n, pods, pool)
	}
	for _, p := range g.terminating {
		if n := p.node.Get(); n != nil && c.maxSkew > 0 {
			c.add(n, -1, pool)
		}
	}
}

func (c *neighbourCount) add(n *node, pods int, pool bitset.Set) {
	if (c.zones && n.Zone == "") || (c.maxSkew > 0 && !pool.Has(n.index)) {
		return
	}
	if c.pods == nil {
		c.pods = map[int]int{}
	}
	c.pods[c.domainOf(n)] += pods
}

func (c *neighbourCount) domainOf(n *node) int {
	if c.zones {
		return n.zoneNumber
	}
	return n.index
}

// catchUp counts the pods that the turn has sent to nodes since the last call.
func (b *neighbours) catchUp(sent []sentPod, pool bitset.Set) {
	for _, p := range sent[b.sent:] {
		for i := range b.counts {
			if c := &b.counts[i]; slices.Contains(c.groups, p.group) {
				c.add(p.node, 1, pool)
			}
		}
	}
	b.sent = len(sent)
}

// roomOn returns how many more pods the neighbours leave room for, on a node that has that many of the revision.
//
// Example: maxSkew is 2, the emptiest node has 1 pod, and this one has 2 old pods. It takes 1 new pod.
func (b *neighbours) roomOn(n *node, own int) int {
	room := math.MaxInt
	for i := range b.counts {
		c := &b.counts[i]
		switch others := c.pods[c.domainOf(n)]; {
		case c.maxSkew == 0 && others > 0:
			return 0
		case c.maxSkew > 0 && !c.zones:
			room = min(room, max(0, c.fewest+c.maxSkew-others-own))
		}
	}
	return room
}

// inZones returns, by zone number, the pods of other revisions that count for a skew over zones. It is nil if there are none.
func (b *neighbours) inZones() map[int]int {
	for i := range b.counts {
		if c := &b.counts[i]; c.zones && c.maxSkew > 0 {
			return c.pods
		}
	}
	return nil
}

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

// sentPod is a pod that a cycle has given a node.
type sentPod struct {
	group *group
	node  *node
}

// neighbours is what other pods leave to the pods of one group.
type neighbours struct {
	counts []neighbourCount
	sent   int // how many of the cycle's sent pods are counted
}

// neighbourCount counts the pods that one rule is about.
type neighbourCount struct {
	rule     Separation
	topology topology
	groups   []*group
	pods     map[int]int // by node index or zone number
	fewest   int         // for a skew: the pods on the emptiest node, with the group's own
	// closedZone says that fewest is that of a zone without an open node, and that pods includes the group's own. The plan keeps the
	// other zones even.
	closedZone bool
}

// topology is the nodes that the pods of a group select, and the pods that their rules count.
type topology struct {
	index        *separationIndex
	nodes        *nodeTable
	open, closed bitset.Set
}

func (t topology) accessTo(n *node) NodeAccess {
	switch {
	case t.open.Has(n.index):
		return NodeOpen
	case t.closed.Has(n.index):
		return NodeClosed
	}
	return NodeNotSelected
}

// count counts the pods of some groups, without those of one revision.
func (t topology) count(rule Separation, groups []*group, except *revision) neighbourCount {
	count := neighbourCount{rule: rule, topology: t}
	for _, g := range groups {
		if g.revision != except {
			count.addGroup(g)
		}
	}
	return count
}

// neighboursOf applies the rules of a group, and those of other groups about it.
func (t topology) neighboursOf(g *group) *neighbours {
	found := &neighbours{}
	add := func(rule Separation, groups []*group) {
		planned := g.revision
		if rule.Zones && rule.MaxSkew == 0 {
			planned = nil // no plan counts the pods of the revision for that
		}
		closed, isLimited := t.countBesideClosed(rule)
		if isLimited && rule.Zones {
			closed.closedZone = true
			found.counts = append(found.counts, closed)
		}
		count := t.count(rule, groups, planned)
		if len(count.groups) == 0 {
			return
		}
		if rule.MaxSkew > 0 && !rule.Zones {
			count.fewest = min(fewestOnANode(groups, t.nodes, t.open), closed.fewest)
		}
		found.counts = append(found.counts, count)
	}
	for _, rule := range g.Separations {
		add(rule, t.index.counted[rule.Pods])
	}
	for _, name := range g.CountedAs {
		for _, rule := range []Separation{{Pods: name}, {Pods: name, Zones: true}} {
			add(rule, t.index.excluding[rule])
		}
	}
	return found
}

// countBesideClosed counts all pods of a spread constraint. Its fewest is that of the nodes or zones that are closed, and so cannot
// catch up. It returns false if there are none.
func (t topology) countBesideClosed(rule Separation) (count neighbourCount, isLimited bool) {
	if !rule.SpreadsOverClosedNodes() || t.closed.IsEmpty() {
		return neighbourCount{fewest: math.MaxInt}, false
	}
	count = t.count(rule, t.index.counted[rule.Pods], nil)
	count.fewest = math.MaxInt
	closed := count.domainsOf(t.closed)
	for domain := range closed.Each(closed, count.domainsOf(t.open)) {
		count.fewest = min(count.fewest, count.pods[domain])
	}
	return count, count.fewest < math.MaxInt
}

// capacityUntilNodesOpen returns how many more pods of a group its spread constraints allow while some nodes are closed. The pods of other
// revisions take no capacity, because they may leave.
//
// Example: maxSkew is 1, and one of four nodes is cordoned and empty. Three pods fit, and the fourth stays Pending until it is uncordoned.
func (t topology) capacityUntilNodesOpen(g *group) int {
	least := math.MaxInt
	for _, rule := range g.Separations {
		all, isLimited := t.countBesideClosed(rule)
		if !isLimited {
			continue
		}
		own := t.count(rule, g.revision.groups, nil)
		open := own.domainsOf(t.open)
		capacity := 0
		for domain := range open.Each(open, nil) {
			capacity += rule.Capacity(own.pods[domain], all.fewest)
		}
		least = min(least, capacity)
	}
	return least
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

// addGroup counts the pods of a group.
func (c *neighbourCount) addGroup(g *group) {
	c.groups = append(c.groups, g)
	for n := range c.topology.nodes.each(g.occupiedNodes()) {
		c.add(n, int(g.podCounts.perNode[n.index]))
	}
	for n, pods := range g.inbound {
		c.add(n, pods)
	}
	for _, p := range g.terminating {
		if n := p.node.Get(); n != nil && !c.rule.CountsTerminating() {
			c.add(n, -1)
		}
	}
}

func (c *neighbourCount) add(n *node, pods int) {
	if !c.hasDomain(n) || !c.rule.CountsOn(c.topology.accessTo(n)) {
		return
	}
	if c.pods == nil {
		c.pods = map[int]int{}
	}
	c.pods[c.domainOf(n)] += pods
}

func (c *neighbourCount) hasDomain(n *node) bool { return !c.rule.Zones || n.Zone != "" }

func (c *neighbourCount) domainsOf(nodes bitset.Set) (domains bitset.Set) {
	for n := range c.topology.nodes.each(nodes) {
		if c.hasDomain(n) {
			domains.Add(c.domainOf(n))
		}
	}
	return domains
}

func (c *neighbourCount) domainOf(n *node) int {
	if c.rule.Zones {
		return n.zoneNumber
	}
	return n.index
}

// catchUp counts the pods that the cycle has sent to nodes since the last call.
func (b *neighbours) catchUp(sent []sentPod) {
	for _, p := range sent[b.sent:] {
		for i := range b.counts {
			if c := &b.counts[i]; slices.Contains(c.groups, p.group) {
				c.add(p.node, 1)
			}
		}
	}
	b.sent = len(sent)
}

// capacityOn returns how many more pods the neighbours leave capacity for, on a node that has that many of the revision.
func (b *neighbours) capacityOn(n *node, own int) int {
	capacity := math.MaxInt
	for i := range b.counts {
		c := &b.counts[i]
		switch pods := c.pods[c.domainOf(n)]; {
		case c.rule.MaxSkew == 0, c.closedZone:
			capacity = min(capacity, c.rule.Capacity(pods, c.fewest))
		case !c.rule.Zones:
			capacity = min(capacity, c.rule.Capacity(pods+own, c.fewest))
		}
	}
	return capacity
}

// inZones returns, by zone number, the pods of other revisions that count for a skew over zones. It is nil if there are none.
func (b *neighbours) inZones() map[int]int {
	for i := range b.counts {
		if c := &b.counts[i]; c.rule.Zones && c.rule.MaxSkew > 0 && !c.closedZone {
			return c.pods
		}
	}
	return nil
}

package engine

import (
	"slices"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
	"github.com/pullpace/pace/pacer/core/plan"
)

// pullsFor returns how many pulls that many pods may begin, after those of some earlier pods.
func (c *charge) pullsFor(earlier, pods int) int {
	ask := c.ask
	ask.Price = 1
	return int(ask.More(earlier, pods))
}

// startsFor returns how often that many pods may ask the registry without a pull of their own, after some earlier pods.
func (c *charge) startsFor(earlier, pods int) int {
	if !c.start.counts() {
		return 0
	}
	return pods - c.pullsFor(earlier, pods) + c.start.repeatsOf(pods)
}

// appendCharges appends to an empty list what the pods of a group without a node may cost, wherever they land.
func (p prices) appendCharges(out []charge, g *group, pending *pendingPods) []charge {
	pods := len(g.held.pods) + len(g.unbound.pods) + g.podsToCome()
	if !g.Pinned {
		out = p.appendImageCharges(out, p.cluster.uses(g), p.cluster.poolNodes(g.Pool), pods)
		p.addStarts(out, g)
		p.addClosedNodes(out, g, pods)
		return p.appendGrowth(out, g, pending)
	}
	out = p.appendImageCharges(out, p.cluster.uses(g), g.queuedNodes().nodes, pods)
	for i := range out {
		out[i].ask.EachPod = false // each has a node of its own
	}
	return out
}

// appendImageCharges appends the charges of that many pods for some images. It stops counting cold nodes when there is one
// for each pod.
func (p prices) appendImageCharges(out []charge, uses []use, nodes bitset.Set, pods int) []charge {
	table := &p.cluster.nodes
	for i := range uses {
		u := &uses[i]
		has := table.having(u)
		var earlier bitset.Set
		for k, a := range u.accounts {
			charged := table.behind(a.Egress)
			cold := nodes.CountUpTo(pods, charged, has, u.pulling[k].all, earlier)
			ask := plan.Ask{Account: a.ID, Image: u.image, Price: p.price(u.image, a), Cold: cold}
			if len(table.asksByGet) > 0 && nodes.And(table.asksByGet).CountUpTo(1, charged, has, earlier) > 0 {
				ask.EachPod = true
				ask.Cold = max(cold, 1) // also if all those nodes are pulling already
			}
			out = append(out, charge{ask: ask, account: a})
			if len(u.accounts) > 1 {
				earlier.AddAll(charged)
			}
		}
	}
	return out
}

// addClosedNodes charges a pull for each of that many pods that can start only when a closed node opens, if such a node lacks the
// image. To those pods, it is like a node that an autoscaler adds.
func (p prices) addClosedNodes(charges []charge, g *group, pods int) {
	if len(g.Separations) == 0 || p.cluster.addsNodes(g) {
		return
	}
	topology := p.cluster.topologyOf(g)
	capacity := topology.capacityUntilNodesOpen(g)
	if pods <= capacity {
		return
	}
	for i, onClosed := range p.appendImageCharges(nil, p.cluster.uses(g), topology.closed, pods) {
		charges[i].ask.Grows = onClosed.ask.Pulls()
		charges[i].ask.Capacity = capacity
	}
}

// appendGrowth adds what the new nodes pull that an autoscaler may add for pods of a group: the group's images, and those of
// the node's DaemonSets.
func (p prices) appendGrowth(charges []charge, g *group, pending *pendingPods) []charge {
	if !p.cluster.addsNodes(g) {
		return charges
	}
	growth := p.cluster.pools[g.Pool].Growth
	capacity := pending.capacityFor(g)
	for i := range charges {
		ask := &charges[i].ask
		ask.Cold = min(ask.Cold, g.Capacity.Nodes)
		ask.Capacity = capacity
		ask.Grows = slices.Contains(p.cluster.accountsOfNewNode(growth, g.use(ask.Image)), ask.Account)
	}
	if pending.bundles[growth] == nil {
		pending.bundles[growth] = p.bundleCharges(growth)
	}
	for _, bundled := range pending.bundles[growth] {
		if g.use(bundled.ask.Image) == nil { // otherwise it is the same pull
			bundled.ask.Capacity = capacity
			charges = append(charges, bundled)
		}
	}
	return charges
}

// bundleCharges returns what the DaemonSets of a new node pull.
func (p prices) bundleCharges(growth *Growth) (charges []charge) {
	for i := range growth.Bundle {
		u := &growth.Bundle[i]
		charged := p.cluster.accountsOfNewNode(growth, u)
		for _, id := range u.Accounts {
			if a := p.cluster.accounts[id]; a != nil {
				ask := plan.Ask{Account: id, Image: u.Image, Price: p.price(u.Image, a), Grows: slices.Contains(charged, id)}
				charges = append(charges, charge{ask: ask, account: a})
			}
		}
	}
	return charges
}

// accountsOfNewNode lists the accounts that a pull to a new node may be charged to.
func (c *cluster) accountsOfNewNode(growth *Growth, u *ImageUse) []core.AccountID {
	if slices.Contains(growth.Images, u.Image) && !u.Always {
		return nil
	}
	var out []core.AccountID
	if len(u.Accounts) > 0 {
		if a := c.accounts[u.Accounts[0]]; a != nil && a.Egress == "" {
			return u.Accounts[:1:1] // the usual case needs no memory
		}
	}
	left := slices.Clone(growth.Egress)
	for _, id := range u.Accounts {
		a := c.accounts[id]
		switch {
		case a == nil:
		case a.Egress == "":
			return append(out, id)
		case len(growth.Egress) == 0:
			out = append(out, id)
		default:
			if i := slices.Index(left, a.Egress); i >= 0 {
				out = append(out, id)
				left = slices.Delete(left, i, i+1)
			}
			if len(left) == 0 {
				return out
			}
		}
	}
	return out
}

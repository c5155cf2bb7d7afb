package engine

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/plan"
	"github.com/pullpace/pace/pacer/core/quota"
)

// prices is what pods may cost on the nodes where they may go.
type prices struct{ cluster }

// charge is what pods of a group may cost for one image, and the account that pays.
type charge struct {
	plan.Ask
	account *account
}

// chargesOf lists what the pods of a group without a node may cost, wherever they land. The next call for the group
// overwrites the result.
func (p *prices) chargesOf(g *group) []charge {
	nodes := p.poolNodes(g.Pool)
	if g.Pinned {
		nodes = nil
		for _, pod := range g.held.pods {
			if n := pod.node.get(); n != nil {
				nodes.add(n.index)
			}
		}
	}
	pods := len(g.held.pods) + len(g.unbound.pods) + max(g.More, 0)
	g.charges = p.addGrowth(g, p.addCharges(g.charges[:0], p.uses(g), nodes, pods))
	if g.Pinned {
		for i := range g.charges {
			g.charges[i].EachPod = false // each has a node of its own
		}
	}
	return g.charges
}

// addCharges adds the charges of that many pods for some images. It stops counting cold nodes when there is one for
// each pod.
func (p *prices) addCharges(out []charge, uses []use, nodes bitset, pods int) []charge {
	for i := range uses {
		use := &uses[i]
		has := p.nodes.nodesHaving(use)
		var earlier bitset
		for i, a := range use.accounts {
			charged := *p.nodes.egressSet(a.Egress)
			cold := nodes.countUpTo(pods, charged, has, *use.pulling[i], earlier)
			ask := plan.Ask{Account: a.ID, Image: use.image, Price: p.price(use.image, a), Cold: cold}
			if len(p.nodes.asksByGet) > 0 && nodes.and(p.nodes.asksByGet).countUpTo(1, charged, has, earlier) > 0 {
				ask.EachPod = true
				ask.Cold = max(cold, 1) // also if all those nodes are pulling already
			}
			out = append(out, charge{ask, a})
			if len(use.accounts) > 1 {
				earlier.addAll(charged)
			}
		}
	}
	return out
}

// addGrowth adds what new nodes pull that pods of a group may bring: the group's images, and those of the node's
// DaemonSets.
func (p *prices) addGrowth(g *group, charges []charge) []charge {
	if g.Pinned || !p.addsNodes(g) {
		return charges
	}
	growth, room := p.pools[g.Pool].Growth, p.roomFor(g)
	for i := range charges {
		c := &charges[i]
		c.Cold, c.Room = min(c.Cold, g.Room.Nodes), room
		c.Grows = slices.Contains(p.accountsOfNewNode(growth, g.use(c.Image)), c.Account)
	}
	for i := range growth.Bundle {
		use := &growth.Bundle[i]
		if g.use(use.Image) != nil {
			continue // the same pull
		}
		charged := p.accountsOfNewNode(growth, use)
		for _, id := range use.Accounts {
			if a := p.accounts[id]; a != nil {
				ask := plan.Ask{Account: id, Image: use.Image, Price: p.price(use.Image, a), Grows: slices.Contains(charged, id), Room: room}
				charges = append(charges, charge{ask, a})
			}
		}
	}
	return charges
}

// accountsOfNewNode lists the accounts that a pull to a new node may be charged to.
func (p *prices) accountsOfNewNode(growth *Growth, use *ImageUse) []core.AccountID {
	if slices.Contains(growth.Images, use.Image) && !use.Always {
		return nil
	}
	var out []core.AccountID
	left := slices.Clone(growth.Egress)
	for _, id := range use.Accounts {
		a := p.accounts[id]
		switch {
		case a == nil:
		case a.Egress == "":
			return append(out, id)
		case len(growth.Egress) == 0:
			out = append(out, id)
		default:
			if i := slices.Index(left, a.Egress); i >= 0 {
				out, left = append(out, id), slices.Delete(left, i, i+1)
			}
			if len(left) == 0 {
				return out
			}
		}
	}
	return out
}

// roomFor returns how many pods of a group find room after those of all other groups.
func (p *prices) roomFor(g *group) int {
	room := g.Room.Pods
	for _, other := range p.sortedGroups() {
		if other != g && other.roomTakers > 0 {
			room -= other.roomTakers * g.placesTakenBy(other)
		}
	}
	return max(room, 0)
}

// roomTaken is the room that pods of a group take.
type roomTaken struct {
	group *group
	pods  int
}

// roomAfter returns how many pods of the group have room after others have taken theirs; below 0: not even all of these.
func (g *group) roomAfter(room int, taken []roomTaken) int {
	for _, other := range taken {
		room -= other.pods * g.placesTakenBy(other.group)
	}
	return room
}

// takenRoom lists the room that pods without a node will take. Those take none that wait for a node which nobody has
// asked for yet.
func (p *prices) takenRoom() (taken []roomTaken) {
	var waiting []roomTaken
	for _, g := range p.sortedGroups() {
		if g.roomTakers == 0 || !p.addsNodes(g) {
			continue
		}
		missing := max(0, len(g.unschedulable)-max(0, g.roomAfter(g.Room.Coming, waiting)))
		taken = append(taken, roomTaken{g, g.roomTakers - missing})
		waiting = append(waiting, roomTaken{g, len(g.unschedulable)})
	}
	return taken
}

// addsNodes reports whether an autoscaler adds nodes for pods of a group.
func (p *prices) addsNodes(g *group) bool {
	pool := p.pools[g.Pool]
	return pool != nil && pool.Growth != nil && g.Room != nil
}

// countRoomTakers counts the pods without a node for roomFor, if an autoscaler adds nodes at all.
func (p *prices) countRoomTakers(now time.Time) {
	p.growing = false
	for _, pool := range p.pools {
		p.growing = p.growing || pool.Growth != nil
	}
	if !p.growing {
		return
	}
	for _, g := range p.sortedGroups() {
		released, ungated := p.unbound(g, now)
		g.roomTakers = released + ungated
	}
}

// rollbackNeed returns what it would cost now to roll back every rollout that is under way.
func (p *prices) rollbackNeed() map[core.AccountID]core.Units {
	need := map[core.AccountID]core.Units{}
	for _, g := range p.groups {
		if len(g.Back) == 0 || g.Lane != LaneNormal {
			continue
		}
		pods := len(g.held.pods) + len(g.unbound.pods) + len(g.bound.pods) + len(g.pulled.pods) + max(g.More, 0)
		if g.Follow != nil {
			pods = p.rollbackNodes(g, pods)
		}
		for _, a := range p.addCharges(nil, p.resolveUses(g.Back), p.poolNodes(g.Pool), pods) {
			need[a.Account] += a.UpTo(pods)
		}
	}
	return need
}

// rollbackNodes returns how many nodes would pull if that many pods of a group went back. Nodes with the old images
// come first, and the new pods make room on them.
func (p *prices) rollbackNodes(g *group, pods int) int {
	warm := p.nodesHavingImages(nil, g, p.resolveUses(g.Back), true)
	following := plan.Following{Pods: pods, MinNodes: g.Follow.MinNodes}
	for n := range p.nodes.each(warm) {
		if room := n.takes(g.Size) + g.revision.podsOn(n); room > 0 {
			following.Room, following.Fresh = following.Room+room, following.Fresh+1
		}
	}
	return following.Seeds(func(yield func(int) bool) {
		for n := range p.nodes.roomiest(p.nodesWithRoom(g.Pool, g.Size), warm) {
			if !yield(n.takes(g.Size)) {
				return
			}
		}
	})
}

// unboundUnits is what pods without a node may cost: those that we released, and those that we never held.
type unboundUnits struct{ released, ungated core.Units }

// estimate finds what the pods without a node may cost. It starts anew each time, so that a pod that is bound counts
// exactly from then on.
func (p *prices) estimate(now time.Time) {
	for _, a := range p.listAccounts() {
		a.estimated, a.fromPeers = unboundUnits{}, 0
	}
	p.countRoomTakers(now)
	for _, g := range p.sortedGroups() {
		pods, ungatedPods := p.unbound(g, now)
		if pods+ungatedPods == 0 {
			continue
		}
		inbound := g.inboundPods()
		for _, charge := range p.chargesOf(g) {
			a := charge.account
			if p.comesFromPeers(charge.Image, a) {
				a.fromPeers += min(pods, charge.Cold)
			}
			released := charge.UpTo(pods - inbound)
			a.estimated.released += max(0, min(released+p.inboundCharges(g, charge)+p.unseenCharges(now, g, charge), core.Units(pods)*charge.Price))
			a.estimated.ungated += max(0, charge.UpTo(pods-inbound+ungatedPods)-released)
		}
	}
}

// bookEstimate puts the estimate into the ledgers.
func (p *prices) bookEstimate(now time.Time) {
	for _, a := range p.listAccounts() {
		a.ledger.Set(now, "unbound/ours", quota.Claim{Units: a.estimated.released})
		a.ledger.Set(now, "unbound/ungated", quota.Claim{Units: a.estimated.ungated, Ungated: true})
		a.booked = a.estimated
	}
}

// inboundCharges returns the charges of pods on their way to a node that keeps a place for them. They pull there, and
// nowhere else.
func (p *prices) inboundCharges(g *group, a charge) core.Units {
	var units core.Units
	for n, pods := range g.inbound {
		if !n.AlwaysCosts {
			pods = 1 // they share one pull
		}
		for _, pull := range p.newPulls(g, n) {
			if pull.Image == a.Image && pull.Account == a.Account {
				units += core.Units(pods) * pull.Units
			}
		}
	}
	return units
}

// unseenCharges returns what pods of a group may have been charged before we saw them on their node. The node has the
// image by now, so it looks as if a pod there cost nothing, and no reading contains the pull yet.
func (p *prices) unseenCharges(now time.Time, g *group, c charge) core.Units {
	if g.Pinned || g.use(c.Image) == nil {
		return 0
	}
	ledger := c.account.ledger
	since := max(stampOf(now.Add(-podUnseenFor)), stampOf(ledger.LastSent().Add(-ledger.Lag())))
	var units core.Units
	nodes, charged := p.poolNodes(g.Pool), p.nodes.egressSet(c.account.Egress)
	for n := range p.nodes.unexplained[c.Image] {
		if p.nodes.byIndex[n.index] != n || !nodes.has(n.index) || !charged.has(n.index) {
			continue
		}
		if n.unexplainedSince(c.Image, since) {
			units += c.Price
		}
	}
	return units
}

// price returns what a pull costs that begins at pricedAt.
func (p *prices) price(image core.Image, a *account) core.Units {
	if p.isExempt(image, a) {
		return 0
	}
	if p.othersServe(image, a) {
		return p.sharedPrice(image, a)
	}
	return a.ledger.PerPull(image.Host(), p.manifests(image))
}

// sharedPrice returns what a pull costs once another node has the image.
func (p *prices) sharedPrice(image core.Image, a *account) core.Units {
	return a.ledger.PerSharedPull(image.Host(), p.manifests(image))
}

// maxManifests is how many manifests a cold pull may request: the index and that of the platform.
const maxManifests = 2

// manifests returns how many manifests a cold pull requests, or the most while nobody has looked.
func (p *prices) manifests(image core.Image) int {
	return cmp.Or(p.manifestCounts[image], maxManifests)
}

// ServedAfter is how long after an image came to its first node the other nodes find it there. Spegel announces it at
// once, and waiting longer made no difference in tests (docs/one-pull.md).
const ServedAfter = time.Second

// mirrorKeepsAfter is how long after the first pull begins a mirror has the manifests, which are what a registry
// counts. A kubelet asks one or two seconds after its pod is bound.
const mirrorKeepsAfter = 3 * time.Second

// othersServe reports whether other nodes or a mirror serve an image at pricedAt.
func (p *prices) othersServe(image core.Image, a *account) bool {
	return p.othersServeFrom(image, a) <= stampOf(p.pricedAt)
}

// othersServeFrom returns when they begin to; notYet: nothing has the image or pulls it.
func (p *prices) othersServeFrom(image core.Image, a *account) stamp {
	if since, arrived := p.nodes.firstSeen[image]; arrived {
		return since + stamp(ServedAfter)
	}
	first, set := notYet, p.pullingNodes[imageAccount{image, a}]
	if set == nil || a.Settings.Peers || !a.ledger.Shares() {
		return notYet
	}
	for n := range p.nodes.each(*set) {
		running := pullKey{imageAccount{image, a}, n}.find()
		if slices.ContainsFunc(running.pods, func(pod *pod) bool { return pod.failureOf(image) != nil }) {
			continue
		}
		first = min(first, running.startedAt+stamp(mirrorKeepsAfter))
		if first <= stampOf(p.pricedAt) {
			break
		}
	}
	return first
}

// comesFromPeers reports whether a pull that begins now costs the account nothing, because others serve it.
func (p *prices) comesFromPeers(image core.Image, a *account) bool {
	return a.ledger.Shares() && p.othersServe(image, a) && p.sharedPrice(image, a) == 0
}

// passesThrottle reports whether an image is exempt from what has opened the circuit breaker of an account. Its pulls then
// need not wait, and prove nothing about the account. An outage stops them like all others.
func (p *prices) passesThrottle(image core.Image, a *account) bool {
	return p.isExempt(image, a) && a.breaker.Cause.Class == feedback.Throttled
}

// Pull is the pull of one image to one node, and what it costs.
type Pull struct {
	Image   core.Image
	Account core.AccountID
	Units   core.Units
	Running bool // other pods wait there for the same pull
}

func (p *prices) pullsOn(g *group, n *node) []Pull {
	if g == nil || n == nil {
		return nil
	}
	var out []Pull
	uses := p.uses(g)
	for i := range uses {
		use := &uses[i]
		account := use.accountOn(n)
		running := pullKey{imageAccount{use.image, account}, n}.find() != nil
		if account != nil && (running || !use.presentOn(n)) {
			out = append(out, Pull{Image: use.image, Account: account.ID, Units: p.price(use.image, account), Running: running})
		}
	}
	return out
}

// newPulls lists the pulls that a pod of the group would begin on a node. CRI-O begins one for each pod.
func (p *prices) newPulls(g *group, n *node) []Pull {
	return slices.DeleteFunc(p.pullsOn(g, n), func(pull Pull) bool { return pull.Running && !n.AlwaysCosts })
}

// addPulls adds to some costs those of the pulls that a pod of the group would begin on a node.
func (p *prices) addPulls(costs []Cost, g *group, n *node) []Cost {
	for _, pull := range p.newPulls(g, n) {
		if pull.Units > 0 {
			costs = addCost(costs, Cost{pull.Account, pull.Units})
		}
	}
	return costs
}

// payers yields the matching accounts that a pull for a pod of the group may be charged to: a node that may take the
// pod lacks the image, and no other node serves it.
func (p *prices) payers(g *group, match func(*account) bool) iter.Seq[*account] {
	return func(yield func(*account) bool) {
		for _, use := range p.uses(g) {
			for i, a := range use.accounts {
				if !match(a) || p.comesFromPeers(use.image, a) || p.passesThrottle(use.image, a) {
					continue
				}
				except := []bitset{p.nodes.nodesHaving(&use)}
				for _, preferred := range use.accounts[:i] {
					except = append(except, *p.nodes.egressSet(preferred.Egress))
				}
				if p.poolNodes(g.Pool).count(*p.nodes.egressSet(a.Egress), except...) > 0 && !yield(a) {
					return
				}
			}
		}
	}
}

// nodesWithImages appends to an empty set the nodes where a pod of the group can start now without a pull: those of
// nodesHavingImages where its HEAD would not be throttled.
func (p *prices) nodesWithImages(nodes bitset, g *group, uses []use, pulling bool) bitset {
	nodes = p.nodesHavingImages(nodes, g, uses, pulling)
	if throttled, _ := p.throttledNodes(g, uses); len(throttled) > 0 {
		return nodes.without(throttled)
	}
	return nodes
}

// nodesHavingImages appends to an empty set the nodes of the group's pool that have all the images. If pulling is set,
// nodes that still pull them count too.
func (p *prices) nodesHavingImages(nodes bitset, g *group, uses []use, pulling bool) bitset {
	nodes = append(nodes, p.poolNodes(g.Pool)...)
	for i := range uses {
		use := &uses[i]
		if !use.paced {
			continue
		}
		has := p.nodes.nodesHaving(use)
		pulls := use.pulling
		if !pulling || use.always && len(p.nodes.asksByGet) > 0 {
			pulls = nil
		}
		if len(has) == 0 && !slices.ContainsFunc(pulls, func(set *bitset) bool { return len(*set) > 0 }) {
			return nodes[:0]
		}
		for w := range nodes {
			word := has.word(w)
			for _, set := range pulls {
				word |= set.word(w)
			}
			nodes[w] &= word
		}
	}
	return nodes
}

// warmNodes lists nodes that have all images of the group and no pod of it. They save units without crowding.
func (p *prices) warmNodes(g *group) []core.NodeID {
	var out []core.NodeID
	taken := g.occupiedNodes()
	for n := range p.nodes.eachBut(p.nodesWithImages(nil, g, p.uses(g), false), taken) {
		if n.usable() && !p.nodes.leaves(n) && len(out) < maxPreferred {
			out = append(out, n.ID)
		}
	}
	return out
}

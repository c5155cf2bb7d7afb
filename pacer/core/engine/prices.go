package engine

import (
	"iter"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// servedAfter is how long after an image came to its first node the other nodes find it there. Spegel announces it at
// once, and waiting longer made no difference in tests.
const servedAfter = time.Second

// mirrorKeepsAfter is how long after the first pull begins a mirror has the manifests, which are what a registry
// counts. A kubelet asks one or two seconds after its pod is bound.
const mirrorKeepsAfter = 3 * time.Second

// prices tells what pulls cost that begin at one time.
type prices struct {
	cluster *cluster
	now     stamp.Time
}

func (c *cluster) pricesAt(now time.Time) prices { return prices{cluster: c, now: stamp.Of(now)} }

// price returns what one pull of an image costs an account.
func (p prices) price(image core.Image, a *account) core.Units {
	switch {
	case p.cluster.images.isExempt(image, a):
		return 0
	case a.ledger.Shares() && p.othersServe(image, a):
		return p.sharedPrice(image, a)
	}
	return p.fullPrice(image, a)
}

// fullPrice returns what a pull costs that the registry serves.
func (p prices) fullPrice(image core.Image, a *account) core.Units {
	return a.ledger.PerPull(image.Host(), p.cluster.images.manifests(image))
}

// sharedPrice returns what a pull costs once another node has the image.
func (p prices) sharedPrice(image core.Image, a *account) core.Units {
	return a.ledger.PerSharedPull(image.Host(), p.cluster.images.manifests(image))
}

// meanPrice returns what such pulls were charged on average.
func (p prices) meanPrice(image core.Image, a *account) float64 {
	return a.ledger.MeanPerPull(image.Host(), p.cluster.images.manifests(image))
}

// isSure reports whether a pull costs exactly its price, and not perhaps less.
func (p prices) isSure(image core.Image, a *account) bool {
	return a.ledger.Sure(image.Host(), p.cluster.images.manifests(image))
}

// leastPrice returns what a pull costs if the registry charges for each pull, unless it is known not to.
func (p prices) leastPrice(image core.Image, a *account) core.Units {
	if p.isSure(image, a) {
		return p.price(image, a)
	}
	return min(p.price(image, a), 1)
}

// startPrice returns what a start from an image costs an account. Behind a mirror, nobody knows whether it reaches the registry.
func (p prices) startPrice(image core.Image, a *account) core.Units {
	units := a.ledger.PerStart()
	if units == 0 || a.ledger.Shares() || p.cluster.images.isExempt(image, a) {
		return 0
	}
	return units
}

// askPrice returns what it costs to ask for an image that the node has. byGet says that the runtime gets the manifests, as CRI-O does. A
// quota of pulls takes that for a pull.
func (p prices) askPrice(image core.Image, a *account, byGet bool) core.Units {
	switch {
	case !byGet || p.cluster.images.isExempt(image, a):
		return p.startPrice(image, a)
	case !a.ledger.CountsRequests():
		return p.fullPrice(image, a)
	case a.ledger.Shares():
		return 0 // as in startPrice
	}
	return p.requestsOfStart(image, byGet)
}

// requestsBesideManifests are the requests for /v2/ and for the config. CRI-O sends both even if it has the image: see
// docker/docker_client.go and copy/single.go of containers/image.
const requestsBesideManifests = 2

// requestsOfStart returns how many requests a runtime sends for an image that it has.
func (p prices) requestsOfStart(image core.Image, byGet bool) core.Units {
	if byGet {
		return requestsBesideManifests + core.Units(p.cluster.images.manifests(image))
	}
	return quota.RequestsPerStart
}

// othersServe reports whether other nodes or a mirror serve an image.
func (p prices) othersServe(image core.Image, a *account) bool {
	return p.othersServeFrom(image, a) <= p.now
}

// othersServeFrom returns when they begin to; [stamp.Never]: nothing has the image or pulls it.
func (p prices) othersServeFrom(image core.Image, a *account) stamp.Time {
	if since, arrived := p.cluster.nodes.firstSeen[image]; arrived {
		return since.Add(servedAfter)
	}
	if a.Settings.Peers || !a.ledger.Shares() {
		return stamp.Never
	}
	first := stamp.Never
	for running := range p.cluster.pullsOf(image, a) {
		if running.hasFailed() {
			continue
		}
		first = min(first, running.startedAt.Add(mirrorKeepsAfter))
		if first <= p.now {
			break
		}
	}
	return first
}

// pullsOf yields the running pulls of an image on an account.
func (c *cluster) pullsOf(image core.Image, a *account) iter.Seq[*pull] {
	return func(yield func(*pull) bool) {
		set := c.pullingNodes[imageAccount{image, a}]
		if set == nil {
			return
		}
		for n := range c.nodes.each(set.all) {
			if !yield(pullKey{image: image, account: a, node: n}.find()) {
				return
			}
		}
	}
}

// comesFromPeers reports whether a pull that begins now costs the account nothing, because others serve it.
func (p prices) comesFromPeers(image core.Image, a *account) bool {
	return a.ledger.Shares() && p.othersServe(image, a) && p.sharedPrice(image, a) == 0
}

// passesThrottle reports whether an image is exempt from what has opened the circuit breaker of an account. Its pulls then
// need not wait, and prove nothing about the account. An outage stops them like all others.
func (p prices) passesThrottle(image core.Image, a *account) bool {
	return p.cluster.images.isExempt(image, a) && a.breaker.Cause.Class == feedback.Throttled
}

// Pull is the pull of one image to one node, and what it costs.
type Pull struct {
	Image   core.Image
	Account core.AccountID
	Units   core.Units
	Running bool // other pods wait there for the same pull
}

// pullsOn lists the pulls that a pod of the group would wait for on a node.
func (p prices) pullsOn(g *group, n *node) []Pull {
	if g == nil || n == nil {
		return nil
	}
	var out []Pull
	uses := p.cluster.uses(g)
	for i := range uses {
		key := uses[i].keyOn(n)
		running := key.find() != nil
		if key.account != nil && (running || !uses[i].presentOn(n)) {
			out = append(out, Pull{Image: key.image, Account: key.account.ID, Units: p.price(key.image, key.account), Running: running})
		}
	}
	return out
}

// newPulls lists the pulls that a pod of the group would begin on a node. CRI-O begins one for each pod.
func (p prices) newPulls(g *group, n *node) []Pull {
	return slices.DeleteFunc(p.pullsOn(g, n), func(pull Pull) bool { return pull.Running && !n.AlwaysCosts })
}

// addCosts adds what some pulls cost to a list that is sorted by account.
func addCosts(costs []Cost, pulls []Pull) []Cost {
	for _, pull := range pulls {
		if pull.Units > 0 {
			costs = addCost(costs, Cost{pull.Account, pull.Units})
		}
	}
	return costs
}

// joinCosts reports whether a pod of the group is charged on a node although another one pulls its images there.
func (p prices) joinCosts(g *group, n *node) bool {
	return n.AlwaysCosts && len(addCosts(nil, p.newPulls(g, n))) > 0
}

// joinAsks reports whether a pod of the group would be charged for a start on a node only because it pulls its images.
func (p prices) joinAsks(g *group, n *node) bool {
	return slices.ContainsFunc(p.cluster.uses(g), func(u use) bool {
		a := u.accountOn(n)
		return a != nil && !u.always && !u.presentOn(n) && p.startPrice(u.image, a) > 0
	})
}

// payers yields the matching accounts that a pull for a pod of the group may be charged to: a node that may take the
// pod lacks the image, and no other node serves it.
func (p prices) payers(g *group, match func(*account) bool) iter.Seq[*account] {
	return func(yield func(*account) bool) {
		nodes := &p.cluster.nodes
		uses := p.cluster.uses(g)
		for i := range uses {
			u := &uses[i]
			for k, a := range u.accounts {
				if !match(a) || p.comesFromPeers(u.image, a) || p.passesThrottle(u.image, a) {
					continue
				}
				except := []bitset.Set{nodes.having(u)}
				for _, preferred := range u.accounts[:k] {
					except = append(except, nodes.behind(preferred.Egress))
				}
				if p.cluster.poolNodes(g.Pool).CountUpTo(1, nodes.behind(a.Egress), except...) > 0 && !yield(a) {
					return
				}
			}
		}
	}
}

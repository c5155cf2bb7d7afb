package policy

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/simulate/model"
)

// history is how long the controller has been there when the run begins. Its readings from that time tell a registry
// that reports no limit from one that nobody has asked yet.
const history = 20 * time.Minute

// Begin has the controller meet the world. It has probed each registry a few times before, and all accounts were full.
func (c *controller) Begin(w *model.World) {
	c.world = w
	w.WatchStatuses()
	if c.registries.usesPullEvents() {
		w.WatchPullEvents()
	}
	c.workloads.meet()
	known := c.start()
	c.engine.Replace(clock(-history), known)
	for _, a := range c.registries.accounts {
		for sent := -history + time.Minute; sent < 0; sent += (history - 2*time.Minute) / 3 {
			c.engine.Observe(clock(sent), a.event(c.registries.fullReading(a, sent)))
		}
	}
	for image := range c.registries.images {
		c.engine.Observe(clock(0), c.registries.manifests(model.ImageID(image)))
	}
	c.offerHeadroom(c.engine.Decide(clock(0)))
	c.signal()
}

// stop ends the controller. Only what it has written into PullBudgets remains.
func (c *controller) stop() {
	c.saved, c.engine = c.engine.Export(), nil
	c.saved.ScaleUps = slices.Clone(c.saved.ScaleUps)
	for i := range c.saved.ScaleUps {
		c.saved.ScaleUps[i].CoveredAt = time.Time{} // it is not written
	}
}

// restart brings the controller back. The new one reads what the last one wrote into PullBudgets, and the cluster as it
// is now.
func (c *controller) restart() {
	known := c.start()
	c.engine.Restore(c.now(), c.saved)
	c.engine.Replace(c.now(), known)
	c.signal()
}

// start makes an engine and has all parts look at the world anew. It returns what the first cycle tells.
func (c *controller) start() engine.World {
	marks := c.pods.states
	c.feed.reset()
	c.registries.reset()
	c.nodes.reset()
	c.admission.reset()
	c.workloads.reset()
	c.pods.reset()
	c.steps.reset()
	c.engine = c.newEngine(c.world.Seed(c.index))
	c.engine.NumberPods(func(name core.PodID) int { return numberIn(string(name), podPrefix) })

	c.nodes.meet()
	for i, pool := range c.spec.NodePools {
		if pool.Cluster == c.cluster {
			c.nodes.announceClaims(model.PoolID(i))
		}
	}
	c.workloads.meetAgain()
	c.pods.meetAgain(marks)
	c.failures.meetAgain()
	events := len(c.registries.accounts) + 2*len(c.nodes.names) + len(c.nodes.pools) + len(c.workloads.groups) + len(c.pods.states)
	c.collected = &engine.World{Events: make([]engine.Event, 0, events)}
	for _, a := range c.registries.accounts {
		c.tell(engine.Event{Account: &a.Account})
	}
	c.tell(engine.Event{Abilities: &engine.Abilities{Evict: true, Gate: true}})
	asked := c.steps.claimAgain()
	c.nodeNews = slices.Grow(c.nodeNews, len(c.nodes.names))
	for id := range model.NodeID(len(c.nodes.names)) {
		node := c.world.Node(id)
		if node.Gone {
			c.nodePulls.forgetNode(id)
		} else if c.nodes.owns(node) {
			c.nodeNews = append(c.nodeNews, c.nodes.status(id))
			c.nodes.filled = append(c.nodes.filled, id)
			c.nodePulls.updateAll(id)
		}
	}
	c.deletions.meetAgain()
	c.prePulls.nodesChanged()
	c.announceChanges()
	c.steps.asked = asked // the next cycle answers them
	known := *c.collected
	c.collected = nil
	return known
}

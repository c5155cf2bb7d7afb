package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// bootTimeOf returns how long before their quota the pods of a pool ask for nodes.
func (c *cluster) bootTimeOf(pool core.PoolID) time.Duration {
	return cmp.Or(c.boots.took[c.pools[pool].Name], AssumedBoot)
}

// noteRequests finds the pools whose autoscaler has begun to add nodes since the last decision.
func (c *cluster) noteRequests(now time.Time) {
	b := &c.boots
	var coming map[core.PoolID]time.Time
	for _, g := range c.groupsThatAre(mayGrow) {
		if !c.nodesComing(g) {
			continue
		}
		since, known := b.requestedAt[g.Pool]
		if !known && b.seesChanges {
			since = now
		}
		if coming == nil {
			coming = map[core.PoolID]time.Time{}
		}
		coming[g.Pool] = since
	}
	b.requestedAt = coming
	b.seesChanges = true
}

// noteBooted measures the pools whose first node has begun to accept pods since the last decision.
func (c *cluster) noteBooted(now time.Time) {
	opened := c.boots.opened
	c.boots.opened = nil
	for id, since := range c.boots.requestedAt {
		// A request shows within seconds. A node that is much older than that belongs to an earlier one.
		answers := func(n *node) bool {
			return c.nodes.exists(n) && c.poolNodes(id).Has(n.index) && since.Sub(n.Created) < 10*time.Second
		}
		if !since.IsZero() && slices.ContainsFunc(opened, answers) {
			c.boots.note(BootTime{Pool: c.pools[id].Name, Took: now.Sub(since)})
			c.boots.requestedAt[id] = time.Time{}
		}
	}
}

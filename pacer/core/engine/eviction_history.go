package engine

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/evictions"
)

// This file describes pods and revisions to the history of evictions.

type (
	// EvictionRecord is what must survive a restart of the evictions in one workload.
	EvictionRecord = evictions.Record
	// Rebalancing is how the restarts that were to spread one revision have gone.
	Rebalancing = evictions.Rebalancing
)

func evictionRequest(p *pod) evictions.Request {
	g := p.group.Get()
	request := evictions.Request{Workload: g.Workload, Account: g.firstAccount(), Pods: g.revision.size()}
	if p.evictedAt != 0 {
		request.Earlier = p.evictedAt.Time()
	}
	return request
}

// spreadOf measures the pods of a revision that run and are not terminating.
func spreadOf(r *revision) (spread evictions.Spread) {
	onNode := map[core.NodeID]int{}
	for _, g := range r.groups {
		for _, p := range g.pulled.pods {
			if !p.terminating {
				spread.Pods++
				spread.Pairs += onNode[p.node.Name()]
				onNode[p.node.Name()]++
			}
		}
	}
	return spread
}

// rebalancingOf returns how the restarts of a revision have gone. The last one is judged as soon as the evicted pod has left and
// the workload is complete again.
func (c *cluster) rebalancingOf(r *revision) Rebalancing {
	last := c.evictions[r.workload].Rebalancing
	if last.Revision != r.revision {
		return Rebalancing{Revision: r.revision}
	}
	if last.Pod == "" {
		return last
	}
	evicted := c.pods.find(last.Pod)
	incomplete := func(g *group) bool { return !g.Owner.Settled || g.startingPods() > 0 }
	if evicted != nil || slices.ContainsFunc(r.groups, incomplete) {
		return last
	}
	spread := spreadOf(r)
	if spread.Pairs >= last.Before.Pairs && c.wasUndone(r, last.Node, c.evictions[r.workload].Last) {
		return last.Cancel()
	}
	return last.Finish(spread)
}

// wasUndone reports whether a restart is not to blame if the spread is no better: the node for its successor was drained or lost, or
// the successor runs there, so that other pods must have moved.
func (c *cluster) wasUndone(r *revision, target core.NodeID, evictedAt time.Time) bool {
	n := c.nodes.find(target)
	if n == nil || !slices.ContainsFunc(r.groups, func(g *group) bool { return c.poolNodes(g.Pool).Has(n.index) }) {
		return true
	}
	since := evictedAt.Add(-time.Second) // the API keeps whole seconds
	isSuccessor := func(p *pod) bool { return p.node.Get() == n && !p.created.Time().Before(since) }
	return slices.ContainsFunc(r.groups, func(g *group) bool { return slices.ContainsFunc(g.pulled.pods, isSuccessor) })
}

// awaitsResult reports whether a pod has left for rebalancing, and it is not known yet whether that helped. If the pod is still
// there and not terminating, the request was lost.
func (c *cluster) awaitsResult(r Rebalancing) bool {
	if r.Pod == "" {
		return false
	}
	evicted := c.pods.find(r.Pod)
	return evicted == nil || evicted.terminating
}

// reviewEvictions keeps the results of restarts, and forgets what no longer matters.
func (c *cluster) reviewEvictions(now time.Time) {
	for workload, record := range c.evictions {
		var next Rebalancing
		if r := c.revisions[revisionName(workload, record.Rebalancing.Revision)]; r != nil {
			next = c.rebalancingOf(r)
		}
		c.evictions.SetRebalancing(workload, next)
	}
	c.evictions.Prune(now)
}

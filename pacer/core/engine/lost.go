package engine

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
	"github.com/pullpace/pace/pacer/core/engine/internal/lost"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
)

// An image is lost if nodes have it, but its registry has deleted it or denies it to a workload. Pods follow it as in an outage. Unlike
// an outage, a refusal may mean that the pods have no right to the image, so only the nodes count on which their workload has run it.

func (g *group) accessTo(image core.Image) lost.Access {
	return lost.Access{Namespace: g.Namespace, Login: g.Login, Image: image}
}

// noteRun notes that a container of a group has started on a node.
func (c *cluster) noteRun(now time.Time, g *group, u *use, n *node) {
	if u.paced && !g.Pinned {
		c.runs.Add(now, g.useOf(u.image), n, !g.revision.reschedules)
	}
}

// noteRefusal takes in a failed attempt of a pod. It returns false unless that shows a lost image.
func (c *cluster) noteRefusal(p *pod, f *PullFailed) bool {
	g := p.group.Get()
	n := p.node.Get()
	if g == nil || n == nil || !f.Class.RefusesImage() || c.nodes.imageNodes[f.Image] == nil {
		return false
	}
	if u := g.use(f.Image); u == nil || u.Always {
		return false // no copy helps such a pod
	}
	c.refusals.Add(f.At, g.accessTo(f.Image))
	isInherited := func(running *pull) bool { return running.inherited && running.key.image == f.Image }
	if slices.ContainsFunc(p.pulls, isInherited) { // the last leader saw the earlier attempts, and the next may take 5 minutes
		c.refusals.Add(min(p.boundSince(), stamp.Of(f.At)).Time(), g.accessTo(f.Image))
	}
	c.runs.Remove(g.useOf(f.Image), n) // the copy is gone, or the kubelet denies it to the pod
	return true
}

// noteServed ends the refusal of an image that a node has downloaded. Of the pods that share the pull, only those that have started
// are known to have the right to it.
func (c *cluster) noteServed(running *pull) {
	if len(c.refusals) == 0 || running.wasPresent {
		return
	}
	for _, p := range running.pods {
		if g := p.group.Get(); g != nil && (p.phase == PodPulled || slices.Contains(p.started, running.key.image)) {
			delete(c.refusals, g.accessTo(running.key.image))
		}
	}
}

// forgetLost bounds what is remembered of runs and refusals. It reports whether a refusal has ended.
func (c *cluster) forgetLost(now time.Time) bool {
	hasPods := func(workload string) bool { return c.workloads[workload] != nil }
	hasImage := func(n *node, image core.Image) bool { return c.nodes.exists(n) && c.nodes.has(n, image) }
	c.runs.Sweep(now, hasPods, hasImage)
	return c.refusals.Sweep(now, func(image core.Image) bool { return c.nodes.imageNodes[image] != nil })
}

// isRefused reports whether the last pull of an image failed because the registry refuses it to pods like those of a group.
func (c *cluster) isRefused(g *group, image core.Image) bool {
	_, refused := c.refusals[g.accessTo(image)]
	return refused
}

func (c *cluster) hasLostImage(g *group) bool {
	return len(c.refusals) > 0 && slices.ContainsFunc(g.Images, func(u ImageUse) bool { return c.isRefused(g, u.Image) })
}

// foreignCopies returns the nodes to which no pod of a group may be led, because they have or pull its lost or private image for
// somebody else. If an image is lost, the workload must have run its other images there too: behind an init container that fails, their
// refusal does not show.
func (c *cluster) foreignCopies(g *group) (foreign bitset.Set) {
	if !c.hasLostImage(g) {
		return c.privateCopies(g)
	}
	uses := c.uses(g)
	for i := range uses {
		u := &uses[i]
		if !u.paced {
			continue
		}
		for n := range c.nodes.each(c.nodes.having(u)) {
			if !c.runs.Has(g.useOf(u.image), n) {
				foreign.Add(n.index)
			}
		}
		for _, pulling := range u.pulling {
			foreign.AddAll(pulling.all.Without(g.occupiedNodes()))
		}
	}
	return foreign
}

// waitForLostImage returns how long a pod of a group would wait on a node that has to pull. It is zero unless an image is lost, and the
// pod would start on a node that has it.
func (c *cluster) waitForLostImage(now time.Time, g *group) (wait time.Duration) {
	if len(c.refusals) == 0 {
		return 0
	}
	for _, u := range c.uses(g) {
		if slices.ContainsFunc(u.accounts, func(a *account) bool { return a.Learn }) {
			wait = max(wait, c.refusals[g.accessTo(u.image)].Wait(now))
		}
	}
	if wait == 0 || c.copiesAreUseless(g) {
		return 0
	}
	return wait
}

// copiesAreUseless reports whether the pods of a revision need the registry on any node. That is so with imagePullPolicy Always, and if
// a pod is refused beside a running one: from Kubernetes 1.35, kubelets ask the registry when a pod's credentials have changed.
func (c *cluster) copiesAreUseless(g *group) bool {
	if slices.ContainsFunc(g.Images, func(u ImageUse) bool { return u.Always && c.isRefused(g, u.Image) }) {
		return true
	}
	for _, member := range g.revision.groups {
		if member.failing > 0 && slices.ContainsFunc(member.bound.pods, (*pod).isRefusedOnAnyNode) {
			return true
		}
	}
	return false
}

func (p *pod) isRefusedOnAnyNode() bool {
	g := p.group.Get()
	n := p.node.Get()
	return slices.ContainsFunc(p.failures, func(f failure) bool {
		u := g.use(f.image)
		return f.refused && u != nil && (u.Always || (n != nil && g.revision.owner.runs(f.image, n)))
	})
}

// runs reports whether a pod of the workload runs an image on a node now.
func (w *workload) runs(image core.Image, n *node) bool {
	return slices.ContainsFunc(w.revisions, func(r *revision) bool {
		hasImage := func(g *group) bool { return !g.Pinned && g.use(image) != nil }
		return r.runningPods()[n.index] > 0 && slices.ContainsFunc(r.groups, hasImage)
	})
}

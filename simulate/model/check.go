package model

import (
	"fmt"
	"slices"

	"github.com/pullpace/pace/simulate/kernel"
)

// checker looks for states that cannot be, and keeps the first one. Only tests use it. It counts everything anew, so
// that it cannot repeat a mistake of the world.
type checker struct {
	every int64 // events between two complete checks
	count int64
	last  kernel.Time
	err   error
}

func (c *checker) fail(w *World, format string, args ...any) {
	if c.err == nil {
		c.err = fmt.Errorf("after %d events, at %v: %s", c.count, w.now, fmt.Sprintf(format, args...))
	}
}

func (c *checker) after(w *World) {
	if w.now < c.last {
		c.fail(w, "the clock goes back from %v", c.last)
	}
	c.last = w.now
	c.count++
	if c.count%c.every == 0 {
		c.look(w)
	}
}

// sums are totals that a world keeps up to date as it runs.
type sums struct {
	open, there  int
	marked       int // kept pods, which are Ready and outdated
	held, pulls  int64
	free, closed []int32 // free places and held nodes, by pool
}

func (c *checker) look(w *World) {
	kept := sums{open: w.notReady, held: w.held, pulls: w.series.inFlight}
	for _, s := range w.sets {
		kept.there += int(s.total())
	}
	for _, p := range w.pools {
		kept.free, kept.closed = append(kept.free, p.free), append(kept.closed, p.held)
	}
	counted := sums{free: make([]int32, len(w.pools)), closed: make([]int32, len(w.pools))}
	for _, n := range w.nodes {
		counted.pulls += int64(len(n.pulls))
		counted.free[n.pool.id] += n.free
		if n.held {
			counted.closed[n.pool.id]++
		}
		c.node(w, n)
	}
	for i := range w.pods {
		p := &w.pods[i]
		if p.phase < PodRunning {
			counted.open++
		}
		if p.phase == PodGated {
			counted.held++
		}
		if p.phase != PodDeleted && p.set != None {
			counted.there++
		}
		if (p.node == None) != (p.phase < PodBinding) && p.phase != PodDeleted {
			c.fail(w, "pod %d is in phase %d on node %d", i, p.phase, p.node)
		}
	}
	for _, l := range w.workloads {
		kept.marked += int(l.kept.count)
	}
	for id := range w.kept {
		if p := &w.pods[id]; p.phase == PodRunning && w.sets[p.set] != w.sets[p.set].workload.current {
			counted.marked++
		}
	}
	for _, k := range w.links {
		if k.knee != nil {
			c.knee(w, k)
		}
	}
	if a, b := fmt.Sprintf("%+v", kept), fmt.Sprintf("%+v", counted); a != b {
		c.fail(w, "%s is kept, %s is counted", a, b)
	}
}

// knee checks how many pulls download by a link with a knee.
func (c *checker) knee(w *World, k *link) {
	pulls, downloads := 0, 0
	for _, n := range w.nodes {
		for _, p := range n.pulls {
			if p.image.registry.link == k && p.onKnee > 0 {
				pulls++
				downloads += int(p.onKnee)
			}
		}
	}
	if pulls != k.knee.downloading || downloads != k.fluid.Flows() {
		c.fail(w, "a link has %d pulls with %d downloads, but %d with %d are counted", k.knee.downloading, k.fluid.Flows(), pulls, downloads)
	}
}

// node checks the pods, pulls and limits of a node.
func (c *checker) node(w *World, n *node) {
	taken, loading := int32(0), int32(0)
	for _, id := range n.pods {
		p := &w.pods[id]
		if p.flags&podDaemon == 0 {
			taken++
		}
		if p.node != n.id || p.phase < PodBinding || p.phase == PodDeleted && p.flags&podTerminating == 0 {
			c.fail(w, "pod %d in phase %d of node %d is listed on node %d", id, p.phase, p.node, n.id)
		}
		pulls := slices.Contains(n.queue, id) || slices.ContainsFunc(n.pulls, func(p *pull) bool { return p.pod == id })
		if p.phase != PodRunning && !pulls && p.timer == kernel.NoTicket {
			c.fail(w, "pod %d in phase %d waits for nothing", id, p.phase)
		}
	}
	closed := n.gone || n.cordoned || n.held && taken+n.free == 0
	if wrongCapacity := !closed && taken+n.free != n.pool.capacity; wrongCapacity || n.free < 0 {
		c.fail(w, "node %d has %d pods and room for %d, of %d", n.id, taken, n.free, n.pool.capacity)
	}
	for _, p := range n.pulls {
		loading += p.loading
		if !p.moves() {
			c.fail(w, "a pull of image %d on node %d waits for nothing", p.image.id, n.id)
		}
	}
	if active := int32(len(n.pulls)); n.pool.pulls > 0 && active > n.pool.pulls {
		c.fail(w, "node %d has %d pulls under way, more than its kubelet may", n.id, active)
	}
	if slots := int32(n.pool.spec.Runtime.MaxConcurrentDownloads); loading != n.slots || slots > 0 && loading > slots {
		c.fail(w, "node %d downloads %d layers in %d of %d slots", n.id, loading, n.slots, slots)
	}
}

// moves reports whether a pull is waiting for something that will happen.
func (p *pull) moves() bool {
	working := p.loading > 0 || p.unpacking
	if working || p.timer != kernel.NoTicket || slices.Contains(p.node.slotQueue, p) {
		return true
	}
	if slices.ContainsFunc(p.node.pulls, func(other *pull) bool { return slices.Contains(other.joined, p) }) {
		return true
	}
	// another pull of this node downloads the next layer
	if p.nextToUnpack == len(p.layers) {
		return false
	}
	return p.layers[p.nextToUnpack] == layerElsewhere && p.node.stateOnNode(p.image.layers[p.nextToUnpack]) == layerElsewhere
}

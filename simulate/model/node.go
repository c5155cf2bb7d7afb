package model

import (
	"slices"
	"time"

	"github.com/pullpace/pace/simulate/kernel"
	"github.com/pullpace/pace/simulate/scenario"
)

type pool struct {
	id       PoolID
	spec     *scenario.NodePool
	plane    *plane
	egress   *egress
	groups   []*group // one for each of its zones
	capacity int32
	warm     []*image

	pulls      int32 // at the same time; 0: no limit
	qps        pace
	sends      uint8
	sandbox    kernel.Delay
	start      kernel.Delay
	daemonSets []*image
	scaler     *scaler // nil without an autoscaler

	size    int32    // nodes that exist
	made    int32    // nodes so far, which numbers the next one
	ordered []*group // the zones of the nodes that boot, in the order in which they will join
	held    int32    // existing nodes that take no pods yet
	free    int32    // how many more pods its nodes take
}

// node has the fields that each request of a pull reads at its beginning. Its first pull and the first elements of two lists
// are stored in the node itself: among 100,000 nodes, each separate object would cost a cache miss.
type node struct {
	ownPull pull // in use while pulls has it

	pool    *pool
	id      NodeID
	address AddressID
	rtt     kernel.Stream
	gone    bool
	idle    bool
	held    bool // the pacer keeps pods away
	doomed  bool // a replacement that is under way will take it
	// cordoned says that it is being drained, and so has no capacity.
	cordoned bool
	// These are set while the queue or the slots are being served, because serving them can lead back here.
	servingQueue, fillingSlots bool
	cache                      cache
	smallCache                 [1]uint64 // backs cache, if that is enough
	pulls                      []*pull   // under way, the latest first
	firstPull                  [1]*pull  // backs pulls until there are more
	queue                      []PodID   // waiting for the kubelet to start their pull
	shortQueue                 [10]PodID // backs queue until there are more, which saves a cache miss for each pull
	qps                        pace
	slotQueue                  []*pull // with layers to download, in the order in which they get slots
	slots                      int32   // in use by downloads
	unpacking                  int32   // pulls

	group *group
	place int32   // index in its group
	free  int32   // how many more pods of workloads it takes
	pods  []PodID // the oldest first
	// joined is negative for nodes from before the start. An idle node came later, and has had no Ready pod of a workload yet.
	joined   kernel.Time
	letGo    kernel.Time // when a held node was let go; negative: it never was held
	wanted   moment      // when it joined, and the wait for its DaemonSets began
	missing  int32       // how many pods of its DaemonSets a node that joined has not had yet
	replaces *successor  // set until the node takes pods, if it replaces another
}

// nodes returns the nodes that the pool has now, the oldest first.
func (p *pool) nodes(w *World) []*node {
	return slices.DeleteFunc(slices.Clone(w.nodes), func(n *node) bool { return n.pool != p || n.gone })
}

// groupOfNext returns the zone whose turn it is after so many other new nodes.
func (p *pool) groupOfNext(others int32) *group { return p.groups[int(p.made+others)%len(p.groups)] }

// addNode creates a node in a zone, or with nil in the next one. It has only the images that come with the pool's nodes.
func (p *pool) addNode(w *World, g *group) *node {
	if g == nil {
		g = p.groupOfNext(0)
	}
	n := &node{
		id: NodeID(len(w.nodes)), pool: p, group: g, place: int32(len(g.nodes)), address: p.egress.address(p.made),
		joined: w.now, wanted: w.thisMoment(), letGo: -1, idle: w.now >= 0, qps: p.qps, rtt: w.streams.Stream(uint64(len(w.nodes)), "rtt"),
	}
	n.pulls, n.cache = n.firstPull[:0], n.smallCache[:]
	n.queue = n.shortQueue[:0]
	if len(w.purgeMask) != len(n.cache) {
		n.cache = make(cache, len(w.purgeMask))
	}
	w.nodes, g.nodes = append(w.nodes, n), append(g.nodes, n)
	n.addFree(p.capacity)
	p.made++
	p.size++
	n.preload(w, p.warm)
	return n
}

// preload puts images on a node that were there before the start.
func (n *node) preload(w *World, images []*image) {
	for _, im := range images {
		if n.cache.put(im.number + cacheWhole) {
			im.countCopy(w, 1)
		}
		n.cache.put(im.number + cacheIndex)
		n.cache.put(im.number + cacheManifest)
		for _, layer := range im.layers {
			n.cache.put(layer.number)
		}
	}
}

// addFree lets a node take more pods, or fewer with a negative number.
func (n *node) addFree(pods int32) {
	g, capacity := n.group, n.pool.capacity
	if n.free > 0 {
		g.open[capacity-n.free].remove(n.place)
		g.count--
	}
	n.free += pods
	n.pool.free += pods
	if n.free > 0 {
		for int(capacity-n.free) >= len(g.open) {
			g.open = append(g.open, nodeSet{})
		}
		g.open[capacity-n.free].add(n.place)
		g.count++
	}
}

// join adds a node during the run. It has no images, and DaemonSets start there first, unless it is held. If it replaces
// another, that one goes when this one takes pods.
func (p *pool) join(w *World, replaces *successor) { p.joinIn(w, nil, replaces) }

// joinIn is join in a zone, or with nil in the next one.
func (p *pool) joinIn(w *World, zone *group, replaces *successor) {
	n := p.addNode(w, zone)
	n.replaces = replaces
	n.missing = int32(len(p.daemonSets) + len(n.daemonSetWorkloads(w)))
	w.out.NewNodes++
	w.series.unreadyNodes += int64(min(n.missing, 1))
	w.record(recNode, int32(n.id), int64(p.id))
	if gate, gates := w.pacer.(NodeGate); gates && !w.controllerAway && gate.GateNode(n.id) {
		n.held = true
		p.held++
		n.addFree(-n.free)
	}
	w.observe(Event{Kind: NodeAdded, Node: n.id})
	if !n.held {
		n.takesPods(w)
	}
}

func (n *node) unhold(w *World) {
	if !n.held {
		return
	}
	n.held, n.letGo = false, w.now
	w.out.LongestHold = max(w.out.LongestHold, w.now.Sub(n.joined))
	n.pool.held--
	n.addFree(n.pool.capacity)
	w.record(recLetGo, int32(n.id), 0)
	n.takesPods(w)
}

// takesPods starts the pods of DaemonSets on a node and offers its capacity to the scheduler.
func (n *node) takesPods(w *World) {
	n.startDaemonSets(w)
	if c := n.pool.plane; len(c.crowdedOut) > 0 && w.now < c.retryAt {
		w.queueAction(c.retryAt, func() {
			c.retryAt = w.after(podBackOff)
			n.offerCapacity(w)
		})
	} else {
		c.retryAt = w.after(podBackOff)
		n.offerCapacity(w)
	}
	n.succeed(w)
}

// podBackOff is the scheduler's podInitialBackoffSeconds. Waiting pods find the nodes of one such interval together, and spread
// over all of them.
const podBackOff = time.Second

// offerCapacity tells the scheduler that a node has capacity again.
func (n *node) offerCapacity(w *World) {
	for _, l := range w.workloads {
		l.full = l.full && !l.allows(n.pool)
	}
	n.pool.plane.capacityGained = true
}

// startDaemonSets starts the pods of DaemonSets on a node.
func (n *node) startDaemonSets(w *World) {
	for _, im := range n.pool.daemonSets {
		n.bring(w, im, podDaemon)
	}
	for _, l := range n.daemonSetWorkloads(w) {
		l.startDaemon(w, n)
	}
}

// daemonSetWorkloads returns the workloads that run on each node of its pool.
func (n *node) daemonSetWorkloads(w *World) (all []*workload) {
	for _, l := range w.workloads {
		if l.spec.Kind == scenario.DaemonSet && l.allows(n.pool) {
			all = append(all, l)
		}
	}
	return all
}

// firstDaemon returns the name of the first DaemonSet that runs on a node, or nothing.
func (n *node) firstDaemon(w *World) string {
	if names := n.pool.spec.DaemonSets; len(names) > 0 {
		return names[0]
	}
	if all := n.daemonSetWorkloads(w); len(all) > 0 {
		return all[0].spec.Name
	}
	return ""
}

// bring creates a pod that only pulls an image. It belongs to no workload and takes no capacity.
func (n *node) bring(w *World, im *image, flags podFlags) {
	if n.gone {
		return
	}
	addPod(w, pod{created: w.now, wanted: n.wanted, set: None, ordinal: int32(im.id), flags: flags}).startOn(w, n)
}

func (n *node) leave(w *World) {
	n.gone = true
	n.forgetImages(w)
	if n.held {
		n.held = false
		n.pool.held--
		w.withdraw(n.firstDaemon(w), batch{n.wanted, n.missing})
	}
	n.addFree(-n.free)
	n.pool.size--
	w.series.unreadyNodes -= int64(min(n.missing, 1))
	n.stopIdle(w)
	w.out.NodeHours += w.now.Sub(max(n.joined, 0)).Hours()
	for len(n.pods) > 0 {
		if id := n.pods[len(n.pods)-1]; w.pods[id].flags&podTerminating != 0 {
			id.exit(w)
		} else {
			id.deletePod(w)
		}
	}
	n.group.gone++
	for _, l := range n.pool.plane.crowdedOut {
		l.reconsider()
	}
	w.record(recGone, int32(n.id), 0)
	w.observe(Event{Kind: NodeGone, Node: n.id})
	n.succeed(w)
}

// stopIdle ends the idle time of a node that was added during the run.
func (n *node) stopIdle(w *World) {
	if n.idle {
		w.out.IdleNode += w.now.Sub(n.joined)
	}
	n.idle = false
}

// cache is what the runtime of a node has stored: some bits for each image and one for each layer.
type cache []uint64

// The bits of an image, counted from its number.
const (
	cacheWhole    int32 = iota // all of it is there and unpacked
	cacheIndex                 // its first manifest is stored
	cacheManifest              // its last manifest is stored
	cachePulled                // it was pulled in this run, and may be gone again
	cacheBits
)

func (c cache) has(i int32) bool { return c[i>>6]>>(i&63)&1 != 0 }

// put sets a bit. It returns false if the bit was set already.
func (c cache) put(i int32) bool {
	was := c.has(i)
	c[i>>6] |= 1 << (i & 63)
	return !was
}

func (c cache) drop(i int32) { c[i>>6] &^= 1 << (i & 63) }

package model

import (
	"iter"
	"math"
	"math/bits"
	"slices"
	"time"

	"github.com/pullpace/pace/simulate/kernel"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// The methods in this file are for the Pacer, and for others who look at a World.

// Spec returns the scenario. Nobody may change it.
func (w *parts) Spec() *scenario.Spec { return w.spec }

// Seed returns a seed for the pacer of a cluster. Each replication has its own.
func (w *parts) Seed(cluster int) uint64 {
	s := w.streams.Stream(uint64(cluster), "pacer")
	return s.Uint64()
}

// Now returns the time since the start.
func (w *parts) Now() time.Duration { return time.Duration(w.now) }

// Nodes returns how many nodes there have ever been. They keep their numbers.
func (w *parts) Nodes() int { return len(w.nodes) }

// Node returns the state of a node.
func (w *parts) Node(id NodeID) Node {
	n := w.nodes[id]
	return Node{Pool: n.pool.id, Zone: n.group.zone, ZoneName: n.group.zoneName, Egress: n.pool.egress.id, Address: n.address, Joined: time.Duration(n.joined), Held: n.held, Gone: n.gone, Cordoned: n.cordoned, Capacity: int(n.free)}
}

// Pool returns the state of a node pool.
func (w *parts) Pool(id PoolID) Pool {
	p := w.pools[id]
	out := Pool{Nodes: int(p.size), Coming: int(p.booting()), Held: int(p.held), Places: int(p.free)}
	for _, g := range p.groups {
		out.Open += int(g.count)
	}
	if p.scaler != nil {
		out.More = int(max(int32(p.scaler.spec.Max)-p.size-p.booting(), 0))
	}
	return out
}

// AddressOfNext returns the address that a node of a pool will have which joins after so many others.
func (w *parts) AddressOfNext(id PoolID, others int) AddressID {
	p := w.pools[id]
	return p.egress.address(p.made + int32(others))
}

// ZoneOfComing returns the zone of the node that is on its way to a pool, and joins after so many others.
func (w *parts) ZoneOfComing(id PoolID, others int) string {
	return w.pools[id].ordered[others].zoneName
}

// Holds reports whether a node has a whole image.
func (w *parts) Holds(node NodeID, image ImageID) bool {
	return w.nodes[node].cache.has(w.images[image].number + cacheWhole)
}

// ImagesOn yields the images that a node has, in the order of their numbers.
func (w *parts) ImagesOn(node NodeID) iter.Seq[ImageID] {
	const wholeBits = math.MaxUint64 / (1<<cacheBits - 1) << cacheWhole
	return func(yield func(ImageID) bool) {
		for i, word := range w.nodes[node].cache {
			for word &= wholeBits; word != 0; word &= word - 1 {
				image := (64*i + bits.TrailingZeros64(word)) / int(cacheBits)
				if image >= len(w.images) || !yield(ImageID(image)) { // the bits of layers follow
					return
				}
			}
		}
	}
}

// ImageSize returns the size of an image in bytes.
func (w *parts) ImageSize(id ImageID) (bytes int64) {
	for _, l := range w.images[id].layers {
		bytes += l.size
	}
	return bytes
}

// ageAtStart is the age of the pods that run when a simulation begins. If they were new, a controller would take them for rollouts
// that have just happened.
const ageAtStart = 24 * time.Hour

// Pods returns how many pods were ever created. They keep their numbers.
func (w *parts) Pods() int { return len(w.pods) }

// PodCapacity returns a lower limit for how many pods there will be.
func (w *parts) PodCapacity() int { return cap(w.pods) }

// Pod returns the state of a pod.
func (w *parts) Pod(id PodID) Pod {
	p := &w.pods[id]
	out := Pod{Workload: None, Node: p.node, Created: time.Duration(p.created), Phase: p.phase, Daemon: p.flags&podDaemon != 0, Pulled: p.shownContainers(w)}
	if p.created < 0 {
		out.Created = -ageAtStart
	}
	out.Working = out.Pulled > 0 && p.works(w)
	out.Terminating = p.flags&podTerminating != 0
	if p.set != None {
		s := w.sets[p.set]
		out.Workload, out.Revision = s.workload.id, s.revision
	}
	return out
}

// Started reports whether the status of a pod shows that a container has started with an image, and that all with that image
// have.
func (w *parts) Started(id PodID, image ImageID) (some, all bool) {
	p := &w.pods[id]
	all = true
	for i, c := range p.containers(w) {
		if c.image.id == image {
			started := p.states(w)[i].shownAsStarted()
			some, all = some || started, all && started
		}
	}
	return some, all
}

// Images returns the images of a workload's revision, each once, in the order in which pods pull them.
func (w *parts) Images(id WorkloadID, revision int32) []ImageID {
	return imagesOf(w.workloads[id].sets[revision].containers)
}

// ImagesWith returns what Images would after a setImage for a container of the workload.
func (w *parts) ImagesWith(id WorkloadID, container string, image ImageID) []ImageID {
	return imagesOf(w.workloads[id].withImage(container, w.images[image]))
}

// LaterImages returns the images that the kubelet pulls after it has started the first container that is no init container.
func (w *parts) LaterImages(id WorkloadID, revision int32) (images []ImageID) {
	containers := w.workloads[id].sets[revision].containers
	first := slices.IndexFunc(containers, func(c container) bool { return !c.init })
	for _, c := range containers[first+1:] {
		if c.image != containers[first].image {
			images = append(images, c.image.id)
		}
	}
	return images
}

// AlwaysPulls reports whether a container of a workload's revision has an image with imagePullPolicy Always.
func (w *parts) AlwaysPulls(id WorkloadID, revision int32, image ImageID) bool {
	return w.AlwaysPulling(id, revision, image) > 0
}

// AlwaysPulling returns how many containers of a workload's revision have an image with imagePullPolicy Always.
func (w *parts) AlwaysPulling(id WorkloadID, revision int32, image ImageID) (containers int) {
	for _, c := range w.workloads[id].sets[revision].containers {
		if c.always && c.image.id == image {
			containers++
		}
	}
	return containers
}

// Ready returns how many pods of a workload's revision are Ready.
func (w *parts) Ready(id WorkloadID, revision int32) int {
	return int(w.workloads[id].sets[revision].ready.count)
}

// Live returns how many pods of a workload's revision exist and are not being deleted.
func (w *parts) Live(id WorkloadID, revision int32) int {
	return int(w.workloads[id].sets[revision].total())
}

// Workload returns the state of a workload.
func (w *parts) Workload(id WorkloadID) Workload {
	l := w.workloads[id]
	all, _ := l.existing()
	current := l.current.total()
	return Workload{Revision: l.current.revision, Back: l.last.revision, Replicas: int(l.replicas),
		Current: int(current), More: int(max(l.replicas-current, 0)), Rolling: all > current}
}

// NodesWithPods returns the nodes on which pods of a workload are. For a DaemonSet it returns none.
func (w *parts) NodesWithPods(id WorkloadID) map[NodeID]bool {
	nodes := map[NodeID]bool{}
	for _, s := range w.workloads[id].sets {
		for _, list := range []podList{s.pending, s.ready} {
			for id := list.first; id != None; id = w.pods[id].neighbours.after {
				if p := &w.pods[id]; p.takesCapacity() {
					nodes[p.node] = true
				}
			}
		}
	}
	return nodes
}

// Release takes the gate off a pod, as one write, and returns when that is done. The scheduler then prefers the given
// nodes, if they have capacity and are among those that it scores. The caller must not change the slice afterwards.
func (w *World) Release(pod PodID, prefer []NodeID) time.Duration {
	return w.release(pod, destination{prefer: prefer})
}

// ReleaseTo nominates a pod for a node and takes its gate off, as two writes, and returns when that is done. The scheduler
// binds the pod to that node if it has capacity, however large the cluster is.
func (w *World) ReleaseTo(pod PodID, node NodeID) time.Duration {
	return w.release(pod, destination{prefer: []NodeID{node}, nominated: true})
}

func (w *World) release(pod PodID, to destination) time.Duration {
	p := &w.pods[pod]
	if p.phase != PodGated || p.flags&podReleasing != 0 || w.controllerAway {
		return w.Now()
	}
	p.flags |= podReleasing
	c := w.sets[p.set].workload.plane
	if len(to.prefer) > 0 {
		c.destinations[pod] = to
	}
	if to.nominated {
		c.releases.take(w.now)
	}
	return c.write(w, func() { pod.ungate(w) })
}

// SetDeletionCost gives a pod the annotation pod-deletion-cost. It is part of the write that releases the pod.
func (w *World) SetDeletionCost(pod PodID, cost int) {
	w.pods[pod].deletionCost = int8(min(max(cost, math.MinInt8), math.MaxInt8))
}

// RequestNode marks a gated pod as unschedulable or takes the mark off, as one write, and returns when that is done.
func (w *World) RequestNode(pod PodID, marked bool) time.Duration {
	return w.pods[pod].plane(w).write(w, func() { pod.mark(w, marked && w.pods[pod].phase == PodGated) })
}

// LetGo lets a held node take pods, as one write, and returns when that is done.
func (w *World) LetGo(node NodeID) time.Duration {
	n := w.nodes[node]
	if !n.held || w.controllerAway {
		return w.Now()
	}
	return n.pool.plane.write(w, func() { n.unhold(w) })
}

// PrePulls returns the pre-pulls that the timeline has asked for so far. The caller must not change them.
func (w *parts) PrePulls() []*scenario.PrePull { return w.prePulls }

// Bring creates a pod that only pulls an image to a node, as one write, and returns when that is done.
func (w *World) Bring(node NodeID, image ImageID) time.Duration {
	n := w.nodes[node]
	return n.pool.plane.write(w, func() { n.bring(w, w.images[image], podDaemon|podAhead) })
}

// write queues one write of the cluster's controller, and returns when its client may send it.
func (c *plane) write(w *World, do func()) time.Duration {
	due := c.releases.next(w.now)
	c.releases.take(w.now)
	w.queueAction(due, do)
	return time.Duration(due)
}

// SurgeOnly keeps old pods of a workload until new ones are Ready, as admission does with paced Deployments:
// maxUnavailable 0 and maxSurge at least 1.
func (w *World) SurgeOnly(id WorkloadID) { w.workloads[id].surgeOnly = true }

// OwnBounds gives a workload its own maxUnavailable and maxSurge back.
func (w *World) OwnBounds(id WorkloadID) {
	w.workloads[id].surgeOnly = false
	w.workloads[id].markDirty(w)
}

func (id PodID) ungate(w *World) {
	p := &w.pods[id]
	if p.phase != PodGated {
		return
	}
	p.phase, p.heldFor = PodPending, w.now.Sub(p.created)
	p.waited(w, report.ForLimit, p.heldFor)
	w.out.LongestHold = max(w.out.LongestHold, p.heldFor)
	w.held--
	id.mark(w, false)
	w.record(recReleased, int32(id), 0)
	p.plane(w).enqueue(w, id)
}

// Probe sends one HEAD to a registry from an address, for the pacer of a cluster. Answer brings the reading.
func (w *World) Probe(cluster int, registry RegistryID, address AddressID, ref int32) {
	w.probe(cluster, registry, nil, address, ref)
}

// ProbeImage is Probe with a HEAD for an image, which the limiters may exempt.
func (w *World) ProbeImage(cluster int, id ImageID, address AddressID, ref int32) {
	im := w.images[id]
	w.probe(cluster, RegistryID(slices.Index(w.registries, im.registry)), im, address, ref)
}

// Head sends one HEAD for an image, as a webhook does while a request waits for it. It returns the answer at once, although that
// arrives only at Reading.At.
func (w *World) Head(cluster int, id ImageID, address AddressID) Reading {
	im := w.images[id]
	reading := w.sendHead(im.registry, im, address, &w.planes[cluster].heads)
	reading.Cluster = cluster
	if reading.Status == 200 {
		im.registry.releaseFor(w, im, address, reqHead, false)
	}
	return reading
}

func (w *World) sendHead(r *registry, im *image, address AddressID, times *kernel.Stream) Reading {
	v := r.askFor(w, imageOnNode{image: im}, address, reqHead, &ClusterOutcome{}) // a cluster's figures count only requests of its nodes
	wait := r.stretch(r.rtt.Draw(times))
	p := Reading{Registry: r.id, Address: address, SentAt: w.Now()}
	switch {
	case v == accepted:
		p.Status = 200
	case v == throttled:
		p.Status = 429
	case v == answered404:
		p.Status = 404
	case v == answered403:
		p.Status = 403
	case v != unavailable:
		p.Status = v.serverError()
		wait = v.takes(wait)
	case r.outage == scenario.Outage503:
		p.Status = 503
	case r.outage == scenario.OutageTimeout:
		wait = dialTimeout
	}
	if p.Status == 200 || p.Status == 429 {
		h, known := r.headers(w, address)
		p.Known, p.Limit, p.Remaining, p.Window = known, h.Limit, h.Remaining, h.Window
		p.Exempt = known && im != nil && im.exempt
	}
	p.At = time.Duration(w.after(wait))
	return p
}

func (w *World) probe(cluster int, registry RegistryID, im *image, address AddressID, ref int32) {
	r := w.registries[registry]
	p := w.sendHead(r, im, address, &w.planes[cluster].probes)
	p.Cluster, p.Ref = cluster, ref
	w.record(recProbe, int32(registry), p.Remaining)
	w.actions[w.queue.Push(kernel.Time(p.At), dueProbe, 0)] = func() {
		if p.Status == 200 {
			r.releaseFor(w, im, address, reqHead, false)
		}
		if w.pacer != nil && !w.controllerAway {
			w.pacer.Answer(p)
		}
	}
}

// SetTimer has the pacer observe TimerFired at a time, or at once if that has passed. Timers cannot be stopped: pacers
// ignore those that they no longer need. ref is at most kernel.MaxIndex.
func (w *World) SetTimer(due time.Duration, ref int32) {
	w.queue.Push(max(kernel.Time(due), w.now, 0), dueTimer, int(ref))
}

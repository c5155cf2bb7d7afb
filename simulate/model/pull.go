package model

import (
	"slices"
	"time"

	"github.com/pullpace/pace/simulate/kernel"
	"github.com/pullpace/pace/simulate/scenario"
)

// stage is the answer that a pull waits for. Containerd sends HEAD, gets a 401, gets a token, sends HEAD again, and then
// gets what it lacks. CRI-O gets the manifests instead of the second HEAD, even if it has the image or is pulling it. If it has the
// image, it gets the config too.
type stage uint8

const (
	stageResolve stage = iota // everything before the first GET, if none of it can be refused
	stageHead
	stageToken
	stageHeadAgain
	stageFirst  // GET of the first manifest
	stageMore   // GET of the platform's manifest, if the first one is an index
	stageConfig // GET of the config
	stageLayers
	stageJoined // waits for another pull of the same image on this node
)

// pull is one call of the kubelet to the runtime.
type pull struct {
	id  int32
	pod PodID
	imageOnNode
	joined       []*pull // pulls of the same image that wait for this one, the oldest first
	mirror       *mirror // that it asks; nil: the registry
	stage        stage
	sends        uint8 // attempts at the current request
	verdict      verdict
	failed       Cause
	holdsUnit    bool // it uses a unit of a concurrency limit until it ends
	beganAt      kernel.Time
	grantedAt    kernel.Time
	timer        kernel.Ticket
	layers       []layerState // empty before stageLayers
	nextToUnpack int          // first layer that is not unpacked
	unpackedAt   kernel.Time  // when that layer will be, while unpacking
	unpacking    bool
	loading      int32 // downloads under way
	onKnee       int32 // those of them that cross a link with a knee
	requests     int64
}

type layerState uint8

const (
	layerWanted layerState = iota
	layerElsewhere
	layerLoading
	layerLoaded
	layerThere // it was there before the pull
)

type imageOnNode struct {
	node  *node
	image *image
}

// reuseOrNew returns an element of a list that nobody uses, and its index.
func reuseOrNew[T any](list *[]*T, free *[]int32) (int32, *T) {
	if last := len(*free) - 1; last >= 0 {
		i := (*free)[last]
		*free = (*free)[:last]
		return i, (*list)[i]
	}
	*list = append(*list, new(T))
	return int32(len(*list) - 1), (*list)[len(*list)-1]
}

// unusedPull returns a pull that is not under way, and its index: the node's own if possible.
func (n *node) unusedPull(w *World) (int32, *pull) {
	own := &n.ownPull
	switch {
	case own.node == nil: // it was never used
		w.pulls = append(w.pulls, own)
		return int32(len(w.pulls) - 1), own
	case !slices.Contains(n.pulls, own):
		return own.id, own
	}
	return reuseOrNew(&w.pulls, &w.freePulls)
}

// pull is the CRI's PullImage for the current container of a pod.
func (id PodID) pull(w *World, n *node) {
	i, p := n.unusedPull(w)
	im := w.pods[id].currentImage(w)
	w.pods[id].flags |= podBegan
	*p = pull{id: i, pod: id, imageOnNode: imageOnNode{n, im}, beganAt: w.now, grantedAt: -1, layers: p.layers[:0]}
	if mirrors := im.registry.mirrors; len(mirrors) > 0 {
		p.mirror = mirrors[int(n.id)%len(mirrors)] // this spreads the nodes over the mirrors
	}
	n.pulls = slices.Insert(n.pulls, 0, p)
	w.series.inFlight++
	w.series.peak = max(w.series.peak, w.series.inFlight)
	w.record(recBegan, int32(id), int64(n.id))
	id.tell(w, Event{Kind: PullBegan, Image: im.id})
	p.firstRequest()
	p.advance(w)
}

// firstRequest sets a pull to its first request to the mirror or registry.
func (p *pull) firstRequest() {
	p.sends, p.stage = 0, stageResolve
	if p.mirror == nil && (p.image.registry.mayRefuseHead() || p.image.refusal != accepted) {
		p.stage = stageHead
	}
}

// mayRefuseHead reports whether even the first requests of a pull can fail or cost something.
func (r *registry) mayRefuseHead() bool { return r.limitsHeads || r.outage != "" }

// advance sends the next request of a pull, and more as long as answers take no time.
func (p *pull) advance(w *World) {
	for {
		if p.node.gone {
			p.failed = Unavailable
			p.finish(w)
			return
		}
		if wait := p.send(w); wait > 0 {
			p.timer = w.queue.Push(w.after(wait), duePull, int(p.id))
			return
		}
		if !p.step(w) {
			return
		}
	}
}

// send sends the request of the current stage, and returns how long the answer takes. The pull must not look at the
// verdict before.
func (p *pull) send(w *World) time.Duration {
	p.sends++
	if p.mirror != nil {
		return p.sendToMirror(w)
	}
	n, r := p.node, p.image.registry
	wait := r.answerTime(n)
	switch p.stage {
	case stageResolve:
		wait += r.answerTime(n)
		if !n.crio() {
			wait += r.answerTime(n)
		}
		p.verdict = accepted
		p.requests += 2
	case stageToken:
		p.verdict = accepted
		wait = r.rtt.Draw(&n.rtt)
	default:
		p.requests++
		p.verdict = r.askFor(w, p.imageOnNode, n.address, p.stage.request(), n.pool.plane.out)
		p.accept(w)
		wait = p.verdict.takes(wait)
		if p.verdict == throttled && wait == 0 && !r.countsDenied {
			more := n.pool.sends - p.sends // further attempts at this very moment are refused too
			p.sends += more
			p.requests += int64(more)
			w.out.Throttled += int64(more)
			n.pool.plane.out.Throttled += int64(more)
			w.out.Events += int64(more)
		}
	}
	return wait
}

// accept notes when the first manifest was granted, and whether the pull holds a unit.
func (p *pull) accept(w *World) {
	if p.verdict != accepted || p.stage != stageFirst && p.stage != stageMore {
		return
	}
	if p.grantedAt < 0 {
		p.grantedAt = w.now
	}
	p.holdsUnit = p.holdsUnit || p.stage == stageFirst && p.mirror == nil
}

// request returns what a stage asks for. Stages that are not listed send HEAD.
func (s stage) request() request {
	return [...]request{stageFirst: reqFirst, stageMore: reqMore, stageConfig: reqBlob, stageJoined: reqHead}[s]
}

// step handles the answer that a pull waited for. It returns true if there is another request to send.
func (p *pull) step(w *World) bool {
	metered := p.stage != stageResolve && p.stage != stageToken
	if metered && p.mirror == nil && p.verdict == accepted {
		p.image.registry.releaseFor(w, p.image, p.node.address, p.stage.request(), false)
	}
	switch {
	case p.verdict == accepted:
		p.sends = 0
		return p.proceed(w)
	case p.mayRetry():
		return true
	case p.mirror != nil: // after its mirror a runtime asks the registry itself
		p.mirror = nil
		p.firstRequest()
		return true
	}
	p.failWith(w, p.verdict)
	p.finish(w)
	return false
}

// mayRetry reports whether the answer is a 429 after which the runtime sends the request again.
func (p *pull) mayRetry() bool { return p.verdict == throttled && p.sends < p.node.pool.sends }

// failWith notes why a pull fails.
func (p *pull) failWith(w *World, v verdict) {
	p.failed = p.image.registry.failureCause(v)
	if v >= answered500 {
		w.out.FailedAttempts++
	}
}

// proceed moves a pull to its next stage after an accepted request. It returns true if there is another request to send.
func (p *pull) proceed(w *World) bool {
	switch p.stage {
	case stageHead:
		p.stage = stageToken
		return true
	case stageToken:
		if !p.node.crio() {
			p.stage = stageHeadAgain
			return true
		}
		return p.joinOrStart(w)
	case stageResolve, stageHeadAgain:
		return p.joinOrStart(w)
	case stageFirst:
		p.node.cache.put(p.image.number + cacheIndex)
		return p.manifests(w)
	case stageMore:
		p.node.cache.put(p.image.number + cacheManifest)
		return p.manifests(w)
	case stageConfig:
		if p.node.crio() && p.node.cache.has(p.image.number+cacheWhole) {
			p.endRepeat(w)
		} else {
			p.openLayers(w)
		}
	}
	return false
}

// joinOrStart lets only one pull per node and image get the content. Others wait for it. It returns true if there is a
// request to send.
//
// CRI-O merges only the calls of one pod (server/image_pull.go), so each pull gets the manifests before it waits.
func (p *pull) joinOrStart(w *World) bool {
	switch {
	case p.node.crio() && p.stage == stageJoined:
		return p.content(w)
	case p.node.crio():
		p.stage = stageFirst
		return true
	case p.join(stageFirst):
		return false
	}
	return p.manifests(w)
}

// join makes a pull wait for another one of the same image that has reached a stage. It returns false if there is none.
func (p *pull) join(reached stage) bool {
	for _, other := range p.node.pulls {
		started := other.stage >= reached && other.stage < stageJoined
		if started && other != p && other.image == p.image {
			p.stage = stageJoined
			other.joined = append(other.joined, p)
			return true
		}
	}
	return false
}

// manifests chooses the next manifest that is not stored, then the config. CRI-O stores no manifests. It returns false
// if there is no request to send.
func (p *pull) manifests(w *World) bool {
	crio, cache, number := p.node.crio(), p.node.cache, p.image.number
	lacksSecond := p.stage != stageMore && (crio || !cache.has(number+cacheManifest))
	switch {
	case !crio && cache.has(number+cacheWhole):
		return p.content(w)
	case !crio && !cache.has(number+cacheIndex):
		p.stage = stageFirst
	case p.image.manifests > 1 && lacksSecond:
		p.stage = stageMore
	default:
		return p.content(w)
	}
	return true
}

// content goes on after the manifests. It returns false if there is no request to send.
func (p *pull) content(w *World) bool {
	isThere := p.node.cache.has(p.image.number + cacheWhole)
	switch {
	case isThere && (!p.node.crio() || p.stage == stageJoined):
		p.endRepeat(w)
		return false
	case !isThere && p.node.crio() && p.join(stageConfig):
		return false
	}
	p.stage = stageConfig
	return true
}

// endRepeat ends a pull of an image that the node has.
func (p *pull) endRepeat(w *World) {
	p.countRepeat(w)
	p.finish(w)
}

func (n *node) crio() bool { return n.pool.spec.Runtime.Type == scenario.CRIO }

// finish ends a pull. Pulls that waited for it have the image now, or the next one tries.
func (p *pull) finish(w *World) {
	n, im, cause, id := p.node, p.image, p.failed, p.pod
	if p.holdsUnit {
		im.registry.releaseFor(w, im, n.address, reqFirst, true)
	}
	if cause == NoCause && p.stage == stageLayers {
		p.succeed(w)
	} else if _, known := w.firstGrantedAt[p.imageOnNode]; p.grantedAt >= 0 && cause != NoCause && !known {
		w.firstGrantedAt[p.imageOnNode] = p.grantedAt
	}
	if cause != NoCause && !n.cache.has(im.number+cacheWhole) {
		// containerd keeps manifests only during the pull; its collector removes them within a second
		// (plugins/gc/scheduler.go)
		n.cache.drop(im.number + cacheIndex)
		n.cache.drop(im.number + cacheManifest)
	}
	fetched := p.mirror == nil && (p.stage == stageConfig || p.stage == stageLayers)
	joined := p.joined
	took := w.now.Sub(p.beganAt)
	p.timer = kernel.NoTicket
	w.series.inFlight--
	ended := func(other *pull) bool { return other == p }
	n.pulls, n.slotQueue = slices.DeleteFunc(n.pulls, ended), slices.DeleteFunc(n.slotQueue, ended)
	if p != &n.ownPull {
		w.freePulls = append(w.freePulls, p.id)
	}
	if cause == NoCause {
		w.record(recFinished, int32(id), int64(n.id))
	}
	switch {
	case w.pods[id].phase == PodDeleted:
		if cause == NoCause {
			w.observe(Event{Kind: OrphanPulled, Node: n.id, Pod: None, Image: im.id})
		}
	case cause == NoCause:
		id.writeEvent(w, Event{Kind: PullReported, Image: im.id, Took: took})
		id.startContainer(w)
	default:
		if cause == Throttled {
			w.out.ThrottledAttempts++
			n.pool.plane.out.ThrottledAttempts++
		}
		id.fail(w, cause, fetched)
	}
	n.serveQueue(w)
	for _, next := range joined {
		if next.joinOrStart(w) {
			next.advance(w)
		}
	}
}

func (p *pull) succeed(w *World) {
	if p.node.cache.put(p.image.number + cacheWhole) {
		p.image.countCopy(w, 1)
	}
	started := p.grantedAt
	if begun, ok := w.firstGrantedAt[p.imageOnNode]; ok {
		started = begun
		delete(w.firstGrantedAt, p.imageOnNode)
	}
	own := p.node.pool.plane.out
	own.Pulls++
	p.countSource(w, w.pods[p.pod].occasion(w))
	if started >= 0 {
		if first := time.Duration(started); w.out.FirstPullStart < 0 || first < w.out.FirstPullStart {
			w.out.FirstPullStart = first
		}
		own.LastPullStart = max(own.LastPullStart, time.Duration(started))
	}
	if p.node.cache.put(p.image.number+cachePulled) && p.mirror == nil {
		p.countForBound(w, p.node.address, p.requests)
	}
	p.node.wake(w, p.image)
}

// countForBound adds a pull from an address to what the bound is computed from.
func (p *pull) countForBound(w *World, address AddressID, requests int64) {
	if p.image.exempt {
		return
	}
	r, since := p.image.registry, w.pods[p.pod].lastChange(w)
	for _, l := range r.limiters {
		units := l.units[reqFirst] + int64(p.image.manifests-1)*l.units[reqMore]
		if l.units[reqBlob] > 0 {
			units = requests
		}
		l.demand(w.addresses[address]).add(w.now, since, units)
	}
}

package model

import (
	"math"
	"slices"
	"time"
)

// load is the download of one layer for a pull. It takes one of the node's download slots.
type load struct {
	id     int32
	pull   *pull
	index  int // of the layer in the image
	sends  uint8
	reply  verdict
	direct bool  // it asked the registry; its pull may leave the mirror while an answer is on its way
	source *link // nil: it takes no time
	mirror *part // of the mirror, if that fetches the layer for it
}

func (l *load) layer() *layer { return l.pull.image.layers[l.index] }

// openLayers finds the layers that a pull lacks, and queues it for download slots.
func (p *pull) openLayers(w *World) {
	p.stage = stageLayers
	for _, layer := range p.image.layers {
		state := p.node.stateOnNode(layer)
		if p.node.cache.has(layer.number) {
			state = layerThere
		}
		p.layers = append(p.layers, state)
	}
	if !slices.Contains(p.layers, layerWanted) {
		p.unpackNext(w)
		return
	}
	p.queueForSlots()
	p.node.fillSlots(w) // this may end the pull
}

// stateOnNode returns how far other pulls of the node are with a layer. They share downloaded bytes, but each pull
// unpacks for itself.
func (n *node) stateOnNode(layer *layer) layerState {
	for _, p := range n.pulls {
		for j, state := range p.layers {
			if p.image.layers[j] != layer {
				continue
			}
			switch state {
			case layerLoaded:
				return layerLoaded
			case layerWanted, layerLoading:
				return layerElsewhere
			}
		}
	}
	return layerWanted
}

func (p *pull) queueForSlots() {
	if n := p.node; !slices.Contains(n.slotQueue, p) {
		n.slotQueue = append(n.slotQueue, p)
	}
}

// fillSlots starts downloads in the free slots of a node. The pull that queued first goes first.
func (n *node) fillSlots(w *World) {
	if n.fillingSlots { // called from within itself
		return
	}
	n.fillingSlots = true
	for slots := int32(n.pool.spec.Runtime.MaxConcurrentDownloads); len(n.slotQueue) > 0 && (slots == 0 || n.slots < slots); {
		p := n.slotQueue[0]
		next := slices.Index(p.layers, layerWanted)
		if p.failed != NoCause || next < 0 {
			n.slotQueue = slices.Delete(n.slotQueue, 0, 1)
			continue
		}
		n.slots++
		p.loading++
		p.layers[next] = layerLoading
		id, l := reuseOrNew(&w.loads, &w.freeLoads)
		*l = load{id: id, pull: p, index: next}
		l.send(w)
	}
	n.fillingSlots = false
}

func (l *load) send(w *World) {
	p := l.pull
	n, r := p.node, p.image.registry
	for {
		l.sends++
		l.mirror, l.direct = nil, p.mirror == nil
		wait := r.answerTime(n)
		switch {
		case l.direct:
			p.requests++
			l.reply = r.askFor(w, p.imageOnNode, n.address, reqBlob, n.pool.plane.out)
			l.source = r.narrowestLink(n.pool.egress)
			wait = l.reply.takes(wait)
		case p.mirror.lost:
			l.reply, wait = unavailable, 0
		default:
			wait = p.mirror.rtt.Draw(&n.rtt) + l.askMirror(w)
		}
		if wait > 0 {
			w.queue.Push(w.after(wait), dueLayer, int(l.id))
			return
		}
		if !l.replied(w) {
			return
		}
	}
}

// replied handles the answer to the request for a layer. It returns true if the request must be sent again.
func (l *load) replied(w *World) bool {
	p := l.pull
	if l.direct && l.reply == accepted {
		p.image.registry.releaseFor(w, p.image, p.node.address, reqBlob, false)
	}
	switch {
	case l.reply == accepted:
		l.start(w)
		return false
	case p.failed != NoCause:
	case l.reply == throttled && l.sends < p.node.pool.sends:
		return true
	case p.mirror != nil:
		p.mirror = nil
		l.sends = 0
		return true
	default:
		p.failWith(w, l.reply)
	}
	l.end(w, layerWanted)
	return false
}

func (l *load) start(w *World) {
	p, bytes := l.pull, l.layer().size
	nic := p.node.pool.spec.NIC.BytesPerSecond()
	if l.source == nil && nic > 0 {
		l.source = w.nicsOnly
	}
	if l.source == nil || bytes == 0 {
		l.loaded(w)
		return
	}
	if slow := p.image.registry.slow; slow != 1 && p.mirror == nil {
		bytes = int64(math.Round(min(float64(bytes)*slow, math.MaxInt64/4)))
	}
	if l.source.knee != nil {
		l.source.countDownload(w, p, 1)
	}
	l.source.start(w, p.node.id, nic, bytes, l.id)
}

// loaded handles the last byte of a layer.
func (l *load) loaded(w *World) {
	if l.mirror != nil {
		l.mirror.availableAt = min(l.mirror.availableAt, w.now+1)
	}
	l.end(w, layerLoaded)
}

func (l *load) end(w *World, state layerState) {
	p, layer := l.pull, l.layer()
	n := p.node
	w.freeLoads = append(w.freeLoads, l.id)
	n.slots--
	p.loading--
	p.layers[l.index] = state
	if p.failed != NoCause {
		p.giveUp(w)
	} else {
		for _, other := range n.pulls { // all pulls of the node can use the bytes
			for j, state := range other.layers {
				if state == layerElsewhere && other.image.layers[j] == layer {
					other.layers[j] = layerLoaded
				}
			}
		}
		n.unpackReady(w)
	}
	n.fillSlots(w)
}

// giveUp ends a failed pull when nothing of it is under way. Its finished layers stay on the node. Other pulls now
// download the layers that they had left to it.
func (p *pull) giveUp(w *World) {
	if p.loading > 0 || p.unpacking {
		return
	}
	n := p.node
	for j, state := range p.layers {
		if state == layerLoaded {
			n.cache.put(p.image.layers[j].number)
		}
	}
	p.finish(w)
	for _, other := range n.pulls {
		if other.failed != NoCause {
			continue
		}
		for j, state := range other.layers {
			switch layer := other.image.layers[j]; {
			case state != layerElsewhere:
			case n.cache.has(layer.number):
				other.layers[j] = layerThere
			case n.stateOnNode(layer) == layerWanted:
				other.layers[j] = layerWanted
				other.queueForSlots()
			}
		}
	}
	n.fillSlots(w)
	n.unpackReady(w)
}

// unpackNext unpacks the layers in order, as far as they have been downloaded, and then ends the pull.
func (p *pull) unpackNext(w *World) {
	if p.unpacking || p.failed != NoCause {
		return
	}
	takesTime := !math.IsInf(p.node.unpackRate(1), 1)
	for ; p.nextToUnpack < len(p.layers); p.nextToUnpack++ {
		layer := p.image.layers[p.nextToUnpack]
		switch p.layers[p.nextToUnpack] {
		case layerThere:
		case layerLoaded:
			if takesTime && layer.size > 0 {
				p.beginUnpack(w, layer.size)
				return
			}
			p.node.cache.put(layer.number)
		default:
			return
		}
	}
	p.finish(w)
}

// nanoseconds rounds a computed time, and keeps it within what a clock can show.
func nanoseconds(x float64) time.Duration { return time.Duration(math.Round(min(x, math.MaxInt64/4))) }

func (p *pull) layerUnpacked(w *World) {
	p.endUnpack(w)
	p.node.cache.put(p.image.layers[p.nextToUnpack].number)
	p.layers[p.nextToUnpack] = layerThere
	p.nextToUnpack++
	if p.failed != NoCause {
		p.giveUp(w)
	} else {
		p.unpackNext(w)
	}
}

// unpackReady continues all pulls of a node whose next layer can be unpacked.
func (n *node) unpackReady(w *World) {
	for i := slices.IndexFunc(n.pulls, (*pull).canUnpack); i >= 0; i = slices.IndexFunc(n.pulls, (*pull).canUnpack) {
		n.pulls[i].unpackNext(w)
	}
}

// canUnpack reports whether the next layer of a pull has been downloaded and nobody unpacks it yet.
func (p *pull) canUnpack() bool {
	if p.failed != NoCause || p.unpacking || p.nextToUnpack == len(p.layers) {
		return false
	}
	state := p.layers[p.nextToUnpack]
	return state == layerLoaded || state == layerThere
}

package model

import (
	"time"

	"github.com/pullpace/pace/simulate/kernel"
	"github.com/pullpace/pace/simulate/scenario"
)

// mirror is a pull-through cache. It requests from the registry only what it lacks, from its own address. Its own HEADs
// and tokens are not modelled. Bytes that it lacks go to the node as they arrive. If the mirror is Peers, the nodes
// serve each other, and fetch nothing for others.
type mirror struct {
	spec     *scenario.Mirror
	egress   *egress
	address  AddressID // that the registry sees
	link     *link     // to the nodes
	rtt      kernel.Delay
	lost     bool
	rttDraws kernel.Stream
	parts    []part // by number in a cache: the requests for an image, and its layers
}

type part struct {
	availableAt kernel.Time // kernel.Never: the mirror lacks it
	// A request is under way until busyUntil, and will get the verdict. With single flight others wait for it.
	busyUntil kernel.Time
	verdict   verdict
}

func addMirror(w *World, s *scenario.Mirror) {
	i := len(w.names.mirror)
	m := &mirror{spec: s, egress: w.names.egress[s.Egress], rtt: delay(s.RTT), rttDraws: w.streams.Stream(uint64(i), "mirror rtt"),
		parts: make([]part, w.cacheSize)}
	for i := range m.parts {
		m.parts[i].availableAt = kernel.Never
	}
	if !s.Peers {
		m.link, m.address = newLink(w, s.Bandwidth.BytesPerSecond()), m.egress.address(int32(i))
	}
	for _, im := range all(w.names.image, s.Warm) {
		for kind := range cacheBits {
			m.parts[im.number+kind].availableAt = 0
		}
		for _, layer := range im.layers {
			m.parts[layer.number].availableAt = 0
		}
	}
	w.names.mirror[s.Name] = m
	for _, r := range all(w.names.registry, s.For) {
		r.mirrors = append(r.mirrors, m)
	}
}

// sendToMirror sends the request of a pull to its mirror. Mirrors need no token.
func (p *pull) sendToMirror(w *World) time.Duration {
	m := p.mirror
	if m.lost || m.spec.Peers && !p.image.available(w.now) {
		p.verdict = unavailable
		return 0
	}
	wait := m.rtt.Draw(&p.node.rtt)
	p.verdict = accepted
	if !m.spec.Peers && p.stage >= stageFirst {
		var upstream time.Duration
		p.verdict, upstream = p.askThrough(w, p.stage.request())
		wait += upstream
	}
	p.accept(w)
	return wait
}

// askThrough answers a pull's request from what the mirror has, or asks the registry. The mirror has the answer a
// nanosecond after it arrives, so that a request at the same moment still misses it.
func (p *pull) askThrough(w *World, kind request) (verdict, time.Duration) {
	m, im := p.mirror, p.image
	cached := &m.parts[im.number+int32(kind)]
	switch {
	case w.now >= cached.availableAt:
		return accepted, 0
	case m.spec.SingleFlight && w.now < cached.busyUntil:
		return cached.verdict, cached.busyUntil.Sub(w.now)
	}
	v, wait := p.upstream(w, kind)
	if v == accepted {
		if kind == reqFirst && cached.availableAt == kernel.Never {
			p.countForBound(w, m.address, int64(im.manifests)+1+int64(len(im.layers)))
		}
		cached.availableAt = min(cached.availableAt, w.after(wait)+1)
	}
	cached.busyUntil, cached.verdict = w.after(wait)+1, v
	return v, wait
}

// askMirror decides on a node's request for a layer, and chooses the link for the download. With single flight only the
// first request reaches the registry. The others get the bytes as they arrive.
func (l *load) askMirror(w *World) (wait time.Duration) {
	p, m := l.pull, l.pull.mirror
	l.reply, l.source = accepted, m.link
	if m.spec.Peers { // all nodes that have the image share the work
		if each := m.spec.Bandwidth.BytesPerSecond(); p.image.uplink == nil && each > 0 {
			p.image.uplink = newLink(w, each*float64(max(p.image.nodes, 1)))
			p.image.uplink.perNode = each
		}
		if l.source = p.image.uplink; !l.layer().available(w.now) {
			l.reply = unavailable
		}
		return 0
	}
	cached := &m.parts[l.layer().number]
	if w.now >= cached.availableAt || m.spec.SingleFlight && cached.busyUntil == kernel.Never {
		return 0
	}
	if l.reply, wait = p.upstream(w, reqBlob); l.reply == accepted {
		cached.busyUntil = kernel.Never
		l.mirror = cached
		if up := p.image.registry.narrowestLink(m.egress); up != nil {
			l.source = up
		}
	}
	return wait
}

// upstream sends a mirror's request to the registry of a pull. It gives back concurrency units at once, because how long
// mirrors keep requests open is not modelled.
func (p *pull) upstream(w *World, kind request) (v verdict, wait time.Duration) {
	m, r := p.mirror, p.image.registry
	v = r.askFor(w, p.imageOnNode, m.address, kind, p.node.pool.plane.out)
	wait = v.takes(r.rtt.Draw(&m.rttDraws))
	if r.outage == scenario.OutageTimeout {
		wait = dialTimeout
	}
	if v == accepted {
		r.releaseFor(w, p.image, m.address, kind, true)
		r.releaseFor(w, p.image, m.address, kind, false)
	}
	return v, wait
}

// copies counts the nodes that have an image or a layer, and when others can find it there. It matters only where
// nodes serve each other.
type copies struct {
	nodes     int32
	visibleAt kernel.Time
}

// countCopy notes that one more node has an image, or one less.
func (im *image) countCopy(w *World, nodes int32) {
	visibleAt := kernel.Time(0)
	if w.now >= 0 {
		visibleAt = w.after(time.Second) // Spegel announces images a moment after the pull
	}
	im.addCopies(nodes, visibleAt)
	if k := im.uplink; k != nil && im.nodes > 0 {
		k.fluid.SetCapacity(w.now, k.perNode*float64(im.nodes))
		k.arm(w)
	}
	for _, layer := range im.layers {
		layer.addCopies(nodes, visibleAt)
	}
}

func (h *copies) addCopies(nodes int32, visibleAt kernel.Time) {
	if h.nodes == 0 {
		h.visibleAt = visibleAt
	}
	h.nodes += nodes
}

// available reports whether a node finds a copy on another one.
func (h *copies) available(now kernel.Time) bool { return h.nodes > 0 && now >= h.visibleAt }

// forgetImages takes the images of a node out of the count of copies.
func (n *node) forgetImages(w *World) {
	for _, im := range w.images {
		if n.cache.has(im.number + cacheWhole) {
			im.countCopy(w, -1)
		}
	}
}

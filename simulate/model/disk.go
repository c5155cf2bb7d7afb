package model

import (
	"cmp"
	"math"
)

// diskPerUnpack is how much faster a disk is than one pull, which a single core limits. Ten pulls on one node took 66 s in
// series and 29 s in parallel in one published measurement.
const diskPerUnpack = 2.3

// unpackRate returns the bytes a second of each pull while so many unpack on a node. +Inf: unpacking takes no time.
func (n *node) unpackRate(pulls int32) float64 {
	runtime := &n.pool.spec.Runtime
	alone := cmp.Or(runtime.Unpack.BytesPerSecond(), math.Inf(1))
	disk := cmp.Or(runtime.Disk.BytesPerSecond(), diskPerUnpack*alone)
	return min(alone, disk/float64(max(pulls, 1)))
}

// beginUnpack has a pull unpack a layer, beside the other pulls of its node.
func (p *pull) beginUnpack(w *World, bytes int64) {
	n := p.node
	n.shareDisk(w, 1)
	p.unpacking = true
	p.unpackIn(w, float64(bytes)/n.unpackRate(n.unpacking)*1e9)
}

func (p *pull) endUnpack(w *World) {
	p.unpacking = false
	p.node.shareDisk(w, -1)
}

func (p *pull) unpackIn(w *World, ns float64) {
	p.unpackedAt = w.after(nanoseconds(ns))
	p.timer = w.queue.Push(p.unpackedAt, dueUnpack, int(p.id))
}

// shareDisk notes that one more pull unpacks on a node, or one less with -1, and moves the ends of the others.
//
// Example: a pull has 4 s to go at 100 MB/s. If it gets only 80 MB/s from now on, it has 5 s to go.
func (n *node) shareDisk(w *World, change int32) {
	before := n.unpackRate(n.unpacking)
	n.unpacking += change
	after := n.unpackRate(n.unpacking)
	if before == after {
		return
	}
	for _, p := range n.pulls {
		if p.unpacking {
			p.unpackIn(w, float64(p.unpackedAt-w.now)*(before/after))
		}
	}
}

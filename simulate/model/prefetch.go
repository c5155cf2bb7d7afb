package model

import "github.com/pullpace/pace/simulate/kernel"

// prefetchAbove is the number of nodes from which on a world no longer fits into a processor's cache.
const prefetchAbove = 2000

// nextEvent takes the next event from the queue.
func (w *World) nextEvent() (kernel.Event, bool) {
	if len(w.nodes) > prefetchAbove {
		if batch := w.queue.NextBatch(); len(batch) > 1 {
			w.prefetch(batch)
		}
	}
	return w.queue.Pop()
}

// prefetch reads the pulls, pods and nodes of some events, and changes no result. A large run spends most of its time waiting
// for memory. In these short loops the processor waits for many events at once, and later finds their data in its cache.
// The sum is stored only so that the compiler keeps the reads.
func (w *World) prefetch(events []kernel.Event) {
	sum := int32(0)
	for _, e := range events {
		switch e.Kind() {
		case duePull, dueUnpack:
			p := w.pulls[e.Index()]
			sum += p.id + int32(p.timer) + int32(p.requests)
		case duePod:
			sum += int32(w.pods[e.Index()].node)
		}
	}
	for _, e := range events {
		switch e.Kind() {
		case duePull, dueUnpack:
			if p := w.pulls[e.Index()]; !p.mayRetry() { // a retry needs only the first fields of the node
				sum += p.node.prefetch() + int32(w.pods[p.pod].node)
			}
		case duePod:
			n := w.nodes[w.pods[e.Index()].node]
			sum += n.prefetch() + n.ownPull.id + int32(n.ownPull.timer) + w.prefetchState(PodID(e.Index()))
		}
	}
	for _, e := range events {
		if e.Kind() != duePull {
			continue
		}
		p := w.pulls[e.Index()]
		if p.mayRetry() {
			continue
		}
		sum += w.prefetchState(p.pod)
		if len(p.node.queue) > 0 {
			sum += int32(w.pods[p.node.queue[0]].node) // it begins when this pull ends
		}
	}
	w.prefetched = sum
}

func (w *World) prefetchState(id PodID) int32 {
	return int32(w.containerStates[w.pods[id].firstState].backoffLevel)
}

// prefetch reads a field from each of the cache lines that pulls use.
func (n *node) prefetch() int32 {
	return int32(n.id) + int32(len(n.cache)+len(n.queue)+len(n.slotQueue))
}

package controller

import (
	"context"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
)

// stuckAtOnce bounds how many pods without room are evicted in one turn.
const stuckAtOnce = 16

// evictions replaces pods that never ran by new ones, where those start sooner: Pace evicts the pod, and its
// owner makes another.
type evictions struct {
	evictor *evictor
	engines *engines
	rights  *rights
	// mayGate reports whether new pods get the gate; nil: they do. A pod without it would be refused on the same node again.
	mayGate func() bool
}

// replaceStuck evicts pods that found no room on the nodes that we sent them to. Nobody can change the
// affinity of a pod once its gate is off.
func (e *evictions) replaceStuck(ctx context.Context, now time.Time) {
	stuck, events := e.engines.tracker.Stuck(now, stuckAtOnce)
	e.engines.observe(now, events...)
	for _, pod := range stuck {
		e.evictor.start(ctx, eviction{
			pod:       pod,
			reason:    v1alpha1.EvictedUnschedulable,
			note:      "The nodes that have this pod's image lack capacity. Pace evicts the pod, and its replacement may run on any node.",
			ifRefused: "The nodes that have this pod's image lack capacity. Delete the pod, so that its replacement may run on any node. The API server rejected the eviction: ",
		})
	}
}

// replaceRefused evicts pods whose pull was refused, and whose kubelet waits before it asks again. It does so
// when another node has their images, or the registry has pulls left again.
func (e *evictions) replaceRefused(ctx context.Context, d engine.Decision) {
	tracker, acting := e.engines.tracker, e.engines.acting
	for _, id := range e.evictor.takeChanged() {
		tracker.NotEvicted(id)
	}
	if !e.rights.evictPods {
		return
	}
	if e.mayGate == nil || e.mayGate() {
		for _, pod := range tracker.Movable(d.At, acting.Engine) {
			e.evictor.start(ctx, eviction{
				pod:    pod,
				reason: v1alpha1.EvictedToCachedImage,
				note:   "Pace evicts this pod, because it is waiting for the registry while another node has its image and enough capacity. Its replacement starts there now.",
			})
		}
	}
	for _, pod := range tracker.Renewable(d, acting.Price) {
		e.evictor.start(ctx, eviction{
			pod:    pod,
			reason: v1alpha1.EvictedToRetryPull,
			note:   "Pace evicts this pod, because the registry has quota again and the kubelet's back-off would last up to 5 more minutes. Its replacement pulls now.",
		})
	}
}

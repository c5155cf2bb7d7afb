package controller

import (
	"context"

	"github.com/pullpace/pace/pacer/core/engine"
)

// actor carries out the decision of one turn in the cluster. It implements intake.Actor.
type actor struct {
	ctx  context.Context
	turn *Turn

	released int // how many pods started
	err      error
}

func (a *actor) Observe(event engine.Event) { a.turn.engines.observe(a.turn.clock.Now(), event) }

func (a *actor) Release(d engine.Decision) { a.released, a.err = a.turn.release(a.ctx, d) }

func (a *actor) Evict(eviction engine.Eviction) {
	if pod := a.turn.objects.tracker.PodObject(eviction.Pod); pod != nil {
		a.turn.evictor.start(a.ctx, a.turn.clock.Now(), pod, eviction)
	}
}

func (a *actor) PrePull(copies engine.Copies) {
	createCopies(a.ctx, a.turn.releaser.writer.client, copies)
}

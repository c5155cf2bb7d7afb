package controller

import (
	"context"
	"errors"
	"fmt"

	"github.com/pullpace/pace/pacer/core/engine"
)

// actor carries out the decision of one cycle in the cluster. It implements intake.Actor.
type actor struct {
	ctx   context.Context
	cycle *cycle

	released  int               // how many pods started
	evictions []engine.Eviction // booked, and not requested yet
	err       error
}

func (a *actor) Observe(event engine.Event) { a.cycle.engines.observe(a.cycle.clock.Now(), event) }

func (a *actor) Release(d engine.Decision) {
	a.released, a.err = a.cycle.release(a.ctx, d)
	a.cycle.releaser.requestNodes(a.ctx, d)
}

func (a *actor) Evict(eviction engine.Eviction) { a.evictions = append(a.evictions, eviction) }

// startEvictions requests the evictions of a decision once they are on record. After a crash in between, the next leader counts
// evictions that did not happen, and never too few.
func (a *actor) startEvictions(d engine.Decision) {
	if len(a.evictions) == 0 {
		return
	}
	cy := a.cycle
	if err := cy.books.Write(a.ctx, cy.clock.Now(), cy.summary(d), true); err != nil {
		for _, eviction := range a.evictions {
			a.Observe(engine.Event{NotEvicted: &engine.NotEvicted{Pod: eviction.Pod}})
		}
		a.err = errors.Join(a.err, fmt.Errorf("recording %d evictions: %w", len(a.evictions), err))
		return
	}
	for _, eviction := range a.evictions {
		if pod := cy.objects.tracker.PodObject(eviction.Pod); pod != nil {
			cy.evictor.start(a.ctx, pod, eviction)
		}
	}
}

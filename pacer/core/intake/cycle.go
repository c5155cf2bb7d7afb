package intake

import "github.com/pullpace/pace/pacer/core/engine"

// Actor carries out the parts of a decision, in a cluster or in a simulated world.
type Actor interface {
	// Observe passes an event to the engine.
	Observe(engine.Event)
	// Release books and writes the releases of a decision, and marks the held pods that ask for nodes.
	Release(engine.Decision)
	// Evict requests an eviction. If that fails, the actor observes [engine.NotEvicted] in a later cycle.
	Evict(engine.Eviction)
}

// CarryOut is the acting half of a scheduling cycle. Releases come first, because pods wait for them. Each eviction is booked
// before it is requested, because the successor may be seen before the answer.
func CarryOut(d engine.Decision, a Actor) {
	a.Release(d)
	for _, eviction := range d.Evictions {
		a.Observe(engine.Event{Evicting: &eviction})
		a.Evict(eviction)
	}
}

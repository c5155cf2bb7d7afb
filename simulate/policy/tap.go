package policy

import (
	"time"

	"github.com/pullpace/pace/pacer/core/engine"
)

// Tap has a listener hear of each call to the controller's engines, after the call. The decision is nil unless the call
// decided. A decision that Brief repeats has a record with only its time. Call Tap before the run begins. The listener must copy
// what it keeps, because the controller reuses memory.
//
// Tap is for test/differential. It is a method of an unexported type so that it is no part of the package's API.
func (c *controller) Tap(listen func(engine.Record, *engine.Decision)) {
	newEngine := c.newEngine
	c.newEngine = func(seed uint64) decider {
		listen(engine.Record{At: c.now(), Begin: &engine.Begin{Config: engine.Config{Seed: seed}}}, nil)
		return &tappedEngine{decider: newEngine(seed), listen: listen}
	}
}

// tappedEngine reports the calls that change an engine.
type tappedEngine struct {
	decider
	listen func(engine.Record, *engine.Decision)
}

func (t *tappedEngine) Observe(now time.Time, event engine.Event) {
	t.decider.Observe(now, event)
	t.listen(engine.Record{At: now, Event: &event}, nil)
}

func (t *tappedEngine) Replace(now time.Time, w engine.World) {
	t.decider.Replace(now, w)
	t.listen(engine.Record{At: now, Replace: &w}, nil)
}

func (t *tappedEngine) Restore(now time.Time, s engine.State) {
	t.decider.Restore(now, s)
	t.listen(engine.Record{At: now, Restore: &s}, nil)
}

func (t *tappedEngine) Brief(now time.Time) (engine.Decision, bool) {
	d, decided := t.decider.Brief(now)
	if decided {
		t.listen(engine.Record{At: now}, &d)
	}
	return d, decided
}

func (t *tappedEngine) Decide(now time.Time) engine.Decision {
	d := t.decider.Decide(now)
	t.listen(engine.Record{At: now, Decide: true}, &d)
	return d
}

package engineworld

import (
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/quota"
)

// probe asks a registry for its headers. With twice it asks again after the first answer, and the engine gets both
// together.
func (w *World) probe(r *registry, twice bool) {
	if r.probing {
		return
	}
	r.probing = true
	first := w.head(r)
	w.after(w.rtt, func() {
		if !twice {
			w.recordProbe(r, first)
			return
		}
		second := w.head(r)
		w.after(w.rtt, func() { w.recordProbe(r, first, second) })
	})
}

// head sends one HEAD and returns the answer. It is free unless the registry charges for HEADs.
func (w *World) head(r *registry) quota.Observation {
	obs := quota.Observation{SentAt: w.time()}
	if r.down {
		return obs
	}
	obs.Status = 200
	switch {
	case r.headsCharge && r.limiter.remaining(w.now) > 0:
		r.limiter.charge(w.now)
		r.chargedHeads++
	case r.headsCharge:
		obs.Status = 429
	}
	if r.silent {
		return obs
	}
	limit, window := r.limiter.limitAndWindow()
	obs.Header = quota.Header{Limit: core.Units(limit), HasLimit: true, Window: window,
		Remaining: core.Units(r.limiter.remaining(max(0, w.now-r.late))), HasRemaining: true}
	if r.windowless {
		obs.Header.Window = 0
	}
	return obs
}

func (w *World) recordProbe(r *registry, answers ...quota.Observation) {
	r.probing = false
	for _, obs := range answers {
		w.observe(engine.Event{ProbeResult: &engine.ProbeResult{Account: r.account.ID, Observation: obs}})
	}
}

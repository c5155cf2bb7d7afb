package shadow

import (
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// A registry that reports no limit throttles the first two pods. Ten more start, and the last of them is throttled too.
func TestALearnedLimitWouldHavePacedABurst(t *testing.T) {
	t.Parallel()
	w := makeWorld(12)
	w.Events[0].Account.Learn = true
	p := &pair{acts: engine.New(engine.Config{}), record: Record{}}
	p.acts.Replace(start.Add(-time.Minute), w)
	for i := range 3 { // one answer without a limit does not show that the registry has none
		answer := quota.Observation{SentAt: start.Add(time.Duration(i-3) * time.Second), Status: 200}
		p.acts.Observe(start, engine.Event{ProbeResult: &engine.ProbeResult{Account: hub, Observation: answer}})
	}
	p.shadow = New(start, p.acts, w, p.record)
	now := start
	bind := func(from, to int) engine.Decision {
		now = now.Add(time.Second)
		for i := from; i < to; i++ {
			p.observe(now, engine.Event{Pod: new(makePod(i, engine.PodBound))})
		}
		return p.shadow.Decide(now, p.acts)
	}
	throttle := func(i int) {
		now = now.Add(time.Second)
		p.observe(now, engine.Event{Failed: &engine.PullFailed{Pod: podID(i), Image: image, Account: hub, At: now, Failure: feedback.Failure{Class: feedback.Throttled}}})
	}
	if d := bind(0, 2); len(d.Holds) > 0 {
		t.Fatalf("holds %+v before anything was learned", d.Holds)
	}
	throttle(0)
	throttle(1)
	d := bind(2, 12)
	if len(d.Holds) != 1 || d.Holds[0].Reason != core.RegistryBusy || d.Holds[0].Count == 10 {
		t.Fatalf("holds %+v, want some of the pods held for RegistryBusy", d.Holds)
	}
	throttle(11)
	p.observe(now, engine.Event{Pod: new(makePod(10, engine.PodPulled))})
	if got := p.total(); got.Pods != int64(d.Holds[0].Count) || got.Saved != 1 || got.Nothing != 0 {
		t.Errorf("counted %+v, want %d pods held, one 429 saved, and none held for nothing", got, d.Holds[0].Count)
	}
}

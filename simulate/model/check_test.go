package model

import (
	"strings"
	"testing"
	"time"

	"github.com/pullpace/pace/simulate/scenario"
)

// TestTheCheckerFindsWhatCannotBe breaks worlds and expects the checker to name the fault.
func TestTheCheckerFindsWhatCannotBe(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		disturb func(w *World)
		want    string
	}{
		"room that nobody takes":   {func(w *World) { w.nodes[3].free-- }, "room for"},
		"a pod that nobody counts": {func(w *World) { w.notReady-- }, "is counted"},
		"a pod lost by its set":    {func(w *World) { w.sets[0].pending.count-- }, "is counted"},
		"a pod on no node":         {func(w *World) { w.pods[5].node = None }, "of node -1"},
		"a slot taken twice":       {func(w *World) { w.nodes[0].slots++ }, "downloads"},
		"a pull forgotten":         {func(w *World) { w.series.inFlight++ }, "is counted"},
		"a pod that nobody wakes":  {func(w *World) { w.pods[20].timer = 0 }, "pod 20 in phase 2 waits for nothing"},
		"the clock goes back":      {func(w *World) { w.check.last = w.now + 1e9 }, "the clock goes back"},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(spec(apart(30, bucket(10, 10))), 0, nil)
			w.begin()
			w.check = &checker{every: 1}
			w.horizon = 100
			w.run() // the ten pods that may pull do so, the others are in back-off
			if w.check.err != nil {
				t.Fatalf("before anything is wrong: %v", w.check.err)
			}
			tc.disturb(w)
			w.check.after(w)
			if w.check.err == nil || !strings.Contains(w.check.err.Error(), tc.want) {
				t.Errorf("the checker said %v, want something with %q", w.check.err, tc.want)
			}
		})
	}
}

// TestAPullOfSeveralAttemptsIsOne: a limit on all requests refuses in the middle of pulls. What came before stays on the
// node, and each finished image counts as one pull.
func TestAPullOfSeveralAttemptsIsOne(t *testing.T) {
	t.Parallel()
	o := play(t, spec(apart(250, scenario.Limiter{Type: scenario.TokenBucket, Per: scenario.PerEgressIP, Counts: scenario.CountRequest,
		Burst: 100, Rate: scenario.Rate{Units: 1, Every: time.Second}})), nil)
	if o.Pulls != 250 || len(o.ReadyAt) != 250 || o.FirstPullStart != 0 {
		t.Errorf("%d pulls, %d ready, the first at %v; want 250, 250, at once", o.Pulls, len(o.ReadyAt), o.FirstPullStart)
	}
	if o.LastPullStart > o.ReadyAt[249] || o.LastPullStart < time.Minute {
		t.Errorf("the last pull started at %v, and was ready at %v", o.LastPullStart, o.ReadyAt[249])
	}
	// at least six requests each: two HEADs, two manifests, config and layer
	if o.UnitsCharged < 6*250 || o.Throttled == 0 {
		t.Errorf("%d requests were charged and %d refused, want 1,500 or more and some", o.UnitsCharged, o.Throttled)
	}
}

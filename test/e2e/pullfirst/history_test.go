//go:build linux

package pullfirst

import (
	"testing"
	"time"
)

func TestOutcomeCountsDowntimeByTheKindOfService(t *testing.T) {
	t.Parallel()
	began := time.Unix(100, 0)
	second := func(n int) time.Time { return began.Add(time.Duration(n) * time.Second) }
	// One pod is missing from second 10 to 20, and the other from 12 to 17.
	h := history{
		{at: second(-5), uid: "a", service: "s", old: true, ready: true},
		{at: second(-5), uid: "b", service: "s", old: true, ready: true},
		{at: second(1), uid: "pre-pull", touched: true},
		{at: second(10), uid: "a", service: "s", old: true, deleted: true},
		{at: second(12), uid: "b", service: "s", old: true, deleted: true},
		{at: second(17), uid: "c", service: "s", ready: true},
		{at: second(20), uid: "d", service: "s", ready: true},
	}
	for name, tc := range map[string]struct {
		history      history
		needsAllPods bool
		down, done   time.Duration
	}{
		"any pod serves":        {h, false, 5 * time.Second, 20 * time.Second},
		"every pod counts":      {h, true, 15 * time.Second, 20 * time.Second},
		"still down at the end": {h[:5], false, 18 * time.Second, 0},
	} {
		got := tc.history.outcome(service{name: "s", pods: 2, needsAllPods: tc.needsAllPods}, began, second(30))
		want := outcome{down: tc.down, firstDeletion: 10 * time.Second, done: tc.done, mostReady: 2}
		if got != want {
			t.Errorf("%s: %+v, want %+v", name, got, want)
		}
	}
}

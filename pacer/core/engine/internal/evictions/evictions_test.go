package evictions

import (
	"strconv"
	"testing"
	"time"
)

func start() time.Time { return time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC) }

func TestARepeatedRequestForOnePodCountsOnce(t *testing.T) {
	t.Parallel()
	h := History{}
	q := Request{Workload: "web", Pods: 1}
	for minute := range time.Duration(200) {
		now := start().Add(minute * time.Minute)
		h.Note(now, q)
		q.Earlier = now
	}
	if got := h["web"].Count; got != 1 {
		t.Errorf("%d evictions are counted, want 1", got)
	}
}

func TestAFullHistoryAllowsNoFurtherWorkloadUntilRecordsExpire(t *testing.T) {
	t.Parallel()
	h := History{}
	for i := range MaxWorkloads {
		h.Note(start(), Request{Workload: strconv.Itoa(i)})
		h.SetRebalancing(strconv.Itoa(i), Rebalancing{Failures: MaxFailures})
	}
	for _, after := range []time.Duration{Window - time.Second, Window} {
		now := start().Add(after)
		h.Prune(now)
		if limited := h.LimitedUntil(now, Request{Workload: "web"}, nil).After(now); limited != (after < Window) {
			t.Errorf("after %v another workload is limited: %t", after, limited)
		}
	}
}

func TestRebalancingGivesUpAfterTwoUselessRestartsInARow(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		spreads []Spread // before the first restart, and after each
		gaveUp  bool
	}{
		"each helps":                     {spreads: []Spread{{3, 3}, {3, 1}, {3, 0}}},
		"none helps":                     {spreads: []Spread{{3, 3}, {3, 3}, {3, 3}}, gaveUp: true},
		"one helps in between":           {spreads: []Spread{{3, 3}, {3, 3}, {3, 1}, {3, 1}}},
		"the second undoes the first":    {spreads: []Spread{{4, 2}, {4, 3}, {4, 2}}, gaveUp: true},
		"a scale-down is no improvement": {spreads: []Spread{{4, 6}, {4, 6}, {3, 3}, {3, 3}}, gaveUp: true},
	} {
		var r Rebalancing
		for i, after := range tc.spreads[1:] {
			r = r.Begin("pod", "node", tc.spreads[i]).Finish(after)
		}
		if r.GaveUp() != tc.gaveUp {
			t.Errorf("%s: %+v, want to give up: %t", name, r, tc.gaveUp)
		}
	}
}

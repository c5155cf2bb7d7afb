package evictions

import (
	"math/rand/v2"
	"slices"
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

// The times of all requests are the reference. A request is refused if the last hour has the limit already, and allowed if the last
// hour and one period have less.
func TestTheLimitCountsTheLastHour(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	h := History{}
	q := Request{Workload: "web", Pods: 2}
	var noted []time.Time
	now := start()
	refused := 0
	for range 5000 {
		now = now.Add(time.Duration(random.Int64N(int64(15 * time.Minute))))
		within := func(span time.Duration) int {
			first, _ := slices.BinarySearchFunc(noted, now.Add(-span), time.Time.Compare)
			return len(noted) - first
		}
		until := h.LimitedUntil(now, q, nil)
		if until.IsZero() {
			if within(Window) >= limit(q.Pods) {
				t.Fatalf("a request at %v is allowed after %d in an hour", now, within(Window))
			}
			h.Note(now, q)
			noted = append(noted, now)
			continue
		}
		refused++
		if within(Window+Period) < limit(q.Pods) || !until.After(now) || !h.LimitedUntil(until, q, nil).IsZero() {
			t.Fatalf("a request at %v is refused until %v, after %d in an hour", now, until, within(Window+Period))
		}
	}
	if refused == 0 {
		t.Error("no request was refused, so the test shows nothing")
	}
}

// A pod whose eviction was rejected at first leaves with a later request, so its hour begins then.
func TestARepeatedRequestCountsFromItsOwnTime(t *testing.T) {
	t.Parallel()
	h := History{}
	q := Request{Workload: "web", Pods: 1}
	for range limit(q.Pods) {
		h.Note(start(), q)
	}
	again := start().Add(50 * time.Minute)
	for range limit(q.Pods) {
		h.Note(again, Request{Workload: "web", Pods: 1, Earlier: start()})
	}
	if until := h.LimitedUntil(start().Add(Window+Period), q, nil); !until.Equal(again.Add(Window)) {
		t.Errorf("the limit ends at %v, want an hour after %v", until, again)
	}
}

func TestAFullHistoryAllowsNoFurtherWorkloadUntilRecordsExpire(t *testing.T) {
	t.Parallel()
	h := History{}
	for i := range maxWorkloads {
		h.Note(start(), Request{Workload: strconv.Itoa(i)})
	}
	for _, after := range []time.Duration{Window - time.Second, Window} {
		now := start().Add(after)
		h.Prune(now)
		if limited := h.LimitedUntil(now, Request{Workload: "web"}, nil).After(now); limited != (after < Window) {
			t.Errorf("after %v another workload is limited: %t", after, limited)
		}
	}
}

package learner

import (
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
)

func second(n float64) time.Time {
	return time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC).Add(time.Duration(n * float64(time.Second)))
}

// throttledBurst returns what was measured of a burst at second 0, in which some starts were served and two nodes got a 429.
func throttledBurst(served int, nodes [2]core.NodeID, tenants [2]string) *StartRate {
	var s StartRate
	for range served {
		s.Served(second(0), tenants[0], false)
	}
	for i, node := range nodes {
		s.Throttled(ThrottledStart{Node: node, Tenant: tenants[i], FailedAt: second(1)})
	}
	return &s
}

func TestWhatShowsARateOfStarts(t *testing.T) {
	t.Parallel()
	two := [2]core.NodeID{"a", "b"}
	tests := map[string]struct {
		rate    *StartRate
		askedAt time.Time
		want    feedback.StartRate
	}{
		"30 starts in 10 s":     {throttledBurst(30, two, [2]string{}), second(11), feedback.StartRate{PerMinute: 180, Burst: 30, Last: second(1)}},
		"one tenant's secrets":  {throttledBurst(30, two, [2]string{"shop", "shop"}), second(11), feedback.StartRate{PerMinute: 180, Burst: 30, OnlyFor: "shop", Last: second(1)}},
		"two tenants' secrets":  {throttledBurst(30, two, [2]string{"shop", "blog"}), second(11), feedback.StartRate{PerMinute: 180, Burst: 30, Last: second(1)}},
		"before 10 s are over":  {throttledBurst(30, two, [2]string{}), second(10), feedback.StartRate{}},
		"one node":              {throttledBurst(30, [2]core.NodeID{"a", "a"}, [2]string{}), second(11), feedback.StartRate{}},
		"hardly any was served": {throttledBurst(4, two, [2]string{}), second(11), feedback.StartRate{}},
		"a week later":          {throttledBurst(30, two, [2]string{}), second(1).Add(KeptFor), feedback.StartRate{}},
	}
	for name, tc := range tests {
		if got, known := tc.rate.Limit(tc.askedAt); got != tc.want || known != (tc.want.PerMinute > 0) {
			t.Errorf("%s: %+v, known %t; want %+v", name, got, known, tc.want)
		}
	}
}

func TestTheRateOfStartsFallsOnceForEachMistake(t *testing.T) {
	t.Parallel()
	s := throttledBurst(30, [2]core.NodeID{"a", "b"}, [2]string{})
	s.Served(second(100), "", false)
	for range 5 { // all were released at the old rate
		s.Throttled(ThrottledStart{Node: "a", ReleasedAt: second(99), FailedAt: second(101), Paced: true})
	}
	if got, _ := s.Limit(second(101)); got.PerMinute != 144 {
		t.Errorf("%d starts a minute, want four fifths of 180", got.PerMinute)
	}
	if got := s.Free(second(101)); got != 0 {
		t.Errorf("%d starts are free right after a 429", got)
	}
}

func TestSingleStartsTryAnExhaustedWindow(t *testing.T) {
	t.Parallel()
	s := throttledBurst(30, [2]core.NodeID{"a", "b"}, [2]string{})
	s.Throttled(ThrottledStart{Node: "a", FailedAt: second(20)})
	s.Take(second(21))
	if got := s.Due(second(22), 1); !got.Equal(second(21).Add(trialEvery)) {
		t.Errorf("the next start is due at %v, want %v after the last", got, trialEvery)
	}
	s.Served(second(23), "", true)
	if got := s.Due(second(23), 3); !got.Equal(second(23)) {
		t.Errorf("three starts are due at %v, want at once: one was served", got)
	}
}

// The kubelets' back-offs, and not the registry, decide how fast such pods start.
func TestStartsAfterAnExhaustedQuotaShowNoRate(t *testing.T) {
	t.Parallel()
	s := throttledBurst(0, [2]core.NodeID{"a", "b"}, [2]string{})
	s.Throttled(ThrottledStart{Node: "a", FailedAt: second(60)})
	for range 8 {
		s.Served(second(65), "", false)
	}
	if got, known := s.Limit(second(70)); known {
		t.Errorf("measured %+v", got)
	}
}

func TestAForgedRateCannotStopStarts(t *testing.T) {
	t.Parallel()
	var s StartRate
	s.Restore(second(0), feedback.StartRate{PerMinute: -1, Burst: -1, Last: second(1e9)})
	if got := s.Due(second(0), 1); got.After(second(1 / leastRate)) {
		t.Errorf("the first start is due at %v", got)
	}
}

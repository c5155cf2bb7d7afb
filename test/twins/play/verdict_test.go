//go:build linux

package play

import (
	"testing"
	"time"

	"github.com/pullpace/pace/test/twins/history"
)

func TestTheVerdict(t *testing.T) {
	t.Parallel()
	ended := func(missed, took time.Duration) Outcome {
		return Outcome{Missed: missed * time.Second, Took: took * time.Second, Ended: true}
	}
	running := func(missed, took time.Duration) Outcome {
		return Outcome{Missed: missed * time.Second, Took: took * time.Second}
	}
	inBackOff := func(seconds time.Duration) Outcome {
		o := ended(seconds, seconds)
		o.BackOff = o.Took
		o.BackOffOfAll = o.Took
		return o
	}
	for name, tc := range map[string]struct {
		result         Result
		decided, fails bool
	}{
		"a pre-pull takes a moment":         {Result{Paced: ended(7, 10), Twin: ended(7, 7)}, true, false},
		"it waits for a shutdown of 40 s":   {Result{Paced: ended(43, 45), Twin: ended(7, 7)}, true, true},
		"it misses more in the same time":   {Result{Paced: ended(90, 45), Twin: ended(30, 45)}, true, true},
		"it misses less, but stalls":        {Result{Paced: running(5, 120), Twin: ended(30, 30)}, false, true},
		"it may still end in time":          {Result{Paced: running(5, 32), Twin: ended(30, 30)}, false, true},
		"the twin is worse already":         {Result{Paced: ended(0, 20), Twin: running(25, 25)}, true, false},
		"the twin may still become as bad":  {Result{Paced: ended(90, 20), Twin: running(25, 25)}, false, true},
		"its kubelet just misses a push":    {Result{Paced: inBackOff(90), Twin: inBackOff(43)}, true, false},
		"only its own pod fails to pull":    {Result{Paced: inBackOff(90), Twin: ended(43, 43)}, true, true},
		"it is gated beyond a back-off":     {Result{Paced: ended(90, 90), Twin: inBackOff(43)}, true, true},
		"a benchmark allows no noise":       {Result{Paced: ended(13, 13), Twin: ended(7, 7), Mode: Mode{Benchmark: true}}, true, true},
		"both stall":                        {Result{Paced: running(300, 300), Twin: running(300, 300)}, false, false},
		"it ends in time, but leaves marks": {Result{Paced: ended(7, 7), Twin: ended(7, 7), Violations: []Violation{{Fault: LeavesMarks}}}, true, true},
	} {
		r := tc.result
		r.History = history.History{Replicas: 1}
		if r.isDecided() != tc.decided || (r.Failure() != "") != tc.fails {
			t.Errorf("%s: decided %t with the failure %q, want decided %t and fails %t", name, r.isDecided(), r.Failure(), tc.decided, tc.fails)
		}
	}
}

//go:build linux

package main

import (
	"testing"
	"time"

	"github.com/pullpace/pace/test/twins/history"
)

func TestTheVerdict(t *testing.T) {
	t.Parallel()
	ended := func(missed, took time.Duration) outcome {
		return outcome{missed: missed * time.Second, took: took * time.Second, ended: true}
	}
	running := func(missed, took time.Duration) outcome {
		return outcome{missed: missed * time.Second, took: took * time.Second}
	}
	inBackOff := func(seconds time.Duration) outcome {
		o := ended(seconds, seconds)
		o.backOff = o.took
		o.backOffOfAll = o.took
		return o
	}
	for name, tc := range map[string]struct {
		result         result
		decided, fails bool
	}{
		"a pre-pull takes a moment":         {result{paced: ended(7, 10), twin: ended(7, 7)}, true, false},
		"it waits for a shutdown of 40 s":   {result{paced: ended(43, 45), twin: ended(7, 7)}, true, true},
		"it misses more in the same time":   {result{paced: ended(90, 45), twin: ended(30, 45)}, true, true},
		"it misses less, but stalls":        {result{paced: running(5, 120), twin: ended(30, 30)}, true, true},
		"it may still end in time":          {result{paced: running(5, 32), twin: ended(30, 30)}, false, true},
		"the twin is worse already":         {result{paced: ended(0, 20), twin: running(25, 25)}, true, false},
		"the twin may still become as bad":  {result{paced: ended(90, 20), twin: running(25, 25)}, false, true},
		"its kubelet just misses a push":    {result{paced: inBackOff(90), twin: inBackOff(43)}, true, false},
		"only its own pod fails to pull":    {result{paced: inBackOff(90), twin: ended(43, 43)}, true, true},
		"it is gated beyond a back-off":     {result{paced: ended(90, 90), twin: inBackOff(43)}, true, true},
		"a benchmark allows no noise":       {result{paced: ended(13, 13), twin: ended(7, 7), benchmark: true}, true, true},
		"both stall":                        {result{paced: running(300, 300), twin: running(300, 300)}, false, false},
		"it ends in time, but leaves marks": {result{paced: ended(7, 7), twin: ended(7, 7), leftovers: []string{"Pod/a"}}, true, true},
	} {
		r := tc.result
		r.history = history.History{Replicas: 1}
		if r.isDecided() != tc.decided || (r.failure() != "") != tc.fails {
			t.Errorf("%s: decided %t with the failure %q, want decided %t and fails %t", name, r.isDecided(), r.failure(), tc.decided, tc.fails)
		}
	}
}

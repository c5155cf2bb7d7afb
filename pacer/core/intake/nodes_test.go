package intake_test

import (
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/intake"
)

func TestAnOutageCountsFromWhenTheBreakerFirstOpened(t *testing.T) {
	t.Parallel()
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	var outage intake.Outage
	for _, step := range []struct {
		minute time.Duration
		state  feedback.State
		class  feedback.Class
		pauses bool
	}{
		{0, feedback.Paused, feedback.Reset, true},
		{30, feedback.Trying, feedback.Reset, true},
		{59, feedback.Paused, feedback.Timeout, true},
		{60, feedback.Paused, feedback.Timeout, false},
		{61, feedback.OK, "", false},
		{62, feedback.Paused, feedback.Throttled, false},
		{63, feedback.Paused, feedback.DNS, true},
	} {
		now := start.Add(step.minute * time.Minute)
		outage.Note(feedback.View{State: step.state, Cause: feedback.Cause{Class: step.class}, Since: now}, true)
		if got := outage.PausesReplacement(now); got != step.pauses {
			t.Errorf("minute %d: pauses %t, want %t", step.minute, got, step.pauses)
		}
	}
}

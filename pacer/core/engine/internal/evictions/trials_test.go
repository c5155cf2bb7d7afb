package evictions

import (
	"slices"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core/feedback"
)

func TestRetriesStayWithinAMeasuredLimit(t *testing.T) {
	t.Parallel()
	limit := feedback.LearnedLimit{InFlight: 8, Interval: 10 * time.Second}
	var trials Trials
	if got := trials.Allowed(start(), limit, 3, feedback.OK); got != 5 {
		t.Errorf("%d retries beside 3 pulls, want the other 5 of 8", got)
	}
	trials = trials.After(start(), feedback.OK)
	if got := trials.Allowed(start().Add(9*time.Second), limit, 0, feedback.OK); got != 0 {
		t.Errorf("%d retries within the measured interval, want none", got)
	}
}

func TestRetriesThatCloseNoBreakerComeSinglyAndEverLater(t *testing.T) {
	t.Parallel()
	var trials Trials
	var seconds []int
	for second := range 1200 {
		now := start().Add(time.Duration(second) * time.Second)
		for range trials.Allowed(now, feedback.LearnedLimit{InFlight: 8}, 0, feedback.Trying) {
			seconds = append(seconds, second)
			trials = trials.After(now, feedback.Trying)
		}
	}
	// The pauses are 8, 16, 32, 64, 128 and 256 s, and then 5 minutes.
	if want := []int{0, 8, 24, 56, 120, 248, 504, 804, 1104}; !slices.Equal(seconds, want) {
		t.Errorf("retries at %v s, want %v", seconds, want)
	}
}

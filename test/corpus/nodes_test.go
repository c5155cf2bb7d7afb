package main

import (
	"testing"
)

func TestPromisesHoldOnTheFirstDaysOfNodes(t *testing.T) {
	t.Parallel()
	for seed := 1; seed <= 12; seed++ {
		day, err := settings{}.nodesDay(t.Context(), seed)
		if err != nil || day.alone.throttled == 0 || len(day.shownHarms()) > 0 {
			t.Errorf("want throttled pulls without Pace, and no harm: %s %v (%v)", day, day.shownHarms(), err)
		}
	}
}

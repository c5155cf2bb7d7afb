package cli

import (
	"testing"
	"time"
)

func TestProgressDoesNotFloodALog(t *testing.T) {
	t.Parallel()
	now := time.Unix(0, 0)
	linesIn := func(d time.Duration, terminal bool) (lines int) {
		schedule := progressSchedule{began: now, next: FirstProgress}
		for since := FirstProgress; since <= d; since += FirstProgress {
			if schedule.take(now.Add(since), terminal) {
				lines++
			}
		}
		return lines
	}
	if got := linesIn(24*time.Hour, false); got != 8 { // 2 s times 4 to the power of 7 is 9 hours
		t.Errorf("a log gets %d lines in a day, want 8", got)
	}
	if got := linesIn(10*time.Minute, true); got < 30 {
		t.Errorf("a terminal gets %d lines in 10 minutes, want one in 20 seconds at least", got)
	}
}

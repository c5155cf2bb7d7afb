package view

import (
	"testing"
	"time"
)

// In an outage the back-off ends long before the registry answers.
func TestAnOpenBreakerNamesNoTimeInThePast(t *testing.T) {
	t.Parallel()
	st := Style{Now: time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)}
	soon := st.Now.Add(time.Minute)
	for until, want := range map[time.Time]string{
		{}:                       "open until a probe succeeds: down",
		st.Now.Add(-time.Minute): "open until a probe succeeds: down",
		soon:                     "open until " + st.clock(soon) + ": down",
	} {
		if got := (Breaker{Until: until, Cause: "down"}).openUntil(st); got != want {
			t.Errorf("a back-off until %s: %q, want %q", until, got, want)
		}
	}
}

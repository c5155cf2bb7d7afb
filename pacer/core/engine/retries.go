package engine

import (
	"math"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/evictions"
	"github.com/pullpace/pace/pacer/core/feedback"
)

// retries offers the units of each probe result to throttled pods once. The zero value is ready to use.
type retries struct {
	pulls         evictions.Retries
	spentReadings map[core.AccountID]time.Time // when each probe was sent whose result was used already
}

// freeUnits returns the free units of accounts with a new probe result, less what held pods may take of them now. Held
// pods cannot ask for themselves. Accounts without free units are left out.
func (r *retries) freeUnits(now time.Time, accounts []View) map[core.AccountID]core.Units {
	free := map[core.AccountID]core.Units{}
	for i := range accounts {
		a := &accounts[i]
		var taken, units core.Units
		if len(a.Available) > 0 {
			taken = min(a.Demand, a.Available[core.ClassRollout])
		}
		switch {
		case a.Breaker.State != feedback.OK, a.Paused:
		case a.Unlimited:
			units = math.MaxInt64
		case a.SentAt.IsZero(): // the limit is declared
			units = a.Available[core.ClassRollout] - taken
		case !a.SentAt.Equal(r.spentReadings[a.Account]):
			units = a.Remaining - taken
		}
		if units > 0 {
			free[a.Account] = units
		}
	}
	return free
}

// note takes in that a pod is replaced for a pull. That uses up the probe results of the accounts.
func (r *retries) note(now time.Time, pull evictions.Pull, accounts []View) {
	r.spentReadings = make(map[core.AccountID]time.Time, len(accounts))
	for i := range accounts {
		a := &accounts[i]
		r.spentReadings[a.Account] = a.SentAt
	}
	r.pulls.Note(now, pull)
}

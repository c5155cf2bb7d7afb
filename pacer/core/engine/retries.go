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
	trials        map[core.AccountID]evictions.Trials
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
		case a.Breaker.State == feedback.Paused, a.Paused:
		case a.isMeasured():
			units = core.Units(r.trials[a.Account].Allowed(now, *a.Learned, a.InFlight, a.Breaker.State))
		case a.Breaker.State != feedback.OK:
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

// isMeasured reports whether only a measured limit tells how many pulls the registry serves.
func (v *View) isMeasured() bool { return v.Unlimited && v.Learned != nil && v.Learned.InFlight > 0 }

// note takes in that a pod is replaced for a pull. That uses up the probe results of the accounts.
func (r *retries) note(now time.Time, pull evictions.Pull, account core.AccountID, accounts []View) {
	r.spentReadings = make(map[core.AccountID]time.Time, len(accounts))
	trials := map[core.AccountID]evictions.Trials{} // built anew, so that accounts which are gone leave nothing
	for i := range accounts {
		a := &accounts[i]
		r.spentReadings[a.Account] = a.SentAt
		trials[a.Account] = r.trials[a.Account]
		if a.Account == account {
			trials[account] = trials[account].After(now, a.Breaker.State)
		}
	}
	r.trials = trials
	r.pulls.Note(now, pull)
}

package model

import (
	"github.com/pullpace/pace/simulate/kernel"
	"github.com/pullpace/pace/simulate/limiter"
)

// Use is how close a run came to one limiter's limit.
type Use struct {
	// Peak is what was used of Limit when an account had least left. It includes what other clients had taken.
	Peak, Limit int64
	// Total is what all accounts charged the scenario's clusters during the whole run.
	Total int64
}

func (u *Use) charged(account *limiter.Limiter, now kernel.Time, units int64) {
	u.Total += units
	u.look(account, now)
}

// refused catches a limit that a fault has lowered since the last charge. Otherwise a refusal tells nothing new.
func (u *Use) refused(account *limiter.Limiter, now kernel.Time) {
	if account.Limit() != u.Limit {
		u.look(account, now)
	}
}

func (u *Use) look(account *limiter.Limiter, now kernel.Time) {
	if left := account.Remaining(now); left < u.Limit-u.Peak {
		u.Limit = account.Limit()
		u.Peak = u.Limit - left
	}
}

package learner

import (
	"time"

	"github.com/pullpace/pace/pacer/core/feedback"
)

// Served takes in a pull that ended. boundInUse says that more pulls were wanted than the bound allowed.
func (l *Learner) Served(now time.Time, p Pull, boundInUse bool) {
	l.served = append(within(l.served, now, time.Minute), now)
	if p.Took > 0 {
		l.recent += (p.Took - l.recent) / 4
	}
	if _, known := l.Limit(now); !known {
		return
	}
	l.limit.ServedPerMinute = max(l.limit.ServedPerMinute, len(l.served))
	if l.limit.Interval > 0 {
		l.limit.Interval = l.shorterInterval(now)
		return
	}
	switch {
	case l.bound == 0 || !boundInUse:
	case l.limit.Strain == feedback.StrainRecovering:
		l.bound++ // doubles in each round
	case l.limit.Strain == feedback.StrainSlow && p.Took > 2*l.limit.Calm:
		l.bound = max(leastSlowBound, l.bound-growth)
	case p.Retried:
	case l.limit.Strain != feedback.StrainSlow && now.Sub(l.limit.Last) >= doubtedAfter:
		l.bound++
	case l.exceededRateLately(now):
		l.bound += 1 / (rateRounds * l.bound)
	case now.Sub(l.exceededAt) < carefulFor:
		l.bound += 1 / l.bound
	default:
		l.bound += max(growth, 1/l.bound)
	}
	if l.bound > forgetAbove {
		l.expiresAt = time.Time{}
	}
}

func (l *Learner) exceededRateLately(now time.Time) bool {
	return l.isRate() && now.Sub(l.exceededAt) < rateCarefulFor
}

// shorterInterval returns the interval after a served pull. It halves, but shrinks slowly near a rate that was exceeded lately.
// Later the registry has its burst again, which pods would get at once without Pace.
//
// Example: at 3 s a pull it goes 20, 10, 5, 2.75, 2.5, 2.3 s.
func (l *Learner) shorterInterval(now time.Time) time.Duration {
	interval := l.limit.Interval / 2
	if l.exceededRateLately(now) {
		interval = max(interval, min(l.limit.Interval, l.rateInterval())*11/12)
	}
	if interval < firstInterval {
		return 0
	}
	return interval
}

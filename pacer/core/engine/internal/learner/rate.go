package learner

import "time"

const (
	// fewestForRate is how many pulls the best minute must have served to tell a rate. With fewer, others may have taken the rest.
	fewestForRate = 10
	// fewestBetweenRefusals is how many pulls must be served between two 429s to tell the time that one takes.
	fewestBetweenRefusals = 3
	// seriesEndsAfter is the longest pause within a series of 429s. In a longer one the registry was probably not kept busy.
	seriesEndsAfter = 30 * time.Second
)

// refusals measures a rate between 429s. The registry had nothing to spare at the first and at the last of a series, so the pulls
// that it served in between include no burst.
type refusals struct {
	first, last time.Time
	served      int           // since first
	perPull     time.Duration // of the last series that told one
}

func (r *refusals) refused(now time.Time) {
	if now.Sub(r.last) > seriesEndsAfter {
		r.first = now
		r.served = 0
	}
	r.last = now
	if r.served >= fewestBetweenRefusals {
		r.perPull = now.Sub(r.first) / time.Duration(r.served)
	}
}

// isRate reports whether even one pull at a time was refused.
func (l *Learner) isRate() bool { return !l.loweredAt.IsZero() || l.limit.Interval > 0 }

// showsRate reports whether a failure comes from a rate, and not from a limit on connections. A pull that is refused beside no
// other shows that, with two exceptions. Under a high bound the others may just have ended. And where kubelets report no pulls,
// every pull seems to be alone.
func (l *Learner) showsRate(f Failure) bool {
	alone := f.Beside == 0 && int(l.bound) <= firstBound && l.recent > 0
	return f.Throttled && (l.isRate() || alone)
}

// rateInterval returns the time between two pulls that a rate allows, or 0 if none is known. The best minute includes a burst, so
// it tells too short a time. A series of 429s tells too long a time if pulls paused in it, so it counts for at most twice as much.
//
// Example: a registry serves 7 pulls at once and then one every 3 s. Its best minute has 27 pulls, or one every 2.2 s. Between two
// 429s that are 15 s apart it serves 5.
func (l *Learner) rateInterval() time.Duration {
	if !l.isRate() || l.limit.ServedPerMinute < fewestForRate {
		return 0
	}
	best := l.PerPull()
	return min(max(l.refusals.perPull, best), 2*best)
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

// Package learner measures what a registry can serve that states no rate limit.
//
// It bounds the pulls in flight as TCP bounds packets. Each pull that is refused lowers the bound by one, so the bound falls to
// the number that the registry accepted. Each pull that is served while the bound is in use raises it a little, so a raised
// limit is found. Where even two pulls at a time are too many, pulls are spaced out. One rule so follows a rate, a window and a
// limit on connections, which a controller cannot tell apart from a few dozen samples.
//
// Slow pulls alone set no bound. They do once a pull of the same image was much faster beside few others.
package learner

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

const (
	// KeptFor is how long a limit is remembered without new evidence: longer than a weekend between two releases.
	KeptFor = 7 * 24 * time.Hour
	// recoveryFor is how long pulls ramp up after an outage.
	recoveryFor = 10 * time.Minute
	// suspectedFor is how long a registry counts as slow after the last stall, unless a comparison has confirmed that.
	suspectedFor = 15 * time.Minute

	// evidenceWithin is how close failures on two nodes must be to say something about the registry.
	evidenceWithin = 2 * time.Minute

	firstBound     = 4.0
	leastSlowBound = 8.0
	// growth is how much each served pull raises a large bound: by a quarter in each round of pulls.
	growth = 0.25
	// carefulFor is how long the bound rises by only one in each round after it was too high.
	carefulFor = time.Minute
	// For rateCarefulFor after a rate was exceeded, the bound rises by only one in rateRounds rounds. A burst is served at any
	// bound, and all pulls that are in flight when it ends are refused.
	rateCarefulFor = 2 * time.Minute
	rateRounds     = 8
	// fewestForRate is how many pulls the best minute must have served to tell a rate. With fewer, others may have taken the rest.
	fewestForRate = 10
	// doubtedAfter is how long after the last failure the bound doubles in each round. The strain may have been a single
	// incident, and a burst of 500 pulls then takes 7 rounds and not 16.
	doubtedAfter = time.Hour
	// forgetAbove is the bound above which the registry counts as keeping up.
	forgetAbove = 1000

	firstInterval = time.Second
	// longestInterval is as long as a kubelet waits after its second failure. Without Pace a pod would have asked by then.
	longestInterval = 20 * time.Second
)

// Learner measures one account. The zero value has learned nothing.
type Learner struct {
	limit     feedback.LearnedLimit // without InFlight, which is bound rounded down
	bound     float64
	expiresAt time.Time

	suspect    Failure   // the last failure, while nothing is learned
	exceededAt time.Time // when a pull last failed that the bound had allowed
	loweredAt  time.Time // when the interval last grew
	notBefore  time.Time // when the next pull may begin

	served []time.Time   // when pulls ended within the last minute, the oldest first
	recent time.Duration // a moving mean of how long they took

	slow slowness
}

// Failure is a pull whose first attempt failed, and not at random.
type Failure struct {
	Node       core.NodeID
	BeganAt    time.Time
	FailedAt   time.Time
	Throttled  bool // with 429; otherwise with 5xx or a timeout
	RetryAfter time.Duration
	// Beside is how many other pulls ran at some time during the attempt and have not failed. It is known only if the kubelet has
	// Announced the attempt.
	Beside    int
	Announced bool
	// Tenant is the namespace of a throttled pull that has pull secrets, and otherwise empty. Several secrets of one namespace
	// are no evidence about other namespaces.
	Tenant string
}

// Pull is a pull that was served.
type Pull struct {
	Took    time.Duration // as its kubelet reported; 0: not known
	Retried bool          // an earlier attempt failed
}

// Limit returns what is learned, and false if that is nothing or too old.
func (l *Learner) Limit(now time.Time) (feedback.LearnedLimit, bool) {
	if !now.Before(l.expiresAt) {
		return feedback.LearnedLimit{}, false
	}
	limit := l.limit
	limit.InFlight = int(l.bound)
	return limit, true
}

// StrainedAt returns when pulls last failed or stalled, even if the limit has been forgotten since.
func (l *Learner) StrainedAt() time.Time { return l.limit.Last }

// NotBefore returns when the next pull may begin.
func (l *Learner) NotBefore() time.Time { return l.notBefore }

// Released notes that a pod was released that begins a pull.
func (l *Learner) Released(now time.Time) {
	if limit, known := l.Limit(now); known && limit.Interval > 0 {
		l.notBefore = quota.Later(l.notBefore, now.Add(limit.Interval))
	}
}

// Failed takes in a failure. Those of one node teach nothing: the node may be at fault.
func (l *Learner) Failed(f Failure) {
	now := f.FailedAt
	strain := l.strainOf(f)
	limit, known := l.Limit(now)
	if !known || l.bound == 0 || (limit.Strain == feedback.StrainRecovering && strain != limit.Strain) {
		first := l.suspect
		l.suspect = f
		if first.Node == f.Node || now.Sub(first.FailedAt) >= evidenceWithin {
			return
		}
		l.begin(now, strain, firstBound)
		l.limit.OnlyFor = first.Tenant
	}
	if f.Tenant != l.limit.OnlyFor && strain == feedback.StrainThrottled {
		l.limit.OnlyFor = ""
	}
	if strain == feedback.StrainRecovering && l.limit.Strain != strain {
		return // an outage says nothing about the limit
	}
	l.confirm(now, strain)
	l.limit.Failed++
	l.notBefore = quota.Later(l.notBefore, now.Add(min(f.RetryAfter, quota.MaxRetryAfter)))
	if strain == feedback.StrainRecovering || (!f.BeganAt.After(l.limit.Since) && !f.showsRate()) {
		return // it says nothing about the bound
	}
	l.exceededAt = now
	// Fewer pulls at a time do not help against a rate, so each step down would cost another 429.
	exceedsRate := f.showsRate() || (f.Throttled && l.isRate())
	if l.bound >= 2 && !exceedsRate {
		l.bound--
		return
	}
	l.bound = 1
	if f.BeganAt.After(l.loweredAt) {
		l.loweredAt = now
		l.limit.Interval = min(max(2*l.limit.Interval, firstInterval, l.rateInterval()), longestInterval)
		l.notBefore = quota.Later(l.notBefore, now.Add(l.limit.Interval))
	}
}

// isRate reports whether a failure has shown a rate, or has come at a bound of one.
func (l *Learner) isRate() bool { return !l.loweredAt.IsZero() || l.limit.Interval > 0 }

// showsRate reports whether a failure comes from a rate. A limit of two or more connections would have accepted the pull.
func (f Failure) showsRate() bool { return f.Throttled && f.Announced && f.Beside <= 1 }

// rateInterval returns the time between two pulls that a rate allows, or 0 if none is known.
func (l *Learner) rateInterval() time.Duration {
	if !l.isRate() || l.limit.ServedPerMinute < fewestForRate {
		return 0
	}
	return l.PerPull()
}

// ProbeThrottled delays the next pull by the time that a probe was told to wait. That counts only if a pull was throttled just
// before, and not with one tenant's pull secrets: otherwise the registry may throttle nothing but the probe.
func (l *Learner) ProbeThrottled(now time.Time, retryAfter time.Duration) {
	limit, known := l.Limit(now)
	if known && limit.Strain == feedback.StrainThrottled && limit.OnlyFor == "" && now.Sub(limit.Last) < longestInterval {
		l.notBefore = quota.Later(l.notBefore, now.Add(retryAfter))
	}
}

func (l *Learner) strainOf(f Failure) feedback.Strain {
	switch {
	case f.Throttled:
		return feedback.StrainThrottled
	case len(l.served) > 0 && l.served[len(l.served)-1].After(f.BeganAt):
		return feedback.StrainOverloaded // it served another pull meanwhile
	}
	return feedback.StrainRecovering
}

func (l *Learner) begin(now time.Time, strain feedback.Strain, bound float64) {
	l.limit = feedback.LearnedLimit{Strain: strain, Since: now, ServedPerMinute: l.servedWithin(now, time.Minute)}
	l.bound = bound
	l.loweredAt = time.Time{}
}

// confirm notes new evidence of strain.
func (l *Learner) confirm(now time.Time, strain feedback.Strain) {
	l.limit.Strain = strain
	l.limit.Last = now
	l.expiresAt = now.Add(KeptFor)
	if strain == feedback.StrainRecovering {
		l.expiresAt = now.Add(recoveryFor)
	}
}

func (l *Learner) servedWithin(now time.Time, span time.Duration) int {
	return len(within(l.served, now, span))
}

// within returns the end of a sorted list of times.
func within(times []time.Time, now time.Time, span time.Duration) []time.Time {
	i, _ := slices.BinarySearchFunc(times, now.Add(-span), time.Time.Compare)
	return times[i:]
}

// PerPull returns the time between two served pulls while the registry is kept busy.
//
// Example: 5 pulls may be in flight and each takes 3 s, so one ends every 0.6 s. If the limit is a rate, the best minute
// tells it.
func (l *Learner) PerPull() time.Duration {
	took := max(l.recent, time.Second)
	if l.limit.Strain == feedback.StrainSlow {
		took = max(took, 2*l.limit.Calm) // at the bound; see confirmSlow
	}
	if l.isRate() {
		return min(time.Minute/time.Duration(max(l.limit.ServedPerMinute, 1)), longestInterval)
	}
	return time.Duration(float64(took) / max(l.bound, 1))
}

// CountsFor returns how long an announced pull counts as in flight under a measured bound.
func (l *Learner) CountsFor() time.Duration { return max(30*time.Second, 3*l.recent) }

// Forget drops everything that was learned.
func (l *Learner) Forget() { *l = Learner{} }

// Clone returns a copy that shares nothing with l.
func (l *Learner) Clone() Learner {
	clone := *l
	clone.served = slices.Clone(l.served)
	clone.slow = l.slow.clone()
	return clone
}

// Restore takes back a limit that an earlier leader had learned. It may be forged, so it cannot stop pulls.
func (l *Learner) Restore(now time.Time, limit feedback.LearnedLimit) {
	if !slices.Contains([]feedback.Strain{feedback.StrainThrottled, feedback.StrainOverloaded, feedback.StrainSlow, feedback.StrainRecovering}, limit.Strain) {
		return
	}
	l.bound = math.Min(float64(max(limit.InFlight, 0)), forgetAbove)
	limit.InFlight = 0
	limit.Interval = min(max(limit.Interval, 0), longestInterval)
	limit.Since = quota.NoLaterThan(limit.Since, now)
	l.limit = limit
	l.confirm(quota.NoLaterThan(cmp.Or(limit.Last, limit.Since), now), limit.Strain)
	// Earlier versions stored no rate. They took every wait of a pod for a pull, so their comparisons confirm nothing.
	if limit.Strain == feedback.StrainSlow && (limit.Calm == 0 || limit.BytesPerSecond <= 0) {
		l.expiresAt = l.limit.Last.Add(suspectedFor)
	}
}

package quota

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// HTTP statuses; the core does not import net/http.
const (
	statusOK              = 200
	statusUnauthorized    = 401
	statusForbidden       = 403
	statusTooManyRequests = 429
)

// Observation is the outcome of one probe.
type Observation struct {
	// SentAt is when the request was sent. The answer contains only what happened well before that.
	SentAt time.Time `json:"sentAt"`
	Status int       `json:"status"` // the HTTP status of the answer, 0 when there was none
	Header Header    `json:"header,omitzero"`
}

// Refused reports whether the registry refused the request because of its login, or because it had none.
func (o Observation) Refused() bool {
	return o.Status == statusUnauthorized || o.Status == statusForbidden
}

// Grade says how far a reading can be trusted.
type Grade string

// The grades; docs/concepts.md says what follows from each.
const (
	GradeNone     Grade = ""         // nothing read yet
	GradeOK       Grade = "OK"       // limit and remaining are known
	GradeNever    Grade = "Never"    // the registry sends no limit, so nothing is held
	GradeLost     Grade = "Lost"     // the limit was sent before and is absent now
	GradeStale    Grade = "Stale"    // no answer for too long
	GradeMismatch Grade = "Mismatch" // the reading belongs to another identity
)

// The thresholds of the grades.
const (
	neverAfter     = 3                // answers without a limit, until we believe that there is none
	staleIntervals = 3                // probes in a row without an answer, until a reading is stale
	staleAfter     = 5 * time.Minute  // and at least this long
	firstWithin    = 10 * time.Second // how long pods wait for a first reading if questions get no answer
)

// maxLag is how long after a pull a reading surely contains it. In a short window it is a twelfth of that.
const maxLag = 5 * time.Second

// fallbackWindow stands for a window that is not known.
const fallbackWindow = 10 * time.Minute

// readings is the first layer of a Ledger: what the registry says about the account.
type readings struct {
	settings    Settings
	credentials bool // probes are sent with a login

	// last is the newest answer with a limit. It is usable until something makes it worthless, such as a 429.
	last      *Observation
	usable    bool
	notBefore time.Time // a reading must be sent at this time or later to be granted on
	changed   time.Time // when the first reading was sent that said what the last one says
	// unseenUntil is when the last reading was sent that came after a long gap. Units may have come back and been
	// taken again in that gap without any reading that shows it.
	unseenUntil time.Time

	since        time.Time // when this ledger began to ask
	lastAnswer   time.Time // when the last probe was sent that got an answer
	lastAttempt  time.Time // when the last probe was sent
	withoutLimit int       // answers in a row without a limit
	unanswered   int       // probes in a row without an answer
	lostAt       time.Time // when a known limit went missing
	retryAt      time.Time // when a probe may be sent again after one was refused with 429
	throttledAt  time.Time // when a pull was last refused with 429

	headWhenEmpty  HeadWhenEmpty
	probeThrottled bool // the last answer to a probe was 429

	unmoved  unmoved
	heads    heads
	mismatch Doubt
	sources  sources
}

// Configure changes the settings. What the ledger knows stays.
func (r *readings) Configure(s Settings, credentials bool) {
	r.settings, r.credentials = s, credentials
}

// Distrust makes every reading worthless that was sent before now plus lag. After a start, pulls may be under way
// that nobody told us about.
func (r *readings) Distrust(now time.Time) {
	r.notBefore = now.Add(r.Lag())
	r.usable = false
}

// pauseAfter429 makes readings worthless that were sent before the pause is over.
func (r *readings) pauseAfter429(refusedAt time.Time, retryAfter time.Duration) {
	pausedUntil := refusedAt.Add(min(max(retryAfter, 0), MaxRetryAfter))
	r.throttledAt = Later(r.throttledAt, refusedAt)
	r.notBefore = Later(r.notBefore, pausedUntil)
	if r.last != nil && r.last.SentAt.Before(pausedUntil) {
		r.usable = false
	}
}

// Excuse ends the pauses that the registry asked for, because a person says so. The next reading may be granted on.
func (r *readings) Excuse(now time.Time) {
	r.notBefore = Earlier(r.notBefore, now)
	r.retryAt = Earlier(r.retryAt, now)
}

// Lag returns how long after a pull a reading surely contains it.
func (r *readings) Lag() time.Duration { return min(maxLag, r.logWindow()/12) }

// Window returns the account's window, zero when unknown. With a declared rate it is the time that fills the burst.
func (r *readings) Window() time.Duration {
	if f := r.settings.Fixed; f != nil {
		if f.Rate > 0 {
			return time.Duration(float64(f.Burst) / f.Rate * float64(time.Second))
		}
		return f.Window
	}
	if r.last != nil {
		return r.last.Header.Window
	}
	return 0
}

// logWindow returns how long a pull counts in our own log.
func (r *readings) logWindow() time.Duration {
	if w := r.Window(); w > 0 {
		return w
	}
	return fallbackWindow
}

// Limit returns the account's limit, zero when unknown.
func (r *readings) Limit() core.Units {
	if f := r.settings.Fixed; f != nil {
		return max(f.Pulls, f.Burst)
	}
	if r.last != nil {
		return r.last.Header.Limit
	}
	return 0
}

// Refill returns the time in which one unit comes back.
func (r *readings) Refill() time.Duration { return r.logWindow() / time.Duration(max(r.Limit(), 1)) }

// Grade returns how far the last reading can be trusted now.
func (r *readings) Grade(now time.Time) Grade {
	switch {
	case r.settings.Fixed != nil:
		return GradeOK
	case r.mismatch != DoubtNone:
		return GradeMismatch
	case r.HeadsCharged():
		return GradeStale // we have stopped asking
	case !r.lostAt.IsZero():
		return GradeLost
	case !now.Before(r.staleAt()):
		return GradeStale
	case r.last == nil && r.withoutLimit >= neverAfter:
		return GradeNever
	case r.last == nil:
		return GradeNone
	}
	return GradeOK
}

// staleAt returns when the reading goes stale unless an answer comes. That is sooner after several probes without an
// answer than while nobody has asked.
func (r *readings) staleAt() time.Time {
	if r.HeadsCharged() {
		return r.heads.chargedSince
	}
	answered := Later(r.lastAnswer, r.since)
	if r.last == nil && r.unanswered > 0 {
		return answered.Add(firstWithin)
	}
	if r.unanswered >= staleIntervals {
		return answered.Add(staleAfter)
	}
	return answered.Add(max(staleAfter, staleIntervals*r.probeInterval(false)))
}

// Unlimited reports whether nothing is held for the account now: the registry states no limit, or the one that it
// states is not ours.
func (r *readings) Unlimited(now time.Time) bool {
	if g := r.Grade(now); g == GradeNever || g == GradeMismatch {
		return true
	}
	return r.Limit() <= 0 && r.lostForAWindow(now)
}

// Opened reports whether a known limit has been missing for a whole window. Pods then start without a reading, one at
// each Refill of the limit that was known.
func (r *readings) Opened(now time.Time) bool { return r.Limit() > 0 && r.lostForAWindow(now) }

// lostForAWindow reports whether the limit has been missing for its whole window. If none was ever known, there is no
// window to wait for.
func (r *readings) lostForAWindow(now time.Time) bool {
	window := max(r.Window(), fallbackWindow)
	switch r.Grade(now) {
	case GradeLost:
		return now.Sub(r.lostAt) >= window
	case GradeStale:
		return r.last == nil || now.Sub(r.staleAt()) >= window
	}
	return false
}

// readingLost reports whether the limit was read before and cannot be read now, so that we count pulls ourselves.
func (r *readings) readingLost(now time.Time) bool {
	g := r.Grade(now)
	return g == GradeLost || g == GradeStale
}

// Usable reports whether something may be granted on the last reading now. A declared limit needs no reading, and
// rests after a 429.
func (r *readings) Usable(now time.Time) bool { return r.readable(now) && !r.outlived(now) }

// readable reports whether there is a reading that nothing has made worthless, or none is needed.
func (r *readings) readable(now time.Time) bool {
	if r.settings.Fixed != nil {
		return !r.Refused(now)
	}
	return r.usable && r.last != nil
}

// outlived reports whether the last reading is older than its window. All that it counted has come back since, and
// may have been taken again. So it is good enough to show, but not to grant on.
func (r *readings) outlived(now time.Time) bool {
	return r.settings.Fixed == nil && r.last != nil && TooOld(now, r.last.SentAt, r.Window())
}

// Refused reports whether a 429 keeps the account from being granted on.
func (r *readings) Refused(now time.Time) bool {
	if r.settings.Fixed != nil {
		return !r.throttledAt.IsZero() && now.Before(r.notBefore)
	}
	return r.throttledAt.After(r.LastSent())
}

// HeadsCharged reports whether we know that the registry charges for a HEAD. We then no longer ask it.
func (r *readings) HeadsCharged() bool { return !r.heads.chargedSince.IsZero() }

// NotBefore returns when a reading must be sent at the earliest to be granted on.
func (r *readings) NotBefore() time.Time { return r.notBefore }

// ThrottledAt returns when a pull was last refused with 429.
func (r *readings) ThrottledAt() time.Time { return r.throttledAt }

// Unanswered reports whether the last probe got no answer.
func (r *readings) Unanswered() bool { return r.unanswered > 0 }

// LastAttempt returns when the last probe was sent, zero before the first.
func (r *readings) LastAttempt() time.Time { return r.lastAttempt }

// LastSent returns when the last reading with a limit was sent, zero before the first.
func (r *readings) LastSent() time.Time {
	if r.last == nil {
		return time.Time{}
	}
	return r.last.SentAt
}

package quota

import "time"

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

// Refused reports whether the registry rejected the credentials of the request, or required credentials that it lacked.
func (o Observation) Refused() bool {
	return o.Status == statusUnauthorized || o.Status == statusForbidden
}

// HeadWhenEmpty is how a registry answers a HEAD request while no quota remains. A HEAD is free, but Docker Hub has
// answered it with 429 then. A pod with imagePullPolicy Always sends one even on a node that has its image.
type HeadWhenEmpty string

// What is known about HEAD requests to an empty account.
const (
	HeadUnknown HeadWhenEmpty = ""      // the account has not been seen empty
	HeadAllowed HeadWhenEmpty = "Allow" // the registry answered
	HeadDenied  HeadWhenEmpty = "Deny"  // the registry answered with 429
)

// The thresholds of the grades.
const (
	neverAfter     = 3                // answers without a limit, until Pace assumes that there is none
	staleIntervals = 3                // probes in a row without an answer, until a probe result is stale
	staleAfter     = 5 * time.Minute  // and at least this long
	firstWithin    = 10 * time.Second // how long pods wait for a first result if probes get no answer
)

// fallbackWindow stands for a window that is not known.
const fallbackWindow = 10 * time.Minute

// MaxRetryAfter bounds how long a header can make Pace wait. It is as long as the longest back-off of the circuit
// breaker.
const MaxRetryAfter = 30 * time.Minute

// probeResults is what probes have reported about the account, and when.
type probeResults struct {
	// last is the newest result with a limit. It is usable until something invalidates it, such as a 429.
	last      *Observation
	usable    bool
	notBefore time.Time // pulls are granted only on the result of a probe sent at this time or later
	changed   time.Time // when the first probe was sent that reported the same numbers as the last one
	// unseenUntil is when the last probe was sent that followed a long gap. Units may have been returned and used
	// again in that gap without any result showing it.
	unseenUntil time.Time

	since        time.Time // when this ledger began to probe
	lastAnswer   time.Time // when the last probe was sent that got an answer
	lastAttempt  time.Time // when the last probe was sent
	withoutLimit int       // consecutive answers without a limit
	unanswered   int       // consecutive probes without an answer
	lostAt       time.Time // when a known limit went missing
	retryAt      time.Time // when a probe may be sent again after one was throttled
	throttledAt  time.Time // when a pull was last throttled

	headWhenEmpty  HeadWhenEmpty
	probeThrottled bool // the last answer to a probe was 429
}

// lastSent returns when the last probe was sent whose result had a limit, zero before the first.
func (p *probeResults) lastSent() time.Time {
	if p.last == nil {
		return time.Time{}
	}
	return p.last.SentAt
}

// pauseAfter429 invalidates the results of all probes that are sent before the pause is over.
func (p *probeResults) pauseAfter429(throttledAt time.Time, retryAfter time.Duration) {
	pausedUntil := throttledAt.Add(min(max(retryAfter, 0), MaxRetryAfter))
	p.throttledAt = Later(p.throttledAt, throttledAt)
	p.notBefore = Later(p.notBefore, pausedUntil)
	if p.last != nil && p.last.SentAt.Before(pausedUntil) {
		p.usable = false
	}
}

// learnHeadWhenEmpty records how the registry answered a probe, which is a HEAD like that of a kubelet.
func (p *probeResults) learnHeadWhenEmpty(obs Observation) {
	if obs.SentAt.Before(p.lastSent()) {
		return // a newer answer arrived first
	}
	p.probeThrottled = obs.Status == statusTooManyRequests
	switch {
	case !obs.Header.Empty():
	case p.probeThrottled:
		p.headWhenEmpty = HeadDenied
	case obs.Status == statusOK:
		p.headWhenEmpty = HeadAllowed
	}
}

// firstAnswerMissing reports whether the first probes got no answer. Pace then retries soon, but only a few times.
func (p *probeResults) firstAnswerMissing() bool {
	return p.last == nil && p.unanswered > 0 && p.unanswered < staleIntervals
}

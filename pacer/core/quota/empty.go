package quota

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// HeadWhenEmpty is how a registry answers a HEAD request while no quota remains. A HEAD is free, but Docker Hub has
// answered it with 429 then. A pod with imagePullPolicy Always sends one even on a node that has its image.
type HeadWhenEmpty string

// What is known about HEAD requests to an empty account.
const (
	HeadUnknown HeadWhenEmpty = ""      // the account has not been seen empty
	HeadAllowed HeadWhenEmpty = "Allow" // the registry answered
	HeadDenied  HeadWhenEmpty = "Deny"  // the registry answered with 429
)

// HeadOutlook tells whether the registry will answer the HEAD requests of kubelets.
type HeadOutlook struct {
	// NeedsQuota says that a HEAD is, or may be, throttled unless a unit remains. If it is false, the other fields
	// are zero.
	NeedsQuota bool
	// Proven says that the registry was seen to throttle a HEAD for that reason.
	Proven bool
	// Soon is what will remain in the next seconds, and Finally what will remain after all reserved pulls.
	Soon, Finally core.Units
}

// learnHeadWhenEmpty takes in the answer to a probe, which is a HEAD like that of a kubelet.
func (r *readings) learnHeadWhenEmpty(obs Observation) {
	if obs.SentAt.Before(r.LastSent()) {
		return // a newer answer came first
	}
	r.probeThrottled = obs.Status == statusTooManyRequests
	switch {
	case !obs.Header.Empty():
	case r.probeThrottled:
		r.headWhenEmpty = HeadDenied
	case obs.Status == statusOK:
		r.headWhenEmpty = HeadAllowed
	}
}

// HeadThrottled notes that the HEAD of a kubelet was answered with 429. It is the only evidence for a declared limit,
// which is not probed.
func (r *readings) HeadThrottled() {
	if r.settings.Fixed != nil {
		r.headWhenEmpty = HeadDenied
	}
}

// HeadOutlook returns whether HEAD requests depend on the remaining quota now, and how much will remain. Until a probed
// account has been seen empty, it assumes that they do: the first probe of the empty account tells.
func (l *supply) HeadOutlook(now time.Time) HeadOutlook {
	outlook := HeadOutlook{NeedsQuota: true, Proven: l.headWhenEmpty == HeadDenied}
	switch {
	case l.settings.Fixed != nil && outlook.Proven:
		outlook.Soon = l.free(now, 0)
		outlook.Finally = outlook.Soon
	case l.settings.Fixed != nil, l.Unlimited(now), l.readingLost(now), l.outlived(now):
		return HeadOutlook{}
	case l.probeThrottled: // whatever the reason, nothing remains for a HEAD
	case l.last == nil, l.headWhenEmpty == HeadAllowed:
		return HeadOutlook{}
	case l.Refused(now): // a pull was throttled after the last reading
	default:
		outlook.Soon = l.last.Header.Remaining - l.imminent()
		outlook.Finally = l.last.Header.Remaining - l.sums.reserved - l.sums.ungated
	}
	return outlook
}

// imminent returns the reserved units that are too new for the last reading. Older ones are either in the reading, or
// their pods wait for a node or in back-off, and a HEAD that is sent now comes first.
//
// Example: 5 remain, 30 were reserved a minute before that reading and 2 after it: 3 will remain in the next seconds.
func (l *supply) imminent() core.Units {
	units := l.sums.reserved + l.sums.ungated // with the estimate of [Ledger.With], which has no claim
	tooNew := l.last.SentAt.Add(-l.Lag())
	for _, c := range l.claims {
		units -= max(c.Units, 0)
		if c.raised.After(tooNew) {
			units += min(c.unexplained, c.Units)
		}
	}
	return units
}

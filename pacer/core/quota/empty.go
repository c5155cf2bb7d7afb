package quota

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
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

// HeadThrottled notes that the HEAD of a kubelet was answered with 429. It is the only evidence for a declared limit,
// which is not probed.
func (l *Ledger) HeadThrottled() {
	if l.fixed != nil {
		l.probes.headWhenEmpty = HeadDenied
	}
}

// HeadOutlook returns whether HEAD requests depend on the remaining quota now, and how much will remain. Until a probed
// account has been seen empty, it assumes that they do: the first probe of the empty account tells.
func (l *Ledger) HeadOutlook(now time.Time) HeadOutlook {
	outlook := HeadOutlook{NeedsQuota: true, Proven: l.probes.headWhenEmpty == HeadDenied}
	switch {
	case l.CountsRequests(): // each HEAD has units of its own
		return HeadOutlook{}
	case l.fixed != nil && outlook.Proven:
		outlook.Soon = l.free(now, 0)
		outlook.Finally = outlook.Soon
	case l.fixed != nil, l.Unlimited(now), l.limitUnreadable(now), l.resultExpired(now):
		return HeadOutlook{}
	case l.probes.probeThrottled: // whatever the reason, nothing remains for a HEAD
	case l.probes.last == nil, l.probes.headWhenEmpty == HeadAllowed:
		return HeadOutlook{}
	case l.Refused(now): // a pull was throttled after the last probe result
	default:
		outlook.Soon = l.probes.last.Header.Remaining - l.imminent()
		outlook.Finally = l.probes.last.Header.Remaining - l.claims.sums.reserved - l.claims.sums.ungated
	}
	return outlook
}

// imminent returns the reserved units that are too new for the last probe result. Older ones are either in the probe
// result, or their pods wait for a node or in back-off, and a HEAD that is sent now comes first.
//
// Example: 5 remain, 30 were reserved a minute before that probe result and 2 after it: 3 will remain in the next
// seconds.
func (l *Ledger) imminent() core.Units {
	units := l.claims.sums.reserved + l.claims.sums.ungated // with the estimate of [Ledger.With], which has no claim
	tooNew := l.probes.last.SentAt.Add(-l.Lag())
	for _, c := range l.claims.byID {
		units -= max(c.Units, 0)
		if c.raised.After(tooNew) {
			units += min(c.unexplained, c.Units)
		}
	}
	return units
}

package quota

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// checkIdentity detects probe results that are not about our pulls. The signs are that the registry names an egress IP
// although probes have credentials, that the account stays full while we pull, or that it stays empty while the pulls
// succeed.
func (l *Ledger) checkIdentity(obs Observation) {
	remaining := obs.Header.Remaining
	fullOrEmptied := remaining == obs.Header.Limit || (remaining == 0 && l.emptiedAtOnce(obs.SentAt))
	switch {
	case l.credentials && isEgressIP(obs.Header.Source):
		l.identity.mismatch = DoubtSource
	case !fullOrEmptied || l.settings.Mirrored:
		l.identity.clearMismatch()
	case l.identity.mismatch == DoubtUnseen && remaining == l.identity.unchanged.remaining:
	default:
		l.identity.mismatch = DoubtNone
		if l.identity.unchanged.proves(obs, l.newlyCovered(obs)) {
			l.identity.mismatch = DoubtUnseen
		}
	}
}

// emptiedAtOnce reports whether more than half of the account was gone at once within the last window, and most of what
// is gone was not spent here.
func (l *Ledger) emptiedAtOnce(now time.Time) bool {
	if shared := l.fractional() || l.settings.MaxPerWindow > 0; shared || l.others.burstAt.IsZero() {
		return false
	}
	return now.Sub(l.others.burstAt) <= l.Window() && 2*l.others.taken > l.Limit()
}

// Unexplained reports whether pods wait because the account is reported as empty after it was emptied at once. Others
// may have used the quota, or the registry is wrong. ReleaseOptions one pod try shows which.
func (l *Ledger) Unexplained(now time.Time) bool {
	if !l.hasTrustedResult(now) || l.probes.last.Header.Remaining > 0 || !l.emptiedAtOnce(now) {
		return false
	}
	if throttledLately := now.Sub(l.probes.throttledAt) < l.Window(); throttledLately || len(l.claims.byID) > 0 {
		return false
	}
	// Once a pull has succeeded on an account that is reported as empty, the next pod need not wait.
	return l.identity.unchanged.units > 0 || !l.keepsMargin(now)
}

// newlyCovered returns the units of pulls that this probe result is the first to contain.
func (l *Ledger) newlyCovered(obs Observation) core.Units {
	var units core.Units
	for c := range l.claims.closed() {
		covered := !c.opened.Before(l.identity.unchanged.since) && !obs.SentAt.Before(c.closed.Add(l.Lag()))
		if c.outcome == Pulled && covered {
			units += c.Units
		}
	}
	return units
}

// doubt returns why the probe results may not be about our pulls. Besides a mismatch there is one more sign: pulls with
// credentials cost nothing, and no mirror was declared that would explain it.
func (l *Ledger) doubt() Doubt {
	explained := !l.credentials || l.settings.Mirrored || l.fixed != nil
	if l.identity.mismatch != DoubtNone || explained {
		return l.identity.mismatch
	}
	for kind, price := range l.prices {
		if price.isFree() && !kind.shared {
			return DoubtUnseen
		}
	}
	return DoubtNone
}

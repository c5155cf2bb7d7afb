package quota

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// WantsPair reports whether the next probe should be two HEADs in a row.
func (l *Ledger) WantsPair() bool {
	switch {
	case l.settings.Fixed != nil || l.probes.withoutLimit > 0:
		return false
	case l.probes.last != nil && (l.Window() <= 0 || len(l.identity.sources.names()) > 0):
		return false // with several sources the two HEADs may be about two accounts
	case l.heads.testedAt.IsZero():
		return true
	}
	return l.heads.suspect && l.probes.lastAttempt.Sub(l.heads.testedAt) >= max(l.Window(), fallbackWindow)
}

// testHead records how far a probe result fell below the last one, and how much of that nothing here explains.
func (l *Ledger) testHead(obs Observation, fall, unexplained core.Units) {
	h := &l.heads
	apart := obs.SentAt.Sub(l.probes.last.SentAt)
	if apart > pairWithin || obs.Header.Source != l.probes.last.Header.Source {
		h.gap = apart
		h.gapFall = unexplained
		h.suspect = h.suspect || unexplained > 0
		return
	}
	switch {
	case l.probes.last.Header.Remaining <= 0:
		return // an empty account cannot fall
	case fall <= 0 && apart >= l.Refill() && l.probes.last.Header.Remaining < l.Limit():
		return // a unit that was returned in between may hide the fall
	case fall <= 0:
		*h = headCost{testedAt: obs.SentAt, provedFree: true}
	case h.chargedSince.IsZero():
		if charged := h.pairFell(obs.SentAt, apart, l.Window(), unexplained, l.Limit()); charged {
			// Our own HEADs caused the falls that were attributed to other users.
			l.others = otherUsers{decayedAt: l.others.decayedAt, taken: l.others.taken}
		}
	}
}

// testIdle looks at what a short limit lacks while this cluster uses none of it. A limit on requests has counted the probe
// itself, so it is never full. Pairs seldom prove that there, because units return so fast.
//
// Example: probes that are a window apart show 499, 499 and 499 of 500.
func (l *Ledger) testIdle(obs Observation) {
	h := &l.heads
	window := obs.Header.Window
	missing := obs.Header.Limit - obs.Header.Remaining
	_, open := l.Spent()
	switch {
	case !IsShort(window):
	case missing == 0:
		h.chargedSince = time.Time{}
		h.neverFull = 0
	case l.HeadsCharged(), h.provedFree, open, l.spentWithin(obs.SentAt) > 0:
	case l.probes.last != nil && obs.SentAt.Sub(l.LastSent()) < window: // it may still count the last probe
	case missing > requestsToResolve:
		h.neverFull = 0
	default:
		h.neverFull++
		if h.neverFull >= minIdleProbes {
			*h = headCost{chargedSince: obs.SentAt}
		}
	}
}

// Anew forgets what was learned about the cost of HEADs, because they are now sent in another way.
func (l *Ledger) Anew() {
	l.heads = headCost{}
	l.chooseFixed()
}

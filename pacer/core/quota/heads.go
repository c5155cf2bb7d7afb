package quota

import "github.com/pullpace/pace/pacer/core"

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
	case fall <= 0:
		*h = headCost{testedAt: obs.SentAt}
	case h.chargedSince.IsZero():
		if charged := h.pairFell(obs.SentAt, apart, l.Window(), unexplained, l.Limit()); charged {
			// Our own HEADs caused the falls that were attributed to other users.
			l.others = otherUsers{decayedAt: l.others.decayedAt, taken: l.others.taken}
		}
	}
}

// Anew forgets what was learned about the cost of HEADs, because they are now sent in another way.
func (l *Ledger) Anew() { l.heads = headCost{} }

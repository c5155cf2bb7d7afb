package quota

import "time"

const (
	// ShortWindow is the longest window of a limit that protects a registry from load. A longer one rations its use.
	ShortWindow = 5 * time.Minute
	// briefWindow is the longest window that may pass between the release of a pod and the end of its pull. Units that were kept
	// for all that time would be missing for several windows.
	briefWindow = 15 * time.Second
)

// chooseFixed decides whether the ledger counts by itself. It does so for a declared limit, and for a reported one that probes
// cannot follow: its window is brief, or it is short and each probe would use a part of it.
//
// Example: the limit is 100 requests a minute. A probe each second would leave 40 of them to the pods.
func (l *Ledger) chooseFixed() {
	l.fixed = l.settings.Fixed
	if l.fixed != nil || l.probes.last == nil || !l.probes.lostAt.IsZero() || l.identity.mismatch != DoubtNone {
		return
	}
	reported := l.probes.last.Header
	longest := briefWindow
	if l.HeadsCharged() {
		longest = ShortWindow
	}
	if reported.Limit > 0 && reported.Window > 0 && reported.Window <= longest {
		l.fixed = &Fixed{Pulls: reported.Limit, Window: reported.Window, Requests: l.HeadsCharged()}
	}
}

// IsFixed reports whether the ledger counts against a limit by itself, and needs no probe result to grant units.
func (l *Ledger) IsFixed() bool { return l.fixed != nil }

func (l *Ledger) hasRate() bool { return l.fixed != nil && l.fixed.Rate > 0 }

// spendsAtStart reports whether a pull is spent when it begins, and not when it ends.
func (l *Ledger) spendsAtStart() bool {
	return l.hasRate() || (l.fixed != nil && l.fixed.Window <= briefWindow)
}

package quota

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// Books is what a ledger says at one time, for people and for the status of a PullBudget.
type Books struct {
	Grade  Grade         `json:"grade"`
	Limit  core.Units    `json:"limit"`
	Window time.Duration `json:"window"`
	// Remaining is what the last probe result said, Source the identity that the registry saw, SentAt when the
	// probe was sent.
	Remaining core.Units `json:"remaining"`
	Source    string     `json:"source,omitempty"`
	// Sources are the identities that the registry saw within a window, if there were several. Remaining is then the
	// least that any of them had.
	Sources []string  `json:"sources,omitempty"`
	SentAt  time.Time `json:"sentAt,omitzero"`
	// Reserved is set aside for pods that we released, Ungated for pods that we did not hold. No probe result shows
	// these units yet.
	Reserved core.Units `json:"reserved"`
	Ungated  core.Units `json:"ungated"`
	// Foreign is the margin for others on the account, ForeignPerHour how much they take in an hour.
	Foreign        core.Units `json:"foreign"`
	ForeignPerHour float64    `json:"foreignPerHour"`
	// Available is what each class may spend now, indexed by core.Class.
	Available []core.Units `json:"available"`
	// Forecast is when more units are expected. Zero: not known, or nothing is missing.
	Forecast  Range `json:"forecast,omitzero"`
	Unlimited bool  `json:"unlimited,omitempty"` // nothing is held for this account
	// Opened: the limit was known and has been missing for a window, so pods start without it, one at each refill.
	Opened bool `json:"opened,omitempty"`
	// Doubt says why the probe results may belong to another identity than our pulls.
	Doubt Doubt `json:"doubt,omitempty"`
	// HeadsCharged is since when we know that the registry charges for a HEAD and stopped probing. Zero: it does not
	// charge.
	HeadsCharged time.Time `json:"headsCharged,omitzero"`
	// Requests says that the units are HTTP requests, and not pulls.
	Requests bool `json:"requests,omitempty"`
	Flow     Flow `json:"flow,omitzero"`
	// Peers: nodes serve each other images, so one pull of each image is enough.
	Peers bool `json:"peers,omitempty"`
}

// Ungated returns [Books.Ungated].
func (l *Ledger) Ungated() core.Units { return l.claims.sums.ungated }

// Books returns the state of the ledger for people and for status.
func (l *Ledger) Books(now time.Time, d Demand) Books {
	b := Books{
		Grade:          l.Grade(now),
		Limit:          l.Limit(),
		Window:         l.Window(),
		Reserved:       l.claims.sums.reserved,
		Ungated:        l.claims.sums.ungated,
		Foreign:        l.margin(now),
		ForeignPerHour: hundredths(l.others.perSecond(l.Window()) * 3600),
		Unlimited:      l.Unlimited(now),
		Opened:         l.Opened(now),
		Doubt:          l.doubt(),
		HeadsCharged:   l.heads.chargedSince,
		Requests:       l.CountsRequests(),
		Flow:           l.Flow(),
		Peers:          l.settings.Peers,
	}
	if l.probes.last != nil {
		b.Remaining = l.probes.last.Header.Remaining
		b.Source = l.probes.last.Header.Source
		b.SentAt = l.probes.last.SentAt
		b.Sources = l.identity.sources.names()
	}
	rollout := l.freeByLastProbe(now, core.ClassRollout, d)
	ci := l.freeByLastProbe(now, core.ClassCI, d)
	for _, class := range core.Classes() {
		units := rollout
		if leavesReserve(class) {
			units = ci
		}
		b.Available = append(b.Available, max(0, units))
	}
	return b
}

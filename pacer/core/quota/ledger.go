// Package quota keeps the ledger of one account: from what the registry says in its headers, and from what was
// pulled, it tells how much each class of work may spend now.
//
// A [Ledger] is made of layers. Each embeds the one before it and knows nothing of those after it:
//
//   - readings: what the registry says about its limit, and how far that can be trusted
//   - spending: what was spent, by this cluster's workloads and by others on the account
//   - reservations: units set aside for pulls that no reading shows yet
//   - prices: what a pull costs, learned from readings
//   - supply: what all of this means for the pods that wait
//   - learner: what a new reading changes
//   - Ledger: when to ask again, and what survives a restart
//
// The package does not model the registry's limiter. What is free is the last reading less everything that the
// reading may not show yet. Refills count only when they are read. That is safe with any limiter whose `remaining` is
// honest, as long as Pace asks often enough.
//
// What it does not do: it knows no pods, nodes or images, it sends no probes, and it does not choose who spends.
package quota

import (
	"math"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// Settings are the rules for one account. A field that is zero means its default, where it has one.
type Settings struct {
	// Fixed is a declared limit, for registries that send no headers. Nil: the limit is read.
	Fixed *Fixed `json:"fixed,omitempty"`
	// ReservePercent: classes batch and ci leave three times this percentage of the limit, rounded down.
	// RollbackReserve: they also leave room for rollbacks.
	ReservePercent  int  `json:"reservePercent,omitempty"`
	RollbackReserve bool `json:"rollbackReserve,omitempty"`
	// ProbeInterval is the time between probes while work waits. Default: 20 s, or a sixtieth of the window where
	// that is less. ProbeIdle is the same while nothing waits. Default: 5 min.
	ProbeInterval time.Duration `json:"probeInterval,omitempty"`
	ProbeIdle     time.Duration `json:"probeIdle,omitempty"`
	// Fraction is the part of the account that this cluster may spend, where clusters share one: a part of what a
	// reading says is left, or of the limit where the limit cannot be read. Zero means all. Guard is kept back on
	// top.
	Fraction float64    `json:"fraction,omitempty"`
	Guard    core.Units `json:"guard,omitempty"`
	// MaxPerWindow caps what this cluster spends in a window. Zero: no cap.
	MaxPerWindow core.Units `json:"maxPerWindow,omitempty"`
	// Mirrored: nodes ask a mirror first. So pulls that do not show on the account are no sign that the readings
	// belong to somebody else.
	Mirrored bool `json:"mirrored,omitempty"`
	// Peers: nodes serve each other the images that one of them has.
	Peers bool `json:"peers,omitempty"`
}

// Fixed is a declared limit: Pulls per Window, or Rate per second up to Burst. It counts pulls, however many
// manifests each asks for.
type Fixed struct {
	Pulls  core.Units    `json:"pulls,omitempty"`
	Window time.Duration `json:"window,omitempty"`
	Rate   float64       `json:"rate,omitempty"`
	Burst  core.Units    `json:"burst,omitempty"`
}

// Ledger tells what may be spent on one account. It is not safe for concurrent use.
type Ledger struct{ learner }

// learner takes readings in, and finds out whose they are and what asking costs.
type learner struct{ supply }

// supply tells what is free now, and whether it keeps up with demand.
type supply struct {
	prices
	flow flow
	wait wait
	// restored is what was open when the ledger was exported. It is zero again after Reopened.
	restored core.Units
}

// New returns an empty ledger. It needs a reading sent at now or later before it grants anything.
func New(now time.Time, s Settings, credentials bool) *Ledger {
	l := &Ledger{}
	l.settings, l.credentials, l.since, l.notBefore = s, credentials, now, now
	l.claims, l.learned, l.used, l.repeated = map[string]*claim{}, map[pullKind]price{}, newRecord(), newRecord()
	l.beginBatch(Observation{})
	return l
}

// fixedPause is how long a declared limit rests after a 429, or for its window if that is shorter. It is as long as
// the first back-off of the breaker.
const fixedPause = 30 * time.Second

// MaxRetryAfter bounds how long a header can make us wait: as long as the longest back-off of the breaker.
const MaxRetryAfter = 30 * time.Minute

// Throttled notes that the registry answered a pull with 429. Nothing is granted until a reading arrives that was
// sent after that, and after the time that the registry asked for. A declared limit has no readings, so it rests for
// a while, and the tokens of a declared rate are gone. Pulls that were believed to be free cost their full price
// again: a mirror that works sends no 429.
func (l *Ledger) Throttled(refusedAt time.Time, retryAfter time.Duration) {
	if f := l.settings.Fixed; f != nil {
		retryAfter = max(retryAfter, min(fixedPause, l.Window()))
		if f.Rate > 0 {
			l.tokens = tokenBucket{min(0, l.refilled(refusedAt).level), refusedAt}
		}
	}
	l.disbelieve(refusedAt, false)
	l.believeEmpty()
	l.pauseAfter429(refusedAt, retryAfter)
}

// Missed notes that the registry refused a pull that another node should have served.
func (l *Ledger) Missed(refusedAt time.Time) {
	l.batch.refused++
	if core.Units(l.batch.refused) > tolerableMisses(l.sums.sharedPulls) {
		l.disbelieve(refusedAt, true)
	}
}

// Close ends a claim. What may have been charged stays subtracted until a reading covers it.
func (l *Ledger) Close(now time.Time, id string, outcome Outcome) {
	c := l.claims[id]
	l.end(now, id, outcome)
	if c != nil && c.Shared && outcome == Pulled {
		l.trustSharingAgain(now)
	}
}

// Books is what a ledger says at one time, for people and for the status of a PullBudget.
type Books struct {
	Grade  Grade         `json:"grade"`
	Limit  core.Units    `json:"limit"`
	Window time.Duration `json:"window"`
	// Remaining is what the last reading said, Source the identity that the registry saw, SentAt when it was asked.
	Remaining core.Units `json:"remaining"`
	Source    string     `json:"source,omitempty"`
	// Sources are the identities that the registry saw within a window, if there were several. Remaining is then the
	// least that any of them had.
	Sources []string  `json:"sources,omitempty"`
	SentAt  time.Time `json:"sentAt,omitzero"`
	// Reserved is set aside for pods that we released, Ungated for pods that we did not hold. No reading shows these
	// units yet.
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
	// Doubt says why the readings may belong to another identity than our pulls.
	Doubt Doubt `json:"doubt,omitempty"`
	// HeadsCharged is since when we know that the registry charges for a HEAD and no longer ask it. Zero: it does not
	// charge.
	HeadsCharged time.Time `json:"headsCharged,omitzero"`
	Flow         Flow      `json:"flow,omitzero"`
	// Peers: nodes serve each other images, so one pull of each image is enough.
	Peers bool `json:"peers,omitempty"`
}

// Books returns the state of the ledger for people and for status.
func (l *Ledger) Books(now time.Time, d Demand) Books {
	b := Books{
		Grade: l.Grade(now), Limit: l.Limit(), Window: l.Window(),
		Reserved: l.sums.reserved, Ungated: l.sums.ungated, Foreign: l.margin(now),
		ForeignPerHour: hundredths(l.others.perSecond(l.Window()) * 3600),
		Unlimited:      l.Unlimited(now),
		Opened:         l.Opened(now),
		Doubt:          l.doubt(),
		HeadsCharged:   l.heads.chargedSince,
		Flow:           l.Flow(),
		Peers:          l.settings.Peers,
	}
	if l.last != nil {
		b.Remaining, b.Source, b.SentAt = l.last.Header.Remaining, l.last.Header.Source, l.last.SentAt
		b.Sources = l.sources.names()
	}
	rollout, ci := l.freeByLastReading(now, core.ClassRollout, d), l.freeByLastReading(now, core.ClassCI, d)
	for _, class := range core.Classes() {
		units := rollout
		if leavesReserve(class) {
			units = ci
		}
		b.Available = append(b.Available, max(0, units))
	}
	return b
}

func hundredths(f float64) float64 { return math.Round(f*100) / 100 }

// Later returns the later of two times.
func Later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// NoLaterThan returns a time, or the limit if the time is after it. A zero time stays zero.
func NoLaterThan(t, limit time.Time) time.Time {
	if t.After(limit) {
		return limit
	}
	return t
}

// Earlier returns the earlier of two times. A zero time stands for none.
func Earlier(a, b time.Time) time.Time {
	if b.IsZero() || (!a.IsZero() && a.Before(b)) {
		return a
	}
	return b
}

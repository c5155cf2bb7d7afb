package quota

import (
	"cmp"
	"math"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// Ledger tells what may be spent on one account. It is not safe for concurrent use.
//
// Its parts are values and not pointers, so that [Ledger.With] can copy a ledger without allocating. A copy shares the
// maps and slices of the parts. A new part must also be considered in [Ledger.Fork], [Ledger.CatchUp] and
// [Ledger.Export].
type Ledger struct {
	settings    Settings
	credentials bool // probes are sent with credentials

	// fixed is the limit against which the ledger counts by itself; nil: it goes by probe results. See chooseFixed.
	fixed *Fixed

	// What the registry reports.
	probes   probeResults
	heads    headCost
	identity identity

	// What this cluster has set aside and spent, and what other users of the account spend.
	claims claimSet
	log    spendLog
	tokens tokenBucket // used only with a declared rate
	others otherUsers
	// restored is what was open when the ledger was exported. It is zero again after Reopened.
	restored core.Units

	// What a pull costs, and the pulls whose cost the next probe result will show.
	prices priceTable
	batch  batch

	// How long pods have been waiting, and whether the quota keeps up with demand.
	wait wait
	flow flow
}

// New returns an empty ledger. It needs the result of a probe sent at now or later before it grants anything.
func New(now time.Time, s Settings, credentials bool) *Ledger {
	return &Ledger{
		settings:    s,
		credentials: credentials,
		fixed:       s.Fixed,
		probes:      probeResults{since: now, notBefore: now},
		claims:      newClaimSet(),
		log:         newSpendLog(),
		prices:      priceTable{},
		batch:       newBatch(Observation{}),
	}
}

// Configure changes the settings. What the ledger knows stays.
func (l *Ledger) Configure(s Settings, credentials bool) {
	l.settings = s
	l.credentials = credentials
	l.chooseFixed()
}

// chooseFixed decides whether the ledger counts by itself. It does so for a declared limit, and for a short limit on requests that the
// registry reports: with 100 requests a minute, a probe each second would leave 40 to the pods.
//
// A registry that names the source of a request speaks Docker Hub's dialect, which counts only requests for manifests.
func (l *Ledger) chooseFixed() {
	l.fixed = l.settings.Fixed
	if l.fixed != nil || l.heads.chargedSince.IsZero() || l.probes.last == nil || !l.probes.lostAt.IsZero() {
		return
	}
	if reported := l.probes.last.Header; reported.Limit > 0 && IsShort(reported.Window) && reported.Source == "" {
		l.fixed = &Fixed{Pulls: reported.Limit, Window: reported.Window, Requests: true}
	}
}

// IsFixed reports whether the ledger counts against a limit by itself, and needs no probe result to grant units.
func (l *Ledger) IsFixed() bool { return l.fixed != nil }

// CountsRequests reports whether a unit is an HTTP request.
func (l *Ledger) CountsRequests() bool { return l.fixed != nil && l.fixed.Requests }

func (l *Ledger) hasRate() bool { return l.fixed != nil && l.fixed.Rate > 0 }

// spendsAtStart reports whether a pull is spent when it begins, and not when it ends. A window of pulls never does that, because a
// kubelet that asks late would be throttled. A brief window of requests accepts that risk, or most of its limit would stay unused.
func (l *Ledger) spendsAtStart() bool {
	return l.hasRate() || (l.CountsRequests() && l.fixed.Window <= briefWindow)
}

// Limit returns the account's limit, zero when unknown.
func (l *Ledger) Limit() core.Units {
	if f := l.fixed; f != nil {
		return max(f.Pulls, f.Burst)
	}
	if l.probes.last != nil {
		return l.probes.last.Header.Limit
	}
	return 0
}

// Window returns the account's window, zero when unknown. With a declared rate it is the time that fills the burst.
func (l *Ledger) Window() time.Duration {
	if f := l.fixed; f != nil {
		if f.Rate > 0 {
			return time.Duration(float64(f.Burst) / f.Rate * float64(time.Second))
		}
		return f.Window
	}
	if l.probes.last != nil {
		return l.probes.last.Header.Window
	}
	return 0
}

// maxLag is how long after a pull a probe result surely contains it. In a short window it is a twelfth of that.
const maxLag = 5 * time.Second

// Lag returns how long after a pull a probe result surely contains it.
func (l *Ledger) Lag() time.Duration { return min(maxLag, l.logWindow()/12) }

// Refill returns the time in which one unit is returned.
func (l *Ledger) Refill() time.Duration { return l.logWindow() / time.Duration(max(l.Limit(), 1)) }

// logWindow returns how long a pull counts in our own log.
func (l *Ledger) logWindow() time.Duration {
	if w := l.Window(); w > 0 {
		return w
	}
	return fallbackWindow
}

// The frequency of probes. While a pod waits, a sixtieth of the window keeps short limits from idling between probes.
// While none waits, returned units are read too, but a twelfth of the window apart: somebody may be waiting to see
// them.
const (
	probeWaiting    = 20 * time.Second
	probeIdle       = 5 * time.Minute
	probeFloor      = time.Second // no two probes are closer than this, except for a pair
	probesPerWindow = 60
	idlePerWindow   = 12
)

// probeInterval returns the regular time between two probes.
func (l *Ledger) probeInterval(waiting bool) time.Duration {
	if !waiting {
		return max(cmp.Or(max(l.settings.ProbeIdle, 0), probeIdle), probeFloor)
	}
	interval := cmp.Or(max(l.settings.ProbeInterval, 0), probeWaiting)
	if window := l.Window(); window > 0 {
		interval = min(interval, window/probesPerWindow)
	}
	return max(interval, probeFloor)
}

func hundredths(f float64) float64 { return math.Round(f*100) / 100 }

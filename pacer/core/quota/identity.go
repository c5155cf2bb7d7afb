package quota

import (
	"net/netip"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// Doubt says why probe results may belong to another identity than the pulls.
type Doubt string

// The doubts.
const (
	DoubtNone Doubt = ""
	// DoubtSource: the registry names an egress IP although credentials are set.
	DoubtSource Doubt = "Source"
	// DoubtUnseen: what was pulled does not show on the account.
	DoubtUnseen Doubt = "Unseen"
)

// identity is the evidence about whose quota the probe results describe.
type identity struct {
	mismatch  Doubt // why the results belong to another identity than the pulls
	unchanged unchanged
	sources   sources
}

// clearMismatch accepts the probe results as ours, and discards the evidence to the contrary.
func (i *identity) clearMismatch() {
	i.mismatch = DoubtNone
	i.unchanged = unchanged{}
}

// confirmEmpty accepts that an account which is reported as empty is ours, because the registry has throttled a pull.
func (i *identity) confirmEmpty() {
	if i.unchanged.remaining == 0 && i.mismatch == DoubtUnseen {
		i.clearMismatch()
	}
}

const mismatchAfter = 5 // units pulled while nothing changes on the account

// unchanged counts the units that we pulled while every probe reported the account as full, or as empty. Such results
// belong to another identity.
type unchanged struct {
	remaining  core.Units // what all the probe results said
	since      time.Time  // the probe from which it counts
	units      core.Units
	firstProof time.Time // when the count began that proved it once; zero: none did
}

// proves records a full or empty probe result and the units that it is the first to cover. It reports whether the probe
// results belong to another account. One proof may be a fixed window that ended just then. Two within a window cannot
// both be.
func (a *unchanged) proves(obs Observation, covered core.Units) bool {
	window := obs.Header.Window
	fresh := unchanged{remaining: obs.Header.Remaining, since: obs.SentAt}
	if a.since.IsZero() || a.remaining != fresh.remaining || window <= 0 || obs.SentAt.Sub(a.since) >= window {
		*a = fresh
		return false
	}
	a.units += covered
	refill := obs.SentAt.Sub(a.since).Seconds() / window.Seconds() * float64(obs.Header.Limit)
	if float64(a.units)-refill < mismatchAfter {
		return false
	}
	if !a.firstProof.IsZero() && obs.SentAt.Sub(a.firstProof) < window {
		return true
	}
	fresh.firstProof = a.since
	*a = fresh
	return false
}

// isEgressIP reports whether a source is an IP address or a prefix, and not a name. Docker Hub writes a prefix of IPv6
// as "2001:db8:1:2::".
func isEgressIP(source string) bool {
	_, noAddress := netip.ParseAddr(source)
	_, noPrefix := netip.ParsePrefix(source)
	return noAddress == nil || noPrefix == nil
}

const maxSources = 8 // identities that are remembered for one account

// sourceResult is the last probe result for which the registry saw a source.
type sourceResult struct {
	source    string
	sentAt    time.Time
	remaining core.Units
}

// sources are the identities that the registry saw within a window, the latest last. If there are several, pulls leave
// through several egress IPs, and each has a limit of its own. We do not know which one a pull draws on, so the
// emptiest counts.
type sources []sourceResult

// lowest records a probe result and returns the least that any source has left. Beyond maxSources the oldest is
// forgotten. It builds a new slice, so that forked ledgers share nothing.
func (s *sources) lowest(obs Observation) core.Units {
	if obs.Header.Source == "" {
		return obs.Header.Remaining
	}
	lowest := obs.Header.Remaining
	seen := sources{}
	for _, other := range *s {
		recent := obs.SentAt.Sub(other.sentAt) < max(obs.Header.Window, fallbackWindow)
		if recent && other.source != obs.Header.Source {
			lowest = min(lowest, other.remaining)
			seen = append(seen, other)
		}
	}
	seen = append(seen, sourceResult{obs.Header.Source, obs.SentAt, obs.Header.Remaining})
	*s = seen[max(0, len(seen)-maxSources):]
	return lowest
}

// names returns the sources, sorted, if there are several.
func (s sources) names() []string {
	if len(s) < 2 {
		return nil
	}
	var names []string
	for _, seen := range s {
		names = append(names, seen.source)
	}
	slices.Sort(names)
	return names
}

package quota

import (
	"net/netip"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// Doubt says why readings may belong to another identity than the pulls.
type Doubt string

// The doubts.
const (
	DoubtNone Doubt = ""
	// DoubtSource: the registry names an address although credentials are set.
	DoubtSource Doubt = "Source"
	// DoubtUnseen: what was pulled does not show on the account.
	DoubtUnseen Doubt = "Unseen"
)

// checkIdentity finds readings that are not about our pulls: the registry names an address although we log in, or the
// account stays full while we pull, or is empty all the time and the pulls succeed.
func (l *learner) checkIdentity(obs Observation) {
	remaining := obs.Header.Remaining
	striking := remaining == obs.Header.Limit || remaining == 0 && l.emptiedAtOnce(obs.SentAt)
	switch {
	case l.credentials && isAddress(obs.Header.Source):
		l.mismatch = DoubtSource
	case !striking || l.settings.Mirrored:
		l.mismatch, l.unmoved = DoubtNone, unmoved{}
	case l.mismatch == DoubtUnseen && remaining == l.unmoved.remaining:
	default:
		l.mismatch = DoubtNone
		if l.unmoved.proves(obs, l.newlyCovered(obs)) {
			l.mismatch = DoubtUnseen
		}
	}
}

// believeEmpty ends the doubt in an empty account: the registry has refused a pull.
func (l *learner) believeEmpty() {
	if l.unmoved.remaining == 0 && l.mismatch == DoubtUnseen {
		l.mismatch, l.unmoved = DoubtNone, unmoved{}
	}
}

// emptiedAtOnce reports whether more than half of the account was gone at once within the last window, and most of what
// is gone was not spent here.
func (l *learner) emptiedAtOnce(now time.Time) bool {
	if shared := l.fractional() || l.settings.MaxPerWindow > 0; shared || l.others.leaptAt.IsZero() {
		return false
	}
	return now.Sub(l.others.leaptAt) <= l.Window() && 2*l.others.taken > l.Limit()
}

// Unexplained reports whether pods wait because an account is said to be empty that was emptied at once. Others may have
// taken it, or the registry is wrong. A pod that tries finds out.
func (l *learner) Unexplained(now time.Time) bool {
	readingOK := l.settings.Fixed == nil && l.usable && l.Grade(now) == GradeOK
	if !readingOK || l.last.Header.Remaining > 0 || !l.emptiedAtOnce(now) {
		return false
	}
	if refusedLately := now.Sub(l.throttledAt) < l.Window(); refusedLately || len(l.claims) > 0 {
		return false
	}
	return l.unmoved.units > 0 || !l.patient(now) // once a pod got what is not there, the next one need not wait long
}

// newlyCovered returns the units of pulls that this reading is the first to contain.
func (l *learner) newlyCovered(obs Observation) core.Units {
	var units core.Units
	for c := range l.closed() {
		covered := !c.opened.Before(l.unmoved.since) && !obs.SentAt.Before(c.closed.Add(l.Lag()))
		if c.outcome == Pulled && covered {
			units += c.Units
		}
	}
	return units
}

// doubt returns why the readings may not be about our pulls. Besides a mismatch there is one more sign: pulls with a
// login cost nothing, and no mirror was declared that would explain it.
func (l *learner) doubt() Doubt {
	explained := !l.credentials || l.settings.Mirrored || l.settings.Fixed != nil
	if l.mismatch != DoubtNone || explained {
		return l.mismatch
	}
	for kind, price := range l.learned {
		if price.isFree() && !kind.shared {
			return DoubtUnseen
		}
	}
	return DoubtNone
}

const mismatchAfter = 5 // units pulled while nothing changes on the account

// unmoved counts the units that we pulled while every reading said that the account is full, or empty. Such readings
// belong to somebody else.
type unmoved struct {
	remaining  core.Units // what all the readings said
	since      time.Time  // the reading from which it counts
	units      core.Units
	firstProof time.Time // when the count began that proved it once; zero: none did
}

// proves takes in a full or empty reading and the units that it is the first to cover. It reports whether the readings
// belong to another account. One proof may be a fixed window that ended just then. Two within a window cannot both be.
func (a *unmoved) proves(obs Observation, covered core.Units) bool {
	window, fresh := obs.Header.Window, unmoved{remaining: obs.Header.Remaining, since: obs.SentAt}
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

// isAddress reports whether a source is an address or a prefix, and not a name. Docker Hub writes a prefix of IPv6 as
// "2001:db8:1:2::".
func isAddress(source string) bool {
	_, noAddress := netip.ParseAddr(source)
	_, noPrefix := netip.ParsePrefix(source)
	return noAddress == nil || noPrefix == nil
}

const maxSources = 8 // identities that are remembered for one account

// sourceReading is the last reading for which the registry saw a source.
type sourceReading struct {
	source    string
	sentAt    time.Time
	remaining core.Units
}

// sources are the identities that the registry saw within a window, the latest last. If there are several, pulls
// leave through several addresses, and each has a limit of its own. We do not know which one a pull draws on, so the
// emptiest counts.
type sources []sourceReading

// lowest takes in a reading and returns the least that any source has left. Beyond maxSources the oldest is
// forgotten. It builds a new slice, so that forked ledgers share nothing.
func (s *sources) lowest(obs Observation) core.Units {
	if obs.Header.Source == "" {
		return obs.Header.Remaining
	}
	lowest, seen := obs.Header.Remaining, sources{}
	for _, other := range *s {
		recent := obs.SentAt.Sub(other.sentAt) < max(obs.Header.Window, fallbackWindow)
		if recent && other.source != obs.Header.Source {
			lowest, seen = min(lowest, other.remaining), append(seen, other)
		}
	}
	seen = append(seen, sourceReading{obs.Header.Source, obs.SentAt, obs.Header.Remaining})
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

package quota

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// firstBackOff is how long the margin for others may keep a pod waiting. It is as long as a kubelet waits after its
// first failed pull, so a pod that starts then and is throttled has lost no more time.
const firstBackOff = 10 * time.Second

const (
	longestBackOff = 5 * time.Minute // the longest that a kubelet waits before it asks again
	// MaxPerPull is the most that one pull is charged: an index and the manifest of one platform.
	MaxPerPull = core.Units(2)
)

// Asked notes whether anything waits for the account now. It is called before anything is granted.
func (l *Ledger) Asked(now time.Time, waiting bool) {
	w := &l.wait
	unitsLeft := l.probes.last != nil && l.probes.last.Header.Remaining > l.margin(now)
	switch {
	case !waiting:
		w.since = time.Time{}
		w.emptyFrom = time.Time{}
	case w.since.IsZero():
		w.since = now
		w.emptyFrom = now
	case unitsLeft || l.probes.unseenUntil.After(w.emptyFrom):
		w.emptyFrom = now
	}
}

// Granted notes that something that had waited was released.
func (l *Ledger) Granted(now time.Time) { l.wait.grantedAt = now }

// keepsMargin reports whether the margin for others is kept, which it is until a pod has waited for firstBackOff.
func (l *Ledger) keepsMargin(now time.Time) bool {
	return l.wait.since.IsZero() || now.Sub(l.wait.stuckSince()) < firstBackOff
}

// starved reports whether one pod may start with units that are kept for ungated pulls. Some of those pulls may be in
// back-off, which lasts hours if there are many. Without Pace the waiting pod would have tried by now.
func (l *Ledger) starved(now time.Time) bool {
	return !l.wait.since.IsZero() && now.Sub(l.wait.stuckSince()) >= longestBackOff
}

// Overdue returns when this many units should have been returned for the pod that waits. Zero: nothing waits, or others
// take less than half of what is returned.
func (l *Ledger) Overdue(units core.Units) time.Time {
	if l.wait.since.IsZero() || l.others.perSecond(l.Window())*l.Refill().Seconds() < 0.5 {
		return time.Time{}
	}
	return l.wait.stuckSince().Add(max(firstBackOff, time.Duration(units)*l.Refill()))
}

// Contested reports whether others have taken every unit as soon as it was returned, for more than a window. No probe
// result shows such units, so only a pod that tries may get one.
func (l *Ledger) Contested(now time.Time) bool {
	if !l.hasTrustedResult(now) || l.Window() <= 0 || l.wait.emptyFrom.IsZero() {
		return false
	}
	empty := now.Sub(l.wait.emptyFrom) >= l.Window()*5/4
	return empty && now.Sub(l.LastSent()) <= l.longGap()
}

// Flow is what is asked of the account and what it gives in an hour, and how long we watched to know that.
type Flow struct {
	AskedPerHour float64       `json:"askedPerHour,omitempty"`
	GivenPerHour float64       `json:"givenPerHour,omitempty"`
	Over         time.Duration `json:"over,omitempty"`
	// Hopeless is since when more is asked for than waiting can bring. Zero: it is not.
	Hopeless time.Time `json:"hopeless,omitzero"`
}

// Watch records what all held pods may cost. It is called at least every few seconds while something waits for the
// account.
func (l *Ledger) Watch(now time.Time, held core.Units) {
	f := &l.flow
	length := max(l.Window(), minFlowStep)
	if l.Window() <= 0 || l.Unlimited(now) || l.Opened(now) {
		*f = flow{}
		return
	}
	wanted := held + l.claims.sums.open
	took := now.Sub(f.stepBegan)
	switch {
	case f.stepBegan.IsZero(), took >= 2*length: // nothing was asked for in between
		*f = flow{hopelessSince: f.hopelessSince}
	case took < length:
		return
	default:
		f.steps = append(slices.Clip(f.steps), flowStep{ // clipped, because copies of a ledger share the steps
			took:   took,
			wanted: f.wantedThen,
			given:  l.given(now, took),
			asked:  float64(wanted - f.wantedThen + l.log.total - f.spentThen),
		})
		f.steps = f.steps[max(0, len(f.steps)-flowSteps):]
		f.updateHopeless(now, wanted, l.perWindow(l.countedHere(now)))
	}
	f.stepBegan = now
	f.wantedThen = wanted
	f.spentThen = l.log.total
}

// given returns what the account gives us in a span of time: what others leave of the limit, and at most our share.
func (l *Ledger) given(now time.Time, span time.Duration) float64 {
	windows := span.Seconds() / l.Window().Seconds()
	leftByOthers := float64(l.Limit())*windows - l.others.perSecond(l.Window())*span.Seconds()
	return max(0, min(leftByOthers, float64(l.perWindow(l.countedHere(now)))*windows))
}

// Hopeless reports whether more is asked of the account than waiting can bring.
func (l *Ledger) Hopeless() bool { return !l.flow.hopelessSince.IsZero() }

// Flow returns what is asked of the account and what it gives.
func (l *Ledger) Flow() Flow {
	sum := Flow{Hopeless: l.flow.hopelessSince}
	var asked, given float64
	for _, s := range l.flow.steps {
		sum.Over += s.took
		asked = asked + s.asked
		given = given + s.given
	}
	if hours := sum.Over.Hours(); hours > 0 {
		sum.AskedPerHour = hundredths(max(asked, 0) / hours)
		sum.GivenPerHour = hundredths(given / hours)
	}
	return sum
}

// longGap returns how long a gap between two probes must be for units to be returned and used again unseen.
func (l *Ledger) longGap() time.Duration { return max(l.Window()/4, maxLag) }

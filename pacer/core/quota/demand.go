package quota

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// firstRefusal is how long the margin for others may keep a pod waiting: as long as a kubelet waits after its first
// refusal. A pod that starts then and is refused has lost no more.
const firstRefusal = 10 * time.Second

const (
	longestBackOff = 5 * time.Minute // the longest that a kubelet waits before it asks again
	// MaxPerPull is the most that one pull is charged: an index and the manifest of one platform.
	MaxPerPull = core.Units(2)
)

// wait is how long pods have been waiting for the account.
type wait struct {
	since     time.Time // zero: nothing waits
	grantedAt time.Time // when something that had waited was last released
	emptyFrom time.Time // since when no reading has shown more than others take anyway; zero: nothing waits
}

// Asked notes whether anything waits for the account now. It is called before anything is granted.
func (l *supply) Asked(now time.Time, waiting bool) {
	w := &l.wait
	unitsLeft := l.last != nil && l.last.Header.Remaining > l.margin(now)
	switch {
	case !waiting:
		w.since, w.emptyFrom = time.Time{}, time.Time{}
	case w.since.IsZero():
		w.since, w.emptyFrom = now, now
	case unitsLeft || l.unseenUntil.After(w.emptyFrom):
		w.emptyFrom = now
	}
}

// Granted notes that something that had waited was released.
func (l *supply) Granted(now time.Time) { l.wait.grantedAt = now }

// GrantedAt returns when something that had waited was last released. Zero: never.
func (l *supply) GrantedAt() time.Time { return l.wait.grantedAt }

// stuckSince returns since when something waits and nothing was released.
func (w wait) stuckSince() time.Time { return Later(w.since, w.grantedAt) }

// patient reports whether the margin for others is kept, because nobody has waited for long.
func (l *supply) patient(now time.Time) bool {
	return l.wait.since.IsZero() || now.Sub(l.wait.stuckSince()) < firstRefusal
}

// waitedForLong reports whether one pod may start with units that are kept for ungated pulls. Some of those may be in
// back-off, and that takes hours if there are many. Without Pace the waiting pod would have asked by now.
func (l *supply) waitedForLong(now time.Time) bool {
	return !l.wait.since.IsZero() && now.Sub(l.wait.stuckSince()) >= longestBackOff
}

// Overdue returns when so many units should have come back for the pod that waits. Zero: nothing waits, or others
// take less than half of what comes back.
func (l *supply) Overdue(units core.Units) time.Time {
	if l.wait.since.IsZero() || l.others.perSecond(l.Window())*l.Refill().Seconds() < 0.5 {
		return time.Time{}
	}
	return l.wait.stuckSince().Add(max(firstRefusal, time.Duration(units)*l.Refill()))
}

// Contested reports whether others have taken every unit as soon as it came back, for more than a window. No reading
// shows such units, so only a pod that tries may get one.
func (l *supply) Contested(now time.Time) bool {
	readingOK := l.settings.Fixed == nil && l.usable && l.Grade(now) == GradeOK
	if !readingOK || l.Window() <= 0 || l.wait.emptyFrom.IsZero() {
		return false
	}
	empty := now.Sub(l.wait.emptyFrom) >= l.Window()*5/4
	return empty && now.Sub(l.LastSent()) <= l.longGap()
}

// An account is hopeless if more is asked for than it gives in each of flowSteps steps in a row. A rollout does not
// make it so, however large it is: it asks for its units in one step or two, and then waits for them. It ends after
// flowEnds steps in a row in which demand does not exceed supply. A step lasts a window, because only a whole window
// shows what the account gives, and at least minFlowStep.
const (
	flowSteps   = 6
	flowEnds    = 2
	minFlowStep = 100 * time.Second
)

// flow compares what is asked of an account with what it gives.
type flow struct {
	steps []flowStep // the last complete ones, oldest first
	// stepBegan is when the current step began. wantedThen is what was waiting or under way at that time, spentThen
	// what had been spent in all.
	stepBegan     time.Time
	wantedThen    core.Units
	spentThen     core.Units
	hopelessSince time.Time // zero: it is not hopeless
}

type flowStep struct {
	took         time.Duration
	asked, given float64    // units that were asked for, and that the account could give
	wanted       core.Units // what was waiting or under way when the step began
}

func (s flowStep) demandExceedsSupply() bool { return s.asked > s.given }

func (s flowStep) supplyIsEnough() bool { return !s.demandExceedsSupply() }

// Flow is what is asked of the account and what it gives in an hour, and how long we watched to know that.
type Flow struct {
	AskedPerHour float64       `json:"askedPerHour,omitempty"`
	GivenPerHour float64       `json:"givenPerHour,omitempty"`
	Over         time.Duration `json:"over,omitempty"`
	// Hopeless is since when more is asked for than waiting can bring. Zero: it is not.
	Hopeless time.Time `json:"hopeless,omitzero"`
}

// Watch takes in what all held pods may cost. It is called at least every few seconds while something waits for the
// account.
func (l *supply) Watch(now time.Time, held core.Units) {
	f, length := &l.flow, max(l.Window(), minFlowStep)
	if l.Window() <= 0 || l.Unlimited(now) || l.Opened(now) {
		*f = flow{}
		return
	}
	wanted, took := held+l.sums.open, now.Sub(f.stepBegan)
	switch {
	case f.stepBegan.IsZero(), took >= 2*length: // nothing was asked for in between
		*f = flow{hopelessSince: f.hopelessSince}
	case took < length:
		return
	default:
		f.steps = append(slices.Clip(f.steps), flowStep{ // copies of a ledger share the steps
			took: took, wanted: f.wantedThen, given: l.given(now, took),
			asked: float64(wanted - f.wantedThen + l.spentTotal - f.spentThen),
		})
		f.steps = f.steps[max(0, len(f.steps)-flowSteps):]
		f.judge(now, wanted, l.perWindow(l.countedHere(now)))
	}
	f.stepBegan, f.wantedThen, f.spentThen = now, wanted, l.spentTotal
}

// given returns what the account gives us in a span of time: what others leave of the limit, and at most our share.
func (l *supply) given(now time.Time, span time.Duration) float64 {
	windows := span.Seconds() / l.Window().Seconds()
	leftByOthers := float64(l.Limit())*windows - l.others.perSecond(l.Window())*span.Seconds()
	return max(0, min(leftByOthers, float64(l.perWindow(l.countedHere(now)))*windows))
}

// judge decides after each step whether the account is hopeless.
func (f *flow) judge(now time.Time, wanted, perWindow core.Units) {
	switch hopeless := !f.hopelessSince.IsZero(); {
	case !hopeless && f.grows(wanted, perWindow):
		f.hopelessSince = now
	case hopeless && f.calm():
		f.hopelessSince = time.Time{}
	}
}

// grows reports whether each step asked for too much, and what waits has grown and is more than a whole window
// brings.
func (f *flow) grows(wanted, perWindow core.Units) bool {
	if len(f.steps) != flowSteps || slices.ContainsFunc(f.steps, flowStep.supplyIsEnough) {
		return false
	}
	return wanted > max(perWindow, f.steps[0].wanted)
}

// calm reports whether supply was enough in each of the last steps.
func (f *flow) calm() bool {
	n := len(f.steps)
	return n >= flowEnds && !slices.ContainsFunc(f.steps[n-flowEnds:], flowStep.demandExceedsSupply)
}

// Hopeless reports whether more is asked of the account than waiting can bring.
func (l *supply) Hopeless() bool { return !l.flow.hopelessSince.IsZero() }

// Flow returns what is asked of the account and what it gives.
func (l *supply) Flow() Flow {
	sum := Flow{Hopeless: l.flow.hopelessSince}
	var asked, given float64
	for _, s := range l.flow.steps {
		sum.Over += s.took
		asked, given = asked+s.asked, given+s.given
	}
	if hours := sum.Over.Hours(); hours > 0 {
		sum.AskedPerHour, sum.GivenPerHour = hundredths(max(asked, 0)/hours), hundredths(given/hours)
	}
	return sum
}

// longGap returns how long a gap between two readings must be for units to come back and be taken again unseen.
func (l *supply) longGap() time.Duration { return max(l.Window()/4, maxLag) }

package quota

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// wait is how long pods have been waiting for the account.
type wait struct {
	since     time.Time // zero: nothing waits
	grantedAt time.Time // when something that had waited was last released
	emptyFrom time.Time // since when no probe result has shown more than others take anyway; zero: nothing waits
}

// stuckSince returns since when something waits and nothing was released.
func (w wait) stuckSince() time.Time { return Later(w.since, w.grantedAt) }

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
	// stepBegan is when the current step began. wantedThen is what was waiting or in flight at that time, spentThen
	// what had been spent in all.
	stepBegan     time.Time
	wantedThen    core.Units
	spentThen     core.Units
	hopelessSince time.Time // zero: it is not hopeless
}

type flowStep struct {
	took         time.Duration
	asked, given float64    // units that were asked for, and that the account could give
	wanted       core.Units // what was waiting or in flight when the step began
}

func (s flowStep) demandExceedsSupply() bool { return s.asked > s.given }

func (s flowStep) supplyIsEnough() bool { return !s.demandExceedsSupply() }

// updateHopeless decides after each step whether the account is hopeless.
func (f *flow) updateHopeless(now time.Time, wanted, perWindow core.Units) {
	switch hopeless := !f.hopelessSince.IsZero(); {
	case !hopeless && f.grows(wanted, perWindow):
		f.hopelessSince = now
	case hopeless && f.recovered():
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

// recovered reports whether supply was enough in each of the last steps.
func (f *flow) recovered() bool {
	n := len(f.steps)
	return n >= flowEnds && !slices.ContainsFunc(f.steps[n-flowEnds:], flowStep.demandExceedsSupply)
}

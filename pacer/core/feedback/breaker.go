// Package feedback tells what the failure of a pull means: whether a limit was met, whether the attempt may have been
// charged, and whether waiting helps. Its [Breaker] says when pulls may go on.
//
// What it does not do: it watches nothing and holds nothing. It reads what kubelets and runtimes write, which is
// hostile input.
package feedback

import (
	"cmp"
	"fmt"
	"time"

	"github.com/pullpace/pace/pacer/core/quota"
)

const (
	okAfter     = 3                // pulls in a row must succeed before a breaker closes
	maxPause    = 24 * time.Hour   // the longest pause that a restored state can cause
	minBackOff  = time.Second      // full jitter could otherwise make a back-off next to nothing
	closesAfter = 10 * time.Minute // a breaker that tries closes after so long without a failure
)

// The defaults of Settings and Threshold, and so of the fields of the API.
const (
	DefaultFailurePercent = 20
	DefaultResumeBelow    = 5
	DefaultMinPods        = 5
	DefaultWindow         = 2 * time.Minute
	DefaultBase           = 30 * time.Second
	DefaultMax            = 30 * time.Minute
)

// Breaker stops releases while pulls fail. When it opens, everything waits (Paused). When its back-off is over and a
// free HEAD was answered, one pod at a time may try (Trying). After three pulls in a row that succeeded it closes
// (OK). The zero value is closed. The current time and the random lot are arguments.
type Breaker struct {
	Kept
	failedAt time.Time // when the last failure was seen
	// answeredAt is when the last HEAD was sent that got a good answer. A bad answer resets it.
	answeredAt time.Time
	// notBefore is the time until which the registry asked us to wait. A HEAD can end a back-off early, but not this.
	notBefore time.Time
	// explained: a HEAD showed why pulls fail, because nothing was left or the registry did not answer that either.
	// Then the first good answer closes the breaker.
	explained bool
}

// Wait says how long a breaker stays open at least.
type Wait struct {
	Told time.Duration // what the registry asked for
	// Readable: a probe result will tell when there are units again. So after the first 429 there is no back-off.
	Readable bool
	// Base and Max bound the back-off. Lot, from 0 to 1, draws from it.
	Base, Max time.Duration
	Lot       float64
}

// Closed reports whether everything may pass.
func (b *Breaker) Closed() bool { return b.State == "" || b.State == OK }

// Open takes in a failure. It opens a closed breaker. If the breaker is open already, the failure is of a pod that
// started before, and nothing more is tried until another HEAD was answered.
func (b *Breaker) Open(now time.Time, c Cause, w Wait) {
	opens := b.Closed()
	if opens {
		b.Cause, b.Failed = c, 0
		b.Opened++
	}
	if opens || b.State == Trying && w.Told > 0 {
		b.State, b.Since = Paused, now
	}
	b.noteFailure(now, w.Told)
	waitsForReading := w.Readable && c.Class == Throttled
	if opens && !waitsForReading {
		b.Until = quota.Later(b.Until, now.Add(w.backoff(0)))
	}
}

// TryFailed takes in that the pod that tried has failed too. The next one waits longer.
func (b *Breaker) TryFailed(now time.Time, c Cause, w Wait) {
	b.Failed++
	b.Cause = c
	b.State, b.Since = Paused, now
	b.noteFailure(now, w.Told)
	b.Until = quota.Later(b.Until, now.Add(w.backoff(b.Failed-1)))
}

func (b *Breaker) noteFailure(now time.Time, told time.Duration) {
	b.Passed = 0
	b.failedAt = quota.Later(b.failedAt, now)
	if told > 0 {
		b.notBefore = quota.Later(b.notBefore, now.Add(told))
		b.Until = quota.Later(b.Until, b.notBefore)
	}
}

// backoff returns how long to wait after so many tries that failed: a random part of a time that doubles with each.
func (w Wait) backoff(failedTries int) time.Duration {
	longest := w.Base
	for ; failedTries > 0 && longest < w.Max; failedTries-- {
		longest *= 2
	}
	return max(min(minBackOff, w.Max), time.Duration(w.Lot*float64(min(longest, w.Max))))
}

// Heard takes in the answer to a HEAD. empty: it says that nothing is left of the limit. That explains a 429, so
// there is no need for a back-off: a probe result with units is enough.
func (b *Breaker) Heard(sent time.Time, good, empty bool) {
	if b.Closed() || !sent.After(b.failedAt) {
		return
	}
	switch {
	case empty && b.Cause.Class == Throttled:
		b.answeredAt, b.Until, b.explained = time.Time{}, b.notBefore, true
	case good && b.explained && !sent.Before(b.notBefore):
		b.Close(sent)
	case good:
		b.answeredAt = sent
	default:
		b.answeredAt = time.Time{}
		b.explained = b.explained || b.Cause.Class != Throttled
	}
}

// Cycle lets time pass. A paused breaker begins to try when its back-off is over and a HEAD was answered since the
// last failure. headsSent is false if there is no registry that we can ask; then the back-off is enough.
//
// A breaker that has tried for ten minutes without a failure closes. Perhaps nobody wants to pull, and a kubelet that
// does asks again after five minutes at most.
func (b *Breaker) Cycle(now time.Time, headsSent bool) {
	if b.Passed >= okAfter && !now.Before(b.notBefore) {
		b.Close(now)
	}
	if b.State == Trying && now.Sub(quota.Later(b.failedAt, b.Since)) >= closesAfter {
		b.Close(now)
	}
	if b.State == Paused && b.ready(now, headsSent) {
		b.State, b.Since = Trying, now
	}
}

// MayTry reports whether one more pod may start now, if none is trying.
func (b *Breaker) MayTry(now time.Time, headsSent bool) bool {
	return b.Closed() || b.State == Trying && b.ready(now, headsSent)
}

func (b *Breaker) ready(now time.Time, headsSent bool) bool {
	return !now.Before(b.Until) && (!headsSent || b.answeredSinceFailure())
}

func (b *Breaker) answeredSinceFailure() bool { return b.answeredAt.After(b.failedAt) }

// Succeed takes in a pull that succeeded. It must have begun after the breaker opened, or have failed before.
func (b *Breaker) Succeed(now time.Time) {
	if b.Closed() {
		return
	}
	if b.Passed++; b.Passed >= okAfter && !now.Before(b.notBefore) {
		b.Close(now)
	}
}

// WantsHead returns when a HEAD should be sent at the latest. Zero: none is needed.
func (b *Breaker) WantsHead() time.Time {
	if b.Closed() || b.answeredSinceFailure() {
		return time.Time{}
	}
	return quota.Later(b.Until, b.failedAt.Add(minBackOff))
}

// Before reports whether the last failure was seen before t.
func (b *Breaker) Before(t time.Time) bool { return b.failedAt.Before(t) }

// Close closes the breaker, because pulls succeed or a person says so.
func (b *Breaker) Close(now time.Time) {
	if !b.Closed() {
		*b = Breaker{Kept: Kept{State: OK, Since: now, Opened: b.Opened}}
	}
}

// View returns the breaker as people see it.
func (b *Breaker) View() View {
	view := b.Kept
	view.State, view.Passed = cmp.Or(view.State, OK), 0
	return view
}

// Export returns what must survive a restart. Nil: nothing.
func (b *Breaker) Export() *Kept {
	if b.Opened == 0 {
		return nil
	}
	return new(b.Kept)
}

// Restore takes an exported state back. A breaker that was trying pauses again, until a HEAD was answered. The state
// may be forged, so it can cause a pause of a day at most.
func (b *Breaker) Restore(now time.Time, k Kept) {
	*b = Breaker{}
	k.Since = quota.NoLaterThan(k.Since, now)
	k.Opened = max(k.Opened, 0)
	switch k.State {
	case OK:
		b.Kept = Kept{State: OK, Since: k.Since, Opened: k.Opened}
	case Paused, Trying:
		k.State, k.Failed, k.Passed = Paused, max(k.Failed, 0), min(max(k.Passed, 0), okAfter-1)
		k.Until = quota.NoLaterThan(k.Until, now.Add(maxPause))
		b.Kept, b.failedAt = k, now // answers from before the restart do not count
	}
}

// Explain notes that nothing was left when pulls were refused. After a restart the last probe result tells that.
func (b *Breaker) Explain() { b.explained = !b.Closed() && b.Cause.Class == Throttled }

// State says what a Breaker lets pass. People read these words; metrics say closed, open and half-open.
type State string

// The states.
const (
	OK     State = "ok"         // closed
	Paused State = "paused"     // open
	Trying State = "trying one" // half-open
)

// Settings are the rules for the breaker of an account. A field that is zero means its default.
type Settings struct {
	// FailurePercent is how many percent of the pods must fail to pull until the breaker opens. Default 20.
	FailurePercent int `json:"failurePercent,omitempty"`
	// Base is the first back-off. It doubles up to Max. Defaults: 30 s and 30 min.
	Base time.Duration `json:"base,omitempty"`
	Max  time.Duration `json:"max,omitempty"`
}

// WithDefaults returns the settings with defaults for what is not set.
func (s Settings) WithDefaults() Settings {
	s.FailurePercent = cmp.Or(max(s.FailurePercent, 0), DefaultFailurePercent)
	s.Max = cmp.Or(max(s.Max, 0), DefaultMax)
	s.Base = cmp.Or(max(s.Base, 0), min(DefaultBase, s.Max))
	return s
}

// Cause is why a breaker opened.
type Cause struct {
	Class Class `json:"class,omitempty"`
	Kind  Kind  `json:"kind,omitempty"`
	// Failed of Pods failed within the window, if a rate opened the breaker. Zero: one failure was enough.
	Failed int  `json:"failed,omitempty"`
	Pods   int  `json:"pods,omitempty"`
	Head   bool `json:"head,omitempty"` // the HEAD of a probe failed, and no pull
	// Shown is what the evidence showed, and Remedy who can act. Empty: that is not known any more; see [Cause.Explain].
	// They are for people, and in no trace.
	Shown  string `json:"-"`
	Remedy string `json:"-"`
}

// CauseOf returns the cause that evidence shows.
func CauseOf(e Evidence, f Fault) Cause {
	return Cause{Class: e.Class, Kind: e.Kind, Shown: e.Tell(f), Remedy: f.Remedy}
}

// Counted returns the cause with how many pods failed, as a rate counted them.
func (c Cause) Counted(rate Cause) Cause {
	if c.Class == rate.Class {
		rate.Kind, rate.Shown, rate.Remedy = c.Kind, c.Shown, c.Remedy
	}
	return rate
}

// Sentence is String with what the evidence shows and who can act. A throttle needs nobody.
func (c Cause) Sentence() string {
	if c.Shown == "" || c.Class == Throttled {
		return c.String()
	}
	return c.String() + ". " + c.Shown + ". What to do: " + c.Remedy
}

// Explain says what is wrong, and who can act. After a restart only the class tells.
func (c Cause) Explain() (shown, remedy string) {
	info := c.Class.Info()
	return cmp.Or(c.Shown, info.Text), cmp.Or(c.Remedy, info.Remedy)
}

// String describes the cause to people.
func (c Cause) String() string {
	switch {
	case c.Class == "":
		return ""
	case c.Pods > 0:
		return fmt.Sprintf("pulls fail (%s), starting with %d of %d pods", c.Class.Label(), c.Failed, c.Pods)
	case c.Head:
		return "a probe was throttled (429)"
	case c.Class == Throttled:
		return "a pull was throttled (429)"
	}
	return fmt.Sprintf("a pull failed (%s)", c.Class.Label())
}

// Kept is the part of a breaker that must survive a restart.
type Kept struct {
	State State `json:"state"`
	Cause Cause `json:"cause,omitzero"`
	// Since is when it came into this state. Zero: it never was in another. Until is when one pod may try at the
	// earliest. Zero: as soon as a probe result shows units.
	Since time.Time `json:"since,omitzero"`
	Until time.Time `json:"until,omitzero"`
	// Opened counts how often it has opened, Failed the tries in a row that failed, Passed the pulls in a row that
	// succeeded since it opened.
	Opened int `json:"opened,omitempty"`
	Failed int `json:"failed,omitempty"`
	Passed int `json:"passed,omitempty"`
}

// View is a breaker as people see it. Its Passed is zero.
type View = Kept

package intake

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/plan"
)

const (
	// FirstAnswerWithin is how long the gate waits for a cycle before it answers. So a step for which there are units
	// goes on at the first question.
	FirstAnswerWithin = 700 * time.Millisecond
	// QuestionTTL is how long a question counts after it was last asked, and how long a released step blocks units
	// after the last sign of its pods. It bounds what a lost caller can keep.
	QuestionTTL = 5 * time.Minute
)

// Claim is a step of a Rollout that waits at its gate, or that was released and whose pods are not all there yet.
// Stand-ins count for the missing pods until they come. So what was released is never forgotten, and never counted
// twice.
type Claim[S comparable] struct {
	Step     S
	StandIns int
	// Since is when it began to wait, Until when that must end.
	Since, Until time.Time
	// Released is when it was released, and Reason why. Zero: it is held.
	Released time.Time
	Reason   core.Reason
	// Heard is when the last of its pods came or went. Idle: that was so long ago that missing pods no longer block
	// others.
	Heard time.Time
	Idle  bool
}

// Held reports whether the step waits at its gate.
func (c *Claim[S]) Held() bool { return c.Released.IsZero() }

// Progress is how far a Rollout is with a step.
type Progress struct {
	// Underway: it rolls out the revision of the step. Waits: it is at the step. Behind: it has passed the step that
	// makes the pods for which the gate opens.
	Underway, Waits, Behind bool
	// Opens is how many pods of the revision there may be after the gate, Live how many there are.
	Opens, Live int
}

// Steps are the claims of a cluster, the oldest first.
type Steps[S comparable] struct {
	Claims []*Claim[S]
	// Progress looks at the Rollout of a step.
	Progress func(S) Progress
	// Stand is called when stand-in i of a claim comes or goes: whether it was there, and whether it is from now on.
	Stand func(now time.Time, c *Claim[S], i int, before, after bool)
}

// Of returns the claim of a step, or nil.
func (b *Steps[S]) Of(s S) *Claim[S] {
	if i := slices.IndexFunc(b.Claims, func(c *Claim[S]) bool { return c.Step == s }); i >= 0 {
		return b.Claims[i]
	}
	return nil
}

// Add adds a claim, unless its Rollout no longer needs it. It reports whether pods of the step are still to come.
func (b *Steps[S]) Add(now time.Time, c *Claim[S]) bool {
	c.Heard = now
	b.Claims = append(b.Claims, c)
	b.update(now, c, true)
	return c.StandIns > 0
}

// Check updates the claims of some steps after their Rollouts have changed.
func (b *Steps[S]) Check(now time.Time, changed func(S) bool) {
	for _, c := range slices.Clone(b.Claims) {
		if changed(c.Step) {
			b.update(now, c, false)
		}
	}
}

// update sets how many stand-ins a claim has, or drops it if nobody needs it any more. refresh: Stand is also called
// for stand-ins that stay.
func (b *Steps[S]) update(now time.Time, c *Claim[S], refresh bool) {
	p := b.Progress(c.Step)
	if !c.needed(p) {
		b.Drop(now, c)
		return
	}
	b.resize(now, c, plan.StandIns(p.Opens, p.Live), refresh)
}

// needed reports whether the Rollout still needs a claim: while it waits at the step, or, after the release, until
// the step that makes the pods is over.
func (c *Claim[S]) needed(p Progress) bool {
	if c.Held() {
		return p.Underway && p.Waits
	}
	return p.Underway && !p.Behind
}

func (b *Steps[S]) resize(now time.Time, c *Claim[S], standIns int, refresh bool) {
	previous := c.StandIns
	if c.StandIns = standIns; previous != standIns {
		c.Heard = now
	}
	for i := range max(previous, standIns) {
		if before, after := i < previous, i < standIns; refresh || before != after {
			b.Stand(now, c, i, before, after)
		}
	}
}

// Drop forgets a claim.
func (b *Steps[S]) Drop(now time.Time, c *Claim[S]) {
	b.resize(now, c, 0, false)
	b.Claims = slices.DeleteFunc(b.Claims, func(other *Claim[S]) bool { return other == c })
}

// Go notes that a step was released.
func (b *Steps[S]) Go(now time.Time, c *Claim[S], releasedAt time.Time, reason core.Reason) {
	c.Released, c.Heard, c.Reason = releasedAt, now, reason
	b.update(now, c, true)
}

// End notes that nobody waits at a step any more. If it was released, its missing pods no longer block others, and
// count when they come.
func (b *Steps[S]) End(now time.Time, c *Claim[S]) {
	if c.Held() {
		b.Drop(now, c)
	} else if !c.Idle {
		c.Idle = true
		b.update(now, c, true)
	}
}

// Quiet returns the released claims whose pods gave no sign for a while. Whoever asked for them may be lost.
func (b *Steps[S]) Quiet(now time.Time, silence time.Duration) []*Claim[S] {
	return slices.DeleteFunc(slices.Clone(b.Claims), func(c *Claim[S]) bool { return c.Held() || c.Idle || now.Sub(c.Heard) <= silence })
}

// ReleaseOf returns when the step was released that a pod belongs to. madeAt is when the pod was created, and belongs
// tells for each step whether the pod may be of it. Zero: it belongs to none.
func (b *Steps[S]) ReleaseOf(madeAt time.Time, belongs func(S) bool) time.Time {
	for _, c := range b.Claims {
		if !c.Held() && belongs(c.Step) && !madeAt.Before(c.Released) {
			return c.Released
		}
	}
	return time.Time{}
}

package pullfirst

import (
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

// history is a rollout to which anything may happen.
type history struct {
	t       *rapid.T
	rollout Rollout
	now     time.Time
	// failing has, for each hold, whether its last pull that ended has failed, and a pre-pull has been possible ever since.
	failing []bool
}

const maxHold = time.Hour

func drawHistory(t *rapid.T) *history {
	h := &history{t: t, now: began, rollout: Rollout{Together: rapid.Bool().Draw(t, "together"), Unasked: rapid.IntRange(0, 1).Draw(t, "unasked")}}
	isAgent := !h.rollout.Together && rapid.Bool().Draw(t, "network agent")
	for range rapid.IntRange(1, 4).Draw(t, "pods") {
		risk := rapid.SampledFrom([]Risk{Always, ImageMissing, RegistryFails, QuotaShort}).Draw(t, "risk")
		h.rollout.Holds = append(h.rollout.Holds, Begin(Terms{Risk: risk, Since: began, Until: began.Add(maxHold), NetworkAgent: isAgent}))
		h.failing = append(h.failing, false)
	}
	return h
}

// disturb gives the holds random facts for a while, and calls check for each hold that is released.
func (h *history) disturb(pulls []PrePull, check func(released Hold, rolloutFails bool)) {
	for range rapid.IntRange(0, 30).Draw(h.t, "steps") {
		h.now = h.now.Add(rapid.SampledFrom([]time.Duration{0, time.Second, time.Minute, 3 * maxHold}).Draw(h.t, "pause"))
		for i := range h.rollout.Holds {
			facts := &h.rollout.Holds[i].Facts
			facts.Probed = rapid.Bool().Draw(h.t, "probed")
			facts.Probe = rapid.SampledFrom([]Risk{"", ImageMissing, RegistryFails, QuotaShort}).Draw(h.t, "probe")
			before := facts.PrePull
			facts.PrePull = rapid.SampledFrom(pulls).Draw(h.t, "pre-pull")
			neverStarts := facts.PrePull == before && (before == Created || before == Unresolved)
			h.failing[i] = facts.PrePull == Failed || h.failing[i] && !neverStarts && !slices.Contains([]PrePull{Succeeded, Skipped, NoNode}, facts.PrePull)
		}
		h.step(check)
	}
}

// step makes one transition, and returns when the next is due.
func (h *history) step(check func(released Hold, rolloutFails bool)) (recheckAt time.Time) {
	fails := slices.Contains(h.failing, true)
	h.rollout.Holds, recheckAt = h.rollout.Next(h.now)
	for i, hold := range slices.Backward(h.rollout.Holds) {
		if hold.State() == Released {
			check(hold, fails)
			h.rollout.Holds = slices.Delete(h.rollout.Holds, i, i+1)
			h.failing = slices.Delete(h.failing, i, i+1)
		}
	}
	return recheckAt
}

// anyPrePull has failures twice, so that long histories are common.
func anyPrePull() []PrePull {
	return []PrePull{Failed, Unresolved, InQueue, Created, Running, RateLimited, Failed, Succeeded, Skipped, NoNode}
}

func TestNoHoldEndsWhileAPrePullFails(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		h := drawHistory(t)
		h.disturb(anyPrePull(), func(released Hold, rolloutFails bool) {
			hasImages := released.Facts.PrePull == Succeeded
			if rolloutFails && (h.rollout.Together || !hasImages) {
				t.Fatalf("released while a pre-pull fails: %+v", released)
			}
			if released.Reason() == core.HoldExpired && h.now.Before(began.Add(maxHold)) {
				t.Fatalf("expired before maxHold: %+v", released)
			}
		})
		// An override is the way out of every state.
		for i := range h.rollout.Holds {
			h.rollout.Holds[i].Facts.EndedAs = core.Override
		}
		if h.step(func(Hold, bool) {}); len(h.rollout.Holds) > 0 {
			t.Fatalf("held after an override: %+v", h.rollout.Holds)
		}
	})
}

// Without Pace, a release ends once its images can be pulled. No faithful pre-pull fails from then on, but each may be impossible,
// and probes may be wrong or get no answer. Time passes only as far as the holds ask for.
func TestAReleaseThatEndsWithoutPaceEndsWithIt(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		h := drawHistory(t)
		ignore := func(Hold, bool) {}
		h.disturb(anyPrePull(), ignore)
		// A pod that never starts takes TriesWithin to be given up, and the deadline that it had suspended ends as much later.
		latest := quota.Later(began.Add(maxHold), h.now.Add(2*TriesWithin))
		for i := range h.rollout.Holds {
			h.rollout.Holds[i].Facts.PrePull = rapid.SampledFrom([]PrePull{Succeeded, Skipped, NoNode, Created, Unresolved}).Draw(t, "last pre-pull")
		}
		for next := h.step(ignore); len(h.rollout.Holds) > 0; next = h.step(ignore) {
			if slices.ContainsFunc(h.rollout.Holds, func(hold Hold) bool { return hold.State() == Retrying }) {
				continue // the next pod is rejected at once
			}
			if next.IsZero() || next.After(latest) {
				t.Fatalf("held at %v, with the next look at %v: %+v", h.now, next, h.rollout.Holds)
			}
			h.now = next
		}
	})
}

func TestASoundReleaseWithoutAPrePullGoesOnAtOnce(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		h := drawHistory(t)
		h.rollout.Unasked = 0
		h.disturb([]PrePull{Unresolved, InQueue, Created}, func(Hold, bool) {})
		for i := range h.rollout.Holds {
			h.rollout.Holds[i].Facts = Facts{PrePull: rapid.SampledFrom([]PrePull{Skipped, NoNode}).Draw(t, "last pre-pull"), Probed: true}
		}
		if h.step(func(Hold, bool) {}); len(h.rollout.Holds) > 0 {
			t.Fatalf("still held: %+v", h.rollout.Holds)
		}
	})
}

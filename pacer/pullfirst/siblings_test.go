package pullfirst

import (
	"testing"

	"github.com/pullpace/pace/pacer/core"
)

func TestWhoWaitsForASibling(t *testing.T) {
	t.Parallel()
	now := began.Add(maxHold)
	for name, tc := range map[string]struct {
		edit func(*Rollout)
		want State
	}{
		"a late rollout":           {func(*Rollout) {}, AwaitsSibling},
		"one beside a late one":    {func(r *Rollout) { r.Late, r.Siblings[0].Late = false, true }, AwaitsSibling},
		"one whose deadline ended": {func(r *Rollout) { r.Holds[0].Facts.PrePull = RateLimited }, AwaitsSibling},
		"two sound ones":           {func(r *Rollout) { r.Late = false }, Released},
		"the sibling stays down":   {func(r *Rollout) { r.Siblings[0].ReleasedAt = now.Add(-RestartsWithin) }, Released},
		"an override":              {func(r *Rollout) { r.Holds[0].Facts.EndedAs = core.Override }, Released},
		"a network agent":          {func(r *Rollout) { r.Holds[0].Terms.NetworkAgent = true }, Released},
	} {
		h := Begin(Terms{Risk: Always, Since: began, Until: now})
		h.Facts.PrePull = Succeeded
		r := Rollout{Holds: []Hold{h}, Late: true, Siblings: []Sibling{{ReleasedAt: now}}}
		tc.edit(&r)
		holds, recheckAt := r.Next(now)
		if got := holds[0].State(); got != tc.want {
			t.Errorf("%s: %s, want %s", name, got, tc.want)
		}
		// The webhook lets a deletion pass soon after the deadline, whatever the state is.
		if end := now.Add(RestartsWithin); tc.want == AwaitsSibling && (!recheckAt.Equal(end) || holds[0].Terms.Until.Before(end)) {
			t.Errorf("%s: the next look is at %v and the deadline at %v, want both at %v", name, recheckAt, holds[0].Terms.Until, end)
		}
	}
}

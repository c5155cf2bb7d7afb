package intake

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/pullpace/pace/pacer/core"
)

// The test plays a Rollout with one step at random: its pods come and go, somebody asks about it, it is released and
// left. At any moment live pods and stand-ins together are as many as the gate opens, as long as the step is needed.
// After that there are no stand-ins.
func TestWhatAStepOpensIsBookedOnce(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		now, standing := time.Unix(0, 0), map[int]bool{}
		progress := Progress{Underway: true, Waits: true, Opens: 5}
		steps := &Steps[string]{Progress: func(string) Progress { return progress }}
		steps.Stand = func(_ time.Time, c *Claim[string], i int, before, after bool) {
			if standing[i] != before {
				t.Fatalf("stand-in %d was there: %v, and is told to have been: %v", i, standing[i], before)
			}
			if delete(standing, i); after {
				standing[i] = true
			}
		}
		t.Repeat(map[string]func(*rapid.T){
			"ask": func(*rapid.T) {
				if steps.Of("step") == nil && progress.Waits {
					steps.Add(now, &Claim[string]{Step: "step", Since: now})
				}
			},
			"let go": func(*rapid.T) {
				if c := steps.Of("step"); c != nil && c.Held() {
					steps.Go(now, c, now, core.Budget)
				}
			},
			"a pod comes or goes": func(t *rapid.T) { progress.Live = rapid.IntRange(0, 7).Draw(t, "live") },
			"it is scaled":        func(t *rapid.T) { progress.Opens = rapid.IntRange(0, 7).Draw(t, "opens") },
			"it goes on":          func(*rapid.T) { progress.Waits = false },
			"its pods are made":   func(*rapid.T) { progress.Waits, progress.Behind = false, true },
			"nobody asks": func(*rapid.T) {
				now = now.Add(QuestionTTL + 1)
				for _, c := range steps.Quiet(now, QuestionTTL) {
					steps.End(now, c)
				}
			},
			"": func(t *rapid.T) {
				steps.Check(now, func(string) bool { return true })
				want, c := 0, steps.Of("step")
				if c != nil {
					want = max(0, progress.Opens-progress.Live)
				}
				if len(standing) != want {
					t.Fatalf("%d pods stand in beside %d that live, want %d: the gate opens %d", len(standing), progress.Live, want, progress.Opens)
				}
				if c == nil {
					return
				}
				needed := !progress.Behind
				if c.Held() {
					needed = progress.Waits
				}
				if !needed {
					t.Fatalf("the claim %+v is left of a step that is behind", c)
				}
			},
		})
	})
}

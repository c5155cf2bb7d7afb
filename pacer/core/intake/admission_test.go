package intake_test

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/core/plan"
)

// TestReplicasTogetherNeverOverspend draws bursts of pods at nine replicas. Each learns of the books late, and every pod
// costs as much as it may. No unit comes back.
func TestReplicasTogetherNeverOverspend(t *testing.T) {
	t.Parallel()
	const replicas, limit = 9, core.Units(300)
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 1))
		var started []time.Time // each costs 2 units
		spentAt := func(at time.Time) (spent core.Units) {
			for _, s := range started {
				if !s.After(at) {
					spent += 2
				}
			}
			return spent
		}
		var all [replicas]intake.Passes[string]
		for now := start; now.Before(start.Add(5 * time.Minute)); now = now.Add(time.Duration(r.IntN(2000)) * time.Millisecond) {
			i := r.IntN(replicas)
			if r.IntN(3) == 0 { // news arrives: a heartbeat, and a status that is up to 5 s older
				beat := now.Add(-time.Duration(r.IntN(3000)) * time.Millisecond)
				books := beat.Add(-time.Duration(r.IntN(5000)) * time.Millisecond)
				all[i].Offer("hub", max(0, plan.Headroom(limit-spentAt(books), limit)))
				all[i].Booked(beat.Add(-intake.BookedWithin))
			}
			for range r.IntN(50) {
				if all[i].Start(now, 1, []intake.Need[string]{{Payer: "hub", Units: 2}}) {
					started = append(started, now)
				}
			}
		}
		if spent := spentAt(start.Add(time.Hour)); spent > limit || spent < limit/10 {
			t.Fatalf("seed %d: pods that passed cost %d units of %d, want a tenth at least and no more than there are", seed, spent, limit)
		}
	}
}

package identify

import (
	"fmt"
	"testing"
	"time"

	"github.com/pullpace/pace/simulate/kernel"
	"github.com/pullpace/pace/simulate/limiter"
)

const (
	limit  = 100
	window = 6 * time.Hour
	poll   = time.Minute
	burst  = 30
	sure   = 0.99
)

// found runs an account that is full, gets a burst of 30 units at 30 s, is read at regular times, and is used by others
// at random. It returns when the filter was sure of a rule for good, and which one.
func found(t *testing.T, c limiter.Config, poll time.Duration, perWindow float64, seed uint64) (time.Duration, limiter.Type) {
	t.Helper()
	f, err := newFilter(limit, window, poll)
	if err != nil {
		t.Fatal(err)
	}
	truth, err := limiter.New(c)
	if err != nil {
		t.Fatal(err)
	}
	streams := kernel.Streams{Seed: seed}
	others := streams.Stream(0, "others")
	next := kernel.Never
	gap := kernel.Exponential(time.Duration(float64(window) / max(perWindow, 1)))
	if perWindow > 0 {
		next = kernel.Time(gap.Draw(&others))
	}
	known, rule := time.Duration(-1), limiter.Type("")
	for elapsed := time.Duration(0); elapsed <= window+2*poll; elapsed += poll {
		now := kernel.Time(elapsed)
		if elapsed == poll {
			f.Pulled(kernel.Time(30*time.Second), burst)
			truth.Charge(kernel.Time(30*time.Second), burst)
		}
		for ; next <= now; next = next.Add(gap.Draw(&others)) {
			if truth.Allows(next, 1) {
				truth.Charge(next, 1)
			}
		}
		f.Read(now, max(0, truth.Remaining(now)))
		switch best := f.Odds()[0]; {
		case best.Share <= sure:
			known = -1
		case best.Rule != rule || known < 0:
			known, rule = elapsed, best.Rule
		}
	}
	return known, rule
}

// configs returns the four rules. Their windows do not end at the time of a reading.
func configs() map[limiter.Type]limiter.Config {
	return map[limiter.Type]limiter.Config{
		limiter.RollingLog:     {Type: limiter.RollingLog, Limit: limit, Window: window},
		limiter.TokenBucket:    {Type: limiter.TokenBucket, Limit: limit, Refill: limit, Every: window},
		limiter.FixedWindow:    {Type: limiter.FixedWindow, Limit: limit, Window: window, Phase: 209*time.Minute + 20*time.Second},
		limiter.SlidingCounter: {Type: limiter.SlidingCounter, Limit: limit, Window: window, Phase: 50*time.Minute + 20*time.Second},
	}
}

// With a limit of 100 in six hours a bucket gets a unit every 216 s. The other rules do not expect it, which counts 3
// nats for each reading: after ten minutes they are out. A rolling log gives back all 30 units one window after the
// burst, and the first reading after that shows it. Fixed windows do so when a window ends. A sliding counter gives back
// a unit every 12 min after the end of a window. The first of these excludes rolling and fixed windows, and the time
// before it excludes the bucket.
func TestTheRuleIsFoundByWhatComesBack(t *testing.T) {
	t.Parallel()
	longest := map[limiter.Type]time.Duration{
		limiter.TokenBucket:    10 * time.Minute,
		limiter.RollingLog:     window + poll,
		limiter.FixedWindow:    210 * time.Minute,
		limiter.SlidingCounter: window + poll,
	}
	for rule, c := range configs() {
		t.Run(string(rule), func(t *testing.T) {
			t.Parallel()
			foundAt, got := found(t, c, poll, 0, 1)
			t.Logf("known after %v", foundAt)
			if got != rule || foundAt < 0 || foundAt > longest[rule] {
				t.Errorf("took it for %s after %v, want %s within %v", got, foundAt, rule, longest[rule])
			}
		})
	}
}

// Others take 10 or 50 units a window at random and hide some of what comes back. The filter must still not become sure
// of a wrong rule. In 480 measured runs it was right 478 times, so one of 10 may be wrong here.
func TestOthersDoNotMisleadForLong(t *testing.T) {
	t.Parallel()
	const seeds = 10
	for rule, c := range configs() {
		for _, others := range []float64{10, 50} {
			t.Run(fmt.Sprintf("%s/%v", rule, others), func(t *testing.T) {
				t.Parallel()
				right := 0
				for seed := range uint64(seeds) {
					if _, got := found(t, c, 5*poll, others, seed+1); got == rule {
						right++
					}
				}
				if right < seeds-1 {
					t.Errorf("%d of %d runs end with the right rule", right, seeds)
				}
			})
		}
	}
}

func TestWhatStatesNoWindowCannotBeIdentified(t *testing.T) {
	t.Parallel()
	if _, err := newFilter(100, 0, poll); err == nil {
		t.Error("a filter for a limit without a window")
	}
}

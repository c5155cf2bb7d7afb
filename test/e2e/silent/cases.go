//go:build linux

package silent

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pullpace/pace/test/distribution"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

const (
	nodes    = 8
	services = 4
	replicas = 8
	// smallLayer is the size of a layer whose download takes no time worth measuring.
	smallLayer = 64 << 10
	// scaledWithin is how soon a scale-up must be complete while the registry is down. Pace exceeds a sound spread only
	// once pulls have failed for 75 s, and learns that from the kubelet's next attempt, at about 95 s.
	scaledWithin = 2 * time.Minute
	// aloneFor is how long the scale-up without Pace is watched. It never completes, so a longer time shows nothing more.
	aloneFor = 45 * time.Second
)

// Plans returns the suite.
func Plans() []stage.Plan {
	const patience = 12 * time.Minute
	return stage.Setup{Machines: nodes, DiscoversRegistries: true}.Alone("Pace discovers its registry, and it uses all nodes",
		stage.Case{Name: "throttled", Run: throttled, Patience: patience}.OnlyMeasured(),
		stage.Case{Name: "own-registry", Run: ownRegistry, Patience: patience}.Measured(),
		stage.Case{Name: "outage", Run: outage, Patience: patience}.Measured(),
		stage.Case{Name: "narrow-link", Run: narrowLink, Patience: patience}.Measured(),
	)
}

// throttled releases new images of all services under a rate limit.
func throttled(ctx context.Context, lab *stage.Lab, r *suite.Report) error {
	return compareThrottled(ctx, lab, r, func(_ *scene, releases func() error) error { return releases() })
}

// compareThrottled measures releases under a rate limit. Pace learns the limit in the first release, and knows it in the
// second. Kubernetes alone learns nothing, so one release without Pace is the baseline for both. around runs the
// releases with Pace. A test only has both of these end.
func compareThrottled(ctx context.Context, lab *stage.Lab, r *suite.Report, around func(s *scene, releases func() error) error) error {
	var alone, first, second result
	firstRelease := func(s *scene, key string) (result, error) {
		if err := s.deploy(ctx, services, replicas); err != nil {
			return result{}, err
		}
		if s.Options.NotPaced {
			// Starting 32 pods takes a while on a busy machine. This figure shows how much of each duration that is.
			if _, err := s.release(ctx, "unlimited", smallLayer); err != nil {
				return result{}, err
			}
		}
		if err := s.registry.Throttle(); err != nil {
			return result{}, err
		}
		return s.release(ctx, key, smallLayer)
	}
	if lab.IsBenchmark {
		err := withoutPace(ctx, lab, r, func(s *scene) (err error) {
			alone, err = firstRelease(s, "alone")
			return err
		})
		if err != nil {
			return err
		}
		if alone.Throttled == 0 {
			return errors.New("the registry throttled no pull without Pace, so there is nothing to compare")
		}
	}
	releases := func(s *scene) (err error) {
		if first, err = firstRelease(s, "first"); err != nil {
			return err
		}
		// The baseline began with a full burst too.
		if err := stage.Pass(ctx, distribution.Refill); err != nil {
			return err
		}
		if second, err = s.release(ctx, "second", smallLayer); err != nil || !lab.IsBenchmark {
			return err
		}
		r.Miss(errors.Join(
			// Time is lost in the back-off after a 429, so those are bounded. Pulls are not: the proxy serves another every 3 s,
			// and Pace uses them to spread pods. That makes 14 in 27 s, and 24 in 57 s on a busy machine.
			checkFraction("the duration of the first release", first.last, alone.last, 1, 1),
			checkFraction("the duration of the second release", second.last, alone.last, 1, 1),
			checkFraction("the number of 429s in the first release", first.Throttled, alone.Throttled, 1, 2),
			checkFraction("the number of 429s in the second release", second.Throttled, alone.Throttled, 1, 10),
		))
		return nil
	}
	return withPace(ctx, lab, r, func(s *scene) error {
		return around(s, func() error { return releases(s) })
	})
}

// outage scales a service from 2 to 8 pods while the registry answers 503. Only two nodes have the image.
func outage(ctx context.Context, lab *stage.Lab, r *suite.Report) error {
	scaleUp := func(s *scene, key string, patience time.Duration) (result, error) {
		if err := s.deploy(ctx, 1, 2); err != nil {
			return result{}, err
		}
		if err := s.registry.Fail(); err != nil {
			return result{}, err
		}
		limited, cancel := context.WithTimeout(ctx, patience)
		defer cancel()
		return s.measure(limited, key, func(string) string { return fmt.Sprintf(`{"spec":{"replicas":%d}}`, replicas) })
	}
	err := withoutPace(ctx, lab, r, func(s *scene) error {
		alone, err := scaleUp(s, "alone", aloneFor)
		switch {
		case err == nil:
			return errors.New("the scale-up was complete without Pace, so there is nothing to compare")
		case errors.Is(err, context.DeadlineExceeded) && alone.Unavailable > 0:
			return nil
		}
		return err
	})
	if err != nil {
		return err
	}
	return withPace(ctx, lab, r, func(s *scene) error {
		// A scale-up that is merely late misses the benchmark's bound, and does not fail the test.
		paced, err := scaleUp(s, "paced", scaledWithin+time.Minute)
		if err == nil && paced.last > scaledWithin {
			r.Miss(fmt.Errorf("the scale-up took %s, want at most %s", paced.last, scaledWithin))
		}
		return err
	})
}

// narrowLink releases new images of all services through a shared link. 32 pulls of 8 MiB at 15 Mbit/s need 143 s.
//
// A rolling update starts half of the pods at once, before any stall can be seen, so the first release with Pace gains less than
// the second. There a sound spread needs 16 to 20 of the 32 pulls. A test only has the first release end.
func narrowLink(ctx context.Context, lab *stage.Lab, r *suite.Report) error {
	const layer, megabitsPerSecond = 8 << 20, 15
	firstRelease := func(s *scene, key string) (result, error) {
		if err := s.deploy(ctx, services, replicas); err != nil {
			return result{}, err
		}
		if err := s.registry.Narrow(ctx, megabitsPerSecond); err != nil {
			return result{}, err
		}
		return s.release(ctx, key, layer)
	}
	if !lab.IsBenchmark {
		return withPace(ctx, lab, r, func(s *scene) error {
			_, err := firstRelease(s, "first")
			return err
		})
	}
	var alone result
	err := withoutPace(ctx, lab, r, func(s *scene) (err error) {
		alone, err = firstRelease(s, "alone")
		return err
	})
	if err != nil {
		return err
	}
	return withPace(ctx, lab, r, func(s *scene) error {
		first, err := firstRelease(s, "first")
		if err != nil {
			return err
		}
		second, err := s.release(ctx, "second", layer)
		if err != nil {
			return err
		}
		r.Miss(errors.Join(
			checkFraction("the mean duration of a rollout in the first release", first.mean, alone.mean, 1, 1),
			checkFraction("the duration of the second release", second.last, alone.last, 1, 1),
			// A sound spread needs 16 to 20 of the 32 pulls. How much time that saves depends on the machine.
			checkFraction("the number of pulls in the second release", second.Pulls, alone.Pulls, 20, 32),
		))
		return nil
	})
}

// checkFraction returns an error if a figure with Pace is more than that fraction of the figure without Pace.
func checkFraction[T int | time.Duration](what string, paced, alone, numerator, denominator T) error {
	if most := alone * numerator / denominator; paced > most {
		return fmt.Errorf("%s is %v with Pace and %v without, want at most %v", what, paced, alone, most)
	}
	return nil
}

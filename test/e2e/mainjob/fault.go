//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/registry"
)

// rollOutWithFault runs a rollout of 24 pulls and waits for its end. It injects the fault as soon
// as awaitMoment returns. It returns when that was.
func rollOutWithFault(ctx context.Context, s *stage.Stage, awaitMoment func(context.Context, *stage.Stage) error, fault func() error) (time.Time, error) {
	names, err := s.Fleet(ctx, pulls/stage.Nodes)
	if err != nil {
		return time.Time{}, err
	}
	if err := awaitMoment(ctx, s); err != nil {
		return time.Time{}, err
	}
	faultAt := time.Now()
	if err := fault(); err != nil {
		return faultAt, err
	}
	return faultAt, s.Await(ctx, names...)
}

// awaitFirstPull waits until the registry has charged a pull.
func awaitFirstPull(ctx context.Context, s *stage.Stage) error {
	_, err := s.AwaitCharged(ctx, 1)
	return err
}

// awaitSecondWave waits until the second wave pulls. The first one has 8 pulls.
func awaitSecondWave(ctx context.Context, s *stage.Stage) error {
	_, err := s.AwaitCharged(ctx, stage.Limit+1)
	return err
}

// awaitReleases waits until more than n pods have been released. Their pulls come a moment later.
func awaitReleases(n int) func(context.Context, *stage.Stage) error {
	return func(ctx context.Context, s *stage.Stage) error {
		_, err := s.AwaitPods(ctx, "", fmt.Sprintf("more than %d releases", n), func(pods []corev1.Pod) bool {
			return stage.Count(pods, stage.Released) > n
		})
		return err
	}
}

// foreignBurst lets somebody else use half of the limit at once.
func foreignBurst(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	// This must happen during the first wave. Later Pace uses every pull as soon as it comes back,
	// so there would be nothing to take.
	return checkOnlyPullsUnderWayFail(ctx, s, r, awaitFirstPull, func() error {
		taken := s.Host.Spend(s.Identity(), stage.Limit/2)
		r.Note("burst", taken)
		if taken == 0 {
			return errors.New("nothing was left to take: the burst came too late")
		}
		return nil
	})
}

// limitCut halves the registry's limit during a rollout.
func limitCut(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	return checkOnlyPullsUnderWayFail(ctx, s, r, awaitReleases(stage.Limit), func() error {
		s.Host.SetLimit(0, stage.Limit/2)
		return nil
	})
}

// requestsPerPull is how often containerd asks for a manifest before a pull fails.
const requestsPerPull = 5

// checkOnlyPullsUnderWayFail runs a rollout with a fault that Pace cannot foresee. It returns an
// error if the registry refuses more than the pulls that were under way.
func checkOnlyPullsUnderWayFail(ctx context.Context, s *stage.Stage, r *suite.Report, awaitMoment func(context.Context, *stage.Stage) error, fault func() error) error {
	w, err := s.Witness(ctx)
	if err != nil {
		return err
	}
	faultAt, err := rollOutWithFault(ctx, s, awaitMoment, fault)
	if err != nil {
		return err
	}
	releases, err := w.Releases() // Pace may have replaced the pods that were throttled
	if err != nil {
		return err
	}
	f := s.Own()
	f.Kind, f.Charged = registry.ManifestGET, true
	underWay := countUnderWay(releases, s.Registry.Log().Entries(f), knownSince(s, faultAt), faultAt)
	r.Note("under_way", underWay)
	// Each pull under way may fail once, after 5 requests.
	if got, limit := s.Throttled(time.Time{}), requestsPerPull*underWay; got > limit {
		return fmt.Errorf("the nodes met %d answers of 429, want %d at most: %d for each of %d pulls under way", got, limit, requestsPerPull, underWay)
	}
	return s.CheckCharged(pulls)
}

// knownSince returns when Pace must have known about the fault. Pace sends a reading only after it
// has processed the one before. So when it sends its second reading after the fault, it knows the
// result of the first. Requests for other images tell it no limit.
func knownSince(s *stage.Stage, faultAt time.Time) time.Time {
	f := registry.Filter{Host: s.Host.Name(), Kind: registry.ManifestHEAD, Repo: "probe", NotBefore: faultAt}
	if asked := s.Registry.Log().Entries(f); len(asked) > 1 {
		return asked[1].Time
	}
	return faultAt
}

// countUnderWay counts the pulls that were released before known and not served before the fault.
// Each costs one unit.
func countUnderWay(releases []stage.Release, charged []registry.Entry, known, faultAt time.Time) (n int) {
	for _, r := range releases {
		if !r.At.After(known) {
			n++
		}
	}
	for _, e := range charged {
		if e.Time.Before(faultAt) {
			n--
		}
	}
	return n
}

// foreignSteady lets somebody else use a quarter of the limit all the time, from before the
// rollout. Pace sees them, since it reads an account again before it starts anything if the last
// reading is older than a window. It could not see somebody who begins while our own pulls keep the
// account at zero.
func foreignSteady(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	const every = stage.Window / (stage.Limit / 4)
	client, stop := context.WithCancel(ctx)
	defer stop()
	taken := make(chan int64, 1)
	go func() { taken <- spendEvery(client, s, every) }()
	if err := stage.Pass(ctx, stage.Window+every); err != nil {
		return err
	}
	names, err := s.Fleet(ctx, pulls/stage.Nodes)
	if err == nil {
		err = s.Await(ctx, names...)
	}
	stop()
	r.Note("foreign", <-taken)
	return errors.Join(err, s.CheckNoneRefused(), s.CheckCharged(pulls))
}

// spendEvery uses one unit now and one at every step until ctx ends. It returns how many it got.
func spendEvery(ctx context.Context, s *stage.Stage, step time.Duration) (taken int64) {
	tick := time.NewTicker(step)
	defer tick.Stop()
	for {
		taken += s.Host.Spend(s.Identity(), 1)
		select {
		case <-ctx.Done():
			return taken
		case <-tick.C:
		}
	}
}

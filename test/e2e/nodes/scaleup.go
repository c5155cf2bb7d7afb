//go:build linux

package nodes

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// window is long compared with the time that an autoscaler needs for a node, even on a busy
// machine.
const window = 2 * time.Minute

// nearBound is how late the last pull may be, compared with the earliest possible time. The time
// that nodes need to boot is extra.
const nearBound = 1.10

// scaledUp adds a workload of three times the limit to an empty pool that declares Pace's taint.
// No pull may be refused, every pod must bring exactly one node, and
// the last pull must come almost as early as registry and nodes allow.
func scaledUp(ctx context.Context, s *scene, r *suite.Report) error {
	if err := s.deploy(ctx, "app", pulls, oneANode); err != nil {
		return err
	}
	if err := s.awaitReady(ctx, pulls); err != nil {
		return err
	}
	return errors.Join(s.checkNearBound(ctx, r), s.CheckNoneRefused(), s.CheckCharged(pulls), s.checkGrownBy(ctx, pulls))
}

// checkNearBound judges when the last pull came, after the time for booting nodes is taken off. A busy machine delays each wave
// by seconds, so nearBound fails only the benchmark. The test fails if a whole window went unused.
func (s *scene) checkNearBound(ctx context.Context, r *suite.Report) error {
	booted, err := s.bootingTime(ctx)
	if err != nil {
		return err
	}
	bound, spread := time.Duration(pulls/stage.Limit-1)*s.Options.Window, s.Spread()
	r.Note("spread", spread.Round(time.Second))
	r.Note("of_bound", fmt.Sprintf("%.2f", spread.Seconds()/bound.Seconds()))
	r.Note("booted", booted.Round(time.Second))
	if (spread - booted).Seconds() > nearBound*bound.Seconds() {
		r.Miss(fmt.Errorf("the last pull came %s after the first, of which nodes took %s to come, want %.2f of %s at most beside those", spread.Round(time.Second), booted.Round(time.Second), nearBound, bound))
	}
	if late := spread - booted - bound; late >= s.Options.Window {
		return fmt.Errorf("the last pull came %s late, so the quota of a whole window went unused", late.Round(time.Second))
	}
	return nil
}

// bootingTime returns how long the last pull waited for nodes. A pull comes back a window after it
// was used, and the next pod uses it only when its node has booted. So the boot times of all waves
// add up. The first pull waited too, but time counts from there.
func (s *scene) bootingTime(ctx context.Context) (sum time.Duration, err error) {
	releases, err := s.Releases(ctx, "app")
	if err != nil {
		return 0, err
	}
	f := s.Own()
	f.Charged = true
	pulled := s.Registry.Log().Entries(f)
	if len(releases) != pulls || len(pulled) != pulls {
		return 0, fmt.Errorf("%d pods were let go and %d pulled, want %d", len(releases), len(pulled), pulls)
	}
	took := func(i int) time.Duration { return pulled[i].Time.Sub(releases[i].At) }
	for i := pulls - 1; i >= 0; i -= stage.Limit {
		sum += took(i)
	}
	return sum - took(0), nil
}

// leftAlone is the control. Without Pace the same scale-up is refused, and brings as many nodes.
func leftAlone(ctx context.Context, s *scene, r *suite.Report) error {
	if err := s.deploy(ctx, "app", pulls, oneANode); err != nil {
		return err
	}
	f := s.Own()
	f.Throttled = true
	if _, err := s.Registry.Log().Wait(ctx, 1, f); err != nil {
		return fmt.Errorf("a scale-up that nobody holds was never refused: %w", err)
	}
	if err := s.awaitReady(ctx, pulls); err != nil {
		return err
	}
	r.Note("spread", s.Spread().Round(time.Second))
	return s.checkGrownBy(ctx, pulls)
}

// askedAtOnce adds the same workload under a policy with placement.newNodes Never. The autoscaler must
// see all pods although the limit pays for a third: every NodeClaim is there before the first pull
// has come back. Pulls are refused then, as they are without Pace.
func askedAtOnce(ctx context.Context, s *scene, r *suite.Report) error {
	if err := leftAlone(ctx, s, r); err != nil {
		return err
	}
	made, err := s.claimsMadeAt(ctx)
	if err != nil {
		return err
	}
	first, _ := s.Registry.Log().FirstCharged(s.Own())
	if last, refill := made[len(made)-1], first.Time.Add(s.Options.Window); !last.Before(refill) {
		return fmt.Errorf("the last NodeClaim was made at %s, want it before the limit refills at %s", last.Format(time.TimeOnly), refill.Format(time.TimeOnly))
	}
	return s.CheckCharged(pulls)
}

// waves makes pods wait for a paused account. The autoscaler does not see them, so it must add
// nothing. Then the pods must start in waves.
func waves(ctx context.Context, s *scene, r *suite.Report) error {
	if err := s.Pause(ctx); err != nil {
		return err
	}
	if err := s.deploy(ctx, "app", pulls, oneANode); err != nil {
		return err
	}
	_, err := s.AwaitPods(ctx, "app", "all pods to be held", func(pods []corev1.Pod) bool {
		return len(pods) == pulls && stage.Count(pods, stage.HeldFor(core.Paused)) == pulls
	})
	if err != nil {
		return err
	}
	if made, err := s.claimsMadeAt(ctx); err != nil || len(made) > 0 {
		return errors.Join(err, fmt.Errorf("%d NodeClaims were made for pods that are held", len(made)))
	}
	if err := s.Resume(ctx); err != nil {
		return err
	}
	if err := s.awaitReady(ctx, pulls); err != nil {
		return err
	}
	return errors.Join(s.CheckNoneRefused(), s.CheckCharged(pulls), s.checkGrownBy(ctx, pulls), s.checkWaves(ctx, r))
}

// packed adds a workload whose pods fit on a node by threes, for three times as many nodes as the
// limit serves in a window. Pods must use the room on nodes that exist or are on their way, and
// bring no others.
func packed(ctx context.Context, s *scene, r *suite.Report) error {
	const each = 3
	nodes := 3 * int(s.Options.Limit)
	if err := s.deploy(ctx, "app", int32(each*nodes), threeANode); err != nil {
		return err
	}
	if err := s.awaitReady(ctx, each*nodes); err != nil {
		return err
	}
	r.Note("spread", s.Spread().Round(time.Second))
	return errors.Join(s.CheckNoneRefused(), s.CheckCharged(int64(nodes)), s.checkGrownBy(ctx, nodes))
}

// checkWaves returns an error unless the pods started in as many waves as the limit requires.
func (s *scene) checkWaves(ctx context.Context, r *suite.Report) error {
	releases, err := s.Releases(ctx, "app")
	if err != nil {
		return err
	}
	var releasedAt []time.Time
	for _, rel := range releases {
		releasedAt = append(releasedAt, rel.At)
	}
	waves := s.countWaves(releasedAt)
	r.Note("waves", waves)
	if want := pulls / stage.Limit; waves < want {
		return fmt.Errorf("pods went in %d waves, want %d", waves, want)
	}
	return nil
}

// countWaves counts waves in sorted times. A new wave begins after a gap of more than half a
// window.
func (s *scene) countWaves(moments []time.Time) int {
	waves := min(1, len(moments))
	for i := 1; i < len(moments); i++ {
		if moments[i].Sub(moments[i-1]) > s.Options.Window/2 {
			waves++
		}
	}
	return waves
}

// checkGrownBy returns an error unless the autoscaler created exactly so many NodeClaims and nodes.
func (s *scene) checkGrownBy(ctx context.Context, want int) error {
	made, err := s.claimsMadeAt(ctx)
	if err != nil {
		return err
	}
	nodes, err := s.nodes(ctx)
	if err != nil {
		return err
	}
	if len(made) != want || len(nodes) != want {
		return fmt.Errorf("the autoscaler made %d NodeClaims and %d nodes, want %d", len(made), len(nodes), want)
	}
	return nil
}

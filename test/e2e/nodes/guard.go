//go:build linux

package nodes

import (
	"context"
	"errors"
	"fmt"

	"golang.org/x/sync/errgroup"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// guardCase returns a case that runs the same scale-up in two pools at once, with Pace and without.
func guardCase(name string, c guardCluster) stage.Case {
	play := func(ctx context.Context, s *stage.Stage, r *suite.Report) error {
		if err := stopHoldingNodes(ctx, s); err != nil {
			return err
		}
		if c.autoscalerNamespace != "" {
			if err := errors.Join(s.AddAutoscalerPod(ctx, c.autoscalerNamespace), s.LetAutoscalerUpdateNodes(ctx, c.autoscalerNamespace)); err != nil {
				return err
			}
		}
		if c.usesClusterAutoscaler {
			if err := s.Cluster.StartClusterAutoscalerIn(ctx, clusterAutoscaler(), c.statusNamespace()); err != nil {
				return err
			}
		}
		return compareScaleUps(ctx, &scene{Stage: s}, c, r)
	}
	guarded := stage.NewCase(name, stage.Options{Limit: c.limit, Window: guardWindow}, play).Within(severalWindows).Nightly().Measured()
	if c.usesClusterAutoscaler {
		return needsClusterAutoscaler(guarded)
	}
	return guarded
}

func stopHoldingNodes(ctx context.Context, s *stage.Stage) error {
	if out := s.Kubectl(ctx, "patch", "pacepolicy", "default", "--type=merge", "-p", `{"spec":{"nodes":{"hold":false}}}`); out.Code != 0 {
		return fmt.Errorf("turning node holds off: %s", out)
	}
	return s.Ruled(ctx, "default")
}

func compareScaleUps(ctx context.Context, s *scene, c guardCluster, r *suite.Report) error {
	control, err := s.unpaced(ctx)
	if err != nil {
		return err
	}
	paced := newGuardRun(s, c)
	alone := newGuardRun(control, c)
	if err := runTogether(ctx, paced, alone); err != nil {
		return err
	}
	err = errors.Join(paced.simulate(ctx), alone.simulate(ctx))
	r.Note("paced", paced.outcome)
	r.Note("alone", alone.outcome)
	r.Miss(checkGain(paced.outcome, alone.outcome))
	if paced.outcome.stuck >= alone.outcome.stuck {
		err = errors.Join(err, errors.New("no fewer pods are stuck with Pace than without"))
	}
	return errors.Join(err, paced.statusErr)
}

// runTogether starts the scale-ups at the same time, and measures them at the same time, because throttled pods collect 429s for
// as long as they are left to retry.
func runTogether(ctx context.Context, runs ...*guardRun) error {
	if err := inEach(ctx, runs, (*guardRun).addPool); err != nil {
		return err
	}
	clouds, ctx := errgroup.WithContext(ctx)
	ctx, stopClouds := context.WithCancel(ctx)
	defer stopClouds()
	for _, run := range runs {
		if run.group != nil {
			clouds.Go(func() error { return run.group.run(ctx) })
		}
	}
	clouds.Go(func() error {
		defer stopClouds()
		return inEach(ctx, runs, (*guardRun).startServices, (*guardRun).scaleUp, (*guardRun).awaitSettled, (*guardRun).measure)
	})
	return clouds.Wait()
}

// inEach takes each step in all runs at once, and the next step when all have finished.
func inEach(ctx context.Context, runs []*guardRun, steps ...func(*guardRun, context.Context) error) error {
	for _, step := range steps {
		group, ctx := errgroup.WithContext(ctx)
		for _, run := range runs {
			group.Go(func() error {
				if err := step(run, ctx); err != nil {
					return fmt.Errorf("in %s: %w", run.Name, err)
				}
				return nil
			})
		}
		if err := group.Wait(); err != nil {
			return err
		}
	}
	return nil
}

// checkGain returns an error for each bound that the outcomes miss.
func checkGain(paced, alone guardOutcome) error {
	var broken []error
	if 3*alone.stuck < guardNewPods {
		broken = append(broken, fmt.Errorf("without Pace %d of %d new pods are stuck, want at least a third", alone.stuck, guardNewPods))
	}
	if 10*paced.throttled > alone.throttled {
		broken = append(broken, fmt.Errorf("with Pace the nodes got %d 429s, want at most a tenth of %d", paced.throttled, alone.throttled))
	}
	if 5*paced.stuck > alone.stuck {
		broken = append(broken, fmt.Errorf("with Pace %d pods are stuck, want at most a fifth of %d", paced.stuck, alone.stuck))
	}
	if 10*paced.nodes > 11*alone.nodes {
		broken = append(broken, fmt.Errorf("with Pace the pool has %d nodes, want at most a tenth more than %d", paced.nodes, alone.nodes))
	}
	if !isWithinAThird(paced.simulatedPulls, paced.pulls) {
		broken = append(broken, fmt.Errorf("the simulator has %d pulls with Pace, want %d within a third", paced.simulatedPulls, paced.pulls))
	}
	if !isWithinAThird(alone.simulatedPulls, alone.pulls) {
		broken = append(broken, fmt.Errorf("the simulator has %d pulls without Pace, want %d within a third", alone.simulatedPulls, alone.pulls))
	}
	return errors.Join(broken...)
}

func isWithinAThird(simulated, measured int) bool {
	return 3*max(simulated-measured, measured-simulated) <= measured
}

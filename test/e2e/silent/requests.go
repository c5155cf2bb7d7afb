//go:build linux

package silent

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/distribution"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// restartedPods send 20 requests, and nginx allows 9 at once and then one in 5 s, so the limit needs 55 s. With a higher rate, a busy
// machine would pace the pods by itself: on 2 overloaded cores, 12 pods took 22 s to send their requests.
const restartedPods = 10

// RestartsPatience is the time limit of CompareRestarts. A kubelet that just misses the quota tries again after up to 160 s.
const RestartsPatience = 10 * time.Minute

// RequestPlans returns the suite on a declared limit on requests.
func RequestPlans() []stage.Plan {
	return stage.Setup{}.Alone("other pods would change where the scheduler puts its own",
		stage.Case{Name: "always", Run: restartAlways, Patience: RestartsPatience},
	)
}

// restartAlways checks only the 429s. test/bench/requests compares the times.
func restartAlways(ctx context.Context, lab *stage.Lab, r *suite.Report) error {
	alone, paced, err := CompareRestarts(ctx, lab, r)
	if err != nil {
		return err
	}
	return checkFraction("the number of 429s", paced.Throttled, alone.Throttled, 1, 10)
}

// Restart is the outcome of restarting a Deployment.
type Restart struct {
	Took      time.Duration
	Throttled int
}

// CompareRestarts restarts a Deployment with imagePullPolicy Always on nodes that have its image, while nginx limits all requests.
// It does so without Pace, and with Pace and the limit declared. Each has its own registry, and both run at the same time, so that
// they meet the same load on the machine. Pace must not discover registries, or its probes would use the quota of the run without it.
func CompareRestarts(ctx context.Context, lab *stage.Lab, r *suite.Report) (alone, paced Restart, err error) {
	err = withoutPace(ctx, lab, r, func(aloneScene *scene) error {
		return withPace(ctx, lab, r, func(pacedScene *scene) error {
			if err := pacedScene.createBudget(ctx); err != nil {
				return err
			}
			if err := errors.Join(aloneScene.warmUp(ctx), pacedScene.warmUp(ctx)); err != nil {
				return err
			}
			if err := pacedScene.declareRequestLimit(ctx); err != nil {
				return err
			}
			var aloneErr, pacedErr error
			var restarts sync.WaitGroup
			restarts.Go(func() { alone, aloneErr = aloneScene.restart(ctx, "alone") })
			restarts.Go(func() { paced, pacedErr = pacedScene.restart(ctx, "paced") })
			restarts.Wait()
			return errors.Join(aloneErr, pacedErr)
		})
	})
	if err == nil && alone.Throttled == 0 {
		err = errors.New("the registry throttled no request without Pace, so there is nothing to compare")
	}
	return alone, paced, err
}

// createBudget tells Pace of the registry, and of no limit yet.
func (s *scene) createBudget(ctx context.Context) error {
	return s.Client.Create(ctx, &v1alpha1.PullBudget{
		ObjectMeta: metav1.ObjectMeta{Name: s.Name},
		Spec: v1alpha1.PullBudgetSpec{
			Registry: s.registry.Host(),
			Probe:    &v1alpha1.Probe{CABundle: string(s.Registry.CA().PEM())},
		},
	})
}

// warmUp starts the Deployment while there is no limit. The scheduler spreads its pods over all nodes.
func (s *scene) warmUp(ctx context.Context) error {
	s.pullPolicy = corev1.PullAlways
	if err := s.registry.RequireTokens(); err != nil {
		return err
	}
	return s.deploy(ctx, 1, restartedPods)
}

// declareRequestLimit copies nginx's numbers into the PullBudget, as an operator would.
func (s *scene) declareRequestLimit(ctx context.Context) error {
	patch := fmt.Sprintf(`{"spec":{"limit":{"source":"Fixed","counts":"Requests","rate":"%d/m","burst":%d}}}`,
		distribution.RequestsPerMinute, distribution.RequestBurst)
	if err := s.Kubectl(ctx, "patch", "pullbudget", s.Name, "--type", "merge", "-p", patch).Tells(0); err != nil {
		return err
	}
	return stage.Poll(ctx, "Pace to know the declared limit", func(ctx context.Context) (bool, string, error) {
		budget, err := s.budget(ctx)
		accounts := budget.Status.Accounts
		known := budget.Status.ObservedGeneration == budget.Generation && len(accounts) > 0 && accounts[0].Limit > 0
		return known, fmt.Sprintf("%+v", budget.Status), err
	})
}

// restart turns the limit on, and does what kubectl rollout restart does.
func (s *scene) restart(ctx context.Context, key string) (Restart, error) {
	if err := s.registry.ThrottleRequests(); err != nil {
		return Restart{}, err
	}
	patch := fmt.Sprintf(`{"spec":{"template":{"metadata":{"annotations":{"kubectl.kubernetes.io/restartedAt":%q}}}}}`, time.Now().Format(time.RFC3339))
	out, err := s.measure(ctx, key, func(string) string { return patch })
	if err == nil && out.Pulls > 0 {
		err = fmt.Errorf("the restart in %s pulled the image %d times, although all nodes should have had it", s.Name, out.Pulls)
	}
	return Restart{Took: out.last, Throttled: out.Throttled}, err
}

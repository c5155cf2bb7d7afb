//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
)

// controllerKilled kills one replica with signal 9 at the start of the first wave, and both during
// the second. The next leader must count what was released just before, so nothing is refused and
// the rollout ends. The same must be true for a second account whose limit is declared and cannot
// be read.
func controllerKilled(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	declared, err := s.New(ctx, s.Name+"-fixed", stage.Options{Fixed: true})
	if err != nil {
		return err
	}
	replicas, err := controllerNames(ctx, s)
	if err != nil {
		return err
	}
	// All pods must wait before that. A pod that is created while its webhook is being killed
	// passes without a gate, and nobody counts it.
	names, err := startPausedFleet(ctx, s)
	if err != nil {
		return err
	}
	others, err := startPausedFleet(ctx, declared)
	if err != nil {
		return err
	}
	if err := errors.Join(s.Resume(ctx), declared.Resume(ctx)); err != nil {
		return err
	}
	if _, err := s.AwaitCharged(ctx, 1); err != nil {
		return err
	}
	if err := s.KillPod(ctx, v1alpha1.Namespace, replicas[0]); err != nil {
		return err
	}
	if _, err := s.AwaitCharged(ctx, stage.Limit+1); err != nil {
		return err
	}
	if err := killControllers(ctx, s); err != nil {
		return err
	}
	if err := errors.Join(s.Await(ctx, names...), declared.Await(ctx, others...)); err != nil {
		return fmt.Errorf("%w\n%s", err, s.Evidence(context.WithoutCancel(ctx), declared.Name))
	}
	restarts, err := countRestarts(ctx, s)
	r.Note("restarts", restarts)
	if err == nil && restarts < 2 {
		err = fmt.Errorf("the controller was started again %d times, want 2 at least: nothing was killed", restarts)
	}
	return errors.Join(err, s.CheckNoneRefused(), s.CheckCharged(pulls), declared.CheckNoneRefused(), declared.CheckCharged(pulls),
		s.AwaitRollout(ctx, v1alpha1.Namespace, "pacer"))
}

// controllerNames returns the names of the controller's pods.
func controllerNames(ctx context.Context, s *stage.Stage) ([]string, error) {
	pods, err := s.Controllers(ctx)
	if err != nil {
		return nil, err
	}
	var names []string
	for _, p := range pods {
		names = append(names, p.Name)
	}
	return names, nil
}

// killControllers kills every replica that runs. It is enough if one could be killed: the others
// are just restarting.
func killControllers(ctx context.Context, s *stage.Stage) error {
	pods, err := s.Controllers(ctx)
	if err != nil {
		return err
	}
	killed := 0
	var errs []error
	for _, p := range pods {
		if err := s.KillPod(ctx, p.Namespace, p.Name); err != nil {
			errs = append(errs, err)
			continue
		}
		killed++
	}
	if killed == 0 {
		return errors.Join(errs...)
	}
	return nil
}

// countRestarts returns how often containers of the controller were restarted.
func countRestarts(ctx context.Context, s *stage.Stage) (n int32, err error) {
	pods, err := s.Controllers(ctx)
	for _, p := range pods {
		for _, status := range p.Status.ContainerStatuses {
			n += status.RestartCount
		}
	}
	return n, err
}

// apiServerRestarted kills the API server during a wave and starts it again.
func apiServerRestarted(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	_, err := rollOutWithFault(ctx, s, awaitSecondWave, func() error { return s.Cluster.RestartAPIServer(ctx) })
	if err != nil {
		return err
	}
	return errors.Join(s.CheckNoneRefused(), s.CheckCharged(pulls))
}

// By contract the failsafe releases nothing for failsafeWaits after the controller's last turn, and
// everything within freeWithin.
const (
	freeWithin    = 5 * time.Minute
	failsafeWaits = 2 * time.Minute
)

// slack is added for the failsafe's next look, and for a watch to report it.
const slack = 15 * time.Second

// controllerGone removes the controller while objects of every kind are held. New pods do not wait,
// and all that is held becomes free in time.
func controllerGone(ctx context.Context, s *stage.Stage, r *suite.Report) (err error) {
	if err := s.Deploy(ctx, "held", stage.Nodes); err != nil {
		return err
	}
	marked, err := holdByHand(ctx, s)
	if err != nil {
		return err
	}
	if err := awaitHeld(ctx, s, "held", stage.Nodes); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, scaleController(ctx, s, 2), awaitTurns(ctx, s)) }()
	if err := scaleController(ctx, s, 0); err != nil {
		return err
	}
	if err := s.ControllerGone(ctx); err != nil {
		return err
	}
	gone, err := leaseRenewedAt(ctx, s, v1alpha1.Heartbeat)
	if err != nil {
		return err
	}
	if err := s.Deploy(ctx, "new", 1); err != nil {
		return err
	}
	if err := checkNotHeld(ctx, s, "new"); err != nil {
		return err
	}
	within, cancel := context.WithTimeout(ctx, time.Until(gone.Add(freeWithin+slack)))
	defer cancel()
	pods, err := s.AwaitPods(within, "held", "all to be free", noneHeld)
	if err != nil {
		return err
	}
	if err := marked.awaitFree(within, s); err != nil {
		return err
	}
	r.Note("free_after_s", int(time.Since(gone).Seconds()))
	releases, err := stage.Releases(pods)
	if err != nil {
		return err
	}
	for _, rel := range releases {
		if rel.Reason != string(core.Failsafe) || rel.At.Before(gone.Add(failsafeWaits)) {
			err = errors.Join(err, fmt.Errorf("%s was released as %s %s after the last turn", rel.Pod, rel.Reason, rel.At.Sub(gone).Round(time.Second)))
		}
	}
	if n := len(releases); n != stage.Nodes {
		return errors.Join(err, fmt.Errorf("%d pods carry a release, want %d", n, stage.Nodes))
	}
	if spread := releases[len(releases)-1].At.Sub(releases[0].At); spread < failsafeWaits/2 {
		err = errors.Join(err, fmt.Errorf("all went within %s, want a drip over minutes", spread))
	}
	return err
}

// noticed is how long the controller must have completed turns until every replica knows. Each
// replica looks once a second, and holds nothing new before.
const noticed = 3 * time.Second

// awaitTurns waits until the controller completes turns again and every replica holds new pods.
func awaitTurns(ctx context.Context, s *stage.Stage) error {
	var first time.Time
	return stage.Poll(ctx, "turns to complete", func(ctx context.Context) (bool, string, error) {
		renewedAt, err := leaseRenewedAt(ctx, s, v1alpha1.Heartbeat)
		switch {
		case err != nil || time.Since(renewedAt) >= slack:
			first = time.Time{}
		case first.IsZero():
			first = renewedAt
		}
		return !first.IsZero() && renewedAt.Sub(first) >= noticed, "last at " + clock(renewedAt), err
	})
}

// leaseRenewedAt returns when one of Pace's Leases was last renewed.
func leaseRenewedAt(ctx context.Context, s *stage.Stage, name string) (time.Time, error) {
	var lease coordinationv1.Lease
	if err := s.Client.Get(ctx, client.ObjectKey{Namespace: v1alpha1.Namespace, Name: name}, &lease); err != nil {
		return time.Time{}, fmt.Errorf("reading Lease %s: %w", name, err)
	}
	return lease.Spec.RenewTime.Time, nil
}

// turnsWedged refuses a write that every turn makes. There is a leader then, but it completes no
// turn. So new pods do not wait, and old ones wait until it works again.
func turnsWedged(ctx context.Context, s *stage.Stage, r *suite.Report) (err error) {
	if err := s.Deploy(ctx, "held", stage.Nodes); err != nil {
		return err
	}
	if err := awaitHeld(ctx, s, "held", stage.Nodes); err != nil {
		return err
	}
	allow, err := denyWrites(ctx, s, v1alpha1.Group, "pullbudgets/status", "{}")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, allow(), awaitTurns(ctx, s)) }()
	// The status must have something new to write, so the limit changes.
	s.Host.SetLimit(0, stage.Limit-1)
	open := 0
	err = stage.Poll(ctx, "a new pod not to be held", func(ctx context.Context) (bool, string, error) {
		open++
		app := fmt.Sprint("new-", open)
		if err := s.Create(ctx, ground.Deployment(s.Name, app, s.Image("held"), 1)); err != nil {
			return false, "", err
		}
		pods, err := s.AwaitPods(ctx, app, "a pod", func(pods []corev1.Pod) bool { return len(pods) > 0 })
		if err != nil {
			return false, "", err
		}
		select {
		case <-ctx.Done():
		case <-time.After(2 * time.Second):
		}
		return noneHeld(pods), fmt.Sprintf("%d new Deployments, the last one held", open), nil
	})
	if err != nil {
		return err
	}
	last, err := leaseRenewedAt(ctx, s, v1alpha1.Heartbeat)
	if err != nil {
		return err
	}
	r.Note("open_after_s", int(time.Since(last).Seconds()))
	if since := time.Since(last); since > time.Minute {
		err = fmt.Errorf("new pods were held for %s after the last turn, want 30 s or so", since.Round(time.Second))
	}
	leads, also := leaseRenewedAt(ctx, s, "pullpace-leader")
	if also != nil || time.Since(leads) > slack {
		err = errors.Join(err, also, fmt.Errorf("nobody has led since %s: the turns were to be wedged, not the leader", clock(leads)))
	}
	if pods, also := s.Pods(ctx, "held"); also != nil || stage.Count(pods, stage.Held) != stage.Nodes {
		err = errors.Join(err, also, fmt.Errorf("%d of %d old pods are held, want all: the controller is to come back", stage.Count(pods, stage.Held), stage.Nodes))
	}
	return err
}

func scaleController(ctx context.Context, s *stage.Stage, replicas int) error {
	if out := s.Kubectl(ctx, "scale", "deploy/pacer", "-n", v1alpha1.Namespace, fmt.Sprint("--replicas=", replicas)); out.Code != 0 {
		return fmt.Errorf("scaling the controller: %s", out)
	}
	return s.AwaitRollout(ctx, v1alpha1.Namespace, "pacer")
}

//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
)

const nextVersion = "v0.0.0-next"

// upgraded installs another version while all pods wait. None may start meanwhile, and the new
// controller must release them as the old one would have.
func upgraded(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	names, err := startPausedFleet(ctx, s)
	if err != nil {
		return err
	}
	image, err := s.Publish(ctx, nextVersion)
	if err != nil {
		return err
	}
	out := s.Kubectl(ctx, "pace", "install", "--image", image)
	r.Note("install", out.Took.Round(100_000_000))
	if out.Code != 0 {
		return fmt.Errorf("upgrading: %s", out)
	}
	if err := s.AwaitVersion(ctx, nextVersion); err != nil {
		return err
	}
	pods, err := s.Pods(ctx, "")
	if err != nil {
		return err
	}
	if held := stage.Count(pods, stage.Held); held != pulls {
		return fmt.Errorf("%d of %d pods are still held after the upgrade", held, pulls)
	}
	if err := s.Resume(ctx); err != nil {
		return err
	}
	if err := s.Await(ctx, names...); err != nil {
		return err
	}
	return errors.Join(s.CheckNoneRefused(), s.CheckCharged(pulls))
}

// backAndForth installs an earlier version and then today's again while pods wait. No pod may start
// before there are pulls, whichever version held it. Afterwards all must start.
func backAndForth(ctx context.Context, s *stage.Stage, earlier ground.Earlier, r *suite.Report) error {
	v := &versions{rollouts: &rollouts{Stage: s, before: map[string]appsv1.DeploymentSpec{}}, held: map[types.UID]bool{}}
	batches := []string{"today", "earlier"}
	for _, batch := range batches {
		if err := v.deployUnmetered(ctx, "late-"+batch); err != nil {
			return err
		}
	}
	if err := v.rememberSpecs(ctx); err != nil {
		return err
	}
	if err := v.startBatch(ctx, "today"); err != nil {
		return err
	}
	began := time.Now()
	if err := earlier.Install(ctx, s.Ground, "--enforce"); err != nil {
		return err
	}
	if err := errors.Join(s.AwaitVersion(ctx, earlier.Version), v.checkAllWait(ctx, "going back")); err != nil {
		return err
	}
	if err := v.startBatch(ctx, "earlier"); err != nil {
		return err
	}
	if err := s.Install(ctx, stage.Enforcing()...); err != nil {
		return err
	}
	s.FavourControllers(ctx)
	if err := errors.Join(s.AwaitVersion(ctx, "dev"), v.checkAllWait(ctx, "going forward")); err != nil {
		return err
	}
	r.Note("held", time.Since(began).Round(time.Second))
	s.Host.SetLimit(0, 10*stage.Limit)
	for _, batch := range batches {
		if err := errors.Join(v.Await(ctx, "new-"+batch, "late-"+batch), v.awaitRestored(ctx, "late-"+batch)); err != nil {
			return err
		}
		if _, err := awaitJob(ctx, s, "job-"+batch, "it to complete", completed); err != nil {
			return err
		}
	}
	return s.CheckNoneRefused()
}

// versions holds what waits while versions change.
type versions struct {
	*rollouts
	// held holds the pods that waited before a version changed.
	held map[types.UID]bool
}

// startBatch creates what the installed version holds: a rollout that deletes first and has little
// time, new pods, and a Job.
func (v *versions) startBatch(ctx context.Context, batch string) error {
	late := "late-" + batch
	if err := v.Push(ctx, v.Image(late)); err != nil {
		return err
	}
	if out := v.Kubectl(ctx, "set", "image", "deploy/"+late, "app="+v.Image(late), "-n", v.Name); out.Code != 0 {
		return fmt.Errorf("rolling out: %s", out)
	}
	if err := errors.Join(v.Deploy(ctx, "new-"+batch, stage.Nodes), makeJob(ctx, v.Stage, "job-"+batch, 1, 0)); err != nil {
		return err
	}
	for app, n := range map[string]int{late: 1, "new-" + batch: stage.Nodes} {
		if _, err := v.AwaitPods(ctx, app, "its new pods to be held", func(pods []corev1.Pod) bool { return stage.Count(pods, stage.Held) == n }); err != nil {
			return err
		}
	}
	pods, err := v.Pods(ctx, "")
	for _, p := range slices.DeleteFunc(pods, func(p corev1.Pod) bool { return !stage.Held(&p) }) {
		v.held[p.UID] = true
	}
	return err
}

// checkAllWait returns an error if a pod that waited has started, or a Deployment lost ready pods
// or missed its deadline.
func (v *versions) checkAllWait(ctx context.Context, when string) error {
	pods, err := v.Pods(ctx, "")
	if err != nil {
		return err
	}
	if got := stage.Count(pods, func(p *corev1.Pod) bool { return v.held[p.UID] && stage.Held(p) }); got != len(v.held) {
		err = fmt.Errorf("%s: %d of %d pods that were held are still", when, got, len(v.held))
	}
	for app := range v.before {
		var d appsv1.Deployment
		if err := v.Client.Get(ctx, client.ObjectKey{Namespace: v.Name, Name: app}, &d); err != nil {
			return fmt.Errorf("reading deployment %q: %w", app, err)
		}
		if problem := problemOf(&d); problem != "" {
			err = errors.Join(err, fmt.Errorf("%s: %s", when, problem))
		}
	}
	return err
}

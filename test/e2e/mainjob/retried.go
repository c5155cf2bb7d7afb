//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
)

// chartedRelease is the Helm release of installChart.
type chartedRelease struct {
	*stage.Stage
	chart string
}

// triedAgain has Helm time out in a hold and roll back, twice. The second attempt reuses the ReplicaSet of the first, and must
// wait just the same. The third gets quota, and its rollback needs none.
func triedAgain(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	chart, err := (&rollouts{Stage: s}).installChart(ctx)
	defer os.RemoveAll(chart)
	if err != nil {
		return err
	}
	r := chartedRelease{Stage: s, chart: chart}
	if err := errors.Join(s.Push(ctx, s.Image("next")), r.upgrade(ctx, "charted", "2m").Tells(0)); err != nil {
		return err
	}
	for attempt := 1; attempt <= 2; attempt++ {
		if err := r.timeOut(ctx); err != nil {
			return fmt.Errorf("attempt %d: %w", attempt, err)
		}
	}
	s.Host.SetLimit(0, 2*stage.Nodes)
	if err := r.upgrade(ctx, "next", "2m").Tells(0); err != nil {
		return fmt.Errorf("with quota: %w", err)
	}
	if err := s.Helm(ctx, "rollback", "charted", "-n", s.Name, "--wait", "--timeout", "1m").Tells(0); err != nil {
		return fmt.Errorf("rolling back without quota: %w", err)
	}
	pods, err := r.awaitSettled(ctx)
	if err != nil {
		return err
	}
	if paced := stage.Count(pods, stage.Released); paced != len(pods) {
		return fmt.Errorf("%d of the %d pods of the rollback have a release mark, want all", paced, len(pods))
	}
	// Each node has pulled each of the two images once.
	return errors.Join(s.CheckNoneRefused(), s.CheckCharged(2*stage.Nodes))
}

// upgrade changes the image, and rolls back if that is not done in time.
func (r chartedRelease) upgrade(ctx context.Context, app, timeout string) ground.Result {
	rollsBack := "--atomic"
	if isHelm4(ctx, r.Stage) {
		rollsBack = "--rollback-on-failure"
	}
	return r.Helm(ctx, "upgrade", "charted", r.chart, "-n", r.Name, "--set", "image="+r.Image(app), rollsBack, "--timeout", timeout)
}

// timeOut tries an upgrade while no quota is left. It returns an error unless the new pods wait and the old ones stay.
func (r chartedRelease) timeOut(ctx context.Context) error {
	before, err := r.awaitSettled(ctx)
	if err != nil {
		return err
	}
	done := make(chan ground.Result, 1)
	go func() { done <- r.upgrade(ctx, "next", "20s") }()
	pods, err := r.AwaitPods(ctx, "charted", "a new pod to be held", func(pods []corev1.Pod) bool { return someHeld(pods) || len(done) > 0 })
	if err == nil && !someHeld(pods) {
		err = errors.New("no new pod was held")
	}
	if err := errors.Join(err, (<-done).Tells(1, "rolled back"), r.CheckNoneRefused()); err != nil {
		return err
	}
	after, err := r.awaitSettled(ctx)
	for _, old := range before {
		if !slices.ContainsFunc(after, func(p corev1.Pod) bool { return p.UID == old.UID }) {
			err = errors.Join(err, fmt.Errorf("the old pod %s was deleted", old.Name))
		}
	}
	return err
}

// awaitSettled waits until the Deployment has its own fields and only Ready pods, and returns these.
func (r chartedRelease) awaitSettled(ctx context.Context) ([]corev1.Pod, error) {
	err := stage.Poll(ctx, "the fields to be restored", func(ctx context.Context) (bool, string, error) {
		var d appsv1.Deployment
		err := r.Client.Get(ctx, client.ObjectKey{Namespace: r.Name, Name: "charted"}, &d)
		saved := d.Annotations[v1alpha1.AnnotationSaved]
		return saved == "", saved, err
	})
	if err != nil {
		return nil, err
	}
	return r.AwaitPods(ctx, "charted", "only Ready pods to be left", func(pods []corev1.Pod) bool {
		return len(pods) == stage.Nodes && stage.Count(pods, stage.Ready) == stage.Nodes
	})
}

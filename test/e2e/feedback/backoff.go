//go:build linux

package feedback

import (
	"context"
	"errors"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// emptyAccount is how long the account has no pulls. It must end between two attempts of the kubelets. They back off for 10, 20,
// 40 and 80 s, and each time wait up to 15 s more for the pod's next sync. So the fourth attempt comes after 70 to 115 s, and the
// fifth not before 150 s.
const emptyAccount = 120 * time.Second

// backOffEnds starts a DaemonSet, whose pods never wait, while nothing is left. In the end its
// kubelets ask only rarely. When pulls are free again, Pace must replace the pods, and the new ones
// must run before the same pods in a namespace without Pace.
func backOffEnds(ctx context.Context, s *scene, r *suite.Report) error {
	alone, err := s.New(ctx, s.Name+"-alone", stage.Options{NotPaced: true, NoBudget: true, Window: emptyAccount})
	if err != nil {
		return err
	}
	type run struct {
		after time.Duration
		err   error
	}
	unpaced := make(chan run, 1)
	go func() {
		after, _, err := runAgents(ctx, alone)
		unpaced <- run{after, err}
	}()
	after, renewed, err := runAgents(ctx, s.Stage)
	unpacedRun := <-unpaced
	if err := errors.Join(err, unpacedRun.err); err != nil {
		return err
	}
	r.Note("after_refill", after)
	r.Note("left_alone", unpacedRun.after)
	r.Note("renewed", renewed)
	if after >= unpacedRun.after {
		r.Miss(fmt.Errorf("the last pod ran %s after the quota was back, and %s after it without Pace", after, unpacedRun.after))
	}
	if renewed == 0 {
		return errors.New("no pod was replaced")
	}
	return nil
}

// runAgents runs a pod on each node while the account is empty. It returns how long after the
// refill the last one ran, and how many pods were replaced.
func runAgents(ctx context.Context, s *stage.Stage) (ranAfter time.Duration, renewed int, err error) {
	d, err := s.Deployment(ctx, "agent", 1)
	if err != nil {
		return 0, 0, err
	}
	set := &appsv1.DaemonSet{ObjectMeta: d.ObjectMeta, Spec: appsv1.DaemonSetSpec{Selector: d.Spec.Selector, Template: d.Spec.Template}}
	set.Spec.Template.Spec.TopologySpreadConstraints = nil
	s.Host.Spend(s.Identity(), s.Options.Limit)
	refill := time.Now().Add(s.Options.Window)
	if err := s.Client.Create(ctx, set); err != nil {
		return 0, 0, fmt.Errorf("making a DaemonSet: %w", err)
	}
	first, err := s.AwaitPods(ctx, "agent", "a pod for each node", func(pods []corev1.Pod) bool { return len(pods) == stage.Nodes })
	if err != nil {
		return 0, 0, err
	}
	came := map[types.UID]bool{}
	for _, p := range first {
		came[p.UID] = true
	}
	if err := stage.Pass(ctx, time.Until(refill)); err != nil {
		return 0, 0, err
	}
	last, err := s.AwaitPods(ctx, "agent", "all of them to run", func(pods []corev1.Pod) bool {
		return stage.Count(pods, func(p *corev1.Pod) bool { return p.Status.Phase == corev1.PodRunning && p.DeletionTimestamp == nil }) == stage.Nodes
	})
	return time.Since(refill).Round(time.Second), stage.Count(last, func(p *corev1.Pod) bool { return !came[p.UID] }), err
}

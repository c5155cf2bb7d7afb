//go:build linux

package lost

import (
	"context"
	"errors"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/registry"
)

const (
	nodes = 6
	// window keeps the wait for quota above the five minutes for which Pace packs pods beyond a sound spread. It is no longer, because
	// Pace probes an idle account only 12 times in a window.
	window = 15 * time.Minute
)

// Plans returns the suite.
func Plans() []stage.Plan {
	quota := stage.Options{Limit: nodes + soundNodes, Window: window}
	return stage.Setup{Machines: nodes}.Alone("it takes nodes away, also those of the controller",
		stage.NewCase("drained", quota, drainDeployment).Measured(),
		stage.NewCase("drained-unaware", quota, drainUnaware).Measured(),
		stage.NewCase("killed", quota, killNode).Measured(),
		stage.NewCase("drained-in-turn", quota, drainInTurn),
		stage.Case{Name: "repeated", Run: loseRepeatedly, Patience: measuredLosses * time.Minute}.Measured(),
	)
}

// drainInTurn drains and uncordons each node, as for a kernel update, right after a release took the last pulls.
func drainInTurn(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	d, err := deployment(ctx, s)
	if err != nil {
		return err
	}
	// Evicted pods are still there when their successors get a node, as those of most services are.
	d.Spec.Template.Spec.TerminationGracePeriodSeconds = new(int64(5))
	d.Spec.Template.Spec.Containers[0].Lifecycle = &corev1.Lifecycle{PreStop: &corev1.LifecycleHandler{Sleep: &corev1.SleepAction{Seconds: 2}}}
	w, err := releaseInPairs(ctx, s, r, d)
	if err != nil {
		return err
	}
	for _, node := range s.Cluster.Nodes() {
		drained := s.Kubectl(ctx, "drain", node.Name(), "--ignore-daemonsets", "--delete-emptydir-data").Tells(0)
		if drained == nil {
			drained = w.findFullestNode(ctx, "after_"+node.Name())
		}
		if err := errors.Join(drained, s.Kubectl(context.WithoutCancel(ctx), "uncordon", node.Name()).Tells(0)); err != nil {
			return err
		}
	}
	return errors.Join(w.earlierErr, s.Says(ctx, 0, []string{s.Name + "/deploy/" + app + ": to save pulls"}, "pace", "status", "-o", "wide"))
}

// drainDeployment drains the node with most pods of a Deployment.
func drainDeployment(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	d, err := deployment(ctx, s)
	if err != nil {
		return err
	}
	w, err := releaseInPairs(ctx, s, r, d)
	if err != nil {
		return err
	}
	return w.drain(ctx)
}

// drainUnaware drains a node while the registry refuses pulls, although its headers say that some are left. Pace has left two
// nodes empty and without the image, so pods go there and are refused. They must move to nodes that have it.
func drainUnaware(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	d, err := deployment(ctx, s)
	if err != nil {
		return err
	}
	w, err := releaseInPairs(ctx, s, r, d)
	if err != nil {
		return err
	}
	s.Host.SetLimit(0, 10*s.Options.Limit)
	if err := s.AwaitAccount(ctx, "Pace to see quota again", func(a v1alpha1.AccountStatus) bool { return a.Remaining > s.Options.Limit }); err != nil {
		return err
	}
	w.unaware = true
	defer s.Host.Inject(registry.Refusing(registry.HubDenial(), registry.ManifestGET))()
	if err := w.drain(ctx); err != nil {
		return err
	}
	if s.Throttled(time.Time{}) == 0 {
		return errors.New("the registry refused no pull, so no pod had to move")
	}
	return nil
}

// killNode turns off the node with most pods of a Deployment.
func killNode(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	d, err := deployment(ctx, s)
	if err != nil {
		return err
	}
	// By default Kubernetes waits five minutes before it replaces the pods of a lost node.
	for _, taint := range []string{corev1.TaintNodeNotReady, corev1.TaintNodeUnreachable} {
		d.Spec.Template.Spec.Tolerations = append(d.Spec.Template.Spec.Tolerations, corev1.Toleration{
			Key: taint, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute, TolerationSeconds: new(int64(5)),
		})
	}
	w, err := releaseInPairs(ctx, s, r, d)
	if err != nil {
		return err
	}
	node, off := s.Cluster.Node(w.fullestNode), time.Now()
	if err := node.Kill(ctx); err != nil {
		return err
	}
	_, err = s.AwaitPods(ctx, app, "Kubernetes to replace a pod of "+w.fullestNode, func(pods []corev1.Pod) bool {
		return stage.Count(pods, func(p *corev1.Pod) bool { return p.CreationTimestamp.After(off) }) > 0
	})
	if err != nil {
		return err
	}
	return w.checkReadyElsewhere(ctx, time.Now())
}

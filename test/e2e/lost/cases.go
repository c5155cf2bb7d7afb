//go:build linux

package lost

import (
	"context"
	"errors"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/registry"
)

const nodes = 6

// Plans returns the suite.
func Plans() []stage.Plan {
	quota := func(window time.Duration) stage.Options { return stage.Options{Limit: 10, Window: window} }
	setup := stage.Setup{Machines: nodes}
	return slices.Concat(
		setup.Alone("it takes nodes away, also those of the controller",
			stage.NewCase("drained", quota(3*time.Minute), drainDeployment).Measured(),
			stage.NewCase("drained-unaware", quota(3*time.Minute), drainUnaware).Measured(),
			stage.NewCase("drained-set", quota(time.Hour), drainStatefulSet).Measured(),
			stage.NewCase("killed", quota(3*time.Minute), killNode).Measured(),
			// The drains must end over 30 s before the quota returns, because Pace does not pack pods to avoid a shorter wait. The window
			// also outlasts the 2 minutes for which rebalancing pauses if a drain undoes a move.
			stage.NewCase("drained-in-turn", quota(3*time.Minute), drainInTurn).Within(8*time.Minute),
			stage.Case{Name: "two-nodes", Run: loseRepeatedly, Patience: measuredLosses * time.Minute}.Measured(),
		),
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
	w, err := releaseLastPulls(ctx, s, r, d, 3)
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
	return errors.Join(w.earlierErr, w.checkSpreadAgain(ctx))
}

// drainDeployment drains the node with most pods of a Deployment.
func drainDeployment(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	d, err := deployment(ctx, s)
	if err != nil {
		return err
	}
	w, err := releaseLastPulls(ctx, s, r, d, 1)
	if err != nil {
		return err
	}
	return w.drain(ctx)
}

// drainUnaware drains a node while the registry refuses pulls, although its headers say that some are left. Half of the
// nodes lack the image and are empty, so pods go there and are refused. They must move to nodes that have it.
func drainUnaware(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	d, err := deployment(ctx, s)
	if err != nil {
		return err
	}
	var empty []string
	for _, node := range s.Cluster.Nodes()[nodes/2:] {
		empty = append(empty, node.Name())
	}
	if err := s.Kubectl(ctx, append([]string{"cordon"}, empty...)...).Tells(0); err != nil {
		return err
	}
	w, err := releaseLastPulls(ctx, s, r, d, s.Options.Limit-nodes/2) // all that the first image leaves
	if err := errors.Join(err, s.Kubectl(context.WithoutCancel(ctx), append([]string{"uncordon"}, empty...)...).Tells(0)); err != nil {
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

// drainStatefulSet drains the node with most pods of a StatefulSet. Pace cannot spread these again, so they share nodes only to
// avoid a long wait. After the drain all share one, because a waiting pod would keep the later ones from being created.
func drainStatefulSet(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	d, err := deployment(ctx, s)
	if err != nil {
		return err
	}
	// Otherwise, the old pods would keep running on their nodes until the quota returns, and nothing would be packed.
	d.Annotations = map[string]string{v1alpha1.AnnotationPullFirst: string(v1alpha1.PullFirstNever)}
	w, err := releaseLastPulls(ctx, s, r, &appsv1.StatefulSet{ObjectMeta: d.ObjectMeta, Spec: appsv1.StatefulSetSpec{
		Replicas: d.Spec.Replicas, Selector: d.Spec.Selector, Template: d.Spec.Template,
	}}, 2)
	if err != nil {
		return err
	}
	warnings := s.Kubectl(ctx, "get", "events", "-n", s.Name, "--field-selector", "involvedObject.kind=StatefulSet,type=Warning")
	if err := warnings.Tells(0, "PackedUntilRollout"); err != nil {
		return err
	}
	return w.drain(ctx)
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
	w, err := releaseLastPulls(ctx, s, r, d, 2)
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

//go:build linux

package evictions

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
)

// pack starts a Deployment with one pod, and scales it up while the quota is exhausted. It returns when all pods are available
// on one node.
func pack(ctx context.Context, s *stage.Stage, replicas int, edit func(*appsv1.Deployment)) error {
	d, err := s.Deployment(ctx, app, 1)
	if err != nil {
		return err
	}
	d.Spec.Template.Spec.TopologySpreadConstraints = nil
	d.Spec.Template.Spec.InitContainers = []corev1.Container{{Name: "sidecar", Image: stage.Unmetered, RestartPolicy: new(corev1.ContainerRestartPolicyAlways)}}
	edit(d)
	if err := s.Create(ctx, d); err != nil {
		return err
	}
	if _, err := s.AwaitPods(ctx, app, "the first pod to be ready", func(pods []corev1.Pod) bool { return stage.ReadyNodes(pods) == 1 }); err != nil {
		return err
	}
	exhaustQuota(s)
	// While the account is paused, no pod starts on the probe result from before.
	if err := s.Pause(ctx); err != nil {
		return err
	}
	if err := s.Kubectl(ctx, "scale", "deploy/"+app, "--replicas="+strconv.Itoa(replicas), "-n", s.Name).Tells(0); err != nil {
		return err
	}
	if err := s.AwaitAccount(ctx, "Pace to know that no quota remains", func(a v1alpha1.AccountStatus) bool { return a.Remaining == 0 }); err != nil {
		return err
	}
	if err := s.Resume(ctx); err != nil {
		return err
	}
	if err := s.Await(ctx, app); err != nil {
		return err
	}
	pods, err := s.Pods(ctx, app)
	if used := stage.ReadyNodes(pods); err == nil && used != 1 {
		return fmt.Errorf("the pods run on %d nodes, so the case shows nothing", used)
	}
	return err
}

// rebalanceSlowStarters spreads five pods that count as available only 90 s after they are ready.
func rebalanceSlowStarters(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	const replicas = 5
	if err := pack(ctx, s, replicas, func(d *appsv1.Deployment) { d.Spec.MinReadySeconds = 90 }); err != nil {
		return err
	}
	restoreQuota(s)
	fewest := int32(replicas)
	err := stage.Poll(ctx, "each pod to have its own node", func(ctx context.Context) (bool, string, error) {
		var d appsv1.Deployment
		if err := s.Client.Get(ctx, client.ObjectKey{Namespace: s.Name, Name: app}, &d); err != nil {
			return false, "", err
		}
		fewest = min(fewest, d.Status.AvailableReplicas)
		pods, err := s.Pods(ctx, app)
		return stage.ReadyNodes(pods) == replicas, fmt.Sprintf("%d nodes", stage.ReadyNodes(pods)), err
	})
	r.Note("fewest_available", fewest)
	if fewest < replicas-1 {
		return fmt.Errorf("only %d of %d pods were available", fewest, replicas)
	}
	return err
}

// onNodes restricts the pods of a Deployment to some nodes.
func onNodes(d *appsv1.Deployment, names ...string) {
	term := corev1.NodeSelectorTerm{MatchExpressions: []corev1.NodeSelectorRequirement{{Key: corev1.LabelHostname, Operator: corev1.NodeSelectorOpIn, Values: names}}}
	d.Spec.Template.Spec.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{term}},
	}}
}

// keepOff starts a pod whose anti-affinity keeps the app off a node. The rule is about racks, because Pace would see one about nodes or
// zones, and then restart nothing.
func keepOff(ctx context.Context, s *stage.Stage, node string) error {
	const rack = "test.pullpace.dev/rack"
	if err := s.LabelNodes(ctx, rack, "1", node); err != nil {
		return err
	}
	d := ground.Deployment(s.Name, "neighbour", stage.Unmetered, 1)
	onNodes(d, node)
	term := corev1.PodAffinityTerm{TopologyKey: rack, LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": app}}}
	d.Spec.Template.Spec.Affinity.PodAntiAffinity = &corev1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{term}}
	if err := s.Create(ctx, d); err != nil {
		return err
	}
	return s.Await(ctx, d.Name)
}

// rebalanceAgainstTheScheduler packs three pods on one node of a pool of two, and the scheduler refuses the other node. The
// leader changes after each restart.
func rebalanceAgainstTheScheduler(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	const (
		replicas     = 3
		mostRestarts = 2
		// watchedFor is the back-off after a useless restart, and the time until a new leader looks at the spread again.
		watchedFor = 3 * time.Minute
	)
	pool := []string{s.Cluster.Nodes()[0].Name(), s.Cluster.Nodes()[1].Name()}
	if err := keepOff(ctx, s, pool[1]); err != nil {
		return err
	}
	if err := pack(ctx, s, replicas, func(d *appsv1.Deployment) { onNodes(d, pool...) }); err != nil {
		return err
	}
	seen := map[types.UID]bool{}
	restarts := func(pods []corev1.Pod) int {
		for i := range pods {
			seen[pods[i].UID] = true
		}
		return len(seen) - replicas
	}
	restoreQuota(s)
	for want := 1; want <= mostRestarts; want++ {
		if _, err := s.AwaitPods(ctx, app, fmt.Sprint("restart ", want), func(pods []corev1.Pod) bool { return restarts(pods) >= want }); err != nil {
			return err
		}
		if err := changeLeader(ctx, s); err != nil {
			return err
		}
	}
	if err := stage.Pass(ctx, watchedFor); err != nil {
		return err
	}
	pods, err := s.Pods(ctx, app)
	if err != nil {
		return err
	}
	r.Note("restarts", restarts(pods))
	if restarts(pods) > mostRestarts {
		return fmt.Errorf("at least %d pods were restarted, want %d", restarts(pods), mostRestarts)
	}
	why := []string{"two restarts in a row did not improve the spread"}
	return errors.Join(
		s.Says(ctx, 0, why, "get", "events", "-n", s.Name, "--field-selector", "reason=NotEvicted,type=Warning"),
		s.Says(ctx, 0, why, "pace", "status", "-o", "wide"),
	)
}

// changeLeader deletes the leading replica, and waits until another one leads.
func changeLeader(ctx context.Context, s *stage.Stage) error {
	leader := func(ctx context.Context) (string, error) {
		lease, err := s.Cluster.Client().CoordinationV1().Leases(v1alpha1.Namespace).Get(ctx, v1alpha1.Heartbeat, metav1.GetOptions{})
		if err != nil {
			return "", err
		}
		return ptr.Deref(lease.Spec.HolderIdentity, ""), nil
	}
	before, err := leader(ctx)
	if err != nil {
		return err
	}
	if err := s.Kubectl(ctx, "delete", "pod", before, "-n", v1alpha1.Namespace).Tells(0); err != nil {
		return err
	}
	return stage.Poll(ctx, "another leader", func(ctx context.Context) (bool, string, error) {
		now, err := leader(ctx)
		return err == nil && now != before, now, err
	})
}

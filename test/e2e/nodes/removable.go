//go:build linux

package nodes

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

const (
	// sharedNodes is on how many nodes pods stand when only that many pulls are left, the default of placement.minNodes.
	sharedNodes = 3
	// twoANode is a CPU request. A node of the pool has room for two.
	twoANode = "1800m"
	// largeLimit is far above what this case needs.
	largeLimit = 1000
	// grown pods need one node more than the pool has.
	grown = 2*replacing + 2
	// nearLimit pays for a pull on each old node, and for a new node for each pod.
	nearLimit = replacing + grown
)

// removable starts pods that prefer separate nodes. On few pulls they share nodes, which they fill.
// All but one end. Then Karpenter moves that one to a node which Pace did not choose, and removes
// the others. After that it replaces this node, too.
func removable(ctx context.Context, s *scene, r *suite.Report) error {
	pods, err := s.shareNodes(ctx)
	if err != nil {
		return err
	}
	s.Host.SetLimit(0, largeLimit)
	if err := s.AwaitAccount(ctx, "the larger limit to be read", func(a v1alpha1.AccountStatus) bool { return a.Limit == largeLimit }); err != nil {
		return err
	}
	began := time.Now()
	if err := errors.Join(s.anchor(ctx, pods), s.Kubectl(ctx, "delete", "deploy/base", "-n", s.Name).Tells(0),
		s.Kubectl(ctx, "scale", "deploy/app", "--replicas", "1", "-n", s.Name).Tells(0),
		s.Kubectl(ctx, "patch", "nodepool", s.Name, "--type", "merge", "-p", `{"spec":{"disruption":{"consolidationPolicy":"WhenEmptyOrUnderutilized","consolidateAfter":"0s"}}}`).Tells(0),
		s.awaitOneNode(ctx, "half-empty nodes to go", "")); err != nil {
		return err
	}
	r.Note("consolidated_after", time.Since(began).Round(time.Second))
	return errors.Join(s.Kubectl(ctx, "delete", "pod/anchor", "-n", s.Name).Tells(0), s.changeMachine(ctx),
		s.awaitOneNode(ctx, "the last node to be replaced", "new"), s.CheckNoneRefused())
}

// outgrown replaces all nodes under such pods while the limit stays near, and lets the workload grow beyond its nodes.
// Karpenter must replace the nodes that Pace chose for the first pods, and add a node for each pod that finds no room. Whether Pace
// chooses nodes for the later pods too depends on the order in which Karpenter works, so their number is only noted.
func outgrown(ctx context.Context, s *scene, r *suite.Report) error {
	first, err := s.shareNodes(ctx)
	if err != nil {
		return err
	}
	if stage.Count(first, gate.Placed) == 0 {
		return errors.New("no pod got a node from Pace before the nodes are replaced, so nothing is shown")
	}
	s.Host.SetLimit(0, nearLimit)
	if err := s.AwaitAccount(ctx, "the larger limit to be read", func(a v1alpha1.AccountStatus) bool { return a.Limit == nearLimit }); err != nil {
		return err
	}
	began := time.Now()
	if err := errors.Join(s.Kubectl(ctx, "delete", "deploy/base", "-n", s.Name).Tells(0), s.changeMachine(ctx),
		s.Kubectl(ctx, "scale", "deploy/app", "--replicas", fmt.Sprint(grown), "-n", s.Name).Tells(0)); err != nil {
		return err
	}
	if err := stage.Poll(ctx, "all nodes to be replaced", func(ctx context.Context) (bool, string, error) {
		nodes, err := s.nodes(ctx)
		old := slices.DeleteFunc(nodes, func(n corev1.Node) bool { return n.Labels["pace.test/machine"] == "new" })
		return len(old) == 0, fmt.Sprintf("%d are old", len(old)), err
	}); err != nil {
		return err
	}
	if err := s.awaitReady(ctx, grown); err != nil {
		return err
	}
	r.Note("ready_after", time.Since(began).Round(time.Second))
	pods, err := s.Pods(ctx, "app")
	r.Note("placed", stage.Count(pods, gate.Placed))
	return errors.Join(err, s.CheckNoneRefused())
}

// shareNodes starts pods that prefer separate nodes, and has Pace bring them together on half of the pool's nodes.
func (s *scene) shareNodes(ctx context.Context) ([]corev1.Pod, error) {
	if err := errors.Join(s.replaceAtOnce(ctx), s.addSpareNodes(ctx)); err != nil {
		return nil, err
	}
	d, err := s.workload(ctx, "app", replacing, twoANode)
	if err != nil {
		return nil, err
	}
	d.Spec.Template.Spec.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
		PreferredDuringSchedulingIgnoredDuringExecution: []corev1.WeightedPodAffinityTerm{{Weight: 100, PodAffinityTerm: corev1.PodAffinityTerm{
			TopologyKey: corev1.LabelHostname, LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "app"}}}}}}}
	// Pace must decide on all of them at once, after it has seen that the nodes are ready.
	if err := errors.Join(s.Pause(ctx), s.Create(ctx, d)); err != nil {
		return nil, err
	}
	if _, err := s.AwaitPods(ctx, "app", "all pods to be held", func(pods []corev1.Pod) bool {
		return stage.Count(pods, stage.HeldFor(core.Paused)) == replacing
	}); err != nil {
		return nil, err
	}
	if err := errors.Join(s.Resume(ctx), s.awaitReady(ctx, replacing)); err != nil {
		return nil, err
	}
	pods, err := s.Pods(ctx, "app")
	return pods, errors.Join(err, s.CheckCharged(sharedNodes))
}

// anchor keeps a node on which no pod of the app runs.
func (s *scene) anchor(ctx context.Context, pods []corev1.Pod) error {
	nodes, err := s.nodes(ctx)
	i := slices.IndexFunc(nodes, func(n corev1.Node) bool {
		return !slices.ContainsFunc(pods, func(p corev1.Pod) bool { return p.Spec.NodeName == n.Name })
	})
	if err != nil || i < 0 {
		return fmt.Errorf("looking for a node without the app: %w", err)
	}
	p := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: s.Name, Name: "anchor", Annotations: map[string]string{"karpenter.sh/do-not-disrupt": "true"}}}
	p.Spec.NodeName, p.Spec.Containers = nodes[i].Name, []corev1.Container{{Name: "anchor", Image: stage.Unmetered}}
	p.Spec.Tolerations = []corev1.Toleration{{Operator: corev1.TolerationOpExists}}
	return s.Client.Create(ctx, p)
}

// awaitOneNode waits until the pool has one node, with that machine image, and the last pod is ready.
func (s *scene) awaitOneNode(ctx context.Context, goal, machine string) error {
	if err := stage.Poll(ctx, goal, func(ctx context.Context) (bool, string, error) {
		nodes, err := s.nodes(ctx)
		return len(nodes) == 1 && nodes[0].Labels["pace.test/machine"] == machine, fmt.Sprintf("%d are left", len(nodes)), err
	}); err != nil {
		return err
	}
	return s.awaitReady(ctx, 1)
}

// addSpareNodes makes the pool add its nodes before the workload needs them. Each gets one pod with
// a host port, so no two share a node.
func (s *scene) addSpareNodes(ctx context.Context) error {
	d, err := s.workload(ctx, "base", replacing, "100m")
	if err != nil {
		return err
	}
	c := &d.Spec.Template.Spec.Containers[0]
	c.Image, c.Ports = stage.Unmetered, []corev1.ContainerPort{{ContainerPort: 8080, HostPort: 8080}}
	if err := s.Create(ctx, d); err != nil {
		return err
	}
	return stage.Poll(ctx, "the nodes to be ready", func(ctx context.Context) (bool, string, error) {
		nodes, err := s.nodes(ctx)
		ready := 0
		for i := range nodes {
			if inspect.TakesPods(&nodes[i]) {
				ready++
			}
		}
		return ready == replacing, fmt.Sprintf("%d of %d are", ready, replacing), err
	})
}

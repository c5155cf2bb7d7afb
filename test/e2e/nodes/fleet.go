//go:build linux

package nodes

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
)

// labelGroup labels nodes that the cases add themselves.
const labelGroup = "eks.amazonaws.com/nodegroup"

// fleet is a stage with a pool of nodes that the case adds itself, as a cloud's node group does.
// Each node runs an agent.
type fleet struct {
	*stage.Stage
	record *nodeRecord
	// startsIn is how long new nodes are not Ready.
	startsIn time.Duration
	// warm holds the nodes that have the agent's image from the start.
	warm []string
}

// newFleet creates the DaemonSet and so many nodes that are Ready and have its image.
func newFleet(ctx context.Context, s *stage.Stage, warm int) (*fleet, error) {
	f := &fleet{Stage: s, startsIn: startsIn}
	if err := s.RunAgent(ctx, labelGroup); err != nil {
		return nil, err
	}
	if err := f.watch(ctx); err != nil {
		return nil, err
	}
	names := f.namesOf("warm", warm)
	f.warm = names
	return f, errors.Join(f.addNodes(ctx, names, 0), f.awaitJoined(ctx, names))
}

// namesOf returns the names of n nodes.
func (f *fleet) namesOf(kind string, n int) (namesOf []string) {
	for i := range n {
		namesOf = append(namesOf, fmt.Sprintf("%s-%s-%d", f.Name, kind, i+1))
	}
	return namesOf
}

// New nodes are not Ready for a while. Only then can they be held. startsIn is about as long as
// with kubelets, and longer than any turn of a busy controller. startsSooner is for hundreds of
// nodes within a minute, so that few start at the same time.
const (
	startsIn     = 20 * time.Second
	startsSooner = 10 * time.Second
)

// newNode returns a node as it registers.
func (f *fleet) newNode(name string) *corev1.Node {
	n := stage.FakeNode(name, f.startsIn)
	n.Labels[labelGroup] = f.Name
	n.Spec.Taints = []corev1.Taint{{Key: stage.PoolTaint, Value: f.Name, Effect: corev1.TaintEffectNoSchedule}}
	if slices.Contains(f.warm, name) {
		n.Status.Phase, n.Status.Images = corev1.NodeRunning, []corev1.ContainerImage{{Names: []string{f.Image(stage.Agent)}, SizeBytes: 1 << 20}}
		n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue, LastHeartbeatTime: metav1.Now(), LastTransitionTime: metav1.Now()}}
	}
	return n
}

// addNodes registers the nodes, evenly over that time.
func (f *fleet) addNodes(ctx context.Context, names []string, within time.Duration) error {
	group, making := errgroup.WithContext(ctx)
	group.SetLimit(parallelNodes)
	for _, name := range names {
		group.Go(func() error {
			if err := f.Client.Create(making, f.newNode(name)); err != nil {
				return fmt.Errorf("making a node: %w", err)
			}
			return nil
		})
		if err := stage.Pass(making, within/time.Duration(len(names))); err != nil {
			break
		}
	}
	return group.Wait()
}

// addTainted registers a node with Pace's taint, as a kubelet does that is configured so. No
// controller has seen that node.
func (f *fleet) addTainted(ctx context.Context, name string) error {
	n := f.newNode(name)
	n.Spec.Taints = append(n.Spec.Taints, corev1.Taint{Key: v1alpha1.Taint, Effect: corev1.TaintEffectNoSchedule})
	if err := f.Client.Create(ctx, n); err != nil {
		return fmt.Errorf("making a node: %w", err)
	}
	return nil
}

// parallelNodes is how many nodes are added at the same time.
const parallelNodes = 8

// awaitJoined waits until those nodes run the agent and have no mark of Pace left.
func (f *fleet) awaitJoined(ctx context.Context, names []string) error {
	return stage.Poll(ctx, "nodes to join", func(context.Context) (bool, string, error) {
		awaitJoined, held := f.record.count(names)
		return awaitJoined == len(names), fmt.Sprintf("%d of %d joined, %d held", awaitJoined, len(names), held), nil
	})
}

// awaitHeld waits until so many nodes of the fleet have Pace's taint.
func (f *fleet) awaitHeld(ctx context.Context, want int) error {
	return stage.Poll(ctx, fmt.Sprintf("%d nodes to be held", want), func(context.Context) (bool, string, error) {
		names := f.record.names(f.record.held)
		return len(names) >= want, fmt.Sprintf("%d are: %v", len(names), names), nil
	})
}

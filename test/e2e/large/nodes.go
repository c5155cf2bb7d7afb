//go:build linux

package large

import (
	"context"
	"errors"
	"fmt"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/pullpace/pace/test/cluster"
	"github.com/pullpace/pace/test/e2e/stage"
)

const (
	nodes = 1000
	// unneededEvery: one in so many nodes has cluster-autoscaler's taint for unneeded nodes, and more capacity than others.
	unneededEvery = 4
	unneededTaint = "DeletionCandidateOfClusterAutoscaler"
)

func nodeName(i int) string { return fmt.Sprintf("made-up-%04d", i) }

func isUnneeded(i int) bool { return i%unneededEvery == 0 }

// addNodes creates the nodes. Only pods that tolerate their taint go there.
func addNodes(ctx context.Context, lab *stage.Lab) error {
	config := lab.Cluster.RESTConfig()
	config.QPS = -1
	clientset, err := kubernetes.NewForConfig(config)
	if err != nil {
		return fmt.Errorf("making a client: %w", err)
	}
	// The node lifecycle controller would take a minute to remove the taint that admission adds to each new node.
	thaw, err := lab.Cluster.FreezeControllers(ctx)
	if err != nil {
		return err
	}
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(16)
	for i := range nodes {
		group.Go(func() error {
			created, err := clientset.CoreV1().Nodes().Create(ctx, node(i), metav1.CreateOptions{})
			if err != nil {
				return fmt.Errorf("creating a node: %w", err)
			}
			created.Spec.Taints = node(i).Spec.Taints
			_, err = clientset.CoreV1().Nodes().Update(ctx, created, metav1.UpdateOptions{})
			return err
		})
	}
	return errors.Join(group.Wait(), thaw())
}

func node(i int) *corev1.Node {
	n := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: nodeName(i), Labels: map[string]string{
		cluster.LabelUnrun: cluster.LabelUnrunValue, corev1.LabelHostname: nodeName(i), corev1.LabelTopologyZone: string(rune('a' + i%3)),
	}}}
	n.Spec.Taints = []corev1.Taint{{Key: cluster.LabelUnrun, Value: cluster.LabelUnrunValue, Effect: corev1.TaintEffectNoSchedule}}
	capacity := resource.MustParse("80")
	if isUnneeded(i) {
		n.Spec.Taints = append(n.Spec.Taints, corev1.Taint{Key: unneededTaint, Effect: corev1.TaintEffectPreferNoSchedule})
		capacity = resource.MustParse("110")
	}
	n.Status.Allocatable = corev1.ResourceList{
		corev1.ResourceCPU: resource.MustParse("16"), corev1.ResourceMemory: resource.MustParse("64Gi"), corev1.ResourcePods: capacity,
	}
	n.Status.Capacity = n.Status.Allocatable
	n.Status.NodeInfo.ContainerRuntimeVersion = "containerd://2.4.2"
	n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue, LastHeartbeatTime: metav1.Now()}}
	return n
}

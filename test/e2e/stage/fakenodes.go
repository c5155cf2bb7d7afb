//go:build linux

package stage

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/test/cluster"
)

// FakeNode returns a node without a kubelet, as it registers. It has 4 CPUs, and is Ready after a while.
func FakeNode(name string, readyAfter time.Duration) *corev1.Node {
	capacity := corev1.ResourceList{
		corev1.ResourceCPU: resource.MustParse("4"), corev1.ResourceMemory: resource.MustParse("16Gi"), corev1.ResourcePods: resource.MustParse("110"),
	}
	return &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{
			Name: name,
			Labels: map[string]string{
				cluster.LabelUnrun: cluster.LabelUnrunValue, corev1.LabelHostname: name, corev1.LabelOSStable: "linux", corev1.LabelArchStable: "amd64",
			},
			Annotations: map[string]string{cluster.AnnotationReadyAfter: readyAfter.String()},
		},
		Status: corev1.NodeStatus{
			Capacity: capacity, Allocatable: capacity, NodeInfo: corev1.NodeSystemInfo{BootID: name + "-1"},
			// Kubelets set this condition too. Without it, Kubernetes would remove the taint of a node that is not ready at once.
			Conditions: []corev1.NodeCondition{{
				Type: corev1.NodeReady, Status: corev1.ConditionFalse, Reason: "KubeletNotReady", LastHeartbeatTime: metav1.Now(), LastTransitionTime: metav1.Now(),
			}},
		},
	}
}

// FakeWorker returns the name of one of the nodes of [Setup.FakeWorkers], counted from 0.
func FakeWorker(i int) string { return fmt.Sprint("fake-", i+1) }

func (s Setup) addFakeWorkers(ctx context.Context, l *Lab) error {
	if !s.FakeWorkers {
		return nil
	}
	// With a host name, a machine would count as an empty domain in every spread constraint.
	err := errors.Join(
		l.Kubectl(ctx, "taint", "nodes", "--all", PoolTaint+"=pace:NoSchedule").Tells(0),
		l.Kubectl(ctx, "label", "nodes", "--all", corev1.LabelHostname+"-").Tells(0),
	)
	for i := range Nodes {
		err = errors.Join(err, l.Client.Create(ctx, FakeNode(FakeWorker(i), time.Second)))
	}
	if err != nil {
		return err
	}
	return Poll(ctx, "the fake nodes to take pods", func(ctx context.Context) (bool, string, error) {
		var nodes corev1.NodeList
		err := l.Client.List(ctx, &nodes)
		open := slices.DeleteFunc(nodes.Items, func(n corev1.Node) bool { return len(n.Spec.Taints) > 0 })
		return len(open) == Nodes, fmt.Sprintf("%d do", len(open)), err
	})
}

package kubelet

import (
	"context"
	"math/rand/v2"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// These are the kubelet's defaults.
const (
	renewLeaseEvery = 10 * time.Second
	listImagesEvery = 30 * time.Second
)

func (k *Kubelet) register(ctx context.Context) error {
	name := k.machine.Name
	labels := map[string]string{corev1.LabelHostname: name, corev1.LabelOSStable: "linux", corev1.LabelArchStable: "amd64"}
	_, err := k.client.CoreV1().Nodes().Create(ctx, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: labels}}, metav1.CreateOptions{})
	if client.IgnoreAlreadyExists(err) != nil {
		return err
	}
	return k.reportStatus(ctx)
}

func (k *Kubelet) reportStatus(ctx context.Context) error {
	ready := corev1.NodeCondition{Type: corev1.NodeReady, Status: corev1.ConditionTrue, Reason: "KubeletReady"}
	if k.isShuttingDown() {
		ready = corev1.NodeCondition{Type: corev1.NodeReady, Status: corev1.ConditionFalse, Reason: "KubeletNotReady", Message: "node is shutting down"}
	}
	ready.LastHeartbeatTime = metav1.Now()
	capacity := corev1.ResourceList{
		corev1.ResourceCPU: resource.MustParse("2"), corev1.ResourceMemory: resource.MustParse("16Gi"), corev1.ResourcePods: resource.MustParse("110"),
	}
	nodes := k.client.CoreV1().Nodes()
	return retry.RetryOnConflict(retry.DefaultRetry, func() error {
		node, err := nodes.Get(ctx, k.machine.Name, metav1.GetOptions{})
		if err != nil {
			return err
		}
		ready.LastTransitionTime = ready.LastHeartbeatTime
		if before := node.Status.Conditions; len(before) > 0 && before[0].Status == ready.Status {
			ready.LastTransitionTime = before[0].LastTransitionTime
		}
		node.Status = corev1.NodeStatus{
			Capacity: capacity, Allocatable: capacity, Conditions: []corev1.NodeCondition{ready}, Images: k.machine.images.list(),
			NodeInfo: corev1.NodeSystemInfo{
				KubeletVersion: k.machine.Version, ContainerRuntimeVersion: "containerd://2.4.2", OperatingSystem: "linux", Architecture: "amd64",
			},
		}
		_, err = nodes.UpdateStatus(ctx, node, metav1.UpdateOptions{})
		return err
	})
}

// sendHeartbeats renews the node's Lease, and reports new images. A write that fails is repeated with the next heartbeat.
func (k *Kubelet) sendHeartbeats(ctx context.Context) {
	listImagesAt := time.Now().Add(rand.N(listImagesEvery))
	reported := len(k.machine.images.list())
	for {
		_ = k.renewLease(ctx)
		if !time.Now().Before(listImagesAt) {
			listImagesAt = time.Now().Add(listImagesEvery)
			if images := len(k.machine.images.list()); images != reported && k.reportStatus(ctx) == nil {
				reported = images
			}
		}
		if !sleep(ctx, renewLeaseEvery) {
			return
		}
	}
}

func (k *Kubelet) renewLease(ctx context.Context) error {
	leases := k.client.CoordinationV1().Leases(corev1.NamespaceNodeLease)
	lease, err := leases.Get(ctx, k.machine.Name, metav1.GetOptions{})
	if client.IgnoreNotFound(err) != nil {
		return err
	}
	lease.Name = k.machine.Name
	lease.Spec = coordinationv1.LeaseSpec{HolderIdentity: &k.machine.Name, RenewTime: new(metav1.NowMicro())}
	_, err = leases.Update(ctx, lease, metav1.UpdateOptions{}) // an update also creates a Lease
	return err
}

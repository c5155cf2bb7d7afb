//go:build linux

package cluster

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ClusterAutoscalerVariable is the environment variable for the path of a cluster-autoscaler with the Cluster API provider.
const ClusterAutoscalerVariable = "PACE_CLUSTER_AUTOSCALER"

// ClusterAutoscalerStatus is the ConfigMap to which cluster-autoscaler writes its status.
const ClusterAutoscalerStatus = "cluster-autoscaler-status"

const clusterAutoscaler = "cluster-autoscaler"

// machineCRD is the least that the Cluster API provider needs of a kind: it reads fields by name, and writes the scale subresource.
const machineCRD = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: %[2]s.cluster.x-k8s.io}
spec:
  group: cluster.x-k8s.io
  scope: Namespaced
  names: {kind: %[1]s, plural: %[2]s}
  versions:
  - name: v1beta1
    served: true
    storage: true
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
    subresources: {scale: {specReplicasPath: .spec.replicas, statusReplicasPath: .status.replicas}}
`

// AddMachineKinds adds the kinds in which cluster-autoscaler looks for node groups.
func (c *Cluster) AddMachineKinds(ctx context.Context) error {
	for _, kind := range []string{"Machine", "MachineSet", "MachinePool"} {
		if err := c.applyCRD(ctx, fmt.Appendf(nil, machineCRD, kind, strings.ToLower(kind)+"s")); err != nil {
			return fmt.Errorf("applying the CRD of %s: %w", kind, err)
		}
	}
	return nil
}

// StartClusterAutoscaler starts the cluster-autoscaler at a path, with its default settings. It raises the replicas of
// MachinePools, and the caller must add their nodes.
//
// Its kwok provider would need no such help, but takes the number of registered nodes for the target size. Its status would
// therefore never show that a node is on its way.
func (c *Cluster) StartClusterAutoscaler(ctx context.Context, path string) error {
	return c.StartClusterAutoscalerIn(ctx, path, metav1.NamespaceSystem)
}

// StartClusterAutoscalerIn is [Cluster.StartClusterAutoscaler] with the status in a namespace, which must exist.
func (c *Cluster) StartClusterAutoscalerIn(ctx context.Context, path, namespace string) error {
	if err := c.checkControl(); err != nil {
		return err
	}
	program, err := exec.LookPath(path)
	if err == nil {
		program, err = filepath.Abs(program)
	}
	if err != nil {
		return fmt.Errorf("finding the program that %s names: %w", ClusterAutoscalerVariable, err)
	}
	if err := c.AddMachineKinds(ctx); err != nil {
		return err
	}
	return c.fail(c.launchOther(ctx, clusterAutoscaler, []string{
		program, "--cloud-provider=clusterapi", "--kubeconfig=" + c.kubeconfig, "--leader-elect=false",
		"--address=127.0.0.1:18085", "--v=2", "--namespace=" + namespace,
	}))
}

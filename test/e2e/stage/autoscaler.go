//go:build linux

package stage

import (
	"context"
	"fmt"
)

// AddAutoscalerPod adds a namespace with a pod that looks like that of cluster-autoscaler. The real program runs beside the control
// plane, so the pod has a gate and never starts.
func (l *Lab) AddAutoscalerPod(ctx context.Context, namespace string) error {
	return l.Apply(ctx, fmt.Sprintf(`apiVersion: v1
kind: Namespace
metadata: {name: %[1]s}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: cluster-autoscaler, namespace: %[1]s}
---
apiVersion: v1
kind: Pod
metadata: {name: cluster-autoscaler, namespace: %[1]s}
spec:
  serviceAccountName: cluster-autoscaler
  schedulingGates: [{name: example.com/runs-elsewhere}]
  containers: [{name: main, image: %[2]s, command: [/cluster-autoscaler]}]
`, namespace, Unmetered))
}

// LetAutoscalerUpdateNodes gives the ServiceAccount of that pod the permissions on nodes that the autoscaler's Helm chart grants.
func (l *Lab) LetAutoscalerUpdateNodes(ctx context.Context, namespace string) error {
	return l.Apply(ctx, fmt.Sprintf(`apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: cluster-autoscaler}
rules: [{apiGroups: [""], resources: [nodes], verbs: [get, list, watch, update]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: cluster-autoscaler}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-autoscaler}
subjects: [{kind: ServiceAccount, name: cluster-autoscaler, namespace: %s}]
`, namespace))
}

// RemoveAutoscalerPod deletes that pod, which would stop node holds, and the status beside it.
func (l *Lab) RemoveAutoscalerPod(ctx context.Context, namespace string) error {
	return l.Kubectl(ctx, "delete", "pod/cluster-autoscaler", "configmap/cluster-autoscaler-status", "--ignore-not-found", "-n", namespace).Tells(0)
}

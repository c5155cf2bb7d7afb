//go:build linux

package nodes

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/test/e2e/stage"
)

// labelPool is on every node and NodeClaim of a NodePool.
const labelPool = "karpenter.sh/nodepool"

// instanceType has 4 CPUs.
const instanceType = "c-4x-amd64-linux"

// poolZones returns the zones of every NodePool. Karpenter counts the zones of all NodePools as spread domains, so a fourth zone
// in one pool would keep pods with a zone constraint from getting nodes in another.
func poolZones() []string { return []string{"test-zone-a", "test-zone-b", "test-zone-c"} }

const nodeClass = `apiVersion: karpenter.kwok.sh/v1alpha1
kind: KWOKNodeClass
metadata: {name: default}
`

// scene is a stage with a NodePool of the same name.
type scene struct{ *stage.Stage }

// addPool creates a NodePool whose nodes have 4 CPUs. They register with startupTaints, which stay
// until somebody removes them.
func (s *scene) addPool(ctx context.Context, startupTaints []string) error {
	startup := ""
	for _, key := range startupTaints {
		startup += fmt.Sprintf("\n      - {key: %s, effect: NoSchedule}", key)
	}
	if startup != "" {
		startup = "\n      startupTaints:" + startup
	}
	return s.Apply(ctx, fmt.Sprintf(`apiVersion: karpenter.sh/v1
kind: NodePool
metadata: {name: %[1]s}
spec:
  template:
    spec:
      nodeClassRef: {group: karpenter.kwok.sh, kind: KWOKNodeClass, name: default}
      expireAfter: Never
      taints:
      - {key: %[2]s, value: %[1]s, effect: NoSchedule}%[3]s
      requirements:
      - {key: karpenter.sh/capacity-type, operator: In, values: [on-demand]}
      - {key: node.kubernetes.io/instance-type, operator: In, values: [%[4]s]}
      - {key: topology.kubernetes.io/zone, operator: In, values: [%[5]s]}
  disruption: {consolidationPolicy: WhenEmpty, consolidateAfter: Never}
`, s.Name, stage.PoolTaint, startup, instanceType, strings.Join(poolZones(), ", ")))
}

// CPU requests: a node of the pool has room for one or three. Karpenter reserves a tenth of one of
// the 4 CPUs.
const (
	oneANode   = "3"
	threeANode = "1200m"
)

// workload pushes the app's image and returns a Deployment for the nodes of the pool, with that CPU
// request.
func (s *scene) workload(ctx context.Context, app string, replicas int32, cpu string) (*appsv1.Deployment, error) {
	d, err := s.Deployment(ctx, app, replicas)
	if err != nil {
		return nil, err
	}
	pod := &d.Spec.Template.Spec
	pod.TopologySpreadConstraints = nil
	pod.NodeSelector = map[string]string{labelPool: s.Name}
	pod.Tolerations = []corev1.Toleration{{Key: stage.PoolTaint, Operator: corev1.TolerationOpExists}}
	pod.Containers[0].Resources.Requests = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(cpu)}
	return d, nil
}

// deploy creates a workload.
func (s *scene) deploy(ctx context.Context, app string, replicas int32, cpu string) error {
	d, err := s.workload(ctx, app, replicas, cpu)
	if err != nil {
		return err
	}
	return s.Create(ctx, d)
}

// awaitReady waits until so many pods of the app are Ready by their own status. The status of a
// Deployment can be minutes late on a busy machine.
func (s *scene) awaitReady(ctx context.Context, want int) error {
	_, err := s.AwaitPods(ctx, "app", fmt.Sprintf("%d pods to be Ready", want), func(pods []corev1.Pod) bool {
		return len(pods) == want && stage.Count(pods, stage.Ready) == want
	})
	return err
}

func (s *scene) nodes(ctx context.Context) ([]corev1.Node, error) {
	var list corev1.NodeList
	if err := s.Client.List(ctx, &list, client.MatchingLabels{labelPool: s.Name}); err != nil {
		return nil, fmt.Errorf("listing nodes: %w", err)
	}
	return list.Items, nil
}

// claimsMadeAt returns when the NodeClaims of the pool were created, the oldest first.
func (s *scene) claimsMadeAt(ctx context.Context) (made []time.Time, err error) {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(schema.GroupVersionKind{Group: "karpenter.sh", Version: "v1", Kind: "NodeClaimList"})
	if err := s.Client.List(ctx, list, client.MatchingLabels{labelPool: s.Name}); err != nil {
		return nil, fmt.Errorf("listing NodeClaims: %w", err)
	}
	for i := range list.Items {
		made = append(made, list.Items[i].GetCreationTimestamp().Time)
	}
	slices.SortFunc(made, time.Time.Compare)
	return made, nil
}

// Package inventory reads a cluster for `plan`, `doctor`, `cost` and `simulate import`. An [Inventory] lists each kind once, when it is
// first needed. [Inventory.ForSimulation] is the only source of the objects that a scenario is drafted from, so a kind that is
// added there reaches every command. A [Reader] adds what only a diagnosis needs.
package inventory

import (
	"context"
	"maps"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/capture"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
)

// Inventory has the objects of a cluster. Their users share them, and must not change them. It is not safe for concurrent use.
type Inventory struct {
	Nodes             Kind[corev1.Node]
	Namespaces        Kind[corev1.Namespace]
	Pods              Kind[corev1.Pod]
	Deployments       Kind[appsv1.Deployment]
	DaemonSets        Kind[appsv1.DaemonSet]
	StatefulSets      Kind[appsv1.StatefulSet]
	CronJobs          Kind[batchv1.CronJob]
	Rollouts          Kind[unstructured.Unstructured]
	DisruptionBudgets Kind[policyv1.PodDisruptionBudget]
	Autoscalers       Kind[autoscalingv2.HorizontalPodAutoscaler]
	Claims            Kind[corev1.PersistentVolumeClaim]
	// Budgets and Policies give a NoMatch error if Pace is not installed.
	Budgets  Kind[v1alpha1.PullBudget]
	Policies Kind[v1alpha1.PacePolicy]

	cluster  *cluster.Cluster
	kubelets map[string]capture.Kubelet // by node
	// noKubelets is why a kubelet could not be asked. No other is asked after that.
	noKubelets error
}

// Kind has the objects of one kind, or why they could not be listed.
type Kind[T any] struct {
	list   func(context.Context) ([]T, error)
	isRead bool
	items  []T
	err    error
}

// All returns the objects. Only the first call asks the API server.
func (k *Kind[T]) All(ctx context.Context) ([]T, error) {
	if !k.isRead {
		k.items, k.err = k.list(ctx)
		k.isRead = true
	}
	return k.items, k.err
}

// New returns the inventory of a whole cluster. It sends no request yet.
func New(c *cluster.Cluster) *Inventory { return inNamespace(c, metav1.NamespaceAll) }

func inNamespace(c *cluster.Cluster, namespace string) *Inventory {
	in := client.InNamespace(namespace)
	i := &Inventory{
		Nodes:             kindOf[corev1.Node](c, "nodes", &corev1.NodeList{}),
		Namespaces:        kindOf[corev1.Namespace](c, "namespaces", &corev1.NamespaceList{}),
		Pods:              kindOf[corev1.Pod](c, "pods", &corev1.PodList{}, in),
		Deployments:       kindOf[appsv1.Deployment](c, "deployments", &appsv1.DeploymentList{}, in),
		DaemonSets:        kindOf[appsv1.DaemonSet](c, "daemonsets", &appsv1.DaemonSetList{}, in),
		StatefulSets:      kindOf[appsv1.StatefulSet](c, "statefulsets", &appsv1.StatefulSetList{}, in),
		CronJobs:          kindOf[batchv1.CronJob](c, "cronjobs", &batchv1.CronJobList{}, in),
		DisruptionBudgets: kindOf[policyv1.PodDisruptionBudget](c, "poddisruptionbudgets", &policyv1.PodDisruptionBudgetList{}, in),
		Autoscalers:       kindOf[autoscalingv2.HorizontalPodAutoscaler](c, "horizontalpodautoscalers", &autoscalingv2.HorizontalPodAutoscalerList{}, in),
		Claims:            kindOf[corev1.PersistentVolumeClaim](c, "persistentvolumeclaims", &corev1.PersistentVolumeClaimList{}, in),
		cluster:           c,
		kubelets:          map[string]capture.Kubelet{},
	}
	i.Rollouts.list = func(ctx context.Context) ([]unstructured.Unstructured, error) {
		return cluster.Objects(ctx, c.Client, workload.NewRollout().GroupVersionKind(), in)
	}
	i.Budgets.list = func(ctx context.Context) ([]v1alpha1.PullBudget, error) { return cluster.Budgets(ctx, c.Client) }
	i.Policies.list = func(ctx context.Context) ([]v1alpha1.PacePolicy, error) { return cluster.Policies(ctx, c.Client) }
	return i
}

// object is a pointer to an object of type T.
type object[T any] interface {
	*T
	client.Object
}

func kindOf[T any, P object[T]](c *cluster.Cluster, noun string, empty client.ObjectList, opts ...client.ListOption) Kind[T] {
	withoutManagedFields := func(obj P) bool {
		obj.SetManagedFields(nil)
		return true
	}
	return Kind[T]{list: func(ctx context.Context) ([]T, error) {
		return cluster.List[T](ctx, c.Client, noun, empty, withoutManagedFields, opts...)
	}}
}

// askKubelets reads the kubelet configuration of each node that was not asked before, and returns all that are known.
func (i *Inventory) askKubelets(ctx context.Context, nodes []string, ask func(context.Context, *cluster.Cluster, []string) (map[string]capture.Kubelet, error)) (map[string]capture.Kubelet, error) {
	unasked := lists.Filter(nodes, func(node string) bool {
		_, isKnown := i.kubelets[node]
		return !isKnown
	})
	if i.cluster.Kubelet != nil && i.noKubelets == nil {
		var answers map[string]capture.Kubelet
		answers, i.noKubelets = ask(ctx, i.cluster, unasked)
		maps.Copy(i.kubelets, answers)
	}
	return maps.Clone(i.kubelets), i.noKubelets
}

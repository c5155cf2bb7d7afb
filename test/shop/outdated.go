package shop

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// These workloads have just been changed from the image acme/web:v1 to acme/web:v2, and delete a pod before they replace it.

// PullFirstPolicy returns a PacePolicy with a setting for such rollouts.
func PullFirstPolicy(when v1alpha1.PullFirstWhen) *v1alpha1.PacePolicy {
	policy := Policy()
	policy.Spec.PullFirst = &v1alpha1.PullFirst{Rollouts: when}
	return policy
}

// StatefulSet returns StatefulSet shop/db with three replicas. Its controller has not written its status since the change.
func StatefulSet() *appsv1.StatefulSet {
	s := &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "db", UID: "db", Generation: 2}}
	s.Spec.Replicas = new(int32(3))
	s.Spec.UpdateStrategy.Type = appsv1.RollingUpdateStatefulSetStrategyType
	s.Spec.Template = Deployment(Tag("v2")).Spec.Template
	s.Status = appsv1.StatefulSetStatus{ObservedGeneration: 1, CurrentRevision: "v1", UpdateRevision: "v1"}
	return s
}

// DaemonSet returns DaemonSet shop/agent, which replaces one pod at a time.
func DaemonSet() *appsv1.DaemonSet {
	d := &appsv1.DaemonSet{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "agent", UID: "agent", Generation: 2}}
	d.Annotations = map[string]string{appsv1.DeprecatedTemplateGeneration: "2"}
	d.Spec.UpdateStrategy = appsv1.DaemonSetUpdateStrategy{
		Type:          appsv1.RollingUpdateDaemonSetStrategyType,
		RollingUpdate: &appsv1.RollingUpdateDaemonSet{MaxUnavailable: new(intstr.FromInt(1)), MaxSurge: new(intstr.FromInt(0))},
	}
	d.Spec.Template = Deployment(Tag("v2")).Spec.Template
	return d
}

// Replacing returns Deployment shop/web with two replicas and a strategy, and its old ReplicaSet, which wants neither of its pods.
func Replacing(strategy func(*appsv1.Deployment)) (*appsv1.Deployment, *appsv1.ReplicaSet) {
	d := Deployment(Tag("v2"), strategy)
	d.Spec.Replicas = new(int32(2))
	d.Spec.Selector = &metav1.LabelSelector{}
	old := ReplicaSet("v1", 1)
	old.Status = appsv1.ReplicaSetStatus{Replicas: 2, ReadyReplicas: 2}
	return d, old
}

// OutdatedPod returns pod number i of a StatefulSet, a DaemonSet or a ReplicaSet. It is Ready on a node, with the image acme/web:v1.
func OutdatedPod(owner client.Object, i int, node string) *corev1.Pod {
	name := fmt.Sprintf("%s-%d", owner.GetName(), i)
	p := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name, UID: types.UID(name), CreationTimestamp: metav1.NewTime(Start.AddDate(0, 0, -1))}}
	kind := "ReplicaSet"
	p.Labels = map[string]string{appsv1.DefaultDeploymentUniqueLabelKey: "v1"}
	switch owner.(type) {
	case *appsv1.StatefulSet:
		kind = "StatefulSet"
		p.Labels = map[string]string{appsv1.StatefulSetRevisionLabel: "v1"}
	case *appsv1.DaemonSet:
		kind = "DaemonSet"
		p.Labels = map[string]string{appsv1.ControllerRevisionHashLabelKey: "v1", "pod-template-generation": "1"}
	}
	p.OwnerReferences = []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: kind, Name: owner.GetName(), UID: owner.GetUID(), Controller: new(true)}}
	p.Spec = Deployment().Spec.Template.Spec
	p.Spec.NodeName = node
	p.Status = corev1.PodStatus{
		Phase:             corev1.PodRunning,
		Conditions:        []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}},
		ContainerStatuses: []corev1.ContainerStatus{{Name: "app", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}},
	}
	return p
}

// DrainPolicy returns a PacePolicy with a setting for drains, and the default limit for their holds.
func DrainPolicy(when v1alpha1.PullFirstWhen) *v1alpha1.PacePolicy {
	policy := Policy()
	policy.Spec.PullFirst = &v1alpha1.PullFirst{Drains: when}
	return policy
}

// Operator is the user that [OperatorPolicy] names.
const Operator = "system:serviceaccount:shop:operator"

// OperatorPolicy returns a policy that always pulls first, also for Operator.
func OperatorPolicy() *v1alpha1.PacePolicy {
	p := PullFirstPolicy(v1alpha1.PullFirstAlways)
	p.Spec.PullFirst.Operators = &v1alpha1.Operators{ServiceAccounts: []v1alpha1.ServiceAccountReference{{Namespace: "shop", Name: "operator"}}}
	return p
}

// OnDeleteSet is [StatefulSet] with the strategy OnDelete. Its status has the new revision.
func OnDeleteSet() *appsv1.StatefulSet {
	s := StatefulSet()
	s.Spec.UpdateStrategy.Type = appsv1.OnDeleteStatefulSetStrategyType
	s.Status = appsv1.StatefulSetStatus{ObservedGeneration: 2, Replicas: 3, CurrentRevision: "v1", UpdateRevision: "v2"}
	return s
}

// StatusTakesMetadata intercepts the patch of a pod's status. Unlike the API server, the fake client would ignore labels and annotations.
func StatusTakesMetadata(ctx context.Context, c client.Client, _ string, o client.Object, patch client.Patch, _ ...client.SubResourcePatchOption) error {
	return c.Patch(ctx, o, patch)
}

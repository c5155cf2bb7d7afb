//go:build linux

package ground

import (
	"context"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/wait"
)

// Namespace creates a namespace. With paced, Pace paces its pods.
func (g *Ground) Namespace(ctx context.Context, name string, paced bool) error {
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}
	if paced {
		ns.Labels = map[string]string{"pullpace.dev/pace": "enabled"}
	}
	if _, err := g.Cluster.Client().CoreV1().Namespaces().Create(ctx, ns, metav1.CreateOptions{}); err != nil {
		return fmt.Errorf("making namespace %q: %w", name, err)
	}
	return nil
}

// SystemPriority returns a quota that allows pods with the priorities system-node-critical and system-cluster-critical
// in a namespace. Without it the cluster refuses them.
func SystemPriority(namespace string) *corev1.ResourceQuota {
	return &corev1.ResourceQuota{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "system-priority"},
		Spec: corev1.ResourceQuotaSpec{
			Hard: corev1.ResourceList{corev1.ResourcePods: resource.MustParse("1k")},
			ScopeSelector: &corev1.ScopeSelector{MatchExpressions: []corev1.ScopedResourceSelectorRequirement{{
				ScopeName: corev1.ResourceQuotaScopePriorityClass, Operator: corev1.ScopeSelectorOpIn,
				Values: []string{"system-node-critical", "system-cluster-critical"},
			}}},
		},
	}
}

// Deployment returns a Deployment with one container "app" and at most one more pod of a revision on one node than on
// another. A rollout may create all new pods at once, and no pod may be missing.
func Deployment(namespace, name, image string, replicas int32) *appsv1.Deployment {
	labels := map[string]string{"app": name}
	grace := int64(0)
	zero, all := intstr.FromInt32(0), intstr.FromString("100%")
	return &appsv1.Deployment{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name},
		Spec: appsv1.DeploymentSpec{
			Replicas: &replicas,
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Strategy: appsv1.DeploymentStrategy{
				Type:          appsv1.RollingUpdateDeploymentStrategyType,
				RollingUpdate: &appsv1.RollingUpdateDeployment{MaxUnavailable: &zero, MaxSurge: &all},
			},
			Template: corev1.PodTemplateSpec{
				ObjectMeta: metav1.ObjectMeta{Labels: labels},
				Spec: corev1.PodSpec{
					TerminationGracePeriodSeconds: &grace,
					AutomountServiceAccountToken:  new(bool),
					DNSPolicy:                     corev1.DNSDefault,
					Containers:                    []corev1.Container{{Name: "app", Image: image}},
					TopologySpreadConstraints: []corev1.TopologySpreadConstraint{{
						MaxSkew: 1, TopologyKey: corev1.LabelHostname,
						WhenUnsatisfiable: corev1.DoNotSchedule,
						LabelSelector:     &metav1.LabelSelector{MatchLabels: labels},
						MatchLabelKeys:    []string{appsv1.DefaultDeploymentUniqueLabelKey},
					}},
				},
			},
		},
	}
}

// Create creates a Deployment.
func (g *Ground) Create(ctx context.Context, d *appsv1.Deployment) error {
	_, err := g.Cluster.Client().AppsV1().Deployments(d.Namespace).Create(ctx, d, metav1.CreateOptions{})
	if err != nil {
		return fmt.Errorf("making deployment %q: %w", d.Name, err)
	}
	return nil
}

// AwaitRollout waits until all pods of a Deployment have its newest template and are available, and no others are left.
func (g *Ground) AwaitRollout(ctx context.Context, namespace, name string) error {
	client := g.Cluster.Client().AppsV1().Deployments(namespace)
	var last appsv1.DeploymentStatus
	err := wait.PollUntilContextCancel(ctx, 200*time.Millisecond, true, func(ctx context.Context) (bool, error) {
		d, err := client.Get(ctx, name, metav1.GetOptions{})
		if err != nil {
			return false, nil // the API server may be restarting
		}
		last = d.Status
		if rolledOut(d) {
			return true, nil
		}
		changes, err := client.Watch(ctx, metav1.SingleObject(d.ObjectMeta))
		if err != nil {
			return false, nil
		}
		defer changes.Stop()
		for change := range changes.ResultChan() {
			if d, ok := change.Object.(*appsv1.Deployment); ok {
				last = d.Status
				if rolledOut(d) {
					return true, nil
				}
			}
		}
		return false, nil
	})
	if err != nil {
		return fmt.Errorf("waiting for deployment %s/%s: %w (updated %d, ready %d of %d)",
			namespace, name, err, last.UpdatedReplicas, last.ReadyReplicas, last.Replicas)
	}
	return nil
}

// rolledOut reports whether the Deployment has exactly the wanted pods, all new and available.
func rolledOut(d *appsv1.Deployment) bool {
	if d.Status.ObservedGeneration < d.Generation {
		return false
	}
	for _, n := range []int32{d.Status.Replicas, d.Status.UpdatedReplicas, d.Status.AvailableReplicas} {
		if n != *d.Spec.Replicas {
			return false
		}
	}
	return true
}

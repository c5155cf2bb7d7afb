package cluster

import (
	"context"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
)

// PermitsKubeSystem reports whether the controller's Deployment is that of an installation with --pull-first-kube-system.
func PermitsKubeSystem(controller *appsv1.Deployment) bool {
	return hasArgument(controller, "--pull-first-kube-system")
}

// WithholdsPacing reports whether the controller's Deployment is that of an installation with --without-pacing.
func WithholdsPacing(controller *appsv1.Deployment) bool {
	return hasArgument(controller, "--without-pacing")
}

func hasArgument(d *appsv1.Deployment, argument string) bool {
	return slices.ContainsFunc(d.Spec.Template.Spec.Containers, func(c corev1.Container) bool { return slices.Contains(c.Args, argument) })
}

// InstallationOf reads what the installation permits for pulling first. What the user may not read counts as the default.
func InstallationOf(ctx context.Context, c client.Reader) pullfirst.Installation {
	var controller appsv1.Deployment
	if c.Get(ctx, client.ObjectKey{Namespace: v1alpha1.Namespace, Name: ControllerName}, &controller) != nil {
		return pullfirst.Installation{}
	}
	err := c.Get(ctx, client.ObjectKey{Name: manifests.PrePulls}, &rbacv1.ClusterRoleBinding{})
	return pullfirst.Installation{KubeSystem: PermitsKubeSystem(&controller), WithoutPrePulls: apierrors.IsNotFound(err), WithoutPacing: WithholdsPacing(&controller)}
}

// CoverageOf reads what decides whether Pace pulls first for a workload. It returns nil if no rollout of the workload deletes first.
func CoverageOf(ctx context.Context, c client.Reader, object client.Object) (*pullfirst.Workload, error) {
	if !workload.DeletesBeforeCreating(object) && !workload.UpdatesOnDelete(object) {
		return nil, nil
	}
	var namespace corev1.Namespace
	if err := c.Get(ctx, client.ObjectKey{Name: object.GetNamespace()}, &namespace); err != nil {
		return nil, fmt.Errorf("reading namespace %s: %w", object.GetNamespace(), err)
	}
	template, _ := workload.TemplateOf(object)
	policies, err := VisiblePolicies(ctx, c, namespace.Labels, template.Labels)
	if err != nil {
		return nil, err
	}
	rules, _ := ruleset.NewRules(nil, policies) // the controller leaves invalid policies out too
	w, _ := rules.Installed(InstallationOf(ctx, c)).Coverage(object, &namespace)
	return &w, nil
}

// PullFirstOf returns when Pace holds the deletions of a workload. It is empty if Pace holds none, or if the user may not see that.
func PullFirstOf(ctx context.Context, c client.Reader, object client.Object) v1alpha1.PullFirstWhen {
	w, _ := CoverageOf(ctx, c, object) // nil with an error
	if w == nil || w.When() == v1alpha1.PullFirstNever || w.Policy.Mode != v1alpha1.Enforce {
		return ""
	}
	return w.When()
}

package plugin

import (
	"context"
	"fmt"
	"slices"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/setup"
	"github.com/pullpace/pace/plugin/setup/installation"
	"github.com/pullpace/pace/plugin/view"
)

// keepRestrictions carries over what an operator has taken away from an existing installation, with a flag or by hand. An
// upgrade or a change of mode must not grant a permission again.
func (o *installOptions) keepRestrictions(ctx context.Context, c *cluster.Cluster, model *view.Install) error {
	var controller appsv1.Deployment
	installed, err := installation.ReadIfPresent(ctx, c.Client, v1alpha1.Namespace, cluster.ControllerName, &controller)
	if err != nil || !installed {
		return err
	}
	if err := o.keepViewers(ctx, c); err != nil {
		return err
	}
	if !o.pullFirst.pacingGiven && cluster.WithholdsPacing(&controller) {
		o.override.WithoutPacing = true
		model.Notes = append(model.Notes, "Pace still may only pull first. To permit pacing, pass --without-pacing=false --pull-first-only=false")
	}

	// The oldest versions lack the bindings below. Every version with this admission policy has all but that for selectors.
	recent, err := installation.ReadIfPresent(ctx, c.Client, "", manifests.PrePulls, &admissionv1.ValidatingAdmissionPolicy{})
	if err != nil || !recent {
		return err
	}
	for _, role := range []struct {
		name    string
		flag    string
		purpose string
		given   bool
		omitted *bool
	}{
		{manifests.Evictions, "--without-evictions", "evict pods", o.evictionsGiven, &o.override.WithoutEvictions},
		{manifests.PrePulls, "--without-prepulls", "create pre-pull pods", o.prePullsGiven, &o.override.WithoutPrePulls},
		{manifests.Selectors, "--without-selectors", "list Services and PodDisruptionBudgets, which it needs if an admission policy demands labels on pre-pull pods", o.pullFirst.selectorsGiven, &o.override.WithoutSelectors},
	} {
		bound, err := installation.ReadIfPresent(ctx, c.Client, "", role.name, &rbacv1.ClusterRoleBinding{})
		if err != nil {
			return err
		}
		if !bound && !role.given {
			*role.omitted = true
			model.Notes = append(model.Notes, fmt.Sprintf("Pace still may not %s. To permit it, pass %s=false", role.purpose, role.flag))
		}
	}
	return nil
}

// keepViewers leaves the binding for viewers to an operator who has changed or deleted it.
func (o *installOptions) keepViewers(ctx context.Context, c *cluster.Cluster) error {
	var viewers rbacv1.ClusterRoleBinding
	_, err := installation.ReadIfPresent(ctx, c.Client, "", manifests.Viewers, &viewers)
	o.override.KeepViewers = len(viewers.Subjects) != 1 || !isEverybody(viewers.Subjects[0])
	return err
}

func isEverybody(s rbacv1.Subject) bool {
	return s.Kind == rbacv1.GroupKind && s.Name == "system:authenticated"
}

// unbindEverybody removes the group of all users from the viewers, among whom earlier versions had it.
func (o *installOptions) unbindEverybody(ctx context.Context, c *cluster.Cluster) error {
	var viewers rbacv1.ClusterRoleBinding
	_, err := installation.ReadIfPresent(ctx, c.Client, "", manifests.Viewers, &viewers)
	if err != nil || !slices.ContainsFunc(viewers.Subjects, isEverybody) {
		return err
	}
	viewers.Subjects = slices.DeleteFunc(viewers.Subjects, isEverybody)
	if err := o.dry.Client(c.Client).Update(ctx, &viewers, client.FieldOwner(cluster.FieldManager)); err != nil {
		return fmt.Errorf("removing system:authenticated from the ClusterRoleBinding %s: %w", manifests.Viewers, err)
	}
	return nil
}

// revokeRoles deletes the optional roles that the user leaves out, because an earlier install may have granted them.
func (o *installOptions) revokeRoles(ctx context.Context, c *cluster.Cluster, _ *view.Install) error {
	omitted := map[string]bool{
		manifests.Registries: o.override.WithoutRegistries,
		manifests.Rollouts:   o.override.WithoutPacing,
		manifests.Evictions:  o.override.WithoutEvictions,
		manifests.PrePulls:   o.override.WithoutPrePulls,
		manifests.Selectors:  o.override.WithoutSelectors || o.override.WithoutPrePulls,
		manifests.Disruption: o.pauseGiven && !o.override.PauseDisruption && !o.policyPausesDisruption(),

		manifests.Replacements: o.override.WithoutEvictions || o.override.WithoutPrePulls,
	}
	for name, isOmitted := range omitted {
		if !isOmitted {
			continue
		}
		role := metav1.ObjectMeta{Name: name}
		for _, obj := range []client.Object{&rbacv1.ClusterRoleBinding{ObjectMeta: role}, &rbacv1.ClusterRole{ObjectMeta: role}} {
			if err := o.dry.Client(c.Client).Delete(ctx, obj); client.IgnoreNotFound(err) != nil {
				return fmt.Errorf("revoking the role %s: %w", name, err)
			}
		}
	}
	return o.unbindEverybody(ctx, c)
}

// explainRBAC lists the permissions that a new installation gets with the given flags, and those that --node-waves would add.
func (o *installOptions) explainRBAC() error {
	o.override.NodeWaves = o.override.NodeWaves || !o.nodeWavesGiven && !o.override.WithoutPacing
	objects, err := setup.Render(installation.ManifestSource(), o.override)
	if err != nil {
		return err
	}
	all, err := setup.Permissions(objects)
	if err != nil {
		return err
	}
	omittedBy := map[string]string{
		installation.NodeWavesRole: "--node-waves=false",
		manifests.Disruption:       "--pause-disruption=false",
		manifests.Registries:       "--budgets=none",
		manifests.Rollouts:         "--without-pacing",
		manifests.Evictions:        "--without-evictions",
		manifests.PrePulls:         "--without-prepulls",
		manifests.Selectors:        "--without-selectors",

		manifests.Replacements: "--without-evictions",
	}
	for i := range all.Rules {
		all.Rules[i].Without = omittedBy[all.Rules[i].Who]
		if all.Rules[i].Who == installation.NodeWavesRole && !o.nodeWavesGiven {
			all.Rules[i].With = "--node-waves"
		}
	}
	return cli.Show(o.s, o.out, all, view.RBACPage)
}

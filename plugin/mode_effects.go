package plugin

import (
	"context"

	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/setup/installation"
	"github.com/pullpace/pace/plugin/view"
)

// planEffects finds out what each selected policy will do in Enforce mode, by its settings and the controller's permissions.
func (o *modeOptions) planEffects(ctx context.Context) error {
	budgets, err := cluster.Budgets(ctx, o.c.Client)
	if err != nil {
		return err
	}
	registries := lists.AppendNew([]string{}, lists.Map(budgets, func(b v1alpha1.PullBudget) string { return core.RegistryHost(b.Spec.Registry) })...)
	granted, err := o.grantedRoles(ctx, manifests.Evictions, manifests.PrePulls, manifests.Disruption, installation.NodeWavesRole)
	if err != nil {
		return err
	}
	permitted := cluster.InstallationOf(ctx, o.c.Client)
	for i, p := range o.selected() {
		spec := permitted.Limit(&p.Spec)
		effects := &view.Effects{
			Registries:       registries,
			SelectsPods:      spec.PodSelector != nil && spec.PodSelector.Size() > 0,
			MaxHoldSeconds:   int64(spec.HoldFor(core.ClassRollout).Seconds()),
			DeleteFirst:      string(spec.DeleteFirst),
			Steers:           spec.Placement.Follow == v1alpha1.FollowAuto,
			RequestsNodes:    spec.Placement.Follow == v1alpha1.FollowAuto && spec.Placement.NewNodes == v1alpha1.FollowAuto,
			Evicts:           granted[manifests.Evictions],
			HoldsNodes:       granted[installation.NodeWavesRole] && spec.Nodes.Hold,
			PausesDisruption: (granted[installation.NodeWavesRole] || granted[manifests.Disruption]) && spec.Nodes.PauseDisruption,
			AbortsRollouts:   spec.Rollouts != nil && spec.Rollouts.AbortBadImage,
			PullFirst:        string(spec.PullFirstFor(nil)),
			DrainHoldSeconds: drainHoldSeconds(spec.PullFirst),
			PullsFirst:       granted[manifests.PrePulls],
			OnlyPullsFirst:   spec.OnlyPullsFirst(),
			KubeSystem:       permitted.KubeSystem,
		}
		for _, account := range spec.OperatorAccounts() {
			effects.Operators = append(effects.Operators, account.Namespace+"/"+account.Name)
		}
		if effects.HoldsNodes {
			effects.NodeHoldSeconds = int64(spec.Nodes.MaxHold.Seconds())
		}
		o.model.Policies[i].Effects = effects
	}
	return nil
}

// grantedRoles reports which of the controller's optional roles are bound. One that the user may not read counts as bound, so
// that the list of effects omits nothing.
func (o *modeOptions) grantedRoles(ctx context.Context, names ...string) (map[string]bool, error) {
	granted := map[string]bool{}
	for _, name := range names {
		bound, err := installation.ReadIfPresent(ctx, o.c.Client, "", name, &rbacv1.ClusterRoleBinding{})
		granted[name] = bound || apierrors.IsForbidden(err)
		if err := o.unseen(err, "the controller's permissions, which the list takes as granted"); err != nil {
			return nil, err
		}
	}
	return granted, nil
}

// drainHoldSeconds returns how long a policy with its defaults may hold the drain of a node, or 0 if it holds none.
func drainHoldSeconds(settings *v1alpha1.PullFirst) int64 {
	if settings.Drains == v1alpha1.PullFirstNever {
		return 0
	}
	return int64(settings.MaxDrainHold.Seconds())
}

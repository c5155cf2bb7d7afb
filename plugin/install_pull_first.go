package plugin

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

// pullFirstFlags are the flags of install about pulling first. One that is not given leaves an existing installation as it is.
type pullFirstFlags struct {
	only, onlyGiven bool
	kubeSystemGiven bool
	selectorsGiven  bool
	pacingGiven     bool
}

func (f pullFirstFlags) applyTo(spec *v1alpha1.PacePolicySpec) {
	if f.onlyGiven && f.only != spec.OnlyPullsFirst() {
		spec.PullFirst = cmp.Or(spec.PullFirst, v1alpha1.InstalledPullFirst())
		spec.PullFirst.Only = f.only
	}
}

func (o *installOptions) completePullFirst(cmd *cobra.Command) error {
	o.pullFirst.onlyGiven = cmd.Flags().Changed("pull-first-only")
	o.pullFirst.kubeSystemGiven = cmd.Flags().Changed("pull-first-kube-system")
	o.pullFirst.selectorsGiven = cmd.Flags().Changed("without-selectors")
	o.pullFirst.pacingGiven = cmd.Flags().Changed("without-pacing")
	flag := "--pull-first-only"
	if o.override.WithoutPacing {
		if o.pullFirst.onlyGiven && !o.pullFirst.only {
			return cli.Usagef("--without-pacing cannot be combined with --pull-first-only=false")
		}
		flag = "--without-pacing"
		o.pullFirst.only = true
		o.pullFirst.onlyGiven = true
	}
	if o.pullFirst.only && (o.override.NodeWaves || o.override.PauseDisruption) {
		return cli.Usagef("%s cannot be combined with --node-waves or --pause-disruption, because it turns both off", flag)
	}
	o.pullFirst.applyTo(&o.policySpec)
	return nil
}

// patchPullFirstOnly changes pullFirst of an existing policy, whoever wrote it. Call it right after applyPolicy.
func (o *installOptions) patchPullFirstOnly(ctx context.Context, c *cluster.Cluster, model *view.Install) error {
	if !o.pullFirst.onlyGiven || o.existingMode == "" || o.policySpec.PullFirst == nil {
		return nil
	}
	policy := &v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: v1alpha1.DefaultPolicyName}}
	patch := fmt.Appendf(nil, `{"spec":{"pullFirst":{"only":%t,"rollouts":%q}}}`, o.pullFirst.only, o.policySpec.PullFirstFor(nil))
	if err := o.dry.Client(c.Client).Patch(ctx, policy, client.RawPatch(types.MergePatchType, patch), client.FieldOwner(cluster.FieldManager)); err != nil {
		return fmt.Errorf("setting pullFirst.only in PacePolicy %s: %w", policy.Name, err)
	}
	model.Objects[len(model.Objects)-1].Change = "configured"
	return nil
}

// pullFirstNotes says what is left to do before Pace pulls first.
func (o *installOptions) pullFirstNotes() (notes []string) {
	switch {
	case o.policySpec.PullFirst == nil:
		notes = append(notes, fmt.Sprintf("the existing PacePolicy does not set pullFirst, so a rollout that deletes its old pods first does that even if the new ones cannot pull. `%s doctor` lists the workloads that the setting would protect", o.s.Program()))
	case o.policySpec.OnlyPullsFirst():
		notes = append(notes, fmt.Sprintf("Pace only pulls first (pullFirst.rollouts: %s), and no new pod waits for quota", o.policySpec.PullFirstFor(nil)))
	}
	if o.override.KubeSystem {
		notes = append(notes, "Pace may pull first in kube-system, if that namespace is opted in, for each DaemonSet with the annotation pullpace.dev/pull-first=Always")
	}
	return notes
}

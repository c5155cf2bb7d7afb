package plugin

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/setup"
	"github.com/pullpace/pace/plugin/view"
)

// checkImage warns if a PullBudget of the cluster covers the controller's image.
func (o *installOptions) checkImage(ctx context.Context, c *cluster.Cluster, model *view.Install) error {
	budgets, err := cluster.Budgets(ctx, c.Client)
	if err != nil && !meta.IsNoMatchError(err) && !apierrors.IsNotFound(err) { // without the CRD nothing is paced yet
		return cluster.Unseen(err, &model.Notes, fmt.Sprintf("Pace could not check whether its own image comes from a registry that it paces: %v", o.s.ExplainError(err)))
	}
	model.ImageApart = true
	o.warnOfOwnQuota(model, budgets...)
	return nil
}

// warnOfOwnQuota adds one note if one of the PullBudgets covers the controller's image. Pace never holds its own pods, but
// the registry throttles their pulls like all others.
func (o *installOptions) warnOfOwnQuota(model *view.Install, budgets ...v1alpha1.PullBudget) {
	rules, _ := ruleset.NewRules(budgets, nil)                                       // a PullBudget with a mistake paces nothing
	ownPods := &corev1.PodSpec{Containers: []corev1.Container{{Image: model.Image}}} // controller and failsafe have one image
	paced := rules.Budgeted(ownPods, setup.LabelsOf(o.objects, v1alpha1.Namespace))
	if len(paced) == 0 || o.quotaWarning != "" {
		return
	}
	o.quotaWarning = fmt.Sprintf("Pace's own image shares the quota of PullBudget %q. Pace never holds its own pods, but while that registry throttles, "+
		"Pace cannot start on a node that lacks the image. To rule that out, install with --push or --image-registry from another registry", paced[0].Budget)
	model.ImageApart = false
	model.Notes = append(model.Notes, o.quotaWarning)
}

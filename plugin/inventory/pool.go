package inventory

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/plugin/capture"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

// ForPool is [Inventory.ForSimulation] for one node pool.
func (i *Inventory) ForPool(ctx context.Context, now time.Time, pool cluster.Pool) (capture.Cluster, error) {
	c, err := i.objects(ctx, now)
	if err != nil {
		return c, err
	}
	var boots []time.Duration
	if pool.By == view.Karpenter {
		boots, err = i.bootTimes(ctx, pool.Name)
		if err = cluster.Unseen(err, &c.Unread, "the boot times of nodes, which requires list on nodeclaims.karpenter.sh."); err != nil {
			return c, err
		}
	}
	if len(boots) == 0 {
		boots = append(boots, v1alpha1.BootTimeOf(c.Budgets, pool.Name))
	}
	return i.withKubelets(ctx, capture.Within(c, pool, boots)), nil
}

// longestBoot is Karpenter's registration timeout. A node that took longer was held, or became ready a second time.
const longestBoot = 15 * time.Minute

// bootTimes returns how long the NodeClaims of a pool took until their nodes accepted pods.
func (i *Inventory) bootTimes(ctx context.Context, pool string) (boots []time.Duration, err error) {
	claims, err := cluster.Objects(ctx, i.cluster.Client, inspect.NodeClaimKind())
	for _, u := range claims {
		var claim struct {
			Status struct {
				Conditions []metav1.Condition `json:"conditions"`
			} `json:"status"`
		}
		if u.GetLabels()[inspect.LabelNodePool] != pool || runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &claim) != nil {
			continue
		}
		if c := meta.FindStatusCondition(claim.Status.Conditions, "Initialized"); c != nil && c.Status == metav1.ConditionTrue {
			if took := c.LastTransitionTime.Sub(u.GetCreationTimestamp().Time); took >= 0 && took <= longestBoot {
				boots = append(boots, took)
			}
		}
	}
	return boots, err
}

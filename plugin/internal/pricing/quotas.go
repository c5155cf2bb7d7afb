package pricing

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	podresources "k8s.io/component-helpers/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/internal/cli"
	"github.com/pullpace/pace/plugin/view"
)

// addQuotas adds what the rollout needs of each ResourceQuota while its new pods wait. A pod counts from its creation
// on, held or not.
func addQuotas(ctx context.Context, s *cli.Session, c client.Reader, cost *view.Cost, d *appsv1.Deployment, deleteFirst string) {
	var list corev1.ResourceQuotaList
	if err := c.List(ctx, &list, client.InNamespace(d.Namespace)); err != nil {
		cost.Unknown = append(cost.Unknown, fmt.Sprintf("the quota it uses: %v", s.ExplainError(err)))
		return
	}
	if len(list.Items) == 0 {
		return
	}
	cost.Surge = extraPods(ctx, c, d, deleteFirst)
	slices.SortFunc(list.Items, func(a, b corev1.ResourceQuota) int { return cmp.Compare(a.Name, b.Name) })
	pod := &corev1.Pod{Spec: d.Spec.Template.Spec}
	requests, limits := podresources.PodRequests(pod, podresources.PodResourcesOptions{}), podresources.PodLimits(pod, podresources.PodResourcesOptions{})
	for _, quota := range list.Items {
		for _, name := range slices.Sorted(maps.Keys(quota.Status.Hard)) {
			// A quota names requests "cpu" or "requests.cpu", and limits "limits.cpu".
			added := requests[corev1.ResourceName(strings.TrimPrefix(string(name), "requests."))]
			if limit, ok := strings.CutPrefix(string(name), "limits."); ok {
				added = limits[corev1.ResourceName(limit)]
			} else if name == "pods" || name == "count/pods" {
				added = resource.MustParse("1")
			}
			if added.IsZero() {
				continue
			}
			added.Mul(int64(cost.Surge))
			hard, used := quota.Status.Hard[name], quota.Status.Used[name]
			total := used.DeepCopy()
			total.Add(added)
			cost.Quotas = append(cost.Quotas, view.Quota{
				Name: quota.Name, Resource: string(name), Adds: added.String(), Used: used.String(), Hard: hard.String(), Fits: total.Cmp(hard) <= 0,
			})
		}
	}
}

// extraPods returns how many more pods there are while the new ones wait: all of a new Deployment, else its surge.
func extraPods(ctx context.Context, c client.Reader, d *appsv1.Deployment, deleteFirst string) int32 {
	surge, unavailable := workload.Bounds(d)
	switch {
	case d.UID == "" && apierrors.IsNotFound(c.Get(ctx, client.ObjectKeyFromObject(d), &appsv1.Deployment{})):
		return cluster.Replicas(d)
	case d.Spec.Strategy.Type == appsv1.RecreateDeploymentStrategyType:
		return 0
	case deleteFirst == string(v1alpha1.SurgeOnly) && unavailable > 0:
		return min(max(surge, 1), cluster.Replicas(d)) // Pace lets no old pod go first, so there must be one new pod more
	}
	return surge
}

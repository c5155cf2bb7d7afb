package pricing

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	podresources "k8s.io/component-helpers/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

// addQuotas adds what the rollout needs of each ResourceQuota while its new pods wait. A pod counts from its creation
// on, held or not.
func addQuotas(ctx context.Context, s *cli.Session, c client.Reader, cost *view.Cost, w *cluster.Workload, deleteFirst string) {
	var list corev1.ResourceQuotaList
	if err := c.List(ctx, &list, client.InNamespace(w.Namespace)); err != nil {
		cost.Unknown = append(cost.Unknown, fmt.Sprintf("the quota it uses: %v", s.ExplainError(err)))
		return
	}
	if len(list.Items) == 0 {
		return
	}
	cost.Surge = extraPods(ctx, c, w, deleteFirst)
	slices.SortFunc(list.Items, func(a, b corev1.ResourceQuota) int { return cmp.Compare(a.Name, b.Name) })
	pod := &corev1.Pod{Spec: w.Template.Spec}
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

// extraPods returns how many more pods there are while the new ones wait: all of a workload that is new or has no rollouts, else its surge.
func extraPods(ctx context.Context, c client.Reader, w *cluster.Workload, deleteFirst string) int32 {
	switch {
	case !slices.Contains(cluster.RollingKinds(), w.Kind), isNew(ctx, c, w):
		return w.Replicas
	case w.Argo != nil:
		return (w.Replicas + 3) / 4 // the default of maxSurge
	case w.Deployment() == nil, workload.DeletesAllFirst(w.Object):
		return 0
	}
	surge, unavailable := workload.Bounds(w.Deployment())
	if deleteFirst == string(v1alpha1.SurgeOnly) && unavailable > 0 {
		return min(max(surge, 1), w.Replicas) // Pace lets no old pod go first, so there must be one new pod more
	}
	return surge
}

package copies

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/imagecheck"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

// readWithin keeps a slow list of all pods from delaying the rest of an answer for long.
const readWithin = 10 * time.Second

// ReadLost is [Lost] for a command that has not listed the pods. It sends no request unless a PullBudget records a lost image. A
// user who may not list all pods gets the images of the namespace own, together with the error.
func ReadLost(ctx context.Context, c client.Reader, budgets []v1alpha1.PullBudget, own string, inScope func(*corev1.Pod) bool) ([]view.NodeOnlyImage, error) {
	if !AnyLost(budgets) {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, readWithin)
	defer cancel()
	pods, err := cluster.List[corev1.Pod](ctx, c, "pods", &corev1.PodList{}, nil)
	if apierrors.IsForbidden(err) {
		pods, _ = cluster.List[corev1.Pod](ctx, c, "pods", &corev1.PodList{}, nil, client.InNamespace(own)) // the first error says what is missing
	}
	return Lost(budgets, append(pods, ReadIdle(ctx, c, budgets)...), inScope), err
}

// ReadIdle returns a [PodOf] each CronJob and each workload whose template no pod has. It sends no request unless a PullBudget records a lost
// image. It leaves out the kinds that cannot be listed, because the running pods are worth an answer without them.
func ReadIdle(ctx context.Context, c client.Reader, budgets []v1alpha1.PullBudget) (pods []corev1.Pod) {
	if !AnyLost(budgets) {
		return nil
	}
	for _, kind := range imagecheck.Kinds() {
		_ = cluster.Each(ctx, c, kind.List, func(object client.Object) {
			if t := imagecheck.TemplateOf(object); t.Idle {
				pods = append(pods, PodOf(t.Owner.Kind, t.Owner.Namespace, t.Owner.Name, t.Pod.Spec))
			}
		})
	}
	return pods
}

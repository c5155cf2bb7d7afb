//go:build linux

package play

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/test/e2e/stage"
)

// leftovers names the objects that still have a gate or the mark of a hold, and the pre-pull pods. If the controller is gone for good,
// only holds must have ended. The rest is left to `kubectl pace uninstall`.
func (s *side) leftovers(ctx context.Context) (names []string, err error) {
	tidies := !endsWithoutController(s.history)
	pods, _ := s.cache.List(labels.Everything()) // a cache returns no error
	for _, p := range pods {
		mark, _ := gate.DeletionOf(p)
		holdsNothing := inspect.PullsFirst(p) || (mark.State == v1alpha1.DeletionReleased || mark.State == v1alpha1.DeletionPulled) && !gate.Kept(p)
		if stage.Touched(p) && p.DeletionTimestamp == nil && (tidies || !holdsNothing) {
			names = append(names, "Pod/"+p.Name)
		}
	}
	var deployments appsv1.DeploymentList
	if err := s.client.List(ctx, &deployments, client.InNamespace(s.stage.Name)); err != nil {
		return nil, fmt.Errorf("listing Deployments: %w", err)
	}
	for _, d := range deployments.Items {
		if d.Labels[v1alpha1.LabelHeld]+d.Annotations[v1alpha1.AnnotationSaved] != "" {
			names = append(names, "Deployment/"+d.Name)
		}
	}
	var sets appsv1.ReplicaSetList
	if err := s.client.List(ctx, &sets, client.InNamespace(s.stage.Name)); err != nil {
		return nil, fmt.Errorf("listing ReplicaSets: %w", err)
	}
	for _, set := range sets.Items {
		// The failsafe records its release on a Deployment, whose controller copies that. The controller's own only wakes a ReplicaSet.
		wakes := set.Annotations[v1alpha1.AnnotationRelease] != "" && !stopsController(s.history)
		if tidies && (wakes || set.Annotations[v1alpha1.AnnotationSaved] != "" || gate.AwaitedPods(&set).Len() > 0) {
			names = append(names, "ReplicaSet/"+set.Name)
		}
	}
	return names, nil
}

package cluster

import (
	"context"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/refusal"
	"github.com/pullpace/pace/plugin/view"
)

// Suspensions reads where the controller has suspended holds, sorted by namespace.
func Suspensions(ctx context.Context, c client.Reader) ([]view.Suspension, error) {
	lease, err := readHeartbeat(ctx, c, v1alpha1.Heartbeat)
	suspended := refusal.Parse(lease.Annotations[refusal.Annotation]).Suspended
	var out []view.Suspension
	for _, namespace := range slices.Sorted(maps.Keys(suspended)) {
		s := suspended[namespace]
		out = append(out, view.Suspension{Namespace: namespace, Since: s.Since, LastRefusal: s.LastRefusal})
	}
	return out, err
}

// StuckHolds reads which holds only a person can end; namespace "" is all, and the nodes. The held pods of a
// Deployment or a Job count as one hold, as do the kept pods of a workload.
func StuckHolds(ctx context.Context, c client.Reader, namespace string) ([]view.StuckHold, error) {
	lease, err := readHeartbeat(ctx, c, v1alpha1.FailsafeHeartbeat)
	stuck := sets.New(refusal.Parse(lease.Annotations[refusal.Annotation]).Stuck...)
	if len(stuck) == 0 {
		return nil, err
	}
	var out []view.StuckHold
	add := func(obj client.Object) {
		if !stuck.Has(obj.GetUID()) || !gate.Blocks(obj) {
			return
		}
		object := expediteTarget(obj)
		hold := view.StuckHold{Namespace: obj.GetNamespace(), Object: object, Command: refusal.Command(object, obj.GetNamespace())}
		if !slices.Contains(out, hold) {
			out = append(out, hold)
		}
	}
	for _, list := range []client.ObjectList{&corev1.PodList{}, &appsv1.DeploymentList{}} {
		if err := Each(ctx, c, list, add, client.InNamespace(namespace), client.HasLabels{v1alpha1.LabelHeld}); err != nil {
			return nil, err
		}
	}
	if namespace != "" {
		return out, nil
	}
	if err := Each(ctx, c, &corev1.NodeList{}, add); err != nil && !apierrors.IsForbidden(err) { // held nodes report that
		return nil, err
	}
	return out, nil
}

// expediteTarget returns the name by which `expedite` releases an object.
func expediteTarget(obj client.Object) string {
	if pod, isPod := obj.(*corev1.Pod); isPod {
		if owner, err := ParseTarget(OwnerOf(pod)); err == nil && (owner.Kind == Deployment || owner.Kind == Job || gate.Kept(pod)) {
			return owner.String()
		}
	}
	return gate.Name(obj)
}

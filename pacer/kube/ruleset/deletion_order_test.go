package ruleset_test

import (
	"errors"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/test/shop"
)

// The order is that of updateStatefulSet in Kubernetes: from the highest ordinal down, each pod once the one above is updated and Ready.
func TestWhenAStatefulSetHasNotReachedAPod(t *testing.T) {
	t.Parallel()
	type world struct {
		set     *appsv1.StatefulSet
		higher  *corev1.Pod
		readErr error
	}
	outdated := func(w *world) { w.higher.Labels[appsv1.StatefulSetRevisionLabel] = "v1" }
	for name, tc := range map[string]struct {
		changes []func(*world)
		want    bool
	}{
		"the pod above is updated and Ready": {},
		"it is outdated":                     {[]func(*world){outdated}, true},
		"it terminates":                      {[]func(*world){func(w *world) { w.higher.DeletionTimestamp = &metav1.Time{Time: shop.Start} }}, true},
		"it is not Ready": {[]func(*world){func(w *world) {
			w.higher.Status.Conditions[0] = corev1.PodCondition{Type: corev1.PodReady, Status: corev1.ConditionFalse, LastTransitionTime: metav1.NewTime(shop.Start)}
		}}, true},
		"it is missing":                  {[]func(*world){func(w *world) { w.readErr = apierrors.NewNotFound(corev1.Resource("pods"), "db-2") }}, true},
		"it cannot be read":              {changes: []func(*world){outdated, func(w *world) { w.readErr = errors.New("timeout") }}},
		"it is scaled away":              {changes: []func(*world){outdated, func(w *world) { w.set.Spec.Replicas = new(int32(2)) }}},
		"the status is of an older spec": {changes: []func(*world){outdated, func(w *world) { w.set.Generation++ }}},
		"an operator chooses the order":  {changes: []func(*world){outdated, func(w *world) { w.set.Spec.UpdateStrategy.Type = appsv1.OnDeleteStatefulSetStrategyType }}},
		"all pods go at once":            {changes: []func(*world){outdated, func(w *world) { w.set.Spec.UpdateStrategy.Type = appsv1.RecreateStatefulSetStrategyType }}},
		"two pods may be unavailable": {changes: []func(*world){outdated, func(w *world) {
			w.set.Spec.UpdateStrategy.RollingUpdate = &appsv1.RollingUpdateStatefulSetStrategy{MaxUnavailable: new(intstr.FromInt32(2))}
		}}},
		"the ordinals start at 1": {[]func(*world){outdated, func(w *world) { w.set.Spec.Ordinals = &appsv1.StatefulSetOrdinals{Start: 1} }}, true},
	} {
		w := &world{set: shop.StatefulSet()}
		w.set.Status = appsv1.StatefulSetStatus{ObservedGeneration: w.set.Generation, CurrentRevision: "v1", UpdateRevision: "v2"}
		w.higher = shop.OutdatedPod(w.set, 2, "a")
		w.higher.Labels[appsv1.StatefulSetRevisionLabel] = "v2"
		for _, change := range tc.changes {
			change(w)
		}
		got := ruleset.Deletion{Workload: w.set, Pod: shop.OutdatedPod(w.set, 1, "a")}.IsPremature(func(pod string) (*corev1.Pod, error) {
			if pod != "db-2" {
				t.Errorf("%s: %s was read, want db-2", name, pod)
			}
			return w.higher, w.readErr
		})
		if got != tc.want {
			t.Errorf("%s: premature %t, want %t", name, got, tc.want)
		}
	}
}

package kube

import (
	"context"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/utils/ptr"
	informers "sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/internal/kube/workload"
)

// Follow is the former name of Watch.
//
// Deprecated: use [Watch].
func Follow(ctx context.Context, c informers.Informers, see func(kind int, before, after client.Object), objects ...client.Object) (seen toolscache.InformerSynced, stop func(), err error) {
	return inspect.Watch(ctx, c, see, objects...)
}

// Unguarded reports whether a rollout to the newest ReplicaSet deletes old pods before new ones are
// ready, and Pace did not prevent it. That happens if the limit was far when the rollout began, if
// the webhook was away, or if the rollout goes back. In doubt it is false: the Deployment may be
// older than the write that made the ReplicaSet.
//
// Deprecated: admission gates the pods of such a rollout like any others.
func Unguarded(d *appsv1.Deployment, newest string, sets []appsv1.ReplicaSet) bool {
	if !workload.DeletesFirst(d) || workload.IsAltered(d) {
		return false
	}
	known, oldPods := false, false
	for i := range sets {
		rs := &sets[i]
		switch owner := metav1.GetControllerOf(rs); {
		case owner == nil || owner.UID != d.UID:
		case rs.Name == newest:
			known = workload.SameTemplate(d, &rs.Spec.Template)
		case ptr.Deref(rs.Spec.Replicas, 1) > 0:
			oldPods = true
		}
	}
	return known && oldPods
}

// Returned reports whether a ReplicaSet was the newest before: its Deployment went back to it. Source:
// SetNewReplicaSetAnnotations in pkg/controller/deployment/util of Kubernetes 1.37.
//
// Deprecated: it is also true for a rollout that is tried again. Use [KeepsOldPods].
func Returned(name string, sets []appsv1.ReplicaSet) bool {
	i := slices.IndexFunc(sets, func(rs appsv1.ReplicaSet) bool { return rs.Name == name })
	return i >= 0 && sets[i].Annotations[workload.HistoryAnnotation] != ""
}

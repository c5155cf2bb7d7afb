// Package recreate gives a held Recreate Deployment the ReplicaSets that it would have without Pace.
//
// Kubernetes creates the ReplicaSet of a new template only after all old pods have gone. During a hold, `kubectl rollout undo` would
// therefore skip the running revision, and a pause would scale up whichever ReplicaSet was created last. So Pace creates the ReplicaSet,
// without replicas, and the Deployment controller numbers it as its own.
//
// A paused Deployment scales up a ReplicaSet without looking for old pods, and which one depends on its template. So all its empty
// ReplicaSets await the old pods; see [gate.Await].
package recreate

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"golang.org/x/sync/singleflight"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// ErrStarted says that a pause has scaled up another ReplicaSet before the hold began. A hold would let both versions run.
var ErrStarted = errors.New("the Deployment is paused, and has scaled up another ReplicaSet")

// ReplicaSets writes the ReplicaSets of held Recreate Deployments. It is safe for concurrent use.
type ReplicaSets struct {
	// Cached reads from the cache, and Live from the API server.
	Cached, Live client.Reader
	Writer       client.Writer
	// Informers reports changes to [ReplicaSets.Start].
	Informers cache.Informers

	// preparing has one call for each Deployment, because a ReplicaSet asks for all its deletions at once.
	preparing singleflight.Group
}

// Prepare must succeed before a deletion of a Recreate Deployment is held. sets has at least the ReplicaSets of d.
func (r *ReplicaSets) Prepare(ctx context.Context, d *appsv1.Deployment, sets []appsv1.ReplicaSet) error {
	_, err, _ := r.preparing.Do(fmt.Sprint(d.UID, "/", d.Generation), func() (any, error) {
		state, err := r.readState(ctx, d, sets)
		switch {
		case err != nil:
			return nil, err
		case d.Spec.Paused && slices.ContainsFunc(state.sets, wantsPods):
			return nil, ErrStarted
		}
		return nil, r.hold(ctx, state)
	})
	return err
}

// state is a Deployment with its ReplicaSets and pods. The objects may share memory with the cache.
type state struct {
	// deployment has the template that is in effect.
	deployment *appsv1.Deployment
	sets       []*appsv1.ReplicaSet
	// leaving has the pods that must exit before the new ones start, and inUse the ReplicaSets with pods that have not exited.
	leaving []*corev1.Pod
	inUse   sets.Set[types.UID]
}

func (r *ReplicaSets) readState(ctx context.Context, d *appsv1.Deployment, all []appsv1.ReplicaSet) (state, error) {
	s := state{deployment: workload.AsRolledOut(d, workload.RevisionsOf(d, all)).(*appsv1.Deployment), inUse: sets.New[types.UID]()}
	for i := range all {
		if metav1.IsControlledBy(&all[i], d) && all[i].DeletionTimestamp == nil {
			s.sets = append(s.sets, &all[i])
		}
	}
	if !workload.Recreates(d) {
		return s, nil
	}
	selector, err := metav1.LabelSelectorAsSelector(d.Spec.Selector)
	if err != nil {
		return s, fmt.Errorf("reading the selector: %w", err)
	}
	var pods corev1.PodList
	err = r.Cached.List(ctx, &pods, client.InNamespace(d.Namespace), client.MatchingLabelsSelector{Selector: selector}, client.UnsafeDisableDeepCopy)
	if err != nil {
		return s, fmt.Errorf("listing pods: %w", err)
	}
	for _, set := range s.sets {
		for i := range pods.Items {
			if p := &pods.Items[i]; metav1.IsControlledBy(p, set) && !inspect.Finished(p) {
				s.inUse.Insert(set.UID)
				if !wantsPods(set) || p.DeletionTimestamp != nil {
					s.leaving = append(s.leaving, p)
				}
			}
		}
	}
	return s, nil
}

func wantsPods(set *appsv1.ReplicaSet) bool { return ptr.Deref(set.Spec.Replicas, 1) > 0 }

// hold makes the empty ReplicaSets await the old pods, and creates that of the template if it is missing.
func (r *ReplicaSets) hold(ctx context.Context, s state) error {
	for _, set := range s.sets {
		awaited := gate.AwaitedPods(set)
		isMissing := func(p *corev1.Pod) bool { return !awaited.Has(p.UID) }
		if wantsPods(set) || s.inUse.Has(set.UID) || !slices.ContainsFunc(s.leaving, isMissing) {
			continue
		}
		next := set.DeepCopy()
		gate.Await(next, s.leaving)
		switch err := r.Writer.Patch(ctx, next, client.StrategicMergeFrom(set), client.FieldOwner(v1alpha1.FieldManager)); {
		case client.IgnoreNotFound(err) != nil:
			return fmt.Errorf("updating ReplicaSet %s: %w", set.Name, err)
		case wantsPods(next):
			return ErrStarted
		}
	}
	if slices.ContainsFunc(s.sets, func(set *appsv1.ReplicaSet) bool { return workload.SameTemplate(s.deployment, &set.Spec.Template) }) {
		return nil
	}
	return r.create(ctx, s)
}

// release frees the ReplicaSets whose pods are no longer in the way, although they exist: they have finished, a rollback wants them
// again, or the strategy has changed.
func (r *ReplicaSets) release(ctx context.Context, s state) error {
	var errs []error
	for _, set := range s.sets {
		awaited := gate.AwaitedPods(set)
		if awaited.Len() == 0 || slices.ContainsFunc(s.leaving, func(p *corev1.Pod) bool { return awaited.Has(p.UID) }) {
			continue
		}
		next := set.DeepCopy()
		gate.Await(next, nil)
		// If the Deployment has just been deleted, the pods are the last owners, and without them the ReplicaSet would stay for ever.
		patch := client.StrategicMergeFrom(set, client.MergeFromWithOptimisticLock{})
		if err := r.Writer.Patch(ctx, next, patch, client.FieldOwner(v1alpha1.FieldManager)); client.IgnoreNotFound(err) != nil {
			errs = append(errs, fmt.Errorf("updating ReplicaSet %s: %w", set.Name, err))
		}
	}
	return errors.Join(errs...)
}

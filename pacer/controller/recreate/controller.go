package recreate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/packed"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// recheckAfter is how soon a ReplicaSet that awaits pods is checked without an event, for example for a change of the strategy.
const recheckAfter = 5 * time.Second

// workers keeps a tenant whose webhooks are slow from delaying the others.
const workers = 8

// Start reconciles the Deployments whose marked pods or waiting ReplicaSets change, until ctx ends. It implements manager.Runnable.
func (r *ReplicaSets) Start(ctx context.Context) error {
	queue := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[client.ObjectKey]())
	context.AfterFunc(ctx, queue.ShutDown)
	see := func(_ int, before, after client.Object) {
		for _, o := range []client.Object{before, after} {
			if name := deploymentOf(o); name != "" {
				queue.Add(client.ObjectKey{Namespace: o.GetNamespace(), Name: name})
			}
		}
	}
	_, stop, err := inspect.Watch(ctx, r.Informers, see, &corev1.Pod{}, &appsv1.ReplicaSet{})
	if err != nil {
		return err
	}
	defer stop()
	var running sync.WaitGroup
	for range workers {
		running.Go(func() { r.work(ctx, queue) })
	}
	running.Wait()
	return nil
}

func (r *ReplicaSets) work(ctx context.Context, queue workqueue.TypedRateLimitingInterface[client.ObjectKey]) {
	for {
		key, isShutDown := queue.Get()
		if isShutDown {
			return
		}
		awaits, err := r.Reconcile(ctx, key)
		if err != nil && ctx.Err() == nil {
			log.FromContext(ctx).Error(err, "ReplicaSets of a Recreate Deployment not updated", "deployment", key.String())
			queue.AddRateLimited(key)
		} else {
			queue.Forget(key)
		}
		if awaits {
			queue.AddAfter(key, recheckAfter)
		}
		queue.Done(key)
	}
}

// deploymentOf names the Deployment of a marked pod or of a ReplicaSet that awaits pods, and otherwise returns "".
func deploymentOf(o client.Object) string {
	if set, isSet := o.(*appsv1.ReplicaSet); isSet {
		if owner := metav1.GetControllerOfNoCopy(set); owner != nil && awaitsPods(set) {
			return owner.Name
		}
		return ""
	}
	if o == nil || o.GetAnnotations()[v1alpha1.AnnotationDeletion] == "" {
		return ""
	}
	if owner := workload.OwnerOf(packed.Unpacked(o).(*corev1.Pod)); owner.Kind == workload.DeploymentKind {
		return owner.Name
	}
	return ""
}

func awaitsPods(set *appsv1.ReplicaSet) bool { return gate.AwaitedPods(set).Len() > 0 }

// Reconcile repeats [ReplicaSets.Prepare] for a hold that lasts, such as one from before an upgrade of Pace, and frees the ReplicaSets
// that the garbage collector would not. It reports whether one of them has awaited pods.
func (r *ReplicaSets) Reconcile(ctx context.Context, key client.ObjectKey) (awaits bool, err error) {
	var d appsv1.Deployment
	if err := r.Cached.Get(ctx, key, &d); err != nil || d.DeletionTimestamp != nil {
		return false, client.IgnoreNotFound(err)
	}
	var sets appsv1.ReplicaSetList
	if err := r.Cached.List(ctx, &sets, client.InNamespace(d.Namespace), client.UnsafeDisableDeepCopy); err != nil {
		return false, fmt.Errorf("listing ReplicaSets: %w", err)
	}
	s, err := r.readState(ctx, &d, sets.Items)
	switch {
	case err != nil:
		return false, err
	case slices.ContainsFunc(s.leaving, isKeptForRollout):
		err = r.hold(ctx, s)
	default:
		err = r.release(ctx, s)
	}
	// These errors say that the cache is behind, and its next event brings the Deployment back.
	if apierrors.IsConflict(err) || errors.Is(err, errChanged) || errors.Is(err, ErrStarted) {
		err = nil
	}
	return slices.ContainsFunc(s.sets, awaitsPods), err
}

func isKeptForRollout(p *corev1.Pod) bool {
	mark, _ := gate.DeletionOf(p)
	return gate.Kept(p) && !mark.Drains() && p.DeletionTimestamp == nil
}

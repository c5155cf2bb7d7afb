package progress

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/cluster/informer"
	"github.com/pullpace/pace/plugin/lists"
)

// Watch keeps a current copy of the objects of one rollout.
type Watch struct {
	Changed <-chan struct{} // receives after a change; several changes may come as one

	key        string
	generation int64          // as World.Generation: the first list may be older than the change that began the rollout
	argo       *cluster.Argo  // the Argo Rollout as it was at the start; nil for a Deployment
	stores     [4]cache.Store // workloads, ReplicaSets, pods, AnalysisRuns
}

// Start watches a Deployment or an Argo Rollout, with its ReplicaSets, pods and AnalysisRuns, until ctx ends. It returns when all of them
// are known.
func Start(ctx context.Context, c client.WithWatch, target *cluster.Workload) (*Watch, error) {
	selector, err := metav1.LabelSelectorAsSelector(target.Selector)
	if err != nil {
		return nil, fmt.Errorf("reading the selector of %s: %w", target.Target(), err)
	}
	changed := make(chan struct{}, 1)
	notify := func() {
		select {
		case changed <- struct{}{}:
		default: // a notification waits already
		}
	}
	w := &Watch{Changed: changed, key: target.Namespace + "/" + target.Name, generation: target.Generation, argo: target.Argo}
	labelled := client.MatchingLabelsSelector{Selector: selector}
	var synced []cache.InformerSynced
	watch := func(kind client.ObjectList, opts ...client.ListOption) {
		store, hasSynced := informer.Start(ctx, c, kind, notify, append(opts, client.InNamespace(target.Namespace))...)
		w.stores[len(synced)] = store
		synced = append(synced, hasSynced)
	}
	own := client.ObjectList(&appsv1.DeploymentList{})
	if target.Argo != nil {
		own = workload.NewRollouts()
	}
	watch(own, client.MatchingFields{"metadata.name": target.Name})
	watch(&appsv1.ReplicaSetList{}, labelled)
	watch(&corev1.PodList{}, labelled)
	if target.Argo != nil {
		watch(workload.NewRuns())
	}
	if !cache.WaitForCacheSync(ctx.Done(), synced...) {
		return nil, fmt.Errorf("watching %s: %w", target.Target(), context.Cause(ctx))
	}
	return w, nil
}

// World returns the current objects. It returns false if the workload is deleted.
func (w *Watch) World() (World, bool) {
	world := World{Generation: w.generation}
	obj, _, _ := w.stores[0].GetByKey(w.key) // nil if it is deleted
	switch o := obj.(type) {
	case *appsv1.Deployment:
		world.Workload = cluster.Describe(o)
	case *unstructured.Unstructured:
		a, err := w.argo.Later(o)
		if err != nil {
			return World{}, false
		}
		world.Workload = a.Describe()
		world.Steps = a.At(itemsOf[unstructured.Unstructured](w.stores[3]))
	default:
		return World{}, false
	}
	world.Sets = slices.DeleteFunc(itemsOf[appsv1.ReplicaSet](w.stores[1]), func(rs appsv1.ReplicaSet) bool { return !metav1.IsControlledBy(&rs, world.Workload) })
	world.Pods = itemsOf[corev1.Pod](w.stores[2])
	slices.SortFunc(world.Pods, func(a, b corev1.Pod) int { return cmp.Compare(a.Name, b.Name) })
	return world, true
}

func itemsOf[T any](store cache.Store) []T {
	return lists.Map(informer.Items[T](store), func(item *T) T { return *item })
}

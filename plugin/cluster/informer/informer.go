// Package informer keeps current copies of objects for the commands that watch.
//
// It shares nothing between callers: each informer has a watch of its own, which ends with its context.
package informer

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Start watches objects until ctx ends, and calls notify after each change. kind is an empty list, such as a PodList, that says which
// objects to watch. Failed requests are retried without limit.
func Start(ctx context.Context, c client.WithWatch, kind client.ObjectList, notify func(), opts ...client.ListOption) (cache.Store, cache.InformerSynced) {
	store, informer := cache.NewInformerWithOptions(cache.InformerOptions{
		ListerWatcher: newListWatch(c, kind, opts),
		Handler: cache.ResourceEventHandlerFuncs{
			AddFunc:    func(any) { notify() },
			UpdateFunc: func(any, any) { notify() },
			DeleteFunc: func(any) { notify() },
		},
		Transform: withoutManagedFields,
	})
	go informer.RunWithContext(ctx)
	return store, informer.HasSynced
}

// Synced is [Start] for callers that poll the store. It returns when all objects are known, or at once if they cannot be listed.
func Synced(ctx context.Context, c client.WithWatch, kind client.ObjectList, opts ...client.ListOption) (cache.Store, error) {
	if err := CanList(ctx, c, kind, opts...); err != nil {
		return nil, err
	}
	store, synced := Start(ctx, c, kind, func() {}, opts...)
	if !cache.WaitForCacheSync(ctx.Done(), synced) {
		return nil, context.Cause(ctx)
	}
	return store, nil
}

// CanList returns the error that an informer would meet again and again.
func CanList(ctx context.Context, c client.Reader, kind client.ObjectList, opts ...client.ListOption) error {
	return c.List(ctx, kind.DeepCopyObject().(client.ObjectList), append(slices.Clone(opts), client.Limit(1))...)
}

// Items returns the objects of a store in any order. The caller must not change them. A nil store has none.
func Items[T any](store cache.Store) (items []*T) {
	if store == nil {
		return nil
	}
	for _, obj := range store.List() {
		if item, ok := obj.(*T); ok {
			items = append(items, item)
		}
	}
	return items
}

// withoutManagedFields saves memory on pods and nodes. Workloads keep theirs, which tell who manages them.
func withoutManagedFields(obj any) (any, error) {
	switch o := obj.(type) {
	case *corev1.Pod:
		o.ManagedFields = nil
	case *corev1.Node:
		o.ManagedFields = nil
	}
	return obj, nil
}

// listWatch makes client-go list first and watch then, which every API server can do.
type listWatch struct{ *cache.ListWatch }

// IsWatchListSemanticsUnSupported tells client-go not to use streaming lists.
func (listWatch) IsWatchListSemanticsUnSupported() bool { return true }

func newListWatch(c client.WithWatch, kind client.ObjectList, opts []client.ListOption) listWatch {
	listOptions := func(o metav1.ListOptions) []client.ListOption {
		return append(slices.Clone(opts), &client.ListOptions{Raw: &o, Limit: o.Limit, Continue: o.Continue})
	}
	return listWatch{&cache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
			list := kind.DeepCopyObject().(client.ObjectList)
			return list, c.List(ctx, list, listOptions(o)...)
		},
		WatchFuncWithContext: func(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
			return c.Watch(ctx, kind, listOptions(o)...)
		},
	}}
}

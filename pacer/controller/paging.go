package controller

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metainternalversion "k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	toolscache "k8s.io/client-go/tools/cache"

	"github.com/pullpace/pace/pacer/kube/tracking"
)

// pageSize is how many objects are in memory untrimmed, while they are listed.
const pageSize = 500

// pagingInformers returns a constructor of informers that list pods and nodes in pages.
//
// An API server that cannot stream the first objects of a watch, such as that of Kubernetes 1.33, sends an informer all of them
// in one list. Trimming would begin only when all are decoded, and the controller would need several times its memory.
func pagingInformers(trimmer *tracking.Trimmer) func(toolscache.ListerWatcher, runtime.Object, time.Duration, toolscache.Indexers) toolscache.SharedIndexInformer {
	return func(source toolscache.ListerWatcher, kind runtime.Object, resync time.Duration, indexers toolscache.Indexers) toolscache.SharedIndexInformer {
		switch kind.(type) {
		case *corev1.Pod:
			source = inPages(source, trimmer.PackedPod)
		case *corev1.Node:
			source = inPages(source, trimmer.Node)
		}
		return toolscache.NewSharedIndexInformer(source, kind, resync, indexers)
	}
}

// inPages returns a source that trims each page of a list before it requests the next.
func inPages(source toolscache.ListerWatcher, trim toolscache.TransformFunc) toolscache.ListerWatcher {
	inner := toolscache.ToListerWatcherWithContext(source)
	list := func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
		// With a resource version, the API server may ignore the limit. The newest state is never too old.
		options.ResourceVersion = ""
		options.ResourceVersionMatch = ""
		options.Limit = pageSize
		all := &metainternalversion.List{}
		for {
			page, err := inner.ListWithContext(ctx, options)
			if err != nil {
				return nil, err // the informer lists again from the start
			}
			if options.Continue, err = addPage(all, page, trim); err != nil || options.Continue == "" {
				return all, err
			}
		}
	}
	return &toolscache.ListWatch{ListWithContextFunc: list, WatchFuncWithContext: inner.WatchWithContext}
}

// addPage adds the trimmed objects of a page to a list. It returns the token for the next page, which is empty after the last.
func addPage(all *metainternalversion.List, page runtime.Object, trim toolscache.TransformFunc) (next string, err error) {
	position, err := meta.ListAccessor(page)
	if err != nil {
		return "", err
	}
	all.ResourceVersion = position.GetResourceVersion()
	// Without the allocation, a single object would keep its whole page in memory.
	err = meta.EachListItemWithAlloc(page, func(object runtime.Object) error {
		trimmed, err := trim(object)
		if err == nil {
			all.Items = append(all.Items, trimmed.(runtime.Object))
		}
		return err
	})
	return position.GetContinue(), err
}

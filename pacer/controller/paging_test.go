package controller

import (
	"context"
	"errors"
	"strconv"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"

	"github.com/pullpace/pace/pacer/kube/packed"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/test/shop"
)

// The API server streams no lists, ignores the limit if it may answer from its cache, and lets one continue token expire.
func TestPodsAreListedInPagesIfTheAPIServerCannotStream(t *testing.T) {
	t.Parallel()
	const pods = 2*pageSize + 1
	expired := false
	watchedFrom := make(chan string, 1)
	source := &toolscache.ListWatch{
		ListWithContextFunc: func(_ context.Context, options metav1.ListOptions) (runtime.Object, error) {
			if options.Limit == 0 || options.ResourceVersion != "" {
				t.Errorf("the API server would answer %+v with all pods", options)
				options.Limit = pods
			}
			if options.Continue != "" && !expired {
				expired = true
				return nil, apierrors.NewResourceExpired("the continue token is too old")
			}
			page := &corev1.PodList{ListMeta: metav1.ListMeta{ResourceVersion: "42"}}
			first, _ := strconv.Atoi(options.Continue) // 0 for the first page
			end := min(pods, first+int(options.Limit))
			for i := first; i < end; i++ {
				page.Items = append(page.Items, *shop.Pod(i))
			}
			if end < pods {
				page.Continue = strconv.Itoa(end)
			}
			return page, nil
		},
		WatchFuncWithContext: func(_ context.Context, options metav1.ListOptions) (watch.Interface, error) {
			if options.SendInitialEvents != nil {
				return nil, errors.New("sendInitialEvents is forbidden")
			}
			watchedFrom <- options.ResourceVersion
			return watch.NewFake(), nil
		},
	}
	informer := pagingInformers(tracking.NewTrimmer())(source, &corev1.Pod{}, 0, nil)
	go informer.RunWithContext(t.Context())
	if version := <-watchedFrom; version != "42" {
		t.Errorf("the watch starts at version %q, want that of the list", version)
	}
	toolscache.WaitForCacheSync(t.Context().Done(), informer.HasSynced)
	stored := informer.GetStore().List()
	if len(stored) != pods {
		t.Fatalf("%d pods are stored, want %d", len(stored), pods)
	}
	if _, isPacked := stored[0].(*packed.Pod); !isPacked {
		t.Errorf("the list has a %T, want a packed pod", stored[0])
	}
}

package packed

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// filledCache is a cache with an informer that has pods and does not run.
type filledCache struct {
	cache.Cache
	informer filledInformer
}

type filledInformer struct {
	toolscache.SharedIndexInformer
	synced bool
}

func (c filledCache) GetInformer(context.Context, client.Object, ...cache.InformerGetOption) (cache.Informer, error) {
	return c.informer, nil
}

func (i filledInformer) HasSynced() bool { return i.synced }

// cacheOfThree has web-1 and web-2 in the namespace shop, and web-3 in another.
func cacheOfThree(t *testing.T, synced bool) unpackingCache {
	t.Helper()
	informer := toolscache.NewSharedIndexInformer(&toolscache.ListWatch{}, &corev1.Pod{}, 0, toolscache.Indexers{toolscache.NamespaceIndex: toolscache.MetaNamespaceIndexFunc})
	var packer Packer
	for _, pod := range []*corev1.Pod{replica(1), replica(2), replica(3, func(p *corev1.Pod) { p.Namespace = "other" })} {
		if err := informer.GetIndexer().Add(packer.Pack(pod)); err != nil {
			t.Fatal(err)
		}
	}
	return unpackingCache{Cache: filledCache{informer: filledInformer{SharedIndexInformer: informer, synced: synced}}}
}

func TestGetReturnsACopy(t *testing.T) {
	t.Parallel()
	c := cacheOfThree(t, true)
	want := replica(2)
	want.APIVersion, want.Kind = "v1", "Pod"
	for range 2 {
		var got corev1.Pod
		if err := c.Get(t.Context(), client.ObjectKeyFromObject(want), &got); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, &got); diff != "" {
			t.Fatal(diff)
		}
		got.Annotations["team"] = "changed"
		got.Spec.Containers[0].Image = "changed"
	}
	if err := c.Get(t.Context(), client.ObjectKey{Namespace: "shop", Name: "web-3"}, &corev1.Pod{}); !apierrors.IsNotFound(err) {
		t.Errorf("a pod of another namespace: %v, want NotFound", err)
	}
}

func TestListAndEachSelectTheSamePods(t *testing.T) {
	t.Parallel()
	c := cacheOfThree(t, true)
	for name, tc := range map[string]struct {
		options []client.ListOption
		want    []string
	}{
		"all":       {nil, []string{"node-1", "node-2", "node-3"}},
		"uncopied":  {[]client.ListOption{client.UnsafeDisableDeepCopy}, []string{"node-1", "node-2", "node-3"}},
		"namespace": {[]client.ListOption{client.InNamespace("shop")}, []string{"node-1", "node-2"}},
		"label":     {[]client.ListOption{client.MatchingLabels{"name": "web-3"}}, []string{"node-3"}},
		"both":      {[]client.ListOption{client.InNamespace("shop"), client.MatchingLabels{"name": "web-3"}}, nil},
	} {
		var list corev1.PodList
		var listed, visited []string
		visit := func(pod *corev1.Pod) { visited = append(visited, pod.Spec.NodeName) }
		if err := errors.Join(c.List(t.Context(), &list, tc.options...), Each(t.Context(), c, visit, tc.options...)); err != nil {
			t.Fatal(err)
		}
		for i := range list.Items {
			listed = append(listed, list.Items[i].Spec.NodeName)
		}
		slices.Sort(listed)
		slices.Sort(visited)
		if !slices.Equal(listed, tc.want) || !slices.Equal(visited, tc.want) {
			t.Errorf("%s: listed the pods of %v and visited those of %v, want %v", name, listed, visited, tc.want)
		}
	}
}

func TestSkipReplicasKeepsOnePodOfEachKind(t *testing.T) {
	t.Parallel()
	c := cacheOfThree(t, true)
	store, err := c.pods(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var packer Packer
	var objects []any
	for _, pod := range []*corev1.Pod{
		replica(1), replica(2), replica(3),
		replica(4, func(p *corev1.Pod) { p.Namespace = "other" }),
		replica(5, func(p *corev1.Pod) { p.Status.Phase = corev1.PodFailed }),
		replica(6, func(p *corev1.Pod) { p.Spec.Containers[0].Image = "changed" }),
	} {
		objects = append(objects, packer.Pack(pod))
	}
	var names []string
	visit := func(pod *corev1.Pod) { names = append(names, pod.Name) }
	if err := errors.Join(store.Replace(objects, ""), Each(t.Context(), c, visit, SkipReplicas{})); err != nil {
		t.Fatal(err)
	}
	slices.Sort(names)
	if len(names) != 4 || !slices.Equal(names[1:], []string{"web-4", "web-5", "web-6"}) {
		t.Errorf("visited %v, want one of the first three pods, and the three that differ", names)
	}
}

// A wrong answer would be worse: that no pods exist, or that all match.
func TestWhatTheCacheCannotAnswerIsAnError(t *testing.T) {
	t.Parallel()
	if err := cacheOfThree(t, false).List(t.Context(), &corev1.PodList{}); !errors.As(err, new(*cache.ErrCacheNotStarted)) {
		t.Errorf("before the cache is filled: %v", err)
	}
	if err := cacheOfThree(t, true).List(t.Context(), &corev1.PodList{}, client.MatchingFields{"spec.nodeName": "node-1"}); err == nil {
		t.Error("a field selector was ignored")
	}
}

package packed

import (
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// NewCache returns a cache whose options have a transform that cycles every pod into a [Pod]. Get and List unpack them. The
// handlers of its informer get them packed.
func NewCache(config *rest.Config, options cache.Options) (cache.Cache, error) {
	inner, err := cache.New(config, options)
	if err != nil {
		return nil, err
	}
	return unpackingCache{Cache: inner}, nil
}

type unpackingCache struct{ cache.Cache }

// Get implements client.Reader.
func (c unpackingCache) Get(ctx context.Context, key client.ObjectKey, object client.Object, options ...client.GetOption) error {
	into, isPod := object.(*corev1.Pod)
	if !isPod {
		return c.Cache.Get(ctx, key, object, options...)
	}
	store, err := c.pods(ctx)
	if err != nil {
		return err
	}
	stored, exists, err := store.GetByKey(key.String())
	if err != nil {
		return err
	}
	if !exists {
		return apierrors.NewNotFound(corev1.Resource("pods"), key.Name)
	}
	stored.(*Pod).copyInto(into)
	return nil
}

// List implements client.Reader. Pods can be selected by namespace and by labels.
func (c unpackingCache) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	into, isPods := list.(*corev1.PodList)
	if !isPods {
		return c.Cache.List(ctx, list, options...)
	}
	wanted := (&client.ListOptions{}).ApplyOptions(options)
	pods, err := c.selectPods(ctx, wanted)
	if err != nil {
		return err
	}
	if slices.Contains(options, client.ListOption(SkipReplicas{})) {
		pods = withoutReplicas(pods)
	}
	into.Items = nil
	for _, option := range options {
		if visit, streams := option.(visitor); streams {
			for _, pod := range pods {
				visit(pod.assemble())
			}
			return nil
		}
	}
	into.Items = make([]corev1.Pod, len(pods))
	for i, pod := range pods {
		if ptr.Deref(wanted.UnsafeDisableDeepCopy, false) {
			into.Items[i] = *pod.assemble()
		} else {
			pod.copyInto(&into.Items[i])
		}
	}
	return nil
}

func (c unpackingCache) selectPods(ctx context.Context, wanted *client.ListOptions) ([]*Pod, error) {
	if wanted.FieldSelector != nil || wanted.Limit > 0 || wanted.Continue != "" {
		return nil, errors.New("cached pods can only be selected by namespace and by labels")
	}
	store, err := c.pods(ctx)
	if err != nil {
		return nil, err
	}
	selector := wanted.LabelSelector
	if selector == nil {
		selector = labels.Everything()
	}
	var pods []*Pod
	err = toolscache.ListAllByNamespace(store, wanted.Namespace, selector, func(stored any) { pods = append(pods, stored.(*Pod)) })
	return pods, err
}

// pods returns the store of all pods. If the cache has started, it waits until the store is filled.
func (c unpackingCache) pods(ctx context.Context) (toolscache.Indexer, error) {
	informer, err := c.GetInformer(ctx, &corev1.Pod{})
	if err != nil {
		return nil, err
	}
	indexed, isIndexed := informer.(toolscache.SharedIndexInformer)
	if !isIndexed {
		return nil, fmt.Errorf("the informer of pods is a %T, which has no single store", informer)
	}
	if !indexed.HasSynced() {
		return nil, &cache.ErrCacheNotStarted{}
	}
	return indexed.GetIndexer(), nil
}

// copyInto writes a copy that the caller may change. It has its kind, as every copy from a cache does.
func (p *Pod) copyInto(pod *corev1.Pod) {
	p.assemble().DeepCopyInto(pod)
	pod.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Pod"))
}

// Each calls visit for each pod that reader lists. visit must not change the pod. The cache of [NewCache] builds no list for
// it: that would take 70 MB for 55,000 pods.
func Each(ctx context.Context, reader client.Reader, visit func(*corev1.Pod), options ...client.ListOption) error {
	var list corev1.PodList
	if err := reader.List(ctx, &list, append([]client.ListOption{visitor(visit), client.UnsafeDisableDeepCopy}, options...)...); err != nil {
		return err
	}
	for i := range list.Items {
		visit(&list.Items[i])
	}
	return nil
}

// visitor is an option that gets the pods in place of the list. Other readers ignore it.
type visitor func(*corev1.Pod)

// ApplyToList implements client.ListOption.
func (visitor) ApplyToList(*client.ListOptions) {}

// SkipReplicas is an option that lets the cache of [NewCache] leave out a pod if it lists another one with the same namespace, phase and
// spec, apart from the node and the affinity. Unpacking 50,000 pods makes 70 MB of garbage. Other readers ignore it.
type SkipReplicas struct{}

// ApplyToList implements client.ListOption.
func (SkipReplicas) ApplyToList(*client.ListOptions) {}

// withoutReplicas goes by the memory that pods share, so it may keep several that are equal.
func withoutReplicas(pods []*Pod) []*Pod {
	type likeness struct {
		namespace string
		phase     corev1.PodPhase
		spec      *corev1.PodSpec
	}
	seen := map[likeness]bool{}
	return slices.DeleteFunc(pods, func(p *Pod) bool {
		key := likeness{namespace: p.Namespace, phase: p.status.Phase, spec: p.spec}
		isReplica := seen[key]
		seen[key] = true
		return isReplica
	})
}

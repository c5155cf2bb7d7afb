package controller

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/cluster"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/argo"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// changeOrder returns the kinds whose changes a cycle observes, in that order. An object is understood through
// those before it: a node through its NodePool, a pod through its rules, its owner and its node, and a Rollout
// through its pods.
func changeOrder() []client.Object {
	return slices.Concat(karpenterKinds(), watchedKinds(), argoKinds())
}

// watchedKinds returns an empty object of each kind that every cluster has and that the cycle watches.
func watchedKinds() []client.Object { return permittedKinds(false) }

// permittedKinds returns the [watchedKinds] that the installation may read.
func permittedKinds(withoutPacing bool) []client.Object {
	watched := []client.Object{&corev1.Namespace{}, &v1alpha1.PacePolicy{}, &v1alpha1.PullBudget{}}
	for _, kind := range workload.Kinds() {
		if workload.IsWatched(kind, withoutPacing) {
			watched = append(watched, kind.Object)
		}
	}
	return append(watched, &corev1.Node{}, &corev1.Pod{})
}

func argoKinds() []client.Object { return []client.Object{workload.NewRollout(), workload.NewRun()} }

func karpenterKinds() []client.Object {
	pool, claim := &unstructured.Unstructured{}, &unstructured.Unstructured{}
	pool.SetGroupVersionKind(inspect.NodePoolKind())
	claim.SetGroupVersionKind(inspect.NodeClaimKind())
	return []client.Object{pool, claim}
}

// watchKinds calls see for every object of some kinds, and then for each change. synced reports whether see knows
// all objects that were there, and stop ends it.
func watchKinds(ctx context.Context, from cache.Informers, see func(before, after client.Object), kinds ...client.Object) (synced toolscache.InformerSynced, stop func(), err error) {
	return inspect.Watch(ctx, from, func(_ int, before, after client.Object) { see(before, after) }, kinds...)
}

const (
	// lookForKindsEvery is how often we look whether the API server knows optional kinds by now.
	lookForKindsEvery = 30 * time.Second
	// readKindsWithin is how long the first cycle waits for the objects of optional kinds.
	readKindsWithin = 10 * time.Second
)

// optionalKinds are kinds that not every cluster has. They are watched as soon as the API server knows all of
// them. They have a cache of their own: without the permission to read them it never fills, and neither pods nor
// readiness may wait for that.
type optionalKinds struct {
	cluster cluster.Cluster
	kinds   []client.Object
	see     func(before, after client.Object)
	// unwatched tells people what follows if they cannot be read, and what to do.
	unwatched string
}

// findOptionalKinds returns the kinds of Argo Rollouts and Karpenter. Argo's changes go to rollouts too.
func findOptionalKinds(from cluster.Cluster, f *feed, rollouts *argo.Watch) []optionalKinds {
	return []optionalKinds{
		{from, argoKinds(), func(before, after client.Object) { f.seeArgo(rollouts, before, after) },
			"steps of Rollouts are held meanwhile; check that the ClusterRole pacer-rollouts exists"},
		{from, karpenterKinds(), f.see, "Pace cannot tell which nodes Karpenter is creating"},
	}
}

// seeArgo shows a change to rollouts, which notice steps that go past their gate, and to the cycle.
func (f *feed) seeArgo(rollouts *argo.Watch, before, after client.Object) {
	rollouts.See(cmp.Or(after, before).(*unstructured.Unstructured), after == nil)
	f.see(before, after)
}

// start begins to watch. If the API server knows the kinds, start waits until their objects are read, but not for
// ever. Otherwise it returns at once and looks for the kinds now and then.
func (o optionalKinds) start(ctx context.Context) {
	if o.known(ctx) {
		o.watch(ctx)
		return
	}
	go func() {
		if wait.PollUntilContextCancel(ctx, lookForKindsEvery, false, func(context.Context) (bool, error) { return o.known(ctx), nil }) == nil {
			o.watch(ctx)
		}
	}()
}

// known reports whether the API server knows all of the kinds.
func (o optionalKinds) known(ctx context.Context) bool {
	return !slices.ContainsFunc(o.kinds, func(object client.Object) bool {
		kind := object.GetObjectKind().GroupVersionKind()
		_, err := o.cluster.GetRESTMapper().RESTMapping(kind.GroupKind(), kind.Version)
		if err != nil && !meta.IsNoMatchError(err) {
			log.FromContext(ctx).Error(err, "API discovery failed", "kind", kind.Kind)
		}
		return err != nil
	})
}

func (o optionalKinds) watch(ctx context.Context) {
	if err := o.fill(ctx); err != nil && ctx.Err() == nil {
		log.FromContext(ctx).Error(err, "not watched: "+o.unwatched, "kind", workload.KindName(o.kinds[0]))
	}
}

// fill starts the cache and waits until the objects are read. If that takes too long, fill returns an error, and the
// watch goes on.
func (o optionalKinds) fill(ctx context.Context) error {
	own, err := cache.New(o.cluster.GetConfig(), cache.Options{
		HTTPClient: o.cluster.GetHTTPClient(), Scheme: o.cluster.GetScheme(), Mapper: o.cluster.GetRESTMapper(), DefaultTransform: tracking.TrimArgo})
	if err != nil {
		return err
	}
	synced, _, err := watchKinds(ctx, own, o.see, o.kinds...)
	if err != nil {
		return err
	}
	go func() {
		if err := own.Start(ctx); err != nil && ctx.Err() == nil {
			log.FromContext(ctx).Error(err, "watch ended", "kind", workload.KindName(o.kinds[0]))
		}
	}()
	soon, cancel := context.WithTimeout(ctx, readKindsWithin)
	defer cancel()
	if !toolscache.WaitForCacheSync(soon.Done(), synced) {
		return fmt.Errorf("nothing was read within %s", readKindsWithin)
	}
	return nil
}

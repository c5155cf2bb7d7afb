package tree

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/cluster/informer"
	"github.com/pullpace/pace/plugin/cluster/progress"
	"github.com/pullpace/pace/plugin/view"
)

// Source returns the current tree, after a refresh of its reader.
type Source func() (view.Tree, error)

// Open starts to watch what the tree of the target needs, until ctx ends.
func (r *Reader) Open(ctx context.Context) (Source, error) {
	switch {
	case r.target.Kind == cluster.NodePool:
		return r.openPool(ctx)
	case r.target.Kind.IsSet():
		return r.openInPlace(ctx)
	}
	return r.openRollout(ctx)
}

func (r *Reader) openRollout(ctx context.Context) (Source, error) {
	w, err := cluster.ReadWorkload(ctx, r.c.Client, r.c.Namespace, r.target)
	if err != nil {
		return nil, err
	}
	needed := []client.ObjectList{&corev1.PodList{}, &appsv1.ReplicaSetList{}, &appsv1.DeploymentList{}}
	if w.Argo != nil {
		needed = []client.ObjectList{&corev1.PodList{}, &appsv1.ReplicaSetList{}, workload.NewRollouts(), workload.NewRuns()}
	}
	for _, kind := range needed {
		if err := informer.CanList(ctx, r.c.Client, kind, client.InNamespace(r.c.Namespace)); err != nil {
			return nil, fmt.Errorf("watching %s: %w", r.target, err)
		}
	}
	watch, err := progress.Start(ctx, r.c.Client, w)
	if err != nil {
		return nil, err
	}
	return func() (view.Tree, error) {
		world, exists := watch.World()
		if !exists {
			return view.Tree{}, fmt.Errorf("%s was deleted", r.target)
		}
		return r.OfRollout(ctx, world), nil
	}, r.WatchNodes(ctx)
}

func (r *Reader) openInPlace(ctx context.Context) (Source, error) {
	workload, err := cluster.GetObject(ctx, r.c.Client, r.c.Namespace, r.target)
	if err != nil {
		return nil, err
	}
	pods, err := r.WatchPodsOf(ctx, workload)
	if err != nil {
		return nil, err
	}
	return func() (view.Tree, error) {
		workload, err := cluster.GetObject(ctx, r.c.Client, r.c.Namespace, r.target)
		if err != nil {
			return view.Tree{}, err
		}
		return r.OfInPlace(ctx, workload, informer.Items[corev1.Pod](pods)), nil
	}, r.WatchNodes(ctx)
}

func (r *Reader) openPool(ctx context.Context) (Source, error) {
	pool, err := cluster.PoolOf(ctx, r.c.Client, r.target.Name, r.s.PoolLabel)
	if err != nil {
		return nil, err
	}
	if r.nodes, err = informer.Synced(ctx, r.c.Client, &corev1.NodeList{}, client.MatchingLabels{pool.Label: pool.Name}); err != nil {
		return nil, fmt.Errorf("listing nodes: %w", err)
	}
	pods, err := informer.Synced(ctx, r.c.Client, &corev1.PodList{})
	if err != nil {
		return nil, fmt.Errorf("listing pods: %w", err)
	}
	return func() (view.Tree, error) { return r.ofPool(pool, pods), nil }, nil
}

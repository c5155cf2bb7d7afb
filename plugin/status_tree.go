package plugin

import (
	"context"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/internal/informer"
	"github.com/pullpace/pace/plugin/progress"
	"github.com/pullpace/pace/plugin/view"
)

// redrawEvery is the least time between two frames of a live view. More would flicker.
const redrawEvery = 500 * time.Millisecond

// treeSource returns the current tree, after a refresh of its reader.
type treeSource func() (view.Tree, error)

// showTree shows a workload or a node pool node by node. With watch, it does so until all is ready.
func (s *session) showTree(ctx context.Context, c *cluster.Cluster, o *statusOptions) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	const remark = "nothing was changed"
	reader := s.newTreeReader(c, o.target)
	read, err := reader.open(ctx)
	if err != nil {
		return s.stoppedWatching(ctx, remark, err)
	}
	// A wide tree may be longer than the terminal, and a dumb terminal cannot move its cursor.
	redraws := o.watch && o.out == "table" && s.env.Terminal && s.env.Vars["TERM"] != "dumb"
	screen := liveScreen{s: s}
	var shown view.Tree
	frames := 0
	err = s.every(ctx, redrawEvery, func() (bool, error) {
		reader.refresh(ctx)
		tree, err := read()
		switch {
		case err != nil:
		case redraws:
			err = screen.drawTree(tree)
		case !shown.Same(tree):
			s.separator(o.out, frames)
			err = show(s, o.out, tree, view.TreePage)
			shown = tree
			frames++
		}
		if err != nil || !o.watch {
			return true, err
		}
		return tree.State == view.Done, exitIf(nil, tree.State == view.Failed, ExitError)
	})
	return s.stoppedWatching(ctx, remark, err)
}

// open starts to watch what the tree of the target needs, until ctx ends.
func (r *treeReader) open(ctx context.Context) (treeSource, error) {
	switch {
	case r.target.Kind == cluster.NodePool:
		return r.openPool(ctx)
	case deletesFirst(r.target.Kind):
		return r.openInPlace(ctx)
	}
	return r.openRollout(ctx)
}

func (r *treeReader) openRollout(ctx context.Context) (treeSource, error) {
	w, err := readWorkload(ctx, r.c, r.target)
	if err != nil {
		return nil, err
	}
	needed := []client.ObjectList{&corev1.PodList{}, &appsv1.ReplicaSetList{}, &appsv1.DeploymentList{}}
	if w.argo != nil {
		needed = []client.ObjectList{&corev1.PodList{}, &appsv1.ReplicaSetList{}, kube.NewRollouts(), kube.NewRuns()}
	}
	for _, kind := range needed {
		if err := informer.CanList(ctx, r.c.Client, kind, client.InNamespace(r.c.Namespace)); err != nil {
			return nil, fmt.Errorf("watching %s: %w", r.target, err)
		}
	}
	watch, err := w.startWatch(ctx, r.c.Client)
	if err != nil {
		return nil, err
	}
	return func() (view.Tree, error) {
		world, exists := watch.World()
		if !exists {
			return view.Tree{}, fmt.Errorf("%s was deleted", r.target)
		}
		return r.ofRollout(ctx, world), nil
	}, r.watchNodes(ctx)
}

// startWatch watches the objects of a rollout until ctx ends.
func (w workload) startWatch(ctx context.Context, c client.WithWatch) (*progress.Watch, error) {
	if w.argo != nil {
		return progress.StartArgo(ctx, c, w.argo)
	}
	return progress.Start(ctx, c, w.Deployment)
}

func (r *treeReader) openInPlace(ctx context.Context) (treeSource, error) {
	workload, err := getObject(ctx, r.c.Client, r.c.Namespace, r.target)
	if err != nil {
		return nil, err
	}
	pods, err := r.watchPodsOf(ctx, workload)
	if err != nil {
		return nil, err
	}
	return func() (view.Tree, error) {
		workload, err := getObject(ctx, r.c.Client, r.c.Namespace, r.target)
		if err != nil {
			return view.Tree{}, err
		}
		return r.ofInPlace(ctx, workload, pods), nil
	}, r.watchNodes(ctx)
}

func (r *treeReader) openPool(ctx context.Context) (treeSource, error) {
	pool, err := cluster.PoolOf(ctx, r.c.Client, r.target.Name, r.s.poolLabel)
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

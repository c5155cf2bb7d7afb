package tree

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/doctor/copies"
	"github.com/pullpace/pace/plugin/view"
)

// lostEvery is how often a watch looks for the copies of lost images, which takes a list of all pods.
const lostEvery = time.Minute

// lostImages is the last answer to the question which images of the target are lost.
type lostImages struct {
	images  []view.NodeOnlyImage
	unknown []string
	readAt  time.Time
}

// AddLost adds the lost images of the target to its tree. Call it after [Reader.Refresh].
func (r *Reader) AddLost(ctx context.Context, t *view.Tree) {
	if !copies.AnyLost(r.budgets) {
		return
	}
	if r.now.Sub(r.lost.readAt) >= lostEvery {
		images, err := copies.ReadLost(ctx, r.c.Client, r.budgets, r.c.Namespace, r.inTarget)
		r.lost = lostImages{images: images, readAt: r.now}
		if err != nil && (!apierrors.IsForbidden(err) || len(images) > 0) { // whoever sees the tree may list its pods
			r.lost.unknown = []string{fmt.Sprintf("copies of lost images: %v", r.s.ExplainError(err))}
		}
	}
	t.LostImages = r.lost.images
	t.Unknown = slices.Concat(t.Unknown, r.lost.unknown)
}

func (r *Reader) inTarget(pod *corev1.Pod) bool {
	if r.target.Kind == cluster.NodePool {
		_, inPool, _ := r.nodes.GetByKey(pod.Spec.NodeName) // a store in memory does not fail
		return inPool
	}
	return pod.Namespace == r.c.Namespace && cluster.OwnerOf(pod) == r.target.String()
}

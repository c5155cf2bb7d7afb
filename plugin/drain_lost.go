package plugin

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/doctor/copies"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// warnOfNodeOnlyImages names the images of the old nodes that new nodes will not get. It asks no question and stops nothing,
// because scripts run this command too.
func (u *poolUpgrade) warnOfNodeOnlyImages(ctx context.Context) view.NodeOnlyImages {
	budgets, err := cluster.Budgets(ctx, u.cluster.Client)
	if err != nil && !meta.IsNoMatchError(err) {
		u.s.Notef("warning: cannot tell whether the old nodes have lost images: %v", u.s.ExplainError(err))
	}
	pods, err := cluster.List[corev1.Pod](ctx, u.cluster.Client, "pods", &corev1.PodList{}, nil)
	if err != nil {
		u.s.Notef("warning: cannot tell which images the old nodes run: %v", u.s.ExplainError(err))
	}
	old := lists.Filter(u.pool.Nodes, func(n corev1.Node) bool { return !n.CreationTimestamp.After(u.until) })
	images := copies.OnReplaced(budgets, pods, copies.ReadIdle(ctx, u.cluster.Client, budgets), old)
	for _, image := range images.LostImages {
		u.s.Notef("warning: %s", image.Summary)
	}
	if len(images.LostImages) > 0 {
		u.s.Notef("Before you delete a machine, run `%s %s`, which shows how to save a copy.", u.s.Program(), view.AuditArguments(images.LostImages))
	}
	for _, image := range images.PreloadedImages {
		u.s.Notef("warning: %s", image.Summary)
	}
	return images
}

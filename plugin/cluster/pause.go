package cluster

import (
	"cmp"
	"context"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/view"
)

// PauseOf returns the pause that a pod's condition reports, without its rollback. It returns nil if there is none. A pod that no
// longer fails has ended the pause, even if the controller has yet to remove the condition.
func PauseOf(pod *corev1.Pod) *view.Pause {
	for _, c := range pod.Status.Conditions {
		if c.Type == v1alpha1.ConditionRolloutPaused && c.Status == corev1.ConditionTrue && pod.DeletionTimestamp == nil && inspect.PullFails(pod) {
			return &view.Pause{
				Namespace: pod.Namespace, Workload: OwnerOf(pod), Since: c.LastTransitionTime.Time,
				Reason: c.Reason, Proven: c.Reason == v1alpha1.ReasonBadImage, Message: c.Message,
			}
		}
	}
	return nil
}

// ReadPauses returns the pauses that some pods report, with their rollbacks, the oldest first. Pre-pull pods are left out, because
// their held deletions tell more.
func ReadPauses(ctx context.Context, c client.Reader, pods []corev1.Pod) (pauses []view.Pause) {
	for i := range pods {
		if pause := PauseOf(&pods[i]); pause != nil && !inspect.OnlyPulls(&pods[i]) {
			if len(pauses) < fewWorkloads { // each takes requests, and no page shows more
				pause.Rollback = RollbackFrom(ctx, c, &pods[i])
			}
			pauses = append(pauses, *pause)
		}
	}
	slices.SortStableFunc(pauses, func(a, b view.Pause) int { return a.Since.Compare(b.Since) })
	return pauses
}

// RollbackFrom returns the command that leaves the revision of a failing pod for the one that runs. It returns nothing if none does,
// or if only a commit can do that.
func RollbackFrom(ctx context.Context, c client.Reader, failing *corev1.Pod) string {
	owner := workload.OwnerOf(failing)
	switch kind := Kind(owner.Kind); {
	case kind == Rollout:
		if a, err := ArgoOf(ctx, c, owner.Namespace, owner.Name); err == nil && !a.Settled() {
			return AbortCommand(owner)
		}
	case kind == Deployment:
		if revision := runningRevision(ctx, c, owner, failing); revision > 0 {
			return rollbackWith(ctx, c, failing, revision)
		}
	case kind.IsSet():
		set, err := GetObject(ctx, c, owner.Namespace, Target{kind, owner.Name})
		if err != nil {
			return ""
		}
		if counts := workload.CountsOf(set); counts.Updated < counts.Wanted && counts.Ready > 0 {
			return rollbackWith(ctx, c, failing, 0)
		}
	}
	return ""
}

// AbortCommand returns the command that makes an Argo Rollout serve its stable revision again.
func AbortCommand(rollout workload.Owner) string {
	return shell.Command("kubectl argo rollouts abort %s -n %s", rollout.Name, rollout.Namespace)
}

// runningRevision returns the revision before that of a pod which has the most ready pods, or 0 if there is none.
func runningRevision(ctx context.Context, c client.Reader, owner workload.Owner, pod *corev1.Pod) int64 {
	d, err := DeploymentOf(ctx, c, owner.Namespace, owner.Name)
	if err != nil {
		return 0
	}
	sets, _ := ReplicaSets(ctx, c, Describe(d)) // without them, no revision is known
	own := revisionOfPod(ctx, c, pod)
	sets = slices.DeleteFunc(sets, func(set appsv1.ReplicaSet) bool { return Revision(&set) >= own })
	if len(sets) == 0 {
		return 0
	}
	best := slices.MaxFunc(sets, func(a, b appsv1.ReplicaSet) int {
		return cmp.Or(cmp.Compare(a.Status.ReadyReplicas, b.Status.ReadyReplicas), cmp.Compare(Revision(&a), Revision(&b)))
	})
	return Revision(&best)
}

package plugin

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/gate"
	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

// pullFirstOf returns when Pace holds the deletions of a workload. It is empty if Pace holds none, or if the user may not see that.
func pullFirstOf(ctx context.Context, c client.Reader, workload client.Object) v1alpha1.PullFirstWhen {
	if workload == nil || !kube.DeletesBeforeCreating(workload) {
		return ""
	}
	var namespace corev1.Namespace
	policies, err := cluster.Policies(ctx, c)
	if err != nil || c.Get(ctx, client.ObjectKey{Name: workload.GetNamespace()}, &namespace) != nil {
		return ""
	}
	rules, _ := kube.NewRules(nil, policies) // the controller leaves invalid policies out too
	when, mode := rules.PullFirst(workload, &namespace)
	if when == v1alpha1.PullFirstNever || mode != v1alpha1.Enforce {
		return ""
	}
	return when
}

// readDeletions returns the held deletions of a namespace, or of all if it is empty.
func readDeletions(ctx context.Context, c client.Reader, namespace string, reasons holdReasons) ([]view.HeldDeletion, error) {
	kept, err := cluster.KeptPods(ctx, c, namespace)
	if err != nil {
		return nil, err
	}
	return describeDeletions(ctx, c, namespace, kept, reasons), nil
}

// describeDeletions sums up kept pods by workload, first those that fail and then those that have waited longest.
func describeDeletions(ctx context.Context, c client.Reader, namespace string, kept []corev1.Pod, reasons holdReasons) []view.HeldDeletion {
	if len(kept) == 0 {
		return nil
	}
	pullers, _ := cluster.FirstPullers(ctx, c, namespace) // without them, the marks still say why a pull fails
	failures := map[types.UID]kube.PullFailure{}
	for i := range pullers {
		if failing := kube.Failing(&pullers[i]); len(failing) > 0 {
			failures[metav1.GetControllerOf(&pullers[i]).UID] = failing[0]
		}
	}
	byWorkload := map[workloadKey][]*corev1.Pod{}
	for i := range kept {
		key := workloadKey{namespace: kept[i].Namespace, name: cluster.OwnerOf(&kept[i])}
		byWorkload[key] = append(byWorkload[key], &kept[i])
	}
	var all []view.HeldDeletion
	for pods := range maps.Values(byWorkload) {
		d, pod := reasons.deletionOf(pods, failures)
		if d.Failing > 0 {
			d.Rollback = cluster.RollbackFor(ctx, c, pod)
		}
		all = append(all, d)
	}
	slices.SortFunc(all, func(a, b view.HeldDeletion) int {
		return cmp.Or(cmp.Compare(min(b.Failing, 1), min(a.Failing, 1)), a.Since.Compare(b.Since), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Workload, b.Workload))
	})
	return all
}

// deletionOfOne is [describeDeletions] for the pods of one workload. It returns nil if none of them is kept.
func deletionOfOne(ctx context.Context, c client.Reader, pods []corev1.Pod, reasons holdReasons) *view.HeldDeletion {
	kept := view.Where(pods, func(p corev1.Pod) bool { return gate.Kept(&p) })
	if len(kept) == 0 {
		return nil
	}
	return &describeDeletions(ctx, c, kept[0].Namespace, kept, reasons)[0]
}

// deletionOf sums up the kept pods of one workload, and returns the pod that stands for them. failures has the failing pre-pulls by
// the UID of their kept pod.
func (r holdReasons) deletionOf(pods []*corev1.Pod, failures map[types.UID]kube.PullFailure) (view.HeldDeletion, *corev1.Pod) {
	// A failing pull stops the whole rollout, and a queued one ends later than one in progress.
	order := []v1alpha1.DeletionState{v1alpha1.DeletionPulling, v1alpha1.DeletionQueued, v1alpha1.DeletionFailing}
	d := view.HeldDeletion{Pods: len(pods)}
	counts := map[v1alpha1.DeletionState]int{}
	slices.SortFunc(pods, func(a, b *corev1.Pod) int { return cmp.Compare(a.Name, b.Name) })
	first, worst := pods[0], -1
	for _, pod := range pods {
		hold, state := cluster.DeletionHold(pod)
		counts[state]++
		d.Since = quota.Earlier(d.Since, hold.Since)
		d.Until = quota.Later(d.Until, hold.Until)
		if rank := slices.Index(order, state); rank > worst {
			first, worst = pod, rank
		}
	}
	d.Queued, d.Pulling, d.Failing = counts[v1alpha1.DeletionQueued], counts[v1alpha1.DeletionPulling], counts[v1alpha1.DeletionFailing]
	hold, state := cluster.DeletionHold(first)
	switch state {
	case v1alpha1.DeletionQueued:
		hold.Pods = d.Queued
		hold = r.withFigures(r.update(hold, &first.Spec))
	case v1alpha1.DeletionFailing:
		d.Until = time.Time{}
	}
	mark, _ := gate.DeletionOf(first)
	d.Namespace, d.Workload = hold.Namespace, hold.Workload
	d.State, d.Pod, d.Node = string(state), first.Name, mark.Node
	d.Reason, d.Message, d.Account, d.Expected = hold.Reason, hold.Message, hold.Account, hold.Expected
	for _, pod := range append([]*corev1.Pod{first}, pods...) {
		if failure, fails := failures[pod.UID]; fails && d.Failure == nil {
			d.Failure = new(failingPull(failure))
		}
	}
	return d, first
}

// noteSuccessors says why gated pods without a reason wait, if their workload has kept pods. A Deployment with maxSurge 0 creates
// the new pod although the deletion of the old one is held.
func noteSuccessors(groups []view.HeldGroup, deletions []view.HeldDeletion) {
	for i, g := range groups {
		isKept := func(d view.HeldDeletion) bool { return d.Namespace == g.Namespace && d.Workload == g.Workload }
		if g.Reason == "" && slices.ContainsFunc(deletions, isKept) {
			groups[i].Message = "waiting until the old pods that Pace keeps running are gone"
		}
	}
}

// keptAndGatedPods lists the pods whose deletion is held, and then those whose start is. Released in this order, an old pod goes
// before its replacement starts.
func keptAndGatedPods(ctx context.Context, c client.Reader, namespace string) ([]corev1.Pod, error) {
	kept, err := cluster.KeptPods(ctx, c, namespace)
	if err != nil {
		return nil, err
	}
	gated, err := cluster.HeldPods(ctx, c, namespace)
	return append(kept, gated...), err
}

func isRecreate(obj client.Object) bool {
	d, isDeployment := obj.(*appsv1.Deployment)
	return isDeployment && d.Spec.Strategy.Type == appsv1.RecreateDeploymentStrategyType
}

package holds

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// ReadDeletions returns the held deletions of a namespace, or of all if it is empty.
func ReadDeletions(ctx context.Context, c client.Reader, namespace string, reasons Reasons) ([]view.HeldDeletion, error) {
	kept, err := cluster.KeptPods(ctx, c, namespace)
	if err != nil {
		return nil, err
	}
	return describeDeletions(ctx, c, namespace, kept, reasons), nil
}

// describeDeletions sums up kept pods by workload, first those that fail and then those that have waited longest.
func describeDeletions(ctx context.Context, c client.Reader, namespace string, kept []corev1.Pod, reasons Reasons) []view.HeldDeletion {
	if len(kept) == 0 {
		return nil
	}
	pullers, _ := cluster.FirstPullers(ctx, c, namespace) // without them, the marks still say why a pull fails
	failures := map[types.UID]inspect.PullFailure{}
	badImages := map[types.UID]bool{}
	for i := range pullers {
		if failing := inspect.Failing(&pullers[i]); len(failing) > 0 {
			kept := metav1.GetControllerOf(&pullers[i]).UID
			failures[kept] = failing[0]
			badImages[kept] = cluster.PauseOf(&pullers[i]).IsForBadImage()
		}
	}
	byWorkload := map[WorkloadKey][]*corev1.Pod{}
	for i := range kept {
		key := WorkloadKey{Namespace: kept[i].Namespace, Name: cluster.OwnerOf(&kept[i])}
		byWorkload[key] = append(byWorkload[key], &kept[i])
	}
	var all []view.HeldDeletion
	for pods := range maps.Values(byWorkload) {
		d, pod := reasons.deletionOf(pods, failures)
		d.BadImage = slices.ContainsFunc(pods, func(kept *corev1.Pod) bool { return badImages[kept.UID] })
		if d.Failing > 0 && d.Drained == "" {
			d.Rollback = cluster.RollbackFor(ctx, c, pod)
		}
		all = append(all, d)
	}
	slices.SortFunc(all, func(a, b view.HeldDeletion) int {
		return cmp.Or(cmp.Compare(min(b.Failing, 1), min(a.Failing, 1)), a.Since.Compare(b.Since), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Workload, b.Workload))
	})
	return all
}

// DeletionOfOne is [describeDeletions] for the pods of one workload. It returns nil if none of them is kept.
func DeletionOfOne(ctx context.Context, c client.Reader, pods []corev1.Pod, reasons Reasons) *view.HeldDeletion {
	kept := lists.Filter(pods, func(p corev1.Pod) bool { return gate.Kept(&p) })
	if len(kept) == 0 {
		return nil
	}
	return &describeDeletions(ctx, c, kept[0].Namespace, kept, reasons)[0]
}

// deletionOf sums up the kept pods of one workload, and returns the pod that stands for them. failures has the failing pre-pulls by
// the UID of their kept pod.
func (r Reasons) deletionOf(pods []*corev1.Pod, failures map[types.UID]inspect.PullFailure) (view.HeldDeletion, *corev1.Pod) {
	// A failing pull stops the whole rollout, and a queued one ends later than one in progress.
	order := []v1alpha1.DeletionState{v1alpha1.DeletionPulling, v1alpha1.DeletionQueued, v1alpha1.DeletionFailing}
	d := view.HeldDeletion{Pods: len(pods)}
	counts := map[v1alpha1.DeletionState]int{}
	slices.SortFunc(pods, func(a, b *corev1.Pod) int { return cmp.Compare(a.Name, b.Name) })
	first, worst := pods[0], -1
	for _, pod := range pods {
		hold, state := cluster.DeletionHold(pod)
		counts[state]++
		mark, _ := gate.DeletionOf(pod)
		if mark.Drain.Until.After(d.EvictedAt) {
			d.WaitingNode = mark.Drain.Node
			d.EvictedAt = mark.Drain.Until
		}
		d.Since = quota.Earlier(d.Since, hold.Since)
		d.Until = quota.Later(d.Until, hold.Until)
		isSpared := mark.Risk == string(pullfirst.RolloutFails) // its mark names no node
		if rank := slices.Index(order, state); rank > worst && !isSpared {
			first, worst = pod, rank
		}
	}
	d.Queued, d.Pulling, d.Failing = counts[v1alpha1.DeletionQueued], counts[v1alpha1.DeletionPulling], counts[v1alpha1.DeletionFailing]
	hold, state := cluster.DeletionHold(first)
	mark, _ := gate.DeletionOf(first)
	if mark.Drains() {
		d.Drained = first.Spec.NodeName
		d.Requested = mark.Risk == string(pullfirst.Requested)
	}
	switch {
	case state == v1alpha1.DeletionQueued:
		hold.Pods = d.Queued
		hold = r.WithFigures(r.update(hold, &first.Spec))
	case mark.Reason == v1alpha1.AwaitsSibling, mark.Reason == v1alpha1.ReplacementRejected:
		hold.Reason = mark.Reason
	case !mark.Expires():
		d.Until = time.Time{}
	}
	d.Namespace, d.Workload = hold.Namespace, hold.Workload
	d.State, d.Pod, d.Node = string(state), first.Name, mark.Node
	d.Reason, d.Message, d.Account, d.Expected = hold.Reason, hold.Message, hold.Account, hold.Expected
	for _, pod := range append([]*corev1.Pod{first}, pods...) {
		if failure, fails := failures[pod.UID]; fails && d.Failure == nil {
			d.Failure = new(FailingPull(failure))
		}
	}
	return d, first
}

// NoteSuccessors says why gated pods without a reason wait, if their workload has kept pods. A Deployment with maxSurge 0 creates
// the new pod although the deletion of the old one is held.
func NoteSuccessors(groups []view.HeldGroup, deletions []view.HeldDeletion) {
	for i, g := range groups {
		isKept := func(d view.HeldDeletion) bool { return d.Namespace == g.Namespace && d.Workload == g.Workload }
		if g.Reason == "" && slices.ContainsFunc(deletions, isKept) {
			groups[i].Message = "waiting until the old pods that Pace keeps running are gone"
		}
	}
}

// KeptAndGatedPods lists the pods whose deletion is held, and then those whose start is. Released in this order, an old pod goes
// before its replacement starts.
func KeptAndGatedPods(ctx context.Context, c client.Reader, namespace string) ([]corev1.Pod, error) {
	kept, err := cluster.KeptPods(ctx, c, namespace)
	if err != nil {
		return nil, err
	}
	gated, err := cluster.HeldPods(ctx, c, namespace)
	return append(kept, gated...), err
}

func FailingPull(f inspect.PullFailure) view.FailingPull {
	evidence := feedback.Evidence{Failure: f.Failure, Image: f.Image, Host: f.Host}
	pull := view.FailingPull{Container: f.Container, Image: string(f.Image), Class: string(f.Class), Kind: string(f.Kind), Also: string(f.Also), Words: f.Message, Pods: 1}
	return Judged(pull, evidence, evidence.Judge())
}

func Judged(pull view.FailingPull, e feedback.Evidence, f feedback.Fault) view.FailingPull {
	pull.Fault, pull.Text, pull.Pauses, pull.Remedy = string(f.Part), e.Tell(f), f.Pauses, f.Remedy
	return pull
}

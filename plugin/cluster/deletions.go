package cluster

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// KeptPods lists the running pods whose deletion Pace holds, oldest first; namespace "" is all.
func KeptPods(ctx context.Context, c client.Reader, namespace string) ([]corev1.Pod, error) {
	return heldObjects(ctx, c, "pods", &corev1.PodList{}, namespace, gate.Kept)
}

// FirstPullers lists the pods that pull the images for the replacements of kept pods; namespace "" is all.
func FirstPullers(ctx context.Context, c client.Reader, namespace string) ([]corev1.Pod, error) {
	return List(ctx, c, "pre-pull pods", &corev1.PodList{}, inspect.PullsFirst, client.InNamespace(namespace), client.HasLabels{v1alpha1.LabelPullsFirst})
}

// DeletionHold reads why the deletion of a kept pod is held, and its state. A mark that cannot be read counts as queued. The hold
// has no Reason, because only PullBudgets say what a pull waits for.
func DeletionHold(pod *corev1.Pod) (Hold, v1alpha1.DeletionState) {
	mark, _ := gate.DeletionOf(pod)
	hold := Hold{Namespace: pod.Namespace, Workload: OwnerOf(pod), Pods: 1, Since: mark.Since, Until: gate.HoldUntil(pod)}
	// The annotation speaks of one pod: "Queued: This pod keeps running, because CAUSE. ..." Only the cause is true of its rollout.
	_, cause, _ := strings.Cut(pod.Annotations[v1alpha1.AnnotationHoldReason], ", because ")
	hold.Message, _, _ = strings.Cut(strings.TrimSuffix(cause, "."), ". ")
	return hold, cmp.Or(mark.State, v1alpha1.DeletionQueued)
}

// EndDeletionHold lets the deletion of a kept pod pass. If the marks were only removed, the webhook would judge the deletion anew,
// and might deny it again.
func EndDeletionHold(pod *corev1.Pod, reason string) {
	mark, valid := gate.DeletionOf(pod)
	if !valid {
		gate.Unkeep(pod)
		return
	}
	mark.Reason = reason
	gate.AllowDeletion(pod, mark)
}

// RollbackTo returns the command that returns a workload to the template of its kept pod. revision is that of the pod's
// ReplicaSet. For a Deployment, it returns nothing without one: after two failing releases in a row, a plain undo would return to
// the first of them.
func RollbackTo(kept *corev1.Pod, revision int64) string {
	command := shell.Command("kubectl rollout undo %s -n %s", OwnerOf(kept), kept.Namespace)
	switch {
	case Kind(workload.OwnerOf(kept).Kind) != Deployment:
		return command
	case revision > 0:
		return command + shell.Command(" --to-revision=%d", revision)
	}
	return ""
}

// RollbackFor is [RollbackTo] for the tool that manages the workload. It returns nothing for Argo CD and Flux, which would undo any
// command: their rollback is a commit.
func RollbackFor(ctx context.Context, c client.Reader, kept *corev1.Pod) string {
	return rollbackWith(ctx, c, kept, revisionOfPod(ctx, c, kept))
}

// rollbackWith is [RollbackFor] for the workload of any pod. revision is the one to return to.
func rollbackWith(ctx context.Context, c client.Reader, pod *corev1.Pod, revision int64) string {
	owner := workload.OwnerOf(pod)
	workload := Kind(owner.Kind).Metadata()
	_ = c.Get(ctx, client.ObjectKey{Namespace: pod.Namespace, Name: owner.Name}, workload) // without it, no tool is known
	notes := workload.GetAnnotations()
	switch tool, release := ManagedBy(workload).Tool, notes["meta.helm.sh/release-name"]; {
	case tool == "Helm" && release != "" && !strings.HasPrefix(release, "-"):
		return shell.Command("helm rollback %s -n %s", release, cmp.Or(notes["meta.helm.sh/release-namespace"], pod.Namespace))
	case tool == "Helm", tool == "":
		return RollbackTo(pod, revision)
	}
	return ""
}

// revisionOfPod returns the revision of the ReplicaSet of a pod, or 0 if that cannot be read.
func revisionOfPod(ctx context.Context, c client.Reader, pod *corev1.Pod) int64 {
	owner := metav1.GetControllerOf(pod)
	var set appsv1.ReplicaSet
	if owner == nil || Kind(owner.Kind) != ReplicaSet || c.Get(ctx, client.ObjectKey{Namespace: pod.Namespace, Name: owner.Name}, &set) != nil {
		return 0
	}
	return Revision(&set)
}

// wouldHoldDeletion is the reason of the Event that the webhook records on a workload in Shadow mode.
const wouldHoldDeletion = "WouldHoldDeletion"

// ShadowDeletions reads which deletions Pace would have held since a time, by workload, the newest first. namespaces has those to
// look in, or is empty for all.
func ShadowDeletions(ctx context.Context, c client.Reader, namespaces []string, since time.Time) ([]view.ShadowDeletion, error) {
	return newestByWorkload(ctx, c, namespaces, wouldHoldDeletion, since)
}

// UnprotectedRollouts is [ShadowDeletions] for the deletions that passed, because their holds could not begin.
func UnprotectedRollouts(ctx context.Context, c client.Reader, namespaces []string, since time.Time) ([]view.UnprotectedRollout, error) {
	found, err := newestByWorkload(ctx, c, namespaces, v1alpha1.EventUnprotected, since)
	return lists.Map(found, func(d view.ShadowDeletion) view.UnprotectedRollout { return view.UnprotectedRollout(d) }), err
}

func newestByWorkload(ctx context.Context, c client.Reader, namespaces []string, reason string, since time.Time) ([]view.ShadowDeletion, error) {
	events, err := eventsWithReason(ctx, c, namespaces, reason)
	newest := map[workloadKey]view.ShadowDeletion{}
	for i := range events {
		event := &events[i]
		_, at := inspect.EventTimes(event)
		key := workloadKey{event.InvolvedObject.Namespace, Target{Kind(event.InvolvedObject.Kind), event.InvolvedObject.Name}}
		if !at.Before(since) && !at.Before(newest[key].At) {
			newest[key] = view.ShadowDeletion{Namespace: key.namespace, Workload: key.target.String(), At: at, Message: event.Message}
		}
	}
	return slices.SortedFunc(maps.Values(newest), func(a, b view.ShadowDeletion) int {
		return cmp.Or(b.At.Compare(a.At), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Workload, b.Workload))
	}), err
}

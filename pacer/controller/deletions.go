package controller

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/dryrun"
	"github.com/pullpace/pace/pacer/controller/metrics"
	"github.com/pullpace/pace/pacer/controller/status"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/deletions"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/marks"
	"github.com/pullpace/pace/pacer/kube/pullpod"
	"github.com/pullpace/pace/pacer/kube/refusal"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/wording"
)

// The reasons of Events about held deletions.
const (
	reasonReplacementFailing = "ReplacementFailing"
	reasonNotPrePulled       = "NotPrePulled"
)

const (
	// writeAgainAfter is how long a pod gets no further write, unless the cache shows a change sooner.
	writeAgainAfter = 3 * time.Second
	// markUpdateWithin is [marks.Writer.UpdateWithin]. It is ample for an API server that is only busy.
	markUpdateWithin = 5 * time.Second
	// maxUnwritten keeps the report on the heartbeat small: a UID takes 39 bytes.
	maxUnwritten = 400
)

// deletionWriter writes the marks of held deletions, removes the pods that have pulled for them, and wakes ReplicaSets. Only the cycle uses it.
type deletionWriter struct {
	writer     *writer
	announcer  *announcer
	metrics    *metrics.Metrics
	background *backgroundWrites
	written    map[types.UID]lastWrite
	// unwritten has the pods whose hold has ended, and whose marks could not be changed. The value says that the deletion is released.
	unwritten map[types.UID]bool
	last      deletions.Result // as of the last cycle
}

// lastWrite is the version of a pod for which something was written.
type lastWrite struct {
	version string
	at      time.Time
}

// settle begins to carry out what the tracker found. A later cycle repeats the writes that fail or get no worker.
func (d *deletionWriter) settle(ctx context.Context, now time.Time, held deletions.Result) {
	for _, failing := range held.Failing {
		if !slices.ContainsFunc(d.last.Failing, failing.IsAbout) {
			d.warnOfFailure(ctx, failing)
		}
	}
	d.last = held
	d.background.finish()
	ending := sets.New[types.UID]()
	maps.DeleteFunc(d.written, func(_ types.UID, last lastWrite) bool { return now.Sub(last.at) >= writeAgainAfter })
	for _, change := range held.Marks {
		if endsHold(change) {
			ending.Insert(change.Pod.UID)
		}
		write := func(ctx context.Context) error { return d.writeMark(ctx, change) }
		d.writePod(ctx, now, change.Pod, write, func(err error) { d.noteUnwritten(change, err) })
	}
	maps.DeleteFunc(d.unwritten, func(pod types.UID, _ bool) bool { return !ending.Has(pod) })
	for _, pod := range held.Spent {
		remove := func(ctx context.Context) error {
			return client.IgnoreNotFound(d.writer.client.Delete(ctx, pod.DeepCopy(), client.Preconditions{UID: &pod.UID}))
		}
		d.writePod(ctx, now, pod, remove, func(error) {})
	}
	for _, set := range held.BackingOff {
		d.background.begin(ctx, set, func(ctx context.Context) error { return d.wake(ctx, now, set) }, func(err error) {
			if client.IgnoreNotFound(err) != nil {
				log.FromContext(ctx).Error(err, "ReplicaSet not woken", "replicaSet", client.ObjectKeyFromObject(set).String())
			}
		})
	}
}

// writePod begins a write, unless this version of the pod has just had one.
func (d *deletionWriter) writePod(ctx context.Context, now time.Time, pod *corev1.Pod, write func(context.Context) error, failed func(error)) {
	if last, known := d.written[pod.UID]; known && last.version == pod.ResourceVersion {
		return
	}
	done := func(err error) {
		if err != nil && !errors.Is(err, errGone) {
			log.FromContext(ctx).Error(err, "held deletion not updated", "pod", client.ObjectKeyFromObject(pod).String())
			failed(err)
		}
	}
	if d.background.begin(ctx, pod, write, done) {
		d.written[pod.UID] = lastWrite{version: pod.ResourceVersion, at: now}
	}
}

func endsHold(change deletions.MarkChange) bool {
	return gate.Kept(change.Pod) && (change.Mark.State == "" || change.Mark.State == v1alpha1.DeletionReleased)
}

// noteUnwritten takes in that a mark could not be written. If that would have ended a hold, the webhook learns of the release from the
// heartbeat. The API server's own policy reads only the pod, so a person may have to help.
func (d *deletionWriter) noteUnwritten(change deletions.MarkChange, err error) {
	pod := change.Pod
	awaitsWebhook := change.HasGatedReplacement && !refusal.IsFinal(err)
	if _, known := d.unwritten[pod.UID]; known || awaitsWebhook || !endsHold(change) || len(d.unwritten) >= maxUnwritten {
		return
	}
	d.unwritten[pod.UID] = change.Mark.State == v1alpha1.DeletionReleased
	if refusal.Is(err) {
		d.metrics.ReleaseRefused.Inc()
		d.announcer.say(pod, corev1.EventTypeWarning, core.ReleaseRefused, wording.UnreleasedDeletion(pod.Name, pod.Namespace, err.Error()))
	}
}

// releasedUnwritten returns [refusal.Report.Released].
func (d *deletionWriter) releasedUnwritten() []types.UID {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(d.unwritten)), func(pod types.UID) bool { return !d.unwritten[pod] })
}

// wake changes a ReplicaSet, so that its controller tries again at once. The annotation is removed right away, because a rollback
// would copy it to the Deployment.
func (d *deletionWriter) wake(ctx context.Context, now time.Time, set *appsv1.ReplicaSet) error {
	marked := set.DeepCopy()
	mark := v1alpha1.ReleaseMark{Time: now.UTC(), Reason: string(core.Repair)}
	metav1.SetMetaDataAnnotation(&marked.ObjectMeta, v1alpha1.AnnotationRelease, mark.String())
	owner := client.FieldOwner(v1alpha1.FieldManager)
	if err := d.writer.client.Patch(ctx, marked, client.MergeFrom(set), owner); err != nil {
		return err
	}
	plain := marked.DeepCopy()
	delete(plain.Annotations, v1alpha1.AnnotationRelease)
	return d.writer.client.Patch(ctx, plain, client.MergeFrom(marked), owner)
}

// writeMark changes the mark of a pod, unless somebody else has changed it meanwhile.
func (d *deletionWriter) writeMark(ctx context.Context, change deletions.MarkChange) error {
	doing := "marking pod " + client.ObjectKeyFromObject(change.Pod).String()
	writer := marks.Writer{Pods: d.writer.client, Status: d.writer.client.Status(), UpdateWithin: markUpdateWithin}
	if change.HasGatedReplacement { // while updates get no answer, the old pod would go and the new one could not start
		writer.UpdateWithin = writeWithin
		writer.AwaitsWebhooks = true
	}
	return retryOnConflict(ctx, d.writer.live, doing, change.Pod, func(pod *corev1.Pod, _ bool) error {
		if pod.Annotations[v1alpha1.AnnotationDeletion] != change.Pod.Annotations[v1alpha1.AnnotationDeletion] {
			return errGone
		}
		return writer.Write(ctx, pod, withMark(pod, change), client.MergeFromWithOptimisticLock{})
	})
}

// withMark returns a copy of a pod with its next mark.
func withMark(pod *corev1.Pod, change deletions.MarkChange) *corev1.Pod {
	pod = pod.DeepCopy()
	switch change.Mark.State {
	case "":
		gate.Unkeep(pod)
	case v1alpha1.DeletionReleased:
		gate.AllowDeletion(pod, change.Mark)
	case v1alpha1.DeletionPulled:
		gate.MarkPulled(pod, change.Mark)
	default:
		gate.Keep(pod, change.Mark, cmp.Or(change.Until, gate.HoldUntil(pod)), holdReason(change))
		if change.ByPolicy {
			gate.KeepByPolicy(pod)
		}
	}
	return pod
}

func holdReason(change deletions.MarkChange) string {
	switch mark, f := change.Mark, change.Failure; {
	case mark.State == v1alpha1.DeletionQueued:
		return wording.QueuedDeletion(mark.Risk)
	case mark.Reason == v1alpha1.AwaitsSibling:
		return wording.AwaitsSibling
	case mark.State == v1alpha1.DeletionPulling:
		return wording.PullingDeletion(mark.Node)
	case f.Rejection != "":
		return wording.RejectedDeletion(f.Rejection)
	default:
		return wording.FailingDeletion(string(f.Node), imageOf(f.Failure), causeOf(f.Failure))
	}
}

func imageOf(f inspect.PullFailure) string { return cmp.Or(string(f.Image), "an image") }

func causeOf(f inspect.PullFailure) string {
	return feedback.Evidence{Failure: f.Failure, Image: f.Image, Host: f.Host}.Judge().Cause
}

func (d *deletionWriter) warnOfFailure(ctx context.Context, f deletions.FailingReplacement) {
	if object, _ := status.Find(ctx, d.announcer.client, d.announcer.tracker, f.Owner); object != nil {
		name := workload.KindOf(f.Owner.Kind).Short + "/" + f.Owner.Name
		var note string
		action := "Hold"
		switch {
		case f.OfRollout:
			action = "HoldEviction" // the recorder folds Events with the same reason and action into one
			note = wording.DrainOfFailingRollout(string(f.Drained), f.Until)
		case f.Rejection != "":
			note = wording.RejectedReplacement(name, f.Owner.Namespace, f.Rejection, f.Until)
		case f.Drained == "" && !f.Until.IsZero():
			note = wording.UnprovenReplacement(name, f.Owner.Namespace, imageOf(f.Failure), causeOf(f.Failure), f.Until)
		case f.Drained == "":
			note = wording.FailingReplacement(name, f.Owner.Namespace, string(f.Node), imageOf(f.Failure), causeOf(f.Failure))
		case f.Requested:
			note = wording.FailingRequest(string(f.Drained), string(f.Node), imageOf(f.Failure), causeOf(f.Failure))
		default:
			note = wording.FailingDrain(string(f.Drained), string(f.Node), imageOf(f.Failure), causeOf(f.Failure))
		}
		d.announcer.events.Eventf(object, nil, corev1.EventTypeWarning, reasonReplacementFailing, action, "%s", note)
	}
}

// pullsFirst reports whether what starts is the pull for a held deletion.
func (s *start) pullsFirst() bool {
	pod, isPod := s.object.(*corev1.Pod)
	return isPod && inspect.IsStandIn(pod)
}

// testsQuota reports whether a release is an attempt on an account that the registry reports as empty.
func testsQuota(d engine.Decision, release engine.Release) bool {
	return release.Reason == core.Hopeless && slices.ContainsFunc(d.Accounts, func(v engine.View) bool {
		return v.Remaining == 0 && slices.ContainsFunc(release.Cost, func(c engine.Cost) bool { return c.Account == v.Account })
	})
}

// pullFirst creates the pod that a released stand-in stood for. If that is not possible or not wanted, the release still counts, and
// the replacement has the quota.
func (r *releaser) pullFirst(ctx context.Context, s *start, standIn *corev1.Pod) error {
	if s.reservesOnly {
		return nil
	}
	obstacle := s.preview.NoPrePull
	if obstacle == "" {
		pod := s.preview.Form.Apply(inspect.PrePullPod(standIn, s.options.Mark))
		created, err := pullpod.CreateUrgent(ctx, client.WithFieldOwner(r.writer.client, v1alpha1.FieldManager), pod)
		switch {
		case refusal.IsFinal(err):
			obstacle = "the pre-pull pod was rejected: " + err.Error()
		case err != nil:
			return fmt.Errorf("creating a pre-pull pod: %w", err)
		case !ruleset.PullsAlike(&created.Spec, &standIn.Spec):
			obstacle = dryrun.Unfaithful // no hold waits for the pod, so it is deleted
		default:
			s.created = created
		}
	}
	if obstacle != "" && !s.testsQuota && !inspect.PullsAhead(standIn) {
		owner := standIn.OwnerReferences[0]
		kept := &corev1.ObjectReference{APIVersion: owner.APIVersion, Kind: owner.Kind, Namespace: standIn.Namespace, Name: owner.Name, UID: owner.UID}
		r.announcer.events.Eventf(kept, nil, corev1.EventTypeWarning, reasonNotPrePulled, "PrePull", "%s", wording.NotPrePulled(obstacle))
	}
	return nil
}

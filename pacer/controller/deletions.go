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
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/internal/pullpod"
	"github.com/pullpace/pace/internal/refusal"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/gate"
	"github.com/pullpace/pace/pacer/internal/dryrun"
	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/pacer/status"
	"github.com/pullpace/pace/pacer/wording"
)

// The reasons of Events about held deletions.
const (
	reasonReplacementFailing = "ReplacementFailing"
	reasonNotPrePulled       = "NotPrePulled"
)

// writeAgainAfter is how long a pod rests after a write, unless the cache shows a change sooner.
const writeAgainAfter = 10 * time.Second

// deletions writes the marks of held deletions, removes the pods that have pulled for them, and wakes ReplicaSets. Only the turn uses it.
type deletions struct {
	writer      *writer
	announcer   *announcer
	suspensions *suspensions
	written     map[types.UID]lastWrite
	last        kube.Deletions // as of the last turn
}

// lastWrite is the version of a pod for which something was written.
type lastWrite struct {
	version string
	at      time.Time
}

// settle carries out what the tracker found. What fails or finds no time is found again in a later turn.
func (d *deletions) settle(ctx context.Context, now time.Time, held kube.Deletions) {
	for _, failing := range held.Failing {
		if !slices.ContainsFunc(d.last.Failing, func(f kube.FailingReplacement) bool { return f.Owner == failing.Owner && f.Drained == failing.Drained }) {
			d.warnOfFailure(ctx, failing)
		}
	}
	d.last = held
	maps.DeleteFunc(d.written, func(_ types.UID, last lastWrite) bool { return now.Sub(last.at) >= writeAgainAfter })
	var writes []*fieldWrite
	add := func(pod *corev1.Pod, write func() error) {
		if last, known := d.written[pod.UID]; (!known || last.version != pod.ResourceVersion) && len(writes) < engine.MostWrites {
			d.written[pod.UID] = lastWrite{version: pod.ResourceVersion, at: now}
			writes = append(writes, &fieldWrite{object: pod, write: write})
		}
	}
	for _, change := range held.Marks {
		add(change.Pod, func() error { return d.writeMark(ctx, change) })
	}
	for _, pod := range held.Spent {
		add(pod, func() error {
			return client.IgnoreNotFound(d.writer.client.Delete(ctx, pod.DeepCopy(), client.Preconditions{UID: &pod.UID}))
		})
	}
	workqueue.ParallelizeUntil(ctx, patchesInFlight, len(writes), func(i int) { writes[i].err = writes[i].write() })
	for _, w := range writes {
		if w.err != nil && !errors.Is(w.err, errGone) {
			log.FromContext(ctx).Error(w.err, "held deletion not updated", "pod", client.ObjectKeyFromObject(w.object).String())
			d.suspensions.refused(ctx, now, w.object, w.err) // the webhook then lets deletions pass there
		}
	}
	workqueue.ParallelizeUntil(ctx, patchesInFlight, min(len(held.BackingOff), engine.MostWrites), func(i int) {
		if err := d.wake(ctx, now, held.BackingOff[i]); client.IgnoreNotFound(err) != nil {
			log.FromContext(ctx).Error(err, "ReplicaSet not woken", "replicaSet", client.ObjectKeyFromObject(held.BackingOff[i]).String())
		}
	})
}

// wake changes a ReplicaSet, so that its controller tries again at once. The annotation is removed right away, because a rollback
// would copy it to the Deployment.
func (d *deletions) wake(ctx context.Context, now time.Time, set *appsv1.ReplicaSet) error {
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
func (d *deletions) writeMark(ctx context.Context, change kube.MarkChange) error {
	doing := "marking pod " + client.ObjectKeyFromObject(change.Pod).String()
	return edit(ctx, d.writer, doing, change.Pod, func(pod *corev1.Pod, _ bool) error {
		if pod.Annotations[v1alpha1.AnnotationDeletion] != change.Pod.Annotations[v1alpha1.AnnotationDeletion] {
			return errGone
		}
		until := cmp.Or(change.Until, gate.HoldUntil(pod))
		switch mark := change.Mark; mark.State {
		case v1alpha1.DeletionReleased:
			gate.LetDelete(pod, mark)
		case v1alpha1.DeletionQueued:
			gate.Keep(pod, mark, until, wording.QueuedDeletion(mark.Risk))
		case v1alpha1.DeletionPulling:
			why := wording.PullingDeletion(mark.Node)
			if mark.Reason == v1alpha1.AwaitsSibling {
				why = wording.AwaitsSibling
			}
			gate.Keep(pod, mark, until, why)
		case v1alpha1.DeletionFailing:
			f := change.Failure
			gate.Keep(pod, mark, until, wording.FailingDeletion(string(f.Node), imageOf(f.Failure), causeOf(f.Failure)))
		default:
			gate.Unkeep(pod)
		}
		return nil
	})
}

func imageOf(f kube.PullFailure) string { return cmp.Or(string(f.Image), "an image") }

func causeOf(f kube.PullFailure) string {
	return feedback.Evidence{Failure: f.Failure, Image: f.Image, Host: f.Host}.Judge().Cause
}

func (d *deletions) warnOfFailure(ctx context.Context, f kube.FailingReplacement) {
	if workload, _ := status.Find(ctx, d.announcer.client, d.announcer.tracker, f.Owner); workload != nil {
		name := kube.KindOf(f.Owner.Kind).Short + "/" + f.Owner.Name
		var note string
		switch {
		case f.Drained == "" && !f.Until.IsZero():
			note = wording.UnprovenReplacement(name, f.Owner.Namespace, imageOf(f.Failure), causeOf(f.Failure), f.Until)
		case f.Drained == "":
			note = wording.FailingReplacement(name, f.Owner.Namespace, string(f.Node), imageOf(f.Failure), causeOf(f.Failure))
		case f.Requested:
			note = wording.FailingRequest(string(f.Drained), string(f.Node), imageOf(f.Failure), causeOf(f.Failure))
		default:
			note = wording.FailingDrain(string(f.Drained), string(f.Node), imageOf(f.Failure), causeOf(f.Failure))
		}
		d.announcer.events.Eventf(workload, nil, corev1.EventTypeWarning, reasonReplacementFailing, "Hold", "%s", note)
	}
}

// pullsFirst reports whether what starts is the pull for a held deletion.
func (s *start) pullsFirst() bool {
	pod, isPod := s.object.(*corev1.Pod)
	return isPod && kube.IsStandIn(pod)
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
	if !r.rights.deletePods || s.reservesOnly {
		return nil
	}
	obstacle := s.preview.NoPrePull
	if obstacle == "" {
		pod := s.preview.Form.Apply(kube.PrePullPod(standIn, s.letting.Mark))
		created, err := pullpod.CreateUrgent(ctx, client.WithFieldOwner(r.writer.client, v1alpha1.FieldManager), pod)
		switch {
		case refusal.Is(err):
			obstacle = "the pre-pull pod was rejected: " + err.Error()
		case err != nil:
			return fmt.Errorf("creating a pre-pull pod: %w", err)
		case !kube.PullsAlike(&created.Spec, &standIn.Spec):
			obstacle = dryrun.Unfaithful // no hold waits for the pod, so it is deleted
		default:
			s.created = created
		}
	}
	if obstacle != "" && !s.testsQuota {
		owner := standIn.OwnerReferences[0]
		kept := &corev1.ObjectReference{APIVersion: owner.APIVersion, Kind: owner.Kind, Namespace: standIn.Namespace, Name: owner.Name, UID: owner.UID}
		r.announcer.events.Eventf(kept, nil, corev1.EventTypeWarning, reasonNotPrePulled, "PrePull", "%s", wording.NotPrePulled(obstacle))
	}
	return nil
}

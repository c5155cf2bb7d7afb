package webhook

import (
	"context"
	"errors"
	"maps"
	"sync"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/recreate"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/marks"
	"github.com/pullpace/pace/pacer/kube/refusal"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst/admit"
	"github.com/pullpace/pace/pacer/wording"
)

// markedWithin is how long after the beginning of a request its pod must be marked. The API server admits the request after 5 s.
const markedWithin = 4 * time.Second

// markDeletedPod begins the hold of a deletion.
func (w *Webhook) markDeletedPod(ctx context.Context, r *review) {
	ctx, cancel := context.WithDeadline(ctx, r.readAt.Add(markedWithin))
	defer cancel()
	f := &r.facts.Rollout
	now := w.Clock.Now().UTC().Truncate(time.Second)
	pod := r.deletion.Pod
	mark := v1alpha1.DeletionMark{Revision: r.next.Revision, Since: now, State: v1alpha1.DeletionQueued, Risk: string(f.Risk)}
	var err error
	if f.Write, err = w.prepareRecreate(ctx, r.deletion); err != nil {
		r.unprotected = wording.UnprotectedRecreate(pod.Name, err.Error())
	} else if f.Write, err = w.markPod(ctx, pod, mark, now.Add(r.next.MaxHold)); err != nil {
		r.unprotected = wording.Unprotected(pod.Name, err.Error())
	}
	if f.Write == admit.Unanswered {
		f.FailingSince = w.unmarked.add(now, pod.UID)
	}
}

// prepareRecreate comes before the mark, so that no hold of a Recreate Deployment exists without its ReplicaSet.
func (w *Webhook) prepareRecreate(ctx context.Context, deletion ruleset.Deletion) (admit.Write, error) {
	d, isDeployment := deletion.Workload.(*appsv1.Deployment)
	if !isDeployment || !workload.Recreates(d) || w.PrepareRecreate == nil {
		return admit.Written, nil
	}
	err := w.PrepareRecreate(ctx, d, deletion.Sets)
	if err == nil {
		return admit.Written, nil
	}
	log.FromContext(ctx).Error(err, "ReplicaSets not prepared", "deployment", client.ObjectKeyFromObject(d).String())
	if refusal.IsFinal(err) || errors.Is(err, recreate.ErrStarted) {
		return admit.Rejected, err
	}
	return admit.Unanswered, err
}

// markPod marks a pod whose deletion or eviction is about to be denied.
func (w *Webhook) markPod(ctx context.Context, pod *corev1.Pod, mark v1alpha1.DeletionMark, until time.Time) (admit.Write, error) {
	before := pod.DeepCopy()
	before.UID = "" // the patch then names the UID, and fails on a newer pod of the same name
	// The controller may be removing the marks of an earlier revision right now. So the patch has every key, even those that seem unchanged.
	gate.Unkeep(before)
	gate.KeepByPolicy(before)
	gate.Keep(pod, mark, until, wording.QueuedDeletion(mark.Risk))
	// The patch has only our keys, so it needs no lock. With one, a kubelet's write of the status would make it fail.
	err := w.marks().Write(ctx, before, pod)
	switch {
	case err == nil:
		return admit.Written, nil
	case marks.IsOutdated(err):
		return admit.Outdated, err
	}
	log.FromContext(ctx).Error(err, "pod not marked", "pod", client.ObjectKeyFromObject(pod).String())
	if refusal.IsFinal(err) {
		return admit.Rejected, err
	}
	return admit.Unanswered, err
}

func (w *Webhook) marks() marks.Writer {
	return marks.Writer{Pods: w.Writer, Status: w.StatusWriter, UpdateWithin: markedWithin / 2}
}

// unmarkedPods knows since when pods could not be marked. It is safe for concurrent use.
type unmarkedPods struct {
	mu    sync.Mutex
	since map[types.UID]time.Time
}

// forgetUnmarkedAfter exceeds the longest back-off of a workload's controller, so that its next attempt begins no new wait.
const forgetUnmarkedAfter = time.Hour

// add notes a failure, and returns when the first one was.
func (u *unmarkedPods) add(now time.Time, pod types.UID) time.Time {
	u.mu.Lock()
	defer u.mu.Unlock()
	maps.DeleteFunc(u.since, func(_ types.UID, since time.Time) bool { return now.Sub(since) >= forgetUnmarkedAfter })
	if _, known := u.since[pod]; !known {
		u.since[pod] = now
	}
	return u.since[pod]
}

package webhook

import (
	"context"
	"maps"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/pullpace/pace/internal/kube/ruleset"
	"github.com/pullpace/pace/internal/pullfirst"
	"github.com/pullpace/pace/internal/refusal"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/gate"
	"github.com/pullpace/pace/pacer/internal/marks"
	"github.com/pullpace/pace/pacer/wording"
)

// markedWithin is how long after the beginning of a request its pod must be marked. The API server admits the request after 5 s.
const markedWithin = 4 * time.Second

// beginHold marks a pod and denies its deletion. If the write gets no answer, the deletion is denied for a while without a mark, and
// each retry of the pod's controller repeats the write. Otherwise a pod without a mark goes, because nobody could find its hold.
func (w *Webhook) beginHold(ctx context.Context, d ruleset.Deletion, next ruleset.Replacement, risk pullfirst.Risk) admission.Response {
	now := w.Clock.Now().UTC().Truncate(time.Second)
	mark := v1alpha1.DeletionMark{Revision: next.Revision, Since: now, State: v1alpha1.DeletionQueued, Risk: string(risk)}
	err := w.keep(ctx, d.Pod, mark, now.Add(next.MaxHold))
	if err == nil {
		return w.deny(d.Pod, next, mark)
	}
	if marks.IsOutdated(err) {
		return admission.Allowed("")
	}
	logger := log.FromContext(ctx).WithValues("pod", client.ObjectKeyFromObject(d.Pod).String())
	if until := w.unmarked.add(now, d.Pod.UID).Add(pullfirst.TriesWithin); now.Before(until) && !refusal.IsFinal(err) {
		logger.Error(err, "pod not marked yet, deletion denied")
		return denied(wording.UnmarkedDeletion(until))
	}
	logger.Error(err, "pod not marked, deletion admitted")
	w.Events.Eventf(d.Workload, nil, corev1.EventTypeWarning, v1alpha1.EventUnprotected, "Delete", "%s", wording.Unprotected(d.Pod.Name, err.Error()))
	return admission.Allowed("")
}

// keep marks a pod whose deletion or eviction is about to be denied.
func (w *Webhook) keep(ctx context.Context, pod *corev1.Pod, mark v1alpha1.DeletionMark, until time.Time) error {
	before := pod.DeepCopy()
	before.UID = "" // the patch then names the UID, and fails on a newer pod of the same name
	// The controller may be removing the marks of an earlier revision right now. So the patch has every key, even those that seem unchanged.
	gate.Unkeep(before)
	gate.KeepByPolicy(before)
	gate.Keep(pod, mark, until, wording.QueuedDeletion(mark.Risk))
	// The patch has only our keys, so it needs no lock. With one, a kubelet's write of the status would make it fail.
	return w.marks().Write(ctx, before, pod)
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

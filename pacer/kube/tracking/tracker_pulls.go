package tracking

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
)

// NewImages returns the paced images that were first seen since the last call, and those whose pulls are denied.
func (t *Tracker) NewImages() []PacedImage {
	return t.accounts.takeNewImages()
}

// PullEvent takes in what [ReadPullEvent] found in an Event. Pass Events before the changes of pods that came with them: a
// kubelet writes the Event Pulled before the status that shows the start. Advance emits what had to wait for its pod.
func (t *Tracker) PullEvent(now time.Time, seen engine.PullSeen) []engine.Event {
	t.pullEvents.see(now, seen)
	t.deletions.ObservePulling(seen.Pod)
	return t.events.take()
}

// Throttled notes that a registry answered something other than a pull with 429, such as a probe.
// For a while other refusals of it may mean the same.
func (t *Tracker) Throttled(now time.Time, account core.AccountID) {
	t.failures.noteThrottled(now, account)
}

// FailingWithoutCause returns pods whose pull is in back-off for a cause that is not known, at most limit of
// them. Events may tell it. A pod is returned again only after a while. Kubelets before 1.32 do not
// repeat the cause during back-off, and a watch may miss the moment when they tell it.
func (t *Tracker) FailingWithoutCause(now time.Time, limit int) []*corev1.Pod {
	return t.failures.takeUnexplained(now, limit)
}

// Hint takes in what an Event says of a failed pull. It counts only if the status of the pod does
// not tell the cause, and only against the pod's own revision.
func (t *Tracker) Hint(now time.Time, h Hint) []engine.Event {
	t.failures.applyHint(now, h)
	return t.events.take()
}

package tracking

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/internal/kube/ruleset"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
)

// Deletions takes every held deletion one step further, and returns what the controller must write for that. Call it once per
// reconcile, before the engine decides.
func (t *Tracker) Deletions(now time.Time) (Deletions, []engine.Event) {
	out := Deletions{Held: map[v1alpha1.DeletionState]int{}}
	t.siblings.beginReconcile(now)
	t.deletionTracker.advance(now, &out)
	t.onDelete.advance(now, &out)
	t.drains.advance(now, &out)
	t.previews.forgetUnwanted()
	out.Spent = t.prePulls.spent()
	t.replacements.advance(now, &out)
	t.wakes.advance(now, &out)
	return out, t.events.take()
}

// Previewed takes in the answer to a [ruleset.PreviewRequest]. It is zero if the API server gave none.
func (t *Tracker) Previewed(now time.Time, key ruleset.ReplacementKey, preview ruleset.Preview) {
	t.previews.previewed(now, key, preview)
}

// Probed takes in the answer to a [ProbeRequest].
func (t *Tracker) Probed(now time.Time, key ruleset.ReplacementKey, result ProbeResult) {
	t.previews.probed(now, key, result)
}

// PreviewFor returns the replacement that a stand-in pulls for. It is zero for other pods.
func (t *Tracker) PreviewFor(standIn core.PodID) ruleset.Preview {
	return t.prePulls.previewFor(standIn)
}

// PullsFirstAs takes in the pod that was created for a stand-in which the engine has released. It is nil if none can be created. The
// deletion then rests on the quota and on probes.
func (t *Tracker) PullsFirstAs(now time.Time, standIn core.PodID, pod *corev1.Pod) []engine.Event {
	t.prePulls.created(now, standIn, pod)
	return t.events.take()
}

// QueuePullAgain takes back the release of a stand-in. Its deletion stays held, and gets another stand-in.
func (t *Tracker) QueuePullAgain(standIn core.PodID) []engine.Event {
	t.prePulls.withdraw(standIn)
	return t.events.take()
}

// NeedsProof reports whether the deletion of a stand-in must not pass on its quota alone, because its rollout's images are in doubt.
func (t *Tracker) NeedsProof(standIn core.PodID) bool { return t.prePulls.needsProof(standIn) }

package tracking

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/deletions"
	"github.com/pullpace/pace/pacer/kube/ruleset"
)

// Deletions is [deletions.Tracker.Advance].
func (t *Tracker) Deletions(now time.Time) (deletions.Result, []engine.Event) {
	result := t.deletions.Advance(now)
	return result, t.events.take()
}

// AccountsDecided is [deletions.Tracker.ObserveAccounts].
func (t *Tracker) AccountsDecided(accounts []engine.View) { t.deletions.ObserveAccounts(accounts) }

// Previewed is [deletions.Tracker.ObservePreview].
func (t *Tracker) Previewed(now time.Time, key ruleset.ReplacementKey, preview ruleset.Preview) {
	t.deletions.ObservePreview(now, key, preview)
}

// Probed is [deletions.Tracker.ObserveProbe].
func (t *Tracker) Probed(now time.Time, key ruleset.ReplacementKey, result deletions.ProbeResult) {
	t.deletions.ObserveProbe(now, key, result)
}

// PreviewFor is [deletions.Tracker.PreviewFor].
func (t *Tracker) PreviewFor(standIn core.PodID) ruleset.Preview {
	return t.deletions.PreviewFor(standIn)
}

// PrePullCreated is [deletions.Tracker.ObserveCreation].
func (t *Tracker) PrePullCreated(now time.Time, standIn core.PodID, pod *corev1.Pod) []engine.Event {
	t.deletions.ObserveCreation(now, standIn, pod)
	return t.events.take()
}

// QueuePullAgain is [deletions.Tracker.WithdrawStandIn].
func (t *Tracker) QueuePullAgain(standIn core.PodID) []engine.Event {
	t.deletions.WithdrawStandIn(standIn)
	return t.events.take()
}

// NeedsProof is [deletions.Tracker.NeedsProof].
func (t *Tracker) NeedsProof(standIn core.PodID) bool { return t.deletions.NeedsProof(standIn) }

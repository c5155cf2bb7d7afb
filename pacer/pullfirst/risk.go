package pullfirst

import (
	"cmp"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/intake"
)

// Risk says why a deletion is held. Empty: it passes.
type Risk string

// The risks, which are also values of a metric label.
const (
	ImageMissing  Risk = "ImageMissing"
	RegistryFails Risk = "RegistryFails"
	QuotaShort    Risk = "QuotaShort"
	Paused        Risk = "Paused"
	Waves         Risk = "Waves"
	OthersHeld    Risk = "OthersHeld"
	Always        Risk = "Always"
	// ReplacementRejected says that admission rejects what the release has changed in the pod.
	ReplacementRejected Risk = "ReplacementRejected"
	// NeverPulled says that the replacement has imagePullPolicy Never for an image that its node is not known to have.
	NeverPulled Risk = "NeverPulled"
	// OtherNodesLack holds a deletion only until the replacement is sure to go to a node that has its images.
	OtherNodesLack Risk = "OtherNodesLack"
	// RolloutFails spares a pod whose deletion nobody has requested, because its controller would delete it as soon as it is not Ready.
	// No node pulls for it, and its mark goes when no other hold of the rollout fails.
	RolloutFails Risk = "RolloutFails"
	// Only evictions have these.
	NodeFails Risk = "NodeFails"
	NodeWaits Risk = "NodeWaits"
	// Requested says that whoever drains the node has asked for the pulls, and evicts only after them.
	Requested Risk = "Requested"
)

// Deletion is what is known when a workload's controller deletes a Ready pod to replace it, and pullFirst is on for that workload.
type Deletion struct {
	// Lacks says that the pod's node lacks an image of the replacement. Asks says that the replacement asks the registry even for
	// an image that the node has, for example because of imagePullPolicy Always.
	Lacks, Asks bool
	// Rejected and NeverPulled say that the risk of that name applies.
	Rejected, NeverPulled bool
	// OthersLack says that the scheduler could choose another node for the replacement, which lacks an image.
	OthersLack bool
	// PulledAhead says that the pod's node has pulled ahead, and that the controller will send the replacement there.
	PulledAhead bool
	// Always says that the setting is Always, and not WhenAtRisk.
	Always bool
	// Paused says that a person paused the workload, and Waves that its policy limits how many nodes pull at once.
	Paused, Waves bool
	// OthersHeld says that another deletion of the rollout is held, or that one of its new pods fails to pull.
	OthersHeld bool
	// Probe returns what the registries answer to a HEAD for the images: ImageMissing, RegistryFails, QuotaShort or nothing.
	Probe func() Risk
	// Covered reports whether the quota covers the pull; see [Quota.Covers]. It is called last, and only if the deletion then passes.
	Covered func() bool
}

// Judge returns why the deletion is held, or nothing.
func (d Deletion) Judge() Risk {
	var elsewhere Risk
	if d.OthersLack && !d.PulledAhead {
		elsewhere = OtherNodesLack
	}
	switch {
	case d.Rejected:
		return ReplacementRejected
	case d.NeverPulled:
		return NeverPulled
	case !d.Lacks && !d.Asks:
		return elsewhere
	case d.OthersHeld:
		return OthersHeld
	case !d.Lacks && d.Always:
		return Always
	case !d.Lacks:
		return cmp.Or(d.Probe(), elsewhere)
	case d.Paused:
		return Paused
	case d.Waves:
		return Waves
	case d.Always:
		return Always
	}
	if risk := d.Probe(); risk != "" {
		return risk
	}
	if !d.Covered() {
		return QuotaShort
	}
	return ""
}

// Account is an account as the last decision left it.
type Account struct {
	// Stopped says that a person paused it, or that its circuit breaker is not closed.
	Stopped   bool
	Unlimited bool
	// Held is how many pods wait for it.
	Held int
	// Headroom is [engine.View.Headroom], and Free is what the least urgent class may spend.
	Headroom, Free core.Units
}

// AccountOf returns the account that a view describes.
func AccountOf(v *engine.View) Account {
	return Account{
		Stopped:   v.Paused || v.Breaker.State != "" && v.Breaker.State != feedback.OK,
		Unlimited: v.Unlimited,
		Held:      v.Held,
		Headroom:  v.Headroom,
		Free:      v.Available[core.ClassCI],
	}
}

// Spare returns how many units the replacements of pods may cost that are deleted without a hold. That is half of what is free,
// because two replicas of the webhook may count on it at once.
//
// Example: 40 of 100 units are left. New pods get the gate, since the limit is near. But the engine would release them at once, so
// deletions pass until their replacements may cost 20 units.
func (a Account) Spare() core.Units {
	switch {
	case a.Stopped || a.Held > 0:
		return 0
	case a.Unlimited:
		return a.Headroom
	}
	return max(a.Headroom, a.Free/2)
}

// Quota counts the deletions that passed and that the books do not have yet. P is what pays for pulls, and R names a rollout.
type Quota[P, R comparable] struct {
	passes intake.Passes[P]
	// coveredUntil has the rollouts whose pods were counted all at once.
	coveredUntil map[R]time.Time
}

// Offer takes in the newest books of a payer.
func (q *Quota[P, R]) Offer(payer P, spare core.Units) { q.passes.Offer(payer, spare) }

// Gone forgets a payer.
func (q *Quota[P, R]) Gone(payer P) { q.passes.Gone(payer) }

// Booked notes that the books have the replacement of every pod that was deleted until then.
func (q *Quota[P, R]) Booked(until time.Time) { q.passes.Booked(until) }

// Covers reports whether the quota covers the replacement of one pod, and counts it if so. together is how many pods the rollout
// deletes before it creates any. They all get the answer of the first, so that a Recreate Deployment keeps all its pods or none.
func (q *Quota[P, R]) Covers(now time.Time, rollout R, together int, needs []intake.Need[P]) bool {
	for other, until := range q.coveredUntil {
		if !now.Before(until) {
			delete(q.coveredUntil, other)
		}
	}
	if _, covered := q.coveredUntil[rollout]; covered || len(needs) == 0 {
		return true
	}
	if !q.passes.Allows(together, needs) {
		return false
	}
	for range together {
		q.passes.Start(now, 1, needs)
	}
	if together > 1 {
		if q.coveredUntil == nil {
			q.coveredUntil = map[R]time.Time{}
		}
		q.coveredUntil[rollout] = now.Add(AskedWithin)
	}
	return true
}

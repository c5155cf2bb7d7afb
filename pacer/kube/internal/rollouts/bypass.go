package rollouts

import (
	"maps"
	"strconv"

	"k8s.io/apimachinery/pkg/types"
)

// Bypass is a way to make pods of a Rollout without permission of our gate.
type Bypass string

// These are the ways.
const (
	// BypassPromote skips the step that waits. BypassFull skips all remaining steps.
	BypassPromote Bypass = "promote"
	BypassFull    Bypass = "promote-full"
	// BypassTerminate ends the run of a waiting step by hand, which Argo takes for success.
	BypassTerminate Bypass = "terminate"
	// BypassRollback goes back without steps.
	BypassRollback Bypass = "rollback"
	// BypassRestart replaces pods. BypassScale adds some, by hand or by HPA.
	BypassRestart Bypass = "restart"
	BypassScale   Bypass = "scale"
)

// Bypasses finds out from changes of Rollouts and their runs that a gate was bypassed. It must see
// every change, in order for each kind. Rollouts and runs are watched apart, so either may be seen
// first. It is not safe for concurrent use.
type Bypasses struct {
	allowed  func(Step) bool // whether we released a step
	rollouts map[types.UID]*Rollout
	gated    map[types.UID]bool // Rollouts that ask our gate
	waits    map[Step]*gateWait // steps that wait at our gate
}

// gateWait is a step that waits at our gate. The wait is over when the Rollout has left the step
// and its run has ended.
type gateWait struct {
	left  bool // the Rollout is at a later step
	ended bool // Argo ended the run
}

// NewBypasses returns one that has seen nothing. allowed reports whether we released a step.
func NewBypasses(allowed func(Step) bool) *Bypasses {
	return &Bypasses{allowed: allowed, rollouts: map[types.UID]*Rollout{}, gated: map[types.UID]bool{}, waits: map[Step]*gateWait{}}
}

// Rollout takes in a Rollout, and returns how its gates were bypassed since it was last seen.
func (b *Bypasses) Rollout(r *Rollout) []Bypass {
	before := b.rollouts[r.UID]
	b.rollouts[r.UID] = r
	if before == nil || !b.gated[r.UID] {
		return nil
	}
	var found []Bypass
	if r.RestartAt.After(before.RestartAt) {
		found = append(found, BypassRestart)
	}
	if r.Replicas > before.Replicas {
		found = append(found, BypassScale)
	}
	waitedAt := Step{Namespace: r.Namespace, Rollout: r.Name, UID: r.UID, Hash: before.Hash, Index: strconv.Itoa(before.Index)}
	sameRevision, interrupted := r.Hash == before.Hash, r.Aborted || r.Full
	stepsDone := len(r.canary.Steps) > 0 && r.Index >= len(r.canary.Steps)
	switch {
	case r.Full && !before.Full:
		found = append(found, BypassFull)
	case !sameRevision && before.Hash != "" && stepsDone:
		found = append(found, BypassRollback)
	case sameRevision && r.Index > before.Index && !interrupted:
		return append(found, b.leaveStep(waitedAt)...)
	}
	if !sameRevision || r.Index != before.Index || interrupted {
		delete(b.waits, waitedAt)
	}
	return found
}

// RolloutGone forgets a Rollout.
func (b *Bypasses) RolloutGone(uid types.UID) {
	delete(b.rollouts, uid)
	delete(b.gated, uid)
	maps.DeleteFunc(b.waits, func(s Step, _ *gateWait) bool { return s.UID == uid })
}

// Run takes in an AnalysisRun, and returns how its gate was bypassed since it was last seen.
func (b *Bypasses) Run(r Run, gone bool) []Bypass {
	if !r.Ours {
		return nil
	}
	b.gated[r.Step.UID] = true
	if r.Step.Index == StepHealth {
		return nil
	}
	w := b.waits[r.Step]
	switch {
	case gone, r.Decision == Allow, b.allowed(r.Step), r.Completed && !r.Terminated:
		delete(b.waits, r.Step)
	case !r.Terminated && w == nil:
		b.waits[r.Step] = &gateWait{}
	case !r.Terminated:
		w.ended = false // an earlier run had ended
	case w != nil && r.ByHand:
		delete(b.waits, r.Step)
		return []Bypass{BypassTerminate}
	case w != nil:
		w.ended = true
		return b.reportSkipped(r.Step)
	}
	return nil
}

// leaveStep takes in that the Rollout went on from a step.
func (b *Bypasses) leaveStep(s Step) []Bypass {
	w := b.waits[s]
	if w == nil || b.allowed(s) {
		delete(b.waits, s)
		return nil
	}
	w.left = true
	return b.reportSkipped(s)
}

// reportSkipped reports a promotion once the Rollout has left the step and Argo has ended the run.
// If only one of them was seen, a person may still turn out to have ended the run, or aborted the
// Rollout.
func (b *Bypasses) reportSkipped(s Step) []Bypass {
	if w := b.waits[s]; !w.left || !w.ended {
		return nil
	}
	delete(b.waits, s)
	return []Bypass{BypassPromote}
}

package admit

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/pullfirst"
)

// Reason says why a request is allowed or denied. The webhook logs it.
type Reason string

// These allow a request.
const (
	Malformed      Reason = "Malformed"
	DryRun         Reason = "DryRun"
	NotSynced      Reason = "WebhookNotSynced"
	ControllerDown Reason = "ControllerDown"
	// OtherCaller is anybody but the controller or operator that updates the pod, or one whose evictions never wait.
	OtherCaller Reason = "OtherCaller"
	// ByItself is a pod that deletes itself. It may have stopped its server already, and may not ask again.
	ByItself        Reason = "ByItself"
	NotServing      Reason = "PodNotServing"
	OtherKind       Reason = "OtherKind"
	WorkloadUnknown Reason = "WorkloadUnknown"
	WorkloadDeleted Reason = "WorkloadDeleted"
	PullFirstOff    Reason = "PullFirstOff"
	Exempt          Reason = "PodExempt"
	// NotReplaced is a deletion for any other cause than a new template, such as a scale-down.
	NotReplaced Reason = "NotReplaced"
	Released    Reason = "Released"
	// Overdue is a hold that the controller should have ended some time ago.
	Overdue Reason = "HoldOverdue"
	// NeedsRepair is a kept pod that has not been Ready for a while, and whose replacement is not known to fail.
	NeedsRepair Reason = "NeedsRepair"
	Shadow      Reason = "Shadow"
	NoRisk      Reason = "NoRisk"
	PodChanged  Reason = "PodChanged"
	// NotMarked is a pod that could not be marked, so that nobody could find and end its hold.
	NotMarked Reason = "NotMarked"

	DrainsNotHeld  Reason = "DrainsNotHeld"
	NodeCannotWait Reason = "NodeCannotWait"
	NotDrained     Reason = "NodeNotDrained"
	DrainExpired   Reason = "DrainHoldExpired"
)

// These deny a request.
const (
	// RolledBack is a kept pod that its controller would create again a moment later.
	RolledBack Reason = "RolledBack"
	// Premature is a request that is made up, or whose controller has an outdated cache and will look again. It begins no hold.
	Premature Reason = "Premature"
	// MarkPending is a pod whose mark got no answer. Each retry of its controller repeats the write.
	MarkPending    Reason = "MarkPending"
	KeptForRollout Reason = "KeptForRollout"
	KeptForDrain   Reason = "KeptForDrain"
	// WouldNotReturn is the eviction of a pod in a failing rollout.
	WouldNotReturn Reason = "WouldNotReturn"
)

// unreadyFor is how long a kept pod may be not Ready until it needs repair.
const unreadyFor = 2 * time.Minute

// Decide returns the answer to a request, or what the caller must do first.
func Decide(now time.Time, r *Request) Verdict {
	switch {
	case r.Malformed:
		return allow(Malformed)
	case r.DryRun:
		return allow(DryRun)
	case !r.Synced:
		return allow(NotSynced)
	case r.Caller == Pace, r.Caller == TerminationHandler:
		return allow(OtherCaller)
	case r.Evicts && r.Caller != Operator:
		return r.decideEviction(now)
	}
	verdict := r.decideDeletion(now)
	// An operator may update its pods by evicting them. What its rollout allows may still wait for a drain.
	if r.Evicts && verdict.Action == Allow {
		if eviction := r.decideEviction(now); eviction.Action != Allow {
			return eviction
		}
	}
	return verdict
}

// decideDeletion keeps a running pod until its replacement can pull.
func (r *Request) decideDeletion(now time.Time) Verdict {
	f := &r.Rollout
	switch {
	case !r.ControllerRuns:
		return allow(ControllerDown)
	case r.Caller == Anybody:
		return allow(OtherCaller)
	case r.lacks(ReadPod):
		return Verdict{Action: ReadPod}
	case !f.Pod.Serves:
		return allow(NotServing)
	case !f.Supported:
		return allow(OtherKind)
	case f.ByItself:
		return allow(ByItself)
	case r.lacks(ReadWorkload):
		return Verdict{Action: ReadWorkload}
	}
	verdict := r.decideRollout(now)
	// An operator may retry only after minutes, so it is not denied if the hold ends in a moment, as it does when the node has the
	// images. A release that the pod came with is of an earlier template, and the wait could still find that.
	switch {
	case verdict.Action != Deny, r.Caller != Operator, f.WasReleased:
	case r.lacks(AwaitRelease):
		return Verdict{Action: AwaitRelease}
	case f.Released:
		return allow(Released)
	}
	return verdict
}

func (r *Request) decideRollout(now time.Time) Verdict {
	f := &r.Rollout
	hasMark := f.Workload.Enforced && f.Pod.Mark.Revision == f.Workload.Revision
	switch reason := f.Workload.WhyNeverHeld(); {
	case f.RollsBack:
		return deny(RolledBack)
	case reason != "":
		return allow(reason)
	case hasMark && f.Pod.Mark.State == v1alpha1.DeletionReleased:
		return allow(Released)
	case hasMark && f.Pod.Kept:
		return decideKeptPod(now, &f.Pod)
	case r.lacks(ConfirmPod): // what follows writes, and anybody who reaches the webhook's port can make up a request
		return Verdict{Action: ConfirmPod}
	case r.lacks(CheckOrder):
		return Verdict{Action: CheckOrder}
	case f.Premature && f.Workload.Enforced:
		return deny(Premature)
	case !f.Premature && r.lacks(AssessRisk):
		return Verdict{Action: AssessRisk}
	case !f.Workload.Enforced:
		return allow(Shadow)
	case f.Risk == "":
		return allow(NoRisk)
	case r.lacks(Mark):
		return Verdict{Action: Mark}
	case f.Write == Written:
		return deny(KeptForRollout)
	case f.Write == Outdated:
		return allow(PodChanged)
	case f.Write == Unanswered && now.Before(f.RetriesUntil()):
		return deny(MarkPending)
	}
	return allow(NotMarked)
}

// RetriesUntil returns until when a deletion is denied without a mark.
func (r *Rollout) RetriesUntil() time.Time { return r.FailingSince.Add(pullfirst.TriesWithin) }

// WhyNeverHeld returns why a deletion passes whatever its risk is, or nothing.
func (w Workload) WhyNeverHeld() Reason {
	switch {
	case w.Unknown:
		return WorkloadUnknown
	case w.Deleted:
		return WorkloadDeleted
	case !w.PullsFirst:
		return PullFirstOff
	case !w.ByUpdater:
		return OtherCaller
	case w.Exempt:
		return Exempt
	case !w.Replaces:
		return NotReplaced
	}
	return ""
}

func decideKeptPod(now time.Time, p *Pod) Verdict {
	switch {
	case p.ReleasedUnwritten:
		return allow(Released)
	case p.Mark.Expires() && pullfirst.Overdue(now, p.Until):
		return allow(Overdue)
	case !p.UnreadySince.IsZero() && now.Sub(p.UnreadySince) > unreadyFor && p.Mark.State != v1alpha1.DeletionFailing:
		return allow(NeedsRepair)
	}
	return deny(KeptForRollout)
}

// decideEviction keeps the pods of a failing rollout, and those of a drained node until another node has their images. Nothing here
// depends on the eviction taking place, because a PodDisruptionBudget may still refuse it.
func (r *Request) decideEviction(now time.Time) Verdict {
	f := &r.Drain
	// A failing rollout needs no running controller, because the failsafe removes the marks that this goes by.
	holdsDrains := r.HoldsDrains && r.ControllerRuns
	notHeld := allow(DrainsNotHeld)
	if r.HoldsDrains && !r.ControllerRuns {
		notHeld = allow(ControllerDown)
	}
	switch {
	case !holdsDrains && !r.NamespaceFails:
		return notHeld
	case r.lacks(ReadEvictedPod):
		return Verdict{Action: ReadEvictedPod}
	case !f.Pod.Serves:
		return allow(NotServing)
	case !f.WouldNotReturn && !(holdsDrains && f.Held):
		return notHeld
	case r.lacks(ReadNode):
		return Verdict{Action: ReadNode}
	case !f.MayWait:
		return allow(NodeCannotWait)
	case !f.Drained && f.WouldNotReturn:
		return deny(WouldNotReturn)
	case !f.Drained:
		return allow(NotDrained)
	case !f.Moves: // the pod of a DaemonSet goes with its node
		return allow(OtherKind)
	case r.lacks(JoinDrain):
		return Verdict{Action: JoinDrain}
	}
	since := f.Since
	switch {
	case f.WouldNotReturn:
		since = quota.Earlier(since, f.NotedSince)
	case f.Pod.Mark.Drains() && f.Pod.Mark.Since.Before(since):
		since = f.Pod.Mark.Since
	}
	verdict := allow(DrainExpired)
	if now.Before(since.Add(f.MaxHold)) {
		verdict = r.decideDrain()
	}
	verdict.Since = since
	verdict.Until = since.Add(f.MaxHold)
	return verdict
}

func (r *Request) decideDrain() Verdict {
	f := &r.Drain
	switch {
	case f.WouldNotReturn:
		return deny(WouldNotReturn)
	// The release of a rollout does not count, because its images may be on the node that is drained.
	case f.Pod.Mark.Drains() && f.Pod.Mark.State == v1alpha1.DeletionReleased:
		return allow(Released)
	case f.Pod.Kept && f.Pod.Mark.Revision != "": // a pod that is kept for a rollout keeps that mark
		return deny(KeptForDrain)
	case r.lacks(AssessMove):
		return Verdict{Action: AssessMove}
	case f.Risk == "":
		return allow(NoRisk)
	case r.lacks(MarkEvictedPod):
		return Verdict{Action: MarkEvictedPod}
	case f.Write != Written:
		return allow(NotMarked)
	case f.Warm && r.lacks(AwaitMove):
		return Verdict{Action: AwaitMove}
	case f.Released:
		return allow(Released)
	}
	return deny(KeptForDrain)
}

func (r *Request) lacks(action Action) bool { return !slices.Contains(r.Done, action) }

func allow(reason Reason) Verdict { return Verdict{Action: Allow, Reason: reason} }
func deny(reason Reason) Verdict  { return Verdict{Action: Deny, Reason: reason} }

// Package admit decides whether the deletion or eviction of a pod passes. [Decide] is the only such rule, and decide.go has every reason.
//
// Most facts cost a request to the API server or a registry. So Decide asks for a fact only when the answer depends on it, and the
// caller calls it again once it has that fact.
package admit

import (
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/pullfirst"
)

// Action is what the caller does next.
type Action int

// Allow and Deny answer the request. After any other action, the caller adds it to [Request.Done].
const (
	Allow Action = iota
	Deny

	// These fill in [Request.Rollout].
	ReadPod
	ReadWorkload
	ConfirmPod // reads the pod from the API server, and replaces what ReadPod and ReadWorkload have found
	CheckOrder
	AssessRisk
	Mark
	AwaitRelease

	// These fill in [Request.Drain].
	ReadEvictedPod
	ReadNode
	JoinDrain
	AssessMove
	MarkEvictedPod
	AwaitMove
)

// Verdict is the result of [Decide].
type Verdict struct {
	Action Action
	// Reason is set for Allow and Deny.
	Reason Reason
	// Since is when a drain began, and Until is when it stops waiting. They are zero without a drain.
	Since, Until time.Time
}

// Caller says who has sent a request.
type Caller int

const (
	// Anybody is a person, a drainer, or a controller that rolls nothing out.
	Anybody Caller = iota
	// Controller is the one that Kubernetes runs for the pod's owner.
	Controller
	// Operator is a service account that a policy names.
	Operator
	// Pace evicts pods itself.
	Pace
	// TerminationHandler drains machines that are about to stop.
	TerminationHandler
)

// Request is a deletion or an eviction, with what is known about it so far.
type Request struct {
	Evicts, Malformed, DryRun bool
	Caller                    Caller
	// Synced says that the webhook knows the rules, the nodes and the pods, and may write marks.
	Synced bool
	// ControllerRuns says that somebody would end a new hold soon.
	ControllerRuns bool
	// HoldsDrains says that some policy holds evictions, and NamespaceFails that a rollout in the pod's namespace fails.
	HoldsDrains, NamespaceFails bool

	Done    []Action
	Rollout Rollout
	Drain   Drain
}

// Pod is the pod that is deleted or evicted. It is zero if there is none.
type Pod struct {
	// Serves says that it is Ready or kept, and that nobody has begun to remove it.
	Serves       bool
	UnreadySince time.Time
	// Mark is zero if it has none. Kept says that it has the label of a hold, and Until is the deadline of that hold.
	Mark  v1alpha1.DeletionMark
	Kept  bool
	Until time.Time
	// ReleasedUnwritten says that the controller has released it, and could not write that into its mark.
	ReleasedUnwritten bool
}

// Rollout is the facts for a request that may be part of a rollout.
type Rollout struct {
	// From ReadPod. Supported says that Pace can pull first when this caller deletes a pod of this kind of workload.
	Pod       Pod
	Supported bool
	ByItself  bool
	// WasReleased says that the pod came with a released mark.
	WasReleased bool

	// From ReadWorkload. RollsBack says that the deletion of a kept pod may be left over from a rollout that was rolled back.
	Workload  Workload
	RollsBack bool

	// From CheckOrder: the API server shows that the pod's controller does not want this deletion yet.
	Premature bool
	// From AssessRisk.
	Risk pullfirst.Risk
	// From Mark. FailingSince is when the first attempt to mark the pod failed.
	Write        Write
	FailingSince time.Time
	// From AwaitRelease.
	Released bool
}

// Workload is what the owner of a pod and its policy say about the deletion.
type Workload struct {
	// Unknown says that it, the pod's node or the namespace could not be read. Deleted says that it or the namespace is being deleted.
	Unknown, Deleted bool
	PullsFirst       bool
	Enforced         bool
	// ByUpdater says that the caller is the one that updates its pods, and is not repairing one.
	ByUpdater bool
	// Exempt says that the pod is of a class that is never held, such as a system pod.
	Exempt bool
	// Replaces says that the pod is outdated, and that one of Revision follows it.
	Replaces bool
	Revision string
}

// Drain is the facts for an eviction.
type Drain struct {
	// From ReadEvictedPod. WouldNotReturn says that the replacement would have a template that is known to fail, and Held that the
	// pod's policy holds drains. Moves says that its replacement goes to another node.
	Pod                         Pod
	WouldNotReturn, Held, Moves bool
	MaxHold                     time.Duration

	// From ReadNode. MayWait says that the node is healthy, and is not about to stop.
	MayWait, Drained bool
	// From JoinDrain: when the first eviction from the node was denied, or else now. NotedSince is the same as the marks of the
	// failing rollout have it, or zero.
	Since, NotedSince time.Time
	// From AssessMove. Warm says that a node which could take the replacement has its images.
	Risk pullfirst.Risk
	Warm bool
	// From MarkEvictedPod.
	Write Write
	// From AwaitMove.
	Released bool
}

// Write is how an attempt to mark a pod has ended.
type Write int

const (
	Written Write = iota
	// Outdated says that the pod is gone, or is another pod of that name.
	Outdated
	// Unanswered says that the same write may succeed later, and Rejected that it will not.
	Unanswered
	Rejected
)

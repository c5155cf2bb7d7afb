// Package scaleup keeps the state of the scale-up of each pool.
//
// Autoscalers add nodes for unschedulable pods, and do not read scheduling gates. While pulls are short, pods that fit nowhere
// therefore stay gated and are marked as unschedulable, so that Pace can fill each new node with few images. That is the guard.
// Nothing promises that an autoscaler acts on the mark, so every state has a deadline.
package scaleup

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// State is what the pods of a pool wait for.
type State string

const (
	// WaitingForQuota means that pods lack capacity, and that no node is requested because it could not pull yet.
	WaitingForQuota State = "WaitingForQuota"
	// NodesRequested means that pods are marked, and that the autoscaler has not answered yet.
	NodesRequested State = "NodesRequested"
	// NodesComing means that nodes are on their way.
	NodesComing State = "NodesComing"
	// Unanswered means that no node came in time. The pods are released, which shows whether their gate was the cause.
	Unanswered State = "Unanswered"
	// MarksIgnored means that nodes came only once the pods were released. No pod is marked until the deadline.
	MarksIgnored State = "MarksIgnored"
	// Unguarded means that pods wait for nodes, and that none of them has a gate.
	Unguarded State = "Unguarded"
	// Finished means that no pod waits for a node. The record is kept until the deadline, for people to read.
	Finished State = "Finished"
)

// Reason is why pods asked for nodes without the guard.
type Reason string

// These reasons follow from a pod's spec and its policy, so they are known before a scale-up.
const (
	// NotOptedIn is for pods whose namespace has not opted in, or that no policy selects.
	NotOptedIn Reason = "NotOptedIn"
	// ShadowMode is for pods whose policy only observes.
	ShadowMode Reason = "ShadowMode"
	// NeverHeld is for pods that must not wait: replacements of lost pods, rollbacks, and kinds that Pace does not hold.
	NeverHeld Reason = "NeverHeld"
	// NotPlaced is for pods whose node Pace cannot choose, because of their policy, scheduler, preemption policy or kind.
	NotPlaced Reason = "NotPlaced"
	// OnePodPerNode is for pods that may not share a node, so that grouping them saves no pull.
	OnePodPerNode Reason = "OnePodPerNode"
	// Unpredictable is for pods with a device, a volume or pod affinity, of which Pace cannot tell where they fit.
	Unpredictable Reason = "Unpredictable"
	// TurnedOff is for pods whose policy has newNodes: Never, or whose mark the API server rejects.
	TurnedOff Reason = "TurnedOff"
)

// These reasons arise during a scale-up.
const (
	// AutoscalerUnknown is for pods of a pool that gets new nodes, although Pace sees no autoscaler that serves it.
	AutoscalerUnknown Reason = "AutoscalerUnknown"
	// NoNodeCame is for pods that were released in the states Unanswered and MarksIgnored.
	NoNodeCame Reason = "NoNodeCame"
	// AmongReplacements is for pods whose scale-up began while many replacements of lost pods waited for nodes.
	AmongReplacements Reason = "AmongReplacements"
	// ReleasedEarlier is for pods that had lost their gate before pulls were short, or before the pool lacked capacity.
	ReleasedEarlier Reason = "ReleasedEarlier"
)

// UnguardedPods counts the pods that asked for nodes without the guard, for one reason.
type UnguardedPods struct {
	Reason   Reason `json:"reason"`
	Pods     int    `json:"pods"`
	Workload string `json:"workload"` // one of their workloads, as "Kind/namespace/name"
}

// Record is the scale-up of one pool. The zero value means that there is none.
type Record struct {
	Pool    core.PoolID    `json:"pool"`
	Name    string         `json:"name,omitempty"` // what people call the pool; empty: not known
	Account core.AccountID `json:"account"`        // one that is short, and pays for pulls of the pods

	State State     `json:"state"`
	Since time.Time `json:"since"`
	// Deadline is when the state ends at the latest.
	Deadline time.Time `json:"deadline"`
	// AwaitedSince is since when pods have waited for the next node. A request that fails and is repeated does not reset it.
	AwaitedSince time.Time `json:"awaitedSince,omitzero"`
	// TimesIgnored is how often in a row the autoscaler has ignored the marks.
	TimesIgnored int `json:"timesIgnored,omitempty"`

	Workload string `json:"workload,omitempty"` // one of those that wait
	Waiting  int    `json:"waiting,omitempty"`  // how many pods wait for a node behind their gate
	Marked   int    `json:"marked,omitempty"`   // how many of those ask for a node
	// Unguarded counts the pods of this scale-up that asked for nodes without the guard, sorted by reason.
	Unguarded []UnguardedPods `json:"unguarded,omitempty"`

	// CoveredAt is when the quota last covered all marked pods. It need not survive a restart.
	CoveredAt time.Time `json:"-"`
}

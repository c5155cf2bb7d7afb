package engine

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// Decision is the answer of one cycle. It changes nothing by itself: for each pod that it releases, the caller
// observes a Booking first, and then writes. The same holds for each Eviction.
type Decision struct {
	ID       string    `json:"id"` // names the decision in release marks, Events and traces
	At       time.Time `json:"at"`
	Releases []Release `json:"releases,omitempty"` // sorted by the order of release, as are Holds
	Holds    []Hold    `json:"holds,omitempty"`
	// Probes are the probe results wanted, sorted by the time when each is due.
	Probes []Probe `json:"probes,omitempty"`
	// Wake is when to decide again if nothing is observed before. It is never zero while something is held.
	Wake     time.Time `json:"wake,omitzero"`
	Accounts []View    `json:"accounts,omitempty"`
	// Failing lists the workload revisions and nodes that are to blame for failing pulls, sorted.
	Failing []Failing `json:"failing,omitempty"`
	// Rollouts are the revisions that failing pulls pause or make hopeless. They are in no trace.
	Rollouts []FailingRollout `json:"-"`
	// FailingPods is how many pods wait on their node after a failed pull. It is in no trace.
	FailingPods int `json:"-"`
	// Evictions are carried out after the releases.
	Evictions []Eviction `json:"evictions,omitempty"`
	// IgnoredRequests are the pools whose autoscaler added no node for gated pods, the oldest first.
	IgnoredRequests []IgnoredRequest `json:"ignoredRequests,omitempty"`
	// ScaleUps are the pools that grow while pulls are short, or did lately, sorted. They are in no trace.
	ScaleUps []ScaleUp `json:"-"`
}

// Failing is a workload revision or a node whose pulls fail. A revision is held until its breaker closes. A node is
// reported, and pods prefer others.
type Failing struct {
	// Workload and Revision are set for a revision, Node for a node.
	Workload string      `json:"workload,omitempty"`
	Revision string      `json:"revision,omitempty"`
	Node     core.NodeID `json:"node,omitempty"`
	// Proven says that the image of a revision is shown to be at fault. It is in no trace.
	Proven bool `json:"-"`
	feedback.View
}

// FailingRollout is a revision whose pods fail to pull.
type FailingRollout struct {
	Workload, Revision string
	Cause              feedback.Cause
	// Paused says that its further pods wait.
	Paused bool
	// Account is set if the circuit breaker of that account is the pause, so that other workloads wait too.
	Account core.AccountID
	// Proven says that its image is shown to be at fault.
	Proven bool
	// Hopeless says that the image is proven bad, or that all pods have failed for a whole pauseOn.window without being throttled.
	Hopeless bool
}

// Release lets Count pods of a group go.
type Release struct {
	Group  core.GroupID `json:"group"`
	Count  int          `json:"count"`
	Reason core.Reason  `json:"reason"`
	// Pods names the pods if it matters which ones go (override, expired hold, held nodes). Otherwise the
	// caller chooses, oldest first.
	Pods []core.PodID `json:"pods,omitempty"`
	// Node has a place for all Count pods, and Cost is what they pull there. Empty: no place is kept.
	Node core.NodeID `json:"node,omitempty"`
	// Nodes are preferred after Node, best first.
	Nodes []core.NodeID `json:"nodes,omitempty"`
	// Nominate says that the pods are nominated for Node: a preference alone may not bring them there.
	Nominate bool `json:"only,omitempty"`
	// Cost is the most that the release may cost, sorted by account.
	Cost []Cost `json:"cost,omitempty"`
	// Rank is 1 if the first of the pods has no sibling on Node, 2 if it has one, and so on. It is 0 if no scale-down chooses among
	// them. It is in no trace.
	Rank int `json:"-"`
	// Concentrates says that the pods pack their workload on Node beyond a sound spread. It is in no trace.
	Concentrates bool `json:"-"`
	// Unpacked says that the pods share Node only because the cluster has no other capacity, as they would without Pace. They are not
	// [Pod.Placed], so their workload is not reported as [Crowded]. It is in no trace.
	Unpacked bool `json:"-"`
	// Early says that the pods must reach the scheduler before those of later releases, which could take their capacity. It is in no trace.
	Early bool `json:"-"`
	// ReservesOnly says that the stand-ins of held deletions should not pre-pull, because the replacements would pay for their images
	// again. It is in no trace.
	ReservesOnly bool `json:"-"`
	// Rest says that pods of the group that are still to be created could go now too. Its rollout may then
	// replace as many pods at a time as its user wants. It is in no trace.
	Rest bool `json:"-"`
}

// DeletionCost returns the pod-deletion-cost of the pod at an index of the release. It falls with each further pod on a node, so that
// a scale-down keeps the spread. The ReplicaSet controller ranks its pods only once, by the siblings on their nodes.
//
// Example: 4 + 3 pods shrink to 3. Without a cost, all 4 of the first node go. With it, the nodes keep 2 and 1.
func (r Release) DeletionCost(index int) int {
	if r.Rank == 0 {
		return 0
	}
	return 1 - r.Rank - index
}

// Booking returns the Booking for one pod of the release.
func (r Release) Booking(pod core.PodID, decision string) Booking {
	return Booking{Pod: pod, Decision: decision, Node: r.Node, Served: Served{r.Reason, r.Count, r.Cost}}
}

// Hold keeps Count pods of a group.
type Hold struct {
	Group  core.GroupID `json:"group"`
	Count  int          `json:"count"`
	Reason core.Reason  `json:"reason"`
	// Account is what the group waits for; empty: not for an account.
	Account core.AccountID `json:"account,omitempty"`
	// Need is what all Count pods may cost on Account, Free what their class may spend there now.
	Need core.Units `json:"need"`
	Free core.Units `json:"free"`
	// Requests says that Need and Free are HTTP requests, and not pulls. It is in no trace.
	Requests bool `json:"-"`
	// StartRate says that the pods wait for the measured rate of starts; see [View.StartRate]. It is in no trace.
	StartRate bool `json:"-"`
	Ahead     int  `json:"ahead"`           // how many held pods go before this group on Account
	First     bool `json:"first,omitempty"` // a person put it first in line
	// Expected is when the last of them may go, with those that are still to be created. Zero: not known.
	Expected quota.Range `json:"expected,omitzero"`
	// NodesFor is how many of the pods are to be marked as unschedulable, so that an autoscaler adds nodes for them. The quota
	// does not cover the others soon.
	NodesFor int `json:"nodesFor,omitempty"`
	// NotPlaced says that the scheduler alone chooses the nodes of the pods, so that each is priced as if it pulled. It is
	// in no trace.
	NotPlaced bool `json:"-"`
	// Rest says that the pods of a rollout lack only capacity, and that the quota covers all of it; see [Release.Rest]. Old pods that
	// leave free capacity sooner than an autoscaler does. It is in no trace.
	Rest bool `json:"-"`
}

// NodeRequests returns [Hold.NodesFor] of the groups that have any. No other pod may be marked.
func (d *Decision) NodeRequests() (pods map[core.GroupID]int) {
	for i := range d.Holds {
		if h := &d.Holds[i]; h.NodesFor > 0 {
			if pods == nil {
				pods = map[core.GroupID]int{}
			}
			pods[h.Group] += h.NodesFor
		}
	}
	return pods
}

// IgnoredRequest is a pool to which no node came for marked pods. Until then, pods that find no capacity there are released at once.
type IgnoredRequest struct {
	Pool     core.PoolID    `json:"pool"`
	Workload string         `json:"workload"` // one of those that waited
	Account  core.AccountID `json:"account"`  // pays for its pulls
	Until    time.Time      `json:"until"`
}

// Probe asks for a probe result of an account, not before At.
type Probe struct {
	Account core.AccountID `json:"account"`
	At      time.Time      `json:"at"`
	// Twice asks for a second probe result right after the first, both to be observed before the next decision.
	// Together they tell whether the registry charges for them.
	Twice bool `json:"twice,omitempty"`
}

// View is what status and people see of one account.
type View struct {
	Account core.AccountID `json:"account"`
	quota.Books
	Held   int        `json:"held"`             // how many pods wait for this account
	Demand core.Units `json:"demand"`           // what they may cost
	Paused bool       `json:"paused,omitempty"` // a person paused it
	// Headroom is how many units new pods may cost that start without a cycle, because the limit is far. Zero while
	// anything waits for the account, or pulls fail. It is in no trace.
	Headroom core.Units `json:"-"`
	// Unclaimed is the same for the pulls that rollouts make ahead. Their pre-pulls that only wait for a wave do not lower it.
	Unclaimed core.Units `json:"-"`
	// Breaker says whether failing pulls paused it, why and until when.
	Breaker feedback.View `json:"breaker"`
	// Learned is what was measured of a registry that states no rate limit; nil: nothing, it keeps up.
	Learned *feedback.LearnedLimit `json:"learned,omitempty"`
	// StartRate is the measured limit on starts with imagePullPolicy Always; nil: there is none.
	StartRate *feedback.StartRate `json:"startRate,omitempty"`
	// InFlight is how many pulls run or are about to begin. It is in no trace.
	InFlight int `json:"-"`
}

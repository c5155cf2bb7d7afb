package core

import "slices"

// Reason says why a pod, step or node is held, was released or is not held. The list is closed:
// conditions, Events, metric labels, CLI text and the reference page derive from it.
type Reason string

// Answer is what a Reason explains.
type Answer string

// The three answers.
const (
	Held     Answer = "Held"
	Released Answer = "Released"
	NotHeld  Answer = "NotHeld"
)

// Reasons of a hold.
const (
	WaitingForBudget  Reason = "WaitingForBudget"
	WaitingForReading Reason = "WaitingForReading"
	ReadingLost       Reason = "ReadingLost"
	IdentityMismatch  Reason = "IdentityMismatch"
	BreakerOpen       Reason = "BreakerOpen"
	Canary            Reason = "Canary"
	WaveFull          Reason = "WaveFull"
	Seeding           Reason = "Seeding"
	RegistryBusy      Reason = "RegistryBusy"
	Reserve           Reason = "Reserve"
	NodeHeld          Reason = "NodeHeld"
	WaitingForNode    Reason = "WaitingForNode"
	WaitingForOldPod  Reason = "WaitingForOldPod"
	ImageFailing      Reason = "ImageFailing"
	Paused            Reason = "Paused"
	ForeignGate       Reason = "ForeignGate"
	ReleaseRefused    Reason = "ReleaseRefused"
	Unverified        Reason = "Unverified"
	NotLeader         Reason = "NotLeader"
)

// Reasons of a release.
const (
	Warm        Reason = "Warm"
	Budget      Reason = "Budget"
	Repair      Reason = "Repair"
	Rollback    Reason = "Rollback"
	Override    Reason = "Override"
	HoldExpired Reason = "HoldExpired"
	FailOpen    Reason = "FailOpen"
	Failsafe    Reason = "Failsafe"
)

// Reasons for not holding at all.
const (
	Shadow     Reason = "Shadow"
	NoBudget   Reason = "NoBudget"
	NotOptedIn Reason = "NotOptedIn"
	Recreate   Reason = "Recreate"
	Excluded   Reason = "Excluded"
	Knative    Reason = "Knative"
	Gang       Reason = "Gang"
	Hopeless   Reason = "Hopeless"

	HoldsSuspended Reason = "HoldsSuspended"
	TaintUnknown   Reason = "TaintUnknown"
)

// ReasonInfo documents one Reason.
type ReasonInfo struct {
	Reason Reason
	Answer Answer
	Text   string // completes "held because ...", "released because ..." or "not held because ..."
	Remedy string // what a person can do about it; empty if there is nothing to do
}

// reasons are in the order of the reference page.
var reasons = []ReasonInfo{
	{WaitingForBudget, Held, "the registry's rate limit is exhausted", "wait until the expected start time, use credentials or a mirror, or move the workload to the front of the queue with `kubectl pace expedite --reason`"},
	{WaitingForReading, Held, "Pace has not read the registry's limit yet", "run `kubectl pace budget` to check that Pace's controller can reach the registry"},
	{ReadingLost, Held, "the registry no longer reports its limit, so Pace counts pulls itself for one window", "check `kubectl pace budget`. If the registry never reports its rate limit, declare the limit in the PullBudget with limit.source Fixed"},
	{IdentityMismatch, Held, "Pace checks the rate limit with different credentials or a different egress IP than the nodes use", "correct the identity, credentials or egress field of the PullBudget"},
	{BreakerOpen, Held, "pulls are failing, so the registry's circuit breaker is open", "Pace retries with one pod, and `kubectl pace budget` shows when. To continue now: `kubectl pace resume budget/NAME --reason`"},
	{Canary, Held, "the first nodes are still pulling this revision", "wait for the first pods, or check why they are not ready"},
	{WaveFull, Held, "as many nodes are pulling as the policy allows at once", "wait for those pulls to finish, or raise waves.size in the PacePolicy"},
	{Seeding, Held, "other pods are pulling the image first", "wait, because the remaining pods start as soon as the first pods have pulled the image"},
	{RegistryBusy, Held, "as many pulls are in flight as the registry can serve", "wait, because the next pod starts when a pull ends. `kubectl pace budget` shows how many pulls may run at once, as measured by Pace or set in limit.maxInFlight, and how fast pods with imagePullPolicy Always may start"},
	{Reserve, Held, "the remaining quota is reserved for more urgent work", "wait for more quota, or lower reserve.percent"},
	{NodeHeld, Held, "a new node needs the next available quota for its DaemonSets", "wait until the new node has pulled its images"},
	{WaitingForNode, Held, "no node has capacity, so Pace has asked the autoscaler for nodes and will choose which images each one pulls", "wait for the new nodes. `kubectl pace status` shows whether they are coming, and when Pace releases the pods if none comes"},
	{WaitingForOldPod, Held, "the pod that it replaces still runs, or blocks the node that has its images", "run `kubectl pace explain` on the Deployment to see why the old pod is kept"},
	{ImageFailing, Held, "the pulls of this revision fail, so its rollout is paused", "correct the image or its pull secret, or undo the rollout. One successful pull ends the pause. To continue now: `kubectl pace resume --reason`"},
	{Paused, Held, "a user paused it", "`kubectl pace resume --reason`"},
	{ForeignGate, Held, "the pod has another controller's scheduling gate", "wait for the other controller to remove its scheduling gate"},
	{ReleaseRefused, Held, "the API server rejected Pace's update to release the pod or node", "exempt Pace's service accounts from the policy that the error names. To start now with your own permissions: `kubectl pace expedite --now --reason`"},
	{Unverified, Held, "Pace could not verify the caller of the gate endpoint", "call the gate endpoint from a running AnalysisRun that names this rollout"},
	{NotLeader, Held, "this replica is not the leader; try again", ""},
	{Warm, Released, "its nodes have the images", ""},
	{Budget, Released, "there is enough quota for its pulls", ""},
	{Repair, Released, "the pod may be replacing a lost pod, or its owner may not wait, so Pace does not delay it", ""},
	{Rollback, Released, "it rolls back to an earlier revision", ""},
	{Override, Released, "a user released it", ""},
	{HoldExpired, Released, "it has waited for maxHold, the longest time allowed", ""},
	{FailOpen, Released, "Pace no longer knows the registry's rate limit", "see the conditions of the PullBudget"},
	{Failsafe, Released, "the controller was down, so the failsafe released it", "check Pace's controller pods in the namespace pullpace-system"},
	{Shadow, NotHeld, "the policy is in Shadow mode", "`kubectl pace mode enforce --dry-run` lists what Enforce mode would change"},
	{NoBudget, NotHeld, "no PullBudget matches its images", "`kubectl pace budget` shows which registries are paced"},
	{NotOptedIn, NotHeld, "its namespace is not opted in", "label the namespace pullpace.dev/pace=enabled"},
	{Recreate, NotHeld, "its Deployment deletes all old pods first", "turn on pullFirst.rollouts in the PacePolicy, or use strategy RollingUpdate"},
	{Excluded, NotHeld, "Pace never holds pods of this kind", ""},
	{Knative, NotHeld, "Knative marks a revision as failed if its pod has a scheduling gate", "pre-pull its images, or use credentials or a mirror"},
	{Gang, NotHeld, "it belongs to a gang, whose pods start only together", "pre-pull its images, or use credentials or a mirror"},
	{Hopeless, NotHeld, "the registry cannot supply these pulls in time, so waiting would not help", "use credentials or a mirror, or pin images"},
	{HoldsSuspended, NotHeld, "the API server rejected a release in its namespace or of a node, so Pace has suspended holds there", "exempt Pace's service accounts from the policy that the ReleaseRefused Event names"},
	{TaintUnknown, NotHeld, "cluster-autoscaler may not know Pace's taint, and would add a node for each held one", "pass --startup-taint=pullpace.dev/held to cluster-autoscaler, or turn node holds off"},
}

// Reasons returns the closed list in the order of the reference page.
func Reasons() []ReasonInfo { return slices.Clone(reasons) }

// Info returns the documentation of r, and false if r is not in the list.
func (r Reason) Info() (ReasonInfo, bool) {
	i := slices.IndexFunc(reasons, func(info ReasonInfo) bool { return info.Reason == r })
	if i < 0 {
		return ReasonInfo{}, false
	}
	return reasons[i], true
}

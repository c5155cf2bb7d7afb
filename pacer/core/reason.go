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
	Hopeless   Reason = "Hopeless"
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
	{WaitingForBudget, Held, "the registry's limit is used up", "wait for the time that is shown, use a login or a mirror, or go first: `kubectl pace release --reason`"},
	{WaitingForReading, Held, "Pace has not read the registry's limit yet", "check that the controller reaches the registry: `kubectl pace budget`"},
	{ReadingLost, Held, "the registry no longer reports its limit, so Pace counts pulls itself for one window", "check `kubectl pace budget`; if the registry never reports a limit, declare it: limit.source Fixed"},
	{IdentityMismatch, Held, "Pace reads the limit of another login or address than the one that pulls", "correct identity, credentials or egress of the PullBudget"},
	{BreakerOpen, Held, "pulls fail, so Pace has paused this registry", "wait: Pace tries one pod by itself, `kubectl pace budget` says when. To go on at once: `kubectl pace resume budget/NAME --reason`"},
	{Canary, Held, "the first nodes are still pulling this revision", "wait for the first pods, or look at them"},
	{WaveFull, Held, "as many nodes are pulling as the policy allows at once", "wait for the next wave, or raise waves.size"},
	{Seeding, Held, "other pods bring the image first", "wait: the rest starts as soon as it is there"},
	{RegistryBusy, Held, "as many pulls are in flight as the registry can serve", "wait: the next pod starts when a pull ends. `kubectl pace budget` shows the limit that Pace measured, or the declared limit.maxInFlight"},
	{Reserve, Held, "what is left of the limit is kept for more urgent work", "wait for more, or lower reserve.percent"},
	{NodeHeld, Held, "a new node gets the next pulls", "wait for the node"},
	{ImageFailing, Held, "an image of this revision cannot be pulled, and waiting does not change that", "correct the image or its login. Pace then goes on by itself, or at once: `kubectl pace resume --reason`"},
	{Paused, Held, "a person paused it", "`kubectl pace resume --reason`"},
	{ForeignGate, Held, "a scheduling gate of somebody else is on the pod", "whoever set that gate must remove it"},
	{ReleaseRefused, Held, "the API server refused to start it", "read the refusal: often a policy engine denies the change"},
	{Unverified, Held, "Pace could not verify who asked at the gate endpoint", "ask from a running AnalysisRun that names this rollout"},
	{NotLeader, Held, "this replica does not lead; ask again", ""},
	{Warm, Released, "its nodes have the images", ""},
	{Budget, Released, "the registry's limit allows its pulls", ""},
	{Repair, Released, "pods that may replace a lost one never wait", ""},
	{Rollback, Released, "it goes back to an earlier revision", ""},
	{Override, Released, "a person asked for it", ""},
	{HoldExpired, Released, "it has waited for as long as a pod may", ""},
	{FailOpen, Released, "nobody knows the registry's limit any more", "see the conditions of the PullBudget"},
	{Failsafe, Released, "the controller was gone, so the failsafe started it", "see the pods in pullpace-system"},
	{Shadow, NotHeld, "the policy only watches", "set mode Enforce"},
	{NoBudget, NotHeld, "no PullBudget matches its images", "`kubectl pace budget` shows which registries are paced"},
	{NotOptedIn, NotHeld, "its namespace is not opted in", "label the namespace pullpace.dev/pace=enabled"},
	{Recreate, NotHeld, "its Deployment deletes all old pods first", "use strategy RollingUpdate"},
	{Excluded, NotHeld, "Pace never holds pods of this kind", ""},
	{Hopeless, NotHeld, "the registry cannot supply these pulls in time, so waiting would not help", "use a login or a mirror, or pin images"},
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

package pullfirst

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
)

const (
	// AskedWithin is how long a ReplicaSet's controller may take to ask for the deletion of all its pods: 500 of them at its default
	// of 20 requests a second.
	AskedWithin = 30 * time.Second
	// TriesWithin is how long a node gets to show whether it can pull, even if the deadline of the hold has passed. A registry that
	// does not answer fails a pull after about 90 s.
	TriesWithin = 2 * time.Minute
	// agentStartsWithin takes the place of TriesWithin until a node begins to pull for a network agent. With a probe before and
	// after it, the deletion passes within TriesWithin.
	agentStartsWithin = TriesWithin - 3*ProbeEvery
	// ReplacedWithin is how long the unit of a pull that was not made in advance stays reserved after the old pod is gone. The
	// replacement has its own reservation by then.
	ReplacedWithin = 10 * time.Second
	// ProbeEvery is how often the registry is asked while [Hold.WantsProbe], and how long a hold waits for the first answer.
	ProbeEvery = 10 * time.Second
)

// State is where a hold is in its lifecycle. Only [Rollout.Next] changes it.
type State string

const (
	// Resolving waits for the API server to say what the replacement is, for at most TriesWithin.
	Resolving State = "Resolving"
	// Queued waits for the engine, which releases the pre-pull at the deadline at the latest.
	Queued State = "Queued"
	// Starting waits for the kubelet to begin the pull, for at most TriesWithin.
	Starting State = "Starting"
	// Pulling waits for the download until the deadline, and for at least TriesWithin.
	Pulling State = "Pulling"
	// Throttled waits for the kubelet's next attempt after a rate limit, until the deadline.
	Throttled State = "Throttled"
	// Failing waits for the next attempt after any other failure. It has no deadline, because an outage a day later helps nobody.
	Failing State = "Failing"
	// Retrying asks the caller for a new pre-pull pod, which has no back-off and does not wait in the queue.
	Retrying State = "Retrying"
	// Unproven has no pre-pull. It waits only while something speaks against the images, and until the deadline.
	Unproven State = "Unproven"
	// Rejected could end, and waits until the API server accepts the replacement, or until the deadline.
	Rejected State = "Rejected"
	// Pulled waits for the holds that end together with it.
	Pulled State = "Pulled"
	// AwaitsSibling could end, and waits for a [Sibling] to restart, for at most RestartsWithin each.
	AwaitsSibling State = "AwaitsSibling"
	// Released lets the deletion pass.
	Released State = "Released"
)

// PrePull is what the caller sees of the pre-pull for a hold. It reports only a faithful one: a pod that, after admission, has the
// images, pull policies and credentials of the replacement.
type PrePull int

const (
	// Unresolved says that the replacement is not known yet.
	Unresolved PrePull = iota
	// InQueue says that the engine has not released the pre-pull.
	InQueue
	// Created says that the pre-pull pod exists, and its kubelet has not begun to pull.
	Created
	// Running says that the node pulls.
	Running
	// RateLimited says that the node's last attempt met a rate limit.
	RateLimited
	// Failed says that the node's last attempt failed for another reason.
	Failed
	// Succeeded says that the node has the images.
	Succeeded
	// Skipped says that the engine has released the pre-pull, and that there is no pod for it: Pace lacks the permission, the
	// namespace or the node rejects the pod, or the replacement would pay again. The quota stays reserved for the replacement.
	Skipped
	// NoNode says that no node could run the replacement.
	NoNode
)

// HasPod reports whether a pre-pull pod exists and is not done.
func (p PrePull) HasPod() bool {
	return p == Created || p == Running || p == RateLimited || p == Failed
}

// After returns what is seen of a pre-pull if one more of its images has failed. It is Running until then.
func (p PrePull) After(failure feedback.Class) PrePull {
	if p != Failed && (failure == feedback.Throttled || failure == feedback.KubeletQPS) {
		return RateLimited
	}
	return Failed
}

// Facts is what the caller has observed for a hold.
type Facts struct {
	PrePull PrePull
	// Probe is what the registries have just answered for the images, if Probed is set.
	Probe  Risk
	Probed bool
	// Rejected says that the replacement could not be created now: admission rejects what the release has changed, or a webhook that
	// every new pod must pass is down.
	Rejected bool
	// EndedAs is set if somebody else has ended the hold: a person, the failsafe or an earlier leader.
	EndedAs core.Reason
}

// Terms is what admission decided about a hold.
type Terms struct {
	Risk Risk
	// Since is when the hold began, and Until is when maxHold ends.
	Since, Until time.Time
	// Drain says that it is an eviction. It passes at Until in every state, because whoever runs the nodes set that limit.
	Drain bool
	// NetworkAgent says that the rollout may be the repair of the pod network, which pre-pull pods and Pace's own probes need.
	NetworkAgent bool
}

const (
	// NotStarted ends the hold of a network agent, because a pre-pull pod of its rollout could not start.
	NotStarted core.Reason = "PrePullNotStarted"
	// ScaledDown ends a hold because the workload has enough pods without this one, which therefore gets no replacement.
	ScaledDown core.Reason = "ScaledDown"
)

// Hold is a held deletion or eviction. The caller keeps Terms and Facts current, and [Rollout.Next] derives the rest. That
// also postpones Terms.Until if it has passed while the hold was blocked.
type Hold struct {
	Terms Terms
	Facts Facts

	state  State
	reason core.Reason
	// seen is Facts.PrePull as of the last transition, and seenAt is when that changed.
	seen   PrePull
	seenAt time.Time
	// hasFailed outlasts the pre-pull pod that failed. A successful pull clears it, and so does hasRecovered if no node can try again.
	hasFailed bool
	// hasRecovered says that the registry has begun to serve the images since the last pre-pull failed.
	hasRecovered bool
	// blocked says that a pre-pull of the rollout fails, which suspends the deadline.
	blocked bool
	// doubt is what the last conclusive probe had against the images.
	doubt Risk
	// unprovenAt is since when no pre-pull can end the hold. Zero: there is one, or may be soon.
	unprovenAt time.Time
}

// Begin returns a new hold.
func Begin(terms Terms) Hold {
	h := Hold{Terms: terms, state: Resolving}
	if terms.Risk == ImageMissing || terms.Risk == RegistryFails {
		h.doubt = terms.Risk
	}
	return h
}

// ResumeBlocked returns a hold that an earlier leader kept without a deadline. hasFailed says that its own pre-pull was the cause.
func ResumeBlocked(terms Terms, hasFailed bool) Hold {
	h := Begin(terms)
	h.blocked = true
	h.hasFailed = hasFailed
	return h
}

// State returns the state after the last transition.
func (h Hold) State() State { return h.state }

// Reason returns why the hold was released, or nothing.
func (h Hold) Reason() core.Reason { return h.reason }

// HasFailed reports whether its node has failed to pull, and has not succeeded since.
func (h Hold) HasFailed() bool { return h.hasFailed }

// Blocked reports whether it has no deadline, because its own pre-pull or another of its rollout fails.
func (h Hold) Blocked() bool { return h.blocked }

// Doubted reports whether it has no pre-pull, and is kept because of a probe.
func (h Hold) Doubted() bool { return h.state == Unproven && h.doubt != "" && !h.mayBeCutOff() }

// mayBeCutOff reports whether the last probe may have failed because of the network that the rollout repairs.
func (h Hold) mayBeCutOff() bool { return h.Terms.NetworkAgent && h.doubt == RegistryFails }

// WantsProbe reports whether the registry's answer could change the state.
func (h Hold) WantsProbe() bool {
	return h.state == Failing || h.state == Unproven || h.state == Queued && h.Terms.NetworkAgent
}

// Reserves reports whether it was released with a unit of quota, with which the replacement pulls for itself.
func (h Hold) Reserves() bool { return h.state == Released && h.Facts.PrePull == Skipped }

// PreparedNode reports whether it was released with the images or the quota for its node, so that the replacement should go there.
func (h Hold) PreparedNode() bool { return h.reason == core.Warm || h.reason == core.Budget }

// Overdue reports whether a hold with this deadline should have been released some time ago. It then ends without the controller,
// which may be unable to change the pod.
func Overdue(now, until time.Time) bool { return now.Sub(until) > TriesWithin+time.Minute }

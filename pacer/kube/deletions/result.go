package deletions

import (
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
)

// Result is what the controller must do about held deletions, and what it reports of them.
type Result struct {
	// Marks are the pods whose marks are out of date.
	Marks []MarkChange
	// Spent are pre-pull pods that are not needed any more.
	Spent []*corev1.Pod
	// Waiting are the gated pods that wait for the pods which they replace.
	Waiting []WaitingReplacement
	// BackingOff are the ReplicaSets that must try again now to create their pods.
	BackingOff []*appsv1.ReplicaSet
	// Previews and Probes are the questions for the API server and the registries. They are repeated until they are answered.
	Previews []ruleset.PreviewRequest
	Probes   []ProbeRequest
	// Failing has one failure for each rollout that waits for a node which cannot pull, sorted by workload, and one for each drain that waits.
	Failing []FailingReplacement
	// Held counts the deletions that stay held.
	Held map[v1alpha1.DeletionState]int
	// Rollouts has the workloads with held deletions, sorted.
	Rollouts []workload.Owner
	// RecheckAt is when something is due without an event. Zero: nothing is.
	RecheckAt time.Time
}

// WaitingReplacement is a gated pod that waits for an old one.
type WaitingReplacement struct {
	Pod  *corev1.Pod
	Wait pullfirst.Wait
}

// MarkChange is the next mark of a pod.
type MarkChange struct {
	Pod *corev1.Pod
	// Mark is zero if the pod is to have none, because its rollout is no longer held or no longer wanted.
	Mark v1alpha1.DeletionMark
	// Failure is the pull that keeps the deletion held, if the state is Failing.
	Failure FailingReplacement
	// Until is the deadline of the hold. Zero: the pod keeps the one that it has.
	Until time.Time
	// ByPolicy says that the API server itself is to deny the deletion; see [gate.KeepByPolicy].
	ByPolicy bool
	// HasGatedReplacement says that the mark releases a pod whose replacement exists, and starts only once an update has removed its gate.
	HasGatedReplacement bool
}

// FailingReplacement is a replacement that cannot start. Mostly, a node cannot pull one of its images.
type FailingReplacement struct {
	Owner workload.Owner
	// Node has tried the pull. Empty: only a probe shows the failure.
	Node    core.NodeID
	Failure inspect.PullFailure
	// Rejection is set instead of these two if the API server would not create the replacement.
	Rejection string
	// Until is when the hold expires. Zero: it does not.
	Until time.Time
	// Drained is the node whose drain waits for the pull. Empty: a rollout waits.
	Drained core.NodeID
	// Requested says that the drain waits of its own accord, and evicts nothing when the hold expires.
	Requested bool
	// OfRollout says that the drain waits because the workload's rollout fails.
	OfRollout bool
}

// ProbeRequest asks whether the registries serve the images of a replacement.
type ProbeRequest struct {
	Key    ruleset.ReplacementKey
	Images []ProbedImage
}

// ProbedImage is an image that a replacement will request.
type ProbedImage struct {
	Image ruleset.Budgeted
	// Running is the kept pod's image from the same repository, if the pod has pull secrets. If a probe misses that too, the registry
	// hides the repository from Pace.
	Running core.Image
}

// ProbeResult is the first image that a registry does not serve. It is zero if nothing speaks against any.
type ProbeResult struct {
	Image core.Image
	Risk  pullfirst.Risk
}

package deletions

import (
	"cmp"
	"iter"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// Cluster is what a [Tracker] reads. It changes none of the results. A lookup of something unknown returns the zero value.
type Cluster interface {
	Rules() *ruleset.Rules
	Namespace(name string) *corev1.Namespace

	Workload(workload.Owner) Workload
	Workloads() iter.Seq[workload.Owner]
	// RollsBack reports whether the rollout of a workload returns to a template that ran before.
	RollsBack(workload.Owner) bool
	ReplicaSet(workload.Owner) *workload.SetState
	// FailingReplicaSets returns those that fail to create a pod.
	FailingReplicaSets() map[workload.Owner]*appsv1.ReplicaSet

	Node(core.NodeID) Node
	Nodes() iter.Seq[core.NodeID]
	SpareOn(core.NodeID) engine.Spare
	// DrainRequests returns the nodes whose pods somebody wants prepared for a drain, and when each request ends.
	DrainRequests() map[core.NodeID]time.Time

	Pod(core.PodID) Pod
	Pods() iter.Seq[Pod]
	// PodsOf includes the pods that pull for the workload.
	PodsOf(workload.Owner) iter.Seq[Pod]
	// SeparatedPods returns the pods in groups, each with its rules about other pods.
	SeparatedPods() iter.Seq2[*inspect.SeparatedPods, iter.Seq[Pod]]
	ImagesOf(core.GroupID) []engine.ImageUse
	// ImagesFor is the same for a pod that does not exist yet.
	ImagesFor(*corev1.Pod) []engine.ImageUse
	// PullFailures is sorted by container.
	PullFailures(core.PodID) []inspect.PullFailure
}

// Queue is what a [Tracker] asks of the engine.
type Queue interface {
	AddStandIn(now time.Time, standIn *corev1.Pod)
	// ExpediteStandIn releases a stand-in without quota, and BookStandIn counts one whose pod exists already as released.
	ExpediteStandIn(core.PodID)
	BookStandIn(core.PodID)
	// WithdrawStandIn also frees its quota, because it has sent no request.
	WithdrawStandIn(core.PodID)
	// WidenPrePulls lets that many nodes pull at once for a DaemonSet, if that is more than its rollout replaces at a time.
	WidenPrePulls(daemonSet workload.Owner, nodes int)
	// PlaceGatedPod sends a replacement to a node, if one is given, or makes it await its predecessor. It reports whether the pod
	// waits, which a person can overrule.
	PlaceGatedPod(id core.PodID, node core.NodeID, awaits bool) bool
}

// Pod is a pod or a stand-in.
type Pod interface {
	ID() core.PodID
	// Object may have to unpack the pod, so a loop over many looks at Announced first, which is what the engine knows.
	Object() *corev1.Pod
	Announced() *engine.Pod
	Owner() workload.Owner
	ReplicaSet() workload.Owner
	Requests() engine.Spare
	// PullsFor returns the kept pod of a pre-pull pod or a stand-in, and otherwise nil.
	PullsFor() Pod
	// PreparedNode returns where [Queue.PlaceGatedPod] has sent it. IsReleasing reports whether the removal of its gate is under way.
	PreparedNode() core.NodeID
	IsReleasing() bool
}

// Node is a node. Its methods are like those of a [Pod].
type Node interface {
	Object() *corev1.Node
	Announced() *engine.Node
	// IsOpen reports whether a new pod may go there now.
	IsOpen() bool
}

// Workload is a [workload.Rolling].
type Workload struct {
	Object      client.Object
	ReplicaSets []*workload.SetRevision
	// Override is a person's order to release its pods, as written.
	Override string
}

// expectedNode returns where a pod runs, or where it was sent as a replacement. Empty: not known.
func expectedNode(p Pod) core.NodeID { return cmp.Or(p.Announced().Node, p.PreparedNode()) }

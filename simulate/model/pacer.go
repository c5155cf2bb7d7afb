package model

import "time"

// Identifiers are indices in the scenario's lists. Nodes that join and pods get the next free numbers.
type (
	PodID      int32
	NodeID     int32
	WorkloadID int32
	ImageID    int32
	PoolID     int32
	EgressID   int32
	RegistryID int32
	// AddressID is a public address. Those of the first egress group have the lowest numbers.
	AddressID int32
)

// None identifies nothing, for all of the types above.
const None = -1

// Pacer decides when held pods may go. A nil Pacer leaves the world unpaced. It is called during events, one call at a
// time, with times since the start. What it asks for happens after the call.
type Pacer interface {
	// Begin is called once at time zero, before anything was charged. The pacer reads nodes and running pods from the
	// world: it gets no events for those. For pods that are pending at zero, Gate is called like for any others.
	Begin(w *World)
	// Gate returns whether the pod that is being created is held.
	Gate(pod PodID) bool
	// Observe tells what happened. It is called very often: look at Kind first.
	Observe(e Event)
	// Answer brings the answer to a probe.
	Answer(r Reading)
}

// NodeGate is a Pacer that may hold nodes that join during the run.
type NodeGate interface {
	// GateNode returns whether the node that joins is held. A held node takes no pods, not even those of DaemonSets. The
	// event NodeAdded follows.
	GateNode(node NodeID) bool
}

// EventKind is what an Event is about.
type EventKind uint8

// The kinds of events, with the fields that they set besides Kind.
const (
	// NodeAdded: Node has joined without images. Its DaemonSets pull at once, unless it is held.
	NodeAdded EventKind = iota
	// NodeGone: Node has left. Its pods have gone before.
	NodeGone
	// NodeComing: an autoscaler has asked for a node in Pool, which will join later.
	NodeComing
	// NodePurged: images of Node were removed, by garbage collection or a fault.
	NodePurged
	// PodUnschedulable: no node has capacity for Pod.
	PodUnschedulable
	// PodBound: Pod was bound to Node. This never happens to gated pods.
	PodBound
	// PullBegan: the kubelet of Node tries to pull Image for Pod. For pods of DaemonSets Pod is None, here and in the
	// next two events. There are no other events for those pods.
	PullBegan
	// PullFailed: the attempt failed because of Cause. Each attempt has its own event.
	PullFailed
	// PullFinished: Pod can use Image on Node. If the image was there already, there was no PullBegan.
	PullFinished
	// PullsDone: Pod has all its images and needs no more pulls.
	PullsDone
	// PodReady: Pod is Ready on Node.
	PodReady
	// PodGone: Pod was deleted, and has exited.
	PodGone
	// WorkloadChanged: Workload was scaled, or has another image and so another Revision.
	WorkloadChanged
	// TimerFired: the time of Timer has come.
	TimerFired
	// ControllerLost: the controller stops, forgets everything and can write nothing. ControllerBack: it runs again.
	ControllerLost
	ControllerBack
	// StepTaken: a Rollout, Workload, has finished a step or all of them.
	StepTaken
	// OrphanPulled: Node has finished a pull of Image for a pod that was deleted meanwhile.
	OrphanPulled
	// PodTerminating: Pod was deleted, and keeps its place on Node until PodGone. A pod that exits at once has no such event.
	PodTerminating
	// EvictionRefused: the API server refused to evict Pod.
	EvictionRefused
	// FailureShown and StartShown repeat PullFailed and PullFinished when the pod's status shows them, unless the pod is gone by
	// then. See World.WatchStatuses.
	FailureShown
	StartShown
	// PullQueued and PullReported are the kubelet's Events Pulling and Pulled for Pod and Image. The second has Took. See
	// World.WatchPullEvents.
	PullQueued
	PullReported
	// PodUnkept: Pod on Node has lost the mark of a denied deletion, because it is being deleted or its workload wants another
	// revision. Pod is set for pods of DaemonSets too. See DeletionGate.
	PodUnkept
	// NodeCordoned: Node takes no more pods, because it is being drained. See EvictionGate.
	NodeCordoned
)

// Cause is why a pull failed.
type Cause uint8

const (
	// NoCause: it did not fail.
	NoCause Cause = iota
	// Throttled: the registry answered 429 to every request that the runtime sent.
	Throttled
	// QPSExceeded: the kubelet's registryPullQPS refused the pull, and nothing was sent.
	QPSExceeded
	// Unavailable: the registry answered 5xx, or the node left.
	Unavailable
	// TimedOut: the registry did not answer.
	TimedOut
	// WasReset: the registry closed the connection.
	WasReset
	// NotFound: the registry does not have the image.
	NotFound
	// Denied: the registry rejected the credentials.
	Denied
)

// Event is something that has just happened.
type Event struct {
	Kind    EventKind
	Cause   Cause
	Fetched bool // the failed pull had got its manifest
	// ByBudget says that a PodDisruptionBudget refused the eviction. Otherwise the pod had changed.
	ByBudget bool
	Pod      PodID
	// Puller is the pod in the events of pulls, even if it belongs to a DaemonSet.
	Puller   PodID
	Node     NodeID
	Image    ImageID
	Workload WorkloadID
	Pool     PoolID
	// BackOffAt is when the status of FailureShown will say ImagePullBackOff.
	BackOffAt time.Duration
	// Took is how long the runtime needed for a pull, without its wait in the kubelet's queue.
	Took time.Duration
	// Timer is the number that was given to World.SetTimer.
	Timer int32
}

// Reading is the answer to a probe.
type Reading struct {
	Cluster  int // whose pacer sent the probe
	Registry RegistryID
	Address  AddressID
	// Ref is the number that was given to World.Probe.
	Ref int32
	// SentAt is when the request left, At when the answer came.
	SentAt, At time.Duration
	// Status is the HTTP status, or 0 without an answer.
	Status int
	// Known means that headers told what an account may use per Window and has left. They come from the first limiter
	// that sends headers.
	Known            bool
	Limit, Remaining int64
	Window           time.Duration
	// Exempt means that the image of World.ProbeImage is exempt, and that the headers for other images show this.
	Exempt bool
}

// PodPhase is how far a pod has come.
type PodPhase uint8

// The phases, in order.
const (
	PodGated   PodPhase = iota // held by the gate
	PodPending                 // not held, on no node yet
	PodBinding                 // on a node, needs images
	PodPulled                  // has its images, starts
	PodRunning                 // Ready
	PodDeleted
)

// Pod is what the API server knows of a pod.
type Pod struct {
	// Workload is None for pods of the node pools' own DaemonSets.
	Workload WorkloadID
	// Revision is the revision of its workload, as in World.Images.
	Revision int32
	// Daemon means that it belongs to a DaemonSet, of a workload or a node pool.
	Daemon bool
	// Node is None until the pod is bound.
	Node NodeID
	// Created is negative for pods that ran before the start.
	Created time.Duration
	Phase   PodPhase
	// Pulled counts the containers that its status shows as started. See World.Started.
	Pulled int
	// Working means that its status shows that its main container has started, or that an init container runs that is no sidecar.
	Working bool
	// Terminating means that it was deleted, and is still on its node. Its Phase is PodDeleted.
	Terminating bool
}

// Node is what the API server knows of a node, without its images.
type Node struct {
	Pool PoolID
	// Zone is a number. Zones of the same name have the same number in all pools.
	Zone     int32
	ZoneName string
	Egress   EgressID
	// Address is the public address that its pulls should come from. It does not show that a NAT collapsed.
	Address AddressID
	// Joined is negative for nodes from before the start.
	Joined time.Duration
	// Held means that it takes no pods yet, Gone that it has left.
	Held, Gone bool
	// Cordoned means that it is being drained.
	Cordoned bool
	// Capacity is how many more pods of workloads it takes.
	Capacity int
}

// Pool is the state of a node pool.
type Pool struct {
	// Nodes exist, and Held of them take no pods yet. Coming were asked for, and the autoscaler may ask for More.
	Nodes, Held, Coming, More int
	// Places is how many more pods the nodes take, Open how many nodes have capacity.
	Places, Open int
}

// Workload is what the API server knows of a workload.
type Workload struct {
	// Revision is the number of the wanted list of images, Back the one that a rollback returns to. Both are the same if
	// there was only one.
	Revision, Back int32
	// Replicas are wanted, Current exist of this revision, and More are still to be created. Rolling means that pods of
	// another revision remain.
	Replicas, Current, More int
	Rolling                 bool
}

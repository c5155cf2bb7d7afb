package engine

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// Event is one thing that became known. Exactly one field is set. Observing the same event twice changes nothing the
// second time, and the last event about a key counts, so informers may replay them. An event may name something that
// was not seen yet, such as a pod's group: it takes effect when that arrives.
type Event struct {
	Account     *Account       `json:"account,omitempty"`
	AccountGone core.AccountID `json:"accountGone,omitempty"`
	Node        *Node          `json:"node,omitempty"`
	NodeGone    core.NodeID    `json:"nodeGone,omitempty"`
	Spare       *Spare         `json:"spare,omitempty"`
	Pool        *Pool          `json:"pool,omitempty"`
	PoolGone    core.PoolID    `json:"poolGone,omitempty"`
	Group       *Group         `json:"group,omitempty"`
	GroupGone   core.GroupID   `json:"groupGone,omitempty"`
	Pod         *Pod           `json:"pod,omitempty"`
	PodGone     core.PodID     `json:"podGone,omitempty"`
	Shape       *ImageShape    `json:"shape,omitempty"`
	ProbeResult *ProbeResult   `json:"reading,omitempty"`
	Failed      *PullFailed    `json:"failed,omitempty"`
	Pull        *PullSeen      `json:"pull,omitempty"`
	Again       *AskedAgain    `json:"again,omitempty"`
	Override    *Override      `json:"override,omitempty"`
	// Released books a release that the caller is about to write. Observe it before the write: if the caller
	// crashes in between, the pod stays held and its units stay reserved.
	Released *Booking `json:"released,omitempty"`
	// Refused says that the write of a release was refused. The pod is still gated.
	Refused core.PodID `json:"refused,omitempty"`
	// Withdrawn says that there was no time to write a booked release. The pod is still gated, and may go with
	// the next decision.
	Withdrawn core.PodID `json:"withdrawn,omitempty"`
	// Abilities says what the controller can do. An engine that has observed none evicts no pod.
	Abilities *Abilities `json:"abilities,omitempty"`
	// Evicting books an eviction that the caller is about to request. If the request fails, observe NotEvicted.
	Evicting   *Eviction   `json:"evicting,omitempty"`
	NotEvicted *NotEvicted `json:"notEvicted,omitempty"`
}

// Abilities is what the API server lets the controller do.
type Abilities struct {
	Evict bool `json:"evict,omitempty"` // it has the permission to evict pods
	Gate  bool `json:"gate,omitempty"`  // the admission webhook is called for new pods
	// SuspendedIn are the namespaces whose pods get no gate for now, because releases are rejected there.
	SuspendedIn []string `json:"suspendedIn,omitempty"`
}

// EvictionReason says what an eviction is for. It is the reason of the Event on the pod.
type EvictionReason string

// The reasons to evict a pod.
const (
	// EvictToCachedImage moves a pod that waits for a registry to a node that has its images.
	EvictToCachedImage EvictionReason = "EvictedToCachedImage"
	// EvictToRetryPull ends the back-off of a throttled pod, because the registry has quota again.
	EvictToRetryPull EvictionReason = "EvictedToRetryPull"
	// EvictSuperseded replaces a pod that fails to pull for a revision which its owner has left.
	EvictSuperseded EvictionReason = "EvictedSuperseded"
)

// Eviction is one pod to evict.
type Eviction struct {
	Pod    core.PodID     `json:"pod"`
	Reason EvictionReason `json:"reason"`
	// Node has the images and keeps a place for the pod's successor. Empty: the successor may go to any node.
	Node core.NodeID `json:"node,omitempty"`
}

// NotEvicted says that the request for an eviction failed.
type NotEvicted struct {
	Pod core.PodID `json:"pod"`
	// Rejected says that the API server refused it, for example because of a PodDisruptionBudget. Similar pods then back
	// off. Otherwise the pod had changed meanwhile, and may be chosen again at once.
	Rejected bool `json:"rejected,omitempty"`
}

// Account is what a registry counts pulls for, with the settings of its PullBudget.
type Account struct {
	ID   core.AccountID `json:"id"`
	Host string         `json:"host"` // the registry host as in image references
	// Egress limits the account to nodes of that egress group; empty: every node.
	Egress      string         `json:"egress,omitempty"`
	Credentials bool           `json:"credentials,omitempty"` // its pulls are authenticated
	Settings    quota.Settings `json:"settings"`
	// RollbackNeed is what rollbacks may have to pull besides the Back of groups. It is kept free if
	// Settings.RollbackReserve is set.
	RollbackNeed core.Units `json:"rollbackNeed,omitempty"`
	// Paused holds every pod that needs the account.
	Paused bool `json:"paused,omitempty"`
	// Breaker says when failing pulls pause the account, and for how long.
	Breaker feedback.Settings `json:"breaker,omitzero"`
	// Resumed is when a person last ordered to go on. It closes a breaker that opened before.
	Resumed time.Time `json:"resumed,omitzero"`
	// Generation is that of the PullBudget. When it changes, Pace finds out anew whether probes are charged.
	Generation int64 `json:"generation,omitempty"`
	// Learn says that the limit is measured if the registry states none, and that pods follow their image in an outage.
	Learn bool `json:"learn,omitempty"`
	// MaxInFlight is how many pulls may run at once; 0: any number, or as many as were measured.
	MaxInFlight int `json:"maxInFlight,omitempty"`
}

// Node is one node and what is known of its image cache.
type Node struct {
	ID     core.NodeID `json:"id"`
	Egress string      `json:"egress,omitempty"`
	Zone   string      `json:"zone,omitempty"`
	// BootID changes when the node boots. What its containers told of its cache is then forgotten.
	BootID string `json:"bootID,omitempty"`
	// Images are the names that the node itself lists, in any order.
	Images    []core.Image `json:"images,omitempty"`
	Truncated bool         `json:"truncated,omitempty"` // the list was cut: an image may be there and not in it
	// DiskPressure means that only Images are still assumed to be there.
	DiskPressure bool `json:"diskPressure,omitempty"`
	// AlwaysCosts says that its runtime requests the manifest with GET even if the image is there, and for each pod
	// that joins a running pull (CRI-O).
	AlwaysCosts bool `json:"alwaysCosts,omitempty"`
	// Coming says that the node was requested and does not exist yet. It has no image, and has sent no request.
	// When it is gone, its units are free again, also if a real node takes its place.
	Coming bool `json:"coming,omitempty"`
	// Created is when the node was made; zero: long ago.
	Created time.Time `json:"created,omitzero"`
}

// Spare is the capacity that a node has for more pods: what it can allocate, less what its pods request. A node that
// takes no pods (cordoned, not ready) has none.
type Spare struct {
	Node core.NodeID `json:"node"`
	Pods int         `json:"pods"`
	Size
}

// Pool is the set of nodes that pods with the same constraints may use.
type Pool struct {
	ID    core.PoolID   `json:"id"`
	Nodes []core.NodeID `json:"nodes"`
	// Name is what people call these nodes, such as the name of their NodePool. Several pools may have the same.
	Name string `json:"name,omitempty"`
	// Discouraged are those of Nodes with a PreferNoSchedule taint that the pods do not tolerate. cluster-autoscaler puts
	// such a taint on the nodes that it is about to remove.
	Discouraged []core.NodeID `json:"discouraged,omitempty"`
	// Closed are the other nodes that the pods select. They are cordoned or tainted, but count for topology spread.
	Closed []core.NodeID `json:"closed,omitempty"`
	// Growth describes the nodes that an autoscaler adds when pods find no capacity; nil: it adds none.
	Growth *Growth `json:"growth,omitempty"`
}

// Growth is what is known of the nodes that an autoscaler adds to a pool.
type Growth struct {
	Egress []string     `json:"egress,omitempty"` // their possible egress groups; empty: any
	Images []core.Image `json:"images,omitempty"` // the images that they come with
	// Bundle are the images that each of them pulls for its DaemonSets.
	Bundle []ImageUse `json:"bundle,omitempty"`
	// Held says that somebody wants them to come only as their pulls are allowed: they start with our taint. It changes
	// nothing for pods.
	Held bool `json:"held,omitempty"`
	// Announced says that they are seen as coming within seconds of the request, as Karpenter's NodeClaims are.
	Announced bool `json:"announced,omitempty"`
	// Counted says that the autoscaler reports after each scan how many it has requested, as cluster-autoscaler does in its
	// status. Nodes that are neither announced nor counted are seen only once they register.
	Counted bool `json:"counted,omitempty"`
	// Requested is how many are on their way without being in [Capacity.Coming], because their size is not known: those in the
	// status of cluster-autoscaler, and NodeClaims that are not launched yet.
	Requested int `json:"requested,omitempty"`
}

// Capacity is how many more pods of a group fit on the nodes of its pool, with the nodes that are coming. Pods without a
// node are not subtracted.
type Capacity struct {
	Pods  int `json:"pods"`
	Nodes int `json:"nodes"` // on how many nodes they fit
	// Coming is how many of Pods fit on nodes that take no pods yet.
	Coming int `json:"coming,omitempty"`
	// PerNode is how many of them fit on an empty node like those that the autoscaler adds; 0: not known.
	PerNode int `json:"perNode,omitempty"`
}

// Size is what a pod requests of a node.
type Size struct {
	MilliCPU int64 `json:"milliCPU,omitempty"`
	Memory   int64 `json:"memory,omitempty"`
}

// Lane is the purpose of a group's pods. It decides whether they may be held.
type Lane string

// Repairs and rollbacks go first and are never held. Their pulls count.
const (
	LaneNormal   Lane = ""
	LaneRepair   Lane = "Repair"
	LaneRollback Lane = "Rollback"
)

// LaneOf returns the lane of a pod when it is created. live counts the pods of its revision, itself included, and
// served the most that served at once. With no more live than that, the pod replaces a lost one: a repair. goingBack
// says that the rollout returns to this revision from a later one, and is not complete.
func LaneOf(goingBack bool, live, served int) Lane {
	switch {
	case goingBack:
		return LaneRollback
	case live <= served:
		return LaneRepair
	}
	return LaneNormal
}

// ImageUse is one image of a group's pods and the accounts that a pull of it may be charged to. On a node that is the
// first account whose Egress is empty or the node's.
type ImageUse struct {
	Image core.Image `json:"image"`
	// Accounts are in order of preference; empty: no budget paces the image.
	Accounts []core.AccountID `json:"accounts,omitempty"`
	Always   bool             `json:"always,omitempty"` // every start asks the registry (imagePullPolicy Always)
	// Repeats is how many further containers of each pod have the image with that policy. Each of them asks too.
	Repeats int `json:"repeats,omitempty"`
}

// Waves limits how many nodes, zones or egress groups pull for one group at once.
type Waves struct {
	By   string `json:"by,omitempty"`   // "Node", "Zone" or "Egress"
	Size int    `json:"size,omitempty"` // how many of them may pull at once; 0: the budget decides
	// Canary is how many pods of a revision must have pulled before the others follow; 0: none.
	Canary int `json:"canary,omitempty"`
}

// Follow says how the pods of a group keep to nodes that have their image while that saves a wait.
type Follow struct {
	// MinNodes is how many nodes they stand on at least, if there are that many pods and nodes.
	MinNodes int `json:"minNodes"`
	// PerNode is how many of them may share a node by their own rules; 0: any number.
	PerNode  int  `json:"perNode,omitempty"`
	EachZone bool `json:"eachZone,omitempty"` // their own rules keep the zones even
	// ZoneSkew is how many more of them one zone may have than another, if the scheduler enforces that; 0: it does not.
	ZoneSkew int `json:"zoneSkew,omitempty"`
	// Nominate says that the scheduler is told the node of each pod, and tries that node first. Without it the pods only
	// prefer their node, which fails on large clusters and on discouraged nodes.
	Nominate bool `json:"nominate,omitempty"`
	// Transient says that they run to completion, as the pods of a Job do.
	Transient bool `json:"transient,omitempty"`
	// PrefersApart says that their own rules prefer different nodes.
	PrefersApart bool `json:"prefersApart,omitempty"`
	// NewNodes says that they may stay gated while they wait for an autoscaler; see [Hold.NodesFor].
	NewNodes bool `json:"newNodes,omitempty"`
	// Unsure says that the scheduler may reject their node for a reason that Pace cannot see, such as a device or a volume.
	Unsure bool `json:"unsure,omitempty"`
	// KeepsApart says that they are sent to no node that has a pod of their workload, of any revision.
	KeepsApart bool `json:"keepsApart,omitempty"`
}

// Separation is a rule by which the scheduler keeps a pod apart from other pods: a term of required anti-affinity, a host port, or
// a topology spread constraint that says DoNotSchedule and counts the pod itself.
type Separation struct {
	// Pods names the pods that the rule counts; see [Group.CountedAs].
	Pods string `json:"pods"`
	// Zones says that it counts them in each zone, and not on each node.
	Zones bool `json:"zones,omitempty"`
	// MaxSkew is that of a topology spread constraint; 0: one such pod excludes the node or zone.
	MaxSkew int `json:"maxSkew,omitempty"`
	// HonorsTaints says that the constraint has nodeTaintsPolicy Honor.
	HonorsTaints bool `json:"honorsTaints,omitempty"`
}

// Mode is that of the policy that applies to a group. It is empty if there is none, or if the policy is off.
type Mode string

// The modes in which Pace looks at pods.
const (
	Enforce Mode = "Enforce"
	Shadow  Mode = "Shadow"
)

// Owner is what is known of the controller of a group's pods.
type Owner struct {
	// Replaces says that it creates another pod for an evicted one, and does not count that as a failure.
	Replaces bool `json:"replaces,omitempty"`
	// System says that the cluster depends on its pods, or that another controller decides when they start.
	System bool `json:"system,omitempty"`
	// Gated says that admission in Enforce mode can put the gate on its next pod.
	Gated bool `json:"gated,omitempty"`
	// Ordered says that it may create a pod only once the one before is ready, as a StatefulSet does.
	Ordered bool `json:"ordered,omitempty"`
	// NeverPack says that its owner would rather wait than have Pace put two of its pods on one node.
	NeverPack bool `json:"neverPack,omitempty"`
	// Superseded says that it has left the group's revision, but replaces no pod of it that is not Ready. It is set only where Pace
	// pulls first.
	Superseded bool `json:"superseded,omitempty"`
}

// Group is what pods alike share. Pods that we never held belong to groups too: their pulls count.
type Group struct {
	ID        core.GroupID `json:"id"`
	Namespace string       `json:"namespace"`
	Workload  string       `json:"workload"` // "Kind/namespace/name" of the owner that a person knows
	Revision  string       `json:"revision,omitempty"`
	Login     string       `json:"login,omitempty"` // the pull secrets that its pods name; empty: none
	Class     core.Class   `json:"class"`
	// Weight is the share of its namespace among the namespaces of the class; 0 counts as 1.
	Weight int  `json:"weight,omitempty"`
	Lane   Lane `json:"lane,omitempty"`
	// Whole says that its held pods go together or not at all: they are one step of a Rollout. No wave limits them.
	Whole bool `json:"whole,omitempty"`
	// Pinned says that the pods stand for held nodes. Each can only go to the node that it names, and costs what
	// that node pulls. Pool names these nodes, and Release.Pods says which of them go.
	Pinned bool `json:"pinned,omitempty"`
	// PullsFirst says that the pinned pods stand for held deletions. Each pulls the images of a running pod's replacement, so
	// it waits in the class of its workload.
	PullsFirst bool `json:"pullsFirst,omitempty"`
	// Together says that no replacement starts until all those deletions may pass.
	Together bool `json:"together,omitempty"`
	// AtOnce is how many nodes of such a group may pull at once, unless Waves has a size; 0: any number.
	AtOnce   int         `json:"atOnce,omitempty"`
	Images   []ImageUse  `json:"images"` // the distinct images of a pod, init containers first
	Pool     core.PoolID `json:"pool"`
	Capacity *Capacity   `json:"room,omitempty"` // nil: not known, taken as enough
	Size     Size        `json:"size,omitzero"`  // what one of its pods requests
	// Stateful says that its pods may hold data or a quorum, so that the loss of one node must not take two of them.
	Stateful bool `json:"stateful,omitempty"`
	// Priority is that of its pods in the scheduler.
	Priority int32 `json:"priority,omitempty"`
	// Separations are the rules of its pods about other pods.
	Separations []Separation `json:"separations,omitempty"`
	// CountedAs has the [Separation.Pods] of each rule in the cluster that counts its pods.
	CountedAs []string `json:"countedAs,omitempty"`
	// LaterImages are those of the containers after the first, not counting init containers.
	LaterImages []core.Image `json:"laterImages,omitempty"`
	// Back are the images that a rollback would run instead, while a rollout of the group is under way. A reserve for
	// rollbacks keeps units for them.
	Back  []ImageUse `json:"back,omitempty"`
	More  int        `json:"more,omitempty"` // how many pods of this revision are still to be created
	Waves Waves      `json:"waves,omitzero"`
	// OwnWaves are those that its workload asks for, by node. They apply beside Waves, while the revision rolls out.
	OwnWaves Waves `json:"ownWaves,omitzero"`
	// RollsOut says that its revision is the newest, has not completed its rollout, and is no rollback.
	RollsOut bool    `json:"rollsOut,omitempty"`
	Follow   *Follow `json:"follow,omitempty"` // nil: the scheduler alone chooses the nodes
	Paused   bool    `json:"paused,omitempty"` // holds the group
	// PauseOn says when failing pulls pause the revision while it rolls out.
	PauseOn feedback.Threshold `json:"pauseOn,omitzero"`
	// Resumed is when a person last ordered to go on. Earlier failures no longer count against the revision.
	Resumed time.Time `json:"resumed,omitzero"`
	Mode    Mode      `json:"mode,omitempty"`
	Owner   Owner     `json:"owner,omitzero"`
	// Unpaced says that its policy only pulls first.
	Unpaced bool `json:"unpaced,omitempty"`
}

// PodPhase is how far a pod has come with its pulls.
type PodPhase string

// The phases. A pod may skip any of them.
const (
	// Our gate is on.
	PodGated PodPhase = "Gated"
	// The pod has no gate of ours, and no node yet.
	PodUnbound PodPhase = "Unbound"
	// As Unbound, and the scheduler found no node.
	PodUnschedulable PodPhase = "Unschedulable"
	// The pod is on a node, and may still need pulls.
	PodBound PodPhase = "Bound"
	// The pod is on a node and needs no more pulls.
	PodPulled PodPhase = "Pulled"
)

// Pod is one pod.
type Pod struct {
	ID      core.PodID   `json:"id"`
	Group   core.GroupID `json:"group"`
	Phase   PodPhase     `json:"phase"`
	Created time.Time    `json:"created"`
	Node    core.NodeID  `json:"node,omitempty"` // where it is bound, or the only node that it can go to
	// HoldUntil is when the hold of a gated pod ends; zero: not known.
	HoldUntil time.Time `json:"holdUntil,omitzero"`
	// ReleasedAt is the time of its release mark; zero: we never held it.
	ReleasedAt time.Time `json:"releasedAt,omitzero"`
	// Started are the images of its containers that have started on Node.
	Started     []core.Image `json:"started,omitempty"`
	ForeignGate bool         `json:"foreignGate,omitempty"` // another owner's gate is on it
	Placed      bool         `json:"placed,omitempty"`      // Pace chose its node, to save pulls
	Terminating bool         `json:"terminating,omitempty"` // it is being deleted, and its owner no longer counts it
	Protected   bool         `json:"protected,omitempty"`   // it must not be evicted: its owner says so, or it would lose data
	Ran         bool         `json:"ran,omitempty"`         // it has begun to work, although it may still need pulls
	// Retrying says that its status shows a failed pull and no back-off, so the kubelet may be pulling again.
	Retrying bool `json:"retrying,omitempty"`
	// Prepared is the node that has pulled first for this gated pod. The pod is released to it at once.
	Prepared core.NodeID `json:"prepared,omitempty"`
	// AwaitsPredecessor says that the gated pod must not run beside the pod that it replaces, which is still there. The engine
	// leaves it alone until that changes.
	AwaitsPredecessor bool `json:"awaitsPredecessor,omitempty"`
}

// Pulled is an image that came to a node.
type Pulled struct {
	Node  core.NodeID `json:"node"`
	Image core.Image  `json:"image"`
	Time  time.Time   `json:"time"`
}

// ImageShape is what a free HEAD tells about an image.
type ImageShape struct {
	Image core.Image `json:"image"`
	// Manifests is how many manifests a cold pull requests: 1 for a single platform, 2 for an index.
	Manifests int `json:"manifests"`
	// Missing says that the registry does not have the image, so Manifests is 0. Caches say that too when they cannot
	// fetch it.
	Missing bool `json:"missing,omitempty"`
	// Denied says that the registry refuses the image to Pace, which has the same login as the pods.
	Denied bool `json:"denied,omitempty"`
	// Public says that the registry has the image for a client without credentials.
	Public bool `json:"public,omitempty"`
	// Exempt says that the rate limit does not apply to the image: the registry served it without rate limit headers, and
	// sent them for another image on the same connection path.
	Exempt bool `json:"exempt,omitempty"`
}

// ProbeResult is the result of one probe of an account.
type ProbeResult struct {
	Account core.AccountID `json:"account"`
	quota.Observation
}

// PullSeen is what a kubelet's Event says of the pull of an image for a pod on its node. Events can be lost, and the pod's
// owner can forge them.
type PullSeen struct {
	Pod   core.PodID `json:"pod"`
	Image core.Image `json:"image"`
	// Ended says that the pull succeeded after Took, not counting its wait in the kubelet's queue. Otherwise it has just
	// entered that queue.
	Ended bool          `json:"ended,omitempty"`
	Took  time.Duration `json:"took,omitempty"`
	Bytes int64         `json:"bytes,omitempty"` // the size of the whole image; 0: not known
}

// PullFailed says that a pod failed to pull an image, and why. The same pod, image and At again change nothing; a later
// At is another attempt. It counts until the image starts there, or the pod has pulled everything or is gone. Nobody
// has to take it back.
type PullFailed struct {
	Pod   core.PodID `json:"pod"`
	Image core.Image `json:"image"`
	// Account is what the pull is charged to on the pod's node; empty: none that is paced.
	Account core.AccountID `json:"account,omitempty"`
	At      time.Time      `json:"at"` // when the attempt was seen to have failed
	// UnknownCredentials says that the pod has pull secrets that are not known to be those of Account. The registry may
	// have refused just them.
	UnknownCredentials bool `json:"unknownCredentials,omitempty"`
	// Unproven says that the pod's owner may have made up the cause, or that it may be about another image. It counts
	// against the pod's own revision only.
	Unproven bool `json:"unproven,omitempty"`
	feedback.Failure
}

// tellsOfAccount reports whether the failure is evidence about the account, which other tenants may share. The route to a
// registry is the same for all credentials.
func (f PullFailed) tellsOfAccount() bool {
	return !f.Unproven && (!f.UnknownCredentials || f.Class.OfRoute())
}

// throttlesAccount reports whether the registry itself answered the credentials of the account with a 429.
func (f PullFailed) throttlesAccount() bool {
	return f.Class == feedback.Throttled && !f.Mirrored && f.tellsOfAccount()
}

// throttlesOtherAccount reports whether the registry throttled credentials that are not those of the account.
func (f PullFailed) throttlesOtherAccount() bool {
	return f.UnknownCredentials && f.Class == feedback.Throttled
}

// AskedAgain says that containers restarted whose image is requested at each start (imagePullPolicy Always). Unlike other
// events it counts each time that it is observed.
type AskedAgain struct {
	Pod   core.PodID `json:"pod"`
	Image core.Image `json:"image"`
	Times int        `json:"times"`
}

// Override is a person's order to release one pod or a whole group.
type Override struct {
	Pod   core.PodID   `json:"pod,omitempty"`
	Group core.GroupID `json:"group,omitempty"`
	// Now releases all at once. Otherwise the pods go first in line, and wait for units.
	Now bool `json:"now,omitempty"`
}

// Booking books the release of one pod under a decision; see [Release.Booking].
type Booking struct {
	Pod      core.PodID `json:"pod"`
	Decision string     `json:"decision"`
	// Node keeps a place for the pod; empty: none does.
	Node core.NodeID `json:"node,omitempty"`
	// Served says what the pod was released for.
	Served Served `json:"served"`
}

// Served is the Reason and cost of a release.
type Served struct {
	Reason core.Reason `json:"reason"`
	Of     int         `json:"of"` // how many pods the release lets go
	Cost   []Cost      `json:"cost,omitempty"`
}

// EitherOf combines several possible kinds of new nodes into the worst case: only the images that all kinds have, the
// largest bundle, and the slowest answer. It adds up the requested nodes.
func EitherOf(kinds []Growth) *Growth {
	out := &Growth{}
	isReported := len(kinds) > 0
	for i, kind := range kinds {
		isReported = isReported && (kind.Announced || kind.Counted)
		out.Requested += kind.Requested
		if i == 0 {
			out.Images = slices.Clone(kind.Images)
		}
		out.Images = slices.DeleteFunc(out.Images, func(image core.Image) bool { return !slices.Contains(kind.Images, image) })
		out.Egress, out.Held = append(out.Egress, kind.Egress...), out.Held || kind.Held
		out.Announced = kind.Announced && (i == 0 || out.Announced)
		if len(kind.Bundle) > len(out.Bundle) {
			out.Bundle = kind.Bundle
		}
	}
	out.Counted = isReported && !out.Announced
	slices.Sort(out.Egress)
	out.Egress = slices.Compact(out.Egress)
	return out
}

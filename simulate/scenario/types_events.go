package scenario

import (
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// Entry is one event of the timeline. Entries with the same time happen in the order of the file.
type Entry struct {
	// At is when the event happens, counted from the start of the run.
	At time.Duration `json:"at"`
	// Over spreads the event evenly over this duration. Replicas and nodes then change in up to 60 steps. For the other events
	// of a workload with a count, its members begin one after the other.
	Over time.Duration `json:"over,omitempty" want:"0..8784h"`
	// Scale changes the number of replicas of a workload.
	Scale *Scale `json:"scale,omitempty"`
	// SetImage starts a rollout of a workload to another image.
	SetImage *SetImage `json:"setImage,omitempty"`
	// Rollback rolls a workload back to its previous image.
	Rollback *Rollback `json:"rollback,omitempty"`
	// PrePull pulls images onto nodes before pods need them, using only spare quota, like a PrePull resource. The pre-pull
	// happens only in runs with a Pace policy in Enforce mode.
	PrePull *PrePull `json:"prePull,omitempty"`
	// AddNodes adds nodes that have no cached images.
	AddNodes *AddNodes `json:"addNodes,omitempty"`
	// RemoveNodes removes the oldest nodes of a pool together with their pods, as when spot instances are reclaimed.
	RemoveNodes *RemoveNodes `json:"removeNodes,omitempty"`
	// ReplaceNodes replaces nodes in batches, as a cluster upgrade does. The new nodes have no cached images.
	ReplaceNodes *ReplaceNodes `json:"replaceNodes,omitempty"`
}

// What happens to workloads and pools; the fields of Entry say how.
type (
	Scale struct {
		// Workload is the name of the workload to scale.
		Workload string `json:"workload" of:"workloads"`
		// Replicas is the new number of replicas.
		Replicas int `json:"replicas" want:"0..10000000"`
	}
	SetImage struct {
		// Workload is the name of the workload to update.
		Workload string `json:"workload" of:"workloads"`
		// Container is the name of the container or init container that gets the image. Defaults to the first of the
		// workload's containers, not counting init containers.
		Container string `json:"container,omitempty"`
		// Image is the new image. Defaults to a new version of the container's image, in which only the last layer differs.
		Image string `json:"image,omitempty"`
		// AllContainers gives every container and init container a new version of its image, in one rollout. Leave out
		// `container` and `image` with it.
		AllContainers bool `json:"allContainers,omitempty"`
	}
	Rollback struct {
		// Workload is the name of the workload to roll back.
		Workload string `json:"workload" of:"workloads"`
	}
	PrePull struct {
		// Workload is the name of the workload whose pods will need the image.
		Workload string `json:"workload" of:"workloads"`
		// Container is the name of the container that will run the image. The other containers' current images are
		// pre-pulled too. Defaults to the container that the workload's next rollout changes, or to the first container if
		// image is set.
		Container string `json:"container,omitempty"`
		// Image is the image to pre-pull. Defaults to the image of the workload's next rollout, or to its current image if no
		// rollout follows.
		Image string `json:"image,omitempty"`
		// Nodes is the number of nodes that get the image, or a percentage of the nodes that the pods can run on. By default,
		// the nodes that run the workload get the image, with a minimum of three nodes.
		Nodes Portion `json:"nodes,omitempty"`
		// Keep keeps the pre-pull active, so that nodes that join later also get the image.
		Keep bool `json:"keep,omitempty"`
	}
	AddNodes struct {
		// Pool is the name of the node pool.
		Pool string `json:"pool" of:"nodePools"`
		// Count is the number of nodes to add.
		Count int `json:"count" want:"1..500000"`
	}
	RemoveNodes struct {
		// Pool is the name of the node pool.
		Pool string `json:"pool" of:"nodePools"`
		// Count is the number of nodes to remove.
		Count int `json:"count" want:"1..500000"`
	}
	ReplaceNodes struct {
		// Pool is the name of the node pool.
		Pool string `json:"pool" of:"nodePools"`
		// Nodes is the number or percentage of nodes to replace, starting with the oldest. Defaults to all nodes of the pool.
		Nodes Portion `json:"nodes,omitempty"`
		// Step is the number of nodes that are replaced in each batch.
		Step int `json:"step,omitempty" want:"1..500000"`
		// Every is the time between two batches. A batch also waits until the nodes of the previous batch are replaced.
		Every time.Duration `json:"every,omitempty" want:"0..8784h"`
		// LostFirst removes the old nodes of a batch before their replacements join. By default, an old node is drained when
		// its replacement accepts pods, and removed when it is empty.
		LostFirst bool `json:"lostFirst,omitempty"`
	}
)

// Count returns how many nodes are replaced of a pool that has so many.
func (r *ReplaceNodes) Count(nodes int) int {
	if r.Nodes == (Portion{}) {
		return nodes
	}
	return min(r.Nodes.OfUp(nodes), nodes)
}

// Fault is one injected failure, which ends after the duration For.
type Fault struct {
	// At is when the fault begins, counted from the start of the run.
	At time.Duration `json:"at"`
	// For is how long the fault lasts. With 0s, the fault lasts until the end of the run. Instantaneous faults, such as
	// cachePurge, ignore this field.
	For time.Duration `json:"for,omitempty" want:"0..8784h"`
	// Quota changes one of a registry's rate limits.
	Quota *QuotaFault `json:"quota,omitempty"`
	// Outage makes a registry fail or respond slowly.
	Outage *Outage `json:"outage,omitempty"`
	// ImageFailure makes every pull of one image fail, although its registry is up.
	ImageFailure *ImageFailure `json:"imageFailure,omitempty"`
	// MirrorLoss takes a mirror down, so that nodes pull directly from the registry.
	MirrorLoss *MirrorLoss `json:"mirrorLoss,omitempty"`
	// NATCollapse reroutes the nodes of one or more egress groups through another egress group.
	NATCollapse *NATCollapse `json:"natCollapse,omitempty"`
	// CachePurge empties the image caches of some nodes.
	CachePurge *CachePurge `json:"cachePurge,omitempty"`
	// HeaderLies makes a registry send wrong rate limit headers.
	HeaderLies *HeaderLies `json:"headerLies,omitempty"`
	// ControllerRestart stops Pace's controller in every cluster for the duration of the fault. After the restart, the
	// controller has only the state that it saved in the cluster.
	ControllerRestart *ControllerRestart `json:"controllerRestart,omitempty"`
}

type QuotaFault struct {
	// Registry is the name of the registry.
	Registry string `json:"registry" of:"registries"`
	// Limiter selects the rate limit to change, by its index in the registry's limiters list, counted from 0.
	Limiter int `json:"limiter,omitempty"`
	// Limit is the new value of the rate limit. For a TokenBucket, Limit sets the new burst.
	Limit int64 `json:"limit" want:"0..1000000000"`
}

// OutageMode is how a registry fails.
type OutageMode string

const (
	OutageTimeout OutageMode = "Timeout"
	OutageReset   OutageMode = "Reset"
	Outage503     OutageMode = "503"
	HeadOnly429   OutageMode = "HeadOnly429"
	OutageSlow    OutageMode = "Slow"
)

type Outage struct {
	// Registry is the name of the registry.
	Registry string `json:"registry" of:"registries"`
	// Mode is how the registry fails: Timeout (no response), Reset (closed connections), 503, HeadOnly429 (HEAD requests
	// get a 429) or Slow.
	Mode OutageMode `json:"mode" want:"Timeout, Reset, 503, HeadOnly429, Slow"`
	// Factor is how many times longer every response and download takes in Slow mode.
	Factor float64 `json:"factor,omitempty" want:"1..1000000" for:"Slow"`
}

// ImageFailure is an image that its registry does not serve to nodes. Nodes and mirrors keep their copies.
type ImageFailure struct {
	// Image is the name of the image.
	Image string `json:"image" of:"images"`
	// Mode is how pulls fail: Missing (404, as for a wrong tag in a public repository) or Denied (403, as for an expired pull
	// secret). Pace's probes can detect a missing image, but not a denied pull.
	Mode ImageFailureMode `json:"mode" want:"Missing, Denied"`
}

// ImageFailureMode is how the pulls of an image fail.
type ImageFailureMode string

// The modes of an [ImageFailure].
const (
	ImageMissing ImageFailureMode = "Missing"
	PullDenied   ImageFailureMode = "Denied"
)

type MirrorLoss struct {
	// Mirror is the name of the mirror.
	Mirror string `json:"mirror" of:"mirrors"`
}

type NATCollapse struct {
	// From is the egress group, or the list of groups, whose nodes are rerouted.
	From Names `json:"from" of:"egress"`
	// To is the egress group whose IPs and bandwidth the rerouted nodes share.
	To string `json:"to" of:"egress"`
}

// CachePurge empties the caches of some nodes; running pods keep running.
type CachePurge struct {
	// Pool is the name of the node pool.
	Pool string `json:"pool" of:"nodePools"`
	// Fraction is the fraction of the pool's nodes that lose their cached images. It must be above 0 and at most 1.
	Fraction float64 `json:"fraction"`
}

// LieMode is how headers are wrong.
type LieMode string

const (
	// LieOffset adds By to what remains.
	LieOffset LieMode = "Offset"
	// LieStuck repeats the last answer.
	LieStuck LieMode = "Stuck"
	// LieMissing says nothing.
	LieMissing LieMode = "Missing"
)

type HeaderLies struct {
	// Registry is the name of the registry.
	Registry string `json:"registry" of:"registries"`
	// Mode is how the headers are wrong: Offset (the remaining quota is off by a fixed amount), Stuck (they repeat their
	// last values) or Missing (they are not sent).
	Mode LieMode `json:"mode" want:"Offset, Stuck, Missing"`
	// By is the amount that is added to the reported remaining quota in Offset mode.
	By int64 `json:"by,omitempty" want:"-1000000000..1000000000" needs:"Offset"`
}

type ControllerRestart struct{}

// Policy is a way of pacing pulls. It has a name and one of the other fields.
type Policy struct {
	// Name is the name by which goals and results refer to this policy.
	Name string `json:"name"`
	// Unpaced never delays a pod, like a cluster without Pace.
	Unpaced *Unpaced `json:"unpaced,omitempty"`
	// FixedParallelism lets a fixed number of nodes pull at the same time, as pre-pulling tools do.
	FixedParallelism *FixedParallelism `json:"fixedParallelism,omitempty"`
	// StaticRate starts pulls of uncached images at a fixed rate, regardless of the remaining quota.
	StaticRate *StaticRate `json:"staticRate,omitempty"`
	// Pace paces pulls with Pace's own controller.
	Pace *Pace `json:"pace,omitempty"`
}

type Unpaced struct{}

type FixedParallelism struct {
	// Nodes is the number of nodes that can pull at the same time.
	Nodes int `json:"nodes" want:"1..500000"`
}

// StaticRate starts pulls of uncached images at a fixed rate, regardless of what the registry reports.
type StaticRate struct {
	// Rate is the rate at which pulls start, for the whole cluster. 0 means unlimited.
	Rate Rate `json:"rate"`
	// Burst is the number of pulls that can start in one burst.
	Burst int64 `json:"burst,omitempty" want:"1..1000000000"`
}

// Pace is the controller with a policy and budgets as a cluster would have them.
type Pace struct {
	// Policy is the spec of a PacePolicy.
	Policy v1alpha1.PacePolicySpec `json:"policy,omitempty"`
	// Budgets maps registry names to PullBudget specs, in which the registry field is optional. A registry without an
	// entry gets the default PullBudget.
	Budgets map[string]v1alpha1.PullBudgetSpec `json:"budgets,omitempty"`
}

// Goal is an assertion about the result.
type Goal struct {
	// Policy is the name of the policy that must meet the goal.
	Policy string `json:"policy" of:"policies"`
	// Metric is the name of the metric to check, such as podReadySeconds.p95.
	Metric string `json:"metric"`
	// Op is the comparison operator: ==, !=, <, <=, > or >=.
	Op string `json:"op"`
	// Value is the number that the metric is compared with. For a metric in seconds, the value can also be a duration,
	// such as 25m.
	Value Value `json:"value"`
}

// VersionOf returns the image that a container of a workload gets with AllContainers. If the first container gets api-v2 in place
// of api, the one with proxy gets proxy-v2.
func (s *SetImage) VersionOf(w *Workload, c Container) string {
	first := w.AllContainers()[w.ContainersNamed("")[0]]
	return c.Image + strings.TrimPrefix(s.Image, first.Image)
}

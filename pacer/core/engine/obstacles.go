package engine

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core/engine/internal/evictions"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
)

// Obstacle says why a pod is not evicted. It is empty if the pod may be.
type Obstacle string

// These obstacles follow from a pod and its group.
const (
	// ObstacleTerminating means that the pod is being deleted already.
	ObstacleTerminating Obstacle = "Terminating"
	// ObstacleNotReplaced means that the owner would create no other pod, or would count the eviction as a failure.
	ObstacleNotReplaced Obstacle = "NotReplaced"
	// ObstacleProtected means that the owner forbids evictions, or that the pod would lose data.
	ObstacleProtected Obstacle = "Protected"
	// ObstacleSystemPod means that the cluster depends on the pod, or that another controller decides when it starts.
	ObstacleSystemPod Obstacle = "SystemPod"
	// ObstacleNotEnforced means that no policy in Enforce mode applies to the pod, or that its policy only pulls first.
	ObstacleNotEnforced Obstacle = "NotEnforced"
	// ObstacleHasRun means that the pod's main container has run, or that an init container is at work.
	ObstacleHasRun Obstacle = "HasRun"
	// ObstaclePaused means that a person paused the workload.
	ObstaclePaused Obstacle = "Paused"
	// ObstacleNeverPack means that the workload has opted out of packing, and so of the evictions that come with it.
	ObstacleNeverPack Obstacle = "NeverPack"
	// ObstacleStatefulSet means that the owner may not create the successor until other pods are ready, which may need this one.
	// Controllers above it may also restart running members, as LeaderWorkerSet does.
	ObstacleStatefulSet Obstacle = "StatefulSet"
	// ObstacleNoGate means that the successor would start without a gate, so Pace could not choose its node.
	ObstacleNoGate Obstacle = "NoGate"
)

// These obstacles follow from the controller's [Abilities], and from earlier evictions.
const (
	// ObstacleNoPermission means that the controller may not evict pods.
	ObstacleNoPermission Obstacle = "NoPermission"
	// ObstacleUnderWay means that the pod's eviction was requested a moment ago.
	ObstacleUnderWay Obstacle = "UnderWay"
	// ObstacleRejected means that the API server rejected the eviction of such a pod a short time ago.
	ObstacleRejected Obstacle = "Rejected"
	// ObstacleBackOff means that the last successor was no better off than the pod that it replaced.
	ObstacleBackOff Obstacle = "BackOff"
	// ObstacleLimitReached means that the workload has had as many evictions as it may.
	ObstacleLimitReached Obstacle = "LimitReached"
)

// ObstacleTo returns what keeps a pod of the group from being evicted for a reason, going by the two alone.
func (g *Group) ObstacleTo(reason EvictionReason, p *Pod) Obstacle {
	switch {
	case p.Terminating:
		return ObstacleTerminating
	case !g.Owner.Replaces:
		return ObstacleNotReplaced
	case p.Protected:
		return ObstacleProtected
	case g.Paused:
		return ObstaclePaused
	case g.Owner.NeverPack:
		return ObstacleNeverPack
	case g.Owner.System:
		return ObstacleSystemPod
	case g.Mode != Enforce, g.Unpaced && reason != EvictSuperseded:
		return ObstacleNotEnforced
	case g.Owner.Ordered && reason != EvictSuperseded:
		return ObstacleStatefulSet
	case p.Ran:
		return ObstacleHasRun
	case reason == EvictToRetryPull, reason == EvictSuperseded:
		return "" // the successor pulls on any node
	case !g.Owner.Gated:
		return ObstacleNoGate
	}
	return ""
}

// EvictionRecord is what must survive a restart of the evictions in one workload.
type EvictionRecord = evictions.Record

// evictionRequest describes a pod to the history of evictions.
func evictionRequest(p *pod) evictions.Request {
	g := p.group.Get()
	request := evictions.Request{Workload: g.Workload, Account: g.firstAccount(), Pods: g.revision.size()}
	if p.evictedAt != 0 {
		request.Earlier = p.evictedAt.Time()
	}
	return request
}

// maxEvictions is how many pods one decision evicts for one reason.
const maxEvictions = 16

// evictionRules says whether a pod may be evicted now. It changes nothing.
type evictionRules struct {
	now       time.Time
	cluster   *cluster
	abilities *Abilities // nil: not observed, so that nothing is evicted
	moves     *moves
}

// obstacleTo returns what keeps a pod from being evicted, and until when if that is known. planned are the workloads of the
// evictions that the decision has already.
func (x evictionRules) obstacleTo(reason EvictionReason, p *pod, planned []string) (Obstacle, time.Time) {
	if obstacle := x.untimedObstacleTo(reason, p); obstacle != "" {
		return obstacle, time.Time{}
	}
	if until := x.cluster.evictions.LimitedUntil(x.now, evictionRequest(p), planned); x.now.Before(until) {
		return ObstacleLimitReached, until
	}
	if until := x.moves.rejectedUntil(p); x.now.Before(until) {
		return ObstacleRejected, until
	}
	if until := x.moves.backsOffUntil(p); x.now.Before(until) {
		return ObstacleBackOff, until
	}
	return "", time.Time{}
}

// untimedObstacleTo returns an obstacle whose end is not known.
func (x evictionRules) untimedObstacleTo(reason EvictionReason, p *pod) Obstacle {
	g := p.group.Get()
	if obstacle := g.ObstacleTo(reason, &Pod{Terminating: p.terminating, Protected: p.protected, Ran: p.ran || p.mayRunUnreported(x.now)}); obstacle != "" {
		return obstacle
	}
	switch {
	case !x.abilities.Evict:
		return ObstacleNoPermission
	case reason == EvictToCachedImage && !x.abilities.Gate:
		return ObstacleNoGate
	case slices.Contains(x.abilities.SuspendedIn, g.Namespace):
		return ObstacleNoGate
	case p.evictedAt != 0 && x.moves.isUnderWay(x.now, p.id):
		return ObstacleUnderWay
	}
	return ""
}

// statusDelay is how long a kubelet may take to write the status of a pod after its last pull.
const statusDelay = 2 * time.Second

// mayRunUnreported reports whether a container may run although the pod's status does not show it. The kubelet pulls and starts
// one container after the other, and writes the status only after the last. Source: SyncPod in pkg/kubelet/kubelet.go of
// Kubernetes 1.37.
func (p *pod) mayRunUnreported(now time.Time) bool {
	if p.pulledAt != 0 && stamp.Of(now).Sub(p.pulledAt) < statusDelay {
		return true
	}
	if slices.ContainsFunc(p.failures, func(f failure) bool { return f.outdated }) {
		return true
	}
	if p.announced == 0 {
		return false
	}
	n := p.node.Get()
	if n == nil {
		return false
	}
	for _, image := range p.group.Get().LaterImages {
		if n.announcedBy(p, image) != nil {
			return true
		}
	}
	return false
}

// needsNoReport reports whether an obstacle passes in a moment, or says that Pace is not meant to act on the pod.
func (o Obstacle) needsNoReport() bool {
	return o == "" || o == ObstacleTerminating || o == ObstacleUnderWay || o == ObstacleNotEnforced || o == ObstacleSystemPod
}

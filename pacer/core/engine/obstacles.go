package engine

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core/engine/internal/evictions"
	"github.com/pullpace/pace/pacer/core/engine/internal/placement"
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
	// Only rebalancing restarts such a pod.
	ObstacleHasRun Obstacle = "HasRun"
	// ObstacleUnsettled means that the workload is rolling out, or that one of its replicas is not available.
	ObstacleUnsettled Obstacle = "Unsettled"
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

// These obstacles follow from the controller's [Abilities], from earlier evictions and from failed pulls.
const (
	// ObstacleNoPermission means that the controller may not evict pods.
	ObstacleNoPermission Obstacle = "NoPermission"
	// ObstacleUnderWay means that the pod's eviction was requested a moment ago, or that the result of the last restart is not
	// known yet.
	ObstacleUnderWay Obstacle = "UnderWay"
	// ObstacleRejected means that the API server rejected the eviction of such a pod a short time ago.
	ObstacleRejected Obstacle = "Rejected"
	// ObstacleBackOff means that the last successor was no better off than the pod that it replaced.
	ObstacleBackOff Obstacle = "BackOff"
	// ObstacleNoImprovement means that restarts did not spread the revision, and that Pace has given up.
	ObstacleNoImprovement Obstacle = "NoImprovement"
	// ObstacleImageLost means that the registry refuses an image of a running pod, so that its successor might not start.
	ObstacleImageLost Obstacle = "ImageLost"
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
	case reason == EvictUnschedulable:
		return "" // Pace itself restricted the pod, so Pace undoes that in any mode
	case g.Owner.System:
		return ObstacleSystemPod
	case g.Mode != Enforce, g.Unpaced && reason != EvictSuperseded:
		return ObstacleNotEnforced
	case g.Owner.Ordered && reason != EvictSuperseded:
		return ObstacleStatefulSet
	case reason == EvictToRebalance && !g.Owner.Settled:
		return ObstacleUnsettled
	case reason != EvictToRebalance && p.Ran:
		return ObstacleHasRun
	case reason == EvictToRetryPull, reason == EvictSuperseded:
		return "" // the successor pulls on any node
	case !g.Owner.Gated:
		return ObstacleNoGate
	}
	return ""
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
	g := p.group.Get()
	history := x.cluster.evictions
	if until := history.LimitedUntil(x.now, evictionRequest(p), planned); x.now.Before(until) {
		return ObstacleLimitReached, until
	}
	if until := x.moves.rejectedUntil(p); x.now.Before(until) {
		return ObstacleRejected, until
	}
	until := x.moves.backsOffUntil(p, reason)
	if reason == EvictToRebalance && x.cluster.rebalancingOf(g.revision).Failures > 0 {
		until = history[g.Workload].Last.Add(evictions.FailureBackOff)
	}
	if x.now.Before(until) {
		return ObstacleBackOff, until
	}
	return "", time.Time{}
}

// untimedObstacleTo returns an obstacle whose end is not known.
func (x evictionRules) untimedObstacleTo(reason EvictionReason, p *pod) Obstacle {
	g := p.group.Get()
	var rebalancing Rebalancing
	if reason == EvictToRebalance {
		if obstacle := x.obstacleToUnpacking(g); obstacle != "" {
			return obstacle
		}
		rebalancing = x.cluster.rebalancingOf(g.revision)
	}
	if obstacle := g.ObstacleTo(reason, &Pod{Terminating: p.terminating, Protected: p.protected, Ran: p.ran || p.mayRunUnreported()}); obstacle != "" {
		return obstacle
	}
	choosesNode := reason == EvictToCachedImage || reason == EvictToRebalance
	switch {
	case !x.abilities.Evict:
		return ObstacleNoPermission
	case reason == EvictToRebalance && x.cluster.hasLostImage(g):
		return ObstacleImageLost
	case choosesNode && !x.abilities.Gate:
		return ObstacleNoGate
	case reason != EvictUnschedulable && slices.Contains(x.abilities.SuspendedIn, g.Namespace):
		return ObstacleNoGate
	case p.evictedAt != 0 && x.moves.isUnderWay(x.now, p.id), x.cluster.awaitsResult(rebalancing):
		return ObstacleUnderWay
	}
	return ""
}

// obstacleToUnpacking returns what keeps every pod of a group that can be placed from being rebalanced, until the next rollout or
// until a person changes a setting.
func (x evictionRules) obstacleToUnpacking(g *group) Obstacle {
	switch {
	case x.cluster.rebalancingOf(g.revision).GaveUp():
		return ObstacleNoImprovement
	case g.Owner.NeverPack:
		return ObstacleNeverPack
	case g.Owner.Ordered:
		return ObstacleStatefulSet
	case g.Follow == nil || g.Follow.Lasting:
		return ObstacleProtected
	case x.abilities != nil && !x.abilities.Evict:
		return ObstacleNoPermission
	}
	return ""
}

// packingOf describes a group that can be placed.
func (x evictionRules) packingOf(g *group) placement.Packing {
	return placement.Packing{
		Pods:         g.revision.size(),
		MinNodes:     g.Follow.MinNodes,
		Forbidden:    g.Stateful || g.Owner.NeverPack,
		Transient:    g.Follow.Transient,
		PrefersApart: g.Follow.PrefersApart,
		RollsOut:     g.Lane == LaneNormal && !g.Follow.Transient && x.cluster.servesElsewhere(g.revision),
		Lasting:      x.obstacleToUnpacking(g) != "",
	}
}

// mayRunUnreported reports whether a container may run although the pod's status does not show it. The kubelet pulls and starts
// one container after the other, and writes the status only after the last. Source: SyncPod in pkg/kubelet/kubelet.go of
// Kubernetes 1.37.
func (p *pod) mayRunUnreported() bool {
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

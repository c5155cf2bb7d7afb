package engine

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// BlockedEviction is a workload with waiting pods that an eviction would help, and that Pace does not evict.
type BlockedEviction struct {
	Workload string
	Account  core.AccountID // pays for its pulls
	Pods     int
	// Pod is the oldest of them. Obstacle keeps it from being evicted, until Until if that is not zero.
	Pod      core.PodID
	Obstacle Obstacle
	Until    time.Time
}

// blockedEvictions implements [Engine.BlockedEvictions]. The workloads with most such pods come first.
func blockedEvictions(s *snapshot, rules evictionRules) (blocked []BlockedEviction) {
	reasons := usefulEvictions(s)
	byWorkload := map[string]int{}
	for _, p := range slices.SortedFunc(maps.Keys(reasons), olderFirst) {
		g := p.group.Get()
		obstacle, until := rules.obstacleTo(reasons[p], p, nil)
		if obstacle.needsNoReport() || g.Mode != Enforce || g.Unpaced || g.Pinned {
			continue
		}
		if _, known := byWorkload[g.Workload]; !known {
			byWorkload[g.Workload] = len(blocked)
			blocked = append(blocked, BlockedEviction{Workload: g.Workload, Account: g.firstAccount(), Pod: p.id, Obstacle: obstacle, Until: until})
		}
		blocked[byWorkload[g.Workload]].Pods++
	}
	slices.SortStableFunc(blocked, func(a, b BlockedEviction) int { return cmp.Compare(b.Pods, a.Pods) })
	return blocked
}

// usefulEvictions returns the pods that wait although their registry serves again, or although another node has their images.
func usefulEvictions(s *snapshot) map[*pod]EvictionReason {
	reasons := map[*pod]EvictionReason{}
	for _, g := range s.cluster.groupsThatAre(failing) {
		for _, p := range g.bound.matching((*pod).onlyThrottled) {
			if a := s.named(p.lastFailure().account); a != nil && !isBusy(a.account) && !a.ledger.Exhausted(s.now) && retryIsPaced(s, p) {
				reasons[p] = EvictToRetryPull
			}
		}
	}
	stalls := s.pullsStall()
	for _, waiting := range stuckPods(s, s.mayBeStuck(stalls), stalls, func(*pod) bool { return true }) {
		if startsElsewhere(s, waiting) {
			reasons[waiting.pod] = EvictToCachedImage
		}
	}
	return reasons
}

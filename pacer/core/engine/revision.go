package engine

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// rollsOut reports whether the pods of a revision replace those of another, or are the first of their workload.
func (r *revision) rollsOut() bool {
	return slices.ContainsFunc(r.groups, func(g *group) bool { return g.RollsOut && !g.Pinned })
}

// isUnpaced reports whether the policy of a revision only pulls first, so that none of its pods waits.
func (r *revision) isUnpaced() bool {
	return slices.ContainsFunc(r.groups, func(g *group) bool { return g.Unpaced })
}

// failingPodCount returns how many pods of a revision wait on their node after a failed pull.
func (r *revision) failingPodCount() (pods int) {
	for _, g := range r.groups {
		pods += g.failing
	}
	return pods
}

// triedPods counts the pods of a revision that have a node or are on their way to one.
func (r *revision) triedPods() (pods int) {
	for _, g := range r.groups {
		if !g.Pinned {
			pods += g.podsOnNodes() + len(g.unbound.pods) - len(g.unschedulable)
		}
	}
	return pods
}

// isProvenBad reports whether a revision is paused because its image is shown to be at fault.
func (r *revision) isProvenBad() bool { return !r.breaker.Closed() && !r.unproven }

func (r *revision) endPause(now time.Time) {
	r.breaker.Close(now)
	r.unproven = false
	r.trial = trial{}
}

func (r *revision) imageWorks(at time.Time, image core.Image) {
	r.rollout.Succeed(at, image)
	if r.last.image == image {
		r.allFailSince = time.Time{}
	}
	// After a restart, the image of a pause is not known. Pods that ran before the pause do not end it.
	if (r.heldFor == image || r.heldFor == "") && !at.Before(r.breaker.Since) {
		r.endPause(at)
	}
}

// hasFailingRollout reports whether a revision rolls out, and pods of it count as failing.
func (r *revision) hasFailingRollout() bool {
	return r.rollsOut() && r.rollout.Failing(r.last.image) > 0
}

package tracking

import (
	"slices"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/kube/internal/rollouts"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// stepClaim is a step of a Rollout that waits at our gate, or passed it.
type stepClaim = intake.Claim[rollouts.Step]

// stepState stores the claims of steps. [intake.Steps] searches all of its claims, and every reconcile looks up each
// waiting step, so each Rollout has its own list.
type stepState struct {
	byRollout map[workload.Owner]*intake.Steps[rollouts.Step] // only Rollouts that have a claim

	// progress and stand become the Progress and Stand of each list.
	progress func(rollouts.Step) intake.Progress
	stand    func(now time.Time, c *stepClaim, i int, before, after bool)
}

// claimOf returns the claim of a step, or nil.
func (s *stepState) claimOf(step rollouts.Step) *stepClaim {
	if steps := s.byRollout[workload.OwnerOfStep(step)]; steps != nil {
		return steps.Of(step)
	}
	return nil
}

// add stores a claim, and reports whether any pod stands in for its step.
func (s *stepState) add(now time.Time, c *stepClaim) bool {
	owner := workload.OwnerOfStep(c.Step)
	steps := keep(s.byRollout, owner, intake.Steps[rollouts.Step]{Progress: s.progress, Stand: s.stand})
	defer s.prune(owner)
	return steps.Add(now, c)
}

// check updates the claims of a Rollout after the Rollout or its pods changed.
func (s *stepState) check(now time.Time, owner workload.Owner) {
	if steps := s.byRollout[owner]; steps != nil {
		steps.Check(now, func(rollouts.Step) bool { return true })
		s.prune(owner)
	}
}

// drop forgets a claim, which may be gone already.
func (s *stepState) drop(now time.Time, c *stepClaim) {
	owner := workload.OwnerOfStep(c.Step)
	if steps := s.byRollout[owner]; steps != nil {
		steps.Drop(now, c)
		s.prune(owner)
	}
}

// release notes that the step of a stored claim was released.
func (s *stepState) release(now time.Time, c *stepClaim, releasedAt time.Time, reason core.Reason) {
	owner := workload.OwnerOfStep(c.Step)
	s.byRollout[owner].Go(now, c, releasedAt, reason)
	s.prune(owner)
}

// end notes that nobody waits at the step of a stored claim any more.
func (s *stepState) end(now time.Time, c *stepClaim) {
	owner := workload.OwnerOfStep(c.Step)
	s.byRollout[owner].End(now, c)
	s.prune(owner)
}

// prune forgets a Rollout that has no claims.
func (s *stepState) prune(owner workload.Owner) {
	if steps := s.byRollout[owner]; steps != nil && len(steps.Claims) == 0 {
		delete(s.byRollout, owner)
	}
}

// quiet returns the released steps that nobody asked about for the given time, sorted.
func (s *stepState) quiet(now time.Time, silence time.Duration) []rollouts.Step {
	var out []rollouts.Step
	for _, steps := range s.byRollout {
		for _, c := range steps.Quiet(now, silence) {
			out = append(out, c.Step)
		}
	}
	slices.SortFunc(out, func(a, b rollouts.Step) int { return strings.Compare(a.String(), b.String()) })
	return out
}

// releaseOf returns when the step was released that created a pod of a ReplicaSet at the given time. It is zero if no
// step did.
func (s *stepState) releaseOf(set workload.Owner, created time.Time) time.Time {
	// The ReplicaSet is named after the Rollout and the hash of the pod template: see SetOfStep.
	dash := strings.LastIndexByte(set.Name, '-')
	if dash < 0 {
		return time.Time{}
	}
	steps := s.byRollout[workload.Owner{Kind: rollouts.Kind, Namespace: set.Namespace, Name: set.Name[:dash]}]
	if steps == nil {
		return time.Time{}
	}
	return steps.ReleaseOf(created, func(step rollouts.Step) bool { return workload.SetOfStep(step) == set })
}

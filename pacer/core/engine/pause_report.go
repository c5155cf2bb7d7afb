package engine

// tellRollouts lists the revisions that are paused, or whose pods have all failed for long.
func (t *turn) tellRollouts(b *breakers) {
	for _, r := range b.openRevisions {
		if breaker := t.snapshot.openBreakerOf(r); breaker != nil {
			t.decision.Rollouts = append(t.decision.Rollouts, FailingRollout{
				Workload: r.workload, Revision: r.revision, Cause: breaker.Cause,
				Paused: !r.isUnpaced(), Proven: !r.unproven, Hopeless: !r.unproven || t.failsThroughout(r),
			})
		}
	}
	for _, r := range b.failingRollouts {
		if t.snapshot.openBreakerOf(r) != nil || !r.hasFailingRollout() {
			continue
		}
		failing := FailingRollout{Workload: r.workload, Revision: r.revision, Cause: r.last.cause, Hopeless: t.failsThroughout(r)}
		if a := r.last.account; a != nil && t.cluster.accounts[a.ID] == a && t.snapshot.of(a).isPaused() {
			failing.Cause, failing.Paused = b.judgeRollout(t.now, r, r.groups[0])
			failing.Account = a.ID
		}
		if failing.Paused || failing.Hopeless {
			t.decision.Rollouts = append(t.decision.Rollouts, failing)
		}
	}
}

// failsThroughout reports whether all pods of a rollout have failed for a whole pauseOn.window, and not because of a rate limit.
func (t *turn) failsThroughout(r *revision) bool {
	if r.allFailSince.IsZero() || r.last.throttled || !r.hasFailingRollout() || r.rollout.Failing(r.last.image) < r.triedPods() {
		return false
	}
	end := r.allFailSince.Add(r.pauseOn.WithDefaults().Window)
	if t.now.Before(end) {
		t.expireAt(end)
		return false
	}
	return true
}

package engine

// tellRollouts lists the revisions that are paused, or whose pods have all failed for long.
func (cy *cycle) tellRollouts(b *breakers) {
	for _, r := range b.openRevisions {
		if breaker := cy.snapshot.openBreakerOf(r); breaker != nil {
			cy.decision.Rollouts = append(cy.decision.Rollouts, FailingRollout{
				Workload: r.workload, Revision: r.revision, Cause: breaker.Cause,
				Paused: !r.isUnpaced(), Proven: !r.unproven, Hopeless: !r.unproven || cy.failsThroughout(r),
			})
		}
	}
	for _, r := range b.failingRollouts {
		if cy.snapshot.openBreakerOf(r) != nil || !r.hasFailingRollout() {
			continue
		}
		failing := FailingRollout{Workload: r.workload, Revision: r.revision, Cause: r.last.cause, Hopeless: cy.failsThroughout(r)}
		if a := r.last.account; a != nil && cy.cluster.accounts[a.ID] == a && cy.snapshot.of(a).isPaused() {
			failing.Cause, failing.Paused = b.judgeRollout(cy.now, r, r.groups[0])
			failing.Account = a.ID
		}
		if failing.Paused || failing.Hopeless {
			cy.decision.Rollouts = append(cy.decision.Rollouts, failing)
		}
	}
}

// failsThroughout reports whether all pods of a rollout have failed for a whole pauseOn.window, and not because of a rate limit.
func (cy *cycle) failsThroughout(r *revision) bool {
	if r.allFailSince.IsZero() || r.last.throttled || !r.hasFailingRollout() || r.rollout.Failing(r.last.image) < r.triedPods() {
		return false
	}
	end := r.allFailSince.Add(r.pauseOn.WithDefaults().Window)
	if cy.now.Before(end) {
		cy.expireAt(end)
		return false
	}
	return true
}

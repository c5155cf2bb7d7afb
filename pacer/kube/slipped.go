package kube

import (
	"slices"
	"time"
)

// slipMargin is how long after a namespace was opted in, or its rules were made, a pod may still
// miss the webhook. Times are whole seconds, and the API server learns of a label a moment later.
const slipMargin = 2 * time.Second

// slippedBy returns the PacePolicy that would have held a pod created at that time, or nothing.
func (r *Rules) slippedBy(c Case, created time.Time) string {
	if !r.Judge(c).Hold {
		return ""
	}
	policy := policyFor(r, c.Namespace.Labels, c.Pod.Labels)
	if policy == nil || !created.After(policy.created.Add(slipMargin)) {
		return ""
	}
	for _, budgets := range r.budgetsPerImage(&c.Pod.Spec, c.Namespace.Labels) {
		if slices.ContainsFunc(budgets, func(b *budget) bool { return created.After(b.created.Add(slipMargin)) }) {
			return policy.name
		}
	}
	return ""
}

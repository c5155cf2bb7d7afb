package ruleset

import (
	"slices"
	"time"
)

// SlipMargin is how long after a namespace was opted in, or its rules were made, a pod may still
// miss the webhook. Times are whole seconds, and the API server learns of a label a moment later.
const SlipMargin = 2 * time.Second

// SlippedBy returns the PacePolicy that would have held a pod created at that time, or nothing.
func SlippedBy(r *Rules, c Case, created time.Time) string {
	if !r.Judge(c).Hold {
		return ""
	}
	policy := PolicyFor(r, c.Namespace.Labels, c.Pod.Labels)
	if policy == nil || !created.After(policy.created.Add(SlipMargin)) {
		return ""
	}
	for _, budgets := range r.budgetsPerImage(&c.Pod.Spec, c.Namespace.Labels) {
		if slices.ContainsFunc(budgets, func(b *Budget) bool { return created.After(b.created.Add(SlipMargin)) }) {
			return policy.Name
		}
	}
	return ""
}

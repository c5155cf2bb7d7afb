package kube

import (
	"fmt"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
)

// markOldReading marks a quoted account whose last probe result is too old, and removes the forecast that depends on it.
// status must be from [statusOfAccount].
func (q *quoting) markOldReading(a *v1alpha1.QuotedAccount, status *v1alpha1.AccountStatus) {
	i := slices.IndexFunc(q.in.Budgets, func(b v1alpha1.PullBudget) bool {
		return slices.ContainsFunc(b.Status.Accounts, func(a v1alpha1.AccountStatus) bool { return a.Account == status.Account })
	})
	budget := &q.in.Budgets[i]
	if budget.Spec.Settings().Fixed != nil {
		a.ReadAt = time.Time{} // that probe is from before the limit was declared, and no figure depends on it
	}
	if budget.ReadingTooOld(status, q.in.Now) {
		a.ReadingTooOld = true
		a.More = v1alpha1.Forecast{}
	}
}

// holdForProbe reports whether a hold is for a shortage that only an old probe result shows. It then quotes what the
// controller will do: probe first. How long the pods wait after that is not known.
func (q *quoting) holdForProbe(hold *engine.Hold) bool {
	i := slices.IndexFunc(q.quote.Accounts, func(a v1alpha1.QuotedAccount) bool {
		return a.Account == string(hold.Account) && a.ReadingTooOld
	})
	if i < 0 || hold.Reason != core.WaitingForBudget && hold.Reason != core.Reserve {
		return false
	}
	age := q.in.Now.Sub(q.quote.Accounts[i].ReadAt).Round(time.Second)
	q.quote.Reason = string(core.WaitingForReading)
	q.noteUnknown(fmt.Sprintf("the remaining quota of %s: the last probe was %s ago, which is longer than its window. Pace probes again as soon as a pod waits", hold.Account, age))
	return true
}

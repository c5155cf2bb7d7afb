package status

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/wording"
)

// Every release waits for a write of the status, so its list of holds stays small: about 25 KB of single entries, and 64 KB of
// further names, which is 1,600 workloads with names of 40 bytes.
const (
	maxSingleHolds = 100
	maxSharedHolds = 100
	maxNameBytes   = 64 << 10
)

// workloadHold is a hold of pods, with the name of their workload.
type workloadHold struct {
	engine.Hold
	workload string
}

// holdsByBudget returns the holds of pods that each PullBudget lists. The first PullBudget takes those without an account.
func holdsByBudget(cy *Cycle) map[string][]workloadHold {
	byBudget := map[string][]workloadHold{}
	first := cy.firstBudget()
	for _, h := range cy.Decision.Holds {
		g, known := cy.Tracker.Group(h.Group)
		if !known || cy.Tracker.IsNodeGroup(h.Group) {
			continue
		}
		name := cmp.Or(cy.Tracker.BudgetOf(h.Account), first)
		// An owner reference, and so the name of a workload, can have any length.
		byBudget[name] = append(byBudget[name], workloadHold{Hold: h, workload: prose.Cut(g.Workload, maxWorkloadName)})
	}
	return byBudget
}

// maxWorkloadName has capacity for every valid Kind/namespace/name.
const maxWorkloadName = 400

// holdsStatus returns the status for the holds of one PullBudget, or nil if there are none. written is its last status.
func holdsStatus(now time.Time, cy *Cycle, holds []workloadHold, written *v1alpha1.HoldsStatus) *v1alpha1.HoldsStatus {
	if len(holds) == 0 {
		return nil
	}
	single := min(len(holds), maxSingleHolds)
	var entries []v1alpha1.HoldEntry
	for _, h := range holds[:single] {
		entry := sharedEntry([]workloadHold{h})
		entry.Message = currentMessage(cy, h.Hold)
		entries = append(entries, entry)
	}
	entries = append(entries, sharedEntries(holds[single:])...)
	if written != nil && equality.Semantic.DeepEqual(written.Entries, entries) {
		return written
	}
	return &v1alpha1.HoldsStatus{ChangedAt: metav1.NewTime(now), Entries: entries}
}

// currentMessage explains a hold with its figures. It is empty if the explanation quotes an error, which stays in the namespace of the pods.
func currentMessage(cy *Cycle, h engine.Hold) string {
	switch h.Reason {
	case core.BreakerOpen, core.ImageFailing, core.ReleaseRefused:
		return ""
	}
	text := wording.Hold("pod", h, strainCause(cy.Decision, h)) + whyNotPlaced(cy.Tracker, h)
	return prose.Cut(text, maxMessage)
}

// sharedEntries returns one entry for each account and reason. Rare causes get their names first: a reader can then infer that a
// workload which is named nowhere belongs to the entry that lacks names.
func sharedEntries(holds []workloadHold) []v1alpha1.HoldEntry {
	type cause struct {
		account core.AccountID
		reason  core.Reason
	}
	var causes []cause
	byCause := map[cause][]workloadHold{}
	for _, h := range holds {
		c := cause{account: h.Account, reason: h.Reason}
		if byCause[c] == nil {
			causes = append(causes, c)
		}
		byCause[c] = append(byCause[c], h)
	}
	slices.SortStableFunc(causes, func(a, b cause) int { return cmp.Compare(len(byCause[a]), len(byCause[b])) })
	var entries []v1alpha1.HoldEntry
	capacity := maxNameBytes
	for _, c := range causes[max(len(causes)-maxSharedHolds, 0):] {
		entry := sharedEntry(byCause[c])
		named := 0
		for named < len(entry.Workloads) && len(entry.Workloads[named]) <= capacity {
			capacity -= len(entry.Workloads[named])
			named++
		}
		entry.Unnamed = int32(len(entry.Workloads) - named)
		entry.Workloads = entry.Workloads[:named]
		entries = append(entries, entry)
	}
	return entries
}

// sharedEntry sums up holds that have the same account and reason.
func sharedEntry(holds []workloadHold) v1alpha1.HoldEntry {
	entry := v1alpha1.HoldEntry{Reason: string(holds[0].Reason), Account: string(holds[0].Account)}
	var expected quota.Range
	for _, h := range holds {
		entry.Workloads = append(entry.Workloads, h.workload)
		entry.Pods += int32(h.Count)
		expected.From = quota.Earlier(expected.From, h.Expected.From)
		expected.To = quota.Later(expected.To, h.Expected.To)
	}
	entry.Expected = v1alpha1.ForecastOf(expected)
	return entry
}

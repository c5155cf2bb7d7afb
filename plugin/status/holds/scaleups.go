package holds

import (
	"slices"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/wording"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// ScaleUpsOf returns the scale-ups of all PullBudgets: first those that go on, and among them those that need action.
func ScaleUpsOf(budgets []v1alpha1.PullBudget) []view.ScaleUp {
	var records []engine.ScaleUp
	for i := range budgets {
		records = append(records, budgets[i].ScaleUpRecords()...)
	}
	sorted := wording.SortedScaleUps(records)
	slices.SortStableFunc(sorted, func(a, b engine.ScaleUp) int { // a short page must show the pools whose pods wait
		return core.TrueFirst(a.State != engine.ScaleUpFinished, b.State != engine.ScaleUpFinished)
	})
	return lists.Map(sorted, scaleUpView)
}

func scaleUpView(record engine.ScaleUp) view.ScaleUp {
	namespace, workload := ShortOwner(record.Workload)
	return view.ScaleUp{
		Pool:         string(record.Pool),
		Name:         record.Name,
		Account:      string(record.Account),
		State:        string(record.State),
		Since:        record.Since,
		Deadline:     record.Deadline,
		NeedsAction:  wording.ScaleUpProblem(record) != "",
		TimesIgnored: record.TimesIgnored,
		Namespace:    namespace,
		Workload:     workload,
		Waiting:      record.Waiting,
		Marked:       record.Marked,
		Unguarded:    lists.Map(record.Unguarded, unguardedPodsView),
	}
}

func unguardedPodsView(pods engine.UnguardedPods) view.UnguardedPods {
	namespace, workload := ShortOwner(pods.Workload)
	text := wording.Unguarded(pods.Reason)
	return view.UnguardedPods{
		Reason:    string(pods.Reason),
		Pods:      pods.Pods,
		Namespace: namespace,
		Workload:  workload,
		Cause:     text.Cause,
		Advice:    text.Advice,
	}
}

package status

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/wording"
)

// scaleUpsByBudget returns the records that each PullBudget stores.
func scaleUpsByBudget(cy *Cycle) map[string][]engine.ScaleUp {
	byBudget := map[string][]engine.ScaleUp{}
	for _, record := range cy.State.ScaleUps {
		name := cy.Tracker.BudgetOf(record.Account)
		byBudget[name] = append(byBudget[name], record)
	}
	return byBudget
}

// sameScaleUpStates reports whether next differs from what was written only in ways that can wait: in counts, in examples of
// workloads, or in a later deadline, which every new node causes. An earlier deadline cannot wait, or the next leader would keep
// the later one.
func sameScaleUpStates(written, next []v1alpha1.ScaleUpStatus) bool {
	sameReason := func(a, b v1alpha1.UnguardedPods) bool { return a.Reason == b.Reason }
	return slices.EqualFunc(written, next, func(was, is v1alpha1.ScaleUpStatus) bool {
		return is.Pool == was.Pool &&
			is.State == was.State &&
			is.TimesIgnored == was.TimesIgnored &&
			!is.Deadline.Before(was.Deadline) &&
			slices.EqualFunc(is.Unguarded, was.Unguarded, sameReason)
	})
}

// keepScaleUps returns next with the scale-ups of written, and with the condition that describes them.
func keepScaleUps(next, written v1alpha1.PullBudgetStatus) v1alpha1.PullBudgetStatus {
	next.ScaleUps = written.ScaleUps
	if condition := meta.FindStatusCondition(written.Conditions, v1alpha1.ConditionNodesRequested); condition != nil {
		next.Conditions = slices.Clone(next.Conditions)
		meta.SetStatusCondition(&next.Conditions, *condition)
	}
	return next
}

// setNodeRequests has the condition NodesRequested only while there is a scale-up.
func setNodeRequests(next *v1alpha1.PullBudgetStatus, now time.Time, scaleUps []engine.ScaleUp) {
	if len(scaleUps) == 0 {
		meta.RemoveStatusCondition(&next.Conditions, v1alpha1.ConditionNodesRequested)
		return
	}
	setConditions(&next.Conditions, next.ObservedGeneration, now, nodesRequestedCondition(scaleUps))
}

// nodesRequestedCondition describes the pool that most needs attention, and gives the state of the others.
func nodesRequestedCondition(scaleUps []engine.ScaleUp) metav1.Condition {
	scaleUps = wording.SortedScaleUps(scaleUps)
	first := scaleUps[0]
	clock := func(t time.Time) string { return t.UTC().Format("Jan 2 15:04:05 UTC") }
	message := "Pool " + summarizeScaleUp(first) + ": " + wording.ScaleUp(first, clock)
	if len(first.Unguarded) > 0 {
		pods := first.Unguarded[0]
		text := wording.Unguarded(pods.Reason)
		message += fmt.Sprintf(" %s passed unguarded (for example of %s), because %s. %s",
			prose.Plural(pods.Pods, "pod"), prose.Cut(pods.Workload, maxNameInMessage), text.Cause, text.Advice)
	}
	var others []string
	for _, s := range scaleUps[1:] {
		others = append(others, summarizeScaleUp(s))
	}
	if len(others) > 0 {
		message += " Other pools in status.scaleUps: " + prose.Few(others, maxNamed)
	}
	if problem := wording.ScaleUpProblem(first); problem != "" {
		return newCondition(v1alpha1.ConditionNodesRequested, metav1.ConditionFalse, core.Reason(problem), message)
	}
	return newCondition(v1alpha1.ConditionNodesRequested, metav1.ConditionTrue, core.Reason(first.State), message)
}

// maxNameInMessage keeps one long name from pushing the advice out of a message.
const maxNameInMessage = 100

// summarizeScaleUp returns "general (NodesComing, 12 unguarded pods)".
func summarizeScaleUp(s engine.ScaleUp) string {
	name := prose.Cut(cmp.Or(s.Name, "of "+cmp.Or(s.Workload, "unknown name")), maxNameInMessage)
	unguarded := 0
	for _, pods := range s.Unguarded {
		unguarded += pods.Pods
	}
	if unguarded == 0 {
		return fmt.Sprintf("%s (%s)", name, s.State)
	}
	return fmt.Sprintf("%s (%s, %s)", name, s.State, prose.Plural(unguarded, "unguarded pod"))
}

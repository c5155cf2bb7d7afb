package ruleset

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// UnusedFor is how long a PullBudget that Pace made is kept without a pod. A weekly CronJob may miss a run, and still finds
// what was measured of its registry.
const UnusedFor = 14 * 24 * time.Hour

// MayExpire reports whether Pace deletes a PullBudget that no pod uses. It keeps what a person wrote, changed or paused.
func MayExpire(b *v1alpha1.PullBudget) bool {
	return b.Found() && b.Annotations[v1alpha1.AnnotationPaused] == ""
}

// UnusedSince returns since when no pod has used a PullBudget that may expire, by its status. Zero: a pod does, or it never
// expires.
func UnusedSince(b *v1alpha1.PullBudget) time.Time {
	c := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionUnused)
	if c == nil || c.Status != metav1.ConditionTrue || !MayExpire(b) {
		return time.Time{}
	}
	return c.LastTransitionTime.Time
}

// LongestUnused returns the PullBudgets that have an [UnusedSince], the one with the earliest first.
func LongestUnused(budgets []v1alpha1.PullBudget) []v1alpha1.PullBudget {
	unused := slices.DeleteFunc(slices.Clone(budgets), func(b v1alpha1.PullBudget) bool { return UnusedSince(&b).IsZero() })
	slices.SortFunc(unused, func(a, b v1alpha1.PullBudget) int { return UnusedSince(&a).Compare(UnusedSince(&b)) })
	return unused
}

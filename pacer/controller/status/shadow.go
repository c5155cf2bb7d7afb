package status

import (
	"math"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/shadow"
	"github.com/pullpace/pace/pacer/wording"
)

// ShadowHold describes a hold that there would be in mode Enforce.
func ShadowHold(h engine.Hold, workload string, since time.Time) v1alpha1.ShadowHold {
	return v1alpha1.ShadowHold{
		Workload: workload, Pods: int64(h.Count), Reason: string(h.Reason), Since: metav1.NewTime(since.Truncate(time.Second)),
		Message: wording.Hold("pod", h, ""), Expected: v1alpha1.ForecastOf(h.Expected),
	}
}

// ShadowOf returns the status of a PacePolicy for what was counted.
func ShadowOf(t *shadow.Tally) *v1alpha1.ShadowStatus {
	s := &v1alpha1.ShadowStatus{Since: metav1.NewTime(t.Since.Truncate(time.Second)), ShadowCounts: statusOfCounts(t.Total)}
	for _, h := range t.Hours {
		s.Hours = append(s.Hours, v1alpha1.ShadowHour{Start: metav1.NewTime(h.Start), ShadowCounts: statusOfCounts(h.Counts)})
	}
	for _, w := range t.Top(5) {
		s.Workloads = append(s.Workloads, v1alpha1.ShadowWorkload{Workload: w.Name, Pods: w.Pods})
	}
	return s
}

func statusOfCounts(c shadow.Counts) v1alpha1.ShadowCounts {
	return v1alpha1.ShadowCounts{
		Pods: c.Pods, Rollouts: c.Rollouts, HeldForNothing: c.Nothing, Throttled: c.Throttled, Saved: c.Saved,
		Paged: c.Paged, Evicted: c.Evicted, LongestSeconds: int64(c.Longest.Seconds()), LongestWorkload: c.Whose,
	}
}

// TallyOf is the inverse of ShadowOf. Somebody may have edited the status, so negative numbers become 0.
func TallyOf(s *v1alpha1.ShadowStatus) *shadow.Tally {
	var hours []shadow.Hour
	for _, h := range s.Hours {
		hours = append(hours, shadow.Hour{Start: h.Start.Time, Counts: countsOf(h.ShadowCounts)})
	}
	var workloads []shadow.Workload
	for _, w := range s.Workloads {
		workloads = append(workloads, shadow.Workload{Name: w.Workload, Pods: max(0, w.Pods)})
	}
	return shadow.Restore(s.Since.Time, countsOf(s.ShadowCounts), hours, workloads)
}

func countsOf(c v1alpha1.ShadowCounts) shadow.Counts {
	maxSeconds := int64(math.MaxInt64 / int64(time.Second))
	return shadow.Counts{
		Pods: max(0, c.Pods), Rollouts: max(0, c.Rollouts), Nothing: max(0, c.HeldForNothing),
		Throttled: max(0, c.Throttled), Saved: max(0, c.Saved), Paged: max(0, c.Paged), Evicted: max(0, c.Evicted),
		Longest: time.Duration(min(max(0, c.LongestSeconds), maxSeconds)) * time.Second, Whose: c.LongestWorkload,
	}
}

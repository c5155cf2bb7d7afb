package shadow

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestATallyKeepsTheHoursOfADay(t *testing.T) {
	t.Parallel()
	tally := newTally(start)
	// One pod an hour for two days. The pod of hour 7 waits for 7 minutes, and so on.
	for h := range 48 {
		now := start.Add(time.Duration(h)*time.Hour + 30*time.Minute)
		tally.countPod(now, "Deployment/shop/web", h == 0)
		tally.count(now, func(c *Counts) { c.noteLongest(time.Duration(h)*time.Minute, fmt.Sprint("hour ", h)) })
	}
	var want []Hour
	for h := 23; h < 48; h++ { // 24 whole hours, and the one that has begun
		counts := Counts{Pods: 1, Longest: time.Duration(h) * time.Minute, Whose: fmt.Sprint("hour ", h)}
		want = append(want, Hour{Start: start.Add(time.Duration(h) * time.Hour), Counts: counts})
	}
	if diff := cmp.Diff(want, tally.Hours); diff != "" {
		t.Errorf("hours (-want +got):\n%s", diff)
	}
	if want := (Counts{Pods: 48, Rollouts: 1, Longest: 47 * time.Minute, Whose: "hour 47"}); tally.Total != want {
		t.Errorf("total %+v, want %+v", tally.Total, want)
	}
	again := Restore(tally.Since, tally.Total, tally.Hours, tally.Top(maxWorkloads))
	if diff := cmp.Diff(tally, again, cmp.AllowUnexported(Tally{})); diff != "" {
		t.Errorf("after a restart (-before +after):\n%s", diff)
	}
}

func TestTallyKeepsFewWorkloads(t *testing.T) {
	t.Parallel()
	tally := newTally(start)
	for i := range 3 * maxWorkloads {
		tally.countPod(start, fmt.Sprintf("Deployment/shop/once-%03d", i), true)
		tally.countPod(start, "Deployment/shop/often", false)
	}
	if len(tally.workloads) != maxWorkloads {
		t.Errorf("%d workloads are kept, want %d", len(tally.workloads), maxWorkloads)
	}
	if diff := cmp.Diff([]Workload{{"Deployment/shop/often", 3 * maxWorkloads}}, tally.Top(1)); diff != "" {
		t.Errorf("top (-want +got):\n%s", diff)
	}
}

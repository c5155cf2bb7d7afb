package shadow

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

const (
	keptHours    = 25               // a whole day, and the hour that has begun
	maxWorkloads = 64               // how many workloads a tally tells apart
	pageAfter    = 15 * time.Minute // when the usual alert KubePodNotReady fires
)

// Counts say what Pace would have done, and what happened without it.
type Counts struct {
	// Pods and Rollouts would have waited.
	Pods, Rollouts int64
	// Nothing counts the pods that would have waited for nothing: their images were on the node already, or the pulls
	// cost nothing.
	Nothing int64
	// Throttled counts pulls that were refused with 429. Saved counts those of pods that would still have waited.
	Throttled, Saved int64
	// Paged counts the pods that would have waited so long that KubePodNotReady fires.
	Paged int64
	// Evicted counts the pods that would have been evicted while they waited for a registry.
	Evicted int64
	// Longest is the longest wait that there would have been, Whose the workload.
	Longest time.Duration
	Whose   string
}

func (c *Counts) noteLongest(wait time.Duration, workload string) {
	if wait > c.Longest {
		c.Longest, c.Whose = wait, workload
	}
}

// Hour has the counts of the hour that began at Start.
type Hour struct {
	Start time.Time
	Counts
}

// Workload says how many pods of a workload would have waited.
type Workload struct {
	Name string
	Pods int64
}

// Record has the tally of each policy. It outlives a [Shadow].
type Record map[string]*Tally

// Of returns the tally of a policy, and begins one if there is none.
func (r Record) Of(now time.Time, policy string) *Tally {
	if r[policy] == nil {
		r[policy] = newTally(now)
	}
	return r[policy]
}

// Throttled counts a pull that was refused with 429, of a pod under a policy in mode Shadow.
func (r Record) Throttled(now time.Time, policy string) {
	r.Of(now, policy).count(now, func(c *Counts) { c.Throttled++ })
}

// Tally counts for one policy. However long it counts, it stays small.
type Tally struct {
	Since     time.Time // when it began
	Total     Counts
	Hours     []Hour // the last hours that have counts, the oldest first
	workloads map[string]int64
}

func newTally(now time.Time) *Tally { return Restore(now, Counts{}, nil, nil) }

// Restore returns a tally that goes on from the counts before a restart.
func Restore(since time.Time, total Counts, hours []Hour, workloads []Workload) *Tally {
	t := &Tally{Since: since, Total: total, Hours: slices.Clone(hours), workloads: map[string]int64{}}
	slices.SortFunc(t.Hours, func(a, b Hour) int { return a.Start.Compare(b.Start) })
	t.Hours = t.Hours[max(0, len(t.Hours)-keptHours):]
	for _, w := range workloads[:min(len(workloads), maxWorkloads)] {
		t.workloads[w.Name] = w.Pods
	}
	return t
}

// count changes the total and the counts of this hour.
func (t *Tally) count(now time.Time, change func(*Counts)) {
	start := now.Truncate(time.Hour)
	if n := len(t.Hours); n == 0 || t.Hours[n-1].Start.Before(start) {
		t.Hours = append(t.Hours, Hour{Start: start})
		t.Hours = t.Hours[max(0, len(t.Hours)-keptHours):]
	}
	change(&t.Total)
	change(&t.Hours[len(t.Hours)-1].Counts)
}

// countPod counts a pod that would wait. newRollout is set for the first such pod of its rollout.
func (t *Tally) countPod(now time.Time, workload string, newRollout bool) {
	t.count(now, func(c *Counts) {
		c.Pods++
		if newRollout {
			c.Rollouts++
		}
	})
	if _, known := t.workloads[workload]; !known && len(t.workloads) >= maxWorkloads {
		smallest := slices.MinFunc(slices.Sorted(maps.Keys(t.workloads)), func(a, b string) int {
			return cmp.Compare(t.workloads[a], t.workloads[b])
		})
		delete(t.workloads, smallest)
	}
	t.workloads[workload]++
}

// Top returns the n workloads with the most pods that would have waited.
func (t *Tally) Top(n int) []Workload {
	var all []Workload
	for name, pods := range t.workloads {
		all = append(all, Workload{Name: name, Pods: pods})
	}
	slices.SortFunc(all, func(a, b Workload) int { return cmp.Or(cmp.Compare(b.Pods, a.Pods), cmp.Compare(a.Name, b.Name)) })
	return all[:min(n, len(all))]
}

// Package evictions remembers how often the pods of each workload were evicted, and says when
// evictions have to stop. It does not choose pods, and knows nothing of nodes or registries.
package evictions

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

const (
	// Window is how long an eviction counts. No span of that length has more evictions than the limit.
	Window = time.Hour
	// Period is the resolution of the history. An eviction counts as if it came at the end of its period.
	Period = 5 * time.Minute
	// maxWorkloads bounds the history, which has to fit into one object of the API server.
	maxWorkloads = 2000
)

// limit returns how many evictions a workload with that many pods may have. That lets each pod retry its pull once, and move
// to its image once. The smallest workloads get a few more, because a single successor that misses the webhook would use up theirs.
func limit(pods int) int { return max(2*pods, 6) }

// Record is what is remembered of one workload.
type Record struct {
	Workload string `json:"workload"`
	// Account pays for an image of the workload. It tells callers where to store the record.
	Account core.AccountID `json:"account,omitempty"`
	// Count is how many pods were asked to leave between First and Last.
	Count int       `json:"count"`
	First time.Time `json:"first"`
	Last  time.Time `json:"last"`
	// Earlier has how many of them were asked in each period before that of Last, the latest period first.
	Earlier [Window / Period]int `json:"earlier,omitzero"`
	// Pods is the largest size of the workload in that time. Evicted pods are missing for a while, which must not lower the limit.
	Pods int `json:"pods"`
}

func (r Record) expired(now time.Time) bool { return now.Sub(r.Last) >= Window }

// endOfEarlier returns when the period of Earlier[i] ended.
func (r Record) endOfEarlier(i int) time.Time {
	return r.Last.Truncate(Period).Add(-time.Duration(i) * Period)
}

// at returns the record without the requests that no longer count.
func (r Record) at(now time.Time) Record {
	if r.expired(now) {
		return Record{Workload: r.Workload, First: now, Last: now}
	}
	for i, count := range slices.Backward(r.Earlier[:]) {
		if count == 0 {
			continue
		}
		if end := r.endOfEarlier(i); now.Sub(end) >= Window {
			r.Count -= count
			r.Earlier[i] = 0
			r.First = end
		}
	}
	return r
}

// nextExpiry returns when the oldest requests stop counting.
func (r Record) nextExpiry() time.Time {
	for i, count := range slices.Backward(r.Earlier[:]) {
		if count > 0 {
			return r.endOfEarlier(i).Add(Window)
		}
	}
	return r.Last.Add(Window)
}

// withLast returns the record with a later Last, and the requests so far in the periods before it.
//
// Example: 2 pods were asked at 10:01, and 3 at 10:07. At 10:16, Earlier is 0, 3, 2.
func (r Record) withLast(now time.Time) Record {
	shift := periodsBetween(r.Last, now)
	if shift > 0 {
		latest := r.Count
		for _, count := range r.Earlier {
			latest -= count
		}
		counts := slices.Concat(make([]int, shift-1), []int{latest}, r.Earlier[:])
		copy(r.Earlier[:], counts)
	}
	r.Last = now
	return r
}

func periodsBetween(earlier, later time.Time) int {
	return int(later.Truncate(Period).Sub(earlier.Truncate(Period)) / Period)
}

// History has the records by workload.
type History map[string]Record

// Request is the eviction of one pod.
type Request struct {
	Workload string
	Account  core.AccountID
	Pods     int // the size of the workload
	// Earlier is when the eviction of the same pod was last requested. A pod leaves only once, so it counts once.
	Earlier time.Time
}

// counts reports whether a request adds to the count of a record.
func (q Request) counts(r Record) bool { return q.Earlier.Before(r.First) }

// Note counts a request. It counts even if it fails, because the API server may carry out a request that has timed out.
func (h History) Note(now time.Time, q Request) {
	r := h[q.Workload].at(now).withLast(now)
	switch i := periodsBetween(q.Earlier, now) - 1; {
	case q.counts(r):
		r.Count++
	case i >= 0 && i < len(r.Earlier) && r.Earlier[i] > 0:
		r.Earlier[i]-- // the pod is still there, so its hour begins now
	}
	r.Workload = q.Workload
	r.Account = q.Account
	r.Pods = max(r.Pods, q.Pods)
	h[q.Workload] = r
}

// LimitedUntil returns when a request will be within the limit, or zero if it is now. planned are the workloads of requests that
// were allowed and are not noted yet.
func (h History) LimitedUntil(now time.Time, q Request, planned []string) time.Time {
	r, known := h[q.Workload]
	if !known && len(h)+len(planned) >= maxWorkloads {
		return now.Truncate(Window).Add(Window) // an eviction that is not remembered would not be bounded
	}
	r = r.at(now)
	for _, workload := range planned {
		if workload == q.Workload {
			r.Count++
		}
	}
	if q.counts(r) && r.Count >= limit(max(r.Pods, q.Pods)) {
		return r.nextExpiry()
	}
	return time.Time{}
}

// Prune drops the records that stop no eviction any more.
func (h History) Prune(now time.Time) {
	maps.DeleteFunc(h, func(_ string, r Record) bool { return r.expired(now) })
}

// Sorted returns the records by workload.
func (h History) Sorted() []Record {
	return slices.SortedFunc(maps.Values(h), func(a, b Record) int { return cmp.Compare(a.Workload, b.Workload) })
}

package quota

import (
	"cmp"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// A ledger keeps at most maxWorkloads apart. People are told of those that spent most: maxNamed of them for a window,
// maxNamedOfDay for a day. The others are summed up without a name.
const (
	maxWorkloads  = 256
	maxNamed      = 32
	maxNamedOfDay = 10
)

// Use is what the pulls of one workload took in the window.
type Use struct {
	// Workload is "Kind/namespace/name". Empty: the sum of all that are not named.
	Workload string     `json:"workload,omitempty"`
	Units    core.Units `json:"units"`
	Again    core.Units `json:"again,omitempty"` // the part for images that the node already had
	Last     time.Time  `json:"last"`            // the end of the span of time in which it spent last
}

// Day is who spent what in the last 24 hours, hour by hour, the last hour first.
type Day struct {
	End    time.Time    `json:"end,omitzero"`     // when the last hour ends
	Others []core.Units `json:"others,omitempty"` // what users outside this cluster spent
	Users  []DayUse     `json:"users,omitempty"`  // who spent most comes first; the one without a name is the sum of the rest
}

// DayUse is what the pulls of one workload took in the last 24 hours.
type DayUse struct {
	Workload string       `json:"workload,omitempty"`
	Hours    []core.Units `json:"hours"`
	Again    []core.Units `json:"again,omitempty"` // the part for images that the node already had
}

// record is which workload spent what, in the window and in the last day. It is only reported, and no decision depends
// on it.
type record struct{ window, day byWorkload }

func newRecord() record { return record{byWorkload{}, byWorkload{}} }

// add notes units of a workload. In the window they go to the bucket with that end, and buckets that ended at edge or
// earlier are forgotten.
func (r record) add(now, end, edge time.Time, workload string, units core.Units) {
	r.window.add(end, edge, workload, units)
	r.day.add(hourEnd(now), dayBefore(now), workload, units)
}

func (r record) takeBack(workload string, units core.Units) {
	r.window.takeBack(workload, units)
	r.day.takeBack(workload, units)
}

// byWorkload is what each workload spent. The empty name is for those that have lost theirs.
type byWorkload map[string]buckets

func (w byWorkload) add(end, edge time.Time, workload string, units core.Units) {
	if _, known := w[workload]; !known && len(w) >= maxWorkloads {
		w.forgetSome(edge)
	}
	spent := w[workload].after(edge)
	spent.add(end, units)
	w[workload] = spent
}

// forgetSome forgets workloads that spent nothing after edge. If all did, the quarter that spent least lose their names: making capacity for
// only one would look at all for each pull of a large release.
func (w byWorkload) forgetSome(edge time.Time) {
	var named []workloadUse
	for workload, all := range w {
		spent := all.after(edge)
		if len(spent) == 0 {
			delete(w, workload)
			continue
		}
		w[workload] = spent
		if workload != "" {
			named = append(named, workloadUse{workload, spent.sum(), spent})
		}
	}
	if len(w) < maxWorkloads {
		return
	}
	slices.SortFunc(named, largerFirst)
	var unnamed buckets
	for _, least := range named[len(named)*3/4:] {
		unnamed = unnamed.merged(least.spent)
		delete(w, least.workload)
	}
	w[""] = w[""].merged(unnamed)
}

func (w byWorkload) takeBack(workload string, units core.Units) {
	if _, known := w[workload]; !known {
		workload = ""
	}
	spent := w[workload]
	for ; units > 0 && len(spent) > 0; spent = spent[:len(spent)-1] {
		last := &spent[len(spent)-1]
		if last.Units > units {
			last.Units -= units
			break
		}
		units -= last.Units
	}
	w[workload] = spent
}

// workloadUse is what one workload spent.
type workloadUse struct {
	workload string
	units    core.Units
	spent    buckets
}

// largestFirst returns the workloads that spent something after edge. The one without a name comes last.
func (w byWorkload) largestFirst(edge time.Time) []workloadUse {
	all := make([]workloadUse, 0, len(w))
	for workload, spent := range w {
		spent = spent.after(edge)
		if len(spent) > 0 {
			all = append(all, workloadUse{workload, spent.sum(), spent})
		}
	}
	slices.SortFunc(all, largerFirst)
	return all
}

func largerFirst(a, b workloadUse) int {
	namedFirst := cmp.Compare(min(len(b.workload), 1), min(len(a.workload), 1))
	return cmp.Or(namedFirst, cmp.Compare(b.units, a.units), cmp.Compare(a.workload, b.workload))
}

// addHours adds what was spent to sums by the hour. The first sum is for the hour that ends at end.
func addHours(sums []core.Units, end time.Time, spent buckets) []core.Units {
	for _, s := range spent {
		i := max(0, int(end.Sub(s.End)/time.Hour))
		for len(sums) <= i {
			sums = append(sums, 0)
		}
		sums[i] += s.Units
	}
	return sums
}

package scenario

import (
	"slices"
	"time"
)

// mostSteps is into how many entries a change of size is divided at most, and mostEntries how many entries a timeline may have.
const (
	mostSteps   = 60
	mostEntries = 50_000
)

// spreadTimeline writes out the entries that have a duration. order has the indexes of the timeline by time.
func (d *decoder) spreadTimeline(order []int) {
	spread := map[string][]int{} // the entries with a duration, by the entry of the file that they are copies of
	count := 0
	for i, e := range d.Timeline {
		if e.Over > 0 {
			inFile, _ := d.pathInFile(itemPath("spec.timeline", i))
			spread[inFile] = append(spread[inFile], i)
			count++
		}
	}
	if count == 0 {
		return
	}
	steps := min(mostSteps, 1+(mostEntries-len(d.Timeline))/count)
	replicas := map[string]int{}
	for _, w := range d.Workloads {
		replicas[w.Name] = w.Replicas
	}
	busyUntil := map[string]time.Duration{} // by workload
	written := make([][]Entry, len(d.Timeline))
	for _, i := range order {
		e, path := d.Timeline[i], itemPath("spec.timeline", i)
		if name := e.workload(); name != "" {
			d.require(e.At >= busyUntil[name], path+".at", "is %v, but an earlier entry changes that workload until %v", e.At, busyUntil[name])
			busyUntil[name] = e.At + e.Over
		}
		d.require(e.Over == 0 || e.At+e.Over <= d.Horizon, path+".over", "ends at %v, want at most %v, when the run ends", e.At+e.Over, d.Horizon)
		switch inFile, _ := d.pathInFile(path); {
		case e.Over == 0:
			written[i] = []Entry{e}
		case e.Scale != nil:
			from := replicas[e.Scale.Workload]
			written[i] = inSteps(e, e.Scale.Replicas-from, steps, func(_, done int) Entry {
				return Entry{Scale: &Scale{Workload: e.Scale.Workload, Replicas: from + done}}
			})
		case e.AddNodes != nil:
			written[i] = inSteps(e, e.AddNodes.Count, steps, func(part, _ int) Entry {
				return Entry{AddNodes: &AddNodes{Pool: e.AddNodes.Pool, Count: part}}
			})
		case e.RemoveNodes != nil:
			written[i] = inSteps(e, e.RemoveNodes.Count, steps, func(part, _ int) Entry {
				return Entry{RemoveNodes: &RemoveNodes{Pool: e.RemoveNodes.Pool, Count: part}}
			})
		case e.ReplaceNodes != nil:
			d.require(false, path+".over", "is not a field of replaceNodes: set its step and every")
		default:
			copies := spread[inFile]
			d.require(len(copies) > 1, path+".over", "needs a workload with a count, whose members then begin one after the other")
			e.At, e.Over = e.timeOf(i-copies[0], len(copies)), 0
			written[i] = []Entry{e}
		}
		if e.Scale != nil {
			replicas[e.Scale.Workload] = e.Scale.Replicas
		}
	}
	d.Timeline = slices.Concat(written...)
}

// inSteps divides a change evenly over the duration of an entry. step gets its part of the change, and how much is done with it.
func inSteps(e Entry, change, most int, step func(part, done int) Entry) (entries []Entry) {
	steps := max(1, min(most, max(change, -change)))
	for i := range steps {
		done := change * (i + 1) / steps
		next := step(done-change*i/steps, done)
		next.At = e.timeOf(i, steps)
		entries = append(entries, next)
	}
	return entries
}

// timeOf returns when one of some steps happens. The first is at the beginning of the entry's duration, and the last at its end.
func (e Entry) timeOf(step, steps int) time.Duration {
	return e.At + time.Duration(float64(e.Over)*float64(step)/float64(max(steps-1, 1))).Round(time.Millisecond)
}

// workload returns the name of the workload that an entry changes, or nothing.
func (e Entry) workload() string {
	switch {
	case e.Scale != nil:
		return e.Scale.Workload
	case e.SetImage != nil:
		return e.SetImage.Workload
	case e.Rollback != nil:
		return e.Rollback.Workload
	}
	return ""
}

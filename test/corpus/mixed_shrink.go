package main

import (
	"context"
	"iter"
	"slices"

	"github.com/pullpace/pace/simulate/scenario"
)

// feature is a part of Pace, and the field of the PacePolicy that turns it off.
type feature struct {
	name  string
	field string
	off   string
}

func features() []feature {
	return []feature{
		{name: "packing", field: "placement.follow", off: "Never"},
		{name: "the guard", field: "placement.newNodes", off: "Never"},
		{name: "pulling first", field: "pullFirst.rollouts", off: "Never"},
	}
}

// shrink drops one pool, workload, event or optional field of a day after the other, and keeps each change after which the day still
// has what keeps looks for. It returns a day from which nothing more can be dropped.
func shrink(d *mixedDay, keeps func(*mixedDay) bool) *mixedDay {
	for changed := true; changed; {
		changed = false
		for tried := 0; ; {
			smaller := slices.Collect(d.smallerDays())
			i := slices.IndexFunc(smaller[min(tried, len(smaller)):], keeps)
			if i < 0 {
				break
			}
			tried += i // those before it have just failed, and get another try in the next round
			d = smaller[tried]
			changed = true
		}
	}
	return d
}

// smallerDays yields the days that lack one thing, the largest things first.
func (d *mixedDay) smallerDays() iter.Seq[*mixedDay] {
	var changes []func(*mixedDay)
	for _, pool := range d.pools {
		changes = append(changes, func(day *mixedDay) { day.dropPool(pool.name) })
	}
	for _, w := range d.workloads {
		changes = append(changes, func(day *mixedDay) { day.dropWorkload(w.name) })
	}
	for i := range d.timeline {
		changes = append(changes, func(day *mixedDay) { day.timeline = without(day.timeline, i) })
	}
	for i, w := range d.workloads {
		for k := range w.options {
			changes = append(changes, func(day *mixedDay) { day.workloads[i].options = without(w.options, k) })
		}
		if len(w.images) > 1 {
			changes = append(changes, func(day *mixedDay) { day.workloads[i].images = w.images[:1] })
		}
		if w.localStorage {
			changes = append(changes, func(day *mixedDay) { day.workloads[i].localStorage = false })
		}
	}
	for i, pool := range d.pools {
		for k := range pool.options {
			changes = append(changes, func(day *mixedDay) { day.pools[i].options = without(pool.options, k) })
		}
		if len(pool.daemonSets) > 0 {
			changes = append(changes, func(day *mixedDay) { day.pools[i].daemonSets = pool.daemonSets[1:] })
		}
	}
	return func(yield func(*mixedDay) bool) {
		for _, change := range changes {
			day := *d
			day.pools = slices.Clone(d.pools)
			day.workloads = slices.Clone(d.workloads)
			day.timeline = slices.Clone(d.timeline)
			change(&day)
			if len(day.workloads) > 0 && len(day.timeline) > 0 && !yield(&day) {
				return
			}
		}
	}
}

func without[Item any](items []Item, i int) []Item { return slices.Concat(items[:i], items[i+1:]) }

func (d *mixedDay) dropPool(name string) {
	for _, w := range slices.Clone(d.workloads) {
		if w.pool == name {
			d.dropWorkload(w.name)
		}
	}
	d.pools = slices.DeleteFunc(d.pools, func(pool mixedPool) bool { return pool.name == name })
	d.dropEvents(name)
}

func (d *mixedDay) dropWorkload(name string) {
	d.workloads = slices.DeleteFunc(d.workloads, func(w mixedWorkload) bool { return w.name == name })
	d.dropEvents(name)
}

func (d *mixedDay) dropEvents(target string) {
	d.timeline = slices.DeleteFunc(d.timeline, func(e mixedEvent) bool { return e.target == target })
}

// smallDay is a harmful day that has lost all that its harm does not need.
type smallDay struct {
	result    mixedResult
	workloads int
	events    int
	// needs names the features of which each, turned off, ends the harm.
	needs []string
}

// shrinkHarmful makes a harmful day small. Its quota shrinks with its demand.
func shrinkHarmful(ctx context.Context, harmful mixedResult, policy string) (smallDay, error) {
	showsSameHarm := func(harms []harm) bool {
		return slices.ContainsFunc(harms, func(h harm) bool { return slices.Contains(harmful.harms, h) })
	}
	small := smallDay{result: harmful}
	day := shrink(newMixedDay(harmful.seed), func(d *mixedDay) bool {
		r, err := compareMixed(ctx, d, policy, 1)
		if err != nil || !showsSameHarm(r.harms) { // a day without its autoscaler may be invalid
			return false
		}
		small.result = r
		return true
	})
	small.workloads = len(day.workloads)
	small.events = len(day.timeline)
	for _, f := range features() {
		_, harms, err := findHarms(small.result.player(ctx, f.edit()))
		if err != nil {
			return smallDay{}, err
		}
		if !showsSameHarm(harms) {
			small.needs = append(small.needs, f.name)
		}
	}
	return small, nil
}

// edit turns the feature off in the scenario of a mixed day.
func (f feature) edit() scenario.Edit {
	return scenario.Edit{Path: "policies[pace].pace.policy." + f.field, Value: f.off}
}

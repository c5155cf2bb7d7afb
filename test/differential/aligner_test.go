package differential

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
)

// aligner gives the tracker's events the simulator's values where an accepted difference would change decisions. Without that,
// the two engines would part early in a run, and the accepted difference would hide all others.
type aligner struct {
	simulated *view
	tracked   *view
	// These are as the twin's engine knows them.
	pods   map[core.PodID]engine.Pod
	groups map[core.GroupID]engine.Group
}

// align returns the events of a cycle without the mismatches. The events of pods keep the tracker's order.
func (a *aligner) align(events []engine.Event, mismatches []mismatch) []engine.Event {
	pods := withSimulatedValues("Pod", a.tracked.pods, mismatches)
	groups := a.groupsOf(pods, withSimulatedValues("Group", a.tracked.groups, mismatches))
	failures := withSimulatedValues("PullFailed", a.tracked.failures, mismatches)
	var out []engine.Event
	for _, id := range changedKeys(a.groups, groups) {
		out = append(out, engine.Event{Group: new(groups[id])})
	}
	told := map[core.PodID]bool{}
	for _, e := range events {
		switch {
		case e.Group != nil, e.GroupGone != "":
		case e.Failed != nil:
			out = append(out, engine.Event{Failed: new(failures[failureKey(e.Failed)])})
		case e.Pod != nil:
			out = append(out, engine.Event{Pod: new(pods[e.Pod.ID])})
			told[e.Pod.ID] = true
		default:
			out = append(out, e)
		}
	}
	for _, id := range changedKeys(a.pods, pods) {
		if !told[id] {
			out = append(out, engine.Event{Pod: new(pods[id])})
		}
	}
	for _, id := range slices.Sorted(maps.Keys(a.groups)) {
		if _, stays := groups[id]; !stays {
			out = append(out, engine.Event{GroupGone: id})
		}
	}
	a.pods = pods
	a.groups = groups
	return append(out, a.unseenFailures(mismatches)...)
}

// groupsOf returns the groups of some pods. It takes those that the tracker lacks from the simulator.
func (a *aligner) groupsOf(pods map[core.PodID]engine.Pod, tracked map[core.GroupID]engine.Group) map[core.GroupID]engine.Group {
	groups := map[core.GroupID]engine.Group{}
	for id, p := range pods {
		if a.tracked.pods[id].Group == p.Group {
			groups[p.Group] = tracked[p.Group]
		}
	}
	for _, p := range pods {
		if _, found := groups[p.Group]; !found {
			groups[p.Group] = a.simulated.groups[p.Group]
		}
	}
	return groups
}

// unseenFailures returns the simulator's events for the failed pulls that the tracker has not reported.
func (a *aligner) unseenFailures(mismatches []mismatch) (events []engine.Event) {
	for _, m := range mismatches {
		if failure, found := a.simulated.failures[m.subject]; found && m.field == "PullFailed" {
			events = append(events, engine.Event{Failed: &failure})
		}
	}
	return events
}

// withSimulatedValues returns a copy of the tracker's things of a kind, without the mismatches in their fields.
func withSimulatedValues[K ~string, V any](kind string, tracked map[K]V, mismatches []mismatch) map[K]V {
	out := maps.Clone(tracked)
	for _, m := range mismatches {
		path, ofKind := strings.CutPrefix(m.field, kind+".")
		if !ofKind {
			continue
		}
		thing := out[K(m.subject)]
		field := reflect.ValueOf(&thing).Elem()
		for name := range strings.SplitSeq(path, ".") {
			field = field.FieldByName(name)
		}
		field.Set(reflect.ValueOf(m.simulated))
		out[K(m.subject)] = thing
	}
	return out
}

// changedKeys returns the sorted keys of the things that are new or have changed.
func changedKeys[K ~string, V any](before, after map[K]V) []K {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(after)), func(key K) bool { return reflect.DeepEqual(before[key], after[key]) })
}

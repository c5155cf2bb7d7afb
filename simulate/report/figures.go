package report

import (
	"maps"
	"math"
	"reflect"
	"slices"
	"strings"
)

// figureID names one number in the result of a policy.
type figureID struct {
	path    string // in the JSON of Policy, such as workloads[].restarts
	subject string // the workload or cluster; empty for the whole run
	runs    string // which of several replications it is from; empty for replication 0
}

const inMedianRun = "in the median run"

// figure is one number in the result of a policy. A time that was never reached is +Inf.
type figure struct {
	id    figureID
	value float64
}

// figures returns every number in the JSON of a policy, except the neutral ones. It finds them by reflection, so that a
// field which is added later is compared too.
func (p Policy) figures() []figure {
	spread := p.Spread
	p.Spread = nil
	all := appendFigures(nil, figureID{}, reflect.ValueOf(p))
	for _, path := range slices.Sorted(maps.Keys(spread)) {
		all = appendFigures(all, figureID{path: path, runs: inMedianRun}, reflect.ValueOf(spread[path].P50))
		all = appendFigures(all, figureID{path: path, runs: "at most, over all runs"}, reflect.ValueOf(spread[path].Max))
		all = appendFigures(all, figureID{path: path, runs: "at least, over all runs"}, reflect.ValueOf(spread[path].Min))
	}
	return all
}

func appendFigures(all []figure, id figureID, v reflect.Value) []figure {
	if isNeutral(id.path) {
		return all
	}
	switch {
	case v.CanFloat():
		return append(all, figure{id, v.Float()})
	case v.CanInt():
		return append(all, figure{id, float64(v.Int())})
	case v.CanUint():
		return append(all, figure{id, float64(v.Uint())})
	case v.Type() == reflect.TypeFor[*float64]() && v.IsNil():
		return append(all, figure{id, math.Inf(1)})
	case v.Kind() == reflect.Pointer && !v.IsNil():
		return appendFigures(all, id, v.Elem())
	case v.Kind() == reflect.Struct:
		return appendFields(all, id, v)
	case v.Kind() == reflect.Slice:
		id.path += "[]"
		for i := range v.Len() {
			all = appendFigures(all, id, v.Index(i))
		}
	case v.Kind() == reflect.Map:
		keys := v.MapKeys()
		slices.SortFunc(keys, func(a, b reflect.Value) int { return strings.Compare(a.String(), b.String()) })
		for _, key := range keys {
			id.subject = key.String()
			all = appendFigures(all, id, v.MapIndex(key))
		}
	}
	return all
}

func appendFields(all []figure, id figureID, v reflect.Value) []figure {
	if name := v.FieldByName("Name"); name.IsValid() && id.path != "" {
		id.subject = name.String()
	}
	for i := range v.NumField() {
		name, _, _ := strings.Cut(v.Type().Field(i).Tag.Get("json"), ",")
		if name == "-" {
			continue
		}
		field := id
		field.path = strings.TrimPrefix(id.path+"."+name, ".")
		all = appendFigures(all, field, v.Field(i))
	}
	return all
}

// isNeutral reports whether a figure, or a group of figures, is neither good nor bad.
func isNeutral(path string) bool {
	switch path {
	case "events": // the work of the simulator
	case "bound", "bound.seconds", "bound.withReserveSeconds", "ratioToBound": // they follow from the pulls of the run
	case "firstPullStartSeconds", "lastPullStartSeconds", "clusters[].lastPullStartSeconds": // if a pod waits for a pull, its wait is compared
	case "heldNeverCharged", "steps": // holds and gates are what pacing does, and their cost is in the waits
	case "evictions", "workloads[].evictions": // that of a Ready pod is a restart, and that of another pod shows in the waits
	case "concentration", "crowdedSeconds": // they repeat the figure of one workload
	case "longestWait": // it repeats podReadySeconds.max
	case "workloads[].lowestReadyPods", "workloads[].lowestReadyOf": // their ratio is lowestAvailability
	default:
		return false
	}
	return true
}

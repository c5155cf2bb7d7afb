package differential

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
)

// view is the last event about each thing. The engine goes by that alone, so one side may repeat an event that the other omits.
type view struct {
	accounts map[core.AccountID]engine.Account
	nodes    map[core.NodeID]engine.Node
	spares   map[core.NodeID]engine.Spare
	pools    map[core.PoolID]engine.Pool
	groups   map[core.GroupID]engine.Group
	pods     map[core.PodID]engine.Pod
	// failures has those since the last comparison, by pod and image.
	failures map[string]engine.PullFailed
	// pulls has the Events about pulls since the last comparison.
	pulls   map[string]engine.PullSeen
	changed bool // since the last comparison
}

func newView() *view {
	return &view{
		accounts: map[core.AccountID]engine.Account{},
		nodes:    map[core.NodeID]engine.Node{},
		spares:   map[core.NodeID]engine.Spare{},
		pools:    map[core.PoolID]engine.Pool{},
		groups:   map[core.GroupID]engine.Group{},
		pods:     map[core.PodID]engine.Pod{},
		failures: map[string]engine.PullFailed{},
		pulls:    map[string]engine.PullSeen{},
	}
}

// observe takes in an event. It returns false if the view has no place for events of that kind.
func (v *view) observe(e engine.Event) bool {
	v.changed = true
	switch {
	case e.Account != nil:
		v.accounts[e.Account.ID] = *e.Account
	case e.Node != nil:
		v.nodes[e.Node.ID] = *e.Node
	case e.NodeGone != "":
		delete(v.nodes, e.NodeGone)
		delete(v.spares, e.NodeGone)
	case e.Spare != nil:
		v.spares[e.Spare.Node] = *e.Spare
	case e.Pool != nil:
		v.pools[e.Pool.ID] = *e.Pool
	case e.PoolGone != "":
		delete(v.pools, e.PoolGone)
	case e.Group != nil:
		v.groups[e.Group.ID] = *e.Group
	case e.GroupGone != "":
		delete(v.groups, e.GroupGone)
	case e.Pod != nil:
		v.pods[e.Pod.ID] = *e.Pod
	case e.PodGone != "":
		delete(v.pods, e.PodGone)
	case e.Failed != nil:
		v.failures[failureKey(e.Failed)] = *e.Failed
	case e.Pull != nil:
		v.pulls[pullKey(e.Pull)] = *e.Pull
	default:
		return false
	}
	return true
}

func failureKey(f *engine.PullFailed) string { return string(f.Pod) + " " + string(f.Image) }

func pullKey(p *engine.PullSeen) string {
	return fmt.Sprintf("%s %s ended=%v", p.Pod, p.Image, p.Ended)
}

// mismatch is a field in which the two sides differ.
type mismatch struct {
	// field is a path such as Group.Owner.Gated. A type alone says that only one side knows the subject, and the values then
	// tell which.
	field     string
	subject   string // the name of the pod, group, node or account
	simulated any
	tracked   any
}

// compareViews returns what has to be explained. It compares groups and pools by way of their pods.
func compareViews(simulated, tracked *view) []mismatch {
	found := slices.Concat(
		compareAll("Account", simulated.accounts, tracked.accounts),
		compareAll("Node", simulated.nodes, tracked.nodes),
		compareAll("Spare", simulated.spares, tracked.spares),
		compareAll("Pod", simulated.pods, tracked.pods),
		compareAll("PullFailed", simulated.failures, tracked.failures),
		compareAll("PullSeen", simulated.pulls, tracked.pulls),
	)
	compared := map[core.GroupID]bool{}
	for _, id := range slices.Sorted(maps.Keys(simulated.pods)) {
		group := simulated.pods[id].Group
		if compared[group] || group != tracked.pods[id].Group {
			continue
		}
		compared[group] = true
		a := simulated.groups[group]
		b := tracked.groups[group]
		poolA := simulated.pools[a.Pool]
		poolB := tracked.pools[b.Pool]
		found = append(found, compareFields("Group", string(group), reflect.ValueOf(a), reflect.ValueOf(b))...)
		found = append(found, compareFields("Pool", string(group), reflect.ValueOf(poolA), reflect.ValueOf(poolB))...)
	}
	return found
}

func compareAll[K ~string, V any](kind string, simulated, tracked map[K]V) (found []mismatch) {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(simulated)), maps.Keys(tracked))
	slices.Sort(keys)
	for _, key := range slices.Compact(keys) {
		a, inSimulated := simulated[key]
		b, inTracked := tracked[key]
		if inSimulated != inTracked {
			found = append(found, mismatch{field: kind, subject: string(key), simulated: inSimulated, tracked: inTracked})
			continue
		}
		found = append(found, compareFields(kind, string(key), reflect.ValueOf(a), reflect.ValueOf(b))...)
	}
	return found
}

// compareFields uses reflection, so a field that is added to an event is compared without a change here.
func compareFields(path, subject string, simulated, tracked reflect.Value) (found []mismatch) {
	if simulated.Kind() == reflect.Pointer && !simulated.IsNil() && !tracked.IsNil() {
		return compareFields(path, subject, simulated.Elem(), tracked.Elem())
	}
	if simulated.Kind() == reflect.Struct && simulated.Type() != reflect.TypeFor[time.Time]() {
		for i := range simulated.NumField() {
			if a, b := simulated.Field(i), tracked.Field(i); !a.IsZero() || !b.IsZero() {
				found = append(found, compareFields(path+"."+simulated.Type().Field(i).Name, subject, a, b)...)
			}
		}
		return found
	}
	if isSame(simulated.Interface(), tracked.Interface()) {
		return nil
	}
	return []mismatch{{field: path, subject: subject, simulated: simulated.Interface(), tracked: tracked.Interface()}}
}

func isSame(a, b any) bool {
	switch a := a.(type) {
	case time.Time:
		return a.Equal(b.(time.Time))
	case []core.Image: // the engine reads these lists as sets
		return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b.([]core.Image))))
	case []core.NodeID:
		return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b.([]core.NodeID))))
	}
	return reflect.DeepEqual(a, b)
}

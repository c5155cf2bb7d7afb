package differential

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/simulate/model"
)

// The tracker's events get the simulator's names. Otherwise they could not be compared, and the two engines would break ties
// differently.

const imageTag = ":1"

func nodeName(id model.NodeID) string { return fmt.Sprintf("node-%06d", id) }

// claimName returns the name of a NodeClaim. The simulator calls its node "claim-" and that name.
func claimName(pool model.PoolID, number int) string { return fmt.Sprintf("%03d-%06d", pool, number) }

func podName(id model.PodID) string { return fmt.Sprintf("pod-%08d", id) }

func templateHash(revision int32) string { return strconv.Itoa(int(revision)) }

// podNumber returns the number of a workload's pod. It returns false for the stand-in of a pre-pull.
func podNumber(name core.PodID) (model.PodID, bool) {
	number, err := strconv.Atoi(strings.TrimPrefix(string(name), "pod-"))
	return model.PodID(number), err == nil
}

func nodeNumber(name core.NodeID) model.NodeID {
	number, _ := strconv.Atoi(strings.TrimPrefix(string(name), "node-")) // all nodes have such names
	return model.NodeID(number)
}

// names has the simulator's name for each of the tracker's groups and pools.
type names struct {
	groups map[core.GroupID]core.GroupID
	pools  map[core.PoolID]core.PoolID
	// poolOf has the simulator's pool for each workload.
	poolOf map[string]core.PoolID
}

func newNames() names {
	return names{groups: map[core.GroupID]core.GroupID{}, pools: map[core.PoolID]core.PoolID{}, poolOf: map[string]core.PoolID{}}
}

// learnPools finds the names of the pools in some events of the tracker. A pool is announced before the group that tells its name.
func (n names) learnPools(events []engine.Event) {
	for _, e := range events {
		if e.Group != nil {
			n.pools[e.Group.Pool] = n.poolOf[e.Group.Workload]
		}
	}
}

// translate returns a copy of a tracker's event with the simulator's names.
func (n names) translate(event engine.Event) engine.Event {
	if event.Group != nil {
		g := *event.Group
		if g.Revision == "" { // a Job has no hash
			g.Revision = templateHash(0)
		}
		n.groups[g.ID] = core.GroupID(g.Workload + "/" + g.Revision + string(g.Lane))
		event.Group = &g
	}
	return copyEvent(event, n.rename)
}

func (n names) rename(value any) any {
	switch name := value.(type) {
	case core.PodID: // namespace/name/UID
		return name[strings.LastIndex(string(name), "/")+1:]
	case core.GroupID:
		return n.groups[name]
	case core.PoolID:
		return n.pools[name]
	case core.NodeID:
		return core.NodeID(strings.Replace(string(name), "claim/", "claim-", 1))
	case core.Image:
		return core.Image(strings.TrimSuffix(string(name), imageTag))
	}
	return value
}

// cloneEvent returns a copy of an event that shares no memory with it.
func cloneEvent(event engine.Event) engine.Event {
	return copyEvent(event, func(value any) any { return value })
}

// copyEvent copies an event, and maps each string in it. It uses reflection so that it covers fields that are added later.
func copyEvent(event engine.Event, mapString func(any) any) engine.Event {
	detach(reflect.ValueOf(&event).Elem(), mapString)
	return event
}

// detach replaces all that a value points to with copies.
func detach(v reflect.Value, mapString func(any) any) {
	if !v.CanSet() || v.IsZero() {
		return
	}
	switch v.Kind() {
	case reflect.String:
		v.Set(reflect.ValueOf(mapString(v.Interface())))
	case reflect.Pointer:
		target := reflect.New(v.Type().Elem())
		target.Elem().Set(v.Elem())
		v.Set(target)
		detach(target.Elem(), mapString)
	case reflect.Slice:
		v.Set(reflect.AppendSlice(reflect.Zero(v.Type()), v))
		for i := range v.Len() {
			detach(v.Index(i), mapString)
		}
	case reflect.Struct:
		for _, field := range v.Fields() {
			detach(field, mapString)
		}
	}
}

package engine

import (
	"slices"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// The quota was spent 10 s ago, and its window is an hour. The nodes run no DaemonSet.
func TestNodesAreRequestedOneBootBeforeTheirQuota(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		known []BootTime
		boot  time.Duration
	}{
		"no node was seen to boot": {boot: AssumedBoot},
		"the pool is slow":         {known: []BootTime{{Took: 4 * time.Minute}}, boot: 4 * time.Minute},
		"another pool is slow":     {known: []BootTime{{Pool: "gpu", Took: 4 * time.Minute}}, boot: AssumedBoot},
	} {
		m := scalingUp(100, 0, nil)
		m.observe(Event{Pool: &Pool{ID: "all", Nodes: []core.NodeID{"n0", "n1"}, Growth: &Growth{Announced: true}}})
		m.engine.Restore(m.now, State{BootTimes: tc.known})
		m.advance(time.Second)
		m.probe()
		m.decide()
		m.advance(time.Hour - tc.boot - time.Minute)
		for _, wantsNodes := range []bool{false, true} {
			m.probe()
			d := m.decide()
			if marked := d.NodeRequests()["web"]; (marked > 0) != wantsNodes {
				t.Errorf("%s: after %s, %d pods ask for nodes", name, m.now.Sub(epoch), marked)
			}
			m.advance(time.Minute + 10*time.Second)
		}
	}
}

func TestABootIsMeasuredFromTheRequest(t *testing.T) {
	t.Parallel()
	const boot = 40 * time.Second
	m := scalingUp(100, 20, nil)
	m.decide()
	pool := m.engine.cluster.pools["all"].Pool
	pool.Name, pool.Growth = "general", &Growth{Announced: true, Requested: 1}
	m.observe(Event{Pool: &pool})
	m.decide()

	m.advance(boot)
	pool.Nodes = []core.NodeID{"n0", "n1", "new"}
	m.observe(Event{Node: &Node{ID: "new", Created: m.now}})
	m.observe(Event{Pool: &pool})
	m.spare("new", 10)
	m.decide()
	if got, want := m.engine.Export().BootTimes, []BootTime{{Pool: "general", Took: boot}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// One pull is left. The pods of the other service are older, and in the same class and namespace.
func TestAServiceWithoutAPodGetsTheNextPull(t *testing.T) {
	t.Parallel()
	m := followed(100, 1, 6, 10)
	owner := Owner{Replaces: true}
	m.groupAs(Group{ID: "large", Namespace: "shop", Workload: "large", Class: core.ClassRollout, Owner: owner}, 5)
	m.observe(Event{Pod: &Pod{ID: "runs", Group: "large", Phase: PodPulled, Node: "n0"}})
	m.advance(time.Minute)
	m.groupAs(Group{ID: "down", Namespace: "shop", Workload: "down", Class: core.ClassRollout, Owner: owner}, 3)
	m.probe()
	if d := m.decide(); len(d.Releases) != 1 || d.Releases[0].Group != "down" || d.Releases[0].Count != 1 {
		t.Errorf("%+v are released, want one pod of the service that is down", d.Releases)
	}
}

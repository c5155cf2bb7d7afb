package engine

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

// anyPinnedEvent draws an event about the pods of the group "pinned", or about their nodes.
func anyPinnedEvent(t *rapid.T, now time.Time) Event {
	id := core.PodID(fmt.Sprint("stand-in-", rapid.IntRange(0, 9).Draw(t, "stand-in")))
	rarely := func(name string) bool { return rapid.IntRange(0, 5).Draw(t, name) == 5 }
	switch rapid.IntRange(0, 11).Draw(t, "pinned event") {
	case 0:
		return Event{PodGone: id}
	case 1:
		return Event{NodeGone: anyNode(t)}
	case 2:
		return Event{Override: &Override{Pod: id, Now: rapid.Bool().Draw(t, "now")}}
	case 3, 4, 5:
		n := Node{ID: anyNode(t), Coming: rarely("coming"), AlwaysCosts: rarely("always costs")}
		n.Zone = rapid.SampledFrom([]string{"0", "1"}).Draw(t, "zone")
		n.Egress = rapid.SampledFrom([]string{"", "east"}).Draw(t, "egress")
		n.Images = rapid.SampledFrom([][]core.Image{nil, {"side"}, {"agent"}, {"agent", "side"}}).Draw(t, "images")
		return Event{Node: &n}
	}
	p := Pod{ID: id, Group: "pinned", Node: anyNode(t), ForeignGate: rarely("foreign gate"), HoldUntil: now.Add(time.Minute)}
	p.Phase = rapid.SampledFrom([]PodPhase{PodGated, PodGated, PodGated, PodBound, PodPulled}).Draw(t, "phase")
	p.Created = epoch.Add(-time.Duration(rapid.IntRange(0, 3).Draw(t, "age")) * time.Second)
	return Event{Pod: &p}
}

func TestAQueueThatEventsKeepDecidesLikeANewOne(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		kept := New(Config{})
		rebuilt := New(Config{})
		now := epoch
		observe := func(ev Event) {
			kept.Observe(now, ev)
			rebuilt.Observe(now, ev)
		}
		for _, ev := range anyWorld(t) {
			observe(ev)
		}
		observe(Event{Account: &Account{ID: "east", Host: "quay.io", Egress: "east"}})
		agent := hubUse("agent")
		agent.Always = rapid.Bool().Draw(t, "always")
		side := ImageUse{Image: "side", Accounts: rapid.SampledFrom([][]core.AccountID{{"east"}, {"east", "quay"}}).Draw(t, "accounts")}
		observe(Event{Group: &Group{
			ID: "pinned", Workload: "DaemonSet/agent", Pool: "all", Pinned: true, PullsFirst: rapid.Bool().Draw(t, "pulls first"),
			Images: []ImageUse{agent, side},
		}})
		for range rapid.IntRange(20, 120).Draw(t, "steps") {
			now = now.Add(time.Duration(rapid.SampledFrom([]int{0, 0, 1, 5, 40}).Draw(t, "seconds")) * time.Second)
			observe(anyPinnedEvent(t, now))
			if rapid.Bool().Draw(t, "another event") {
				observe(anyEvent(t, now))
			}
			checkOnlyColdNodesAreLeftOut(t, kept, now)
			rebuilt.cluster.forgetNodeQueues()
			d := kept.Decide(now)
			if a, b := encode(t, d), encode(t, rebuilt.Decide(now)); !bytes.Equal(a, b) {
				t.Fatalf("at %v, with the kept queue and with a new one:\n%s\n%s", now.Sub(epoch), a, b)
			}
			for _, r := range d.Releases {
				if r.Group == "pinned" && rapid.Bool().Draw(t, "booked") {
					observe(Event{Released: new(r.Booking(r.Pods[0], d.ID))})
				}
			}
		}
	})
}

func checkOnlyColdNodesAreLeftOut(t *rapid.T, e *Engine, now time.Time) {
	c := e.cluster
	g := c.groups["pinned"]
	for n := range c.nodes.eachOf(c.nodes.alive, c.nodes.alive, c.withoutColdNodes(c.nodes.alive, g)) {
		if len(c.pricesAt(now).newPulls(g, n)) == 0 {
			t.Fatalf("node %s counts as cold, and would begin no pull", n.ID)
		}
	}
}

// Pricing a node allocates, and so does collecting nodes. The test is not parallel, because it counts the allocations of the process.
func TestACycleDoesNoWorkForTheNodesThatStayHeld(t *testing.T) {
	allocations := func(nodes int) float64 {
		m := newMachine(1000, time.Hour, nodes, quota.Settings{})
		m.holdDeletions(Group{ID: "agent", AtOnce: 1}, nodes)
		m.advance(10 * time.Second)
		m.probe()
		if released := m.pullFirst(); len(released) != 1 {
			t.Fatalf("%d of %d nodes pull, want 1", len(released), nodes)
		}
		return testing.AllocsPerRun(5, func() { m.engine.Decide(m.now) })
	}
	if few, many := allocations(100), allocations(1000); many > 1.1*few {
		t.Errorf("a turn has %v allocations with 100 held nodes and %v with 1,000, want about as many", few, many)
	}
}

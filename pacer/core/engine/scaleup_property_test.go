package engine

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/scaleup"
)

// capriciousPool is a pool whose autoscaler does anything at any time: it requests nodes, gives them up, and brings nodes with or
// without capacity.
type capriciousPool struct {
	t       *rapid.T
	machine *machine
	growth  Growth
	nodes   []core.NodeID
	coming  int

	lastJoined time.Time
	// awaitedSince is since when pods have had the Reason WaitingForNode in every decision, without a release; zero: none has.
	awaitedSince time.Time
	wake         time.Time
}

func (p *capriciousPool) announce() {
	p.machine.observe(Event{Pool: &Pool{ID: "all", Nodes: slices.Clone(p.nodes), Growth: new(p.growth)}})
	web := p.machine.engine.cluster.groups["web"].Group
	web.Capacity = &Capacity{Pods: p.coming, Coming: p.coming, PerNode: 10}
	p.machine.observe(Event{Group: &web})
}

// join brings a node that is full at once, so that the pods still lack capacity.
func (p *capriciousPool) join() {
	id := core.NodeID(fmt.Sprint("new-", len(p.nodes)))
	p.nodes = append(p.nodes, id)
	p.lastJoined = p.machine.now
	p.machine.observe(Event{Node: &Node{ID: id, Created: p.machine.now}})
	p.announce()
}

// failOver starts a new engine from the stored state and from the objects.
func (p *capriciousPool) failOver() {
	m := p.machine
	var state State
	stored, err := json.Marshal(m.engine.Export())
	if err == nil {
		err = json.Unmarshal(stored, &state)
	}
	if err != nil {
		p.t.Fatal(err)
	}
	world := World{Events: slices.Clone(m.world.Events)}
	for _, r := range m.trace {
		if ev := r.Event; ev != nil && (ev.Node != nil || ev.Spare != nil || ev.Pool != nil || ev.Group != nil || ev.Shape != nil) {
			world.Events = append(world.Events, *ev)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(m.pods)) {
		world.Events = append(world.Events, Event{Pod: new(m.pods[id].Pod)})
	}
	m.engine = New(Config{})
	m.engine.Restore(m.now, state)
	m.replace(world)
	m.probe()
}

// pass lets time go by, and decides whenever the engine has asked for that.
func (p *capriciousPool) pass(d time.Duration) {
	m := p.machine
	until := m.now.Add(d)
	for !p.wake.IsZero() && p.wake.Before(until) {
		m.now = p.wake
		m.probe()
		p.decide()
	}
	m.advance(until.Sub(m.now))
}

func (p *capriciousPool) decide() {
	m := p.machine
	d := m.decide()
	m.carryOut(d)
	for _, id := range m.phase(PodUnbound, every) { // so that they reserve no quota, and the next pods are marked
		delete(m.pods, id)
		m.observe(Event{PodGone: id})
	}
	p.wake = d.Wake
	if len(d.Releases) > 0 || !slices.ContainsFunc(d.Holds, func(h Hold) bool { return h.Reason == core.WaitingForNode }) {
		p.awaitedSince = time.Time{}
		return
	}
	if p.awaitedSince.IsZero() {
		p.awaitedSince = m.now
	}
	if len(d.ScaleUps) != 1 {
		p.t.Fatalf("pods wait for a node, and the scale-ups are %+v", d.ScaleUps)
	}
	s := d.ScaleUps[0]
	latest := slices.MaxFunc([]time.Time{p.awaitedSince, p.lastJoined}, time.Time.Compare).Add(scaleup.NodeWithin)
	switch {
	case !s.Deadline.After(m.now) || s.Deadline.After(latest):
		p.t.Fatalf("at %v the state %s lasts until %v, want a deadline up to %v", m.now, s.State, s.Deadline, latest)
	case d.Wake.IsZero() || d.Wake.Sub(s.Deadline) > minSleep:
		p.t.Fatalf("the next decision is at %v, after the deadline at %v", d.Wake, s.Deadline)
	}
}

func TestNoPodWaitsForANodeWithoutADeadline(t *testing.T) {
	t.Parallel()
	waits := 0
	rapid.Check(t, func(t *rapid.T) {
		p := &capriciousPool{t: t, machine: scalingUp(100, 20, nil), nodes: []core.NodeID{"n0", "n1"}}
		p.machine.window = 24 * time.Hour
		p.machine.fullCyclesOnly = true
		p.machine.probe()
		p.growth = rapid.SampledFrom([]Growth{{Announced: true}, {Counted: true}, {}}).Draw(t, "autoscaler")
		p.announce()
		t.Repeat(map[string]func(*rapid.T){
			"pods are created": func(*rapid.T) {
				for range 20 {
					p.machine.create("web")
				}
			},
			"nodes are requested or given up": func(t *rapid.T) {
				p.growth.Requested = rapid.IntRange(0, 2).Draw(t, "requested")
				p.coming = 10 * rapid.IntRange(0, 2).Draw(t, "launched")
				p.announce()
			},
			"a node joins":       func(*rapid.T) { p.join() },
			"the leader changes": func(*rapid.T) { p.failOver() },
			"time passes": func(t *rapid.T) {
				p.pass(rapid.SampledFrom([]time.Duration{time.Second, 20 * time.Second, 2 * time.Minute, 9 * time.Minute}).Draw(t, "for"))
			},
			"": func(*rapid.T) {
				p.decide()
				if !p.awaitedSince.IsZero() {
					waits++
				}
			},
		})
	})
	if waits == 0 {
		t.Error("no pod ever waited for a node")
	}
}

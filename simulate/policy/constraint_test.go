package policy

import (
	"fmt"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/simulate/model"
)

// This file adds a kind of limit as docs/contributing/architecture.md describes it, and changes nothing else.

// atMost allows that many pulls in flight on each account.
type atMost int

func (n atMost) Allow(r engine.Request) engine.Verdict {
	for _, next := range r.Pulls() {
		if next.Usage.InFlight()+next.Pulls > int(n) {
			return engine.Verdict{Reason: core.RegistryBusy, Account: next.Usage.Account().ID}
		}
	}
	return engine.Verdict{Pods: 1}
}

func (atMost) Reserve(engine.Request) {}

func (n atMost) Headroom(u engine.Usage) core.Units {
	return core.Units(max(0, int(n)-u.InFlight())) * quota.MaxPerPull
}

func (atMost) Gates(*engine.Group) bool { return false }

const ample core.AccountID = "registry.example/anonymous"

// ampleWorld has ten nodes, a group with one image, and an account that is far from its declared limit.
func ampleWorld() (engine.World, engine.Group) {
	w := engine.World{Events: []engine.Event{
		{Account: &engine.Account{ID: ample, Settings: quota.Settings{Fixed: &quota.Fixed{Pulls: 10_000, Window: time.Hour}}}},
	}}
	pool := &engine.Pool{ID: "all"}
	for i := range 10 {
		pool.Nodes = append(pool.Nodes, core.NodeID(fmt.Sprint("n", i)))
		w.Events = append(w.Events, engine.Event{Node: &engine.Node{ID: pool.Nodes[i]}})
	}
	w.Events = append(w.Events, engine.Event{Pool: pool})
	images := []engine.ImageUse{{Image: "registry.example/app", Accounts: []core.AccountID{ample}}}
	return w, engine.Group{ID: "app", Pool: pool.ID, Class: core.ClassRollout, Images: images}
}

func TestAnAddedConstraintHoldsInAdmission(t *testing.T) {
	t.Parallel()
	world, _ := ampleWorld()
	e := engine.New(engine.Config{})
	e.AddConstraint(atMost(3))
	e.Replace(clock(0), world)
	// The webhook and the simulator both admit pods by the headroom of the last decision.
	var passes intake.Passes[core.AccountID]
	passes.Offer(ample, e.Decide(clock(0)).Accounts[0].Headroom)
	passed := 0
	for range 10 {
		if passes.Start(clock(0), 1, []intake.Need[core.AccountID]{{Payer: ample, Units: quota.MaxPerPull}}) {
			passed++
		}
	}
	if passed != 3 {
		t.Errorf("%d of 10 pods start without a gate, want 3", passed)
	}
}

func TestAnAddedConstraintHoldsInTurns(t *testing.T) {
	t.Parallel()
	world, group := ampleWorld()
	world.Events = append(world.Events, engine.Event{Group: &group})
	for i := range 10 {
		pod := &engine.Pod{ID: core.PodID(fmt.Sprint("p", i)), Group: group.ID, Phase: engine.PodGated, Created: clock(0)}
		if i == 0 {
			pod.Phase = engine.PodBound
			pod.Node = "n0"
		}
		world.Events = append(world.Events, engine.Event{Pod: pod})
	}
	e := engine.New(engine.Config{})
	e.AddConstraint(atMost(3))
	e.Replace(clock(0), world)
	d := e.Decide(clock(0))
	if len(d.Releases) != 1 || d.Releases[0].Count != 2 {
		t.Errorf("releases %+v beside one running pull, want 2 pods", d.Releases)
	}
	if len(d.Holds) != 1 || d.Holds[0].Count != 7 || d.Holds[0].Reason != core.RegistryBusy {
		t.Errorf("holds %+v, want 7 pods for RegistryBusy", d.Holds)
	}
}

func TestAnAddedConstraintHoldsInQuotes(t *testing.T) {
	t.Parallel()
	world, group := ampleWorld()
	q := engine.Question{World: world, Group: group, Pods: 10}
	if a := engine.Quote(clock(0), q); a.Now != 10 {
		t.Fatalf("%d of 10 pods start at once without the constraint", a.Now)
	}
	q.Constraints = []engine.Constraint{atMost(3)}
	if a := engine.Quote(clock(0), q); a.Now != 3 || a.Hold == nil || a.Hold.Reason != core.RegistryBusy {
		t.Errorf("%d pods start at once and the rest has the hold %+v, want 3 and RegistryBusy", a.Now, a.Hold)
	}
}

// The registry refuses a fourth pull in flight, and Pace is told not to measure that.
func TestAnAddedConstraintHoldsInTheSimulator(t *testing.T) {
	t.Parallel()
	s := decode(t, `
  registries: [{name: reg, host: registry.example, limiters: [{type: Concurrency, limit: 3, per: Registry, counts: Pull, headers: false}]}]
  nodePools: [{name: general, nodes: 20, podsPerNode: 1}]
  images: [{name: app, registry: reg, layers: [{digest: app, size: 200MB}]}]
  workloads: [{name: web, image: app, replicas: 0}]
  timeline: [{at: 1m, scale: {workload: web, replicas: 20}}]
  policies: [{name: pace, pace: {budgets: {reg: {limit: {learn: false}}}}}]
`)
	throttled := func(constraints ...engine.Constraint) int64 {
		pacer, err := New(&s.Spec, s.Spec.Policies[0])
		if err != nil {
			t.Fatal(err)
		}
		pacer.(*controller).newEngine = func(seed uint64) decider {
			e := engine.New(engine.Config{Seed: seed})
			for _, c := range constraints {
				e.AddConstraint(c)
			}
			return e
		}
		o := model.Run(&s.Spec, 0, pacer)
		if o.Nodes["web"] != 20 {
			t.Errorf("the pods run on %d nodes in the end, want 20", o.Nodes["web"])
		}
		return o.Throttled
	}
	if without, with := throttled(), throttled(atMost(3)); without == 0 || with != 0 {
		t.Errorf("%d pulls are throttled without the constraint and %d with it, want some and none", without, with)
	}
}

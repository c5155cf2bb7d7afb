package policy

import (
	"reflect"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/simulate/model"
)

// twins are two engines that hear the same events. One makes brief decisions where it can, the other always a full one.
type twins struct {
	*engine.Engine
	paused int // how many decisions were brief while a circuit breaker was open
	whole  *engine.Engine
	t      *testing.T
	brief  int // how many decisions were brief
}

func (e *twins) Observe(now time.Time, ev engine.Event) {
	e.Engine.Observe(now, ev)
	e.whole.Observe(now, ev)
}

func (e *twins) Replace(now time.Time, w engine.World) {
	e.Engine.Replace(now, w)
	e.whole.Replace(now, w)
}

func (e *twins) Restore(now time.Time, s engine.State) {
	e.Engine.Restore(now, s)
	e.whole.Restore(now, s)
}

func (e *twins) Decide(now time.Time) engine.Decision {
	e.whole.Decide(now)
	return e.Engine.Decide(now)
}

func (e *twins) Brief(now time.Time) (engine.Decision, bool) {
	d, brief := e.Engine.Brief(now)
	if !brief {
		return d, false
	}
	if whole := e.whole.Decide(now); !reflect.DeepEqual(d.Releases, whole.Releases) {
		e.t.Errorf("%v: in brief\n%+v\ngo, and when all are asked\n%+v", sinceStart(now), d.Releases, whole.Releases)
	}
	e.brief++
	if d.Accounts[0].Breaker.State == feedback.Paused {
		e.paused++
	}
	return d, true
}

// Forty services get a new image at once, and the limit allows a part of the pulls.
func TestABriefDecisionLetsGoWhomAWholeOneWould(t *testing.T) {
	if testing.Short() {
		t.Skip("takes long; make test runs it")
	}
	t.Parallel()
	if both := playTwins(t, services(40, 100, 300)); both.brief == 0 {
		t.Error("no decision was brief")
	}
}

// The DaemonSets of new nodes get 429s, so the circuit breaker is open for hours while pods wait for the quota.
func TestDecisionsAreBriefWhileASpentQuotaKeepsTheBreakerOpen(t *testing.T) {
	if testing.Short() {
		t.Skip("takes long; make test runs it")
	}
	t.Parallel()
	const spec = `
  horizon: 8h
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 40, window: 3h}]}]
  nodePools: [{name: general, nodes: 6, podsPerNode: 10, daemonSets: [logs], autoscaler: {type: Karpenter, max: 80}}]
  workloads: [{name: web, count: 20, replicas: 3}]
  timeline:
  - {at: 1m, addNodes: {pool: general, count: 45}}
  - {at: 5m, scale: {workload: web, replicas: 12}}
`
	if both := playTwins(t, spec); both.paused == 0 {
		t.Errorf("none of %d brief decisions had an open circuit breaker", both.brief)
	}
}

func playTwins(t *testing.T, text string) *twins {
	t.Helper()
	s := decode(t, text)
	pacer, err := New(&s.Spec, s.Spec.Policies[1])
	if err != nil {
		t.Fatal(err)
	}
	var both *twins
	pacer.(*controller).newEngine = func(seed uint64) decider {
		both = &twins{Engine: engine.New(engine.Config{Seed: seed}), whole: engine.New(engine.Config{Seed: seed}), t: t}
		return both
	}
	model.Run(&s.Spec, 0, pacer)
	return both
}

// byName is an engine that finds all pods in its map.
type byName struct{ *engine.Engine }

func (byName) NumberPods(func(core.PodID) int) {}

// Numbers of pods save time and change nothing, also where pods are deleted.
func TestNumberedPodsAreDecidedAsNamedOnes(t *testing.T) {
	t.Parallel()
	s := decode(t, services(12, 20, 40))
	play := func(edit func(*controller)) *model.Outcome {
		pacer, err := New(&s.Spec, s.Spec.Policies[1])
		if err != nil {
			t.Fatal(err)
		}
		edit(pacer.(*controller))
		return model.Run(&s.Spec, 0, pacer)
	}
	named := play(func(c *controller) {
		c.newEngine = func(seed uint64) decider { return byName{engine.New(engine.Config{Seed: seed})} }
	})
	if numbered := play(func(*controller) {}); named.Digest != numbered.Digest || named.LongestHold == 0 {
		t.Errorf("%d events by name and %d by number, and the longest hold is %v; want the same events and a hold", named.Events, numbered.Events, named.LongestHold)
	}
}

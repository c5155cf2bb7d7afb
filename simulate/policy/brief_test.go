package policy

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// counting is an engine that counts its decisions. With alwaysAnew it repeats none, like the controller in a cluster.
type counting struct {
	*engine.Engine
	alwaysAnew     bool
	anew, repeated int
}

func (e *counting) Decide(now time.Time) engine.Decision {
	e.anew++
	return e.Engine.Decide(now)
}

func (e *counting) Brief(now time.Time) (engine.Decision, bool) {
	if e.alwaysAnew {
		return engine.Decision{}, false
	}
	d, stands := e.Engine.Brief(now)
	if stands {
		e.repeated++
	}
	return d, stands
}

// playCounting returns the outcome of a run, and the counts of its last engine.
func playCounting(spec *scenario.Spec, p scenario.Policy, alwaysAnew bool) (*model.Outcome, *counting, error) {
	pacer, err := New(spec, p)
	if err != nil {
		return nil, nil, err
	}
	var last *counting
	pacer.(*controller).newEngine = func(seed uint64) decider {
		last = &counting{Engine: engine.New(engine.Config{Seed: seed}), alwaysAnew: alwaysAnew}
		return last
	}
	return model.Run(spec, 0, pacer), last, nil
}

// throttledAgents has DaemonSets that get 429s on new nodes, so the circuit breaker is open for hours while pods wait for the quota.
const throttledAgents = `
  horizon: 4h
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 40, window: 1h}]}]
  nodePools: [{name: general, nodes: 20, podsPerNode: 4}]
  workloads: [{name: web, count: 20, replicas: 3}, {name: logs, kind: DaemonSet}]
  timeline:
  - {at: 0s, addNodes: {pool: general, count: 200}}
  - {at: 0s, scale: {workload: web, replicas: 12}}
`

// The digest covers every event of the world, so a pod that starts a millisecond later changes it.
func TestStandingDecisionsChangeNoRun(t *testing.T) {
	if testing.Short() {
		t.Skip("takes long; make test runs it")
	}
	t.Parallel()
	scenarios := map[string]*scenario.Scenario{
		"a release":            decode(t, services(40, 100, 300)),
		"throttled DaemonSets": decode(t, throttledAgents),
	}
	files, err := filepath.Glob("../testdata/*/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("found the scenarios %v: %v", files, err)
	}
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if scenarios[file], err = scenario.Decode(data); err != nil {
			t.Fatalf("%s: %v", file, err)
		}
	}
	for name, s := range scenarios {
		for _, p := range s.Spec.Policies {
			if p.Pace == nil || len(s.Spec.Clusters) > 1 {
				continue
			}
			t.Run(name+"/"+p.Name, func(t *testing.T) {
				t.Parallel()
				standing, _, err := playCounting(&s.Spec, p, false)
				if err != nil {
					t.Fatal(err)
				}
				if anew, _, _ := playCounting(&s.Spec, p, true); standing.Digest != anew.Digest {
					t.Errorf("%d events, and %d other ones if each decision is made anew", standing.Events, anew.Events)
				}
			})
		}
	}
}

// Quota returns once an hour, and a minute later the pulls for it are over. Retries and probes cause turns all the time.
func TestMostDecisionsStandWhileKubeletsRetry(t *testing.T) {
	t.Parallel()
	s := decode(t, throttledAgents)
	_, counts, err := playCounting(&s.Spec, s.Spec.Policies[1], false)
	if err != nil {
		t.Fatal(err)
	}
	if counts.anew*5 > counts.repeated {
		t.Errorf("%d decisions were made anew and %d repeated, want at most one in six anew", counts.anew, counts.repeated)
	}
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

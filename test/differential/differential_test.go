package differential

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/policy"
	"github.com/pullpace/pace/simulate/scenario"
)

var worlds = flag.Int("worlds", 90, "how many worlds to compare, and three times the number of scale-ups")

// generated is a world or a scale-up.
type generated interface {
	String() string
	scenario() string
}

func allWorlds() (all []generated) {
	for n := range *worlds {
		all = append(all, worldNumber(n))
	}
	for n := range *worlds / 3 {
		all = append(all, scaleUpNumber(n))
	}
	return all
}

// prepare returns the simulator's controller for a scenario, and the same rules for a tracker.
func prepare(t *testing.T, yaml string) (model.Pacer, *scenario.Spec, *ruleset.Rules) {
	t.Helper()
	s, err := scenario.Decode([]byte(yaml))
	if err != nil {
		t.Fatalf("%v\n%s", err, yaml)
	}
	pacer, err := policy.New(&s.Spec, s.Spec.Policies[0])
	if err != nil {
		t.Fatal(err)
	}
	rules, err := rulesOf(&s.Spec)
	if err != nil {
		t.Fatal(err)
	}
	return pacer, &s.Spec, rules
}

// run simulates a scenario beside a cluster. distort may be nil.
func run(t *testing.T, yaml string, distort func(*engine.Event)) *findings {
	t.Helper()
	pacer, spec, rules := prepare(t, yaml)
	watched := &watchedPacer{controller: pacer.(simulatedController), rules: rules, findings: newFindings(acceptedDifferences()), distort: distort}
	outcome := model.Run(spec, 0, watched)
	watched.laws.checkOutcome(outcome)
	return watched.findings
}

func TestTheSimulatorAgreesWithTheController(t *testing.T) {
	t.Parallel()
	met := map[string]int{}
	ran := 0
	for _, w := range allWorlds() {
		t.Run(w.String(), func(t *testing.T) {
			ran++
			found := run(t, w.scenario(), nil)
			for name, count := range found.met {
				met[name] += count
			}
			if len(found.faults) > 0 {
				t.Errorf("%s\nin this scenario:\n%s", strings.Join(found.faults, "\n"), w.scenario())
			}
		})
	}
	if ran < len(allWorlds()) {
		return // -run chose some
	}
	for _, name := range situations() {
		if met[name] == 0 {
			t.Errorf("no world has the situation %q", name)
		}
	}
	for _, d := range acceptedDifferences() {
		if len(d.fields) > 0 && !d.rare && met[d.name] == 0 {
			t.Errorf("no world shows the difference %q: if it is gone, remove it from the list", d.name)
		}
	}
}

const worldWithLostImage = `apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: lost}
spec:
  horizon: 2h
  registries: [{name: hub, host: reg.test, limiters: [{type: RollingLog, limit: 100, window: 15m}]}]
  nodePools: [{name: main, nodes: 2, podsPerNode: 10}]
  images: [{name: web}]
  workloads: [{name: web, replicas: 2, containers: [{image: web}]}]
  timeline: [{at: 1m, addNodes: {pool: main, count: 4}}, {at: 10m, scale: {workload: web, replicas: 6}}]
  faults: [{at: 0s, for: 30m, imageFailure: {image: web, mode: %s}}]
  policies: [{name: pace, pace: {policy: {mode: Enforce}}}]
`

func TestTheSimulatorFollowsALostImageAsTheControllerDoes(t *testing.T) {
	t.Parallel()
	for _, mode := range []scenario.ImageFailureMode{scenario.ImageMissing, scenario.PullDenied} {
		found := run(t, fmt.Sprintf(worldWithLostImage, mode), nil)
		if len(found.faults) > 0 {
			t.Errorf("%s: %s", mode, strings.Join(found.faults, "\n"))
		}
		if found.met[string(engine.EvictToCachedImage)] == 0 {
			t.Errorf("%s: no pod follows the image", mode)
		}
	}
}

func TestAWrongTranslationIsFound(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		distort   func(*engine.Event)
		inScaleUp bool
		wantFault string
	}{
		"a pod is never protected": {
			distort: func(e *engine.Event) {
				if e.Pod != nil {
					e.Pod.Protected = false
				}
			},
			wantFault: "Pod.Protected of",
		},
		"the owner of a Job's pod replaces it": {
			distort: func(e *engine.Event) {
				if e.Group != nil {
					e.Group.Owner.Replaces = true
				}
			},
			wantFault: "Group.Owner.Replaces of Job/",
		},
		"cluster-autoscaler is taken for Karpenter": {
			distort: func(e *engine.Event) {
				if e.Pool != nil && e.Pool.Growth != nil {
					e.Pool.Growth.Announced = true
				}
			},
			inScaleUp: true,
			wantFault: "Pool.Growth.Announced of",
		},
		"no node is on its way": {
			distort: func(e *engine.Event) {
				if e.Group != nil && e.Group.Capacity != nil {
					e.Group.Capacity.Coming = 0
				}
			},
			inScaleUp: true,
			wantFault: "Group.Capacity.Coming of",
		},
		"the second engine may not evict": {
			distort: func(e *engine.Event) {
				if e.Abilities != nil {
					e.Abilities.Evict = false
				}
			},
			wantFault: "the decisions differ",
		},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			isWanted := func(fault string) bool { return strings.Contains(fault, tc.wantFault) }
			for _, w := range allWorlds() {
				if _, scales := w.(scaleUp); scales == tc.inScaleUp && slices.ContainsFunc(run(t, w.scenario(), tc.distort).faults, isWanted) {
					return
				}
			}
			t.Errorf("no world has a fault with %q", tc.wantFault)
		})
	}
}

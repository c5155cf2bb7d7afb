package policy

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// listener is an engine that records its releases.
type listener struct {
	*engine.Engine
	releases   []engine.Release
	releasedAt []time.Duration
	went       []time.Duration // when each pod was released, because a cycle writes only a part of a decision
}

func (l *listener) Observe(now time.Time, ev engine.Event) {
	if ev.Released != nil {
		l.went = append(l.went, sinceStart(now))
	}
	l.Engine.Observe(now, ev)
}

func (l *listener) Decide(now time.Time) engine.Decision { return l.hear(now, l.Engine.Decide(now)) }

func (l *listener) Brief(now time.Time) (engine.Decision, bool) {
	d, brief := l.Engine.Brief(now)
	return l.hear(now, d), brief
}

func (l *listener) hear(now time.Time, d engine.Decision) engine.Decision {
	for _, r := range d.Releases {
		l.releases, l.releasedAt = append(l.releases, r), append(l.releasedAt, sinceStart(now))
	}
	return d
}

// listen runs the last policy of a scenario and returns what the engine released.
func listen(t *testing.T, spec *scenario.Spec) (*model.Outcome, *listener, *controller) {
	t.Helper()
	pacer, err := New(spec, spec.Policies[len(spec.Policies)-1])
	if err != nil {
		t.Fatal(err)
	}
	h, heard := pacer.(*controller), &listener{}
	h.newEngine = func(seed uint64) decider {
		heard.Engine = engine.New(engine.Config{Seed: seed})
		return heard
	}
	return model.Run(spec, 0, h), heard, h
}

// cluster returns a scenario with 20 nodes in two zones behind one address, and a limit of 100 pulls in six hours. lines
// are added to its spec.
func cluster(t *testing.T, pace, lines string) *scenario.Spec {
	t.Helper()
	file := fmt.Sprintf(`apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: test}
spec:
  horizon: 24h
  cluster: {createQPS: 0, bindQPS: 0}
  registries:
  - {name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 100, window: 6h}]}
  images:
  - {name: v1, registry: hub, layers: [{digest: a, size: 1kB}]}
  - {name: v2, registry: hub, layers: [{digest: b, size: 1kB}]}
  - {name: logs, registry: hub, layers: [{digest: c, size: 1kB}]}
  policies:
  - {name: unpaced, unpaced: {}}
  - {name: pace, pace: {%s}}
%s`, pace, lines)
	s, err := scenario.Decode([]byte(file))
	if err != nil {
		t.Fatalf("%v in\n%s", err, file)
	}
	return &s.Spec
}

const twentyNodes = "  nodePools: [{name: general, nodes: 20, podsPerNode: 2, zones: [a, b]}]\n"

// TestARestartForgetsNothingThatWasLetGo: whenever the controller is away, even while released pods pull, no pull is
// refused.
func TestARestartForgetsNothingThatWasLetGo(t *testing.T) {
	t.Parallel()
	for _, restartAt := range []string{"60ms", "1s", "30m", "6h"} {
		t.Run(restartAt, func(t *testing.T) {
			t.Parallel()
			spec := world{pods: 150, limiter: rolling, more: "  faults: [{at: " + restartAt + ", for: 40s, controllerRestart: {}}]"}.decode(t)
			within(t, play(t, spec, "pace"), 150, bound(spec, 150, 5)*105/100+30*time.Second)
		})
	}
}

// TestDaemonSetsCountAgainstTheBudget: 60 new nodes pull an image that nobody holds. That leaves 40 of 100 units for 60
// held pods. The policy does not hold new nodes here.
func TestDaemonSetsCountAgainstTheBudget(t *testing.T) {
	t.Parallel()
	lines := `  nodePools: [{name: general, nodes: 0, podsPerNode: 1, daemonSets: [logs]}]
  workloads: [{name: web, image: v1, replicas: 60, cold: true}]
  timeline: [{at: 0s, addNodes: {pool: general, count: 60}}]
`
	out, heard, _ := listen(t, cluster(t, "policy: {nodes: {}}", lines))
	if out.Throttled != 0 || out.Unfinished != 0 {
		t.Errorf("%d answers of 429 and %d pods not ready, want none", out.Throttled, out.Unfinished)
	}
	early := 0
	for i, r := range heard.releases {
		if heard.releasedAt[i] < time.Hour {
			early += r.Count
		}
	}
	if early != 100-60 {
		t.Errorf("%d pods were let go in the first hour, want 40", early)
	}
}

func TestNodesAreHeldOnlyIfThePolicySaysSo(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		pace, scaler string
		held         bool
	}{
		"by themselves":              {"", "", false},
		"by themselves, with holds":  {"policy: {nodes: {hold: true}}", "", true},
		"by an autoscaler":           {"", ", autoscaler: {type: Karpenter, max: 70}", false},
		"an autoscaler that knows":   {"policy: {nodes: {hold: true}}", ", autoscaler: {type: Karpenter, max: 70}", true},
		"the policy holds no others": {"policy: {nodes: {}}", "", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			lines := `  nodePools: [{name: general, nodes: 4, podsPerNode: 1, daemonSets: [logs]` + tc.scaler + `}]
  workloads: [{name: web, image: v1, replicas: 60, cold: true}]
  timeline: [{at: 0s, addNodes: {pool: general, count: 60}}]
`
			_, heard, _ := listen(t, cluster(t, tc.pace, lines))
			held := slices.ContainsFunc(heard.releases, func(r engine.Release) bool { return strings.HasPrefix(string(r.Group), "NodePool/") })
			if held != tc.held {
				t.Errorf("new nodes held: %t, want %t", held, tc.held)
			}
		})
	}
}

// reasons returns the released groups and why they went, in order. Repeated lines are left out.
func (l *listener) reasons() []string {
	var out []string
	for _, r := range l.releases {
		line := fmt.Sprintf("%s: %s", r.Group, r.Reason)
		if len(out) == 0 || out[len(out)-1] != line {
			out = append(out, line)
		}
	}
	return out
}

// TestWhatPodsAreFor: rollbacks and repairs do not wait for the budget.
func TestWhatPodsAreFor(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		lines string
		want  []string
	}{
		"a rollout, and back": {
			lines: `  workloads: [{name: web, image: v1, replicas: 20, strategy: {maxSurge: 100%, maxUnavailable: 0}, startup: {constant: 10m}}]
  timeline: [{at: 1m, setImage: {workload: web, image: v2}}, {at: 5m, rollback: {workload: web}}]
`,
			want: []string{"Deployment/default/web/1: Budget"},
		},
		"back, with some pods lost": {
			lines: `  workloads: [{name: web, image: v1, replicas: 20, strategy: {maxSurge: 50%, maxUnavailable: 0}, startup: {constant: 1m}}]
  timeline: [{at: 1m, setImage: {workload: web, image: v2}}, {at: 2m30s, rollback: {workload: web}}]
`,
			want: []string{"Deployment/default/web/1: Budget", "Deployment/default/web/0Rollback: Rollback"},
		},
		"nodes that go": {
			lines: `  workloads: [{name: web, image: v1, replicas: 20}]
  timeline: [{at: 1m, removeNodes: {pool: general, count: 2}}]
`,
			want: nil, // two pulls are too few to wait for anybody
		},
		"many nodes that go": {
			lines: `  workloads: [{name: web, image: v1, replicas: 20}]
  timeline: [{at: 1m, removeNodes: {pool: general, count: 10}}]
`,
			want: []string{"Deployment/default/web/0Repair: Repair"},
		},
		"more of what runs everywhere": {
			lines: `  workloads: [{name: web, image: v1, replicas: 20}]
  timeline: [{at: 1m, scale: {workload: web, replicas: 30}}]
`,
			want: []string{"Deployment/default/web/0: Warm"},
		},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			out, heard, _ := listen(t, cluster(t, "", twentyNodes+tc.lines))
			if diff := cmp.Diff(tc.want, heard.reasons()); diff != "" {
				t.Errorf("what was let go (-want +got):\n%s", diff)
			}
			if out.Throttled != 0 {
				t.Errorf("%d answers of 429, want none", out.Throttled)
			}
		})
	}
}

// The quota covers some pods of the first attempt, and none of the second.
func TestAReleaseThatIsTriedAgainIsPaced(t *testing.T) {
	t.Parallel()
	for name, faults := range map[string]string{"one controller": "", "a restart between the attempts": "  faults: [{at: 12m, for: 20s, controllerRestart: {}}]\n"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			lines := `  nodePools: [{name: general, nodes: 200, podsPerNode: 1}]
  workloads: [{name: web, image: v1, replicas: 150}]
  timeline: [{at: 1m, setImage: {workload: web, image: v2}}, {at: 6m, rollback: {workload: web}}, {at: 15m, setImage: {workload: web, image: v2}}]
`
			out, heard, _ := listen(t, cluster(t, "", lines+faults))
			if out.Throttled != 0 || out.Unfinished != 0 {
				t.Errorf("%d answers of 429 and %d pods not ready, want none", out.Throttled, out.Unfinished)
			}
			for _, r := range heard.releases {
				if strings.Contains(string(r.Group), "/web/1R") {
					t.Fatalf("pods of %s were released, but v2 is neither a rollback nor a repair", r.Group)
				}
			}
		})
	}
}

// TestClassesGoInTheirOrder: serving goes before batch, even if both came at once. With a reserve of 5 %, batch leaves
// 15 of 100 units unused.
func TestClassesGoInTheirOrder(t *testing.T) {
	t.Parallel()
	lines := `  nodePools: [{name: general, nodes: 120, podsPerNode: 1}]
  workloads:
  - {name: nightly, image: v1, replicas: 60, cold: true, class: batch, namespace: a}
  - {name: shop, image: v2, replicas: 60, cold: true, class: serving, namespace: b}
`
	out, heard, _ := listen(t, cluster(t, "budgets: {hub: {reserve: {percent: 5}}}", lines))
	type let struct {
		Group core.GroupID
		Count int
	}
	var got []let
	for i, r := range heard.releases {
		switch last := len(got) - 1; {
		case heard.releasedAt[i] >= time.Hour:
		case last >= 0 && got[last].Group == r.Group: // there is a release for each node
			got[last].Count += r.Count
		default:
			got = append(got, let{r.Group, r.Count})
		}
	}
	want := []let{{"Deployment/b/shop/0", 60}, {"Deployment/a/nightly/0", 25}}
	if diff := cmp.Diff(want, got); diff != "" || out.Throttled != 0 {
		t.Errorf("%d answers of 429; let go in the first hour (-want +got):\n%s", out.Throttled, diff)
	}
}

// TestACanaryGoesFirst: the first three pods of a rollout finish their pulls before others go.
func TestACanaryGoesFirst(t *testing.T) {
	t.Parallel()
	lines := twentyNodes + `  workloads: [{name: web, image: v1, replicas: 20, strategy: {maxSurge: 100%, maxUnavailable: 0}}]
  timeline: [{at: 1m, setImage: {workload: web, image: v2}}]
`
	_, heard, _ := listen(t, cluster(t, "policy: {waves: {canary: 3}, placement: {follow: Never}}", lines))
	if len(heard.releases) < 2 || heard.releases[0].Count != 3 || heard.releases[1].Count != 17 {
		t.Errorf("let go: %+v, want 3 pods and then 17", heard.releases)
	}
}

// TestEachAddressHasItsBudget: each of two egress groups has 100 pulls, so 100 pods of each go at once.
func TestEachAddressHasItsBudget(t *testing.T) {
	t.Parallel()
	lines := `  egress: [{name: east}, {name: west}]
  nodePools:
  - {name: a, nodes: 100, podsPerNode: 1, egress: east}
  - {name: b, nodes: 100, podsPerNode: 1, egress: west}
  workloads:
  - {name: one, image: v1, replicas: 100, cold: true, nodePools: [a]}
  - {name: two, image: v1, replicas: 100, cold: true, nodePools: [b]}
`
	out, heard, h := listen(t, cluster(t, "", lines))
	first := 0
	for _, wentAt := range heard.went {
		if wentAt < time.Hour {
			first++
		}
	}
	if first != 200 || out.Throttled != 0 || len(h.registries.accounts) != 2 {
		t.Errorf("%d accounts, %d answers of 429, %d pods let go in the first hour; want 2, none and 200", len(h.registries.accounts), out.Throttled, first)
	}
}

// TestNotesSayWhatWasNotHeld: there are 20 pods, and the policy holds 5 at most.
func TestNotesSayWhatWasNotHeld(t *testing.T) {
	t.Parallel()
	_, _, h := listen(t, cluster(t, "policy: {maxGatedPerNamespace: 5}", twentyNodes+"  workloads: [{name: web, image: v1, replicas: 20, cold: true}]\n"))
	if got := strings.Join(h.Notes(), "\n"); !strings.HasPrefix(got, "At most 5 pods per namespace can be held at once (maxGatedPerNamespace), so 15 others") {
		t.Errorf("notes: %q", got)
	}
}

// 700 pods wait for 100 pulls. With a cap of 500, the 200 others start at once and are throttled.
func TestTheDefaultCapLetsNoLargeReleaseThrough(t *testing.T) {
	t.Parallel()
	lines := "  nodePools: [{name: general, nodes: 700, podsPerNode: 1, zones: [a]}]\n  workloads: [{name: web, image: v1, replicas: 700, cold: true}]\n"
	out, _, h := listen(t, cluster(t, "policy: {maxHold: 48h, maxGatedPerNamespace: 500}", lines))
	if notes := strings.Join(h.Notes(), "\n"); out.Throttled == 0 || !strings.HasPrefix(notes, "At most 500 pods per namespace can be held at once") {
		t.Errorf("with a cap of 500: %d answers of 429, notes %q", out.Throttled, notes)
	}
	if out, _, h = listen(t, cluster(t, "policy: {maxHold: 48h}", lines)); out.Throttled > 0 || h.Capped() != "" {
		t.Errorf("by default: %d answers of 429, and %q", out.Throttled, h.Capped())
	}
}

func TestNewRefusesWhatAScenarioCannotShow(t *testing.T) {
	t.Parallel()
	for name, pace := range map[string]string{
		"pods by label":       "policy: {podSelector: {matchLabels: {a: b}}}",
		"nodes by label":      "budgets: {hub: {egress: {perNode: true}}}",
		"pauses of a rollout": "policy: {deleteFirst: Pause}",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			spec := cluster(t, pace, twentyNodes+"  workloads: [{name: web, image: v1, replicas: 1}]\n")
			if _, err := New(spec, spec.Policies[1]); err == nil {
				t.Errorf("%s was accepted", pace)
			}
		})
	}
}

func TestARunBeginsWithItsFirstPodAlsoIfNoneGetsReady(t *testing.T) {
	t.Parallel()
	out := played(t, scenarioOf(t, `{apiVersion: pullpace.dev/v1alpha1, kind: Scenario, metadata: {name: never}, spec: {
  horizon: 10m, nodePools: [{name: nodes, nodes: 2}], workloads: [{name: web, replicas: 1, cold: true, startup: {constant: 1h}}],
  timeline: [{at: 5m, scale: {workload: web, replicas: 2}}], policies: [{name: none, unpaced: {}}]}}`), 0)
	if out.Unfinished != 2 || out.Began != 0 {
		t.Errorf("%d pods are unfinished in a run that began at %s, want 2 and the start", out.Unfinished, out.Began)
	}
}

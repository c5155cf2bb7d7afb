package policy

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// Two of a service's four nodes are replaced while the registry gives one pull an hour, so one new node is throttled. Its pod could
// start on another.
func TestOnlyPodsWhoseMainContainerNeverRanAreRescued(t *testing.T) {
	t.Parallel()
	for pod, rescued := range map[string]bool{
		"image: web": true,
		"image: web, podDisruptionBudget: {maxUnavailable: 0}":                true,
		"initContainers: [{image: web}], containers: [{image: proxy}]":        true,
		"containers: [{image: web}, {image: proxy}]":                          false,
		"containers: [{image: web}, {name: istio-proxy, image: proxy}]":       true,
		"containers: [{image: proxy}, {image: web}]":                          false,
		"initContainers: [{image: proxy}], image: web":                        true,
		"initContainers: [{image: proxy, restartPolicy: Always}], image: web": true,
		"initContainers: [{image: proxy}], image: web, doNotDisrupt: true":    false,
		"image: web, neverPack: true":                                         false,
		"image: web, localStorage: true":                                      true,
		"image: web, persistentStorage: true":                                 false,
		"image: web, kind: Job":                                               false,
		"image: web, namespace: kube-system":                                  false,
	} {
		s := decode(t, `
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 1, window: 1h, headers: false}]}]
  nodePools: [{name: general, nodes: 4, podsPerNode: 4, warm: [proxy]}]
  workloads: [{name: web, replicas: 4, `+pod+`}]
  timeline: [{at: 1m, addNodes: {pool: general, count: 2}}, {at: 3m, removeNodes: {pool: general, count: 2}}]
  horizon: 30m`)
		_, pace := bothOf(t, &s.Spec)
		if evictions := pace.Workloads[0].Evictions; (evictions > 0) != rescued || pace.Throttled == 0 {
			t.Errorf("%s: %d evictions after %d answers of 429, want a rescue: %v", pod, evictions, pace.Throttled, rescued)
		}
	}
}

// Two new nodes need the image of a DaemonSet while the quota is 0. It returns at 6:00, early in a back-off of five minutes.
func TestOnlyOrdinaryDaemonSetsAreEvictedToRetry(t *testing.T) {
	t.Parallel()
	for fields, evicted := range map[string]bool{"namespace: logs": true, "namespace: kube-system": false, "class: node-critical": false} {
		s := decode(t, `
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 100, window: 1h}]}]
  nodePools: [{name: general, nodes: 2, cold: true}]
  workloads: [{name: agent, kind: DaemonSet, `+fields+`}]
  faults: [{at: 0s, for: 6m, quota: {registry: hub, limit: 0}}]`)
		_, pace := bothOf(t, &s.Spec)
		if evictions := pace.Workloads[0].Evictions; (evictions > 0) != evicted || pace.Unfinished > 0 {
			t.Errorf("%s: %d evictions and %d unfinished pods, want an eviction: %v", fields, evictions, pace.Unfinished, evicted)
		}
	}
}

func TestOutsideEnforcePodsStartAsWithoutPace(t *testing.T) {
	if testing.Short() {
		t.Skip("takes long; make test runs it")
	}
	t.Parallel()
	stories, err := scenario.BuiltIn()
	if err != nil {
		t.Fatal(err)
	}
	for _, story := range stories {
		t.Run(story.Name, func(t *testing.T) {
			t.Parallel()
			s, err := scenario.Decode(story.YAML)
			if err != nil {
				t.Fatal(err)
			}
			for _, variant := range s.Spec.Variants() {
				alone := model.Run(&variant.Spec, 0, nil)
				for _, mode := range []v1alpha1.Mode{v1alpha1.Off, v1alpha1.Shadow} {
					got := runInMode(t, &variant.Spec, mode)
					if !slices.Equal(alone.ReadyAt, got.ReadyAt) || !slices.Equal(alone.ReadyAfter, got.ReadyAfter) {
						t.Errorf("%s, option %q: the pods are ready at other times than without Pace", mode, variant.Name)
					}
					if diff := cmp.Diff(alone.Workloads, got.Workloads); diff != "" {
						t.Errorf("%s, option %q (-without Pace +with):\n%.600s", mode, variant.Name, diff)
					}
				}
			}
		})
	}
}

// runInMode runs the first Pace policy of a scenario in another mode.
func runInMode(t *testing.T, spec *scenario.Spec, mode v1alpha1.Mode) *model.Outcome {
	t.Helper()
	settings := scenario.Pace{}
	if i := slices.IndexFunc(spec.Policies, func(p scenario.Policy) bool { return p.Pace != nil }); i >= 0 {
		settings = *spec.Policies[i].Pace
	}
	settings.Policy.Mode = mode
	pacer, err := New(spec, scenario.Policy{Name: "pace", Pace: &settings})
	if err != nil {
		t.Fatal(err)
	}
	return model.Run(spec, 0, pacer)
}

// Every node has the image of the second container, so that container runs while the first waits.
func TestARunningSecondContainerProtectsItsPodUnlessItIsAMeshProxy(t *testing.T) {
	t.Parallel()
	for second, evicted := range map[string]bool{"worker": false, "istio-proxy": true} {
		s := decode(t, `
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 1000, window: 6h}]}]
  horizon: 3h
  nodePools: [{name: general, nodes: 8, daemonSets: [worker]}]
  images: [{name: proxy}, {name: worker}]
  workloads: [{name: web, replicas: 2, localStorage: true, containers: [{image: proxy}, {name: `+second+`, image: worker}]}]
  faults: [{at: 10m, for: 20m, outage: {registry: hub, mode: "503"}}]
  timeline: [{at: 10m1s, scale: {workload: web, replicas: 6}}]`)
		if _, pace := bothOf(t, &s.Spec); (pace.Workloads[0].Evictions > 0) != evicted {
			t.Errorf("beside %s: %d evictions, want any: %t", second, pace.Workloads[0].Evictions, evicted)
		}
	}
}

// A budget ignores Pending pods, and Pace evicts no others. So one that allows no disruption delays no rescue in either outage.
func TestADisruptionBudgetDelaysNoRescue(t *testing.T) {
	t.Parallel()
	longestWait := func(budget string) time.Duration {
		s := decode(t, `
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 1000, window: 6h}]}]
  horizon: 6h
  nodePools: [{name: general, nodes: 30}]
  workloads: [{name: web, replicas: 2, podDisruptionBudget: {maxUnavailable: `+budget+`}}]
  faults: [{at: 10m, for: 2m, outage: {registry: hub, mode: "503"}}, {at: 90m, for: 2h, outage: {registry: hub, mode: "503"}}]
  timeline: [{at: 10m1s, scale: {workload: web, replicas: 6}}, {at: 90m1s, scale: {workload: web, replicas: 14}}]`)
		_, pace := bothOf(t, &s.Spec)
		return last(pace)
	}
	const kubeletSync = 15 * time.Second // by which two runs differ in when a failure shows
	if blocked, free := longestWait("0"), longestWait("1"); blocked > free+kubeletSync {
		t.Errorf("the longest wait is %v, and %v if the budget allows a disruption", blocked, free)
	}
}

//go:build linux

package fidelity

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/policy"
	"github.com/pullpace/pace/simulate/scenario"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// Two Deployments of four pods have three images each. A pod on every node would take 24 pulls, so Pace concentrates them. When
// the quota is back it rebalances them, as far as their PodDisruptionBudgets allow.
const (
	evictionLimit  = 20
	evictionWindow = time.Minute
	// evictionsWatched is enough for the quota to return, for the pre-pulls, and for a look at the workloads after each move.
	evictionsWatched = 165 * time.Second
	evictionRuns     = 50
)

// guardedApp is a Deployment with a PodDisruptionBudget.
type guardedApp struct {
	name           string
	maxUnavailable int
}

func guardedApps() []guardedApp {
	return []guardedApp{{name: "movable", maxUnavailable: 1}, {name: "fixed", maxUnavailable: 0}}
}

func (a guardedApp) initImage() string { return a.name + "-init" }

func (a guardedApp) sidecarImage() string { return a.name + "-sidecar" }

// spread is how a workload has fared.
type spread struct {
	evictions int
	nodes     int // that run its pods at the end
}

func (s spread) String() string { return fmt.Sprintf("evictions:%d,nodes:%d", s.evictions, s.nodes) }

// compareEvictions compares the evictions and the nodes of pods that have an init container, a sidecar and a PodDisruptionBudget.
// It fails unless each workload fares as in one of the simulated runs.
func compareEvictions(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	predicted, err := simulateEvictions()
	if err != nil {
		return err
	}
	if err := startGuardedApps(ctx, s); err != nil {
		return err
	}
	// An eviction that must not happen shows only in that time passes without it.
	if err := stage.Pass(ctx, evictionsWatched); err != nil {
		return err
	}
	var errs []error
	for _, app := range guardedApps() {
		got, err := observeSpread(ctx, s, app.name)
		if err != nil {
			return err
		}
		r.Note(app.name+"_real", got)
		r.Note(app.name+"_simulated", predicted[app.name])
		if !slices.Contains(predicted[app.name], got) {
			errs = append(errs, fmt.Errorf("%s has %s, and the simulated runs have %s", app.name, got, predicted[app.name]))
		}
	}
	return errors.Join(errs...)
}

// startGuardedApps creates the Deployments while the account is paused. Pace then sees all pods at once, as in the simulation.
func startGuardedApps(ctx context.Context, s *stage.Stage) error {
	if err := s.Pause(ctx); err != nil {
		return err
	}
	for _, app := range guardedApps() {
		d, err := guardedDeployment(ctx, s, app)
		if err != nil {
			return err
		}
		budget := &policyv1.PodDisruptionBudget{
			ObjectMeta: metav1.ObjectMeta{Namespace: s.Name, Name: app.name},
			Spec:       policyv1.PodDisruptionBudgetSpec{Selector: d.Spec.Selector, MaxUnavailable: new(intstr.FromInt(app.maxUnavailable))},
		}
		if err := errors.Join(s.Client.Create(ctx, budget), s.Create(ctx, d)); err != nil {
			return err
		}
	}
	allHeld := func(pods []corev1.Pod) bool { return stage.Count(pods, stage.Held) == len(guardedApps())*stage.Nodes }
	if _, err := s.AwaitPods(ctx, "", "all pods to be held", allHeld); err != nil {
		return err
	}
	return s.Resume(ctx)
}

func guardedDeployment(ctx context.Context, s *stage.Stage, app guardedApp) (*appsv1.Deployment, error) {
	d, err := s.Deployment(ctx, app.name, stage.Nodes)
	if err != nil {
		return nil, err
	}
	pod := &d.Spec.Template.Spec
	pod.TopologySpreadConstraints = nil
	pod.InitContainers = []corev1.Container{
		{Name: "init", Image: s.Image(app.initImage()), Args: []string{"-exit-after=1s"}},
		{Name: "sidecar", Image: s.Image(app.sidecarImage()), RestartPolicy: new(corev1.ContainerRestartPolicyAlways)},
	}
	return d, errors.Join(s.Push(ctx, s.Image(app.initImage())), s.Push(ctx, s.Image(app.sidecarImage())))
}

// observeSpread counts the nodes with a ready pod of an app, and the pods for which Pace has recorded an eviction.
func observeSpread(ctx context.Context, s *stage.Stage, app string) (spread, error) {
	pods, err := s.Pods(ctx, app)
	if err != nil {
		return spread{}, err
	}
	var events corev1.EventList
	if err := s.Client.List(ctx, &events, client.InNamespace(s.Name)); err != nil {
		return spread{}, fmt.Errorf("listing Events: %w", err)
	}
	reasons := []engine.EvictionReason{engine.EvictToCachedImage, engine.EvictToRetryPull, engine.EvictToRebalance}
	evicted := map[string]bool{}
	for _, e := range events.Items {
		if slices.Contains(reasons, engine.EvictionReason(e.Reason)) && strings.HasPrefix(e.InvolvedObject.Name, app+"-") {
			evicted[e.InvolvedObject.Name] = true
		}
	}
	return spread{evictions: len(evicted), nodes: stage.ReadyNodes(pods)}, nil
}

// simulateEvictions returns the distinct results of the simulated runs, by app.
func simulateEvictions() (map[string][]spread, error) {
	s, err := scenario.Decode([]byte(evictionScenario()))
	if err != nil {
		return nil, fmt.Errorf("reading the scenario: %w", err)
	}
	results := map[string][]spread{}
	for replication := range evictionRuns {
		pacer, err := policy.New(&s.Spec, s.Spec.Policies[0])
		if err != nil {
			return nil, err
		}
		outcome := model.Run(&s.Spec, replication, pacer)
		for _, w := range outcome.Workloads {
			if result := (spread{evictions: int(w.Evictions), nodes: outcome.Nodes[w.Name]}); !slices.Contains(results[w.Name], result) {
				results[w.Name] = append(results[w.Name], result)
			}
		}
	}
	return results, nil
}

// evictionScenario is the case as a scenario. It is not calibrated, because no time is compared.
func evictionScenario() string {
	var workloads strings.Builder
	for _, app := range guardedApps() {
		fmt.Fprintf(&workloads, `
  - name: %s
    replicas: %d
    cold: true
    startup: {uniform: {min: 500ms, max: 3s}}
    initContainers: [{image: %s, runs: {constant: 1s}}, {image: %s, restartPolicy: Always}]
    podDisruptionBudget: {maxUnavailable: %d}`, app.name, stage.Nodes, app.initImage(), app.sidecarImage(), app.maxUnavailable)
	}
	return fmt.Sprintf(`apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: evictions}
spec:
  horizon: %s
  registries: [{name: hub, host: hub.test, limiters: [{type: RollingLog, counts: ManifestGET, limit: %d, window: %s}]}]
  nodePools: [{name: nodes, nodes: %d, kubelet: {serializeImagePulls: false, registryPullQPS: 0}}]
  workloads:%s
  policies: [{name: pace, pace: {}}]
`, evictionsWatched, evictionLimit, evictionWindow, stage.Nodes, workloads.String())
}

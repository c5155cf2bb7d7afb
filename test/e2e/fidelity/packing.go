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

	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/policy"
	"github.com/pullpace/pace/simulate/scenario"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// Two Deployments of four pods have three images each. A pod on every node would take 24 pulls, and the wait for the last four is
// long enough for Pace to pack the pods.
const (
	packingLimit  = 20
	packingWindow = time.Hour
	packingRuns   = 50
)

func packedApps() []string { return []string{"api", "web"} }

func initImage(app string) string { return app + "-init" }

func sidecarImage(app string) string { return app + "-sidecar" }

// A spread has the number of nodes of each app, in ascending order, because the apps are alike.
type spread []int

func (s spread) isAmong(others []spread) bool {
	return slices.ContainsFunc(others, func(other spread) bool { return slices.Equal(s, other) })
}

// comparePacking compares the nodes of pods that have an init container and a sidecar. It fails unless the workloads fare as in one
// of the simulated runs.
func comparePacking(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	predicted, err := simulatePacking()
	if err != nil {
		return err
	}
	if err := startPackedApps(ctx, s); err != nil {
		return err
	}
	var got spread
	for _, app := range packedApps() {
		pods, err := s.AwaitPods(ctx, app, "all pods to be ready", func(pods []corev1.Pod) bool { return stage.Count(pods, stage.Ready) == stage.Nodes })
		if err != nil {
			return err
		}
		got = append(got, stage.ReadyNodes(pods))
	}
	slices.Sort(got)
	r.Note("nodes_real", got)
	r.Note("nodes_simulated", predicted)
	if !got.isAmong(predicted) {
		return fmt.Errorf("the workloads run on %v nodes, and in the simulated runs on %v", got, predicted)
	}
	return s.CheckNoneRefused()
}

// startPackedApps creates the Deployments while the account is paused. Pace then sees all pods at once, as in the simulation.
func startPackedApps(ctx context.Context, s *stage.Stage) error {
	if err := s.Pause(ctx); err != nil {
		return err
	}
	for _, app := range packedApps() {
		d, err := deploymentWithHelpers(ctx, s, app)
		if err != nil {
			return err
		}
		if err := s.Create(ctx, d); err != nil {
			return err
		}
	}
	allHeld := func(pods []corev1.Pod) bool { return stage.Count(pods, stage.Held) == len(packedApps())*stage.Nodes }
	if _, err := s.AwaitPods(ctx, "", "all pods to be held", allHeld); err != nil {
		return err
	}
	return s.Resume(ctx)
}

func deploymentWithHelpers(ctx context.Context, s *stage.Stage, app string) (*appsv1.Deployment, error) {
	d, err := s.Deployment(ctx, app, stage.Nodes)
	if err != nil {
		return nil, err
	}
	pod := &d.Spec.Template.Spec
	pod.TopologySpreadConstraints = nil
	pod.InitContainers = []corev1.Container{
		{Name: "init", Image: s.Image(initImage(app)), Args: []string{"-exit-after=1s"}},
		{Name: "sidecar", Image: s.Image(sidecarImage(app)), RestartPolicy: new(corev1.ContainerRestartPolicyAlways)},
	}
	return d, errors.Join(s.Push(ctx, s.Image(initImage(app))), s.Push(ctx, s.Image(sidecarImage(app))))
}

// simulatePacking returns the distinct results of the simulated runs.
func simulatePacking() ([]spread, error) {
	s, err := scenario.Decode([]byte(packingScenario()))
	if err != nil {
		return nil, fmt.Errorf("reading the scenario: %w", err)
	}
	var results []spread
	for replication := range packingRuns {
		pacer, err := policy.New(&s.Spec, s.Spec.Policies[0])
		if err != nil {
			return nil, err
		}
		outcome := model.Run(&s.Spec, replication, pacer)
		var result spread
		for _, app := range packedApps() {
			result = append(result, outcome.Nodes[app])
		}
		slices.Sort(result)
		if !result.isAmong(results) {
			results = append(results, result)
		}
	}
	return results, nil
}

// packingScenario is the case as a scenario. It is not calibrated, because no time is compared.
func packingScenario() string {
	var workloads strings.Builder
	for _, app := range packedApps() {
		fmt.Fprintf(&workloads, `
  - name: %s
    replicas: %d
    cold: true
    startup: {uniform: {min: 500ms, max: 3s}}
    initContainers: [{image: %s, runs: {constant: 1s}}, {image: %s, restartPolicy: Always}]`, app, stage.Nodes, initImage(app), sidecarImage(app))
	}
	return fmt.Sprintf(`apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: packing}
spec:
  horizon: 5m
  registries: [{name: hub, host: hub.test, limiters: [{type: RollingLog, counts: ManifestGET, limit: %d, window: %s}]}]
  nodePools: [{name: nodes, nodes: %d, kubelet: {serializeImagePulls: false, registryPullQPS: 0}}]
  workloads:%s
  policies: [{name: pace, pace: {}}]
`, packingLimit, packingWindow, stage.Nodes, workloads.String())
}

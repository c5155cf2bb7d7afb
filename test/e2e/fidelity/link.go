//go:build linux

package fidelity

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"time"

	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/test/cluster/images"
	realregistry "github.com/pullpace/pace/test/distribution"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
)

// 12 pulls of 8 MB at 20 Mbit/s need 38 s, so the link and not the machine decides how long they take.
const (
	linkMegabits   = 20
	layerMegabytes = 8
)

// compareNarrowLink compares a scale-up from Distribution behind a narrow link with its simulation. The simulation is told only
// the bandwidth, the size of the layers and that kubelets pull in parallel.
func compareNarrowLink(ctx context.Context, lab *stage.Lab, r *suite.Report) error {
	s := &stage.Stage{Lab: lab, Name: lab.Case, Options: stage.Options{NoBudget: true, NotPaced: true}}
	actual, err := pullThroughNarrowLink(ctx, s)
	if err != nil {
		return err
	}
	predicted, err := simulateNarrowLink(ctx, s)
	if err != nil {
		return err
	}
	r.Note("real", fmt.Sprintf("%.1fs", actual))
	r.Note("simulated", fmt.Sprintf("%.1fs", predicted))
	// The same tolerance as for the 95th percentile of the other cases.
	if math.Abs(predicted-actual) > actual/4 {
		r.Miss(fmt.Errorf("%w: the last pod was ready after %.1f s, and the simulation says %.1f s", errTimes, actual, predicted))
	}
	return nil
}

// pullThroughNarrowLink starts a pod of each app on each node, and returns the seconds until all are ready.
func pullThroughNarrowLink(ctx context.Context, s *stage.Stage) (seconds float64, err error) {
	host := s.Name + ".test"
	certificate, err := s.Registry.CA().Leaf(host)
	if err != nil {
		return 0, err
	}
	registry, err := realregistry.Start(ctx, realregistry.Options{
		Name: host, Address: s.Cluster.HostAddress(), Certificate: certificate, LogsDir: s.Cluster.LogsDir(),
	})
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, registry.Stop()) }()
	if err := errors.Join(s.Reach(host), s.Namespace(ctx, s.Name, false)); err != nil {
		return 0, err
	}
	names := []string{"base"}
	for i := range apps {
		names = append(names, fmt.Sprintf("app-%d", i+1))
	}
	ref := func(name string) string { return registry.Host() + "/" + name + ":1" }
	for _, name := range names {
		image, err := s.Maker.Image(images.Spec{Name: ref(name), Layers: []images.Layer{{Name: ref(name), Size: layerMegabytes * 1e6}}})
		if err != nil {
			return 0, err
		}
		if err := registry.Push(ctx, ref(name), image); err != nil {
			return 0, err
		}
	}
	start := func(names []string) error {
		for _, name := range names {
			if err := s.Create(ctx, ground.Deployment(s.Name, name, ref(name), stage.Nodes)); err != nil {
				return err
			}
		}
		return s.Await(ctx, names...)
	}
	// The first Deployment brings the layer that all images share to each node.
	if err := errors.Join(start(names[:1]), registry.Narrow(ctx, linkMegabits)); err != nil {
		return 0, err
	}
	began := time.Now()
	err = start(names[1:])
	return time.Since(began).Seconds(), err
}

// simulateNarrowLink returns the seconds until all pods are ready in a simulation of the same scale-up.
func simulateNarrowLink(ctx context.Context, s *stage.Stage) (float64, error) {
	text := fmt.Sprintf(`apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: narrow-link}
spec:
  registries: [{name: distribution, host: registry.example, bandwidth: %dMbps}]
  nodePools: [{name: nodes, nodes: %d, kubelet: {serializeImagePulls: false, registryPullQPS: 0}}]
  policies: [{name: none, unpaced: {}}]
  images: [{name: app, count: %d, registry: distribution, layers: [{digest: own, size: %dMB}]}]
  workloads:
`, linkMegabits, stage.Nodes, apps, layerMegabytes)
	for i := range apps {
		// The test's pods have no readiness probe.
		text += fmt.Sprintf("  - {name: app-%d, image: app-%[1]d, replicas: %d, cold: true, startup: {constant: 0s}}\n", i+1, stage.Nodes)
	}
	file := filepath.Join(s.Cluster.LogsDir(), "narrow-link.yaml")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		return 0, err
	}
	out := s.Kubectl(ctx, "pace", "simulate", file, "-o", "json")
	var result report.Result
	if err := json.Unmarshal([]byte(out.Stdout), &result); err != nil || out.Code != 0 {
		return 0, fmt.Errorf("simulating the narrow link: %s", out)
	}
	simulated := result.Policies[0]
	if simulated.Pulls != pulls || simulated.MakespanSeconds == nil {
		return 0, fmt.Errorf("the simulation has %v pulls and %v unfinished pods, want %d and none", simulated.Pulls, simulated.UnfinishedPods, pulls)
	}
	return *simulated.MakespanSeconds, nil
}

//go:build linux

package fidelity

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// addedNodes is how many nodes the simulation adds to the imported cluster, with a pod for each.
// That is one and a half times the limit.
const addedNodes = stage.Limit * 3 / 2

// simulateImported lets the plugin write the cluster as a scenario. It checks the scenario, adds a
// scale-up and runs it. Then it does the same with all names hashed.
func simulateImported(ctx context.Context, lab *stage.Lab, r *suite.Report) error {
	s, err := lab.New(ctx, lab.Case, stage.Options{})
	if err != nil {
		return err
	}
	if err := s.Deploy(ctx, "bakery", stage.Nodes); err != nil {
		return err
	}
	if err := s.Await(ctx, "bakery"); err != nil {
		return err
	}
	plain, err := importCluster(ctx, s)
	if err != nil {
		return err
	}
	if err := checkImported(s, plain); err != nil {
		return err
	}
	if err := checkSimulates(ctx, s, plain, s.Name+"/bakery"); err != nil {
		return err
	}
	hidden, err := importCluster(ctx, s, "--anonymize")
	if err != nil {
		return err
	}
	r.Note("bytes", len(plain))
	return errors.Join(checkNamesHidden(hidden, s.Name, s.Host.Name(), "node-1", "bakery"), checkSimulates(ctx, s, hidden, ""))
}

// importCluster returns the cluster as the plugin writes it.
func importCluster(ctx context.Context, s *stage.Stage, flags ...string) (string, error) {
	out := s.Kubectl(ctx, append([]string{"pace", "simulate", "import", "--name", "lab"}, flags...)...)
	if out.Code != 0 {
		return "", fmt.Errorf("importing: %s", out)
	}
	return out.Stdout, nil
}

// checkImported compares the scenario with the stage.
func checkImported(s *stage.Stage, text string) error {
	sc, err := scenario.Decode([]byte(text))
	if err != nil {
		return fmt.Errorf("reading what was imported: %w", err)
	}
	var errs []error
	nodes := 0
	for _, p := range sc.Spec.NodePools {
		nodes += p.Nodes
	}
	if nodes != stage.Nodes {
		errs = append(errs, fmt.Errorf("%d nodes were imported, want %d", nodes, stage.Nodes))
	}
	i := slices.IndexFunc(sc.Spec.Workloads, func(w scenario.Workload) bool { return w.Name == s.Name+"/bakery" })
	if i < 0 {
		return errors.Join(append(errs, fmt.Errorf("workload %s/bakery was not imported", s.Name))...)
	}
	if w := sc.Spec.Workloads[i]; w.Replicas != stage.Nodes || w.Image != s.Image("bakery") {
		errs = append(errs, fmt.Errorf("imported %d replicas of %s, want %d of %s", w.Replicas, w.Image, stage.Nodes, s.Image("bakery")))
	}
	if spread := sc.Spec.Workloads[i].TopologySpreadConstraints; len(spread) != 1 {
		errs = append(errs, fmt.Errorf("imported the topology spread constraints %+v, want the Deployment's one", spread))
	}
	i = slices.IndexFunc(sc.Spec.Registries, func(r scenario.Registry) bool { return r.Host == s.Host.Name() })
	if i < 0 || len(sc.Spec.Registries[i].Limiters) == 0 {
		return errors.Join(append(errs, fmt.Errorf("no limit of %s was imported", s.Host.Name()))...)
	}
	if l := sc.Spec.Registries[i].Limiters[0]; l.Limit != s.Options.Limit || l.Window != s.Options.Window {
		errs = append(errs, fmt.Errorf("imported a limit of %d in %s, want %d in %s", l.Limit, l.Window, s.Options.Limit, s.Options.Window))
	}
	return errors.Join(errs...)
}

// checkSimulates adds a scale-up onto cold nodes to the scenario and runs it. The stage's pods must
// spread evenly over the nodes, so each new node pulls once. With Pace no pull may be throttled.
// If workload is empty, the names are hashed and the stage's workload is found by its size.
func checkSimulates(ctx context.Context, s *stage.Stage, text, workload string) error {
	sc, err := scenario.Decode([]byte(text))
	if err != nil {
		return fmt.Errorf("reading what was imported: %w", err)
	}
	if workload == "" {
		workload, err = hashedWorkload(sc)
		if err != nil {
			return err
		}
	}
	edits := fmt.Sprintf("[{at: 1m, addNodes: {pool: %q, count: %d}}, {at: 1m, scale: {workload: %q, replicas: %d}}]",
		sc.Spec.NodePools[0].Name, addedNodes, workload, stage.Nodes+addedNodes)
	file, err := os.CreateTemp(s.Cluster.LogsDir(), "imported-*.yaml")
	if err != nil {
		return fmt.Errorf("keeping what was imported: %w", err)
	}
	defer func() { _ = file.Close() }()
	grown := strings.Replace(text, "\n  timeline: []", "\n  timeline: "+edits, 1)
	if _, err := file.WriteString(grown); err != nil {
		return fmt.Errorf("keeping what was imported: %w", err)
	}
	out := s.Kubectl(ctx, "pace", "simulate", file.Name(), "-o", "json")
	var result report.Result
	if out.Code != 0 {
		return fmt.Errorf("simulating what was imported: %s", out)
	}
	if err := json.Unmarshal([]byte(out.Stdout), &result); err != nil {
		return fmt.Errorf("simulating what was imported: %w\n%s", err, out)
	}
	want := map[string]int64{"none": addedNodes, "pace": addedNodes}
	for _, p := range result.Policies {
		pulls, known := want[p.Name]
		pulledRight := known && int64(p.Pulls) == pulls
		refusedWithPace := p.Name == "pace" && p.Throttled != 0
		if !pulledRight || refusedWithPace || p.UnfinishedPods != 0 {
			return fmt.Errorf("policy %s: %d pulls, %d refused, %d pods unfinished; want %d pulls, none refused with Pace, and all pods ready",
				p.Name, p.Pulls, p.Throttled, p.UnfinishedPods, pulls)
		}
		delete(want, p.Name)
	}
	if len(want) > 0 {
		return fmt.Errorf("policies none and pace were not imported, but %s", strings.Join(result.Names(), ", "))
	}
	return nil
}

// hashedWorkload finds the stage's workload in a scenario without names. It is the only one with so
// many replicas whose registry has a limit.
func hashedWorkload(sc *scenario.Scenario) (string, error) {
	limited := map[string]bool{}
	for _, r := range sc.Spec.Registries {
		limited[r.Name] = len(r.Limiters) > 0
	}
	from := map[string]string{}
	for _, i := range sc.Spec.Images {
		from[i.Name] = i.Registry
	}
	for _, w := range sc.Spec.Workloads {
		if w.Replicas == stage.Nodes && limited[from[w.Image]] {
			return w.Name, nil
		}
	}
	return "", errors.New("no workload of the stage is left without its name")
}

// checkNamesHidden returns an error if the text contains one of the words.
func checkNamesHidden(text string, words ...string) error {
	var errs []error
	for _, word := range words {
		if strings.Contains(text, word) {
			errs = append(errs, fmt.Errorf("with its names hashed the scenario says %q", word))
		}
	}
	return errors.Join(errs...)
}

// Package scene is the case that the demo plays, simulated and on a real cluster, with its results.
// Both use the same scenario file, so it is the same case.
//
// It starts no cluster. Package real does that.
package scene

import (
	"context"
	_ "embed" // for the scenario
	"errors"
	"flag"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

//go:embed demo.yaml
var file []byte

// File is the path of the scenario in the repository.
const File = "test/demo/scene/demo.yaml"

// Scene is the case as the real cluster plays it.
type Scene struct {
	Nodes int
	// Each workload gets a new image of its own.
	Workloads []Workload
	// Limit is how many pulls the registry allows an account in any Window.
	Limit  int64
	Window time.Duration

	scenario *scenario.Scenario
}

// Workload is a Deployment.
type Workload struct {
	Name     string
	Replicas int
	// ReleasedAfter is the time from the first release to that of this workload.
	ReleasedAfter time.Duration
}

// Parse returns the case. It adds flags for its size to set and applies them.
func Parse(set *flag.FlagSet, args []string) (*Scene, error) {
	s, err := read()
	if err != nil {
		return nil, err
	}
	set.IntVar(&s.Nodes, "nodes", s.Nodes, "nodes of the cluster, and replicas of each workload")
	set.Int64Var(&s.Limit, "limit", s.Limit, "pulls that the registry allows in a window")
	set.DurationVar(&s.Window, "window", s.Window, "the registry's window")
	if err := set.Parse(args); err != nil {
		return nil, err
	}
	if s.Nodes < 2 {
		return nil, fmt.Errorf("-nodes %d: want 2 at least, as one is lost", s.Nodes)
	}
	edits := []scenario.Edit{
		{Path: "nodePools[general].nodes", Value: strconv.Itoa(s.Nodes)},
		{Path: "registries[hub].limiters[0].limit", Value: strconv.FormatInt(s.Limit, 10)},
		{Path: "registries[hub].limiters[0].window", Value: s.Window.String()},
	}
	for _, w := range s.Workloads {
		edits = append(edits, scenario.Edit{Path: "workloads[" + w.Name + "].replicas", Value: strconv.Itoa(s.Nodes)})
	}
	return read(edits...)
}

// read returns the case of the scenario file with those edits.
func read(edits ...scenario.Edit) (*Scene, error) {
	sc, err := scenario.With(file, edits...)
	if err != nil {
		return nil, fmt.Errorf("reading the demo's scenario: %w", err)
	}
	limiter := sc.Spec.Registries[0].Limiters[0]
	s := &Scene{Nodes: sc.Spec.NodePools[0].Nodes, Limit: limiter.Limit, Window: limiter.Window, scenario: sc}
	releasedAfter := map[string]time.Duration{}
	for _, e := range sc.Spec.Timeline {
		if e.SetImage != nil {
			releasedAfter[e.SetImage.Workload] = e.At
		}
	}
	for _, w := range sc.Spec.Workloads {
		s.Workloads = append(s.Workloads, Workload{Name: w.Name, Replicas: w.Replicas, ReleasedAfter: releasedAfter[w.Name]})
	}
	return s, nil
}

// Pods returns the number of pods of all workloads.
func (s *Scene) Pods() int {
	pods := 0
	for _, w := range s.Workloads {
		pods += w.Replicas
	}
	return pods
}

// ReleasedWithin returns the time from the first release to the last.
func (s *Scene) ReleasedWithin() time.Duration {
	var last time.Duration
	for _, w := range s.Workloads {
		last = max(last, w.ReleasedAfter)
	}
	return last
}

// Release calls release for each workload at its time, side by side as pipelines would, and waits until all calls have returned.
func (s *Scene) Release(ctx context.Context, release func(Workload) error) error {
	errs := make([]error, len(s.Workloads))
	var releases sync.WaitGroup
	for i, w := range s.Workloads {
		releases.Go(func() {
			select {
			case <-ctx.Done():
				errs[i] = context.Cause(ctx)
			case <-time.After(w.ReleasedAfter):
				errs[i] = release(w)
			}
		})
	}
	releases.Wait()
	return errors.Join(errs...)
}

// Simulate plays the case without a cluster, as `kubectl pace simulate` does, and then loses a
// node.
func (s *Scene) Simulate(ctx context.Context) (played Played, err error) {
	result, err := simulate.Run(ctx, s.scenario, simulate.Options{})
	if err != nil {
		return played, err
	}
	for i, outcome := range []*Outcome{&played.Alone, &played.Paced} {
		release := result.Policies[i]
		if *outcome, err = outcomeOf(release); err != nil {
			return played, err
		}
		if outcome.Lost, err = s.loseNode(ctx, s.scenario.Spec.Policies[i], release); err != nil {
			return played, err
		}
	}
	return played, nil
}

// loseNode repeats the release under one policy and goes on: builds use up the limit, and then a
// node is lost. A timeline can only remove the oldest node, whatever runs there.
func (s *Scene) loseNode(ctx context.Context, policy scenario.Policy, release report.Policy) (Loss, error) {
	built := seconds(*release.MakespanSeconds) + time.Second
	lost := built + time.Second
	longer := *s.scenario
	longer.Spec.Policies, longer.Spec.Goals = []scenario.Policy{policy}, nil
	longer.Spec.Timeline = slices.Concat(longer.Spec.Timeline, []scenario.Entry{
		{At: built, AddNodes: &scenario.AddNodes{Pool: "builds", Count: remainingAt(release, built)}},
		{At: lost, RemoveNodes: &scenario.RemoveNodes{Pool: "general", Count: 1}},
	})
	result, err := simulate.Run(ctx, &longer, simulate.Options{})
	if err != nil {
		return Loss{}, err
	}
	after, err := outcomeOf(result.Policies[0])
	return Loss{Took: max(after.Took-lost, 0), Refused: after.Refused - int(release.Throttled)}, err
}

// remainingAt returns the quota that is left at a time.
func remainingAt(p report.Policy, at time.Duration) int {
	quota := p.Series[slices.IndexFunc(p.Series, func(c report.Series) bool { return c.Kind == report.Remaining })]
	remaining := 0
	for _, point := range quota.Points {
		if seconds(point.Seconds) <= at {
			remaining = int(point.Value)
		}
	}
	return remaining
}

func outcomeOf(p report.Policy) (Outcome, error) {
	if p.MakespanSeconds == nil || p.FirstPullStartSeconds == nil {
		return Outcome{}, fmt.Errorf("policy %s: %d pods were not ready at the end of the simulation", p.Name, p.UnfinishedPods)
	}
	return Outcome{
		Refused: int(p.Throttled), Pulls: p.Pulls, Took: seconds(*p.MakespanSeconds),
		Spread: seconds(*p.LastPullStartSeconds - *p.FirstPullStartSeconds), Nodes: p.NodesPerWorkload, FullestNode: p.FullestNode,
	}, nil
}

func seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

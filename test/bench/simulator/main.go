//go:build linux

// Command simulator measures how the CPU time and memory of `kubectl pace simulate`, `plan` and `simulate import` grow with the
// cluster. It simulates a scale-up, a release and a node replacement at two sizes, with Pace and without. It does the same for two
// sets of manifests whose workloads stay the same while the nodes grow, and for the five scenarios of events.go.
//
//	go run ./test/bench/simulator [-nodes 2000] [-rounds 1] [-against COMMIT]
//	go run ./test/bench/simulator -print release > release.yaml
//
// Every run gets one core. Each figure is the lowest of all rounds, because other programs can only add to it.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	"github.com/pullpace/pace/cmd/release/artifacts"
)

const (
	// growth is the factor between the two sizes.
	growth = 10
	// minNodes leaves the smaller cluster three workloads.
	minNodes = 200
)

type options struct {
	nodes   int
	rounds  int
	against string
	print   string
}

func main() {
	var o options
	flag.IntVar(&o.nodes, "nodes", 2000, "the nodes of the larger cluster; the smaller one has a tenth")
	flag.IntVar(&o.rounds, "rounds", 1, "how often each command runs")
	flag.StringVar(&o.against, "against", "", "also compare the run of a million pods, and each plan, with the plugin of this commit")
	flag.StringVar(&o.print, "print", "", "print a scenario and measure nothing: "+scenarioNames)
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := o.run(ctx)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "error:", err)
		os.Exit(1)
	}
}

func (o options) run(ctx context.Context) (err error) {
	if o.nodes < minNodes {
		return fmt.Errorf("-nodes is %d, want %d or more", o.nodes, minNodes)
	}
	dir, err := os.MkdirTemp("", "pace-bench-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	here, err := artifacts.Find(ctx)
	if err != nil {
		return err
	}
	current := plugin(filepath.Join(dir, "current"))
	if err := current.build(ctx, here); err != nil {
		return err
	}
	if o.print != "" {
		return printScenario(ctx, current, here, o.print, o.nodes)
	}
	var b benchmark
	for _, s := range shapes() {
		if err := b.addShape(ctx, current, s, o.nodes); err != nil {
			return err
		}
	}
	for _, s := range samples(here) {
		if err := b.addSample(ctx, current, s, o.nodes); err != nil {
			return err
		}
	}
	b.addEvents(current)
	b.addPlans(current)
	b.addImport(current)
	if err := b.addComparisons(ctx, current, o.against); err != nil {
		return err
	}
	rounds := max(o.rounds, 1)
	for round := range rounds {
		for _, m := range b.measurements {
			fmt.Fprintf(os.Stderr, "round %d of %d: %s\n", round+1, rounds, m.name)
			if err := m.run(ctx); err != nil {
				return err
			}
		}
	}
	return b.print(os.Stdout)
}

// singleRun simulates one policy of a scenario. With JSON output, the plugin tries no remedies and makes no trials.
func singleRun(scenario, policy string) command {
	return command{args: []string{"simulate", "-", "--policy", policy, "-o", "json"}, input: scenario}
}

// pair is one scenario without Pace and with it.
type pair struct {
	unpaced *measurement
	paced   *measurement
}

// importer returns the command that imports a scenario which ends with this many nodes.
type importer func(nodes int) command

func (b *benchmark) addPair(ctx context.Context, p plugin, name string, imports importer, nodes int) (pair, error) {
	scenario, _, err := p.run(ctx, imports(nodes))
	if err != nil {
		return pair{}, err
	}
	name = fmt.Sprintf("%s, %d nodes", name, nodes)
	return pair{
		unpaced: b.measure(name+", without Pace", p, singleRun(string(scenario), "none")),
		paced:   b.measure(name+", with Pace", p, singleRun(string(scenario), "pace")),
	}, nil
}

func (b *benchmark) addShape(ctx context.Context, p plugin, s shape, nodes int) error {
	small, err := b.addPair(ctx, p, s.name, s.importCommand, nodes/growth)
	if err != nil {
		return err
	}
	large, err := b.addPair(ctx, p, s.name, s.importCommand, nodes)
	if err != nil {
		return err
	}
	plan := b.measure(fmt.Sprintf("%s, %d nodes, plan", s.name, nodes), p, s.command(nodes, "plan"))
	b.plans = append(b.plans, plan)
	b.ratios = append(b.ratios,
		ratio{name: s.name + ": with Pace / without", of: large.paced, to: large.unpaced, goal: cpuAtMost(5)},
		ratio{name: s.name + ": plan / one run without Pace", of: plan, to: large.unpaced, goal: cpuAtMost(20)},
		ratio{name: s.name + ": ten times the size, without Pace", of: large.unpaced, to: small.unpaced, goal: asTheEvents()},
		ratio{name: s.name + ": ten times the size, with Pace", of: large.paced, to: small.paced, goal: asTheEvents()},
	)
	return nil
}

func (b *benchmark) addSample(ctx context.Context, p plugin, s sample, nodes int) error {
	small, err := b.addPair(ctx, p, s.name, s.importCommand, nodes/growth)
	if err != nil {
		return err
	}
	large, err := b.addPair(ctx, p, s.name, s.importCommand, nodes)
	if err != nil {
		return err
	}
	b.ratios = append(b.ratios,
		ratio{name: s.name + ": with Pace / without", of: large.paced, to: large.unpaced, goal: cpuAtMostPlus(6, time.Second)},
		ratio{name: s.name + ": ten times the nodes, without Pace", of: large.unpaced, to: small.unpaced, goal: cpuAtMost(15)},
		ratio{name: s.name + ": ten times the nodes, with Pace", of: large.paced, to: small.paced, goal: cpuAtMost(15)},
	)
	return nil
}

// addPlans plans a scale-up of many small Deployments, from a registry without a rate limit and from Docker Hub.
func (b *benchmark) addPlans(p plugin) {
	const workloads = 2000
	for _, host := range []string{"registry.example", "docker.io"} {
		planOf := func(workloads int) *measurement {
			c := command{
				args:  []string{"plan", "-f", "-", "--nodes", strconv.Itoa(workloads / 4), "--grow-by", "1.4"},
				input: deployments(workloads, host),
			}
			return b.measure(fmt.Sprintf("plan of %d Deployments from %s", workloads, host), p, c)
		}
		small := planOf(workloads / growth)
		large := planOf(workloads)
		b.plans = append(b.plans, large)
		b.ratios = append(b.ratios, ratio{name: "plan, " + host + ": ten times the size", of: large, to: small, goal: cpuAtMost(25)})
	}
}

// addImport imports nearly as many workloads as a scenario can hold, because the start of the process would hide the time for few.
func (b *benchmark) addImport(p plugin) {
	const workloads = 7000
	importOf := func(workloads int) *measurement {
		c := command{
			args:  []string{"simulate", "import", "-f", "-", "--nodes", strconv.Itoa(workloads / 12), "--grow-by", "2"},
			input: manifests(workloads, 3),
		}
		return b.measure(fmt.Sprintf("import of %d workloads", workloads), p, c)
	}
	small := importOf(workloads / growth)
	large := importOf(workloads)
	b.ratios = append(b.ratios, ratio{name: "import: ten times the workloads", of: large, to: small, goal: cpuAtMost(growth)})
}

// addComparisons measures a million pods without Pace. With a commit, it repeats that run and the plans with the plugin of that commit.
func (b *benchmark) addComparisons(ctx context.Context, current plugin, commit string) error {
	const name = "a million pods, without Pace"
	now := b.measure(name, current, singleRun(million, "none"))
	if commit == "" {
		return nil
	}
	earlier := current + "-earlier"
	before := b.measure(name+", at "+commit, earlier, now.command)
	b.ratios = append(b.ratios, ratio{name: "a million pods: now / at " + commit, of: now, to: before, goal: cpuAtMost(1.15)})
	for _, plan := range b.plans {
		before := b.measure(plan.name+", at "+commit, earlier, plan.command)
		b.ratios = append(b.ratios, ratio{name: plan.name + ": now / at " + commit, of: plan, to: before, goal: cpuAtMost(1.5)})
	}
	return earlier.buildAt(ctx, commit)
}

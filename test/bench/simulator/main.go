//go:build linux

// Command simulator measures the CPU time and memory of `kubectl pace simulate` on large scenarios, side by side with the
// plugin of an earlier commit.
//
//	go run ./test/bench/simulator [-against COMMIT] [-rounds 3]
//	go run ./test/bench/simulator -print services > services.yaml
//
// Every run gets one core. Each figure is the lowest of all rounds, because other programs can only add to it.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"text/tabwriter"
	"time"

	"github.com/pullpace/pace/release"
	"github.com/pullpace/pace/test/ground"
)

// slowWhenThrottled is the baseline for days with very many 429s.
const slowWhenThrottled = "4e9af97f"

// measurement is one scenario for one plugin.
type measurement struct {
	name     string
	plugin   string
	scenario string

	cpu     time.Duration
	peakKiB int64
	events  float64 // as the plugin prints them
}

// ratio compares two measurements of the same run, so it says more than either on a busy machine.
type ratio struct {
	of   *measurement
	to   *measurement
	goal string
}

func main() {
	against := flag.String("against", "715aefe1", "the commit to compare with")
	rounds := flag.Int("rounds", 3, "how often each scenario runs")
	show := flag.String("print", "", "print a scenario and measure nothing: million or services")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	var err error
	if *show != "" {
		err = printScenario(*show)
	} else {
		err = compare(ctx, *against, max(*rounds, 1))
	}
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "error:", err)
		os.Exit(1)
	}
}

func compare(ctx context.Context, commit string, rounds int) (err error) {
	dir, err := os.MkdirTemp("", "pace-bench-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	here, err := release.Find(ctx)
	if err != nil {
		return err
	}
	current := filepath.Join(dir, "current")
	earlier := filepath.Join(dir, "earlier")
	slow := filepath.Join(dir, "slow")
	if err := errors.Join(build(ctx, here, current), buildAt(ctx, commit, earlier), buildAt(ctx, slowWhenThrottled, slow)); err != nil {
		return err
	}
	sale, err := os.ReadFile(filepath.Join(here.Root, "simulate/testdata/planning/sale.yaml"))
	if err != nil {
		return err
	}
	var (
		millionPods    = &measurement{name: "a million pods", plugin: current, scenario: million}
		millionEarlier = &measurement{name: "a million pods, " + commit, plugin: earlier, scenario: million}
		manyPaced      = &measurement{name: "1,800 services, paced", plugin: current, scenario: services(manyServices, paced)}
		manyUnpaced    = &measurement{name: "1,800 services, unpaced", plugin: current, scenario: services(manyServices, unpaced)}
		few            = &measurement{name: "50 services", plugin: current, scenario: services(50, both)}
		tenfold        = &measurement{name: "500 services", plugin: current, scenario: services(500, both)}
		saleNow        = &measurement{name: "a sale", plugin: current, scenario: string(sale)}
		saleEarlier    = &measurement{name: "a sale, " + slowWhenThrottled, plugin: slow, scenario: string(sale)}
		jobPaced       = &measurement{name: "a throttled Job, paced", plugin: current, scenario: throttledJob(1, paced)}
		jobTenfold     = &measurement{name: "ten times its pods and nodes", plugin: current, scenario: throttledJob(10, paced)}
		jobUnpaced     = &measurement{name: "a throttled Job, unpaced", plugin: current, scenario: throttledJob(1, unpaced)}
	)
	all := []*measurement{millionPods, millionEarlier, manyPaced, manyUnpaced, few, tenfold, saleNow, saleEarlier, jobPaced, jobUnpaced, jobTenfold}
	for round := range rounds {
		fmt.Fprintf(os.Stderr, "round %d of %d\n", round+1, rounds)
		for _, m := range all {
			if err := m.run(ctx, dir); err != nil {
				return err
			}
		}
	}

	table := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "SCENARIO\tCPU\tMEMORY")
	for _, m := range all {
		fmt.Fprintf(table, "%s\t%.2f s\t%d MiB\n", m.name, m.cpu.Seconds(), m.peakKiB/1024)
	}
	fmt.Fprintln(table, "\nRATIO\tCPU\tMEMORY\tEVENTS\tGOAL")
	for _, r := range []ratio{
		{of: millionPods, to: millionEarlier, goal: "CPU at most 1.15, in 400 MiB"},
		{of: manyPaced, to: manyUnpaced, goal: "CPU at most 4"},
		{of: tenfold, to: few, goal: "none"},
		{of: saleNow, to: saleEarlier, goal: "CPU at most 0.1"},
		{of: jobPaced, to: jobUnpaced, goal: "CPU at most 3"},
		{of: jobTenfold, to: jobPaced, goal: "CPU and memory at most as the events"},
	} {
		cpu := r.of.cpu.Seconds() / r.to.cpu.Seconds()
		memory := float64(r.of.peakKiB) / float64(r.to.peakKiB)
		fmt.Fprintf(table, "%s / %s\t%.2f\t%.2f\t%.2f\t%s\n", r.of.name, r.to.name, cpu, memory, r.of.events/r.to.events, r.goal)
	}
	return table.Flush()
}

// buildAt builds the plugin of a commit. Its source is put beside the plugin.
func buildAt(ctx context.Context, commit, plugin string) error {
	dir := plugin + "-source"
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	source, err := ground.SourceAt(ctx, commit, dir)
	if err != nil {
		return err
	}
	return build(ctx, source, plugin)
}

func build(ctx context.Context, source release.Tree, plugin string) error {
	cmd := exec.CommandContext(ctx, "go", "build", "-o", plugin, "./cmd/kubectl-pace")
	cmd.Dir = source.Root
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("building the plugin in %s: %w\n%s", source.Root, err, out)
	}
	return nil
}

// run simulates the scenario once, and keeps the figures if they are the lowest so far.
func (m *measurement) run(ctx context.Context, dir string) error {
	file := filepath.Join(dir, "scenario.yaml")
	if err := os.WriteFile(file, []byte(m.scenario), 0o600); err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, m.plugin, "simulate", file)
	cmd.Env = append(os.Environ(), "GOMAXPROCS=1")
	out, err := cmd.CombinedOutput()
	if err != nil {
		return fmt.Errorf("simulating %s: %w\n%s", m.name, err, out)
	}
	m.events = eventsIn(string(out))
	cpu := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	peakKiB := int64(cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss)
	if m.cpu == 0 {
		m.cpu = cpu
		m.peakKiB = peakKiB
	}
	m.cpu = min(m.cpu, cpu)
	m.peakKiB = min(m.peakKiB, peakKiB)
	return nil
}

// eventsIn returns NaN if the output does not count the events.
func eventsIn(output string) float64 {
	count := regexp.MustCompile(`[\d,]+ events`).FindString(output)
	events, err := strconv.ParseFloat(strings.NewReplacer(",", "", " events", "").Replace(count), 64)
	if err != nil {
		return math.NaN()
	}
	return events
}

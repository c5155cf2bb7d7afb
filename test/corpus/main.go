// Command corpus compares clusters with and without Pace. It simulates random days twice: without Pace, and with its
// defaults.
//
//	go run ./test/corpus [-days 1-100] [-worst 10] [-budget FIELDS] [-peers SIDE] [-keep DIR] [-v]
//	go run ./test/corpus -ordinary 1-192 [-worst 10] [-policy FIELDS] [-keep DIR] [-v]
//	go run ./test/corpus -surges 1-60 [-shape NAME] [-worst 10] [-policy FIELDS] [-keep DIR] [-v]
//	go run ./test/corpus -mixed 1-600 [-worst 10] [-policy FIELDS] [-keep DIR] [-v]
//	go run ./test/corpus -outages 1-100 [-drains] [-worst 10] [-policy FIELDS] [-keep DIR] [-v]
//	go run ./test/corpus -short-limits 1-200 [-worst 10] [-policy FIELDS] [-keep DIR] [-v]
//	go run ./test/corpus -nodes 1-30 [-keep DIR]
//	go run ./test/corpus -odd 1-900 [-worst 10] [-keep DIR] [-v]
//	go run ./test/corpus -figures
//
// It prints the days with the worst ratio, and key=value figures for all. The ratio is how long the last pod took until
// it was ready, with Pace divided by without: 0.5 means twice as fast. If a promise is broken, it says which, and the
// exit code is not 0. Promises about means need at least a hundred days. A single day breaks a promise only if it does so with each
// of three seeds of the simulator. The figures are those of the first seed. A day fails at once if Pace evicts a pod whose main
// container has started.
//
// The days of -days have plain pods and a registry that states its limit, and new nodes are held. Pace is tuned on days 1
// to 100. To see whether that also helps on other days, use -days 101-300.
//
// With -ordinary the workloads have few replicas, sidecars and volumes, and the registry has one of eight troubles. Beside the
// waits, it prints their price in spread and outages. Pace is tuned on days 1 to 192.
//
// With -surges an autoscaler multiplies the nodes of a nearly full pool. Pace is tuned on days 1 to 120. With -shape, only the
// days with a quota run, in a cluster with one more ordinary fact, such as a zone constraint.
//
// With -mixed the pools, workloads, scheduling rules and events of a small cluster are drawn independently. These days look for
// harm, and measure no gain. Each harmful day is made as small as its harm allows, and written to a file for kubectl pace simulate.
//
// With -outages, DaemonSets, StatefulSets and Recreate Deployments get new images while the quota is short, the registry is down, the
// images are large, or nothing is wrong. These days measure how long running services are missing, and not how long new pods wait.
//
// With -short-limits, rollouts and Jobs begin up to 60 s apart, and the registry limits pulls or requests in a window of 1 s to 5
// minutes. Each day is shown beside its floor, the time that the limit needs for the fewest possible pulls. Pace is tuned on days 1
// to 400.
//
// With -nodes, many nodes join or are replaced, and their DaemonSets cause most pulls.
//
// With -odd the days are unusual: slow starts, hourly Jobs, DaemonSets that are replaced, nodes that come and go,
// faults, others who use up the whole limit. It lists the days on which pods are ready later than without Pace, by the
// last pod and by the mean of all.
//
// With -figures it measures the simulated tables of docs/benchmarks.md, and writes them into that page.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/pullpace/pace/simulate/memory"
	"github.com/pullpace/pace/simulate/scenario"
)

// settings are those of the command line.
type settings struct {
	drains       bool
	days         string
	ordinaryDays string
	surgeDays    string
	shape        string
	mixedDays    string
	outageDays   string
	shortDays    string
	oddDays      string
	nodeDays     string
	worst        uint
	budget       string
	policy       string
	peers        string
	keep         string
	mirror       bool
	verbose      bool
	figures      bool
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	s := settings{}
	flag.StringVar(&s.days, "days", "1-100", "their `seeds`, as 12,101-300")
	flag.StringVar(&s.ordinaryDays, "ordinary", "", "take days of ordinary workloads instead, by their `seeds`, as 1-192")
	flag.StringVar(&s.surgeDays, "surges", "", "take autoscaled scale-ups instead, by their `seeds`, as 1-60")
	flag.StringVar(&s.shape, "shape", "", "with -surges, the `name` of one more fact about the cluster: "+shapesInUsage)
	flag.StringVar(&s.mixedDays, "mixed", "", "search mixed days for harm instead, by their `seeds`, as 1-600")
	flag.StringVar(&s.outageDays, "outages", "", "take rollouts that delete pods first instead, by their `seeds`, as 1-100")
	flag.StringVar(&s.shortDays, "short-limits", "", "take days with limits per second or minute instead, by their `seeds`, as 1-200")
	flag.StringVar(&s.oddDays, "odd", "", "take unusual days instead, by their `seeds`, as 1-900")
	flag.StringVar(&s.nodeDays, "nodes", "", "take days of new nodes with DaemonSets instead, by their `seeds`, as 1-30")
	flag.UintVar(&s.worst, "worst", 10, "how many of the worst days to print")
	flag.StringVar(&s.budget, "budget", "", "`fields` of the paced side's PullBudget, as 'reserve: {percent: 10}'")
	flag.BoolVar(&s.drains, "drains", false, "with -outages, replace all nodes instead of changing images")
	flag.StringVar(&s.policy, "policy", "", "with -ordinary, -surges, -mixed, -outages or -short-limits, `fields` of the PacePolicy, as 'placement: {follow: Never}'")
	flag.StringVar(&s.peers, "peers", "", "have nodes serve each other on a `side`: paced, or both")
	flag.StringVar(&s.keep, "keep", "", "`folder` that keeps the days, as scenarios for kubectl pace simulate")
	flag.BoolVar(&s.mirror, "mirror", false, "with -ordinary or -surges, try a pull-through cache with the running images in place of Pace")
	flag.BoolVar(&s.verbose, "v", false, "print each day when it is done, and how long it took")
	flag.BoolVar(&s.figures, "figures", false, "measure the tables of docs/benchmarks.md instead, and write them into that page")
	flag.Parse()
	if err := run(ctx, s); err != nil {
		fmt.Fprintln(os.Stderr, "corpus:", err)
		stop()
		os.Exit(1)
	}
}

// parseSeeds reads seeds, as 12,101-300.
func parseSeeds(text string) ([]int, error) {
	var seeds []int
	for part := range strings.SplitSeq(text, ",") {
		first, last, ranged := strings.Cut(part, "-")
		if !ranged {
			last = first
		}
		from, err := strconv.ParseUint(first, 10, 16)
		if err != nil {
			return nil, err
		}
		to, err := strconv.ParseUint(last, 10, 16)
		if err != nil {
			return nil, err
		}
		if to < from {
			return nil, fmt.Errorf("%s ends before it begins", part)
		}
		seeds = append(seeds, seedRange(int(from), int(to))...)
	}
	return seeds, nil
}

func seedRange(first, last int) (seeds []int) {
	for seed := first; seed <= last; seed++ {
		seeds = append(seeds, seed)
	}
	return seeds
}

func only[Day any](days []Day, keeps func(Day) bool) []Day {
	return slices.DeleteFunc(slices.Clone(days), func(day Day) bool { return !keeps(day) })
}

// checkFlags refuses a flag that the chosen kind of day would ignore.
func (s settings) checkFlags() error {
	if s.figures && s != (settings{figures: true, days: s.days, worst: s.worst}) {
		return errors.New("-figures takes no other flag")
	}
	if s.policy != "" && s.ordinaryDays+s.surgeDays+s.mixedDays+s.outageDays+s.shortDays == "" {
		return errors.New("-policy needs -ordinary, -surges, -mixed, -outages or -short-limits")
	}
	if s.shape != "" && (s.surgeDays == "" || !shape(s.shape).isKnown()) {
		return errors.New("-shape needs -surges, and is " + shapesInUsage)
	}
	if s.mirror && (s.policy != "" || s.ordinaryDays+s.surgeDays == "") {
		return errors.New("-mirror needs -ordinary or -surges, and takes no -policy")
	}
	if (s.budget != "" || s.peers != "") && s.ordinaryDays+s.surgeDays+s.mixedDays+s.outageDays+s.shortDays+s.oddDays+s.nodeDays != "" {
		return errors.New("-budget and -peers apply only to -days")
	}
	return nil
}

func run(ctx context.Context, s settings) error {
	if err := s.checkFlags(); err != nil {
		return err
	}
	if s.figures {
		return writeFigures(ctx, "docs/benchmarks.md")
	}
	seeds, err := parseSeeds(cmp.Or(s.ordinaryDays, s.surgeDays, s.mixedDays, s.outageDays, s.shortDays, s.nodeDays, s.oddDays, s.days))
	if err != nil {
		return fmt.Errorf("reading which days: %w", err)
	}
	if s.keep != "" {
		if err := os.MkdirAll(s.keep, 0o755); err != nil {
			return err
		}
	}
	if s.ordinaryDays != "" {
		return s.runOrdinary(ctx, seeds)
	}
	if s.surgeDays != "" {
		return s.runSurges(ctx, seeds)
	}
	if s.mixedDays != "" {
		return s.runMixed(ctx, seeds, os.Stdout)
	}
	if s.outageDays != "" {
		return s.runOutages(ctx, seeds)
	}
	if s.shortDays != "" {
		return s.runShortLimits(ctx, seeds)
	}
	if s.nodeDays != "" {
		return s.runNodes(ctx, seeds)
	}
	days, failed := s.compare(ctx, seeds)
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if s.oddDays != "" {
		fmt.Print(oddTable(days, failed, s.worst))
		return nil
	}
	all := summarize(days, failed)
	fmt.Print(table(days, s.worst))
	fmt.Println(all)
	return errorOf(all.brokenPromises())
}

func (s settings) runOrdinary(ctx context.Context, seeds []int) error {
	days, failed := simulateAll(ctx, seeds, s.verbose, s.ordinaryDay)
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	all := summarizeOrdinary(days, failed)
	fmt.Print(ordinaryTable(days, s.worst), troubleTable(days))
	fmt.Println(all)
	if s.mirror && failed == 0 {
		return nil // the promises are those of Pace
	}
	return errorOf(all.brokenPromises())
}

func errorOf(brokenPromises []string) error {
	if len(brokenPromises) == 0 {
		return nil
	}
	return errors.New(strings.Join(brokenPromises, "; "))
}

func (s settings) compare(ctx context.Context, seeds []int) (days []comparison, failed int) {
	return simulateAll(ctx, seeds, s.verbose, s.day)
}

// progressEvery is the time between two messages about progress.
const progressEvery = 10 * time.Second

// simulateAll simulates days, one on each processor at a time, and returns them by seed. failed counts those that could not be
// simulated.
func simulateAll[Day fmt.Stringer](ctx context.Context, seeds []int, verbose bool, simulateDay func(context.Context, int) (Day, error)) (days []Day, failed int) {
	seeds = slices.Compact(slices.Sorted(slices.Values(seeds)))
	workers := runtime.GOMAXPROCS(0)
	defer memory.Settle(&scenario.Spec{}, workers)() // a day needs only a few MB
	next := make(chan int)
	lastProgress := time.Now()
	bySeed := map[int]Day{}
	var mu sync.Mutex
	var all sync.WaitGroup
	for range workers {
		all.Go(func() {
			for seed := range next {
				began := time.Now()
				day, err := simulateDay(ctx, seed)
				mu.Lock()
				if err != nil {
					failed++
					fmt.Fprintf(os.Stderr, "day-%d: %v\n", seed, err)
				} else {
					bySeed[seed] = day
				}
				if verbose && err == nil {
					fmt.Fprintf(os.Stderr, "%s   in %.1f s\n", day, time.Since(began).Seconds())
				}
				if !verbose && time.Since(lastProgress) > progressEvery {
					lastProgress = time.Now()
					fmt.Fprintf(os.Stderr, "%d of %d days\n", len(bySeed)+failed, len(seeds))
				}
				mu.Unlock()
			}
		})
	}
	for _, seed := range seeds {
		if ctx.Err() == nil {
			next <- seed
		}
	}
	close(next)
	all.Wait()
	for _, seed := range seeds {
		if day, simulated := bySeed[seed]; simulated {
			days = append(days, day)
		}
	}
	return days, failed
}

// simulateEach is simulateAll for callers that need every day.
func simulateEach[Day fmt.Stringer](ctx context.Context, seeds []int, simulateDay func(context.Context, int) (Day, error)) ([]Day, error) {
	days, failed := simulateAll(ctx, seeds, false, simulateDay)
	return days, errorIfIncomplete(ctx, failed)
}

func errorIfIncomplete(ctx context.Context, failed int) error {
	if ctx.Err() == nil && failed > 0 {
		return fmt.Errorf("%d days could not be simulated", failed)
	}
	return context.Cause(ctx)
}

// keepScenario writes the scenario of a day to a file if -keep is set.
func (s settings) keepScenario(seed int, text string) error {
	if s.keep == "" {
		return nil
	}
	return os.WriteFile(s.keptFile(seed), []byte(text), 0o644)
}

func (s settings) keptFile(seed int) string {
	return filepath.Join(s.keep, fmt.Sprintf("day-%d.yaml", seed))
}

func (s settings) ordinaryDay(ctx context.Context, seed int) (ordinaryResult, error) {
	d := newOrdinaryDay(seed, false)
	d.policy = s.policy
	d.mirror = s.mirror
	if err := s.keepScenario(seed, d.scenario()); err != nil {
		return ordinaryResult{}, err
	}
	day, harms, err := findHarms(func(draw int) (ordinaryResult, error) { return compareOrdinary(ctx, d, draw) })
	day.harms = harms
	return day, err
}

// day simulates one plain or odd day.
func (s settings) day(ctx context.Context, seed int) (comparison, error) {
	text := day(seed, s.budget)
	if s.oddDays != "" {
		text = oddDay(seed)
	}
	if err := s.keepScenario(seed, text); err != nil {
		return comparison{}, err
	}
	const peers = "  mirrors: [{name: peers, for: [hub], peers: true}]\n"
	switch {
	case s.oddDays != "":
		return compareOdd(ctx, seed, text)
	case s.peers == "":
		return compare(ctx, seed, text, text)
	case s.peers == "paced":
		return compare(ctx, seed, text, text+peers)
	case s.peers == "both":
		return compare(ctx, seed, text+peers, text+peers)
	}
	return comparison{}, fmt.Errorf("-peers %s: want paced or both", s.peers)
}

//go:build linux

// Command e2e runs end-to-end cases on real clusters with a throttled registry. Pace is installed there as a user would install it.
//
//	go run ./test/e2e/cmd/e2e -suite main [-run REGEXP] [-seed N] [-v]
//
// It prints a line for each case, then the slowest cases and a table of the suites, and ends with
//
//	e2e suite=.. passed=.. failed=.. skipped=.. seconds=..
//
// Its exit status is not 0 if a case failed or was skipped. A case that lacks an optional program is
// reported as not run, and counted in a further key, not_run.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/signal"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/test/cluster/binaries"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
)

// settings holds the flags.
type settings struct {
	suite    string
	cases    *regexp.Regexp
	seed     uint64
	clusters int
	parallel int
	patience time.Duration
	logs     string
	verbose  bool
	list     bool
	build    bool
	record   bool
	// failCase is made to fail.
	failCase string
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	log.SetLogger(logr.Discard()) // otherwise client libraries print warnings
	klog.SetLogger(logr.Discard())
	s, err := parse(os.Args[1:])
	if err != nil {
		fmt.Fprintln(os.Stderr, "e2e:", err)
		os.Exit(2)
	}
	if err := run(ctx, s); err != nil {
		fmt.Fprintln(os.Stderr, "e2e:", err)
		stop()
		os.Exit(1)
	}
}

func parse(args []string) (settings, error) {
	s := settings{}
	flags := flag.NewFlagSet("e2e", flag.ContinueOnError)
	flags.StringVar(&s.suite, "suite", "main", "one of "+strings.Join(suiteNames(), ", "))
	names := flags.String("run", "", "run only the cases whose name, with or without its suite, matches this regular expression")
	flags.Uint64Var(&s.seed, "seed", 0, "seed of the order of cases; 0 draws a new one")
	flags.IntVar(&s.clusters, "clusters", clustersThatFit(), "most clusters at once")
	flags.IntVar(&s.parallel, "parallel", 10, "most cases side by side on one cluster")
	flags.DurationVar(&s.patience, "patience", 5*time.Minute, "time limit of a case that has none of its own")
	flags.StringVar(&s.logs, "logs", "", "folder that keeps the logs of all clusters; by default, only those of failures are kept")
	flags.BoolVar(&s.verbose, "v", false, "show what the clusters and the installations say")
	flags.BoolVar(&s.list, "list", false, "list the cases and stop")
	flags.BoolVar(&s.build, "build", false, "build the programs that the cases need into the cache folder, and stop")
	flags.BoolVar(&s.record, "record", false, "write how long the cases took to "+timingsFile)
	flags.StringVar(&s.failCase, "fail", "", "have this case fail, to see what the suite makes of it")
	if err := flags.Parse(args); err != nil {
		return s, err
	}
	if !slices.Contains(suiteNames(), s.suite) {
		return s, fmt.Errorf("there is no suite %q: want one of %s", s.suite, strings.Join(suiteNames(), ", "))
	}
	if s.record && s.suite == benchmarks {
		return s, errors.New("-record is for tests: benchmarks run one at a time, so their order does not matter")
	}
	s.seed = cmp.Or(s.seed, 1+rand.Uint64N(1_000_000))
	var err error
	s.cases, err = regexp.Compile(*names)
	return s, err
}

func run(ctx context.Context, s settings) error {
	plans := selectPlans(s.suite, s.cases)
	if len(plans) == 0 {
		return fmt.Errorf("no case matches %q", s.cases)
	}
	if s.list {
		fmt.Println(strings.Join(caseNames(plans), "\n"))
		return nil
	}
	if err := buildPrograms(ctx, plans); err != nil || s.build {
		return err
	}
	summary, err := runPlans(ctx, s, plans)
	if err != nil {
		return err
	}
	printSummary(os.Stdout, summary)
	if s.record {
		err = recordTimings(ctx, summary.Timings())
	}
	return errors.Join(err, summary.Err())
}

// buildPrograms fills the cache folder before any case runs, because a compiler would take the machine from them.
func buildPrograms(ctx context.Context, plans []plan) error {
	builder, err := binaries.New(ctx, os.Stderr)
	if err != nil {
		return err
	}
	for _, p := range plans {
		if err := p.cluster.Setup.Build(ctx, builder); err != nil {
			return err
		}
		for _, c := range p.cluster.Cases {
			if c.Commit == "" {
				continue
			}
			if _, err := ground.BuildEarlier(ctx, os.Stderr, c.Commit); err != nil {
				return err
			}
		}
	}
	return nil
}

func runPlans(ctx context.Context, s settings, plans []plan) (suite.Summary, error) {
	timings, err := readTimings(ctx)
	if err != nil {
		return suite.Summary{}, err
	}
	prebuilt, err := os.MkdirTemp("", "pace-built-")
	if err != nil {
		return suite.Summary{}, fmt.Errorf("making a folder for programs: %w", err)
	}
	defer os.RemoveAll(prebuilt)
	if err := ground.Prebuild(ctx, os.Stderr, prebuilt); err != nil {
		return suite.Summary{}, err
	}
	var groups []suite.Group
	for _, p := range plans {
		f := &fixture{plan: p, settings: s, prebuilt: prebuilt}
		groups = append(groups, f.group())
	}
	options := suite.Options{
		Name: s.suite, Groups: s.clusters, Parallel: s.parallel, Patience: s.patience, Busy: new(loadMeter).isBusy,
		Finished: func(r suite.Result) { fmt.Println(r) },
	}
	fmt.Printf("%d cases on %d clusters, at most %d clusters at once; -seed %d repeats their order\n", len(caseNames(plans)), len(plans), s.clusters, s.seed)
	return suite.Run(ctx, options, suite.Shuffle(groups, s.seed, timings, options)), nil
}

//go:build linux

// Command e2e runs an end-to-end suite on a real cluster and a throttled registry. Pace is installed
// there as a user would install it.
//
//	go run ./test/e2e/cmd/e2e -suite main [-run REGEXP] [-v]
//
// With PACE_CLUSTER_OLDEST=1 the cluster runs the oldest Kubernetes that Pace is tested on.
//
// It prints a line for each case and ends with
//
//	e2e suite=.. passed=.. failed=.. skipped=.. seconds=..
//
// Its exit status is not 0 if a case failed or was skipped. A case that lacks an optional program is
// reported as not run, and counted in a further key, not_run.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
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
	"github.com/pullpace/pace/test/e2e/argo"
	"github.com/pullpace/pace/test/e2e/evictions"
	"github.com/pullpace/pace/test/e2e/feedback"
	"github.com/pullpace/pace/test/e2e/fidelity"
	"github.com/pullpace/pace/test/e2e/large"
	"github.com/pullpace/pace/test/e2e/lost"
	"github.com/pullpace/pace/test/e2e/mainjob"
	"github.com/pullpace/pace/test/e2e/nodes"
	"github.com/pullpace/pace/test/e2e/ordinary"
	"github.com/pullpace/pace/test/e2e/peers"
	"github.com/pullpace/pace/test/e2e/pullfirst"
	"github.com/pullpace/pace/test/e2e/silent"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
)

// settings holds the flags.
type settings struct {
	suite    string
	cases    *regexp.Regexp
	parallel int
	patience time.Duration
	logs     string
	verbose  bool
	list     bool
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

// suites returns the suites by name.
func suites() map[string]func(*stage.Lab) stage.Plan {
	return map[string]func(*stage.Lab) stage.Plan{
		"promises": mainjob.Promises, "main": mainjob.Plan, "feedback": stage.Plain(feedback.Cases), "nodes": nodes.Plan, "argo": argo.Plan,
		"peers": peers.Plan, "lost": lost.Plan, "large": large.Plan, "silent": silent.Plan, "ordinary": ordinary.Plan,
		"evictions": evictions.Plan, "enforce": nodes.EnforcePlan, "pull-first": pullfirst.Plan,
		"fidelity": func(lab *stage.Lab) stage.Plan { return stage.Plan{Cases: fidelity.Cases(lab), Measures: true} },
	}
}

// allSuites is the name for all suites, one after the other.
const allSuites = "all"

// suitesOfAll returns their names. The promises are left out: the main suite has them too.
func suitesOfAll() []string {
	return []string{"main", "feedback", "nodes", "enforce", "lost", "large", "silent", "ordinary", "evictions", "pull-first", "argo", "peers", "fidelity"}
}

// sideBySide is how many cases run at once. With a fourth the API server, kubelets and controller
// get so slow on two cores that the other cases wait for them.
const sideBySide = 3

func parse(args []string) (settings, error) {
	s := settings{}
	flags := flag.NewFlagSet("e2e", flag.ContinueOnError)
	flags.StringVar(&s.suite, "suite", "main", "suite to run, or all")
	names := flags.String("run", "", "run only the cases whose name matches this regular expression")
	flags.IntVar(&s.parallel, "parallel", sideBySide, "cases side by side")
	flags.DurationVar(&s.patience, "patience", 5*time.Minute, "time limit of one case")
	flags.StringVar(&s.logs, "logs", "", "folder that keeps the logs of all processes")
	flags.BoolVar(&s.verbose, "v", false, "show what the cluster and the installation say")
	flags.BoolVar(&s.list, "list", false, "list the cases and stop")
	flags.StringVar(&s.failCase, "fail", "", "have this case fail, to see what the suite makes of it")
	flags.Int("times", 1, "deprecated: a case runs only once")
	if err := flags.Parse(args); err != nil {
		return s, err
	}
	if known := suites(); s.suite != allSuites && known[s.suite] == nil {
		return s, fmt.Errorf("there is no suite %q: want all or one of %s", s.suite, strings.Join(slices.Sorted(maps.Keys(known)), ", "))
	}
	var err error
	s.cases, err = regexp.Compile(*names)
	return s, err
}

func run(ctx context.Context, s settings) error {
	names := []string{s.suite}
	if s.suite == allSuites {
		names = suitesOfAll()
	}
	total := suite.Summary{Suite: s.suite}
	var failed error
	for _, name := range names {
		summary, err := runSuite(ctx, s, name)
		if err != nil {
			failed = errors.Join(failed, fmt.Errorf("suite %s: %w", name, err))
		}
		total.Add(summary)
	}
	if s.suite == allSuites && !s.list {
		fmt.Println(total)
	}
	return failed
}

// runSuite runs a suite on its own cluster.
func runSuite(ctx context.Context, s settings, name string) (summary suite.Summary, err error) {
	// The lab is filled in only if there are cases to run.
	lab := new(stage.Lab)
	plan := suites()[name](lab)
	cases := suite.Select(plan.Cases, s.cases)
	if s.list {
		for _, c := range cases {
			fmt.Println(c.Name)
		}
		return summary, nil
	}
	if len(cases) == 0 && s.suite == allSuites {
		return summary, nil
	}
	if len(cases) == 0 {
		return summary, fmt.Errorf("no case matches %q", s.cases)
	}
	if err := buildPrograms(ctx, name); err != nil {
		return summary, err
	}
	began := time.Now()
	if err := startLab(ctx, s, plan, lab); err != nil {
		return summary, err
	}
	defer func() { err = errors.Join(err, lab.Stop()) }()
	kubernetes, err := lab.Cluster.Client().Discovery().ServerVersion()
	if err != nil {
		return summary, fmt.Errorf("asking the cluster for its version: %w", err)
	}
	fmt.Printf("Kubernetes %s up after %.0f s; %d cases, %d side by side\n", kubernetes, time.Since(began).Seconds(), len(cases), s.parallel)
	options := suite.Options{
		Name: name, Parallel: s.parallel, Patience: s.patience,
		Finished: func(r suite.Result) { fmt.Println(r) },
	}
	summary = suite.Run(ctx, options, suite.Failing(cases, s.failCase))
	summary.Add(suite.Run(ctx, options, []suite.Case{nothingDenied(lab)}))
	summary.Took = time.Since(began)
	err = summary.Err()
	if err != nil && ctx.Err() == nil {
		lab.Cluster.KeepLogs()
		fmt.Printf("logs are kept in %s\n", lab.Cluster.LogsDir())
	}
	fmt.Println(summary)
	return summary, err
}

// buildPrograms builds the programs that a suite needs and shows progress.
func buildPrograms(ctx context.Context, name string) error {
	builder, err := binaries.New(ctx, os.Stderr)
	if err != nil {
		return err
	}
	sets := []func(context.Context) (string, error){builder.Components}
	switch name {
	case "main", "promises", "pull-first":
		sets = append(sets, builder.Helm)
	case "nodes", "enforce":
		sets = append(sets, builder.Autoscaler)
	case "argo", "large":
		sets = append(sets, builder.Argo)
	case "peers":
		sets = append(sets, builder.Spegel)
	}
	for _, set := range sets {
		if _, err := set(ctx); err != nil {
			return err
		}
	}
	return nil
}

// startLab starts cluster and registry, fills in the lab, and installs Pace.
func startLab(ctx context.Context, s settings, plan stage.Plan, lab *stage.Lab) error {
	options := ground.Options{Helm: plan.Helm, Peers: plan.Peers, ControllerManagerArgs: plan.ControllerManagerArgs, LogsDir: s.logs}
	if s.verbose {
		options.Log = os.Stderr
	}
	if plan.Machines > 0 {
		options.Nodes = stage.Machines(plan.Machines)
	}
	opened, err := stage.Open(ctx, options)
	if err != nil {
		return err
	}
	*lab = *opened
	if plan.Ready != nil {
		err = plan.Ready(ctx)
	}
	if err == nil {
		err = install(ctx, plan, lab)
	}
	if err != nil {
		return errors.Join(err, lab.Stop())
	}
	return nil
}

// install installs Pace as the cases expect it.
func install(ctx context.Context, plan stage.Plan, lab *stage.Lab) error {
	if err := lab.Install(ctx, append(stage.Enforcing(), plan.Flags...)...); ctx.Err() != nil {
		return context.Cause(ctx)
	} else if err != nil {
		lab.Cluster.KeepLogs()
		evidence := lab.Kubectl(ctx, "describe", "pods", "-n", "pullpace-system")
		return fmt.Errorf("%w\n%s\nlogs are kept in %s", err, evidence, lab.Cluster.LogsDir())
	}
	if !plan.Measures {
		lab.FavourControllers(ctx)
	}
	if plan.Installed != nil {
		return plan.Installed(ctx)
	}
	return nil
}

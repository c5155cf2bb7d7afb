//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
)

// A fixture is the cluster of a plan while its cases run.
type fixture struct {
	plan     plan
	settings settings
	prebuilt string

	logs string
	lab  *stage.Lab
	// labs has what each case owns, by its name.
	labs map[string]*stage.Lab
	// cancel ends what was started beside the cluster.
	cancel context.CancelFunc
	// before is the shared state before the first case.
	before []string
}

func (f *fixture) group() suite.Group {
	p := f.plan.cluster
	g := suite.Group{Name: f.name(), Parallel: p.Parallel, Alone: p.Alone, Exclusive: p.Exclusive, Open: f.open, Close: f.close}
	for _, c := range p.Cases {
		g.Cases = append(g.Cases, f.bind(c))
	}
	for _, c := range p.Last {
		g.Last = append(g.Last, f.bind(c))
	}
	return g
}

func (f *fixture) name() string { return f.plan.suite + "/" + f.plan.cluster.Name + ":cluster" }

// isShared is false if one case owns the cluster. That case is cleared by stopping the cluster.
func (f *fixture) isShared() bool { return f.plan.cluster.Alone == "" || len(f.plan.cluster.Cases) > 1 }

func (f *fixture) bind(c stage.Case) suite.Case {
	bound := suite.Case{
		Name: f.plan.nameOf(c), Lacks: c.Lacks, Patience: c.Patience,
		ToleratesMisses: c.IsMeasured && !f.plan.isBenchmark,
		Run: func(ctx context.Context, r *suite.Report) error {
			err := c.Run(ctx, f.labs[c.Name], r)
			if c.Name == f.settings.failCase {
				return errors.Join(err, errors.New("it was made to fail"))
			}
			return err
		},
		Inspect: func(ctx context.Context) string { return f.labs[c.Name].KeepEvidence(ctx) },
	}
	if f.isShared() {
		bound.Clear = func(ctx context.Context) error { return f.labs[c.Name].ClearCase(ctx) }
	}
	return bound
}

// openWithin only ends a start that hangs. A usual one takes well under a minute.
const openWithin = 8 * time.Minute

func (f *fixture) open(ctx context.Context) (err error) {
	began := time.Now()
	if f.logs, err = f.logsFolder(); err != nil {
		return fmt.Errorf("making the folder of logs: %w", err)
	}
	options := ground.Options{Prebuilt: f.prebuilt, LogsDir: f.logs}
	if f.settings.verbose {
		options.Log = os.Stderr
	}
	ctx, f.cancel = context.WithCancel(ctx)
	defer time.AfterFunc(openWithin, f.cancel).Stop()
	if f.lab, err = f.plan.cluster.Setup.Open(ctx, options); err != nil {
		f.cancel()
		return fmt.Errorf("%w\nlogs are kept in %s", err, f.logs)
	}
	f.lab.IsBenchmark = f.plan.isBenchmark
	f.labs = map[string]*stage.Lab{}
	for _, c := range slices.Concat(f.plan.cluster.Cases, f.plan.cluster.Last) {
		f.labs[c.Name] = f.lab.ForCase(c.Name)
	}
	kubernetes, err := f.lab.Cluster.Client().Discovery().ServerVersion()
	if err == nil && f.isShared() {
		f.before, err = f.lab.SharedState(ctx)
	}
	if err != nil {
		return errors.Join(err, f.stop(true))
	}
	fmt.Printf("%-8s %-36s %6.1fs  Kubernetes %s\n", "up", f.name(), time.Since(began).Seconds(), kubernetes)
	return nil
}

func (f *fixture) logsFolder() (string, error) {
	name := f.plan.suite + "-" + f.plan.cluster.Name
	if f.settings.logs == "" {
		return os.MkdirTemp("", "pace-logs-"+name+"-")
	}
	return filepath.Abs(filepath.Join(f.settings.logs, name))
}

// close checks what no single case would notice, and stops the cluster.
func (f *fixture) close(ctx context.Context, anyFailed bool) error {
	if ctx.Err() != nil {
		return f.stop(anyFailed)
	}
	err := checkNothingDenied(f.lab, f.plan.cluster.Setup)
	if f.lab.FakeKubelets != nil {
		err = errors.Join(err, f.lab.FakeKubelets.Err())
	}
	if f.isShared() {
		err = errors.Join(err, f.lab.AwaitSharedState(ctx, f.before))
	}
	return errors.Join(err, f.stop(anyFailed || err != nil))
}

func (f *fixture) stop(keepLogs bool) error {
	f.cancel()
	err := f.lab.Stop()
	// The registry has all its images in memory.
	f.lab = nil
	f.labs = nil
	if keepLogs {
		fmt.Printf("the logs of %s are kept in %s\n", f.name(), f.logs)
	} else if f.settings.logs == "" {
		err = errors.Join(err, os.RemoveAll(f.logs))
	}
	return err
}

//go:build linux

// Command real plays the demo's case on a real local cluster: the same rollout twice,
// left to the kubelets and paced, each on an account of its own at one registry, then
// the loss of a node, and a database's rollout while its registry is down. Command demo builds and runs it.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/pullpace/pace/test/demo/progress"
	"github.com/pullpace/pace/test/demo/scene"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "demo:", err)
		stop()
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) error {
	set := flag.NewFlagSet("demo", flag.ExitOnError)
	logs := set.String("logs", "", "folder that keeps the logs of all processes")
	s, err := scene.Parse(set, args)
	if err != nil {
		return err
	}
	simulated, err := s.Simulate(ctx)
	if err != nil {
		return err
	}
	out := progress.New(os.Stdout)
	d, err := prepare(ctx, s, out, *logs)
	if err != nil {
		return err
	}
	if err := d.play(ctx, simulated); err != nil {
		return errors.Join(d.failed(ctx, err), d.ground.Stop())
	}
	return d.ground.Stop()
}

// play rolls out without Pace and then with it, loses a node, upgrades a database, and prints the results. It returns an error
// if they are not what Pace promises.
func (d *demo) play(ctx context.Context, simulated scene.Played) (err error) {
	var played scene.Played
	if played.Alone, err = d.leftAlone(ctx); err != nil {
		return err
	}
	if played.Paced, err = d.paced(ctx); err != nil {
		return err
	}
	if err := d.loseNode(ctx, &played); err != nil {
		return err
	}
	upgrades, err := d.playDatabase(ctx)
	if err != nil {
		return err
	}
	d.out.Say("\n%d nodes, %d pods, %d pulls in any %s\n", d.Nodes, d.Pods(), d.Limit, d.Window)
	if err := scene.Table(d.out, scene.Column{Name: "SIMULATED", Played: simulated}, scene.Column{Name: "REAL", Played: played}); err != nil {
		return err
	}
	d.out.Say("\n%s", d.Line(simulated, played))
	return errors.Join(played.Verdict(), upgrades.Verdict())
}

// playDatabase plays the last part, and prints its results beside the simulated ones.
func (d *demo) playDatabase(ctx context.Context) (played scene.Upgrades, err error) {
	db, err := scene.ReadDatabase()
	if err != nil {
		return played, err
	}
	simulated, err := db.Simulate(ctx)
	if err != nil {
		return played, err
	}
	if played, err = d.upgradeDatabases(ctx, db); err != nil {
		return played, err
	}
	d.out.Say("")
	return played, scene.UpgradeTable(d.out, scene.UpgradeColumn{Name: "SIMULATED", Upgrades: simulated}, scene.UpgradeColumn{Name: "REAL", Upgrades: played})
}

// failed keeps the logs, the state of the cluster and the trace of decisions, and adds to the error where they are.
func (d *demo) failed(ctx context.Context, err error) error {
	d.ground.Cluster.KeepLogs()
	err = fmt.Errorf("%w\nlogs are kept in %s", err, d.ground.Cluster.LogsDir())
	if ctx.Err() != nil {
		return err // somebody pressed Ctrl-C, and does not want to wait
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	if file, keepErr := d.ground.KeepState(ctx); keepErr != nil {
		err = errors.Join(err, keepErr)
	} else {
		err = fmt.Errorf("%w\npods, Events and the controller's log: %s", err, file)
	}
	if !d.installed {
		return err
	}
	file, keepErr := d.ground.KeepDecisions(ctx, "demo")
	if keepErr != nil {
		return errors.Join(err, keepErr)
	}
	return fmt.Errorf("%w\nthe leader's decisions, for `kubectl pace simulate replay`: %s", err, file)
}

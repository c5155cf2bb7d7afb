//go:build linux

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/ground"
	"github.com/pullpace/pace/test/twins/play"
)

// settings holds the flags.
type settings struct {
	campaign     play.Campaign
	setup        play.Setup
	commit, logs string
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	log.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	s := settings{campaign: play.Campaign{Histories: 150, Parallel: 8, OnlyReal: true, Out: os.Stdout}}
	s.campaign.AddFlags(flag.CommandLine)
	flag.BoolVar(&s.setup.WithoutPacing, "without-pacing", false, "install Pace with --without-pacing")
	flag.StringVar(&s.commit, "commit", "", "install this commit of Pace instead of the working tree")
	flag.StringVar(&s.logs, "logs", "", "folder that keeps the logs of all processes")
	flag.Parse()
	if err := run(ctx, s, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "twins:", err)
		stop()
		os.Exit(1)
	}
}

func run(ctx context.Context, s settings, texts []string) (err error) {
	trials, err := s.campaign.Trials(texts, s.setup, func(uint64) play.Setup { return s.setup })
	if err != nil {
		return err
	}
	nodes := 0
	for _, t := range trials {
		if t.History.IsOnlyVirtual() {
			return fmt.Errorf("only the virtual cluster can play %q", t.History)
		}
		nodes = max(nodes, play.NodesFor(t.History))
	}
	lab, err := stage.Open(ctx, ground.Options{LogsDir: s.logs, Nodes: stage.Machines(nodes), Frugal: true})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	p := &player{settings: s, lab: lab}
	defer func() {
		cancel()
		p.clearing.Wait()
		err = errors.Join(err, lab.Stop())
	}()
	if err := p.install(ctx); err != nil {
		return err
	}
	tally, err := s.campaign.Run(ctx, p, sharedFirst(trials))
	if failed := tally[play.Broken] + tally[play.Worse] + tally[play.Unplayed]; failed > 0 {
		lab.Cluster.KeepLogs()
		return fmt.Errorf("%d of %d histories did not pass; the evidence is in %s", failed, len(trials), lab.Cluster.LogsDir())
	}
	return err
}

// sharedFirst leaves the trials that need the cluster to themselves for last, so that the others need not wait for each of them.
func sharedFirst(trials []play.Trial) []play.Trial {
	var shared, alone []play.Trial
	for _, t := range trials {
		if t.History.DisturbsCluster() {
			alone = append(alone, t)
		} else {
			shared = append(shared, t)
		}
	}
	return append(shared, alone...)
}

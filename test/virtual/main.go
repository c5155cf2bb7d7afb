//go:build linux

// Command virtual searches a cluster in virtual time for histories in which Pace does harm. It needs no root. See README.md.
//
//	go -C test/virtual run . [-seed 1] [-histories 1000]
//	go -C test/virtual run . -trace 'no-surge replicas=1 stop=40s: release'
package main

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/signal"
	"runtime"
	"syscall"

	"github.com/pullpace/pace/test/twins/history"
	"github.com/pullpace/pace/test/twins/play"
)

// These are the versions of the real test cluster.
const (
	oldestKubernetes = "1.32"
	condaKubernetes  = "1.34"
	newestKubernetes = "1.37"
)

// settings holds the flags.
type settings struct {
	campaign play.Campaign
	setup    play.Setup
	// worsePerMille is how many of 1,000 histories may be worse than their twins.
	worsePerMille int
}

func main() {
	if os.Getenv(workerVariable) != "" {
		serveTrials()
	}
	s := settings{campaign: play.Campaign{Histories: 1000, Parallel: runtime.GOMAXPROCS(0), Replays: 4, Out: os.Stdout}}
	s.campaign.AddFlags(flag.CommandLine)
	flag.BoolVar(&s.campaign.OnlyReal, "real", false, "skip the seeds that the real cluster skips, and install Pace as it does")
	flag.BoolVar(&s.setup.WithoutPacing, "without-pacing", false, "install Pace with --without-pacing; otherwise a quarter of the drawn histories do")
	flag.StringVar(&s.setup.Kubernetes, "kubernetes", "", "version whose feature gates apply, from 1.32 on; by default the newest, or a drawn one")
	flag.IntVar(&s.worsePerMille, "worse", 8, "how many of 1,000 histories may be worse than their twins in most replays")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, s, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "virtual:", err)
		stop()
		os.Exit(1)
	}
}

func run(ctx context.Context, s settings, texts []string) error {
	given := s.setup
	given.Kubernetes = cmp.Or(given.Kubernetes, newestKubernetes)
	trials, err := s.campaign.Trials(texts, given, s.drawSetup)
	if err != nil {
		return err
	}
	workers := &workerPool{}
	defer workers.stop()
	tally, err := s.campaign.Run(ctx, workers, trials)
	if tally[play.Broken]+tally[play.Unplayed] > 0 || tally[play.Worse] > len(trials)*s.worsePerMille/1000 {
		return fmt.Errorf("%d of %d histories did not pass", tally[play.Broken]+tally[play.Unplayed]+tally[play.Worse], len(trials))
	}
	return err
}

// drawSetup returns the cluster for the history of a seed, as far as the flags leave it open.
func (s settings) drawSetup(seed uint64) play.Setup {
	dice := rand.New(rand.NewPCG(seed, 1))
	drawn := []string{oldestKubernetes, condaKubernetes, newestKubernetes, newestKubernetes}[dice.IntN(4)]
	setup := play.Setup{Kubernetes: cmp.Or(s.setup.Kubernetes, drawn), WithoutPacing: s.setup.WithoutPacing}
	if history.Draw(seed).Kind == history.RecreateSet {
		setup.Kubernetes = newestKubernetes
	}
	if dice.IntN(4) == 0 && !s.campaign.OnlyReal {
		setup.WithoutPacing = true
	}
	return setup
}

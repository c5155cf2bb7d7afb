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
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/informers"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/ground"
	"github.com/pullpace/pace/test/twins/history"
)

// settings holds the flags.
type settings struct {
	seed                     uint64
	histories, parallel      int
	shrink, noise, benchmark bool
	webhooks                 bool
	commit, logs             string
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	log.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	s := settings{}
	flag.Uint64Var(&s.seed, "seed", uint64(time.Now().Unix()), "seed of the first history; the others have the following seeds")
	flag.IntVar(&s.histories, "histories", 150, "how many histories to draw, unless the arguments name some")
	flag.IntVar(&s.parallel, "parallel", 8, "how many histories to play at once")
	flag.BoolVar(&s.shrink, "shrink", true, "shrink the histories that fail")
	flag.BoolVar(&s.noise, "noise", false, "opt in neither namespace, to measure how much twins differ by chance")
	flag.BoolVar(&s.benchmark, "benchmark", false, "count the missed pod-seconds from the last step on, and allow Pace only 5 more")
	flag.BoolVar(&s.webhooks, "webhooks", false, "skip the seeds whose history has no webhook of another team")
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
	if s.histories < 1 || s.parallel < 1 {
		return errors.New("-histories and -parallel must be at least 1")
	}
	trials, err := s.trials(texts)
	if err != nil {
		return err
	}
	lab, err := stage.Open(ctx, ground.Options{LogsDir: s.logs, Nodes: stage.Machines(history.Nodes), Frugal: true})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	watches := informers.NewSharedInformerFactory(lab.Cluster.Client(), 0)
	c := &campaign{settings: s, lab: lab, pods: watches.Core().V1().Pods().Lister()}
	defer func() {
		cancel()
		c.clearing.Wait()
		err = errors.Join(err, lab.Stop())
	}()
	if err := s.install(ctx, lab); err != nil {
		return err
	}
	lab.FavourControllers(ctx)
	watches.Start(ctx.Done())
	return c.run(ctx, trials)
}

// trials returns the given histories, or else draws some.
func (s settings) trials(texts []string) (trials []*trial, err error) {
	for i, text := range texts {
		h, err := history.Parse(text)
		if err != nil {
			return nil, fmt.Errorf("history %q: %w", text, err)
		}
		trials = append(trials, &trial{name: fmt.Sprint("history-", i+1), history: h})
	}
	if len(trials) > 0 {
		return trials, nil
	}
	for seed := s.seed; len(trials) < s.histories; seed++ {
		if h := history.Draw(seed); h.HasWebhook() || !s.webhooks {
			trials = append(trials, &trial{name: fmt.Sprint("seed-", seed), history: h})
		}
	}
	return trials, nil
}

func (s settings) install(ctx context.Context, lab *stage.Lab) error {
	if s.commit == "" {
		return lab.Install(ctx, stage.Enforcing()...)
	}
	earlier, err := lab.Earlier(ctx, s.commit)
	if err != nil {
		return err
	}
	return earlier.Install(ctx, lab.Ground, stage.Enforcing()...)
}

func (s settings) replayCommand(h history.History) string {
	command := "go run ./test/twins -shrink=false"
	if s.commit != "" {
		command += " -commit " + s.commit
	}
	if s.noise {
		command += " -noise"
	}
	if s.benchmark {
		command += " -benchmark"
	}
	return fmt.Sprintf("%s '%s'", command, h)
}

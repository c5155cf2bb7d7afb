//go:build linux

// Command bench measures what Pace costs on a real cluster of four nodes: CPU time, memory and requests to the
// API server, at rest and in a wave, and the time that its webhook takes. It also measures how much later pods
// start with Pace than without it while the limit is far.
//
//	go run ./test/bench [-rest 60s] [-rounds 4] [-pods 20]
//
// It prints a line with key=value for each measurement. Its exit status is not 0 if Pace adds more than 10 ms at p50,
// or 50 ms at p99, from a pod's creation until it has a node. The webhook is called before that, so its time is printed separately.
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
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/ground"
)

// settings holds the flags.
type settings struct {
	rest   time.Duration
	rounds int
	pods   int
	logs   string
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	log.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	s := settings{}
	flag.DurationVar(&s.rest, "rest", time.Minute, "how long to measure at rest")
	flag.IntVar(&s.rounds, "rounds", 4, "pairs of Deployments, paced and not, of each kind of image")
	flag.IntVar(&s.pods, "pods", 20, "pods of a Deployment")
	flag.StringVar(&s.logs, "logs", "", "folder that keeps the logs of all processes")
	flag.Parse()
	if err := run(ctx, s); err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		stop()
		os.Exit(1)
	}
}

func run(ctx context.Context, s settings) (err error) {
	lab, err := stage.Open(ctx, ground.Options{LogsDir: s.logs})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, lab.Stop()) }()
	if err := lab.Install(ctx, "--enforce"); err != nil {
		return err
	}
	lab.FavourControllers(ctx)
	b := &bench{settings: s}
	if b.paced, err = lab.New(ctx, "bench", stage.Options{Limit: 100_000, Window: time.Hour}); err != nil {
		return err
	}
	if err := lab.Namespace(ctx, unpacedNamespace, false); err != nil {
		return err
	}
	if err := b.atRest(ctx); err != nil {
		return err
	}
	return errors.Join(b.compare(ctx), b.nearLimit(ctx))
}

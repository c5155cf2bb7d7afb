//go:build linux

// Command bench measures what Pace costs on a real cluster of four nodes: CPU time, memory and requests to the
// API server, at rest and in a wave. It compares the webhook with one that answers at once, and the time until pods
// have a node with and without Pace while the limit is far.
//
//	go run ./test/bench [-rest 60s] [-rounds 4] [-pods 20] [-pairs 400]
//
// It prints a line with key=value for each measurement. Its exit status is not 0 if a bound is missed. Each bound
// is a ratio between things that are measured in turns, and so meet the same load on the machine.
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

	"github.com/pullpace/pace/test/bench/measure"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/ground"
)

// settings holds the flags.
type settings struct {
	rest   time.Duration
	rounds int
	pods   int
	pairs  int
	logs   string
}

// These are the highest ratios of times with Pace. A pod that waited for a cycle would take at least 50 ms longer to get a node, which is
// several times as long.
const (
	maxBinding50 = 1.5 // of the time without Pace, at p50
	maxBinding90 = 2.  // the same at p90
	// maxWebhook50 is of the time of a webhook that answers at once, at p50. Decoding the pod and writing the patch make it about 5.
	maxWebhook50 = 10.
)

type bench struct {
	settings
	measure.Bounds
	paced *stage.Stage
	// atRestEach is how many requests a second Pace sends while nothing happens, by method.
	atRestEach map[string]float64
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	log.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	s := settings{}
	flag.DurationVar(&s.rest, "rest", time.Minute, "how long to measure at rest, and how long to call the webhook")
	flag.IntVar(&s.rounds, "rounds", 4, "Deployments of each wave")
	flag.IntVar(&s.pods, "pods", 20, "pods of a Deployment")
	flag.IntVar(&s.pairs, "pairs", 400, "pods with Pace, and as many without, whose binding is timed for each kind of image")
	flag.StringVar(&s.logs, "logs", "", "folder that keeps the logs of all processes")
	flag.Parse()
	if err := run(ctx, s); err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		stop()
		os.Exit(1)
	}
}

func run(ctx context.Context, s settings) (err error) {
	lab, err := stage.Open(ctx, ground.Options{
		LogsDir: s.logs,
		// Frozen kubelets send no heartbeat.
		ControllerManagerArgs: []string{"--node-monitor-grace-period=2h"},
	})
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
	for _, step := range []func(context.Context) error{b.atRest, b.waves, b.compare} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return b.Err()
}

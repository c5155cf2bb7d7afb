//go:build linux

// Command rollouts measures what pulling first costs and gains in a sound release, beside a namespace without Pace: StatefulSets and
// Deployments on real nodes, and a DaemonSet on nodes without a kubelet. The controller manager has its default rate limit.
//
//	go run ./test/bench/rollouts [-rounds 5] [-nodes 1000] [-ahead small]
//
// It prints a line with key=value for each measurement. Its exit status is not 0 if a bound is missed.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/test/bench/measure"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/ground"
)

const (
	maxSecondsPerPod = 3.   // that a StatefulSet's release takes longer
	maxOfUnpaced     = 1.25 // the duration of a DaemonSet's release
)

type bench struct {
	rounds, nodes  int
	ahead          string
	bounds         measure.Bounds
	paced, unpaced *stage.Stage
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	log.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	b := &bench{}
	flag.IntVar(&b.rounds, "rounds", 5, "releases of the StatefulSet in each namespace; 0: none")
	flag.IntVar(&b.nodes, "nodes", 1000, "nodes of the DaemonSet; 0: none")
	flag.StringVar(&b.ahead, "ahead", "", "of the releases whose nodes pull ahead, play only those whose name has this text")
	logs := flag.String("logs", "", "folder that keeps the logs of all processes")
	flag.Parse()
	if err := b.run(ctx, *logs); err != nil {
		fmt.Fprintln(os.Stderr, "rollouts:", err)
		stop()
		os.Exit(1)
	}
}

func (b *bench) run(ctx context.Context, logs string) (err error) {
	lab, err := stage.Open(ctx, ground.Options{
		LogsDir: logs, Nodes: stage.Machines(aheadNodes),
		// Fake nodes send no heartbeat.
		ControllerManagerArgs: []string{"--node-monitor-grace-period=2h", "--kube-api-qps=20", "--kube-api-burst=30"},
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, lab.Stop()) }()
	if err := lab.Install(ctx, stage.Enforcing()...); err != nil {
		return err
	}
	lab.FavourControllers(ctx)
	if b.paced, err = lab.New(ctx, "paced", stage.Options{Limit: 1 << 20, Window: time.Hour}); err != nil {
		return err
	}
	if b.unpaced, err = lab.New(ctx, "unpaced", stage.Options{Limit: 1 << 20, Window: time.Hour, NotPaced: true, NoBudget: true}); err != nil {
		return err
	}
	return errors.Join(b.pullAhead(ctx, b.ahead), b.statefulSet(ctx), b.daemonSet(ctx), b.bounds.Err())
}

// cost is what releases took in one namespace. requests are all that Pace sent to the API server meanwhile.
type cost struct{ seconds, pulls, requests float64 }

// compare creates a workload in both namespaces, and then releases new images there in turns.
func (b *bench) compare(ctx context.Context, name string, rounds int, manifest string) (paced, unpaced cost, err error) {
	for round := range rounds + 1 {
		version := fmt.Sprint(path.Base(name), "-", round)
		if err := errors.Join(unpaced.release(ctx, b.unpaced, name, version, manifest), paced.release(ctx, b.paced, name, version, manifest)); err != nil {
			return paced, unpaced, err
		}
		if round == 0 {
			paced = cost{}
			unpaced = cost{}
		}
	}
	return paced, unpaced, nil
}

// release applies a manifest with another image, and adds what that costs.
func (c *cost) release(ctx context.Context, s *stage.Stage, name, version, manifest string) error {
	before, err := measure.Look(ctx, s.Lab)
	if err := errors.Join(err, s.Push(ctx, s.Image(version))); err != nil {
		return err
	}
	began := time.Now()
	if err := s.Apply(ctx, fmt.Sprintf(manifest, s.Name, s.Image(version), stage.Unmetered)); err != nil {
		return err
	}
	if err := s.Kubectl(ctx, "rollout", "status", name, "-n", s.Name, "--timeout=30m").Tells(0); err != nil {
		return err
	}
	c.seconds += time.Since(began).Seconds()
	after, err := measure.Look(ctx, s.Lab)
	c.requests += after.Requests - before.Requests
	c.pulls += float64(s.Charges(version))
	return err
}

// report prints both costs. Pace's requests during the releases without it show how many it sends anyway.
func (b *bench) report(kind string, pods int, paced, unpaced cost) {
	requests := paced.requests - unpaced.requests*paced.seconds/unpaced.seconds
	fmt.Printf("%s pods=%d seconds=%.1f seconds_without=%.1f ratio=%.2f more_seconds_per_pod=%.2f pulls=%.0f pulls_without=%.0f api_requests_per_pod=%.1f\n",
		kind, pods, paced.seconds, unpaced.seconds, paced.seconds/unpaced.seconds, (paced.seconds-unpaced.seconds)/float64(pods),
		paced.pulls, unpaced.pulls, requests/float64(pods))
	b.bounds.AtMost("pulls of the "+kind, paced.pulls, unpaced.pulls)
}

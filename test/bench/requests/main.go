//go:build linux

// Command requests measures how long a Deployment with imagePullPolicy Always takes to restart behind nginx's limit_req, with Pace and
// a declared limit on requests, and without Pace.
//
//	go run ./test/bench/requests [-logs DIR]
//
// It prints a line with key=value. Its exit status is not 0 if the restart ends later with Pace.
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

	"github.com/pullpace/pace/test/bench/measure"
	"github.com/pullpace/pace/test/e2e/silent"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	log.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	logs := flag.String("logs", "", "folder that keeps the logs of all processes")
	flag.Parse()
	if err := run(ctx, *logs); err != nil {
		fmt.Fprintln(os.Stderr, "requests:", err)
		stop()
		os.Exit(1)
	}
}

func run(ctx context.Context, logs string) (err error) {
	lab, err := stage.Setup{}.Open(ctx, ground.Options{LogsDir: logs})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, lab.Stop()) }()
	lab.Case = "always"
	ctx, cancel := context.WithTimeout(ctx, silent.RestartsPatience)
	defer cancel()
	alone, paced, err := silent.CompareRestarts(ctx, lab, new(suite.Report))
	if err != nil {
		return err
	}
	ratio := paced.Took.Seconds() / alone.Took.Seconds()
	fmt.Printf("restart seconds=%.1f seconds_without=%.1f ratio=%.2f throttled=%d throttled_without=%d\n",
		paced.Took.Seconds(), alone.Took.Seconds(), ratio, paced.Throttled, alone.Throttled)
	var bounds measure.Bounds
	bounds.AtMost("the duration of the restart, as a fraction of that without Pace,", ratio, 1)
	return bounds.Err()
}

//go:build linux

package main

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"runtime/debug"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/funcr"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/test/twins/history"
	"github.com/pullpace/pace/test/twins/play"
	"github.com/pullpace/pace/test/virtual/cluster"
)

const (
	// endsWithin exceeds twice a controller's longest back-off of 1,000 s, so that a late end is not taken for none.
	endsWithin = 40 * time.Minute
	// hangsAfter is in real time, and far more than the longest history needs on a busy machine.
	hangsAfter = 5 * time.Minute
	// kubernetesLogVariable sends the log of Kubernetes' components to standard error.
	kubernetesLogVariable = "PACE_VIRTUAL_LOG"
)

// A player plays one trial after another in this process.
type player struct {
	lab *cluster.Lab
	// trace is that of the current trial. It also gets Pace's log.
	trace atomic.Pointer[play.Trace]
}

func newPlayer() (*player, error) {
	lab, err := cluster.NewLab()
	if err != nil {
		return nil, err
	}
	p := &player{lab: lab}
	if os.Getenv(kubernetesLogVariable) == "" {
		klog.SetLogger(logr.Discard())
	}
	log.SetLogger(funcr.New(p.addLog, funcr.Options{LogInfoLevel: new("")}))
	return p, nil
}

func (p *player) addLog(_, record string) {
	if trace := p.trace.Load(); trace != nil && !routineLog.MatchString(record) {
		trace.Add("log", strings.TrimSpace(requestLog.ReplaceAllString(record, "")))
	}
}

// routineLog matches what controller-runtime logs for each of its parts when a replica starts, stops or is killed, and the denials that
// a controller's retries repeat.
var routineLog = regexp.MustCompile(`Stopping and waiting for|Wait completed|Webhook is disabled|the process has ended|"allowed"=false`)

// requestLog matches the fields that controller-runtime adds to each line about an admission request.
var requestLog = regexp.MustCompile(`"object"=.* "requestID"="[^"]*" `)

func (p *player) play(t *testing.T, trial play.Trial) (report play.Report) {
	// Virtual time stands still while a goroutine waits for a mutex whose holder sleeps, and nothing else would tell.
	watchdog := time.AfterFunc(hangsAfter, func() {
		debug.SetTraceback("all")
		fmt.Fprintln(os.Stderr, "look for a goroutine in the bubble that waits for a mutex")
		panic("the history hangs: " + trial.History.String())
	})
	defer watchdog.Stop()
	options := cluster.Options{
		Nodes: play.NodesFor(trial.History), Kubernetes: trial.Setup.Kubernetes,
		StatefulSetRecreate: trial.History.Kind == history.RecreateSet,
	}
	switch {
	case trial.Mode.Noise:
		options.Installation = cluster.NoInstallation
	case trial.Setup.WithoutPacing:
		options.Installation = cluster.SmallInstallation
	}
	trace := &play.Trace{}
	p.trace.Store(trace)
	report.Err = p.lab.Run(t, options, func(ctx context.Context, c *cluster.Cluster) (err error) {
		defer p.trace.Store(nil)
		report.Result, err = play.Play(ctx, c, trial.History, play.Options{Name: "history", HostPort: 20000, Mode: trial.Mode, EndsWithin: endsWithin, Trace: trace})
		return err
	})
	report.Trace = trace.String()
	return report
}

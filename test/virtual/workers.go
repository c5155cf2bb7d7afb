//go:build linux

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"sync"
	"testing"

	"github.com/pullpace/pace/test/twins/play"
)

// A process can run only one cluster at a time. So a campaign starts copies of this program as workers, and sends them trials as JSON.
// A crash then costs only one history.

const (
	// workerVariable makes the program a worker.
	workerVariable = "PACE_VIRTUAL_WORKER"
	// trialsOfWorker bounds the memory of global caches and metrics, which grow with each cluster.
	trialsOfWorker = 200
)

// An answer is a report as JSON.
type answer struct {
	Result       play.Result
	Trace, Error string
}

// serveTrials plays the trials on standard input, answers on file descriptor 3, and exits. testing/synctest needs a running test.
func serveTrials() {
	serve := func(t *testing.T) {
		p, err := newPlayer()
		if err != nil {
			t.Fatal(err)
		}
		trials := json.NewDecoder(os.Stdin)
		answers := json.NewEncoder(os.NewFile(3, "answers"))
		for {
			var trial play.Trial
			if trials.Decode(&trial) != nil {
				return
			}
			var report play.Report
			if !t.Run(trial.Name, func(t *testing.T) { report = p.play(t, trial) }) {
				return
			}
			a := answer{Result: report.Result, Trace: report.Trace}
			if report.Err != nil {
				a.Error = report.Err.Error()
			}
			if err := answers.Encode(a); err != nil {
				t.Fatal(err)
			}
		}
	}
	matchAll := func(_, _ string) (bool, error) { return true, nil }
	testing.Main(matchAll, []testing.InternalTest{{Name: "Worker", F: serve}}, nil, nil)
}

type worker struct {
	process *exec.Cmd
	trials  io.WriteCloser
	answers *os.File
	played  int
}

func startWorker(ctx context.Context) (*worker, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	w := &worker{process: exec.CommandContext(ctx, program)}
	// The goroutines of a bubble mostly wait for each other, so more processors would only spin. Memory is traded for speed.
	w.process.Env = append(os.Environ(), workerVariable+"=1", "GOMAXPROCS=1", "GOGC=800", "GOMEMLIMIT=1500MiB", "GODEBUG=gcshrinkstackoff=1")
	w.process.Stdout = os.Stderr
	w.process.Stderr = os.Stderr
	if w.trials, err = w.process.StdinPipe(); err != nil {
		return nil, err
	}
	var end *os.File
	if w.answers, end, err = os.Pipe(); err != nil {
		return nil, err
	}
	defer end.Close()
	w.process.ExtraFiles = []*os.File{end}
	return w, w.process.Start()
}

func (w *worker) play(trial play.Trial) (a answer, err error) {
	w.played++
	if err := json.NewEncoder(w.trials).Encode(trial); err != nil {
		return a, err
	}
	err = json.NewDecoder(w.answers).Decode(&a)
	return a, err
}

func (w *worker) stop() {
	_ = w.process.Process.Kill()
	_ = w.process.Wait() // it has been killed
	_ = w.answers.Close()
}

// A workerPool starts as many workers as trials are played at once.
type workerPool struct {
	mu   sync.Mutex
	idle []*worker
}

func (p *workerPool) Play(ctx context.Context, trial play.Trial) play.Report {
	w, err := p.take(ctx)
	if err != nil {
		return play.Report{Err: fmt.Errorf("starting a worker: %w", err)}
	}
	a, err := w.play(trial)
	if err != nil || w.played == trialsOfWorker {
		w.stop()
	} else {
		p.put(w)
	}
	report := play.Report{Result: a.Result, Trace: a.Trace}
	switch {
	case err != nil:
		report.Err = fmt.Errorf("the worker has ended (%w); if it has printed no cause, set %s=1", err, kubernetesLogVariable)
	case a.Error != "":
		report.Err = errors.New(a.Error)
	}
	return report
}

func (p *workerPool) take(ctx context.Context) (*worker, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.idle) == 0 {
		return startWorker(ctx)
	}
	w := p.idle[0]
	p.idle = p.idle[1:]
	return w, nil
}

func (p *workerPool) put(w *worker) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.idle = append(p.idle, w)
}

func (p *workerPool) stop() {
	for _, w := range p.idle {
		w.stop()
	}
}

func (*workerPool) Commands(t play.Trial) []string {
	commands := []string{fmt.Sprintf("go -C test/virtual run . -kubernetes %s %s", t.Setup.Kubernetes, t.Arguments())}
	if t.History.IsOnlyVirtual() {
		return commands
	}
	environment := map[string]string{oldestKubernetes: "PACE_CLUSTER_OLDEST=1 ", condaKubernetes: "PACE_CLUSTER_CONDA=1 "}[t.Setup.Kubernetes]
	return append(commands, environment+"go run ./test/twins "+t.Arguments()+"  # on the real cluster, as root")
}

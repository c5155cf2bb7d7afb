package kubelet

import (
	"context"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/kube/pullpod"
)

// A Program is what a container runs. It returns the exit code.
type Program func(Process) int32

// A Process is one run of a container.
type Process struct {
	Pod  *corev1.Pod
	Args []string
	// UntilTerm ends with SIGTERM, and UntilKill with SIGKILL or a loss of power. After that, the process must have no effect.
	UntilTerm, UntilKill context.Context
}

// runWorkload acts as the program in the images of the test cluster.
func runWorkload(p Process) int32 {
	if exitAfter := durationFlag(p.Args, "-exit-after="); exitAfter > 0 {
		sleep(p.UntilTerm, exitAfter)
	} else {
		<-p.UntilTerm.Done()
	}
	return 0
}

func durationFlag(args []string, prefix string) time.Duration {
	for _, arg := range args {
		if text, has := strings.CutPrefix(arg, prefix); has {
			d, _ := time.ParseDuration(text) // the histories write these flags
			return d
		}
	}
	return 0
}

// A container is the state of one container of a pod. Only the pod's worker uses it.
type container struct {
	spec   corev1.Container
	isInit bool

	// waiting is why the last attempt to start it has failed.
	waiting *corev1.ContainerStateWaiting
	// run is nil until it has started.
	run      *run
	restarts int32
}

// A run is a started container. Its exitCode and exitedAt may be read once exited is closed.
type run struct {
	startedAt, readyAt time.Time
	terminate          context.CancelFunc
	exited             chan struct{}
	exitCode           int32
	exitedAt           time.Time
}

func (c *container) isSidecar() bool { return c.isInit && c.spec.RestartPolicy != nil }

func (c *container) hasExited() bool {
	if c.run == nil {
		return false
	}
	select {
	case <-c.run.exited:
		return true
	default:
		return false
	}
}

func (c *container) isRunning() bool { return c.run != nil && !c.hasExited() }

// isReady also reports whether an init container lets the next one start.
func (c *container) isReady() bool {
	if c.isInit && !c.isSidecar() {
		return c.hasExited() && c.run.exitCode == 0
	}
	return c.isRunning() && !time.Now().Before(c.run.readyAt)
}

// start runs the container's program, and has the pod synced when the container has started, becomes ready and exits.
func (w *podWorker) start(c *container) {
	program := w.kubelet.machine.Programs[c.spec.Image]
	switch {
	case slices.Contains(c.spec.Command, pullpod.Command):
		program = func(Process) int32 { return 255 } // the file is no executable
	case program == nil:
		program = runWorkload
	}
	untilTerm, terminate := context.WithCancel(w.ctx)
	r := &run{startedAt: time.Now(), terminate: terminate, exited: make(chan struct{})}
	r.readyAt = r.startedAt.Add(durationFlag(c.spec.Args, "-ready-after="))
	if probe := c.spec.ReadinessProbe; probe != nil {
		r.readyAt = r.readyAt.Add(time.Duration(probe.PeriodSeconds) * time.Second)
	}
	c.run = r
	c.waiting = nil
	process := Process{Pod: w.latest.Load(), Args: c.spec.Args, UntilTerm: untilTerm, UntilKill: w.ctx}
	go func() {
		r.exitCode = program(process)
		r.exitedAt = time.Now()
		close(r.exited)
		w.wakeAfter(about(relistTakes))
	}()
	w.wakeAfter(about(relistTakes))
	if r.readyAt.After(r.startedAt) {
		w.wakeAfter(time.Until(r.readyAt))
	}
}

// stop runs the preStop hook, sends SIGTERM, and waits for the exit.
func (c *container) stop(ctx context.Context) {
	if !c.isRunning() {
		return
	}
	if hooks := c.spec.Lifecycle; hooks != nil && hooks.PreStop != nil && hooks.PreStop.Sleep != nil {
		sleep(ctx, time.Duration(hooks.PreStop.Sleep.Seconds)*time.Second)
	}
	c.run.terminate()
	<-c.run.exited
}

// state returns the container's state. reason is that of a container which the kubelet has not tried to start.
func (c *container) state(reason string) corev1.ContainerState {
	switch {
	case c.hasExited():
		exit := &corev1.ContainerStateTerminated{
			ExitCode: c.run.exitCode, Reason: "Completed", StartedAt: metav1.NewTime(c.run.startedAt), FinishedAt: metav1.NewTime(c.run.exitedAt),
		}
		if exit.ExitCode != 0 {
			exit.Reason = "Error"
		}
		return corev1.ContainerState{Terminated: exit}
	case c.run != nil:
		return corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(c.run.startedAt)}}
	case c.waiting != nil:
		return corev1.ContainerState{Waiting: c.waiting}
	}
	return corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}
}

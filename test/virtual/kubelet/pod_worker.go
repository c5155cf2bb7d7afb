package kubelet

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/pullpace/pace/pacer/kube/inspect"
)

const (
	// sandboxTakes covers the volumes and the network of a pod.
	sandboxTakes = 600 * time.Millisecond
	// relistTakes is how long a kubelet needs to notice a change, as it lists the containers once a second.
	relistTakes = 600 * time.Millisecond
	// retrySyncAfter follows a sync that failed, with up to half as much again.
	retrySyncAfter = 10 * time.Second
)

// A podWorker runs one pod.
type podWorker struct {
	kubelet *Kubelet
	// ctx ends, and kills the containers, when the pod's object is removed or the power is cut.
	ctx    context.Context
	kill   context.CancelFunc
	latest atomic.Pointer[corev1.Pod]
	woken  chan struct{}

	startedAt  time.Time
	hasSandbox bool
	containers []*container // the init containers first
	backOffs   map[string]backOff
}

func newPodWorker(ctx context.Context, k *Kubelet, pod *corev1.Pod) *podWorker {
	w := &podWorker{kubelet: k, woken: make(chan struct{}, 1), startedAt: time.Now(), backOffs: map[string]backOff{}}
	w.ctx, w.kill = context.WithCancel(ctx)
	w.latest.Store(pod)
	if pod.Status.StartTime != nil {
		w.startedAt = pod.Status.StartTime.Time
	}
	for i, spec := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		w.containers = append(w.containers, &container{spec: spec, isInit: i < len(pod.Spec.InitContainers)})
	}
	return w
}

func (w *podWorker) wake() {
	select {
	case w.woken <- struct{}{}:
	default:
	}
}

func (w *podWorker) wakeAfter(d time.Duration) { time.AfterFunc(d, w.wake) }

func (w *podWorker) run() {
	if !inspect.Finished(w.latest.Load()) {
		reason := w.syncUntilEnd()
		for _, c := range slices.Backward(w.containers) {
			c.stop(w.ctx)
		}
		sleep(w.ctx, about(sandboxTakes))
		w.hasSandbox = false
		w.report(w.finalStatus(reason))
	}
	for w.latest.Load().DeletionTimestamp == nil {
		select {
		case <-w.ctx.Done():
			return
		case <-w.woken:
		}
	}
	pod := w.latest.Load()
	options := metav1.DeleteOptions{GracePeriodSeconds: new(int64(0)), Preconditions: metav1.NewUIDPreconditions(string(pod.UID))}
	_ = w.kubelet.client.CoreV1().Pods(pod.Namespace).Delete(w.ctx, pod.Name, options) // it fails only if the pod is gone
}

// syncUntilEnd returns the reason for which the kubelet fails the pod, or nothing if the pod is deleted or has run to completion.
// As in a kubelet, a sync reports the status before it acts, so a failure shows only with the next one.
func (w *podWorker) syncUntilEnd() string {
	for {
		pod := w.latest.Load()
		deadline := pod.Spec.ActiveDeadlineSeconds
		switch {
		case w.ctx.Err() != nil, pod.DeletionTimestamp != nil, w.hasCompleted():
			return ""
		case w.kubelet.isShuttingDown():
			return "Terminated"
		case deadline != nil && time.Since(w.startedAt) >= time.Duration(*deadline)*time.Second:
			return "DeadlineExceeded"
		case deadline != nil:
			w.wakeAfter(time.Second)
		}
		w.report(w.status())
		var retry <-chan time.Time
		if !w.startContainers() {
			retry = time.After(wait.Jitter(retrySyncAfter, 0.5))
		}
		select {
		case <-w.ctx.Done():
		case <-w.kubelet.shuttingDown:
		case <-w.woken:
		case <-retry:
		}
	}
}

func (w *podWorker) hasCompleted() bool {
	runsOn := func(c *container) bool { return !c.isInit && !c.hasExited() }
	return w.latest.Load().Spec.RestartPolicy != corev1.RestartPolicyAlways && !slices.ContainsFunc(w.containers, runsOn)
}

// startContainers starts what may start, and reports whether nothing failed.
func (w *podWorker) startContainers() bool {
	if !w.hasSandbox {
		w.hasSandbox = sleep(w.ctx, about(sandboxTakes))
		w.wakeAfter(about(relistTakes))
	}
	succeeded := true
	for _, c := range w.containers {
		if c.hasExited() && !c.isInit && w.latest.Load().Spec.RestartPolicy == corev1.RestartPolicyAlways {
			c.run = nil
			c.restarts++
			succeeded = false
			continue
		}
		if c.run == nil {
			if c.waiting = w.ensureImage(c); c.waiting == nil {
				w.start(c)
			}
			succeeded = succeeded && c.run != nil
		}
		if c.isInit && !c.isReady() {
			break
		}
	}
	return succeeded
}

func (w *podWorker) record(c *container, kind, reason, message string) {
	pod := w.latest.Load()
	field := "containers"
	if c.isInit {
		field = "initContainers"
	}
	w.kubelet.events.Event(&corev1.ObjectReference{
		APIVersion: "v1", Kind: "Pod", Namespace: pod.Namespace, Name: pod.Name, UID: pod.UID, FieldPath: fmt.Sprintf("spec.%s{%s}", field, c.spec.Name),
	}, kind, reason, message)
}

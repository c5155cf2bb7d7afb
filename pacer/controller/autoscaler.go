package controller

import (
	"context"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube"
)

const (
	// The status of cluster-autoscaler is read at the first interval while pods wait for nodes or nodes are held, and otherwise
	// at the second.
	autoscalerUrgentInterval = 2 * time.Second
	autoscalerIdleInterval   = 30 * time.Second
	// autoscalerTick is how often the watch checks whether a read is due.
	autoscalerTick = time.Second
	// autoscalerTimeout bounds one read.
	autoscalerTimeout = 5 * time.Second
	// autoscalerRestart is how long a status outlasts its ConfigMap while pods wait for nodes. cluster-autoscaler deletes
	// the ConfigMap when it exits, and the nodes that it has requested still come.
	autoscalerRestart = time.Minute
)

// autoscalerWatch polls the status of cluster-autoscaler for the leader. An informer would need the permissions list and
// watch in kube-system. It is safe for concurrent use.
type autoscalerWatch struct {
	live  client.Reader
	clock clock.PassiveClock
	wake  func()
	// ranBefore reports whether this replica saw a cluster-autoscaler before it led. It counts until a read succeeds.
	ranBefore func() bool
	running   sync.WaitGroup

	mu      sync.Mutex
	urgent  bool
	last    *kube.AutoscalerStatus // nil: no read has succeeded yet
	triedAt time.Time
	foundAt time.Time // when the ConfigMap last existed
}

// isScalingUp reports whether any pool waits for nodes.
func isScalingUp(d engine.Decision) bool {
	return slices.ContainsFunc(d.ScaleUps, func(s engine.ScaleUp) bool { return s.State != engine.ScaleUpFinished })
}

// start polls in the background until ctx ends.
func (w *autoscalerWatch) start(ctx context.Context) {
	w.running.Go(func() { wait.UntilWithContext(ctx, w.readIfDue, autoscalerTick) })
}

// setUrgent notes whether pods wait for nodes, or nodes are held.
func (w *autoscalerWatch) setUrgent(urgent bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.urgent = urgent
}

// status returns the last known status.
func (w *autoscalerWatch) status() kube.AutoscalerStatus {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.last == nil {
		return kube.AutoscalerStatus{Runs: w.ranBefore()}
	}
	return *w.last
}

// readIfDue reads the status if its interval has passed, and wakes the turn if it changed. A failed read changes nothing.
func (w *autoscalerWatch) readIfDue(ctx context.Context) {
	if !w.beginRead() {
		return
	}
	soon, cancel := context.WithTimeout(ctx, autoscalerTimeout)
	defer cancel()
	status, err := kube.ReadAutoscalerStatus(soon, w.live)
	if err != nil {
		log.FromContext(ctx).V(1).Info("status of cluster-autoscaler not read", "cause", err.Error())
		return
	}
	before := w.status()
	w.store(status)
	if !w.status().Equal(before) {
		w.wake()
	}
}

// beginRead reports whether a read is due, and starts the next interval if so.
func (w *autoscalerWatch) beginRead() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	interval := autoscalerIdleInterval
	if w.urgent {
		interval = autoscalerUrgentInterval
	}
	now := w.clock.Now()
	if now.Before(w.triedAt.Add(interval)) {
		return false
	}
	w.triedAt = now
	return true
}

func (w *autoscalerWatch) store(status kube.AutoscalerStatus) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if status.Runs {
		w.foundAt = w.triedAt
	} else if w.urgent && w.triedAt.Before(w.foundAt.Add(autoscalerRestart)) {
		return
	}
	w.last = &status
}

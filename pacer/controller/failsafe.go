package controller

import (
	"context"
	"errors"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/metrics"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/failsafe"
	"github.com/pullpace/pace/pacer/kube/heartbeat"
	"github.com/pullpace/pace/pacer/kube/inspect"
)

// watchdog watches on every replica whether cycles complete. While they do not, admission holds nothing new, because
// nobody would release it, and the watchdog ends holds whose hold-until has passed. Otherwise the engine ends them, in
// its order and as the limit refills. A watchdog is safe for concurrent use.
type watchdog struct {
	client    client.Reader
	clock     clock.PassiveClock
	namespace string
	failsafe  *failsafe.Failsafe
	metrics   *metrics.Metrics
	heartbeat heartbeat.Watch
}

// NeedLeaderElection returns false: every replica has a watchdog.
func (w *watchdog) NeedLeaderElection() bool { return false }

// Start watches until ctx ends. It implements manager.Runnable.
func (w *watchdog) Start(ctx context.Context) error {
	return inspect.Repeat(ctx, time.Second, "heartbeat not read, or expired hold not ended", w.look)
}

// look reads the heartbeat and ends one expired hold if cycles do not complete. One a second is enough: if all ended at
// once, all their pods would pull at once.
func (w *watchdog) look(ctx context.Context) error {
	err := w.heartbeat.Read(ctx, w.client, heartbeatKey(w.namespace), w.clock.Now())
	if w.cyclesComplete() {
		return err
	}
	freed, freeErr := w.failsafe.FreeDue(ctx)
	switch freed.(type) {
	case *corev1.Node:
		w.metrics.NodeReleases.WithLabelValues(string(core.HoldExpired)).Inc()
	case *corev1.Pod:
		w.metrics.Releases.WithLabelValues(string(core.HoldExpired)).Inc()
	}
	return errors.Join(err, freeErr)
}

func (w *watchdog) cyclesComplete() bool { return w.heartbeat.Fresh(w.clock.Now()) }

func heartbeatKey(namespace string) client.ObjectKey {
	return client.ObjectKey{Namespace: namespace, Name: v1alpha1.Heartbeat}
}

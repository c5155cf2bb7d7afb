package controller

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/inspect"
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
	// autoscalerAccountsPerRead bounds the requests that pods of tenants can cause.
	autoscalerAccountsPerRead = 5
)

// autoscalerWatch polls the status of cluster-autoscaler for the leader. An informer would need the permissions list and
// watch. It is safe for concurrent use.
type autoscalerWatch struct {
	live    client.Reader
	reviews client.Writer
	clock   clock.PassiveClock
	wake    func()
	// ranBefore reports whether this replica saw a cluster-autoscaler before it led. It counts until a read succeeds.
	ranBefore func() bool
	running   sync.WaitGroup

	mu      sync.Mutex
	urgent  bool
	last    *inspect.AutoscalerStatus // nil: no read has succeeded yet
	triedAt time.Time
	foundAt time.Time // when the ConfigMap last existed

	accounts []types.NamespacedName // see setAccounts
	examined int                    // see nextAccounts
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
func (w *autoscalerWatch) status() inspect.AutoscalerStatus {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.last == nil {
		return inspect.AutoscalerStatus{Runs: w.ranBefore()}
	}
	return *w.last
}

// readIfDue reads the status if its interval has passed, and wakes the cycle if it changed. A failed read changes nothing.
func (w *autoscalerWatch) readIfDue(ctx context.Context) {
	if !w.beginRead() {
		return
	}
	soon, cancel := context.WithTimeout(ctx, autoscalerTimeout)
	defer cancel()
	status, err := w.read(soon)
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

// read looks for the status where it was last, and then beside the pods that seem to run cluster-autoscaler.
func (w *autoscalerWatch) read(ctx context.Context) (status inspect.AutoscalerStatus, err error) {
	w.mu.Lock()
	last := w.last
	w.mu.Unlock()
	if last == nil { // the last leader may have found it
		status, err = inspect.ReadAutoscalerStatus(ctx, w.live)
	} else {
		status, err = inspect.ReadAutoscalerStatusIn(ctx, w.live, metav1.NamespaceSystem)
	}
	if !status.Runs && err == nil && last != nil && last.Runs && last.Namespace != metav1.NamespaceSystem {
		status, err = inspect.ReadAutoscalerStatusIn(ctx, w.live, last.Namespace)
	}
	if status.Runs || err != nil {
		return status, err
	}
	for _, account := range w.nextAccounts() {
		if status, err := w.readStatusOf(ctx, account); status.Runs || err != nil {
			return status, err
		}
	}
	return inspect.AutoscalerStatus{}, nil
}

// readStatusOf returns the status in the namespace of a ServiceAccount, if that may update nodes as cluster-autoscaler must. A
// tenant can name a pod and a ConfigMap like those of the autoscaler, but cannot grant itself that permission.
func (w *autoscalerWatch) readStatusOf(ctx context.Context, account types.NamespacedName) (inspect.AutoscalerStatus, error) {
	status, err := inspect.ReadAutoscalerStatusIn(ctx, w.live, account.Namespace)
	if !status.Runs {
		return status, err
	}
	review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
		User:               "system:serviceaccount:" + account.Namespace + ":" + account.Name,
		ResourceAttributes: &authorizationv1.ResourceAttributes{Verb: "update", Resource: "nodes"},
	}}
	if err := w.reviews.Create(ctx, review); err != nil {
		return inspect.AutoscalerStatus{}, fmt.Errorf("asking whether the ServiceAccount %s may update nodes: %w", account, err)
	}
	if !review.Status.Allowed {
		return inspect.AutoscalerStatus{}, nil
	}
	return status, nil
}

// setAccounts notes the ServiceAccounts of the pods that seem to run cluster-autoscaler.
func (w *autoscalerWatch) setAccounts(accounts []types.NamespacedName) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.accounts = accounts
}

// nextAccounts returns the accounts that one read examines. They take turns, so that a tenant's pods cannot hide the real one.
func (w *autoscalerWatch) nextAccounts() (next []types.NamespacedName) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for range min(len(w.accounts), autoscalerAccountsPerRead) {
		w.examined++
		next = append(next, w.accounts[w.examined%len(w.accounts)])
	}
	return next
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

func (w *autoscalerWatch) store(status inspect.AutoscalerStatus) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if status.Runs {
		w.foundAt = w.triedAt
	} else if w.urgent && w.triedAt.Before(w.foundAt.Add(autoscalerRestart)) {
		return
	}
	w.last = &status
}

//go:build linux

package pullfirst

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"
	watchtools "k8s.io/client-go/tools/watch"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
)

// A recorder writes the history of a namespace. It is safe for concurrent use.
type recorder struct {
	old map[types.UID]bool

	mu   sync.Mutex
	seen history
	err  error
}

// record watches the stage's pods until ctx ends. The pods that exist now are the old ones.
func record(ctx context.Context, s *stage.Stage) (*recorder, error) {
	pods := s.Cluster.Client().CoreV1().Pods(s.Name)
	list, err := pods.List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, fmt.Errorf("listing pods: %w", err)
	}
	r := &recorder{old: map[types.UID]bool{}}
	for _, p := range list.Items {
		r.old[p.UID] = true
		r.see(watch.Event{Type: watch.Added, Object: &p})
	}
	changes, err := watchtools.NewRetryWatcherWithContext(ctx, list.ResourceVersion, &cache.ListWatch{WatchFuncWithContext: pods.Watch})
	if err != nil {
		return nil, fmt.Errorf("watching pods: %w", err)
	}
	go func() {
		for change := range changes.ResultChan() {
			r.see(change)
		}
	}()
	return r, nil
}

func (r *recorder) see(change watch.Event) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p, isPod := change.Object.(*corev1.Pod)
	if !isPod {
		r.err = fmt.Errorf("watching pods: %v", change.Object)
		return
	}
	deleted := change.Type == watch.Deleted || p.DeletionTimestamp != nil
	seen := sighting{at: time.Now(), uid: p.UID, old: r.old[p.UID], ready: stage.Ready(p) && !deleted, deleted: deleted, touched: stage.Touched(p)}
	if !isPrePull(p) {
		seen.service = p.Labels["app"]
	}
	r.seen = append(r.seen, seen)
}

// history returns what was seen so far, and an error if the watch missed something.
func (r *recorder) history() (history, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.seen), r.err
}

func isPrePull(p *corev1.Pod) bool { return p.Labels[v1alpha1.LabelPullsFirst] != "" }

//go:build linux

package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"

	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/e2e/stage"
)

// podCounts counts the pods of a namespace with a watch. Listing thousands of pods again and again
// would distort the measurement.
type podCounts struct {
	mu         sync.Mutex
	held       map[string]bool // by name
	releasedAt []time.Time     // in order
}

// watch starts to count the pods of a namespace, until ctx ends.
func watch(ctx context.Context, client kubernetes.Interface, namespace string) (*podCounts, error) {
	t := &podCounts{held: map[string]bool{}}
	factory := informers.NewSharedInformerFactoryWithOptions(client, 0, informers.WithNamespace(namespace), informers.WithTransform(trim))
	_, err := factory.Core().V1().Pods().Informer().AddEventHandler(cache.ResourceEventHandlerFuncs{AddFunc: t.record, UpdateFunc: func(_, o any) { t.record(o) }})
	if err != nil {
		return nil, fmt.Errorf("watching pods: %w", err)
	}
	factory.Start(ctx.Done())
	factory.WaitForCacheSync(ctx.Done())
	return t, context.Cause(ctx)
}

// trim drops everything from a pod that is not counted.
func trim(o any) (any, error) {
	p, ok := o.(*corev1.Pod)
	if !ok {
		return o, nil
	}
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: p.Namespace, Name: p.Name, UID: p.UID, ResourceVersion: p.ResourceVersion},
		Spec:       corev1.PodSpec{SchedulingGates: p.Spec.SchedulingGates},
	}, nil
}

func (t *podCounts) record(o any) {
	p, ok := o.(*corev1.Pod)
	if !ok {
		return
	}
	now := time.Now()
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case gate.Gated(p):
		t.held[p.Name] = true
	case t.held[p.Name]:
		delete(t.held, p.Name)
		t.releasedAt = append(t.releasedAt, now)
	}
}

// counts returns how many pods wait and how many were released.
func (t *podCounts) counts() (held, went int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.held), len(t.releasedAt)
}

// someHeld returns the names of n held pods, or of all if there are fewer.
func (t *podCounts) someHeld(n int) []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	names := slices.Collect(maps.Keys(t.held))
	return names[:min(n, len(names))]
}

// between returns the time between two releases, which are counted from 0.
func (t *podCounts) between(first, last int) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.releasedAt[last].Sub(t.releasedAt[first])
}

// awaitQuiet waits until no pod was released for a while.
func (t *podCounts) awaitQuiet(ctx context.Context, quiet time.Duration) error {
	last := -1
	return stage.PollEvery(ctx, quiet, "releases to stop", func(context.Context) (bool, string, error) {
		_, went := t.counts()
		stopped := went == last
		last = went
		return stopped, fmt.Sprint(went, " released"), nil
	})
}

// await waits until reached accepts the counts.
func (t *podCounts) await(ctx context.Context, goal string, reached func(held, went int) bool) error {
	return stage.Poll(ctx, goal, func(context.Context) (bool, string, error) {
		held, went := t.counts()
		return reached(held, went), fmt.Sprintf("%d held, %d let go", held, went), nil
	})
}

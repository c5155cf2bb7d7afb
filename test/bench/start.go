//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/tools/cache"

	"github.com/pullpace/pace/test/bench/measure"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/ground"
)

// unpacedNamespace is a namespace without Pace.
const unpacedNamespace = "bench-plain"

const (
	// startTimeout limits the start and removal of one Deployment.
	startTimeout = 2 * time.Minute
	// runtimesSettle is how long the container runtimes get to remove the last round's pods. No API tells when they are done.
	runtimesSettle = 2 * time.Second
)

// Far from a limit Pace may add this much until a pod has a node, at p50 and at p99.
const (
	maxAdded50 = 10 * time.Millisecond
	maxAdded99 = 50 * time.Millisecond
)

type bench struct {
	settings
	paced *stage.Stage
	// atRestEach is how many requests a second Pace sends while nothing happens, by method.
	atRestEach map[string]float64
}

// startTimes records when pods were seen to start. Objects only have whole seconds.
type startTimes struct {
	mu   sync.Mutex
	pods map[types.UID]*podTimes
}

type podTimes struct {
	namespace                string
	seen, scheduled, running time.Time
}

func (s *startTimes) record(o any) {
	p, ok := o.(*corev1.Pod)
	if !ok {
		return
	}
	now := time.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	pod := s.pods[p.UID]
	if pod == nil {
		pod = &podTimes{namespace: p.Namespace, seen: now}
		s.pods[p.UID] = pod
	}
	if pod.scheduled.IsZero() && p.Spec.NodeName != "" {
		pod.scheduled = now
	}
	if pod.running.IsZero() && p.Status.Phase == corev1.PodRunning {
		pod.running = now
	}
}

// bound returns how many pods of a namespace were seen to have a node.
func (s *startTimes) bound(namespace string) (pods int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range s.pods {
		if p.namespace == namespace && !p.scheduled.IsZero() {
			pods++
		}
	}
	return pods
}

// delays returns how long the pods of a namespace took until they got a node and until they ran,
// sorted.
func (s *startTimes) delays(namespace string) (bound, running []time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range s.pods {
		if p.namespace == namespace && !p.running.IsZero() {
			bound, running = append(bound, p.scheduled.Sub(p.seen)), append(running, p.running.Sub(p.seen))
		}
	}
	slices.Sort(bound)
	slices.Sort(running)
	return bound, running
}

// watch starts a new recording.
func (b *bench) watch(ctx context.Context) (*startTimes, error) {
	s := &startTimes{pods: map[types.UID]*podTimes{}}
	factory := informers.NewSharedInformerFactory(b.paced.Cluster.Client(), 0)
	_, err := factory.Core().V1().Pods().Informer().AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc: s.record, UpdateFunc: func(_, o any) { s.record(o) },
	})
	if err != nil {
		return nil, fmt.Errorf("watching pods: %w", err)
	}
	factory.Start(ctx.Done())
	factory.WaitForCacheSync(ctx.Done())
	return s, nil
}

// compare starts the same Deployments with and without Pace, in turns.
func (b *bench) compare(ctx context.Context) error {
	warm := "warm"
	if err := b.paced.Push(ctx, b.paced.Image(warm)); err != nil {
		return err
	}
	// The first start only brings the image to the nodes.
	if err := b.startOnce(ctx, unpacedNamespace, "first", b.paced.Image(warm)); err != nil {
		return err
	}
	var errs []error
	for _, kind := range []string{"warm", "cold"} {
		errs = append(errs, b.compareImages(ctx, kind))
	}
	return errors.Join(errs...)
}

// compareImages compares starts with one kind of image. The times until pods run include the freeze of the kubelets.
func (b *bench) compareImages(ctx context.Context, kind string) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	seen, err := b.watch(ctx)
	if err != nil {
		return err
	}
	before, err := measure.Look(ctx, b.paced.Lab)
	if err != nil {
		return err
	}
	for round := range b.rounds {
		places := []string{b.paced.Name, unpacedNamespace}
		if round%2 == 1 {
			slices.Reverse(places)
		}
		for _, namespace := range places {
			image := b.paced.Image("warm")
			if kind == "cold" {
				image = b.paced.Image(fmt.Sprintf("%s-%d", namespace, round))
				if err := b.paced.Push(ctx, image); err != nil {
					return err
				}
			}
			if err := b.startMeasured(ctx, seen, namespace, fmt.Sprintf("%s-%d", kind, round), image); err != nil {
				return err
			}
		}
	}
	after, err := measure.Look(ctx, b.paced.Lab)
	if err != nil {
		return err
	}
	b.printWave(kind, before, after)
	return checkAdded(kind, seen, b.paced.Name)
}

// nearLimit starts Deployments while a fifth of the limit is used up: each pod waits for a turn, and there are pulls for
// all.
func (b *bench) nearLimit(ctx context.Context) error {
	near, err := b.paced.New(ctx, "bench-near", stage.Options{Limit: 10_000, Taken: 2_000, Window: time.Hour})
	if err != nil {
		return err
	}
	before, err := measure.Look(ctx, b.paced.Lab)
	if err != nil {
		return err
	}
	for round := range b.rounds {
		name := fmt.Sprint("near-", round)
		if err := errors.Join(near.Push(ctx, near.Image(name)), b.startOnce(ctx, near.Name, name, near.Image(name))); err != nil {
			return err
		}
	}
	after, err := measure.Look(ctx, b.paced.Lab)
	if err != nil {
		return err
	}
	b.printWave("near", before, after)
	return nil
}

// checkAdded prints the times and returns an error if Pace adds too much.
func checkAdded(kind string, seen *startTimes, paced string) error {
	boundPaced, runningPaced := seen.delays(paced)
	boundPlain, runningPlain := seen.delays(unpacedNamespace)
	if len(runningPaced) == 0 || len(runningPlain) == 0 {
		return errors.New("no pod was seen to start: nothing was measured")
	}
	show := func(state string, a, b []time.Duration) (added50, added99 time.Duration) {
		added50, added99 = percentile(a, 50)-percentile(b, 50), percentile(a, 99)-percentile(b, 99)
		fmt.Printf("start image=%s to=%s paced_pods=%d plain_pods=%d paced_p50_ms=%d plain_p50_ms=%d paced_p99_ms=%d plain_p99_ms=%d added_p50_ms=%d added_p99_ms=%d\n",
			kind, state, len(a), len(b), percentile(a, 50).Milliseconds(), percentile(b, 50).Milliseconds(), percentile(a, 99).Milliseconds(), percentile(b, 99).Milliseconds(),
			added50.Milliseconds(), added99.Milliseconds())
		return added50, added99
	}
	show("running", runningPaced, runningPlain)
	// Kubelets vary more than what is measured here. Pace has no part in a pod's start after it has
	// a node.
	if added50, added99 := show("bound", boundPaced, boundPlain); added50 > maxAdded50 || added99 > maxAdded99 {
		return fmt.Errorf("pods with a %s image are bound %s later at p50 and %s at p99, want %s and %s at most", kind, added50.Round(time.Millisecond), added99.Round(time.Millisecond), maxAdded50, maxAdded99)
	}
	return nil
}

// percentile returns the value that so many percent do not exceed, by nearest rank.
func percentile(sorted []time.Duration, percent int) time.Duration {
	return sorted[max(0, (len(sorted)*percent+99)/100-1)]
}

// startOnce creates a Deployment, waits until it runs, and deletes it.
func (b *bench) startOnce(ctx context.Context, namespace, name, image string) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	if err := b.paced.Create(ctx, ground.Deployment(namespace, name, image, int32(b.pods))); err != nil {
		return err
	}
	return b.finish(ctx, namespace, name)
}

// startMeasured is startOnce, but the kubelets wait until all pods have a node. They share their processors with the control plane
// here, and starting containers would delay the other pods' binding by several times the bounds, with and without Pace.
func (b *bench) startMeasured(ctx context.Context, seen *startTimes, namespace, name, image string) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	want := seen.bound(namespace) + b.pods
	err := b.withoutKubelets(ctx, func() error {
		if err := b.paced.Create(ctx, ground.Deployment(namespace, name, image, int32(b.pods))); err != nil {
			return err
		}
		return stage.Poll(ctx, "all pods to have a node", func(context.Context) (bool, string, error) {
			missing := want - seen.bound(namespace)
			return missing <= 0, fmt.Sprint(missing, " have none"), nil
		})
	})
	if err != nil {
		return err
	}
	return b.finish(ctx, namespace, name)
}

// withoutKubelets calls do while all kubelets are frozen.
func (b *bench) withoutKubelets(ctx context.Context, do func() error) (err error) {
	for _, node := range b.paced.Cluster.Nodes() {
		thaw, failed := node.FreezeKubelet(ctx)
		if failed != nil {
			return failed
		}
		defer func() { err = errors.Join(err, thaw()) }()
	}
	if err := stage.Pass(ctx, runtimesSettle); err != nil {
		return err
	}
	return do()
}

// finish waits until a Deployment runs, and deletes it.
func (b *bench) finish(ctx context.Context, namespace, name string) error {
	if err := b.paced.AwaitRollout(ctx, namespace, name); err != nil {
		return err
	}
	if out := b.paced.Kubectl(ctx, "delete", "deployment", name, "-n", namespace, "--cascade=foreground"); out.Code != 0 {
		return fmt.Errorf("removing a Deployment: %s", out)
	}
	return nil
}

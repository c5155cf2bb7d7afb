//go:build linux

package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/e2e/stage"
)

// overdueAfter is how long after its bound a pod may still wait. Such pods are released one by one
// at the rate of the refill, and nobody releases them while the API server does not answer.
const overdueAfter = 75 * time.Second

// recovery is how long the status of a Deployment may take to show damage by a fault.
const recovery = 20 * time.Second

// watcher watches all pods and Deployments of a round.
type watcher struct {
	violate func(format string, args ...any)

	mu   sync.Mutex
	pods map[types.UID]*podHistory
	// floors has namespace/name as its keys.
	floors    map[string]*readyFloor
	evictions []eviction
}

// podHistory is what is known about a pod.
type podHistory struct {
	namespace, name, image string
	// gated is set if the pod ever waited. reason is why it was released, and startedAt is when it
	// started.
	gated     bool
	reason    string
	startedAt time.Time
	// triedAt is when its first pull was seen to be over, or the pod to be gone. On a busy machine that can be 35 s after
	// startedAt, because a kubelet pulls one image after the other.
	triedAt   time.Time
	deletedAt time.Time
	until     time.Time
	held      bool
	gone      bool
	reported  bool
}

// bypass returns the time in which a pod may have pulled without Pace.
func (h *podHistory) bypass(why string) bypassPeriod {
	return bypassPeriod{from: h.startedAt, to: cmp.Or(h.triedAt, h.startedAt), why: why}
}

// hasTried reports whether the first pull of a pod has succeeded or failed.
func hasTried(p *corev1.Pod) bool {
	return slices.ContainsFunc(p.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool {
		return s.State.Waiting == nil || s.State.Waiting.Reason != "ContainerCreating"
	})
}

// readyFloor is how many pods of a Deployment must stay ready.
type readyFloor struct {
	missing int32 // percent
	// full is how many pods were ready when all were last ready. It is 0 before that, and after
	// damage that is not Pace's fault.
	full int32
	// hurt is when that damage happened. The status shows it only later.
	hurt     time.Time
	reported bool
}

func newWatcher(violate func(string, ...any)) *watcher {
	return &watcher{violate: violate, pods: map[types.UID]*podHistory{}, floors: map[string]*readyFloor{}}
}

// start watches until ctx ends.
func (w *watcher) start(ctx context.Context, c kubernetes.Interface) error {
	factory := informers.NewSharedInformerFactory(c, 0)
	pods, deployments := factory.Core().V1().Pods().Informer(), factory.Apps().V1().Deployments().Informer()
	if _, err := pods.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc: func(o any) { w.pod(o, false, time.Now()) },
		UpdateFunc: func(old, o any) {
			w.noteEviction(old.(*corev1.Pod), o.(*corev1.Pod))
			w.pod(o, false, time.Now())
		},
		DeleteFunc: func(o any) { w.pod(o, true, time.Now()) },
	}); err != nil {
		return fmt.Errorf("watching pods: %w", err)
	}
	if _, err := deployments.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc: w.deployment, UpdateFunc: func(_, o any) { w.deployment(o) },
	}); err != nil {
		return fmt.Errorf("watching deployments: %w", err)
	}
	factory.Start(ctx.Done())
	factory.WaitForCacheSync(ctx.Done())
	go w.watchHolds(ctx)
	return nil
}

// watchHolds looks every second for pods that wait too long.
func (w *watcher) watchHolds(ctx context.Context) {
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case now := <-ticker.C:
			for _, late := range w.overdue(now) {
				w.violate("%s", late)
			}
		}
	}
}

// overdue returns pods that wait longer than their bound allows, each once.
func (w *watcher) overdue(now time.Time) (out []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, l := range w.pods {
		waits := l.held && !l.gone && !l.until.IsZero()
		if waits && !l.reported && now.Sub(l.until) > overdueAfter {
			l.reported = true
			out = append(out, fmt.Sprintf("pod %s/%s is held %s past its bound", l.namespace, l.name, now.Sub(l.until).Round(time.Second)))
		}
	}
	slices.Sort(out)
	return out
}

func (w *watcher) pod(o any, gone bool, now time.Time) {
	if unknown, ok := o.(cache.DeletedFinalStateUnknown); ok {
		o = unknown.Obj
	}
	p, ok := o.(*corev1.Pod)
	if !ok || len(p.Spec.Containers) == 0 {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	l := w.pods[p.UID]
	if l == nil {
		l = &podHistory{namespace: p.Namespace, name: p.Name, image: p.Spec.Containers[0].Image, startedAt: p.CreationTimestamp.Time}
		w.pods[p.UID] = l
	}
	l.gone, l.held = gone, stage.Held(p)
	if l.triedAt.IsZero() && (gone || hasTried(p)) {
		l.triedAt = now
	}
	if l.deletedAt.IsZero() && (gone || p.DeletionTimestamp != nil) {
		l.deletedAt = now
	}
	l.gated = l.gated || l.held || stage.Released(p)
	if mark, _ := gate.DeletionOf(p); gate.Kept(p) && mark.Drains() { // a held deletion may lack a deadline
		l.held = true
	}
	l.until, _ = time.Parse(time.RFC3339, p.Annotations[v1alpha1.AnnotationHoldUntil])
	if stage.HeldReason(p) == core.WaitingForOldPod { // its deadline is that of a held deletion
		l.until = time.Time{}
	}
	if mark, err := v1alpha1.ParseReleaseMark(p.Annotations[v1alpha1.AnnotationRelease]); err == nil && stage.Released(p) {
		l.reason, l.startedAt = mark.Reason, mark.Time
	}
}

// promise makes the watcher check a Deployment against its strategy.
func (w *watcher) promise(namespace, name string, missing int32) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.floors[namespace+"/"+name] = &readyFloor{missing: missing}
}

// hurt excuses missing pods of a Deployment until all are ready again.
func (w *watcher) hurt(namespace, name string, now time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if f := w.floors[namespace+"/"+name]; f != nil {
		f.full, f.hurt = 0, now
	}
}

func (w *watcher) hurtAll() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, f := range w.floors {
		f.full, f.hurt = 0, time.Now()
	}
}

func (w *watcher) deployment(o any) {
	d, ok := o.(*appsv1.Deployment)
	if !ok {
		return
	}
	if below := w.checkReady(d, time.Now()); below != "" {
		w.violate("%s", below)
	}
}

// checkReady returns what is wrong if fewer pods are ready than promised.
func (w *watcher) checkReady(d *appsv1.Deployment, now time.Time) string {
	w.mu.Lock()
	defer w.mu.Unlock()
	f := w.floors[d.Namespace+"/"+d.Name]
	if f == nil {
		return ""
	}
	ready, wanted := d.Status.ReadyReplicas, *d.Spec.Replicas
	f.full = min(f.full, wanted)
	if now.Sub(f.hurt) > recovery && rolledOut(d) {
		f.full = wanted
	}
	promised := f.full - f.full*f.missing/100
	if ready >= promised || f.reported {
		return ""
	}
	f.reported = true
	return fmt.Sprintf("deployment %s/%s has %d ready pods of %d, its strategy promises %d", d.Namespace, d.Name, ready, wanted, promised)
}

// hasFallen reports whether a Deployment of the namespace had fewer ready pods than promised.
func (w *watcher) hasFallen(namespace string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	for key, f := range w.floors {
		if f.reported && strings.HasPrefix(key, namespace+"/") {
			return true
		}
	}
	return false
}

// rolledOut reports whether all pods are ready and of the newest revision.
func rolledOut(d *appsv1.Deployment) bool {
	wanted, status := *d.Spec.Replicas, d.Status
	allReady := status.ReadyReplicas >= wanted && status.UpdatedReplicas == wanted && status.Replicas == wanted
	return allReady && status.ObservedGeneration >= d.Generation
}

// unplannedStarts returns pods of an account that started without a free pull: the webhook did not
// see them, or they were released for another reason.
func (w *watcher) unplannedStarts(namespace, host string) (out []bypassPeriod) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, l := range w.pods {
		if l.namespace != namespace || !strings.HasPrefix(l.image, host+"/") {
			continue
		}
		switch {
		case !l.gated:
			out = append(out, l.bypass("pods slipped by"))
		case slices.Contains([]string{"Override", "HoldExpired", "FailOpen", "Failsafe"}, l.reason):
			out = append(out, l.bypass("released with Reason "+l.reason))
		}
	}
	return out
}

// hasHeldPods reports whether a pod of the namespace waits now.
func (w *watcher) hasHeldPods(namespace string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, l := range w.pods {
		if l.namespace == namespace && l.held && !l.gone {
			return true
		}
	}
	return false
}

// takenDown returns when pods of a namespace were deleted that had the first image of their workload, by name.
func (w *watcher) takenDown(namespace string) map[string]time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()
	deleted := map[string]time.Time{}
	for _, l := range w.pods {
		if l.namespace == namespace && l.image == stage.Unmetered && !l.deletedAt.IsZero() {
			deleted[l.name] = l.deletedAt
		}
	}
	return deleted
}

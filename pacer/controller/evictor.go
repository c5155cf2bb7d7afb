package controller

import (
	"context"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/gate"
	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/pacer/metrics"
	"github.com/pullpace/pace/pacer/wording"
)

// evictionTimeout bounds one eviction. If the status of a PodDisruptionBudget is out of date, the API server answers 429 with
// Retry-After: 10, and client-go would retry ten times.
const evictionTimeout = 3 * time.Second

// maxEvictionsInFlight bounds the load on the API server. Pods beyond it are chosen again in a later turn.
const maxEvictionsInFlight = 64

// eviction is one pod to evict, and why.
type eviction struct {
	pod *corev1.Pod
	// reason is that of the Event, and the label of the metric. note is the text of the Event.
	reason v1alpha1.EvictionReason
	note   string
	// ifRefused begins a warning for the case that the API server refuses. Empty: a refusal is only logged.
	ifRefused string
	// movingSince marks the pod first, so that admission sends its successor to a node that has the image. Zero: no mark.
	movingSince time.Time
}

// needsGate reports whether the eviction helps only if Pace can choose when and where the replacement starts.
func (ev eviction) needsGate() bool { return ev.reason != v1alpha1.EvictedUnschedulable }

// evictor carries out all evictions of the controller. It does so in the background, so that a slow answer delays no turn.
// It is safe for concurrent use.
type evictor struct {
	client  client.Client
	events  recorder.EventRecorder
	metrics *metrics.Metrics
	wake    func() // asks for another turn soon
	running sync.WaitGroup
	// suspensions is read only by start, which the turn calls.
	suspensions *suspensions

	mu       sync.Mutex
	inFlight map[core.PodID]bool
	changed  []core.PodID // pods that were not evicted because they had changed since we saw them
}

func newEvictor(c client.Client, events recorder.EventRecorder, metrics *metrics.Metrics, suspensions *suspensions, wake func()) *evictor {
	return &evictor{client: c, events: events, metrics: metrics, suspensions: suspensions, wake: wake, inFlight: map[core.PodID]bool{}}
}

// start begins an eviction and returns at once.
func (e *evictor) start(ctx context.Context, ev eviction) {
	if ev.needsGate() && e.suspensions.has(ev.pod.Namespace) {
		return
	}
	id := kube.PodID(ev.pod)
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.inFlight[id] || len(e.inFlight) >= maxEvictionsInFlight {
		return
	}
	e.inFlight[id] = true
	e.running.Go(func() {
		ctx, cancel := context.WithTimeout(ctx, evictionTimeout)
		defer cancel()
		err := e.evict(ctx, ev)
		e.reportError(ctx, ev, err)
		e.finish(id, err)
	})
}

// evict evicts a pod unless it is protected. The preconditions make sure that the pod is still as we judged it: it may have
// started meanwhile, or got an annotation.
func (e *evictor) evict(ctx context.Context, ev eviction) error {
	pod := ev.pod
	if protection := kube.Protection(pod); protection != "" {
		log.FromContext(ctx).Info("pod not evicted, because it is protected", "pod", client.ObjectKeyFromObject(pod), "by", protection)
		return nil
	}
	if !ev.movingSince.IsZero() {
		pod = pod.DeepCopy()
		gate.MarkMoving(pod, ev.movingSince)
		if err := patch(ctx, e.client, ev.pod, pod); err != nil {
			return err
		}
	}
	name := metav1.ObjectMeta{Namespace: pod.Namespace, Name: pod.Name}
	unchanged := metav1.Preconditions{UID: &pod.UID, ResourceVersion: &pod.ResourceVersion}
	request := &policyv1.Eviction{ObjectMeta: name, DeleteOptions: &metav1.DeleteOptions{Preconditions: &unchanged}}
	if err := e.client.SubResource("eviction").Create(ctx, &corev1.Pod{ObjectMeta: name}, request); err != nil {
		return err
	}
	e.metrics.Evictions.WithLabelValues(string(ev.reason)).Inc()
	e.events.Eventf(pod, nil, corev1.EventTypeNormal, string(ev.reason), "Evict", "%s", ev.note)
	log.FromContext(ctx).Info("pod evicted", "pod", client.ObjectKeyFromObject(pod), "node", pod.Spec.NodeName, "reason", ev.reason)
	return nil
}

func (e *evictor) reportError(ctx context.Context, ev eviction, err error) {
	if err == nil || apierrors.IsNotFound(err) || apierrors.IsConflict(err) {
		return
	}
	e.metrics.EvictionErrors.Inc()
	log.FromContext(ctx).Error(err, "pod not evicted", "pod", client.ObjectKeyFromObject(ev.pod), "reason", ev.reason)
	if ev.ifRefused != "" {
		e.events.Eventf(ev.pod, nil, corev1.EventTypeWarning, string(core.ReleaseRefused), "Evict", "%s", wording.Event(ev.ifRefused+err.Error()))
	}
}

func (e *evictor) finish(id core.PodID, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	delete(e.inFlight, id)
	if apierrors.IsConflict(err) {
		e.changed = append(e.changed, id)
		e.wake()
	}
}

// takeChanged returns the pods whose eviction met a conflict since the last call.
func (e *evictor) takeChanged() []core.PodID {
	e.mu.Lock()
	defer e.mu.Unlock()
	changed := e.changed
	e.changed = nil
	return changed
}
